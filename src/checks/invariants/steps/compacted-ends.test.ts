import { expect, it } from "vitest";
import { newBatch, stampBatch } from "../../../protocol/records.ts";
import { PLACE } from "../../testing/cluster-stream.ts";
import { Stream } from "../../testing/stream.ts";

const REPLICA = { broker: 1, ...PLACE };
const NODE = 11;
const RECORDS = [{ timestamp: 0, key: "k", value: "v", headers: [] }];
const BATCHES = [0, 1, 2].map((offset) => stampBatch(newBatch({ records: RECORDS }), offset, 0));

it.each([
  ["the stale checkpoint", false, {}],
  ["a loss of a synced batch that compaction had kept", true, { compacted: 1 }],
  ["a recovery point above the stale checkpoint", true, { recoveryPoint: 3 }],
  ["a recovery point that no restart has read", true, { restartsAgain: false }],
  ["a checkpoint that has been corrected", true, { corrected: "data/" }],
  ["a checkpoint of another log directory", false, { corrected: "other/" }],
])("after a log ended in a compacted range, %s is a violation: %s", (_, isViolation, changes) => {
  const given = { compacted: 2, recoveryPoint: 2, restartsAgain: true, corrected: "", ...changes };
  const stream = new Stream().boot(1);
  const step = (fields) => stream.observers.emitStep({ ...REPLICA, ...fields }, NODE, stream.at);
  const restart = (logEndOffset) => {
    stream.kill(1).restart(1, logEndOffset);
    const offsets = { firstOffset: 0, logStartOffset: 0, highWatermark: 0, logEndOffset };
    step({ kind: "LogOpened", root: "data/", isNew: false, ...offsets });
  };
  for (const batch of BATCHES.slice(0, 2)) stream.append(1, batch, false);
  step({ kind: "RecoveryPointSet", recoveryPoint: 2, syncedEnd: 2 });
  const removed = BATCHES.slice(0, given.compacted).map((batch) => ({
    batch,
    positions: [0],
    whole: true,
  }));
  stream.state({ kind: "LogCleaned", ...REPLICA, removed }, NODE);
  restart(0);
  for (const batch of BATCHES) stream.append(1, batch, false);
  if (given.corrected !== "") {
    const path = `${given.corrected}recovery-point-offset-checkpoint`;
    step({ kind: "CheckpointWritten", path, entries: [{ ...PLACE, offset: 0 }] });
  }
  if (given.restartsAgain) restart(3);
  step({ kind: "RecoveryPointSet", recoveryPoint: given.recoveryPoint, syncedEnd: 0 });
  expect(stream.caught.includes("RecoveryPointSynced")).toBe(isViolation);
});
