import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.utils.Time;

/** Brokers with KRaft controllers. */
public final class KRaftNodes extends Nodes {
  public KRaftNodes() {}

  @Override AutoCloseable launch(String node) throws Exception {
    KafkaRaftServer server = new KafkaRaftServer(configOf(node), Time.SYSTEM);
    server.startup();
    return () -> {
      server.shutdown();
      server.awaitShutdown();
    };
  }
}
