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
      case "fail" -> answer(step.text("link"), null);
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
      answer(link, exchange.response);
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
  private void answer(String link, ApiMessage response) {
    Exchange exchange = exchanges.remove(link);
    var request = exchange.request;
    ApiMessage data = response != null
        ? response
        : RaftUtil.errorResponse(ApiKeys.forId(request.data().apiKey()), Errors.BROKER_NOT_AVAILABLE);
    exchange.completion.complete(new RaftResponse.Inbound(request.correlationId(), data, request.destination()));
  }

  private static String ofRequest(ApiMessage data) {
    if (data instanceof VoteRequestData vote) {
      var asked = vote.topics().get(0).partitions().get(0);
      return QuorumRelease.ofVote(asked) + " end=" + asked.lastOffset() + "@" + asked.lastOffsetEpoch();
    }
    if (data instanceof BeginQuorumEpochRequestData begin) {
      return "begin=" + begin.topics().get(0).partitions().get(0).leaderEpoch();
    }
    if (data instanceof EndQuorumEpochRequestData end) {
      var asked = end.topics().get(0).partitions().get(0);
      var successors = asked.preferredCandidates().stream().map(one -> "" + one.candidateId()).toList();
      return "resign=" + asked.leaderEpoch() + " successors=" + String.join(",", successors);
    }
    var asked = ((FetchRequestData) data).topics().get(0).partitions().get(0);
    return "fetch=" + asked.currentLeaderEpoch() + " end=" + asked.fetchOffset() + "@" + asked.lastFetchedEpoch();
  }

  private static String ofResponse(ApiMessage data) {
    if (data instanceof VoteResponseData vote) {
      var said = vote.topics().get(0).partitions().get(0);
      return told(said.errorCode(), said.leaderId(), said.leaderEpoch()) + " granted=" + said.voteGranted();
    }
    if (data instanceof BeginQuorumEpochResponseData begin) {
      var said = begin.topics().get(0).partitions().get(0);
      return told(said.errorCode(), said.leaderId(), said.leaderEpoch());
    }
    if (data instanceof EndQuorumEpochResponseData end) {
      var said = end.topics().get(0).partitions().get(0);
      return told(said.errorCode(), said.leaderId(), said.leaderEpoch());
    }
    var said = ((FetchResponseData) data).responses().get(0).partitions().get(0);
    int records = 0;
    for (var batch : ((MemoryRecords) said.records()).batches()) records += batch.countOrNull();
    var diverging = said.divergingEpoch();
    return told(said.errorCode(), said.currentLeader().leaderId(), said.currentLeader().leaderEpoch())
        + " highWatermark=" + said.highWatermark() + " records=" + records
        + (diverging.epoch() < 0 ? "" : " diverging=" + diverging.endOffset() + "@" + diverging.epoch());
  }

  private static String told(short errorCode, int leader, int epoch) {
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
