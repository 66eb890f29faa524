package org.apache.kafka.clients.producer.internals;

import java.util.function.IntSupplier;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/** The RecordAccumulator of 4.x, with a producer's defaults and the random numbers of the steps. */
final class Accumulator extends RecordAccumulator {
  private final IntSupplier dice;

  Accumulator(int batchSize, IntSupplier dice) {
    super(new LogContext(), batchSize, Compression.NONE, 0, 100, 1000, 120_000, new PartitionerConfig(true, 0, false, ""),
        new Metrics(), "", Time.SYSTEM, null, new BufferPool(1 << 25, batchSize, new Metrics(), Time.SYSTEM, ""));
    this.dice = dice;
  }

  void append(int partition, byte[] key, byte[] value, AppendCallbacks callbacks, Cluster cluster) throws InterruptedException {
    append(Partitioners.TOPIC, partition, 0, key, value, null, callbacks, 0, 0, cluster);
  }

  @Override
  BuiltInPartitioner createBuiltInPartitioner(LogContext context, String topic, int batchSize, boolean byRack, String rack) {
    return new BuiltInPartitioner(context, topic, batchSize, byRack, rack) {
      @Override
      int randomPartition() {
        return dice.getAsInt();
      }
    };
  }
}
