package kafkatrial.probe;

import java.util.NavigableMap;
import kafkatrial.FieldPath;
import kafkatrial.Watch;

/**
 * Reports a Partition's role and the offsets of its log. Kafka assigns the leader and the epochs
 * together, after the ISR, and without blocking in between. So they are consistent even during an update.
 */
final class Replica extends Watch {
  private static final FieldPath NAME = new FieldPath("topicPartition"), LOG = new FieldPath("log.value?"),
      LEADER = new FieldPath("leaderReplicaIdOpt.value?.value"), LEADER_EPOCH = new FieldPath("leaderEpoch"),
      PARTITION_EPOCH = new FieldPath("partitionEpoch|zkVersion"), STATE = new FieldPath("partitionState|isrState"),
      COMMITTED_STATE = new FieldPath("lastCommittedState?"), ISR = new FieldPath("isr"),
      TOPIC_ID = new FieldPath("topicId|_topicId.value?"), START = new FieldPath("logStartOffset"),
      HIGH_WATERMARK = new FieldPath("highWatermarkMetadata.messageOffset"),
      END = new FieldPath("nextOffsetMetadata.messageOffset"),
      ACTIVE_SEGMENT = new FieldPath("nextOffsetMetadata.segmentBaseOffset"),
      IS_COMPACTED = new FieldPath("config.compact"), SEGMENTS = new FieldPath("segments"),
      SEGMENT_MAP = new FieldPath("segments?"), RECOVERY_POINT = new FieldPath("recoveryPoint"),
      LOCAL_LOG = new FieldPath("localLog?"), FIRST_UNSTABLE = new FieldPath("firstUnstableOffsetMetadata.value?.messageOffset");
  private static final long NO_ROLE = -2;

  final Object partition;
  private final String name;
  private final Offsets offsets = new Offsets();
  private final LogState derived;
  private final Limits limits;
  private Object log, firstSegment, committed;
  /** The part of the log that has the segments. Before Kafka 3.0, that is the log itself. */
  private Object local;
  private int isrUpdates;
  /** The start of each line. */
  private String role;

  Replica(Object partition) {
    this.partition = partition;
    name = object(partition, NAME).toString();
    add(limits = new Limits(partition, name, offsets));
    add(offsets);
    add(derived = new LogState(name));
  }

  @Override protected void read() {
    Object before = log;
    log = object(partition, LOG);
    offsets.invalidate();
    local = object(log, LOCAL_LOG);
    if (local == null) local = log;
    derived.restart(log, local);
    limits.restart(local);
    if (log == null) {
      if (before != null) Probe.line("stopped").append(name);
      return;
    }
    if (log != before) firstSegment = firstSegment();
    if (log != before && before != null) Probe.line("moved").append(name);
    Object state = object(partition, STATE), underlying = object(state, COMMITTED_STATE);
    // A rejected proposal restores the same object, and an ISR from the controller makes a new one.
    if (underlying != null) state = underlying;
    // Before 3.3, a proposal does not refer to the committed state, but has the same ISR.
    if (state != committed && !Limits.isProposal(state)) {
      isrUpdates++;
      committed = state;
    }
    // This is a Scala set or a Java set, depending on the release.
    String isr = object(state, ISR).toString().replace(" ", "");
    role = name + " " + object(log, TOPIC_ID) + " " + number(partition, LEADER, NO_ROLE) + " "
        + number(partition, LEADER_EPOCH, 0) + " " + number(partition, PARTITION_EPOCH, 0) + " " + isr + " "
        + isrUpdates + " ";
  }

  /** Called when the broker no longer hosts the partition. */
  void stop() {
    if (log != null) Probe.line("stopped").append(name);
    close();
  }

  /** Called after a pass of the cleaner, which always replaces the first segment of the log that it cleans. */
  void reportIfCleaned() {
    if (log == null || number(local, IS_COMPACTED, 0) == 0) return;
    Object before = firstSegment;
    firstSegment = firstSegment();
    if (firstSegment != before) Probe.line("cleaned").append(name);
  }

  private Object firstSegment() {
    Object segments = object(local, SEGMENTS), map = object(segments, SEGMENT_MAP);
    var first = ((NavigableMap<?, ?>) (map == null ? segments : map)).firstEntry();
    return first == null ? null : first.getValue();
  }

  /** The offsets change much more often than the role. */
  final class Offsets extends Watch {
    @Override protected void read() {
      if (log == null) return;
      Probe.line("replica").append(role).append(number(log, START, 0)).append(' ').append(number(log, HIGH_WATERMARK, 0))
          .append(' ').append(number(local, END, 0)).append(' ').append(number(local, ACTIVE_SEGMENT, 0))
          .append(' ').append(number(local, RECOVERY_POINT, 0)).append(' ').append(number(log, FIRST_UNSTABLE, -1));
    }
  }
}
