import java.io.FileReader;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import kafka.server.KafkaConfig;
import kafka.server.KafkaServer;
import org.apache.kafka.common.utils.Time;
import scala.Option;

/**
 * Starts a broker as `kafka.Kafka` does, and reports its view of partitions. Argument: the
 * properties file.
 */
public final class Broker {
  public static void main(String[] args) throws Exception {
    Properties properties = new Properties();
    try (var reader = new FileReader(args[0])) {
      properties.load(reader);
    }
    var server = new KafkaServer(KafkaConfig.fromProps(properties, false), Time.SYSTEM, Option.empty(), false);
    Runtime.getRuntime().addShutdownHook(new Thread(server::shutdown));
    var ready = new CountDownLatch(1);
    Lines.serve((op, question) -> switch (op) {
      case "ready" -> {
        ready.await();
        yield true;
      }
      default -> Beliefs.view(server.replicaManager(), server.logManager(), question);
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
}
