package org.apache.kafka.storage.internals.log;

import static scala.jdk.javaapi.CollectionConverters.asJava;
import static scala.jdk.javaapi.OptionConverters.toJava;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import kafka.log.Cleaner;
import kafka.log.LogCleanerManager;
import kafka.log.LogToClean;
import kafka.log.UnifiedLog;
import kafka.server.BrokerTopicStats;
import kafka.server.RequestLocal;
import org.apache.kafka.common.record.FileRecords.TimestampAndOffset;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.storage.internals.epoch.LeaderEpochFileCache;
import org.apache.kafka.storage.internals.utils.Throttler;
import scala.Option;

/** The Scala log of 3.9, which has no transaction versions. */
final class LogRelease {
  static final String SEGMENT_BYTES = "segment.bytes";
  private static final BrokerTopicStats STATS = new BrokerTopicStats(false);
  private static final Throttler THROTTLER = new Throttler(Double.MAX_VALUE, 1000, "cleaner", "bytes", Time.SYSTEM);

  final UnifiedLog log;

  LogRelease(Logs of, long start, long recoveryPoint, boolean clean) throws IOException {
    log = UnifiedLog.apply(Logs.FOLDER, of.config, start, recoveryPoint, of.scheduler, STATS, of.clock, 900_000,
        Logs.PRODUCERS, 600_000, new LogDirFailureChannel(1), clean, Option.empty(), true, new ConcurrentHashMap<>(),
        false, LogOffsetsListener.NO_OP_OFFSETS_LISTENER);
  }

  VerificationGuard verify(long producer, int sequence, short epoch, short version) {
    return log.maybeStartTransactionVerification(producer, sequence, epoch);
  }

  LogAppendInfo append(MemoryRecords records, int epoch, AppendOrigin origin, VerificationGuard guard, short version) {
    return log.appendAsLeader(records, epoch, origin, MetadataVersion.latestProduction(), RequestLocal.NoCaching(), guard);
  }

  FetchDataInfo read(long offset) {
    return log.read(offset, 1 << 20, FetchIsolation.LOG_END, true);
  }

  Stream<Long> abortedFrom(long offset) {
    return asJava(log.collectAbortedTransactions(offset, log.logEndOffset())).stream()
        .filter(one -> one.lastOffset() >= offset).map(AbortedTxn::firstOffset);
  }

  Optional<TimestampAndOffset> search(long time) {
    return toJava(log.fetchOffsetByTimestamp(time, Option.empty()));
  }

  LeaderEpochFileCache epochs() {
    return log.leaderEpochCache().get();
  }

  Stream<String> epochStarts() {
    return epochs().epochEntries().stream().map(entry -> entry.epoch + "@" + entry.startOffset);
  }

  String endOf(int epoch) {
    return toJava(log.endOffsetForEpoch(epoch)).map(end -> end.leaderEpoch() + " ends at " + end.offset()).orElse("none");
  }

  void close() {
    log.close();
  }

  void startAt(long offset) {
    log.truncateFullyAndStartAt(offset, Option.empty());
  }

  /** Returns the offset up to which the log is now clean. */
  long compact(long cleanedUpTo, Time time) throws Exception {
    var offsets = LogCleanerManager.cleanableOffsets(log, Option.apply(cleanedUpTo), time.milliseconds());
    var dirty = new LogToClean(log.topicPartition(), log, offsets.firstDirtyOffset(), offsets.firstUncleanableDirtyOffset(), false);
    if (dirty.cleanableBytes() == 0) return cleanedUpTo;
    var cleaner = new Cleaner(0, new SkimpyOffsetMap(4096), 1 << 15, 1 << 15, 0.9, THROTTLER, time, partition -> null);
    return (Long) cleaner.clean(dirty)._1();
  }
}
