/** Waivers for reassignments with the ZooKeeper-based controller. */
import { describe, expect, it } from "vitest";
import { Stream } from "../testing/stream.ts";

/**
 * The partition moves from [1, 2, 3] to [1, 2]. The leader learns that and commits without broker
 * 3.
 */
function story(how: { nextController: boolean; committedBefore: boolean }): Stream {
  const stream = new Stream().committed("a");
  const data = { version: 3, partitions: { "0": [1, 2, 3] }, removing_replicas: { "0": [3] } };
  const topic = { path: "/brokers/topics/orders", data: JSON.stringify(data), version: 1 };
  stream.txn({ type: "setData", ...topic });
  const write = () => stream.write(1, "b").fetch(2, 1).commit(1, 2);
  if (how.committedBefore) write();
  stream.isr(1, 1, [1, 2, 3]).lead(1, 1);
  if (!how.committedBefore) write();
  if (how.nextController) {
    stream.controllerEpoch = 2;
    stream.elect(2, 2);
  }
  return stream.kill(1).expire(1).isr(-1, 2, [2, 3]);
}

describe("a member of the ISR that the leader was told to stop waiting for [C-34, CTL-84]", () => {
  it("may lack later records if the controller failed over", () => {
    const stream = story({ nextController: true, committedBefore: false });
    expect(stream.clause("HighWatermarkBelowIsr")).toBe("C-34");
  });

  it("may be elected after the failover", () => {
    const stream = story({ nextController: true, committedBefore: false });
    stream.kill(2).expire(2).isr(3, 3, [3]).lead(3, 3, [3]);
    expect(stream.clause("NoCommittedRecordLost")).toBe("C-34");
  });

  it("must not lack them under the same controller, which removes it", () => {
    const stream = story({ nextController: false, committedBefore: false });
    expect(stream.clause("HighWatermarkBelowIsr")).toBe(null);
  });

  it("must have what was committed before", () => {
    const stream = story({ nextController: true, committedBefore: true });
    expect(stream.clause("HighWatermarkBelowIsr")).toBe(null);
  });
});

describe("a member of the ISR whose replica was deleted by a canceled reassignment [C-34, CTL-82]", () => {
  /** Broker 4 is added. The leader adds it to the ISR after the reassignment has been canceled. */
  const cancelled = (how: { joins: "late" | "in time"; fetches?: boolean }) => {
    const stream = new Stream().committed("a").boot(4);
    const topic = (replicas: readonly number[], adding: readonly number[]) => {
      const lists = { partitions: { "0": replicas }, adding_replicas: { "0": adding } };
      const data = JSON.stringify({ version: 3, ...lists });
      stream.txn({ type: "setData", path: "/brokers/topics/orders", data, version: 1 });
    };
    topic([1, 2, 3, 4], [4]);
    stream.follow(4, 1, 0).fetch(4, 1);
    if (how.joins === "in time") stream.isr(1, 0, [1, 2, 3, 4]);
    topic([1, 2, 3], []);
    stream.delete(4);
    if (how.joins === "late") stream.isr(1, 0, [1, 2, 3, 4]);
    stream.isr(1, 1, [1, 2, 3, 4]).lead(1, 1, [1, 2, 3, 4]);
    topic([1, 2, 3, 4], [4]);
    stream.load(4, 0);
    if (how.fetches) stream.fetch(4, 1).isr(1, 2, [1, 2, 3, 4]).truncate(4, 0, "reset");
    return stream.isr(4, 3, [4]).lead(4, 3, [4]);
  };

  it("is in the ISR with an empty log when it is added again, and may be elected", () => {
    const stream = cancelled({ joins: "late" });
    expect(stream.clause("HighWatermarkBelowIsr")).toBe("C-34");
    expect(stream.clause("NoCommittedRecordLost")).toBe("C-34");
  });

  it("must leave the ISR if it had joined before the cancellation", () => {
    expect(cancelled({ joins: "in time" }).clause("NoCommittedRecordLost")).toBe(null);
  });

  it("must keep what it has fetched since", () => {
    const stream = cancelled({ joins: "late", fetches: true });
    expect(stream.clause("NoCommittedRecordLost")).toBe(null);
  });
});

describe("a reassignment that a write of the whole topic undoes [C-34, CTL-72]", () => {
  /**
   * ZooKeeper goes to [1, 2, 3, 4] and back to [1, 2, 3], but the controller still considers broker
   * 4 a replica.
   */
  const putBack = (how: { byController: boolean }) => {
    const stream = new Stream().committed("a").boot(4);
    const write = (replicas: readonly number[], fenced: boolean) => {
      const data = JSON.stringify({ version: 3, partitions: { "0": replicas } });
      const topic = { type: "setData", path: "/brokers/topics/orders", data, version: 1 } as const;
      const check = { type: "check", path: "/controller_epoch", version: 1 } as const;
      stream.txn(fenced ? { type: "multi", txns: [check, topic] } : topic);
    };
    write([1, 2, 3, 4], true);
    write([1, 2, 3], how.byController);
    stream.isr(1, 1, [1, 2, 3]);
    return stream.isr(4, 2, [4]);
  };

  it("lets the controller elect a broker that is not a replica in ZooKeeper", () => {
    expect(putBack({ byController: false }).clause("IsrWithinReplicas")).toBe("C-34");
  });

  it("is not waived if the controller made the write itself", () => {
    expect(putBack({ byController: true }).clause("IsrWithinReplicas")).toBe(null);
  });
});
