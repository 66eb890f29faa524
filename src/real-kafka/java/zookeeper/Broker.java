import java.io.FileReader;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import kafka.server.KafkaConfig;
import kafka.server.KafkaServer;
import org.apache.kafka.common.utils.Time;
import scala.Option;

/** A broker as `kafka.Kafka` starts it, which also says what it believes of a partition. Argument: its properties file. */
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
      // As kafka.Kafka does: its supervisor starts it again.
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    ready.countDown();
    server.awaitShutdown();
  }
}
