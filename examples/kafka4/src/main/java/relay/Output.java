package relay;

import java.util.ArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Writes one result per consumed record. The key is the record's position, and the value names the
 * consumer.
 */
final class Output {
  final KafkaProducer<String, String> producer;

  Output(String... settings) {
    producer = new KafkaProducer<>(Main.settings(settings));
  }

  /** Blocks until all writes are acknowledged. */
  void write(String topic, Iterable<ConsumerRecord<String, String>> records) throws ExecutionException, InterruptedException {
    var sent = new ArrayList<Future<?>>();
    for (var record : records) {
      String place = record.partition() + "@" + record.offset();
      sent.add(producer.send(new ProducerRecord<>(topic, place, place + " by " + Main.NAME + " at " + System.currentTimeMillis())));
    }
    for (var one : sent) one.get();
  }
}
