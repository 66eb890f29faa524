/** After the ensemble loses committed transactions, the checks use its remaining state [C-1g]. */
import { describe, expect, it } from "vitest";
import { makeZxid } from "../../model/zookeeper/txn.ts";
import { Stream } from "../testing/stream.ts";

/** After three registrations, an assignment and a first state. */
const FIRST_STATE = 5;

function state(stream: Stream) {
  return stream.invariants.shadow.partition("orders", 0).state;
}

/** Names of the checks that reported something after the first `since` findings. */
function caughtSince(stream: Stream, since: number): string[] {
  return [...new Set(stream.findings.slice(since).map(({ check }) => check))].sort();
}

/** The same, without the Zab checks. */
function brokenSince(stream: Stream, since: number): string[] {
  return caughtSince(stream, since).filter((check) => !check.startsWith("Zab"));
}

describe("a transaction that ZooKeeper lost", () => {
  it("no longer counts as partition state, and the next write follows the previous one", () => {
    const stream = new Stream().committed("a").isr(2, 1, [2, 3]).isr(2, 2, [2]);
    expect(state(stream)).toMatchObject({ leader: 2, leaderEpoch: 2, version: 2 });
    stream.zooKeeperForgets(2, FIRST_STATE);
    expect(state(stream)).toMatchObject({ leader: 1, leaderEpoch: 0, isr: [1, 2, 3], version: 0 });
    expect(stream.caught).toContain("PartitionStateMonotonic");
    const reported = stream.findings.length;
    stream.isr(1, 1, [1, 3], { version: 1 });
    expect(state(stream)).toMatchObject({ leader: 1, leaderEpoch: 1, isr: [1, 3], version: 1 });
    expect(brokenSince(stream, reported)).toEqual(["SingleLeaderPerEpoch"]);
  });

  it("leaves no state if it created the state", () => {
    const stream = new Stream().committed("a").zooKeeperForgets(2, 3);
    expect(state(stream)).toBe(null);
    expect(stream.invariants.shadow.partition("orders", 0).assigned).toBe(null);
  });

  it("no longer shrinks the ISR, so commits without that member are caught [I-7]", () => {
    const story = (forgets: boolean) => {
      const stream = new Stream().committed("a").isr(1, 0, [1, 2]);
      if (forgets) stream.zooKeeperForgets(2, FIRST_STATE);
      const reported = stream.findings.length;
      return brokenSince(stream.write(1, "b").fetch(2, 1).commit(1, 2), reported);
    };
    expect(story(false)).toEqual([]);
    expect(story(true)).toEqual(["HighWatermarkBelowIsr"]);
  });

  it("no longer reassigns, so the old replicas may be in the ISR [I-1]", () => {
    const stream = new Stream().committed("a").assign(4, 5, 6).zooKeeperForgets(2, FIRST_STATE);
    const reported = stream.findings.length;
    stream.isr(1, 1, [1, 2]);
    expect(brokenSince(stream, reported)).toEqual([]);
  });

  it("no longer elects a controller, so the next one may reuse the epoch [I-16]", () => {
    const stream = new Stream().committed("a").controllerEpochWritten(1, 1);
    stream.controllerEpochWritten(2, 2).controllerEpochWritten(3, 3);
    stream.zooKeeperForgets(2, FIRST_STATE + 1).controllerEpochWritten(2, 2);
    stream.isr(1, 1, [1, 2], { controllerEpoch: 2 });
    expect(stream.caught).not.toContain("ControllerEpochMonotonic");
    expect(stream.caught).not.toContain("ControllerFencing");
  });

  it("no longer ends a session, so its znodes may reappear [SES-3]", () => {
    const stream = new Stream().committed("a").expire(1).zooKeeperForgets(2, FIRST_STATE);
    expect(stream.expire(1).register(1).caught).not.toContain("EphemeralLifetime");
    const kept = new Stream().committed("a").expire(1).zooKeeperForgets(2, FIRST_STATE);
    kept.txn({ type: "closeSession", session: 101, paths: [] });
    expect(kept.caught).toContain("EphemeralLifetime");
  });
});

describe("the loss itself", () => {
  it("is reported each time [I-15]", () => {
    const stream = new Stream().committed("a").zooKeeperForgets(2, 4).register(1).register(2);
    const reported = stream.findings.length;
    stream.zooKeeperForgets(1, 5).register(3);
    const lost = ["ZabCommittedLogDurability", "ZabLeaderLogCompleteness", "ZabPrefixConsistency"];
    expect(caughtSince(stream, reported)).toEqual(lost);
  });

  it("is not undone by a server that is unaware of it", () => {
    const stream = new Stream().committed("a").isr(2, 1, [2, 3]).zooKeeperForgets(2, 5);
    const data = JSON.stringify({ leader: 3, leader_epoch: 5, controller_epoch: 1, isr: [3] });
    const path = "/brokers/topics/orders/partitions/0/state";
    const txn = { type: "setData", path, data, version: 1 } as const;
    const old = { zxid: makeZxid(1, 6), index: 6, prefixHash: 1 };
    stream.state({ kind: "ZkApplied", server: 3, ...old, txn });
    expect(state(stream)).toMatchObject({ leader: 1, version: 0 });
  });

  it("is not caused by a leader without followers", () => {
    const stream = new Stream().committed("a").isr(2, 1, [2, 3]);
    const alone = { server: 3, epoch: 2, lastZxid: 0, prefixHash: 0 };
    stream.state({ kind: "ZkLeaderServing", ...alone });
    expect(stream.caught).toEqual(["ZabLeaderLogCompleteness"]);
    expect(state(stream)).toMatchObject({ leader: 2, version: 1 });
  });
});
