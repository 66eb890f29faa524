import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.utils.Utils;

/** The brokers of one cluster and its servers, which are KRaft controllers or ZooKeeper servers. */
public abstract class Nodes {
  static final List<String> BROKERS = List.of("1", "2", "3"), SERVERS = List.of("4", "5", "6");

  private final Map<String, AutoCloseable> running = new HashMap<>();
  /** Holds a folder for each node. */
  String folder;

  /** Starts a node, and returns how to stop it. */
  abstract AutoCloseable launch(String node) throws Exception;

  String propertiesFile(String node) { return folder + "/" + node + "/server.properties"; }

  KafkaConfig configOf(String node) throws IOException {
    return KafkaConfig.fromProps(Utils.loadProps(propertiesFile(node)), false);
  }

  /** Nodes start in parallel, because each may wait for a quorum of the others. */
  void start(List<String> nodes) throws Exception {
    List<Callable<Object>> starts = new ArrayList<>();
    for (String node : nodes) starts.add(() -> running.put(node, launch(node)));
    inParallel(starts);
  }

  void stop(List<String> nodes) throws Exception {
    List<Callable<Object>> stops = new ArrayList<>();
    for (String node : nodes) {
      stops.add(() -> {
        running.remove(node).close();
        return null;
      });
    }
    inParallel(stops);
  }

  private static void inParallel(List<Callable<Object>> actions) throws Exception {
    List<FutureTask<Object>> tasks = actions.stream().map(FutureTask::new).toList();
    for (FutureTask<Object> task : tasks) new Thread(task).start();
    for (FutureTask<Object> task : tasks) task.get();
  }
}
