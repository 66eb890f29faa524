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
      PARTITION_EPOCH = new FieldPath("partitionEpoch"), STATE = new FieldPath("partitionState"),
      COMMITTED_STATE = new FieldPath("lastCommittedState?"), ISR = new FieldPath("isr"),
      TOPIC_ID = new FieldPath("topicId|_topicId.value?"), START = new FieldPath("logStartOffset"),
      HIGH_WATERMARK = new FieldPath("highWatermarkMetadata.messageOffset"),
      END = new FieldPath("localLog.nextOffsetMetadata.messageOffset"),
      ACTIVE_SEGMENT = new FieldPath("localLog.nextOffsetMetadata.segmentBaseOffset"),
      IS_COMPACTED = new FieldPath("localLog.config.compact"), SEGMENTS = new FieldPath("localLog.segments.segments"),
      RECOVERY_POINT = new FieldPath("localLog.recoveryPoint");
  private static final long NO_ROLE = -2;

  final Object partition;
  private final String name;
  private final Offsets offsets = new Offsets();
  private final LogState derived;
  private final Limits limits;
  private Object log, firstSegment, committed;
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
    derived.restart(log);
    limits.restart(log);
    if (log == null) {
      if (before != null) Probe.line("stopped").append(name);
      return;
    }
    if (log != before) firstSegment = firstSegment();
    Object state = object(partition, STATE), underlying = object(state, COMMITTED_STATE);
    // A rejected proposal restores the same object, and an ISR from the controller makes a new one.
    if (underlying != null) state = underlying;
    if (state != committed) isrUpdates++;
    committed = state;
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
    if (log == null || number(log, IS_COMPACTED, 0) == 0) return;
    Object before = firstSegment;
    firstSegment = firstSegment();
    if (firstSegment != before) Probe.line("cleaned").append(name);
  }

  private Object firstSegment() {
    var first = ((NavigableMap<?, ?>) object(log, SEGMENTS)).firstEntry();
    return first == null ? null : first.getValue();
  }

  /** The offsets change much more often than the role. */
  final class Offsets extends Watch {
    @Override protected void read() {
      if (log == null) return;
      Probe.line("replica").append(role).append(number(log, START, 0)).append(' ').append(number(log, HIGH_WATERMARK, 0))
          .append(' ').append(number(log, END, 0)).append(' ').append(number(log, ACTIVE_SEGMENT, 0))
          .append(' ').append(number(log, RECOVERY_POINT, 0));
    }
  }
}
