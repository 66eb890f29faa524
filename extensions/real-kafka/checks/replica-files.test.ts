import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { writeBatches } from "../../../src/protocol/record-batch.ts";
import { newBatch, stampBatch } from "../../../src/protocol/records.ts";
import { segmentPath } from "../decode/log-file.ts";
import { type StoredPartition, type StoredReplica, verifyFiles } from "./replica-files.ts";

const root = mkdtempSync(join(tmpdir(), "trial-files-"));
afterAll(() => rmSync(root, { recursive: true }));

function batch(offset: number, value = "v", epoch = 0): Uint8Array {
  const records = [{ timestamp: 1_000, key: null, value, headers: [] }];
  return writeBatches([stampBatch(newBatch({ records }), offset, epoch)]);
}

/** `segments` has the contents of each segment by its base offset. */
function replica(broker: number, segments: Record<number, Uint8Array[]>): StoredReplica {
  const folder = mkdtempSync(join(root, "orders-0-"));
  for (const [base, batches] of Object.entries(segments)) {
    writeFileSync(segmentPath(folder, Number(base)), Buffer.concat(batches));
  }
  return { broker, folder, isInSync: true };
}

function problems(replicas: StoredReplica[], rest: Partial<StoredPartition> = {}): string {
  const sound = { name: "orders-0", highWatermark: 3, mayBeCompacted: false, hasLostData: false };
  const found = verifyFiles({ ...sound, replicas, ...rest }).problems;
  return found.map(({ observed }) => observed).join("\n");
}

const whole = () => replica(1, { 0: [batch(0), batch(1)], 2: [batch(2)] });

describe("the files of a partition", () => {
  it("may differ in segments, retention and uncommitted records", () => {
    const rolled = replica(2, { 0: [batch(0)], 1: [batch(1), batch(2), batch(3, "a")], 4: [] });
    expect(problems([whole(), rolled, replica(3, { 2: [batch(2), batch(3, "b")] })])).toBe("");
  });

  // A batch has 69 (0x45) bytes and the timestamp 1,000 (0x3e8).
  it.each([
    ["index", "0000000100000045", /^$/],
    ["index", "0000000000000045", /puts offset 0 at byte 69/],
    ["index", "0000000100000044", /puts offset 1 at byte 68/],
    ["timeindex", "00000000000003e800000000", /^$/],
    ["timeindex", "00000000000003e700000000", /999 instead of 1000/],
    ["timeindex", "", /without the largest timestamp/],
  ])("must agree with the %s %s", (suffix, hex, expected) => {
    const one = whole();
    writeFileSync(segmentPath(one.folder, 0).replace(/log$/, suffix), hex, "hex");
    expect(problems([one])).toMatch(expected);
  });

  it("must have valid checksums, even after a power loss", () => {
    const torn = replica(2, { 0: [batch(0), batch(1).fill(7, -3), batch(2)] });
    expect(problems([whole(), torn], { hasLostData: true })).toMatch(/^broker 2 .* wrong checksum/);
  });

  it.each([
    ["zeros", new Uint8Array(100)],
    ["half a batch", batch(1).subarray(0, 40)],
  ])("must not have %s", (_, bytes) => {
    expect(problems([replica(2, { 0: [batch(0), bytes] })])).toMatch(/not a complete batch/);
  });

  it("may have gaps only after compaction or data loss", () => {
    const inside = replica(2, { 0: [batch(0), batch(2)] });
    const between = replica(3, { 0: [batch(0)], 2: [batch(2)] });
    const all = [whole(), inside, between];
    expect(problems(all).match(/a gap from offset 1 to 1/g)).toHaveLength(2);
    expect(problems(all, { mayBeCompacted: true })).toBe("");
    expect(problems(all, { hasLostData: true })).toBe("");
  });

  it("must not repeat an offset", () => {
    const repeated = replica(2, { 0: [batch(0), batch(1), batch(1)] });
    expect(problems([repeated], { mayBeCompacted: true })).toMatch(/offset 1 after offset 1/);
  });

  it.each([
    ["records", batch(1, "other")],
    ["leader epochs", batch(1, "v", 1)],
  ])("must have the same %s on in-sync replicas of the same topic", (_, different) => {
    const late = replica(3, { 2: [batch(2)] });
    const other = replica(2, { 0: [batch(0), different, batch(2)] });
    expect(problems([late, whole(), other])).toMatch(/brokers 2 and 1 .* at offset 1 of/);
    expect(problems([whole(), { ...other, isInSync: false }])).toBe("");
    writeFileSync(join(other.folder, "partition.metadata"), "topic_id: deleted");
    expect(problems([whole(), other])).toBe("");
  });
});
