import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.BrokerRegistrationChangeRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.metadata.BrokerRegistrationFencingChange;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.metadata.PartitionRegistration;

/**
 * The metadata that a majority of controllers has, read from their log files. No change is missed
 * between two queries, and no controller has to be running.
 */
final class Metadata {
  /**
   * The part of a controller's log that is not known to be committed, and the file position where
   * it starts.
   */
  private static final class Copy {
    final File file;
    int known;
    final Map<Long, Batch> rest = new HashMap<>();

    Copy(File folder) {
      file = new File(folder, "__cluster_metadata-0/00000000000000000000.log");
    }
  }

  private record Batch(int epoch, long next, int end, List<ApiMessage> records) {}

  private final List<Copy> copies;
  private final Map<String, Uuid> topics = new HashMap<>();
  private final Map<String, List<PartitionRegistration>> states = new HashMap<>();
  private final Map<Integer, Boolean> fenced = new HashMap<>();
  private long next = 0;

  Metadata(List<File> folders) {
    copies = folders.stream().map(Copy::new).toList();
  }

  /** Returns every state of a partition, or whether a broker is registered and unfenced. */
  synchronized Object answer(String op, JsonNode question) {
    catchUp();
    if (op.equals("registered")) return !fenced.getOrDefault(question.get("broker").asInt(), true);
    Uuid topic = topics.get(question.get("topic").asText());
    var all = states.getOrDefault(topic + "-" + question.get("partition").asInt(), List.of());
    return all.stream().map(state -> Map.of("leader", state.leader, "leaderEpoch", state.leaderEpoch,
        "partitionEpoch", state.partitionEpoch, "isr", state.isr)).toList();
  }

  private void catchUp() {
    for (Copy copy : copies) read(copy);
    for (Batch batch; (batch = committed()) != null; ) {
      for (Copy copy : copies) {
        Batch own = copy.rest.remove(next);
        if (own != null && own.epoch == batch.epoch) copy.known = own.end;
      }
      batch.records.forEach(this::apply);
      next = batch.next;
    }
  }

  /** The next batch, if a majority has it. */
  private Batch committed() {
    for (Copy copy : copies) {
      Batch batch = copy.rest.get(next);
      if (batch == null) continue;
      long having = copies.stream().map(other -> other.rest.get(next)).filter(other -> other != null && other.epoch == batch.epoch).count();
      if (having > copies.size() / 2) return batch;
    }
    return null;
  }

  /** Rereads the uncommitted part, which may have been truncated. */
  private void read(Copy copy) {
    copy.rest.clear();
    if (!copy.file.exists()) return;
    try (var content = FileRecords.open(copy.file, false)) {
      int end = copy.known;
      for (var batch : content.slice(copy.known, Integer.MAX_VALUE).batches()) {
        end += batch.sizeInBytes();
        if (batch.baseOffset() < next) {
          copy.known = end;
          continue;
        }
        List<ApiMessage> records = new ArrayList<>();
        if (!batch.isControlBatch()) for (Record record : batch)
          records.add(MetadataRecordSerde.INSTANCE.read(new ByteBufferAccessor(record.value()), record.valueSize()).message());
        copy.rest.put(batch.baseOffset(), new Batch(batch.partitionLeaderEpoch(), batch.nextOffset(), end, records));
      }
    } catch (IOException | RuntimeException unfinished) {
      // The log is being written. The next query reads the rest.
    }
  }

  private void apply(ApiMessage message) {
    if (message instanceof TopicRecord topic) topics.put(topic.name(), topic.topicId());
    else if (message instanceof PartitionRecord partition) keep(partition.topicId(), partition.partitionId(), new PartitionRegistration(partition));
    else if (message instanceof PartitionChangeRecord change) {
      var before = states.get(change.topicId() + "-" + change.partitionId());
      keep(change.topicId(), change.partitionId(), before.get(before.size() - 1).merge(change));
    } else if (message instanceof RegisterBrokerRecord broker) fenced.put(broker.brokerId(), broker.fenced());
    else if (message instanceof BrokerRegistrationChangeRecord change) {
      BrokerRegistrationFencingChange.fromValue(change.fenced()).flatMap(BrokerRegistrationFencingChange::asBoolean)
          .ifPresent(isFenced -> fenced.put(change.brokerId(), isFenced));
    }
  }

  private void keep(Uuid topic, int partition, PartitionRegistration state) {
    states.computeIfAbsent(topic + "-" + partition, any -> new ArrayList<>()).add(state);
  }
}
