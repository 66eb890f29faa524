import java.util.List;
import kafka.server.KafkaServer;
import kafkatrial.Image;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.KeeperException.NodeExistsException;
import org.apache.zookeeper.server.SyncRequestProcessor;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import scala.Option;

/** Brokers with a ZooKeeper ensemble. */
public class ZooKeeperNodes extends Nodes {
  private static final int ATTEMPTS = 10;
  private static final long RETRY_MILLIS = 2_000;

  static {
    Image.onRestore(ZooKeeperNodes::applySnapCount);
  }

  public ZooKeeperNodes() {}

  @Override AutoCloseable launch(String node) throws Exception {
    if (SERVERS.contains(node)) return new Peer(propertiesFile(node))::stop;
    KafkaServer server = startBroker(node);
    return () -> {
      server.shutdown();
      server.awaitShutdown();
    };
  }

  /** A broker that stopped during a ZooKeeper election stays registered until its session expires. */
  private KafkaServer startBroker(String node) throws Exception {
    for (int attempt = 1; ; attempt++) {
      KafkaServer server = new KafkaServer(configOf(node), Time.SYSTEM, Option.empty(), false);
      try {
        server.startup();
        return server;
      } catch (Exception e) {
        if (!(e instanceof NodeExistsException) || attempt == ATTEMPTS) throw e;
        Thread.sleep(RETRY_MILLIS);
      }
    }
  }

  /** ZooKeeper copies this one setting into a static field, so the image has the warm-up's value. */
  private static void applySnapCount(List<String> command) throws Exception {
    if (!command.contains(QuorumPeerMain.class.getName())) return;
    String snapCount = Utils.loadProps(command.get(command.size() - 1)).getProperty("snapCount");
    SyncRequestProcessor.setSnapCount(Math.max(2, Integer.parseInt(snapCount)));
  }

  private static final class Peer extends QuorumPeerMain {
    private final Thread thread;

    Peer(String propertiesFile) throws Exception {
      QuorumPeerConfig config = new QuorumPeerConfig();
      config.parse(propertiesFile);
      thread = new Thread(() -> {
        try {
          runFromConfig(config);
        } catch (Exception e) {
          throw new IllegalStateException(e);
        }
      });
      thread.start();
    }

    void stop() throws InterruptedException {
      quorumPeer.shutdown();
      thread.join();
    }
  }
}
