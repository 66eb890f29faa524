import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { markerBatch } from "../../../model/protocol/transaction-marker.ts";
import { newBatch, stampBatch } from "../../../protocol/records.ts";
import { Stream } from "../../testing/stream.ts";

const PLACE = { topic: "orders", partition: 0 } as const;

/**
 * Broker 1 leads with one batch of producer 9 per `key=value`, committed below `commit`. It then
 * becomes a follower and its high watermark drops to `fallen`.
 */
function compacted(pairs: readonly string[], commit: number, fallen = commit) {
  const stream = new Stream().committed().lead(1, 0, [1, 2, 3]);
  const batches = pairs.map((pair, offset) => {
    const [key = "", value = ""] = pair.split("=");
    const records = [{ timestamp: 0, key, value, headers: [] }];
    const made = newBatch({ records, producerId: 9, producerEpoch: 0, baseSequence: offset });
    const batch = stampBatch(made, offset, 0);
    stream.state({
      kind: "LogAppended",
      broker: 1,
      ...PLACE,
      batch,
      asLeader: true,
      leaderEpoch: 0,
      prefixHashBefore: 0,
      prefixHash: 0,
    });
    return batch;
  });
  stream.commit(1, commit);
  if (fallen !== commit) stream.commit(1, fallen, false);
  const clean = (offset: number, whole = true) => {
    const batch = batches[offset];
    if (batch === undefined) throw new RangeError("no such batch");
    const removed = [{ batch, positions: [0], whole }];
    stream.state({ kind: "LogCleaned", broker: 1, ...PLACE, removed });
    return stream.caught.filter((check) => check.startsWith("Compaction"));
  };
  const cut = (to: number) => {
    const from = batches.length;
    const how = { highWatermark: to, prefixHash: 0, leaderEpoch: 0, reason: "divergence" } as const;
    stream.state({ kind: "LogTruncated", broker: 1, ...PLACE, from, to, ...how });
  };
  return { clean, cut, stream };
}

describe("compaction", () => {
  it("may remove what a later committed record of the key supersedes [C-44, LOG-51]", () => {
    expect(compacted(["a=1", "b=2", "a=3"], 3).clean(0)).toEqual([]);
  });

  it("must keep the latest value, and a value superseded only by an uncommitted one [LOG-50]", () => {
    expect(compacted(["a=1", "b=2", "a=3"], 3).clean(1)).toEqual(["CompactionKeepsLatest"]);
    expect(compacted(["a=1", "b=2", "a=3"], 2).clean(0)).toEqual(["CompactionKeepsLatest"]);
  });

  it.each([
    [true, []],
    [false, ["CompactionKeepsLatest"]],
  ])(
    "counts a transaction's record only if it was committed (%s) [LOG-53]",
    (committed, caught) => {
      const stream = new Stream().committed().lead(1, 0, [1, 2, 3]);
      const records = [{ timestamp: 0, key: "a", value: "1", headers: [] }];
      const producer = { producerId: 9, producerEpoch: 0 };
      const batches = [
        newBatch({ records }),
        newBatch({ records, ...producer, baseSequence: 0, isTransactional: true }),
        markerBatch({ ...producer, committed, coordinatorEpoch: 0 }, 0),
      ].map((batch, offset) => stampBatch(batch, offset, 0));
      const appended = {
        broker: 1,
        ...PLACE,
        asLeader: true,
        leaderEpoch: 0,
        prefixHashBefore: 0,
        prefixHash: 0,
      };
      for (const batch of batches) stream.state({ kind: "LogAppended", ...appended, batch });
      stream.commit(1, 3);
      const removed = [{ batch: batches[0], positions: [0], whole: true }];
      stream.state({ kind: "LogCleaned", broker: 1, ...PLACE, removed });
      expect(stream.caught.filter((check) => check.startsWith("Compaction"))).toEqual(caught);
    },
  );

  it("uses the high watermark from when cleaning started, even if it drops later [LOG-50]", () => {
    expect(compacted(["a=1", "b=2", "a=3"], 3, 1).clean(0)).toEqual([]);
    expect(compacted(["a=1", "b=2", "a=3"], 2, 1).clean(0)).toEqual(["CompactionKeepsLatest"]);
  });

  it("must keep the last batch of a producer, even if empty [LOG-54]", () => {
    const last = ["a=1", "b=2", "b=3"];
    expect(compacted(last, 3).clean(2)).toContain("CompactionKeepsSequences");
    expect(compacted(last, 3).clean(2, false)).not.toContain("CompactionKeepsSequences");
    expect(compacted(last, 3).clean(1)).toEqual([]);
  });

  it("may use the producer's last batch from before a truncation, once [LOG-54]", () => {
    const { clean, cut } = compacted(["a=1", "b=2", "b=3"], 3);
    cut(2);
    expect(clean(1)).not.toContain("CompactionKeepsSequences");
    expect(clean(1)).toContain("CompactionKeepsSequences");
  });

  it("may use it for as long as a fault of that broker's disk delays the cleaner [LOG-54]", () => {
    const faults = fc.record({
      kind: fc.constantFrom("slow-disk", "disk-stall", "latency"),
      target: fc.constantFrom("b1", "b2"),
      seconds: fc.integer({ min: 2, max: 20 }),
    });
    const isJudgedByTheDisk = ({ kind, target, seconds }) => {
      const { clean, cut, stream } = compacted(["a=1", "b=2", "b=3"], 3);
      const fault = { kind, duration: seconds * 1_000_000, by: 500_000 };
      const stalls = kind === "disk-stall" ? "syncs" : undefined;
      const started = { kind: "FaultStarted", fault, targets: [target], stalls };
      stream.observers.emit(started, -1, stream.at);
      cut(2);
      stream.wait(seconds);
      const isDelayed = target === "b1" && kind !== "latency";
      return clean(1).includes("CompactionKeepsSequences") !== isDelayed;
    };
    fc.assert(fc.property(faults, isJudgedByTheDisk), { numRuns: 30 });
  });
});
