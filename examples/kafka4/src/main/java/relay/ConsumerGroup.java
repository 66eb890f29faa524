package relay;

import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * KIP-848: processes records and then commits. Records whose commit succeeded are written to
 * `settled`.
 */
final class ConsumerGroup {
  static KafkaConsumer<String, String> join() {
    var consumer = new KafkaConsumer<String, String>(Main.settings("group.id", Main.GROUP, "group.protocol", "consumer",
        "enable.auto.commit", "false", "auto.offset.reset", "earliest", "isolation.level", "read_committed"));
    consumer.subscribe(List.of("orders"));
    return consumer;
  }

  static void run() throws Exception {
    var output = new Output();
    var consumer = join();
    while (true) {
      var records = consumer.poll(Duration.ofSeconds(1));
      if (records.isEmpty()) continue;
      output.write("done", records);
      try {
        consumer.commitSync(records.nextOffsets());
        output.write("settled", records);
      } catch (CommitFailedException | TimeoutException unsettled) {
        System.err.println(unsettled);
      }
    }
  }
}
