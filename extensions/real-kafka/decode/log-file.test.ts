import {
  appendFileSync,
  mkdtempSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeEach, describe, expect, it } from "vitest";
import { writeBatches } from "../../../src/protocol/record-batch.ts";
import { newBatch, stampBatch } from "../../../src/protocol/records.ts";
import { LogFile } from "./log-file.ts";
import { readFetched } from "./stored-batches.ts";

const folder = mkdtempSync(join(tmpdir(), "trial-log-"));
const first = join(folder, "00000000000000000000.log");

afterAll(() => rmSync(folder, { recursive: true }));

/** A batch as a broker stores it. */
function batch(baseOffset: number, ...values: readonly string[]): Uint8Array {
  const records = values.map((value) => ({ timestamp: 1_000, key: null, value, headers: [] }));
  return writeBatches([stampBatch(newBatch({ records }), baseOffset, 3)]);
}

describe("a log in real files", () => {
  let log = new LogFile(folder);

  beforeEach(() => {
    writeFileSync(first, batch(0, "a", "b"));
    log = new LogFile(folder);
    log.read();
  });

  it("continues reading where it stopped", () => {
    expect(log.endOffset).toBe(2);
    expect(log.read()).toBeNull();
    appendFileSync(first, batch(2, "c"));
    const [appended] = log.read()?.appended ?? [];
    expect(appended?.batch).toMatchObject({ baseOffset: 2, partitionLeaderEpoch: 3 });
    expect(appended?.batch.records[0]).toMatchObject({ value: "c", timestamp: 1_000 });
  });

  it("does not take a rotted last batch for a truncation", () => {
    log.mayBeCorrupt = true;
    writeFileSync(first, batch(0, "a", "b").fill(8, 17, 21));
    log.reloaded();
    expect([log.readAll(), log.endOffset]).toEqual([null, 2]);
  });

  it("reads past a damaged length until the log is loaded again", () => {
    log.mayBeCorrupt = true;
    writeFileSync(first, batch(0, "a", "b").fill(8, 10, 11));
    expect(log.readAll()).toBeNull();
    appendFileSync(first, batch(2, "c"));
    expect(log.read()?.appended).toHaveLength(1);
    log.reloaded();
    expect(log.readAll()).toMatchObject({ cutFrom: 3, cutTo: 0 });
  });

  it("reports a truncation and returns to the earlier hash", () => {
    const { prefixHash } = log;
    const { length } = batch(0, "a", "b");
    appendFileSync(first, batch(2, "c"));
    log.read();
    expect(log.prefixHash).not.toBe(prefixHash);
    truncateSync(first, length + 10);
    expect(log.read()).toMatchObject({ cutFrom: 3, cutTo: 2, appended: [] });
    expect(log.prefixHash).toBe(prefixHash);
  });

  it.each([
    [true, undefined],
    [false, 0],
  ])("takes a rewritten batch for a corrupt one only after bit rot (%s)", (mayBeCorrupt, cutTo) => {
    appendFileSync(first, batch(2, "c"));
    log.read();
    log.mayBeCorrupt = mayBeCorrupt;
    writeFileSync(first, Buffer.concat([batch(0, "a", "x"), batch(2, "c")]));
    expect(log.readAll()?.cutTo).toBe(cutTo);
  });

  describe("after a truncation inside a batch", () => {
    beforeEach(() => {
      appendFileSync(first, batch(2, "c", "d", "e"));
      log.read();
      truncateSync(first, batch(0, "a", "b").length);
      log.truncatedTo(3);
    });

    it("ends at the target until it is loaded again", () => {
      expect(log.readAll()).toMatchObject({ cutFrom: 5, cutTo: 3 });
      expect([log.readAll(), log.endOffset]).toEqual([null, 3]);
      log.reloaded();
      log.readAll();
      expect(log.endOffset).toBe(2);
    });

    it("continues at the target, and forgets it then", () => {
      log.readAll();
      appendFileSync(first, batch(3, "x"));
      expect(log.read()).toMatchObject({ cutFrom: null, appended: [{ batch: { baseOffset: 3 } }] });
      truncateSync(first, 0);
      expect(log.read()).toMatchObject({ cutFrom: 4, cutTo: 0 });
    });
  });

  it("detects different content of the same length", () => {
    appendFileSync(first, batch(2, "c"));
    log.read();
    truncateSync(first, batch(0, "a", "b").length);
    appendFileSync(first, batch(2, "d"));
    const news = log.readAll();
    expect(news).toMatchObject({ cutFrom: 3, cutTo: 2 });
    expect(news?.appended[0]?.batch.records[0]?.value).toBe("d");
  });

  it("reports a deletion and starts over", () => {
    rmSync(first);
    expect(log.read()).toMatchObject({ isGone: true, cutFrom: 2 });
    writeFileSync(first, batch(0, "z"));
    expect(log.read()?.appended).toHaveLength(1);
    expect(log.endOffset).toBe(1);
  });

  it("follows the log to another folder", () => {
    const other = mkdtempSync(join(tmpdir(), "trial-log-"));
    log.moveTo(other);
    expect([log.read()?.isGone, log.endOffset]).toEqual([true, 0]);
    writeFileSync(join(other, "00000000000000000000.log"), batch(0, "z"));
    log.read();
    expect(log.endOffset).toBe(1);
    log.moveTo(folder);
    log.read();
    expect(log.endOffset).toBe(2);
    rmSync(other, { recursive: true });
  });
});

describe("a log of several segments", () => {
  let at = "";
  let log: LogFile;
  const segment = (base: number) => join(at, `${String(base).padStart(20, "0")}.log`);

  beforeEach(() => {
    at = mkdtempSync(join(tmpdir(), "trial-log-"));
    log = new LogFile(at);
    for (const [base, value] of ["a", "b", "c"].entries()) {
      writeFileSync(segment(base), batch(base, value));
      log.rolled();
      log.read();
    }
  });
  afterEach(() => rmSync(at, { recursive: true }));

  it("reports a truncation only for segments removed from the end", () => {
    rmSync(segment(2));
    expect(log.read()).toMatchObject({ cutFrom: 3, cutTo: 2, appended: [] });
  });

  it("does not treat retention as truncation, even of the active segment", () => {
    writeFileSync(segment(3), "");
    for (const base of [0, 1, 2]) rmSync(segment(base));
    expect([log.read(), log.startOffset, log.endOffset, log.cleaned()]).toEqual([null, 3, 3, []]);
  });

  it.each(["read", "readAll"])("%s reports new batches that retention has deleted", (read) => {
    appendFileSync(segment(2), batch(3, "d"));
    writeFileSync(segment(4), "");
    for (const base of [0, 1, 2]) renameSync(segment(base), `${segment(base)}.deleted`);
    expect(log[read]()).toMatchObject({ cutFrom: null, appended: [{ batch: { baseOffset: 3 } }] });
  });

  it("restarts beyond its previous end", () => {
    writeFileSync(segment(9), "");
    for (const base of [0, 1, 2]) rmSync(segment(base));
    expect(log.read()).toMatchObject({ cutFrom: 3, cutTo: 9 });
  });

  it("has a hole where a batch is damaged", () => {
    writeFileSync(segment(1), batch(1, "b").fill(0, 40));
    expect([log.findHoles().holes, log.findHoles().holes]).toEqual([[{ from: 1, to: 2 }], []]);
  });

  it.each([9, 40])("does not take a batch with a damaged byte %i for compacted", (byte) => {
    writeFileSync(segment(1), batch(1, "b").fill(7, byte, byte + 1));
    log.readAll();
    expect(log.cleaned()).toEqual([]);
  });

  it("has no hole below the segments that have lost data", () => {
    rmSync(segment(1));
    expect([log.findHoles(2).holes, log.cleaned().length]).toEqual([[], 1]);
  });

  it("looks for a log whose folder has gone", () => {
    log.moveTo(join(at, "renamed"));
    log.relocate = () => at;
    expect([log.read(), log.endOffset]).toEqual([null, 3]);
  });

  it("reports compacted records once, also for a replica that copies the compacted log", () => {
    rmSync(segment(1));
    log.readAll();
    expect(log.cleaned()).toMatchObject([
      { batch: { baseOffset: 1 }, positions: [0], whole: true },
    ]);
    expect(log.cleaned()).toEqual([]);
    const copy = new LogFile(at, () => [log]);
    const last = copy.read()?.appended.at(-1);
    expect(last?.batch.cleaned?.removedBefore).toMatchObject([{ baseOffset: 1 }]);
    expect(copy.prefixHash).toBe(log.prefixHash);
  });
});

it("a consumer reads up to a corrupt batch, and then gets CORRUPT_MESSAGE", () => {
  const corrupt = batch(1, "b").fill(0xff, -4);
  const before = readFetched(Buffer.concat([batch(0, "a"), corrupt, batch(2, "c")]));
  expect(before).toEqual({ records: [expect.objectContaining({ baseOffset: 0 })] });
  expect(readFetched(corrupt)).toEqual({ records: [], errorCode: 2 });
});
