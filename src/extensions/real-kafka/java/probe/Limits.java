package kafkatrial.probe;

import kafkatrial.FieldPath;
import kafkatrial.Watch;

/** Reports what a Partition must respect when it leads: its followers, its pending ISR change and its settings. */
final class Limits extends Watch {
  private static final FieldPath FOLLOWERS = new FieldPath("remoteReplicasMap"), MAX_LAG = new FieldPath("replicaLagTimeMaxMs"),
      PENDING = new FieldPath("partitionState.lastCommittedState?"),
      // A proposal stays here after a metadata update has replaced it, and blocks the next one.
      UNSENT = new FieldPath("unsentIsrUpdates.baseCount"), ISR_MANAGER = new FieldPath("alterIsrManager"),
      JOINING = new FieldPath("partitionState.newInSyncReplicaId?"),
      MIN_ISR = new FieldPath("localLog.config.minInSyncReplicas"), DELETES = new FieldPath("localLog.config.delete"),
      RETENTION_MS = new FieldPath("localLog.config.retentionMs"), RETENTION_BYTES = new FieldPath("localLog.config.retentionSize");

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

  /** Called when the replica has another log or role. `log` may be null. */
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
    boolean hasQueue = !manager.getClass().getName().endsWith(".ZkAlterPartitionManager");
    boolean isPending = object(partition, PENDING) != null || hasQueue && number(manager, UNSENT, 0) > 0;
    line.append(' ').append(isPending).append(' ').append(number(partition, JOINING, -1))
        .append(' ').append(number(log, MIN_ISR, 0)).append(' ').append(number(partition, MAX_LAG, 0))
        .append(' ').append(number(log, DELETES, 0) != 0).append(' ').append(number(log, RETENTION_MS, 0))
        .append(' ').append(number(log, RETENTION_BYTES, 0));
  }
}
