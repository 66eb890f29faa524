import { writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { writeBatches } from "../../../src/protocol/record-batch.ts";
import { newBatch, stampBatch } from "../../../src/protocol/records.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { LogFile, segmentPath } from "../decode/log-file.ts";
import { WatchedReplica } from "./watched-replica.ts";

test("a cleaner pass that a crash interrupted is reported before the next load", () => {
  const { path, remove } = temporaryFolder();
  onTestFinished(remove);
  const records = [{ timestamp: 1, key: "k", value: "v", headers: [] }];
  const write = (base, offsets) => {
    const batches = offsets.map((offset) => stampBatch(newBatch({ records }), offset, 0));
    writeFileSync(segmentPath(path, base), writeBatches(batches));
  };
  const kinds = [];
  const replica = new WatchedReplica(1, {}, new LogFile(path), ({ kind }) => kinds.push(kind));
  write(0, [0, 1]);
  write(2, [2]);
  replica.takeRole({ highWatermark: 3 }, false, path);
  replica.cleaned();
  write(0, [1]);
  replica.unload();
  replica.takeRole({ highWatermark: 0 }, false, path);
  replica.cleaned();
  expect(kinds).toEqual(["LogLoaded", "LogCleaned", "LogLoaded"]);
});

test("what a restarted leader appends in the turn of its election is not part of the load", () => {
  const { path, remove } = temporaryFolder();
  onTestFinished(remove);
  const records = [{ timestamp: 1, key: "k", value: "v", headers: [] }];
  const batches = [0, 2].map((epoch, offset) => stampBatch(newBatch({ records }), offset, epoch));
  const seen = [];
  const replica = new WatchedReplica(1, {}, new LogFile(path), (one) => seen.push(one));
  writeFileSync(segmentPath(path, 0), writeBatches(batches.slice(0, 1)));
  replica.takeRole({ highWatermark: 1, leaderEpoch: 0 }, false, path);
  replica.unload();
  writeFileSync(segmentPath(path, 0), writeBatches(batches));
  const later = replica.takeRole({ highWatermark: 2, leaderEpoch: 2 }, true, path);
  expect(later.map(({ batch }) => batch.baseOffset)).toEqual([1]);
  expect(seen.at(-1)).toMatchObject({ kind: "LogLoaded", logEndOffset: 1, highWatermark: 1 });
});
