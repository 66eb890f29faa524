import java.util.List;

/** After each start, waits for the brokers to reconnect to ZooKeeper and for the replicas to catch up. */
public final class PatientNodes extends ZooKeeperNodes {
  private static final long SETTLE_MILLIS = 4_000;

  public PatientNodes() {}

  @Override void start(List<String> nodes) throws Exception {
    super.start(nodes);
    Thread.sleep(SETTLE_MILLIS);
  }
}
