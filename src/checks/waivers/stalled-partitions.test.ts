/** When a cluster that does not converge is waived, and when it is a violation. */
import { describe, expect, it } from "vitest";
import { PLACE } from "../testing/cluster-stream.ts";
import { Stream } from "../testing/stream.ts";
import { emit, KRaftStory } from "./testing/premises.ts";

function convergence(stream: Stream): string | null {
  const finding = {
    check: "Convergence",
    at: stream.at + 1_000_000,
    description: "it converges",
    observed: "the ISR is [1]",
    topic: "orders",
    partition: 0,
  };
  return stream.clauseOf(finding);
}

/** Writes the assignment of orders-0, as the controller if `isFenced`. */
function assign(stream: Stream, replicas: number[], adding: number[] = [], isFenced = true) {
  const lists = { partitions: { "0": replicas }, adding_replicas: { "0": adding } };
  const data = JSON.stringify({ version: 3, ...lists });
  const write = { type: "setData", path: "/brokers/topics/orders", data, version: 1 } as const;
  const check = { type: "check", path: "/controller_epoch", version: 1 } as const;
  return stream.txn(isFenced ? { type: "multi", txns: [check, write] } : write);
}

const gaveUp = (stream: Stream, leaderEpoch: number) =>
  stream.state({
    kind: "FollowerFailed",
    broker: 2,
    topic: "orders",
    partition: 0,
    leaderEpoch,
    reason: "append",
  });

describe("a failure to converge is waived", () => {
  it("if the leader lost data and kept its epoch [C-1d, LOG-15]", () => {
    const story = (dataLoss: boolean) => {
      const stream = new Stream().committed("a", "b").kill(3);
      if (dataLoss) stream.powerOff(1);
      else stream.kill(1);
      stream
        .expire(1)
        .restart(1, dataLoss ? 1 : 2)
        .register(1)
        .elect(2, 2)
        .lead(1, 0);
      return convergence(gaveUp(stream, 0));
    };
    expect(story(true)).toBe("C-1d");
    expect(story(false)).toBe(null);
  });

  it("if the leader restarted with a log start offset below its first leader epoch [C-47, EPO-4]", () => {
    const story = (forgotten: boolean) => {
      const stream = new Stream().committed("a").write(1, "b").fetch(2, 1).kill(1).kill(2);
      stream.isr(3, 1, [3]).lead(3, 1, [3]).write(3, "x").write(3, "y").commit(3, 3);
      const start = { kind: "LogStartMoved", broker: 3, topic: "orders", partition: 0 } as const;
      if (forgotten) stream.state({ ...start, logStartOffset: 3, reason: "retention" });
      stream.kill(3).restart(3, 3).isr(3, 2, [3]).lead(3, 2, [3]);
      return convergence(gaveUp(stream.restart(2, 2).follow(2, 3, 2), 2));
    };
    expect(story(true)).toBe("C-47");
    expect(story(false)).toBe(null);
  });

  it("if a follower's records and leader epochs were all deleted [C-47, EPO-4]", () => {
    const story = (logStartOffset: number) => {
      const stream = new Stream().committed("a").write(2, "other").write(1, "b").write(1, "c");
      stream.fetch(3, 1).commit(1, 3);
      const start = { kind: "LogStartMoved", broker: 2, topic: "orders", partition: 0 } as const;
      stream.state({ ...start, logStartOffset, reason: "retention" }).kill(2);
      const stuck = gaveUp(stream.restart(2, 2).follow(2, 1, 0), 2);
      const finding = {
        ...start,
        check: "LogMatching",
        at: stream.at,
        description: "",
        observed: "",
      };
      const differs = (offset: number) => stream.clauseOf({ ...finding, offset, brokers: [2, 1] });
      return [convergence(stuck), differs(1), differs(2)];
    };
    expect(story(2)).toEqual(["C-47", "C-45", null]);
    expect(story(3)).toEqual(["C-47", "C-45", null]);
    expect(story(1)).toEqual([null, null, null]);
  });

  it("if the leader had truncated records that a follower keeps, without any disk failure [C-16, C-17]", () => {
    const story = (truncation: "hw" | "epoch") => {
      const stream = new Stream({ features: { truncation } }).committed("a", "b").kill(1);
      stream.isr(2, 1, [2, 3]).lead(2, 1, [2, 3]).follow(3, 2, 1).truncate(3, 1, "highWatermark");
      stream.kill(2).isr(3, 2, [3]).lead(3, 2, [3]).write(3, "x").write(3, "y");
      const stuck = gaveUp(stream.restart(2, 2).follow(2, 3, 2), 2);
      const differs = {
        check: "LogMatching",
        at: stream.at,
        description: "logs match",
        observed: "broker 2 differs",
        topic: "orders",
        partition: 0,
        offset: 1,
      };
      return [convergence(stuck), stream.clauseOf(differs)];
    };
    expect(story("hw")).toEqual(["C-17", "C-17"]);
    expect(story("epoch")).toEqual([null, null]);
  });

  it("if the response to an ISR update was lost [C-65, ISR-6]", () => {
    /** Broker 3, on node 13, is the controller. */
    const story = (brokenConnection: number | null, reported: boolean) => {
      const stream = new Stream().committed("a");
      const what = { broker: 1, topic: "orders", partition: 0, leaderEpoch: 0 };
      const partitionEpoch = stream.partitionEpoch;
      stream.state({
        kind: "IsrProposed",
        ...what,
        isr: [1, 2, 3],
        proposed: [1, 2],
        partitionEpoch,
      });
      if (brokenConnection !== null) {
        stream.state(
          { kind: "ZkClientState", session: 1, state: "disconnected" },
          brokenConnection,
        );
      }
      stream.isr(1, 0, [1, 2]);
      if (reported) {
        stream.state({
          kind: "IsrCommitted",
          ...what,
          isr: [1, 2],
          partitionEpoch: partitionEpoch + 1,
        });
      }
      return convergence(stream);
    };
    expect(story(13, false)).toBe("C-65");
    expect(story(12, false)).toBe(null);
    expect(story(null, false)).toBe(null);
    expect(story(13, true)).toBe(null);
  });

  it("if the response to a reassignment's last ISR update was lost [C-65, CTL-83]", () => {
    const story = (reported: { broken: boolean; successor?: boolean; isr?: readonly number[] }) => {
      const stream = new Stream().committed("a").isr(1, 0, [1, 2]);
      const what = { broker: 1, topic: "orders", partition: 0 };
      const lists = { addingReplicas: [3], removingReplicas: [1], replaces: false };
      assign(stream, [2, 3, 1], [3]);
      stream.state({ kind: "ReassignmentStarted", ...what, replicas: [2, 3, 1], ...lists });
      const { partitionEpoch } = stream;
      const proposal = { isr: [1, 2], proposed: [1, 2, 3], leaderEpoch: 0, partitionEpoch };
      stream.state({ kind: "IsrProposed", ...what, ...proposal });
      stream.isr(1, 0, reported.isr ?? [1, 2, 3]);
      const broken = { kind: "ZkClientState", session: 1, state: "disconnected" } as const;
      if (reported.broken) stream.state(broken, 13);
      stream
        .isr(2, 1, reported.isr ?? [1, 2, 3])
        .follow(1, 2, 1)
        .lead(2, 1, reported.isr ?? [1, 2, 3]);
      return convergence(reported.successor === true ? stream.elect(2, 2) : stream);
    };
    expect(story({ broken: true })).toBe("C-65");
    expect(story({ broken: false })).toBe(null);
    // A new controller checks the reassignment again, and an update that was never written
    // completes nothing.
    expect(story({ broken: true, successor: true })).toBe(null);
    expect(story({ broken: true, isr: [1, 2] })).toBe(null);
  });

  it("if a reassignment was canceled while only an added replica was in the ISR [C-10, CTL-82]", () => {
    const story = (to: readonly number[], replaces: boolean) => {
      const stream = new Stream().committed("a").isr(-1, 2, [3]);
      const lists = { addingReplicas: [], removingReplicas: [], replaces };
      const what = { broker: 1, topic: "orders", partition: 0, replicas: to };
      return convergence(stream.state({ kind: "ReassignmentStarted", ...what, ...lists }));
    };
    expect(story([1, 2], true)).toBe("C-10");
    expect(story([1, 2, 3], true)).toBe(null);
    expect(story([1, 2], false)).toBe(null);
  });

  it("if a reassignment was rolled back by naming the old replicas [K-31, QCT-40]", () => {
    const story = (removingReplicas: readonly number[], ended: boolean) => {
      const features = { kraft: true, reassignmentAwaitsAdded: true };
      const quorum = new KRaftStory(new Stream({ features }));
      quorum.change({ replicas: [1, 2, 3], addingReplicas: [3], removingReplicas });
      if (ended)
        quorum.change({ replicas: [1, 2], isr: [1, 2], addingReplicas: [], removingReplicas: [] });
      return convergence(quorum.stream);
    };
    expect(story([3], false)).toBe("K-31");
    expect(story([2], false)).toBe(null);
    expect(story([3], true)).toBe(null);
  });

  it("if the leader lost the end of its log and continues in an empty segment [C-1, LOG-30]", () => {
    const story = (failure: "powerOff" | "kill") => {
      const stream = new Stream().committed("a", "b", "c").isr(1, 1, [1]).lead(1, 1, [1]);
      stream[failure](1).load(1, 3, [{ from: 1, to: 3 }]);
      stream.isr(1, 2, [1]).lead(1, 2, [1]);
      return convergence(stream.restart(2, 2).follow(2, 1, 2));
    };
    expect(story("powerOff")).toBe("C-1");
    expect(story("kill")).toBe(null);
  });

  it("if the leader has a torn batch, whatever follows it [C-1, LOG-26, REP-83]", () => {
    const story = (failure: "powerOff" | "kill") => {
      const stream = new Stream().committed("a", "b", "c").isr(1, 1, [1]).lead(1, 1, [1]);
      stream.fault("lying-fsync", "b1");
      stream[failure](1).load(1, 3, [{ from: 2, to: 3, torn: true }]);
      stream.isr(1, 2, [1]).lead(1, 2, [1]).write(1, "d");
      return convergence(stream.restart(2, 2).follow(2, 1, 2));
    };
    expect(story("powerOff")).toBe("C-1");
    expect(story("kill")).toBe(null);
  });

  it("if ZooKeeper lost committed state [C-1g, C-63]", () => {
    const story = (isLost: boolean) => {
      const stream = new Stream().committed("a").isr(1, 1, [1, 2]);
      if (isLost) stream.fault("wipe-disk", "zk2");
      return convergence(stream.zooKeeperForgets(2, 5));
    };
    expect(story(true)).toBe("C-1g");
    expect(story(false)).toBe(null);
  });

  it("and for no other reason", () => {
    expect(convergence(new Stream().committed("a").powerOff(1))).toBe(null);
  });

  it("if a StopReplica for a deleted topic reached the recreated one [C-28, CTL-36]", () => {
    const story = (leaderEpoch: number) => {
      const stream = new Stream().committed("a").recreated().follow(2, 1, 1);
      const stop = { kind: "LateStopReplica", broker: 2, ...PLACE, leaderEpoch, deletes: false };
      stream.observers.emitStep(stop, 0, stream.at);
      return stream;
    };
    expect(convergence(story(-2))).toBe("C-28");
    expect(convergence(story(-2).restart(2, 0))).toBe(null);
    // The broker rejects a request with an older leader epoch.
    expect(convergence(story(0))).toBe(null);
  });

  it("if stale metadata keeps a broker from following its new leader [C-36, CTL-37]", () => {
    const stream = new Stream().committed("a").isr(2, 1, [1, 2, 3]).lead(2, 1, [1, 2, 3]);
    expect(convergence(stream)).toBe(null);
    const place = { topic: "orders", partition: 0 };
    stream.state({ kind: "LeaderTakenForDead", broker: 3, ...place, leader: 2 });
    expect(convergence(stream)).toBe("C-36");
    expect(convergence(stream.follow(3, 2, 2))).toBe(null);
  });
});

describe("a waiver for a stall closes when its cause is repaired", () => {
  const cluster = () => new Stream().committed("a");
  const disconnected = (stream: Stream) =>
    stream.state({ kind: "ZkClientState", session: 1, state: "disconnected" }, 13);

  it("when a broker with a leftover replica is no longer assigned", () => {
    const stream = cluster()
      .recreated()
      .state({ kind: "StrayReplica", broker: 2, ...PLACE });
    expect(convergence(assign(stream, [1, 2]))).toBe("C-28");
    expect(convergence(assign(stream, [1, 3]))).toBe(null);
  });

  it("when a partition that had nobody to elect gets a leader through another reassignment", () => {
    const lists = { replicas: [1, 2], addingReplicas: [], removingReplicas: [], replaces: true };
    const stream = assign(cluster().isr(-1, 1, [3]), [1, 2]);
    stream.state({ kind: "ReassignmentStarted", broker: 3, ...PLACE, ...lists });
    expect(convergence(assign(stream, [3]))).toBe("C-10");
    expect(convergence(stream.isr(3, 2, [3]))).toBe(null);
  });

  it("when the leader of a first state is told after all", () => {
    const stream = disconnected(cluster());
    stream.state({ kind: "FirstElectionFailed", broker: 3, ...PLACE }, 13);
    expect(convergence(stream)).toBe("C-26");
    expect(convergence(stream.lead(1, 0))).toBe(null);
  });

  it("when the same controller gives a waiting leader a new epoch", () => {
    const stream = cluster();
    const epochs = { leaderEpoch: 0, partitionEpoch: stream.partitionEpoch };
    const isrs = { isr: [1, 2, 3], proposed: [1, 2] };
    stream.state({ kind: "IsrProposed", broker: 1, ...PLACE, ...isrs, ...epochs });
    expect(convergence(disconnected(stream).isr(1, 0, [1, 2]))).toBe("C-65");
    expect(convergence(stream.isr(1, 1, [1, 2]).lead(1, 1, [1, 2]))).toBe(null);
  });

  it("when the controller rewrites an overwritten assignment and the replicas are in sync", () => {
    const stream = assign(assign(cluster(), [1, 2, 3, 4], [4]), [1, 2, 3], [], false);
    expect(convergence(stream.isr(1, 1, [1, 2, 3]).lead(1, 1))).toBe("C-34");
    expect(convergence(assign(stream, [1, 2]).isr(1, 2, [1, 2]).lead(1, 2, [1, 2]))).toBe(null);
  });

  it("when a topic whose deletion waited is gone, even if its successor is moved and deleted", () => {
    const marker = { data: "", ephemeralOwner: 0, parentCversion: 0 };
    const stream = assign(cluster(), [1, 2, 3], [3]);
    stream.txn({ type: "create", path: "/admin/delete_topics/orders", ...marker });
    stream.state({ kind: "TopicDeletionIneligible", broker: 3, ...PLACE, reason: "reassignment" });
    expect(convergence(stream)).toBe("C-34");
    expect(convergence(assign(stream.recreated(), [1, 2, 3], [3]))).toBe(null);
  });
});

it("a follower that lost its own leader epochs is an unconfirmed form of log-start-forgotten", () => {
  const stream = new Stream().committed("a", "b");
  emit(stream, "LogStartMoved", { broker: 2, logStartOffset: 2, reason: "retention" });
  stream.kill(2).restart(2, 2).follow(2, 1, 0);
  emit(stream, "FollowerFailed", { broker: 2, reason: "append" }).wait();
  const finding = { check: "Convergence", at: stream.at, description: "", observed: "", ...PLACE };
  expect(stream.waivers.outside(finding).bug).toMatchObject({ isUnconfirmedForm: true });
});
