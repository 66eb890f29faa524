import { describe, expect, it } from "vitest";
import { Stream } from "../../testing/stream.ts";

describe("FollowerHighWatermark", () => {
  it("lets a follower lag, and catches one that is ahead of what is committed [REP-41]", () => {
    const stream = new Stream().committed("a", "b").commit(2, 1, false).commit(2, 2, false);
    expect(stream.caught).toEqual([]);
    expect(stream.write(1, "c").fetch(2, 1).commit(2, 3, false).caught).toEqual([
      "FollowerHighWatermark",
    ]);
    expect(stream.findings[0]?.offset).toBe(2);
  });

  it("lets a follower trust a deposed leader whose successor lost records [REP-121]", () => {
    const stream = new Stream().committed("a").write(1, "b").fetch(2, 1).fetch(3, 1);
    stream.isr(2, 1, [1, 2, 3]).lead(2, 1, [1, 2, 3]).powerOff(2).restart(2, 1);
    expect(stream.commit(1, 2).commit(3, 2, false).caught).not.toContain("FollowerHighWatermark");
    // No leader sent this high watermark.
    stream.write(1, "c").fetch(3, 1).commit(3, 3, false);
    expect(stream.caught).toContain("FollowerHighWatermark");
  });

  it("accepts one advance that covers both kept and lost records [REP-121]", () => {
    const stream = new Stream().committed("a").write(1, "b").write(1, "c").fetch(2, 1).fetch(3, 1);
    stream.isr(2, 1, [1, 2, 3]).lead(2, 1, [1, 2, 3]).powerOff(2).restart(2, 2);
    expect(stream.commit(1, 3).commit(3, 3, false).caught).not.toContain("FollowerHighWatermark");
  });

  it("catches a watermark over a record that is not the committed one", () => {
    const stream = new Stream().committed("a").write(1, "zombie");
    stream.isr(2, 1, [2, 3]).lead(2, 1, [2, 3]).write(2, "b").fetch(3, 2).commit(2, 2);
    expect(stream.commit(1, 2, false).caught).toContain("FollowerHighWatermark");
  });
});

describe("HighWatermarkRemembered", () => {
  /** Broker 1 is killed `seconds` after its last progress and restarts with `highWatermark`. */
  const begins = (seconds: number, highWatermark: number) =>
    new Stream().committed("a", "b").wait(seconds).kill(1).load(1, 2, [], highWatermark).caught;

  it("catches a broker that forgot its checkpoint [REP-100]", () => {
    expect(begins(6, 2)).toEqual([]);
    expect(begins(6, 1)).toEqual(["HighWatermarkRemembered"]);
  });

  it.each([
    ["b1", []],
    ["b2", ["HighWatermarkRemembered"]],
  ])("waits for the checkpoint only on a slow disk (%s)", (target, caught) => {
    const fault = { kind: "slow-disk", by: 9_000_000, duration: 1_000_000 };
    const stream = new Stream().committed("a").wait(1);
    stream.state({ kind: "FaultStarted", fault, targets: [target] }).wait(6);
    expect(stream.kill(1).load(1, 1, [], 0).caught).toEqual(caught);
  });

  it.each([
    ["a second pause", 0, []],
    ["a hung disk", 0, []],
    ["a second pause", 1, ["HighWatermarkRemembered"]],
  ])(
    "expects a checkpoint between a pause and %s only if there is time (%i s)",
    (next, gap, caught) => {
      const stream = new Stream().committed("a").wait(1).state({ kind: "NodePaused" }, 11).wait(9);
      stream.state({ kind: "NodeResumed" }, 11).wait(gap);
      const fault = { kind: "disk-hang", duration: 9_000_000 };
      if (next === "a hung disk") stream.state({ kind: "FaultStarted", fault, targets: ["b1"] });
      else stream.state({ kind: "NodePaused" }, 11);
      expect(stream.wait(2).kill(1).load(1, 1, [], 0).caught).toEqual(caught);
    },
  );

  it("ignores a value known for less than one interval, or only during a pause", () => {
    expect(begins(4, 0)).toEqual([]);
    const paused = new Stream().committed("a").wait(1).state({ kind: "NodePaused" }, 11).wait(60);
    expect(paused.kill(1).load(1, 1, [], 0).caught).toEqual([]);
  });
});

describe("EnoughCopies", () => {
  it("catches an acks=all acknowledgment of a record that only the leader has [REP-32]", () => {
    const stream = new Stream().committed("a").isr(1, 1, [1]).lead(1, 1, [1]).write(1, "b");
    expect(stream.commit(1, 2).answer(1, 1).caught).toEqual(["EnoughCopies"]);
    const safe = new Stream().committed("a").write(1, "b").fetch(2, 1);
    expect(safe.answer(1, 1).caught).not.toContain("EnoughCopies");
    const allowed = new Stream({ topic: { minInsyncReplicas: 1 } }).committed("a");
    expect(allowed.isr(1, 1, [1]).write(1, "b").commit(1, 2).answer(1, 1).caught).toEqual([]);
  });
});
