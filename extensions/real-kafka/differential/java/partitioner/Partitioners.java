package org.apache.kafka.clients.producer.internals;

import java.io.IOException;
import java.util.*;
import org.apache.kafka.clients.MetadataSnapshot;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import trial.Side;
import trial.Step;

/**
 * A producer's accumulator for one topic, without a sender. It shows which partition each record
 * goes to.
 */
public final class Partitioners implements Side.Subject, RecordAccumulator.AppendCallbacks {
  static final String TOPIC = "t";
  private static final Node BROKER = new Node(0, "broker", 9092);

  private final Accumulator accumulator;
  private MetadataSnapshot metadata;
  private int partitions;
  private int dice;
  private int chosen;

  private Partitioners(Step setup) {
    accumulator = new Accumulator(setup.number("batchSize"), this::roll);
    learn(Collections.nCopies(setup.number("partitions"), 0));
  }

  public static void main(String[] args) throws IOException {
    Side.serve(Partitioners::new);
  }

  /**
   * Here the sender has always just checked the queues. In a real producer, this is a race between
   * two threads.
   */
  private int roll() {
    accumulator.ready(metadata, 0);
    return dice;
  }

  private void learn(List<Integer> leaders) {
    partitions = leaders.size();
    List<PartitionMetadata> all = new ArrayList<>();
    for (int leader : leaders) {
      all.add(new PartitionMetadata(Errors.NONE, new TopicPartition(TOPIC, all.size()),
          Optional.of(leader).filter(id -> id >= 0), Optional.empty(), List.of(), List.of(), List.of()));
    }
    // Sorted by partition. A real producer has the order of a hash map.
    var ordered = all.stream().map(one -> MetadataResponse.toPartitionInfo(one, Map.of(0, BROKER))).toList();
    var cluster = new Cluster("", List.of(BROKER), ordered, Set.of(), Set.of());
    metadata = new MetadataSnapshot("", Map.of(0, BROKER), all, Set.of(), Set.of(), Set.of(), BROKER, Map.of(), cluster);
  }

  @Override
  public String decide(Step step) throws InterruptedException {
    switch (step.kind) {
      case "metadata" -> learn(step.numbers("leaders"));
      case "drain" -> queue(step.number("partition")).ifPresent(Deque::poll);
      case "send" -> {
        dice = step.number("dice");
        byte[] key = step.text("key") == null ? null : HexFormat.of().parseHex(step.text("key"));
        int partition = key == null ? RecordMetadata.UNKNOWN_PARTITION : BuiltInPartitioner.partitionForKey(key, partitions);
        accumulator.append(partition, key, new byte[step.number("bytes")], this, metadata.cluster());
        return "partition " + chosen;
      }
      default -> throw new IllegalArgumentException(step.kind);
    }
    return "ok";
  }

  private Optional<Deque<ProducerBatch>> queue(int partition) {
    return Optional.ofNullable(accumulator.getDeque(new TopicPartition(TOPIC, partition)));
  }

  @Override
  public String state() {
    var state = new StringJoiner(" | ");
    for (int partition = 0; partition < partitions; partition++) {
      var queue = queue(partition);
      state.add("t-" + partition + " batches=" + queue.map(Deque::size).orElse(0)
          + " lastBytes=" + queue.map(Deque::peekLast).map(ProducerBatch::estimatedSizeInBytes).orElse(0));
    }
    return state.toString();
  }

  @Override
  public void setPartition(int partition) {
    chosen = partition;
  }

  @Override
  public void onCompletion(RecordMetadata metadata, Exception error) {}
}
