package orders;

import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** An order service that charges each order. It uses the consumer's default auto-commit. */
public class Service {
  /**
   * The provider charges once per key. With a key per attempt, a redelivered order is charged
   * again.
   */
  private static final boolean KEY_BY_ATTEMPT = "attempt".equals(System.getenv("IDEMPOTENCY_KEY"));

  public static void main(String[] args) throws Exception {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", System.getenv("KAFKA_BROKERS"));
    settings.put("group.id", "order-service");
    settings.put("auto.offset.reset", "earliest");
    for (String what : List.of("key", "value")) {
      settings.put(what + ".serializer", "org.apache.kafka.common.serialization.StringSerializer");
      settings.put(what + ".deserializer", "org.apache.kafka.common.serialization.StringDeserializer");
    }
    try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(settings);
        KafkaProducer<String, String> producer = new KafkaProducer<>(settings)) {
      consumer.subscribe(List.of("orders"));
      while (true) {
        for (ConsumerRecord<String, String> order : consumer.poll(Duration.ofSeconds(1))) {
          String key = KEY_BY_ATTEMPT ? UUID.randomUUID().toString() : order.key();
          String charge = String.format("{\"order\":\"%s\",\"idempotencyKey\":\"%s\"}", order.key(), key);
          producer.send(new ProducerRecord<>("charges", order.key(), charge)).get();
        }
      }
    }
  }
}
