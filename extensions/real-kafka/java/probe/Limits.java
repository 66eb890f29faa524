package kafkatrial.probe;

import kafkatrial.FieldPath;
import kafkatrial.Watch;

/** Reports what a Partition must respect when it leads: its followers, its pending ISR change and its settings. */
final class Limits extends Watch {
  private static final FieldPath FOLLOWERS = new FieldPath("remoteReplicasMap"), MAX_LAG = new FieldPath("replicaLagTimeMaxMs"),
      STATE = new FieldPath("partitionState|isrState"),
      // A proposal stays here after a metadata update has replaced it, and blocks the next one.
      UNSENT = new FieldPath("unsentIsrUpdates.baseCount"), ISR_MANAGER = new FieldPath("alterIsrManager"),
      JOINING = new FieldPath("partitionState|isrState.newInSyncReplicaId?"),
      MIN_ISR = new FieldPath("config.minInSyncReplicas"), DELETES = new FieldPath("config.delete"),
      RETENTION_MS = new FieldPath("config.retentionMs"), RETENTION_BYTES = new FieldPath("config.retentionSize"),
      CONFIG = new FieldPath("config"), BOXED = new FieldPath("value");

  private final Object partition;
  private final String name;
  private final Watch next;
  private Object log;

  /** Each report makes `next` report as well. */
  Limits(Object partition, String name, Watch next) {
    this.next = next;
    this.partition = partition;
    this.name = name;
  }

  /** Called when the replica has another log or role. `log` is the part with the segments, or null. */
  void restart(Object log) {
    this.log = log;
    invalidate();
  }

  @Override protected void read() {
    if (log == null) return;
    next.invalidate();
    StringBuilder line = Probe.line("limits").append(name).append(' ');
    for (Object node : Tables.nodes(this, object(partition, FOLLOWERS))) line.append(object(node, Tables.KEY)).append(',');
    Object manager = object(partition, ISR_MANAGER);
    // Before inter-broker protocol 2.7, a leader writes its ISR to ZooKeeper and queues nothing.
    boolean hasQueue = !manager.getClass().getName().startsWith("kafka.server.Zk");
    boolean isPending = isProposal(object(partition, STATE)) || hasQueue && number(manager, UNSENT, 0) > 0;
    line.append(' ').append(isPending).append(' ').append(number(partition, JOINING, -1))
        .append(' ').append(setting(MIN_ISR)).append(' ').append(number(partition, MAX_LAG, 0))
        .append(' ').append(number(log, DELETES, 0) != 0).append(' ').append(setting(RETENTION_MS))
        .append(' ').append(setting(RETENTION_BYTES));
  }

  static boolean isProposal(Object partitionState) { return partitionState.getClass().getName().contains(".Pending"); }

  /** Before 3.5, LogConfig is a Scala class with boxed numbers. */
  private long setting(FieldPath path) {
    return Probe.isScala(object(log, CONFIG)) ? number(object(log, path), BOXED, 0) : number(log, path, 0);
  }
}
