package org.apache.kafka.raft;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
// A wildcard import, because OffsetAndEpoch moved to this package in 4.x.
import org.apache.kafka.server.common.*;
import org.apache.kafka.snapshot.RawSnapshotReader;
import org.apache.kafka.snapshot.RawSnapshotWriter;

/** An in-memory metadata log without snapshots. The interface has a different name in each release. */
abstract class MemoryLog {
  private static final TopicPartition PARTITION = new TopicPartition("__cluster_metadata", 0);

  private final List<RecordBatch> batches = new ArrayList<>();
  private LogOffsetMetadata highWatermark;

  public LogAppendInfo appendAsLeader(Records records, int epoch) {
    long first = endOffset().offset();
    for (RecordBatch batch : records.batches()) batches.add(batch);
    return new LogAppendInfo(first, endOffset().offset() - 1);
  }

  public LogAppendInfo appendAsFollower(Records records, int epoch) {
    if (records.batches().iterator().next().baseOffset() != endOffset().offset()) {
      throw new IllegalStateException("fetched records do not start at the end of the log");
    }
    return appendAsLeader(records, epoch);
  }

  public LogFetchInfo read(long from, Isolation isolation) {
    long to = (isolation == Isolation.COMMITTED ? highWatermark : endOffset()).offset();
    var found = batches.stream().filter(batch -> batch.lastOffset() >= from && batch.lastOffset() < to).toList();
    var bytes = ByteBuffer.allocate(found.stream().mapToInt(RecordBatch::sizeInBytes).sum());
    for (RecordBatch batch : found) batch.writeTo(bytes);
    return new LogFetchInfo(MemoryRecords.readableRecords(bytes.flip()), new LogOffsetMetadata(from));
  }

  public int lastFetchedEpoch() {
    return batches.isEmpty() ? 0 : batches.get(batches.size() - 1).partitionLeaderEpoch();
  }

  public LogOffsetMetadata endOffset() {
    return new LogOffsetMetadata(batches.isEmpty() ? 0 : batches.get(batches.size() - 1).nextOffset());
  }

  public OffsetAndEpoch endOffsetForEpoch(int epoch) {
    var end = new OffsetAndEpoch(0, batches.isEmpty() ? 0 : epoch);
    for (RecordBatch batch : batches) {
      if (batch.partitionLeaderEpoch() <= epoch) end = new OffsetAndEpoch(batch.nextOffset(), batch.partitionLeaderEpoch());
    }
    return end;
  }

  public void truncateTo(long offset) {
    if (offset < highWatermark.offset()) throw new IllegalArgumentException("truncation below the high watermark");
    batches.removeIf(batch -> batch.lastOffset() >= offset);
  }

  public void updateHighWatermark(LogOffsetMetadata offset) { highWatermark = offset; }
  public LogOffsetMetadata highWatermark() { return highWatermark; }
  public long startOffset() { return 0; }
  public TopicPartition topicPartition() { return PARTITION; }
  public Uuid topicId() { return Uuid.METADATA_TOPIC_ID; }
  public void initializeLeaderEpoch(int epoch) {}
  public void flush(boolean activeSegment) {}

  public boolean maybeClean() { return false; }
  public boolean truncateToLatestSnapshot() { return false; }
  public boolean deleteBeforeSnapshot(OffsetAndEpoch id) { return false; }
  public Optional<RawSnapshotWriter> createNewSnapshot(OffsetAndEpoch id) { return Optional.empty(); }
  public Optional<RawSnapshotWriter> createNewSnapshotUnchecked(OffsetAndEpoch id) { return Optional.empty(); }
  public Optional<RawSnapshotReader> readSnapshot(OffsetAndEpoch id) { return Optional.empty(); }
  public Optional<RawSnapshotReader> latestSnapshot() { return Optional.empty(); }
  public Optional<OffsetAndEpoch> latestSnapshotId() { return Optional.empty(); }
  public Optional<OffsetAndEpoch> earliestSnapshotId() { return Optional.empty(); }
  public void onSnapshotFrozen(OffsetAndEpoch id) {}
}
