package kafkatrial.probe;

import kafkatrial.FieldPath;
import kafkatrial.Watch;

/**
 * Reports the state that a log derives from its batches: its leader epochs and its producers. That is
 * checked only after a load, a truncation or an election, so the reports end a few appends later.
 */
final class LogState extends Watch {
  private static final FieldPath END = new FieldPath("nextOffsetMetadata.messageOffset"),
      // Before 4.0, the cache is in an Option.
      CACHE = new FieldPath("leaderEpochCache"), INSIDE = new FieldPath("value?"), ROOT = new FieldPath("epochs.root"),
      LEFT = new FieldPath("left"), RIGHT = new FieldPath("right"),
      EPOCH = new FieldPath("value.epoch"), START = new FieldPath("value.startOffset"),
      PRODUCERS = new FieldPath("producerStateManager.producers"), PRODUCER_ID = new FieldPath("producerId"),
      PRODUCER_EPOCH = new FieldPath("producerEpoch"), IS_OPEN = new FieldPath("currentTxnFirstOffset.isPresent"),
      FIRST_OFFSET = new FieldPath("currentTxnFirstOffset.value"), BATCHES = new FieldPath("batchMetadata.elements|array"),
      TAIL = new FieldPath("batchMetadata.tail|scala$collection$mutable$ArrayDeque$$end"),
      SCALA_FIRST_OFFSET = new FieldPath("currentTxnFirstOffset.value?.value"), LAST_SEQUENCE = new FieldPath("lastSeq");
  private static final int REPORTED_APPENDS = 4;

  private final String name;
  private Object log, local;
  private long end;
  private int appendsLeft;

  LogState(String name) { this.name = name; }

  /** Called when the replica has another log or role. `log` may be null, and `local` is its part with the segments. */
  void restart(Object log, Object local) {
    this.log = log;
    this.local = local;
    appendsLeft = REPORTED_APPENDS;
    invalidate();
  }

  @Override protected void read() {
    if (log == null) return;
    long before = end;
    end = number(local, END, 0);
    if (end < before) appendsLeft = REPORTED_APPENDS;
    else if (end > before && appendsLeft > 0) appendsLeft--;
    if (appendsLeft == 0) return;
    StringBuilder line = Probe.line("derived").append(name).append(' ').append(end).append(' ');
    Object cache = object(log, CACHE), inside = object(cache, INSIDE);
    appendEpochs(line, object(inside == null ? cache : inside, ROOT));
    line.append(' ');
    for (Object node : Tables.nodes(this, object(log, PRODUCERS))) appendProducer(line, object(node, Tables.VALUE));
  }

  private void appendEpochs(StringBuilder line, Object node) {
    if (node == null) return;
    appendEpochs(line, object(node, LEFT));
    line.append(number(node, EPOCH, 0)).append(':').append(number(node, START, 0)).append(',');
    appendEpochs(line, object(node, RIGHT));
  }

  private void appendProducer(StringBuilder line, Object producer) {
    Object[] batches = (Object[]) object(producer, BATCHES);
    Object last = element(batches, Math.floorMod(number(producer, TAIL, 0) - 1, batches.length));
    line.append(number(producer, PRODUCER_ID, 0)).append(':').append(number(producer, PRODUCER_EPOCH, 0)).append(':')
        .append(number(last, LAST_SEQUENCE, -1)).append(':')
        .append(transactionStartOf(producer)).append(',');
  }

  private long transactionStartOf(Object producer) {
    if (Probe.isScala(producer)) return number(producer, SCALA_FIRST_OFFSET, -1);
    return number(producer, IS_OPEN, 0) == 0 ? -1 : number(producer, FIRST_OFFSET, 0);
  }
}
