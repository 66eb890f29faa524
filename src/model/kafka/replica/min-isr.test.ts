import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../protocol/errors.ts";
import { TestCluster } from "./testing/cluster.ts";

type Options = ConstructorParameters<typeof TestCluster>[0];

const MIN_ISR_2 = { "min.insync.replicas": "2" };

function running(options: Options = {}): TestCluster {
  const cluster = new TestCluster(options);
  cluster.elect(1);
  cluster.run(100);
  return cluster;
}

describe("ISR shrink and expand [A.8]", () => {
  it("a follower that stops fetching leaves between 1.0 and 1.5 lag times later [REP-52]", () => {
    const cluster = running();
    const stopped = cluster.world.now;
    cluster.kill(3);
    cluster.produce(1, "a", 1);
    cluster.run(60_000);
    const left = cluster.facts.find(({ fact }) => fact.kind === "IsrCommitted");
    expect(left!.fact).toMatchObject({ broker: 1, isr: [1, 2], partitionEpoch: 1 });
    expect(left!.at - stopped).toBeGreaterThan(29_000_000);
    expect(left!.at - stopped).toBeLessThan(46_000_000);
    // Waiting writes are committed immediately [REP-55].
    expect(cluster.log(1).highWatermark).toBe(1);
  });

  it("a silent follower stays while it has all records [REP-51]", () => {
    const cluster = running();
    cluster.kill(3);
    cluster.run(120_000);
    expect(cluster.truth[0]!.isr).toEqual([1, 2, 3]);
  });

  it("a former replica leaves the ISR even without writes [REP-52, CTL-82]", () => {
    const cluster = new TestCluster();
    cluster.truth[0]!.leader = 1;
    cluster.truth[0]!.leaderEpoch = 0;
    cluster.truth[0]!.partitionEpoch = 0;
    for (const id of [1, 2]) cluster.sendLeaderAndIsr(id, { replicas: [1, 2] });
    // Writes do not wait for it in the meantime.
    cluster.produce(1, "a");
    cluster.run(1000);
    expect(cluster.log(1).highWatermark).toBe(1);
    expect(cluster.truth[0]!.isr).toEqual([1, 2, 3]);
    cluster.run(30_000);
    expect(cluster.truth[0]!.isr).toEqual([1, 2]);
  });

  it("acks=all succeeds with two in-sync replicas, fails with one, and recovers [REP-32.2]", () => {
    const cluster = running({ topic: MIN_ISR_2 });
    cluster.kill(3);
    cluster.produce(1, "a", 1);
    cluster.run(60_000);
    const [two] = cluster.produce(1, "b");
    cluster.run(20);
    expect(two!.response!.errorCode).toBe(ErrorCode.NONE);
    cluster.kill(2);
    const [pending] = cluster.produce(1, "c", -1, 0, 90_000);
    cluster.run(60_000);
    expect(cluster.truth[0]!.isr).toEqual([1]);
    const [one] = cluster.produce(1, "d");
    expect(one!.response!.errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
    const [weak] = cluster.produce(1, "e", 1);
    expect(weak!.response!.errorCode).toBe(ErrorCode.NONE);
    // The high watermark does not advance, so consumers stall (since 3.7) [C-3].
    expect(cluster.log(1).highWatermark).toBe(2);
    cluster.run(31_000);
    expect(pending!.response!.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT);

    cluster.start(3);
    cluster.sendLeaderAndIsr(3);
    cluster.run(2000);
    expect(cluster.truth[0]!.isr).toEqual([1, 3]);
    expect(cluster.consume(1)).toBe("a b c e");
  });

  it("before 3.7 the high watermark advances below min ISR [REP-41, C-15]", () => {
    const cluster = running({
      topic: MIN_ISR_2,
      config: { "feature.hwGatedByMinIsr": false },
    });
    for (const id of [2, 3]) cluster.kill(id);
    const [pending] = cluster.produce(1, "a", -1, 0, 90_000);
    cluster.run(60_000);
    expect(cluster.log(1).highWatermark).toBe(1);
    expect(pending!.response!.errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
  });

  it("min ISR above the replication factor is capped since 3.7 [REP-32.2]", () => {
    const send = (config: Options) => {
      const cluster = running({ ...config, topic: { "min.insync.replicas": "4" } });
      const [sent] = cluster.produce(1, "a");
      cluster.run(20);
      return sent!.response!.errorCode;
    };
    expect(send({})).toBe(ErrorCode.NONE);
    expect(send({ config: { "feature.effectiveMinIsrCapped": false } })).toBe(
      ErrorCode.NOT_ENOUGH_REPLICAS,
    );
  });
});

describe("pending changes [REP-44, ISR-6, ISR-7]", () => {
  /** Broker 3 left the ISR and has caught up. Its rejoining awaits the controller. */
  function joining(options: Options = {}): TestCluster {
    const cluster = running(options);
    cluster.kill(3);
    cluster.produce(1, "a", 1);
    cluster.run(60_000);
    cluster.approve = () => null;
    cluster.start(3);
    cluster.sendLeaderAndIsr(3);
    cluster.run(2000);
    expect(cluster.unanswered).toHaveLength(1);
    return cluster;
  }

  it("the high watermark waits for a member whose joining is pending", () => {
    const cluster = joining();
    cluster.kill(3);
    cluster.produce(1, "b", 1);
    cluster.run(100);
    expect(cluster.partition(1).isr).toEqual([1, 2]);
    expect(cluster.partition(1).maximalIsr).toEqual([1, 2, 3]);
    expect(cluster.log(1).highWatermark).toBe(1);
  });

  it("variant high-watermark-over-committed-isr does not wait", () => {
    const cluster = joining({ variant: "high-watermark-over-committed-isr" });
    cluster.kill(3);
    cluster.produce(1, "b", 1);
    cluster.run(100);
    expect(cluster.log(1).highWatermark).toBe(2);
  });

  it("one proposal at a time: a rejected one is dropped and a fenced one stays pending [ISR-6]", () => {
    const cluster = joining();
    const first = cluster.unanswered[0]!;
    cluster.respond(first.proposal, first.onResponse, ErrorCode.INELIGIBLE_REPLICA);
    expect(cluster.partition(1).pending).toBeNull();
    cluster.run(1000);
    // Proposed again with the next fetch.
    const second = cluster.unanswered[1]!;
    cluster.respond(second.proposal, second.onResponse, ErrorCode.FENCED_LEADER_EPOCH);
    expect(cluster.partition(1).pending).not.toBeNull();
    cluster.run(5000);
    expect(cluster.unanswered).toHaveLength(2);
    cluster.elect(1, [1, 2]);
    expect(cluster.partition(1).pending).toBeNull();
  });

  it("a response with an older state is ignored [ISR-6]", () => {
    const cluster = joining();
    const { onResponse } = cluster.unanswered[0]!;
    const old = { errorCode: 0, leaderId: 1, isr: [1], partitionEpoch: 0 };
    onResponse({ ...old, leaderEpoch: 0 });
    onResponse({ ...old, leaderEpoch: 7, partitionEpoch: 9 });
    expect(cluster.partition(1)).toMatchObject({ isr: [1, 2], partitionEpoch: 1 });
    expect(cluster.partition(1).pending).not.toBeNull();
  });

  it("a response with the current partition epoch is applied [ISR-6]", () => {
    const cluster = joining();
    const { onResponse } = cluster.unanswered[0]!;
    onResponse({ errorCode: 0, leaderId: 1, leaderEpoch: 0, isr: [1, 2], partitionEpoch: 1 });
    expect(cluster.partition(1)).toMatchObject({ isr: [1, 2], partitionEpoch: 1, pending: null });
    expect(cluster.factsOf("IsrCommitted", 1).at(-1)).toMatchObject({ isr: [1, 2] });
  });

  it("a response after the log directory failed does not restore leadership [REP-10]", () => {
    const cluster = joining();
    const { proposal, onResponse } = cluster.unanswered[0]!;
    cluster.member(1).node.disk.failing = true;
    cluster.produce(1, "b", 1);
    const offline = { offline: true, isLeader: false, isr: [], pending: null, partitionEpoch: 1 };
    expect(cluster.partition(1)).toMatchObject(offline);
    expect(cluster.partition(1)).toMatchObject({ replicas: [], leaderEpochStartOffset: -1 });
    const before = cluster.factsOf("IsrCommitted").length;
    cluster.respond(proposal, onResponse);
    expect(cluster.partition(1)).toMatchObject(offline);
    cluster.respond(proposal, onResponse, ErrorCode.UNKNOWN_SERVER_ERROR);
    cluster.run(100_000);
    expect(cluster.unanswered).toHaveLength(1);
    expect(cluster.factsOf("IsrCommitted")).toHaveLength(before);
  });

  it("a response for a deleted replica changes nothing [ISR-6]", () => {
    const cluster = joining();
    const partition = cluster.partition(1);
    const { proposal, onResponse } = cluster.unanswered[0]!;
    cluster.manager(1).stopReplicas({
      controllerId: 0,
      controllerEpoch: 1,
      brokerEpoch: -1,
      topicStates: [
        {
          topicName: "t",
          partitionStates: [{ partitionIndex: 0, leaderEpoch: -2, deletePartition: true }],
        },
      ],
    });
    const before = cluster.factsOf("IsrCommitted").length;
    cluster.respond(proposal, onResponse);
    expect(partition).toMatchObject({ deleted: true, partitionEpoch: 1 });
    expect(cluster.factsOf("IsrCommitted")).toHaveLength(before);
  });

  it("the same proposal is retried after an unknown error [ISR-6]", () => {
    const cluster = joining();
    const { proposal, onResponse } = cluster.unanswered[0]!;
    cluster.respond(proposal, onResponse, ErrorCode.UNKNOWN_SERVER_ERROR);
    expect(cluster.unanswered[1]!.proposal).toBe(proposal);
  });

  it("a follower that is not alive is not proposed since 3.3 [REP-53]", () => {
    const join = (config: Options) => {
      const cluster = running(config);
      cluster.kill(3);
      cluster.produce(1, "a", 1);
      cluster.run(60_000);
      cluster.start(3);
      cluster.sendLeaderAndIsr(3);
      cluster.alive.delete(3);
      cluster.run(2000);
      return cluster.truth[0]!.isr;
    };
    expect(join({})).toEqual([1, 2]);
    const old = { config: { "feature.isrEligibilityByLiveness": false } };
    expect(join(old)).toEqual([1, 2, 3]);
  });
});

describe("variants of the commit rule", () => {
  it("acknowledge-before-commit responds to acks=all immediately", () => {
    const [sent] = running({ variant: "acknowledge-before-commit" }).produce(1, "a");
    expect(sent!.response!.errorCode).toBe(ErrorCode.NONE);
  });

  it("expose-uncommitted serves consumers up to the log end", () => {
    const cluster = running({ variant: "expose-uncommitted" });
    cluster.produce(1, "a", 1);
    expect(cluster.consume(1)).toBe("a");
    expect(cluster.factsOf("FetchServed")).toMatchObject([{ lastOffset: 0, highWatermark: 0 }]);
  });

  it("high-watermark-ignores-isr commits what only the leader has", () => {
    const cluster = running({ variant: "high-watermark-ignores-isr" });
    cluster.produce(1, "a", 1);
    expect(cluster.log(1).highWatermark).toBe(1);
  });

  it("high-watermark-regresses lets an in-sync replica pull it down", () => {
    const cluster = running({ variant: "high-watermark-regresses" });
    cluster.produce(1, "a b c d");
    cluster.run(1000);
    cluster.powerOff(2);
    cluster.member(2).node.disk.wipe();
    cluster.start(2);
    cluster.sendLeaderAndIsr(2);
    cluster.run(1000);
    const falls = cluster.factsOf("HighWatermarkMoved", 1).filter(({ from, to }) => to < from);
    expect(falls).not.toEqual([]);
  });

  it("expand-isr-without-catching-up proposes a follower on its first fetch", () => {
    const cluster = running({ variant: "expand-isr-without-catching-up" });
    cluster.kill(3);
    cluster.produce(1, "a", 1);
    cluster.run(60_000);
    cluster.approve = () => null;
    cluster.member(3).node.disk.wipe();
    cluster.start(3);
    cluster.fetch(1, { fetchOffset: 0, currentLeaderEpoch: 0 }, 3);
    expect(cluster.factsOf("IsrProposed").at(-1)).toMatchObject({ proposed: [1, 2, 3] });
    expect(cluster.partition(1).replica(3)!.logEndOffset).toBe(0);
  });
});
