package kafkatrial.probe;

import kafkatrial.FieldPath;

/** Reports the state of a ZooKeeper server's QuorumPeer. */
final class ZooKeeperServer extends Probe.Server {
  private static final FieldPath STATE = new FieldPath("state.name"), PHASE = new FieldPath("zabState?.value.name"),
      LEADER = new FieldPath("leader.zk.state.name"), FOLLOWER = new FieldPath("follower.zk.state.name");

  private final Class<?> peerClass = Probe.load("org.apache.zookeeper.server.quorum.QuorumPeer");
  private Object peer;

  ZooKeeperServer() throws ClassNotFoundException {}

  @Override void starting(Thread thread) {
    if (!peerClass.isInstance(thread)) return;
    peer = thread;
    invalidate();
  }

  @Override protected void read() {
    if (peer == null) return;
    Object state = object(peer, STATE), phase = object(peer, PHASE);
    // ZooKeeper 3.5 has no phases. Its server starts to run when the broadcast phase begins.
    if (phase == null && "RUNNING".equals(object(peer, "LEADING".equals(state) ? LEADER : FOLLOWER))) phase = "BROADCAST";
    Probe.line("peer").append(state).append(' ').append(phase);
  }
}
