package kafkatrial.probe;

import kafkatrial.FieldPath;
import kafkatrial.Watch;

/** Reports how much of the committed metadata a KRaft node has loaded, and from how many snapshots. */
final class Loader extends Watch {
  private static final FieldPath METRICS = new FieldPath("sharedServer.loader.metrics"),
      OFFSET = new FieldPath("lastAppliedProvenance.value.lastContainedOffset"),
      SNAPSHOTS = new FieldPath("handleLoadSnapshotCount?.value"),
      START = new FieldPath("sharedServer.raftManager.client.log.log.logStartOffset"),
      COMMITTED = new FieldPath("sharedServer.raftManager.client.quorum.state.highWatermark?.value.offset");

  private final Object server;

  Loader(Object server) { this.server = server; }

  @Override protected void read() {
    Object metrics = object(server, METRICS);
    long offset = number(metrics, OFFSET, -1);
    if (offset < 0) return;
    Probe.line("loader").append(offset + 1).append(' ').append(number(server, COMMITTED, -1)).append(' ').append(number(metrics, SNAPSHOTS, 0))
        .append(' ').append(number(server, START, 0));
  }
}
