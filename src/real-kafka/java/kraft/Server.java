import java.io.File;
import java.io.FileReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.common.utils.Time;
import scala.Option;

/**
 * Starts a KRaft broker or controller as `kafka.Kafka` does, and reports its internal state.
 * Arguments: the properties file, then features in the syntax of `kafka-storage format`. An empty
 * disk is formatted first.
 */
public final class Server {
  private static final String CLUSTER = "a2Fma2EtdHJpYWwtMDAwMQ";

  public static void main(String[] args) throws Exception {
    Properties properties = new Properties();
    try (var reader = new FileReader(args[0])) {
      properties.load(reader);
    }
    if (!new File(properties.getProperty("log.dirs").split(",")[0], "meta.properties").exists()) format(args);
    var server = new KafkaRaftServer(KafkaConfig.fromProps(properties, false), Time.SYSTEM);
    Runtime.getRuntime().addShutdownHook(new Thread(server::shutdown));
    var broker = (BrokerServer) part(server, "broker");
    var controller = (ControllerServer) part(server, "controller");
    var ready = new CountDownLatch(1);
    Lines.serve((op, question) -> switch (op) {
      case "ready" -> {
        ready.await();
        yield true;
      }
      case "active" -> controller.controller().isActive();
      default -> {
        var view = Beliefs.view(broker.replicaManager(), broker.logManager(), question);
        // A starting broker assumes the leaderships of its previous incarnation, but does not serve
        // them yet.
        if (ready.getCount() > 0 && view.get("role").equals("leader")) view.putAll(Map.of("role", "none", "isr", List.of()));
        yield view;
      }
    });
    try {
      server.startup();
    } catch (Throwable error) {
      // Exit as kafka.Kafka does. The supervisor restarts the process.
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    ready.countDown();
    server.awaitShutdown();
  }

  private static void format(String[] args) {
    List<String> words = new ArrayList<>(List.of("format", "--cluster-id", CLUSTER, "--config", args[0]));
    for (int i = 1; i < args.length; i++) words.addAll(List.of("--feature", args[i]));
    int code = StorageTool.execute(words.toArray(String[]::new), System.err);
    if (code != 0) Runtime.getRuntime().halt(code);
  }

  /** Returns null if the process does not have that role. */
  private static Object part(KafkaRaftServer server, String name) throws ReflectiveOperationException {
    var field = KafkaRaftServer.class.getDeclaredField(name);
    field.setAccessible(true);
    Option<?> part = (Option<?>) field.get(server);
    return part.isDefined() ? part.get() : null;
  }
}
