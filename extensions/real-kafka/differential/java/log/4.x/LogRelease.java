package org.apache.kafka.storage.internals.log;

import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.record.FileRecords.TimestampAndOffset;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.storage.internals.epoch.LeaderEpochFileCache;
import org.apache.kafka.storage.internals.utils.Throttler;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;

/** The Java log of 4.x. */
final class LogRelease {
  static final String SEGMENT_BYTES = "internal.segment.bytes";
  private static final BrokerTopicStats STATS = new BrokerTopicStats(false);
  private static final Throttler THROTTLER = new Throttler(Double.MAX_VALUE, 1000, "cleaner", "bytes", Time.SYSTEM);

  final UnifiedLog log;

  LogRelease(Logs of, long start, long recoveryPoint, boolean clean) throws IOException {
    log = UnifiedLog.create(Logs.FOLDER, of.config, start, recoveryPoint, of.scheduler, STATS, of.clock, 900_000,
        Logs.PRODUCERS, 600_000, new LogDirFailureChannel(1), clean, Optional.empty());
  }

  VerificationGuard verify(long producer, int sequence, short epoch, short version) {
    return log.maybeStartTransactionVerification(producer, sequence, epoch, version >= 2);
  }

  LogAppendInfo append(MemoryRecords records, int epoch, AppendOrigin origin, VerificationGuard guard, short version) {
    return log.appendAsLeader(records, epoch, origin, RequestLocal.noCaching(), guard, version);
  }

  FetchDataInfo read(long offset) throws IOException {
    return log.read(offset, 1 << 20, FetchIsolation.LOG_END, true);
  }

  Stream<Long> abortedFrom(long offset) {
    return log.collectAbortedTransactions(offset, log.logEndOffset()).stream()
        .filter(one -> one.lastOffset() >= offset).map(one -> one.firstOffset());
  }

  Optional<TimestampAndOffset> search(long time) {
    return log.fetchOffsetByTimestamp(time, Optional.empty()).timestampAndOffsetOpt();
  }

  LeaderEpochFileCache epochs() {
    return log.leaderEpochCache();
  }

  Stream<String> epochStarts() {
    return epochs().epochEntries().stream().map(entry -> entry.epoch() + "@" + entry.startOffset());
  }

  String endOf(int epoch) {
    return log.endOffsetForEpoch(epoch).map(end -> end.epoch() + " ends at " + end.offset()).orElse("none");
  }

  void close() {
    log.prepareActiveSegmentForClose();
    log.close();
  }

  void startAt(long offset) {
    log.truncateFullyAndStartAt(offset, Optional.empty());
  }

  /** Returns the offset up to which the log is now clean. */
  long compact(long cleanedUpTo, Time time) throws Exception {
    var offsets = LogCleanerManager.cleanableOffsets(log, Optional.of(cleanedUpTo), time.milliseconds());
    var dirty = new LogToClean(log, offsets.firstDirtyOffset(), offsets.firstUncleanableDirtyOffset(), false);
    if (dirty.cleanableBytes() == 0) return cleanedUpTo;
    var cleaner = new Cleaner(0, new SkimpyOffsetMap(4096), 1 << 15, 1 << 15, 0.9, THROTTLER, time, partition -> {});
    return cleaner.clean(dirty).getKey();
  }
}
