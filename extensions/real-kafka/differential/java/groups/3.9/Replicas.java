package org.apache.kafka.coordinator.group;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import kafka.cluster.Partition;
import kafka.log.UnifiedLog;
import kafka.server.ActionQueue;
import kafka.server.ReplicaManager;
import kafka.server.RequestLocal;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.*;
import org.apache.kafka.common.requests.ProduceResponse.PartitionResponse;
import org.apache.kafka.storage.internals.log.*;
import scala.Function1;
import scala.Option;
import scala.collection.Map;
import scala.runtime.BoxedUnit;
import trial.ManualTimer;
import trial.Reflection;

/**
 * The part of a broker that the coordinator uses: one partition, in memory. The constructors only
 * satisfy the compiler.
 */
final class Replicas extends ReplicaManager {
  String are;
  private ManualTimer timer;
  private Stored stored;
  private List<CompletableFuture<Errors>> waiting;

  private Replicas() {
    super(null, null, null, null, null, null, null, null, null, null, null,
        null, null, null, null, null, null, null, null, null, null, null);
  }

  static Replicas on(ManualTimer timer) {
    Replicas replicas = Reflection.blank(Replicas.class);
    replicas.timer = timer;
    replicas.waiting = new ArrayList<>();
    replicas.stored = Reflection.blank(Stored.class);
    replicas.stored.records = new ArrayList<>();
    return replicas;
  }

  void respondToAll(Errors error) {
    while (!waiting.isEmpty()) waiting.remove(0).complete(error);
  }

  @Override
  public void appendRecords(long timeoutMs, short acks, boolean internal, AppendOrigin origin,
      Map<TopicPartition, MemoryRecords> entries, Function1<Map<TopicPartition, PartitionResponse>, BoxedUnit> respond,
      Option<Lock> lock, Function1<Map<TopicPartition, RecordValidationStats>, BoxedUnit> validated,
      RequestLocal local, ActionQueue actions, Map<TopicPartition, VerificationGuard> guards) {
    long offset = stored.records.size();
    var outcome = new CompletableFuture<Errors>();
    outcome.thenAccept(error -> respond.apply(
        new scala.collection.immutable.Map.Map1<>(entries.head()._1(), new PartitionResponse(error, offset, -1, 0))));
    if (are.equals("few")) {
      outcome.complete(Errors.NOT_ENOUGH_REPLICAS);
      return;
    }
    stored.add(entries.head()._2());
    waiting.add(outcome);
    if (are.equals("following")) respondToAll(Errors.NONE);
    else timer.after(timeoutMs, () -> outcome.complete(Errors.REQUEST_TIMED_OUT));
  }

  @Override
  public Option<Object> getMagic(TopicPartition partition) {
    return Option.apply(RecordBatch.CURRENT_MAGIC_VALUE);
  }

  @Override
  public Option<Object> getLogEndOffset(TopicPartition partition) {
    return Option.apply((long) stored.records.size());
  }

  @Override
  public Option<UnifiedLog> getLog(TopicPartition partition) {
    return Option.apply(stored);
  }

  @Override
  public Option<Partition> onlinePartition(TopicPartition partition) {
    Leader leader = Reflection.blank(Leader.class);
    leader.stored = stored;
    return Option.apply(leader);
  }

  @Override
  public void tryCompleteActions() {}

  private static final class Leader extends Partition {
    Stored stored;

    Leader() {
      super(null, 0, null, 0, null, null, null, null, null, null, null, null);
    }

    @Override
    public LogAppendInfo appendRecordsToLeader(
        MemoryRecords records, AppendOrigin origin, int acks, RequestLocal local, VerificationGuard guard) {
      stored.add(records);
      return null;
    }
  }

  private static final class Stored extends UnifiedLog {
    List<SimpleRecord> records;

    Stored() {
      super(0, null, null, 0, null, null, null, false, false, null);
    }

    void add(MemoryRecords more) {
      for (var record : more.records()) records.add(new SimpleRecord(record));
    }

    @Override
    public FetchDataInfo read(long offset, int bytes, FetchIsolation isolation, boolean atLeastOne) {
      var batch = MemoryRecords.withRecords(offset, Compression.NONE, records.get((int) offset));
      return new FetchDataInfo(new LogOffsetMetadata(offset), batch);
    }
  }
}
