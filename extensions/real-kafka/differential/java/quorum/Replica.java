package org.apache.kafka.raft;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.metadata.NoOpRecord;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.internals.BatchMemoryPool;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.snapshot.SnapshotReader;
import trial.Reflection;

/** One node and its disk, which persists across restarts. Node 0 is a broker. */
final class Replica implements QuorumStateStore, ExpirationService, RaftClient.Listener<ApiMessageAndVersion> {
  static final ListenerName LISTENER = new ListenerName("CONTROLLER");
  static final ApiMessageAndVersion RECORD = new ApiMessageAndVersion(new NoOpRecord(), (short) 0);
  /** Requests never time out. Steps make them fail. */
  private static final QuorumConfig CONFIG = new QuorumConfig(
      new AbstractConfig(QuorumConfig.CONFIG_DEF, Map.of("controller.quorum.request.timeout.ms", "1000000000")));
  /** Kafka would allocate 8 MiB per batch. */
  private static final MemoryPool SMALL_BUFFERS = new BatchMemoryPool(0, 0) {
    @Override
    public ByteBuffer tryAllocate(int bytes) {
      return ByteBuffer.allocate(1024);
    }

    @Override
    public void release(ByteBuffer buffer) {}
  };

  KafkaRaftClient<ApiMessageAndVersion> client;
  private final Quorum quorum;
  private final int id;
  private final QuorumRelease.Log log = new QuorumRelease.Log();
  private QuorumRelease.Inbox inbox;
  private ElectionState election;
  /**
   * What the listener has been told: the end of the committed log, and the last epoch in which it
   * became leader.
   */
  private long committed;
  private int elected;

  Replica(Quorum quorum, int id) {
    this.quorum = quorum;
    this.id = id;
    start();
  }

  void start() {
    committed = 0;
    elected = -1;
    log.updateHighWatermark(new LogOffsetMetadata(0));
    inbox = new QuorumRelease.Inbox();
    Map<Integer, InetSocketAddress> voters = new TreeMap<>();
    for (int voter = 1; voter <= quorum.voters; voter++) voters.put(voter, InetSocketAddress.createUnresolved("voter", voter));
    var listeners = id == 0 ? Endpoints.empty() : Endpoints.fromInetSocketAddresses(Map.of(LISTENER, voters.get(id)));
    var random = new Random() {
      @Override
      public int nextInt(int bound) {
        return (quorum.steps * 7919 + id * 337) % bound;
      }
    };
    client = new KafkaRaftClient<>(OptionalInt.of(id), new Uuid(1, id), MetadataRecordSerde.INSTANCE,
        new QuorumRelease.Channel(quorum, id), inbox, log, SMALL_BUFFERS, quorum.timer.clock, this, 500, true, "cluster",
        List.of(), listeners, new SupportedVersionRange((short) 0, (short) 1), QuorumRelease.CONTEXT, random, CONFIG);
    client.register(this);
    QuorumRelease.initialize(client, voters, this);
    // A voter would also ask itself who the leader is. The model omits that round trip.
    Reflection.<List<Node>>get(Reflection.get(client, "requestManager"), "bootstrapServers").removeIf(node -> node.id() == id);
  }

  boolean hasMail() {
    return !inbox.isEmpty();
  }

  /** Polls until the client would sleep. */
  void settle() {
    for (int polls = 0; polls < 20; polls++) {
      QuorumRelease.poll(client, quorum.timer.clock.milliseconds());
      if (inbox.wouldSleep) return;
    }
  }

  String state() {
    QuorumState state = client.quorum();
    String role = Reflection.<EpochState>get(state, "state").name().toLowerCase();
    return "n" + id + " role=" + role + " leader=" + state.leaderIdOrSentinel() + "@" + state.epoch()
        + " end=" + log.endOffset().offset() + " committed=" + committed + " elected=" + elected;
  }

  @Override
  public <T> CompletableFuture<T> failAfter(long ms) {
    var future = new CompletableFuture<T>();
    quorum.timer.after(ms, () -> future.completeExceptionally(Errors.REQUEST_TIMED_OUT.exception()));
    return future;
  }

  @Override
  public void handleCommit(BatchReader<ApiMessageAndVersion> reader) {
    try (reader) {
      while (reader.hasNext()) committed = reader.next().lastOffset() + 1;
    }
  }

  @Override
  public void handleLeaderChange(LeaderAndEpoch leader) {
    if (leader.isLeader(id)) elected = leader.epoch();
  }

  @Override
  public void handleLoadSnapshot(SnapshotReader<ApiMessageAndVersion> reader) {
    throw new UnsupportedOperationException();
  }

  /** Exists only in 4.x. */
  public void handleLoadBootstrap(SnapshotReader<ApiMessageAndVersion> reader) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Optional<ElectionState> readElectionState() {
    return Optional.ofNullable(election);
  }

  @Override
  public void writeElectionState(ElectionState latest, KRaftVersion version) {
    election = ElectionState.fromQuorumStateData(latest.toQuorumStateData(version.quorumStateVersion()));
  }

  @Override
  public Path path() {
    return Path.of("quorum-state");
  }

  @Override
  public void clear() {
    election = null;
  }
}
