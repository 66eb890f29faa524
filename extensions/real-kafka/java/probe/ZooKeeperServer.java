package kafkatrial.probe;

import java.lang.reflect.Field;
import java.util.Arrays;
import kafkatrial.FieldPath;
import kafkatrial.Watch;

/** Reports the role, the data tree and the settings of a ZooKeeper server's QuorumPeer. */
final class ZooKeeperServer extends Probe.Server {
  private static final FieldPath STATE = new FieldPath("state.name"), PHASE = new FieldPath("zabState?.value.name"),
      LEADER = new FieldPath("leader.zk.state.name"), FOLLOWER = new FieldPath("follower.zk.state.name"),
      DATABASE = new FieldPath("zkDb"), IS_LOADED = new FieldPath("zkDb.initialized"),
      ZXID = new FieldPath("zkDb.dataTree.lastProcessedZxid"), NODES = new FieldPath("zkDb.dataTree.nodes"),
      DIGEST = new FieldPath("hash?.hash"), MAP = new FieldPath("nodes?"), DATA = new FieldPath("data");
  private static final FieldPath[] STAT = {new FieldPath("stat.czxid"), new FieldPath("stat.mzxid"),
      new FieldPath("stat.pzxid"), new FieldPath("stat.version"), new FieldPath("stat.ephemeralOwner")};
  private static final String[] SETTINGS = {"tickTime", "initLimit", "syncLimit", "minSessionTimeout", "maxSessionTimeout"};

  private final Class<?> peerClass = Probe.load("org.apache.zookeeper.server.quorum.QuorumPeer");
  private final Field snapCount = field("SyncRequestProcessor", "snapCount");
  private final Field commitLogCount = field("ZKDatabase", "commitLogCount");
  private Object peer;

  ZooKeeperServer() throws ReflectiveOperationException { Probe.initialize(Tables.class); }

  private static Field field(String owner, String name) throws ReflectiveOperationException {
    Field field = Probe.load("org.apache.zookeeper.server." + owner).getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  @Override void starting(Thread thread) {
    if (!peerClass.isInstance(thread)) return;
    peer = thread;
    invalidate();
    try {
      String settings = settings();
      Probe.line("peer-settings").append(settings);
    } catch (IllegalAccessException | FieldPath.Missing e) {
      Probe.line("missing").append(e.getMessage());
    }
  }

  private String settings() throws IllegalAccessException {
    Watch once = new Watch();
    StringBuilder text = new StringBuilder("snapCount=").append(snapCount.getInt(null));
    text.append(" commitLogCount=").append(commitLogCount.getInt(once.object(peer, DATABASE)));
    text.append(" cnxTimeout=").append(once.number(peer, new FieldPath("qcmRef.value.cnxTO"), -1));
    for (String name : SETTINGS) text.append(' ').append(name).append('=').append(once.number(peer, new FieldPath(name), -1));
    return text.toString();
  }

  @Override protected void read() {
    if (peer == null) return;
    Object state = object(peer, STATE), phase = object(peer, PHASE);
    // ZooKeeper 3.5 has no phases. Its server starts to run when the broadcast phase begins.
    if (phase == null && "RUNNING".equals(object(peer, "LEADING".equals(state) ? LEADER : FOLLOWER))) phase = "BROADCAST";
    long zxid = number(peer, IS_LOADED, 0) == 0 ? -1 : number(peer, ZXID, -1);
    int digest = Long.hashCode(digestOf(object(peer, NODES)));
    Probe.line("peer").append(state).append(' ').append(phase).append(' ').append(zxid).append(' ').append(digest);
  }

  /** Since 3.6, the tree keeps a digest of its znodes, unless that is turned off. */
  private static long digestOf(Object nodes) {
    Watch once = new Watch();
    long sum = once.number(nodes, DIGEST, 0);
    if (sum != 0) return sum;
    Object map = once.object(nodes, MAP);
    for (Object entry : Tables.nodes(once, map == null ? nodes : map)) {
      String path = (String) once.object(entry, Tables.KEY);
      // The root has two names, and each server maintains its own /zookeeper.
      if (path.equals("/") || path.startsWith("/zookeeper")) continue;
      Object node = once.object(entry, Tables.VALUE);
      long hash = 31L * path.hashCode() + Arrays.hashCode((byte[]) once.object(node, DATA));
      for (FieldPath field : STAT) hash = 1_000_003 * hash + once.number(node, field, 0);
      sum += hash * (hash | 1);
    }
    return sum;
  }
}
