/**
 * ReassignmentInSync, JoinsCaughtUp and TruncationByLeader accept correct behavior and catch
 * violations.
 */
import { describe, expect, it } from "vitest";
import { PLACE } from "../../testing/cluster-stream.ts";
import { Stream } from "../../testing/stream.ts";

describe("ReassignmentInSync", () => {
  const complete = (stream: Stream, ...replicas: number[]) =>
    stream.state({ kind: "ReassignmentCompleted", broker: 1, ...PLACE, replicas });
  const start = (stream: Stream, adding: number[], removing: number[]) => {
    const lists = { replicas: [4, 2, 3, 1], addingReplicas: adding, removingReplicas: removing };
    return stream.state({
      kind: "ReassignmentStarted",
      broker: 1,
      ...PLACE,
      ...lists,
      replaces: false,
    });
  };
  const begun = () =>
    start(new Stream().committed("a").assign(4, 2, 3, 1), [4], [1])
      .follow(4, 1, 0)
      .fetch(4, 1);

  it("reports nothing if the new replica was in the ISR, even briefly [CTL-84]", () => {
    const stream = begun().isr(1, 0, [1, 2, 3, 4]).isr(2, 1, [2, 3]);
    expect(complete(stream, 4, 2, 3).caught).not.toContain("ReassignmentInSync");
  });

  it("catches a removed replica that stays in the ISR [CTL-84]", () => {
    const stream = begun().isr(1, 0, [1, 2, 3, 4]).isr(2, 1, [1, 2, 3, 4]);
    expect(complete(stream, 4, 2, 3).caught).toContain("ReassignmentInSync");
  });

  it("catches completion before the new replica is in sync [CTL-83]", () => {
    expect(complete(begun(), 4, 2, 3).caught).toContain("ReassignmentInSync");
  });

  it("requires only the added replica since 4.3, unless the replica set shrinks [QCT-40]", () => {
    const features = { reassignmentAwaitsAdded: true };
    const moved = (removing: number[]) => {
      const stream = new Stream({ features }).committed("a").assign(4, 2, 3, 1);
      start(stream, [4], removing).follow(4, 1, 0).fetch(4, 1).isr(1, 0, [1, 4]);
      return complete(stream.isr(4, 1, [4]), 4, 2).caught;
    };
    expect(moved([1])).not.toContain("ReassignmentInSync");
    expect(moved([1, 3])).toContain("ReassignmentInSync");
  });

  it("requires nothing when the same replicas are only reordered [CTL-80]", () => {
    const ordered = (addingReplicas: readonly number[]) => {
      const stream = new Stream().committed("a").isr(1, 0, [1, 3]);
      complete(stream, 1, 3).isr(1, 0, [1, 3]);
      const lists = { replicas: [1, 3, 2], addingReplicas, removingReplicas: [], replaces: false };
      stream.state({ kind: "ReassignmentStarted", broker: 1, ...PLACE, ...lists });
      return complete(stream, 1, 3, 2).caught;
    };
    expect(ordered([])).not.toContain("ReassignmentInSync");
    expect(ordered([2])).toContain("ReassignmentInSync");
  });

  it("ignores a replica that was in sync only before the previous reassignment completed [CTL-84]", () => {
    const stream = complete(begun().isr(1, 0, [1, 2, 3, 4]).isr(2, 1, [2, 3, 4]), 4, 2, 3);
    stream.isr(1, 0, [1, 2, 3]).isr(1, 0, [2, 3, 1]).isr(1, 0, [1, 2, 3]);
    complete(start(stream, [1], [4]), 1, 2, 3);
    expect(stream.caught).not.toContain("ReassignmentInSync");
    // Reassigning to the current list starts nothing and waits for nothing.
    expect(complete(stream, 4, 2, 3).caught).not.toContain("ReassignmentInSync");
    expect(complete(start(stream, [4], [1]), 4, 2, 3).caught).toContain("ReassignmentInSync");
  });
});

describe("JoinsCaughtUp", () => {
  const proposes = (stream: Stream, leaderEpoch: number) =>
    stream.state({
      kind: "IsrProposed",
      broker: 2,
      ...PLACE,
      isr: [2],
      proposed: [2, 3],
      leaderEpoch,
      partitionEpoch: stream.partitionEpoch,
    });
  /** Broker 2 has "a", which is committed, and "b", and leads with a high watermark of 0. */
  const lagging = () => {
    const stream = new Stream().committed().write(1, "a").write(1, "b");
    stream.fetch(2, 1).kill(1).isr(2, 1, [2]);
    return stream.lead(2, 1, [2]).follow(3, 2, 1);
  };

  it("reports nothing once the follower has reached the leader's epoch start [REP-53] [C-33]", () => {
    expect(proposes(lagging().write(2, "c").fetch(3, 2), 1).caught).not.toContain("JoinsCaughtUp");
  });

  it("catches a follower that lacks records of earlier epochs (KAFKA-7128)", () => {
    expect(proposes(lagging(), 1).caught).toContain("JoinsCaughtUp");
  });

  it("catches a follower below the high watermark [REP-53]", () => {
    const stream = lagging().fetch(3, 2).write(2, "c").commit(2, 3);
    expect(proposes(stream, 1).caught).toContain("JoinsCaughtUp");
  });

  it("uses the current log of a leader that lost records and kept its epoch [C-1d]", () => {
    const stream = lagging().fetch(3, 1).powerOff(2).restart(2, 0).lead(2, 1, [2]);
    expect(proposes(stream, 1).caught).not.toContain("JoinsCaughtUp");
  });

  it("skips a follower that has lost records since [C-1]", () => {
    const stream = lagging().fetch(3, 2).powerOff(3).restart(3, 0).follow(3, 2, 1);
    expect(proposes(stream, 1).caught).not.toContain("JoinsCaughtUp");
  });

  it("skips a follower that lost records between the election and the leader's takeover [REP-80] [C-1c]", () => {
    const story = (failedFirst: boolean) => {
      const stream = new Stream().committed().write(1, "a").write(1, "b").fetch(2, 1).fetch(3, 1);
      const fail = () => stream.powerOff(3).restart(3, 0);
      if (failedFirst) fail();
      stream.kill(1).isr(2, 1, [2]);
      if (!failedFirst) fail();
      return proposes(stream.lead(2, 1, [2]), 1).caught;
    };
    expect(story(false)).not.toContain("JoinsCaughtUp");
    expect(story(true)).toContain("JoinsCaughtUp");
  });
});

describe("TruncationByLeader", () => {
  const deposed = () => new Stream().committed("a").write(1, "b").isr(2, 1, [2, 3]);

  it("accepts a truncation instructed by the epoch's leader, even a deposed one [REP-86]", () => {
    const stream = deposed().lead(2, 1, [2, 3]).follow(1, 2, 1).isr(3, 2, [2, 3]).follow(2, 3, 2);
    expect(stream.truncate(1, 1).caught).toEqual([]);
  });

  it("catches a truncation based on a response from before an epoch bump (KAFKA-18991)", () => {
    const raised = deposed().lead(2, 1, [2, 3]).follow(1, 2, 1).isr(2, 2, [2, 3]).follow(1, 2, 2);
    expect(raised.truncate(1, 1).caught).toEqual(["TruncationByLeader"]);
  });

  it("catches a truncation instructed by a broker that is not leader yet (KAFKA-7395)", () => {
    expect(deposed().follow(1, 2, 1).truncate(1, 1).caught).toEqual(["TruncationByLeader"]);
  });
});
