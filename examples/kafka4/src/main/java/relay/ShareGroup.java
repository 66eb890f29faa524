package relay;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;

/**
 * KIP-932: processes records and then accepts them. Records that the leader confirmed are written
 * to `settled`.
 */
final class ShareGroup {
  static void run() throws Exception {
    startAtEarliest();
    var output = new Output();
    var consumer = new KafkaShareConsumer<String, String>(Main.settings("group.id", Main.GROUP, "share.acknowledgement.mode", "explicit"));
    consumer.subscribe(List.of("orders"));
    while (true) {
      var records = consumer.poll(Duration.ofSeconds(1));
      if (records.isEmpty()) continue;
      output.write("done", records);
      records.forEach(consumer::acknowledge);
      for (var outcome : consumer.commitSync().entrySet()) {
        if (outcome.getValue().isPresent()) System.err.println(outcome);
        else output.write("settled", records.records(outcome.getKey().topicPartition()));
      }
    }
  }

  /** This is a group-level setting, so it cannot go in the consumer's configuration. */
  private static void startAtEarliest() throws Exception {
    var earliest = new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
    try (var admin = Admin.create(Main.settings())) {
      admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, Main.GROUP), List.of(earliest))).all().get();
    }
  }
}
