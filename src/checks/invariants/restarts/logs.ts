/**
 * Compares the log and the checkpoints that a broker loads with what it had stored. `steps/log-state.ts`
 * compares the state that is derived from the log.
 */
import type { CheckpointWritten, LogOpened } from "../../../model/kafka/steps.ts";
import type { Micros } from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import type { ReplicaShadow } from "../shadow/partition-shadow.ts";
import { endOf } from "../shadow/replica-log.ts";
import { replicaOf, replicaRule, stepRule } from "../steps/step-rule.ts";
import { DAMAGED_LOG, DiskDamage, HEALTHY_DISK } from "./disk-damage.ts";

export const LOG_RESTARTS = {
  guarantees: {
    LogRestored: stepRule(
      "A restarted broker has every batch that it had synced, or that it had written if it did not lose power, and takes its log start offset and high watermark from its checkpoints.",
      "[LOG-30], [LOG-31], [LOG-32], [REP-100]",
      HEALTHY_DISK,
    ),
  },
  watch: watchRestarts,
} satisfies Invariants;

/** What has happened to a log since it was last opened. */
interface Stored {
  readonly root: string;
  syncedEnd: number;
  /** Where an unfinished truncation or a deletion starts, or Infinity. */
  discardedFrom: number;
  hasLostPower: boolean;
}

/** By path. */
type Checkpoints = Map<string, CheckpointWritten["entries"]>;

function watchRestarts({ observers, kafka, check }: CheckContext): void {
  const restored = check("LogRestored");
  const rule = replicaRule(kafka, restored);
  /** By node. */
  const disks = new Map<number, { logs: Map<ReplicaShadow, Stored>; checkpoints: Checkpoints }>();
  const damage = new DiskDamage(observers, (node) => disks.delete(node));
  const diskOf = (node: number) =>
    getOrCreate(disks, node, () => ({ logs: new Map(), checkpoints: new Map() }));
  observers.onStep("CheckpointWritten", ({ path, entries }, node) => {
    diskOf(node).checkpoints.set(path, entries);
  });
  observers.onStep("RecoveryPointSet", (step, node) => {
    const stored = disks.get(node)?.logs.get(replicaOf(kafka, step));
    if (stored !== undefined) stored.syncedEnd = Math.max(stored.syncedEnd, step.syncedEnd);
  });
  observers.onStep("LogDiscarding", (step, node) => {
    const replica = replicaOf(kafka, step);
    const stored = disks.get(node)?.logs.get(replica);
    if (stored === undefined) return;
    // A truncation inside a batch removes the whole batch [REP-87].
    stored.discardedFrom = replica.log.batchAt(step.from)?.baseOffset ?? step.from;
  });
  observers.on("LogTruncated", (o, node) => {
    const stored = disks.get(node)?.logs.get(replicaOf(kafka, o));
    if (stored === undefined) return;
    stored.syncedEnd = Math.min(stored.syncedEnd, o.to);
    stored.discardedFrom = Infinity;
  });
  observers.on("NodePoweredOff", (_, node) => {
    for (const stored of disks.get(node)?.logs.values() ?? []) stored.hasLostPower = true;
  });
  observers.onStep("LogOpened", (step, node, at) => {
    const { root, topic, partition } = step;
    const { logs, checkpoints } = diskOf(node);
    const replica = replicaOf(kafka, step);
    const stored = logs.get(replica);
    logs.set(replica, { root, syncedEnd: 0, discardedFrom: Infinity, hasLostPower: false });
    if (!step.isNew) rule(step, at, checkpointProblem(step, checkpoints));
    if (!replica.log.prefixKnown)
      check("LogMatching").suspend("for a log whose beginning was not observed");
    // A log in another directory is another copy of the partition.
    if (stored?.root !== root) return;
    if (damage.affects(node, `${root}${topic}-${partition}/`)) restored.suspend(DAMAGED_LOG);
    else rule(step, at, missingBatch(step, replica, stored, at));
  });
}

function checkpointProblem(step: LogOpened, checkpoints: Checkpoints): string | null {
  const { root, firstOffset, logStartOffset, highWatermark, logEndOffset } = step;
  const read = (file: string): number =>
    checkpoints
      .get(root + file)
      ?.find(({ topic, partition }) => topic === step.topic && partition === step.partition)
      ?.offset ?? 0;
  const start = Math.max(read("log-start-offset-checkpoint"), firstOffset);
  if (logStartOffset !== start)
    return `restarted with log start offset ${logStartOffset}, but its checkpoint and segments give ${start}`;
  const expected = Math.min(Math.max(read("replication-offset-checkpoint"), start), logEndOffset);
  if (highWatermark === expected) return null;
  return `restarted with high watermark ${highWatermark}, but its checkpoint and log give ${expected}`;
}

function missingBatch(
  { logStartOffset }: LogOpened,
  { shortenings, emptied }: ReplicaShadow,
  stored: Stored,
  at: Micros,
): string | null {
  const end = Math.min(stored.discardedFrom, stored.hasLostPower ? stored.syncedEnd : Infinity);
  const missing = shortenings
    .flatMap((shortening) => (shortening.at === at ? (shortening.batches ?? []) : []))
    .find(
      (batch) => batch.baseOffset < end && endOf(batch) > logStartOffset && !emptied.has(batch),
    );
  if (missing === undefined) return null;
  const reason = stored.hasLostPower
    ? `had synced its log up to ${stored.syncedEnd}`
    : "did not lose power";
  return `restarted without its batch at offset ${missing.baseOffset}, although it ${reason}`;
}
