import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { writeBatches } from "../../../src/protocol/record-batch.ts";
import { newBatch } from "../../../src/protocol/records.ts";
import { RandomStream } from "../../../src/sim/index.ts";
import { readControlRecord } from "../decode/metadata-records.ts";
import { readStoredBatches } from "../decode/stored-batches.ts";
import { directoryIdOf, formatDisk, randomUuid } from "./format-disk.ts";

const CHECKPOINT = "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";
const root = mkdtempSync(join(tmpdir(), "trial-format-"));
afterAll(() => rmSync(root, { recursive: true }));

const random = new RandomStream("test", "1");
const firstVoters = [1, 2].map((id) => ({ id, name: `ctl${id}`, directoryId: randomUuid(random) }));

function format(nodeId, template = join(root, "none")) {
  const disk = mkdtempSync(join(root, "disk-"));
  formatDisk(disk, {
    nodeId,
    clusterId: "c",
    template,
    directories: ["logs"],
    random,
    firstVoters,
  });
  return join(disk, "logs");
}

test("a first voter's checkpoint lists its own disk, and keeps the template's feature levels", () => {
  const template = join(root, "template");
  const batch = (value, isControl) =>
    newBatch({ records: [{ timestamp: 0, key: null, value, headers: [] }], isControl });
  mkdirSync(dirname(join(template, CHECKPOINT)), { recursive: true });
  writeFileSync(
    join(template, CHECKPOINT),
    writeBatches([batch("header", true), batch("levels", false), batch("footer", true)]),
  );
  const directory = format(2, template);
  const { batches } = readStoredBatches(readFileSync(join(directory, CHECKPOINT)));
  expect(batches.map(({ baseOffset }) => baseOffset)).toEqual([0, 3, 4]);
  expect(batches[1].records[0].value).toBe("levels");
  expect(readControlRecord(batches[0].records[2], []).voters).toEqual([
    { voterId: 1, voterDirectoryId: firstVoters[0].directoryId },
    { voterId: 2, voterDirectoryId: directoryIdOf(directory) },
  ]);
});

test("another node learns the voters from the log", () => {
  expect(existsSync(join(format(3), CHECKPOINT))).toBe(false);
});
