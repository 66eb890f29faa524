package org.apache.kafka.raft;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.raft.internals.BlockingMessageQueue;

/** Sets up a Raft node for 4.x. */
final class QuorumRelease {
  static final LogContext CONTEXT = new LogContext();
  private static int correlationId = 0;

  private QuorumRelease() {}

  static final class Log extends MemoryLog implements RaftLog {
    @Override
    public LogFetchInfo read(long from, Isolation isolation, int bytes) {
      return read(from, isolation);
    }
  }

  static final class Inbox extends BlockingMessageQueue {
    boolean wouldSleep;

    @Override
    public Optional<QueueEntry> poll(long timeoutMs) {
      wouldSleep = timeoutMs > 0 && isEmpty();
      return super.poll(0);
    }
  }

  record Channel(Quorum quorum, int from) implements NetworkChannel {
    @Override
    public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
      var completion = new CompletableFuture<RaftResponse.Inbound>();
      quorum.send(from, request, completion);
      return completion;
    }

    @Override
    public int newCorrelationId() {
      return correlationId++;
    }

    @Override
    public ListenerName listenerName() {
      return Replica.LISTENER;
    }

    @Override
    public void close() {}
  }

  static void initialize(KafkaRaftClient<?> client, Map<Integer, InetSocketAddress> voters, QuorumStateStore store) {
    client.initialize(voters, store, new Metrics(), ignoresStaticVoters -> {});
  }

  static CompletionStage<RaftResponse.Outbound> handle(KafkaRaftClient<?> client, RaftRequest.Inbound request) {
    return client.handle(request);
  }

  /** Suppresses UpdateVoter, which the model omits because addresses and versions do not change. */
  static void poll(KafkaRaftClient<?> client, long nowMs) {
    if (client.quorum().isFollower()) client.quorum().followerStateOrThrow().resetUpdateVoterSetPeriod(nowMs);
    client.poll();
  }

  static String ofVote(VoteRequestData.PartitionData requested) {
    return (requested.preVote() ? "preVote=" : "vote=") + requested.replicaEpoch();
  }
}
