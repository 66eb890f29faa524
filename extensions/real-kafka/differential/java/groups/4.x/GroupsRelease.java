package org.apache.kafka.coordinator.group;

import com.yammer.metrics.core.MetricsRegistry;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.*;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import trial.ManualTimer;
import trial.Reflection;
import trial.Step;

/** The coordinator of 4.0 and later with its runtime, on a single thread and an in-memory log. */
final class GroupsRelease implements PartitionWriter, CoordinatorLoader<CoordinatorRecord>, CoordinatorEventProcessor {
  static final BufferSupplier BUFFERS = BufferSupplier.NO_CACHING;
  static final TopicPartition HOME = new TopicPartition("__consumer_offsets", 0);
  private static final LogConfig LOG_CONFIG = new LogConfig(Map.of("max.message.bytes", "16384"));
  private static final GroupCoordinatorRecordSerde SERDE = new GroupCoordinatorRecordSerde();
  private static final GroupCoordinatorMetrics METRICS = new GroupCoordinatorMetrics(new MetricsRegistry(), new Metrics());

  final GroupCoordinator coordinator;
  final CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime;
  private final ManualTimer timer;
  private final Deque<CoordinatorEvent> events = new ArrayDeque<>();
  final List<CoordinatorRecord> log = new ArrayList<>();
  private Listener listener;
  private String replicas;
  private int epoch = 0;

  GroupsRelease(Step setup, ManualTimer timer) {
    this.timer = timer;
    var config = GroupCoordinatorConfig.fromProps(Map.of(
        "group.max.size", setup.text("size"),
        "group.initial.rebalance.delay.ms", setup.text("delay"),
        "offsets.retention.minutes", "1",
        "offsets.retention.check.interval.ms", setup.text("cleanup"),
        "group.consumer.max.size", setup.text("size"),
        "group.consumer.min.session.timeout.ms", "6000",
        "group.consumer.session.timeout.ms", setup.text("session", "45000"),
        "group.consumer.assignment.interval.ms", setup.text("interval", "1000"),
        "group.consumer.migration.policy", setup.text("policy", "bidirectional"),
        "group.consumer.regex.refresh.interval.ms", "60000"));
    var configs = new GroupConfigManager(config, Reflection.blank(ShareGroupConfig.class));
    runtime = new CoordinatorRuntime.Builder<GroupCoordinatorShard, CoordinatorRecord>()
        .withEventProcessor(this).withPartitionWriter(this).withLoader(this).withTime(timer.clock).withTimer(timer)
        .withCoordinatorShardBuilderSupplier(
            () -> new GroupCoordinatorShard.Builder(config, configs).withAuthorizerPlugin(Optional.empty()))
        .withSerializer(SERDE).withCompression(Compression.NONE).withAppendLingerMs(config.appendLingerMs())
        .withWriteTimeout(Duration.ofMillis(config.offsetCommitTimeoutMs()))
        .withCoordinatorMetrics(METRICS).withCoordinatorRuntimeMetrics(Reflection.idle(CoordinatorRuntimeMetrics.class))
        .withExecutorService(new SameThread())
        .withCachedBufferMaxBytesSupplier(config::cachedBufferMaxBytes).build();
    coordinator = new GroupCoordinatorService(
        new LogContext(), config, runtime, METRICS, configs, null, timer, null, Optional.empty(), timer.clock);
    coordinator.startup(() -> 1);
  }

  void load() {
    replicas = "following";
    coordinator.onElection(0, ++epoch);
  }

  void unload() {
    coordinator.onResignation(0, OptionalInt.of(++epoch));
  }

  void replicas(String are) {
    replicas = are;
    if (are.equals("following")) listener.onHighWatermarkUpdated(HOME, log.size());
  }

  /** Includes a group whose first record has not been replicated yet. */
  CompletableFuture<List<DescribedGroup>> describe(RequestContext context) {
    return runtime.scheduleReadOperation(
        "describe", HOME, (shard, replicated) -> shard.describeGroups(context, List.of(Groups.GROUP), Long.MAX_VALUE));
  }

  @Override
  public long append(TopicPartition partition, VerificationGuard guard, MemoryRecords records, short version) {
    // A broker appends these with acks=1, so too few in-sync replicas stall the high watermark but
    // reject nothing.
    for (var record : records.records()) log.add(SERDE.deserialize(record.key(), record.value()));
    replicas(replicas);
    return log.size();
  }

  @Override
  public CompletableFuture<LoadSummary> load(TopicPartition partition, CoordinatorPlayback<CoordinatorRecord> playback) {
    for (int offset = 0; offset < log.size(); offset++) playback.replay(offset, -1, (short) -1, log.get(offset));
    if (!log.isEmpty()) {
      playback.updateLastWrittenOffset(log.size());
      playback.updateLastCommittedOffset(log.size());
    }
    return CompletableFuture.completedFuture(new LoadSummary(0, 0, 0, log.size(), 0));
  }

  @Override
  public void enqueueLast(CoordinatorEvent event) {
    events.addLast(event);
    timer.after(0, () -> events.poll().run());
  }

  @Override
  public void enqueueFirst(CoordinatorEvent event) {
    events.addFirst(event);
    timer.after(0, () -> events.poll().run());
  }

  @Override
  public void registerListener(TopicPartition partition, Listener listener) {
    this.listener = listener;
  }

  @Override
  public void deregisterListener(TopicPartition partition, Listener listener) {}

  @Override
  public LogConfig config(TopicPartition partition) {
    return LOG_CONFIG;
  }

  @Override
  public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
      TopicPartition partition, String transactionalId, long producerId, short producerEpoch, int version) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<Void> deleteRecords(TopicPartition partition, long before) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void close() {}

  /** Runs the coordinator's background tasks right after the current event. */
  private final class SameThread extends AbstractExecutorService {
    @Override
    public void execute(Runnable task) {
      timer.after(0, task);
    }

    @Override
    public void shutdown() {}

    @Override
    public List<Runnable> shutdownNow() {
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return false;
    }
  }
}
