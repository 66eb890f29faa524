package relay;

import java.time.Duration;

/**
 * KIP-890: commits results and offsets in one transaction. Every fifth is aborted and retried. Any
 * error exits the process.
 */
final class Transactions {
  static void run() throws Exception {
    var output = new Output("transactional.id", Main.NAME, "transaction.timeout.ms", "20000");
    var producer = output.producer;
    producer.initTransactions();
    var consumer = ConsumerGroup.join();
    for (int count = 0; ; ) {
      var records = consumer.poll(Duration.ofSeconds(1));
      if (records.isEmpty()) continue;
      producer.beginTransaction();
      output.write("done", records);
      producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
      if (++count % 5 != 0) producer.commitTransaction();
      else {
        producer.abortTransaction();
        for (var partition : records.partitions()) consumer.seek(partition, records.records(partition).get(0).offset());
      }
    }
  }
}
