package org.apache.kafka.coordinator.group;

import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import kafka.coordinator.group.GroupConfig;
import kafka.coordinator.group.GroupCoordinatorAdapter;
import kafka.coordinator.group.GroupMetadataManager;
import kafka.server.DelayedOperationPurgatory;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.utils.BufferSupplier;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.util.KafkaScheduler;
import trial.ManualTimer;
import trial.Reflection;
import trial.Step;

/** The Scala coordinator. 3.9 also contains the coordinator of 4.x, but does not use it by default. */
final class GroupsRelease {
  static final BufferSupplier BUFFERS = BufferSupplier.NO_CACHING;

  final GroupCoordinator coordinator;
  private final GroupMetadataManager manager;
  private final Replicas replicas;
  private final ManualTimer timer;
  private final int cleanupMs;
  private int epoch = 0;

  GroupsRelease(Step setup, ManualTimer timer) {
    this.timer = timer;
    cleanupMs = setup.number("cleanup");
    replicas = Replicas.on(timer);
    var metrics = new Metrics();
    var offsets = new OffsetConfig(4096, 1 << 20, 60_000, cleanupMs, 1, 1 << 20, (short) 3, CompressionType.NONE, 5000, (short) -1);
    manager = new GroupMetadataManager(0, MetadataVersion.latestProduction(), offsets, replicas, timer.clock, metrics);
    Reflection.set(manager, "scheduler", new KafkaScheduler(1) {
      @Override
      public void startup() {}

      @Override
      public ScheduledFuture<?> schedule(String name, Runnable task, long delayMs, long periodMs) {
        task.run();
        return null;
      }
    });
    var groups = new GroupConfig(6000, 1_800_000, setup.number("size"), setup.number("delay"));
    coordinator = new GroupCoordinatorAdapter(new kafka.coordinator.group.GroupCoordinator(0, groups, offsets, manager,
        new DelayedOperationPurgatory<>("Heartbeat", timer, 0, 1000, false, true),
        new DelayedOperationPurgatory<>("Rebalance", timer, 0, 1000, false, true), timer.clock, metrics), timer.clock);
    coordinator.startup(() -> 1);
  }

  void load() {
    replicas("following");
    coordinator.onElection(0, ++epoch);
    cleanUpLater();
  }

  private void cleanUpLater() {
    timer.after(cleanupMs, () -> {
      manager.cleanupGroupMetadata();
      cleanUpLater();
    });
  }

  void unload() {
    replicas.respondToAll(Errors.NOT_LEADER_OR_FOLLOWER);
    coordinator.onResignation(0, OptionalInt.of(++epoch));
  }

  void replicas(String are) {
    replicas.are = are;
    if (are.equals("following")) replicas.respondToAll(Errors.NONE);
  }

  CompletableFuture<List<DescribedGroup>> describe(RequestContext context) {
    return coordinator.describeGroups(context, List.of(Groups.GROUP));
  }
}
