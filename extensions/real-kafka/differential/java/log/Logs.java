package org.apache.kafka.storage.internals.log;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.concurrent.ScheduledFuture;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.*;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.util.KafkaScheduler;
import trial.ManualClock;
import trial.Side;
import trial.Step;

/** The log of one replica, in the JVM's temporary folder. */
public final class Logs implements Side.Subject {
  static final File FOLDER = new File(System.getProperty("java.io.tmpdir"), "t-0");
  static final ProducerStateManagerConfig PRODUCERS = new ProducerStateManagerConfig(30_000, true);
  /** Two bytes of padding that make a record as long as the model assumes. */
  private static final Header[] PADDING = {new RecordHeader("", null)};

  final ManualClock clock = new ManualClock();
  final LogConfig config;
  private final Queue<Runnable> background = new ArrayDeque<>();
  /** One-time tasks run at the end of the step. Periodic tasks have their own steps. */
  final KafkaScheduler scheduler = new KafkaScheduler(1) {
    @Override
    public ScheduledFuture<?> schedule(String name, Runnable task, long delayMs, long periodMs) {
      if (periodMs < 0) background.add(task);
      return super.schedule(name, task, delayMs, periodMs);
    }
  };
  private final Map<Integer, VerificationGuard> guards = new HashMap<>();
  private final short version;
  private LogRelease release;
  private int leaderEpoch = 0;
  private long cleanedUpTo = 0;

  private Logs(Step setup) {
    clock.pass(10_000);
    version = (short) setup.number("version");
    config = new LogConfig(Map.of(
        LogRelease.SEGMENT_BYTES, setup.text("segmentBytes"), "segment.ms", "10000", "segment.index.bytes", "1024",
        "cleanup.policy", setup.text("policy"), "retention.bytes", setup.text("retentionBytes"),
        "retention.ms", "40000", "delete.retention.ms", "8000", "min.compaction.lag.ms", setup.text("lag")));
    try {
      release = new LogRelease(this, 0, 0, true);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  public static void main(String[] args) throws IOException {
    Side.serve(Logs::new);
  }

  @Override
  public String decide(Step step) throws Exception {
    clock.pass(step.number("ms", 100));
    try {
      return switch (step.kind) {
        case "produce", "marker" -> append(step);
        case "cleanUp" -> cleanUp();
        case "read" -> read(step.number("offset"));
        case "endOfEpoch" -> release.endOf(step.number("epoch"));
        case "offsetForTime" -> release.search(step.number("time"))
            .map(found -> found.offset + " at " + found.timestamp).orElse("none");
        default -> change(step);
      };
    } catch (ApiException error) {
      return Errors.forException(error).name();
    } finally {
      while (!background.isEmpty()) background.poll().run();
    }
  }

  private String change(Step step) throws Exception {
    var log = release.log;
    switch (step.kind) {
      case "wait" -> {}
      case "verify" -> guards.put(step.number("producer"), verify(step));
      case "lead" -> release.epochs().assign(++leaderEpoch, log.logEndOffset());
      case "follow" -> leaderEpoch++;
      case "highWatermark" -> log.updateHighWatermark(step.number("offset"));
      case "deleteRecords" ->
          log.maybeIncrementLogStartOffset(step.number("offset"), LogStartOffsetIncrementReason.ClientRecordDeletion);
      case "truncate" -> {
        log.truncateTo(step.number("offset"));
        // As the next fetch response would.
        log.updateHighWatermark(log.highWatermark());
      }
      case "startAt" -> release.startAt(step.number("offset"));
      case "expire" -> log.removeExpiredProducers(clock.milliseconds());
      case "restart" -> restart(step);
      default -> throw new IllegalArgumentException(step.kind);
    }
    cleanedUpTo = Math.min(cleanedUpTo, release.log.activeSegment().baseOffset());
    return "ok";
  }

  private String cleanUp() throws Exception {
    long before = cleanedUpTo;
    if (config.compact) cleanedUpTo = release.compact(cleanedUpTo, clock);
    String result = cleanedUpTo == before
        ? "ok"
        : "compacted to=" + cleanedUpTo + " batchesTo=" + release.log.logSegments().iterator().next().readNextOffset();
    release.log.deleteOldSegments();
    return result;
  }

  private VerificationGuard verify(Step step) {
    return release.verify(step.number("producer"), step.number("sequence"), (short) step.number("epoch"), version);
  }

  private String append(Step step) {
    boolean isMarker = step.kind.equals("marker");
    MemoryRecords records = isMarker ? marker(step) : batch(step);
    LogAppendInfo info;
    if (step.flag("fetched")) {
      var batch = records.batches().iterator().next();
      batch.setLastOffset(release.log.logEndOffset() + batch.lastOffset());
      batch.setPartitionLeaderEpoch(leaderEpoch);
      info = release.log.appendAsFollower(records, leaderEpoch);
    } else {
      var guard = step.flag("transactional") ? guards.remove(step.number("producer")) : VerificationGuard.SENTINEL;
      var origin = isMarker ? AppendOrigin.COORDINATOR : AppendOrigin.CLIENT;
      info = release.append(records, leaderEpoch, origin, guard == null ? verify(step) : guard, version);
    }
    return info.firstOffset() + ".." + info.lastOffset();
  }

  private MemoryRecords marker(Step step) {
    var type = step.flag("commit") ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
    return MemoryRecords.withEndTransactionMarker(clock.milliseconds(), step.number("producer"),
        (short) step.number("epoch"), new EndTransactionMarker(type, step.number("coordinator")));
  }

  /** One record per letter. An uppercase letter is a tombstone. */
  private MemoryRecords batch(Step step) {
    var builder = MemoryRecords.builder(ByteBuffer.allocate(128), Compression.NONE, 0, step.number("producer"),
        (short) step.number("epoch"), step.number("sequence"), step.flag("transactional"));
    long time = clock.milliseconds() - step.number("age");
    for (char key : step.text("keys").toCharArray()) {
      byte[] value = Character.isUpperCase(key) ? null : new byte[] {'v'};
      builder.append(time++, new byte[] {(byte) Character.toLowerCase(key)}, value, PADDING);
    }
    return builder.build();
  }

  private void restart(Step step) throws IOException {
    var active = release.log.activeSegment();
    var lost = step.text("loses") == null ? null : active.translateOffset(step.number("loses"));
    if (step.flag("clean")) release.close();
    else for (var segment : release.log.logSegments()) segment.close();
    if (lost != null) {
      try (var file = new RandomAccessFile(active.log().file(), "rw")) {
        file.setLength(lost.position);
      }
    }
    guards.clear();
    release = new LogRelease(this, step.number("start"), step.number("recoveryPoint"), step.flag("clean"));
    release.log.updateHighWatermark(step.number("highWatermark"));
    // The first retention check does the same. A segment truncated before that knows only the
    // timestamps in its index.
    for (var segment : release.log.logSegments()) segment.maxTimestampSoFar();
  }

  /**
   * The offsets of all records from the batch that contains `from`, and the aborted transactions
   * among them.
   */
  private String read(long from) throws IOException {
    var offsets = new StringJoiner(",");
    for (long at = from, before = -1; at > before && at < release.log.logEndOffset(); ) {
      before = at;
      if (!(release.read(at).records instanceof FileRecords file)) break;
      var bytes = ByteBuffer.allocate(file.sizeInBytes());
      file.readInto(bytes, 0);
      for (var batch : MemoryRecords.readableRecords(bytes).batches()) {
        for (var record : batch) offsets.add(Long.toString(record.offset()));
        at = batch.nextOffset();
      }
    }
    return "records=" + offsets + " aborted=" + release.abortedFrom(from).sorted().map(String::valueOf).collect(joining(","));
  }

  @Override
  public String state() {
    var log = release.log;
    var state = new StringBuilder("log start=" + log.logStartOffset() + " stable=" + log.lastStableOffset()
        + " highWatermark=" + log.highWatermark() + " end=" + log.logEndOffset()
        + " segments=" + log.logSegments().stream().map(one -> "" + one.baseOffset()).collect(joining(","))
        + " epochs=" + release.epochStarts().collect(joining(",")));
    new TreeMap<>(log.producerStateManager().activeProducers()).forEach((id, entry) -> state.append(
        " | p" + id + " epoch=" + entry.producerEpoch() + " sequence=" + entry.lastSeq()
            + " remembered=" + entry.batchMetadata().size() + " time=" + entry.lastTimestamp()
            + " coordinator=" + entry.coordinatorEpoch() + " open=" + entry.currentTxnFirstOffset().orElse(-1)));
    return state.toString();
  }

  @Override
  public void close() {
    try {
      for (var segment : release.log.logSegments()) segment.deleteIfExists();
      Utils.delete(FOLDER);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
