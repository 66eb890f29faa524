import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { existingRange } from "../../../protocol/existing-data.ts";
import { newBatch, stampBatch } from "../../../protocol/records.ts";
import { sized } from "../../../util/testing/samples.ts";
import { ReplicaLog } from "./replica-log.ts";

const DATA = { bytes: 4_000, batchBytes: 100, newest: 1_000, spanMs: 1_000, activeFrom: 0 };

/** A log that has copied existing data in steps, lost its end, and got two records of its own. */
const histories = fc.record({
  steps: fc.array(fc.integer({ min: 1, max: 10 }), { maxLength: 4 }),
  cut: fc.nat(40),
});

function logOf({ steps, cut }, value: string) {
  const log = new ReplicaLog();
  for (const step of steps) log.appendSeen(existingRange(DATA, log.end, log.end + step));
  log.truncate(cut);
  const existing = log.end;
  const record = { timestamp: 0, key: null, value, headers: [] };
  log.appendSeen(stampBatch(newBatch({ records: [record, record] }), existing, 1));
  return { log, existing };
}

describe("shadow logs with existing data", () => {
  it("agree on as much as both have, however they got it", () => {
    const property = fc.property(histories, histories, (one, other) => {
      const [a, b] = [logOf(one, "a"), logOf(other, "b")];
      const shared = Math.min(a.existing, b.existing);
      expect(a.log.batches.length).toBeLessThanOrEqual(2);
      expect(a.log.agreedEnd(b.log)).toBe(shared);
      expect(a.log.lackedFrom(0, a.log.end, b.log)).toBe(shared);
      expect(a.log.sharedBelow(shared + 1, b.log)).toBe(false);
      expect(b.log.has(existingRange(DATA, 0, b.existing + 1))).toBe(false);
    });
    fc.assert(property, { numRuns: sized(100, 5_000) });
  });

  it("differ after a hole in it", () => {
    const [whole, holed] = [1, 2].map(() => logOf({ steps: [30], cut: 30 }, "a").log);
    holed.punch(10, 20);
    expect([whole.agreedEnd(holed), holed.batchAt(15), holed.has(whole.batchAt(25))]).toEqual([
      10,
      null,
      true,
    ]);
    expect(holed.hash).not.toBe(whole.hash);
  });
});
