package relay;

import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Writes to `orders` with each codec in turn. One key per batch is unique, so the cleaner must
 * rewrite every batch.
 */
final class Compression {
  static void run() throws InterruptedException {
    var producers = Stream.of("gzip", "snappy", "lz4", "zstd")
        .map(codec -> new KafkaProducer<String, String>(Main.settings("compression.type", codec)))
        .toList();
    for (int round = 0; ; round++) {
      String batch = Main.NAME + "-" + System.currentTimeMillis();
      for (String key : new String[] {"a", "b", batch, "c"}) {
        producers.get(round % producers.size()).send(new ProducerRecord<>("orders", key, key + " of " + batch));
      }
      Thread.sleep(200);
    }
  }
}
