import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.AppInfoParser;

/** A test session using Kafka's Java clients. Arguments: bootstrap servers, topic, record count. */
public final class Session {
  public static void main(String[] args) throws Exception {
    String topic = args[1];
    int count = Integer.parseInt(args[2]);
    System.out.println("version " + AppInfoParser.getVersion());
    Map<String, Object> sending = Map.of("bootstrap.servers", args[0]);
    try (var producer = new KafkaProducer<>(sending, new StringSerializer(), new StringSerializer())) {
      for (int number = 0; number < count; number++) {
        producer.send(new ProducerRecord<>(topic, "k", "" + number)).get();
        System.out.println("sent " + number);
      }
    }
    Map<String, Object> reading = Map.of(
        "bootstrap.servers", args[0], "group.id", topic + "-readers", "auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      for (int read = 0; read < count; ) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          System.out.println("read " + record.value());
          read++;
        }
      }
      consumer.commitSync();
    }
    transact(args[0], topic + "-transactions");
  }

  private static void transact(String servers, String topic) throws Exception {
    Map<String, Object> sending = Map.of("bootstrap.servers", servers, "transactional.id", topic);
    try (var producer = new KafkaProducer<>(sending, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      for (String value : List.of("kept", "dropped", "last")) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, value)).get();
        if (value.equals("dropped")) producer.abortTransaction();
        else producer.commitTransaction();
      }
    }
    Map<String, Object> reading = Map.of("bootstrap.servers", servers, "group.id", topic + "-readers",
        "auto.offset.reset", "earliest", "isolation.level", "read_committed");
    try (var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      for (int read = 0; read < 2; ) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          System.out.println("committed " + record.value());
          read++;
        }
      }
    }
  }
}
