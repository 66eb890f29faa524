import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kafka.cluster.Partition;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.TopicPartition;
import scala.Option;

/**
 * Reports a broker's view of its partitions. Kafka 4 moved the log classes, so their methods are
 * called by reflection.
 */
final class Beliefs {
  private Beliefs() {}

  /** `logs` is the broker's LogManager. */
  static Map<String, Object> view(ReplicaManager replicas, Object logs, JsonNode question) throws Exception {
    var name = new TopicPartition(question.get("topic").asText(), question.get("partition").asInt());
    Map<String, Object> view = new HashMap<>(Map.of("role", "none", "epoch", -1, "highWatermark", 0L, "logEndOffset", -1L));
    Object found = logs.getClass().getMethod("getLog", TopicPartition.class, boolean.class).invoke(logs, name, false);
    Object log = found instanceof Option<?> option ? (option.isDefined() ? option.get() : null) : ((Optional<?>) found).orElse(null);
    if (log != null) {
      view.put("highWatermark", number(log, "highWatermark"));
      view.put("logEndOffset", number(log, "logEndOffset"));
    }
    Option<Partition> partition = replicas.onlinePartition(name);
    if (partition.isEmpty() || partition.get().leaderReplicaIdOpt().isEmpty()) return view;
    view.put("role", partition.get().isLeader() ? "leader" : "follower");
    view.put("epoch", partition.get().getLeaderEpoch());
    List<Object> isr = new ArrayList<>();
    partition.get().inSyncReplicaIds().foreach(isr::add);
    view.put("isr", isr);
    return view;
  }

  private static long number(Object log, String name) throws ReflectiveOperationException {
    return ((Number) log.getClass().getMethod(name).invoke(log)).longValue();
  }
}
