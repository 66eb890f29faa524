import { writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { writeBatches } from "../../protocol/record-batch.ts";
import { newBatch, stampBatch } from "../../protocol/records.ts";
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
