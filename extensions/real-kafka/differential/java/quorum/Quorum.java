package org.apache.kafka.raft;

import java.io.IOException;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import trial.ManualTimer;
import trial.Side;
import trial.Step;

/** Static voters and one broker, on a network that delivers a message only when a step tells it to. */
public final class Quorum implements Side.Subject {
  /** A request and its progress. */
  private static final class Exchange {
    RaftRequest.Outbound request;
    CompletableFuture<RaftResponse.Inbound> completion;
    boolean hasArrived;
    ApiMessage response;
    String words;
  }

  final ManualTimer timer = new ManualTimer();
  final int voters;
  /** The step counter, from which both sides derive their random numbers. */
  int steps = 0;
  private final List<Replica> replicas = new ArrayList<>();
  /** By link, such as {@code 1>2}. A new request replaces the previous one. */
  private final Map<String, Exchange> exchanges = new TreeMap<>();

  private Quorum(Step setup) {
    timer.clock.pass(10_000);
    voters = setup.number("voters");
    for (int id = 0; id <= voters; id++) replicas.add(new Replica(this, id));
    replicas.forEach(Replica::settle);
  }

  public static void main(String[] args) throws IOException {
    Side.serve(Quorum::new);
  }

  void send(int from, RaftRequest.Outbound request, CompletableFuture<RaftResponse.Inbound> completion) {
    var exchange = new Exchange();
    exchange.request = request;
    exchange.completion = completion;
    exchange.words = ofRequest(request.data());
    exchanges.put(from + ">" + request.destination().id(), exchange);
  }

  @Override
  public String decide(Step step) {
    steps++;
    Replica replica = replicas.get(step.number("node", 0));
    switch (step.kind) {
      case "wait" -> timer.advanceClock(step.number("ms"));
      case "deliver" -> deliver(step.text("link"));
      case "fail" -> deliverResponse(step.text("link"), null);
      case "restart" -> replica.start();
      case "resign" -> replica.client.resign(replica.client.quorum().epoch());
      case "append" -> {
        replica.client.prepareAppend(replica.client.quorum().epoch(), List.of(Replica.RECORD));
        replica.client.schedulePreparedAppend();
      }
      default -> throw new IllegalArgumentException(step.kind);
    }
    for (Replica one : replicas) if (step.text("link") == null || one.hasMail()) one.settle();
    return "ok";
  }

  private void deliver(String link) {
    Exchange exchange = exchanges.get(link);
    if (exchange.hasArrived) {
      deliverResponse(link, exchange.response);
      return;
    }
    exchange.hasArrived = true;
    exchange.words = "waiting";
    ApiMessage data = exchange.request.data();
    var inbound = new RaftRequest.Inbound(Replica.LISTENER, 0, data.highestSupportedVersion(), data, 0);
    Replica to = replicas.get(exchange.request.destination().id());
    QuorumRelease.handle(to.client, inbound).thenAccept(response -> {
      exchange.response = response.data();
      exchange.words = ofResponse(response.data());
    });
  }

  /** A null response means that the connection was lost. */
  private void deliverResponse(String link, ApiMessage response) {
    Exchange exchange = exchanges.remove(link);
    var request = exchange.request;
    ApiMessage data = response != null
        ? response
        : RaftUtil.errorResponse(ApiKeys.forId(request.data().apiKey()), Errors.BROKER_NOT_AVAILABLE);
    exchange.completion.complete(new RaftResponse.Inbound(request.correlationId(), data, request.destination()));
  }

  private static String ofRequest(ApiMessage data) {
    if (data instanceof VoteRequestData vote) {
      var requested = vote.topics().get(0).partitions().get(0);
      return QuorumRelease.ofVote(requested) + " end=" + requested.lastOffset() + "@" + requested.lastOffsetEpoch();
    }
    if (data instanceof BeginQuorumEpochRequestData begin) {
      return "begin=" + begin.topics().get(0).partitions().get(0).leaderEpoch();
    }
    if (data instanceof EndQuorumEpochRequestData end) {
      var requested = end.topics().get(0).partitions().get(0);
      var successors = requested.preferredCandidates().stream().map(one -> "" + one.candidateId()).toList();
      return "resign=" + requested.leaderEpoch() + " successors=" + String.join(",", successors);
    }
    var requested = ((FetchRequestData) data).topics().get(0).partitions().get(0);
    return "fetch=" + requested.currentLeaderEpoch() + " end=" + requested.fetchOffset() + "@" + requested.lastFetchedEpoch();
  }

  private static String ofResponse(ApiMessage data) {
    if (data instanceof VoteResponseData vote) {
      var partition = vote.topics().get(0).partitions().get(0);
      return formatError(partition.errorCode(), partition.leaderId(), partition.leaderEpoch()) + " granted=" + partition.voteGranted();
    }
    if (data instanceof BeginQuorumEpochResponseData begin) {
      var partition = begin.topics().get(0).partitions().get(0);
      return formatError(partition.errorCode(), partition.leaderId(), partition.leaderEpoch());
    }
    if (data instanceof EndQuorumEpochResponseData end) {
      var partition = end.topics().get(0).partitions().get(0);
      return formatError(partition.errorCode(), partition.leaderId(), partition.leaderEpoch());
    }
    var partition = ((FetchResponseData) data).responses().get(0).partitions().get(0);
    int records = 0;
    for (var batch : ((MemoryRecords) partition.records()).batches()) records += batch.countOrNull();
    var diverging = partition.divergingEpoch();
    return formatError(partition.errorCode(), partition.currentLeader().leaderId(), partition.currentLeader().leaderEpoch())
        + " highWatermark=" + partition.highWatermark() + " records=" + records
        + (diverging.epoch() < 0 ? "" : " diverging=" + diverging.endOffset() + "@" + diverging.epoch());
  }

  private static String formatError(short errorCode, int leader, int epoch) {
    return "answer=" + (errorCode == 0 ? "ok" : Errors.forCode(errorCode).name()) + " leader=" + leader + "@" + epoch;
  }

  @Override
  public String state() {
    var state = new StringJoiner(" | ");
    for (Replica replica : replicas) state.add(replica.state());
    exchanges.forEach((link, exchange) -> state.add(link + " " + exchange.words));
    return state.toString();
  }
}
