import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readReport } from "../decode/probe-reports.ts";
import { LogInspector } from "./log-inspector.ts";

const place = { broker: 1, topic: "orders", partition: 0 };

/** Inspects a log that ends at offset 9 after an observation of `kind`. */
function inspect(
  kind,
  { leads = false, line = "derived orders-0 9 0:0,2:5, 7:1:3:-1,8:0:0:8," } = {},
) {
  const folder = mkdtempSync(join(tmpdir(), "inspector-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const entry = Buffer.alloc(34);
  for (const [i, value] of [7n, 2n, 4n, 5n].entries()) entry.writeBigInt64BE(value, 2 + 8 * i);
  writeFileSync(join(folder, "00000000000000000000.txnindex"), entry);
  const reported = { logStartOffset: 0, highWatermark: 5, logEndOffset: 9 };
  const replicas = new Map([["orders-0", { place, reported, leads, loaded: true }]]);
  const inspector = new LogInspector();
  inspector.observed({ kind, ...place });
  inspector.reported(readReport(line));
  const steps = inspector.inspect(replicas, () => folder, -1);
  expect(inspector.isDue).toBe(false);
  return steps;
}

test("a truncated log is reported with its epochs, producers and aborted transactions", () => {
  expect(inspect("LogTruncated")).toMatchObject([
    {
      ...place,
      after: "truncation",
      logEndOffset: 9,
      epochs: [
        { epoch: 0, startOffset: 0 },
        { epoch: 2, startOffset: 5 },
      ],
      producers: [
        { producerId: 7, producerEpoch: 1, lastSequence: 3, currentTxnStartOffset: -1 },
        { producerId: 8, producerEpoch: 0, lastSequence: 0, currentTxnStartOffset: 8 },
      ],
      aborted: [{ producerId: 7, firstOffset: 2, lastOffset: 4, lastStableOffset: 5 }],
    },
  ]);
});

test("a log is not inspected after an append, with an outdated report, or in another role", () => {
  expect(inspect("LogAppended")).toEqual([]);
  expect(inspect("LogLoaded", { line: "derived orders-0 8  " })).toEqual([]);
  expect(inspect("LogLoaded", { leads: true })).toEqual([]);
  expect(inspect("BecameLeader")).toEqual([]);
  expect(inspect("BecameLeader", { leads: true })).toHaveLength(1);
});
