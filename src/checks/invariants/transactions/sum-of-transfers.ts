/**
 * SumKept: the final read_committed reader must find both sides of each transfer between accounts.
 * One side alone means that a transaction was not atomic.
 */

import type { CheckContext, Invariants } from "../invariant.ts";
import { DeletedRecords } from "../logs/deleted-records.ts";
import { NO_DATA_LOSS } from "../premises.ts";
import { beginsTopic, type PartitionShadow } from "../shadow/partition-shadow.ts";
import { commits, markerAfter } from "./transactions.ts";
import { TransferEffects } from "./transfer-effects.ts";
import { SIDE, type Side, TransferTracker } from "./transfer-tracker.ts";

type Written = Pick<Side, "partition" | "offset" | "value">;

export const TRANSFERS = {
  guarantees: {
    SumKept: {
      description: "Transfers between accounts leave the total balance unchanged.",
      source: "C-55",
      promisedWhen: `${NO_DATA_LOSS}; consumers use read_committed`,
      clauses: ["C-55"],
    },
  },
  watch: watchTransfers,
} satisfies Invariants;

function watchTransfers({
  observers,
  facts,
  kafka,
  check: checkOf,
  onFinish,
  effects: reported,
}: CheckContext): void {
  const check = checkOf("SumKept");
  const tracker = new TransferTracker(observers);
  const written = watchWritten(observers);
  const deleted = new DeletedRecords(observers, kafka, () => tracker.topic);
  kafka.onStateWritten((partition, write) => {
    if (partition.topic !== tracker.topic || !beginsTopic(write)) return;
    tracker.forget((transfer) => written.has(transfer));
  });
  onFinish((at) => {
    const { topic, transfers, reached } = tracker;
    if (transfers.size === 0) return;
    const { partitions = 0 } = facts.topics.find(({ name }) => name === topic) ?? {};
    const isRead = (partition: number) =>
      !hasMore(kafka.partition(topic, partition), reached.get(`${topic}-${partition}`) ?? 0);
    const whole = Array.from({ length: partitions }, (_, i) => i).every(isRead);
    for (const record of deleted.all()) tracker.addDeleted(record);
    const effects = new TransferEffects(tracker, whole);
    reported.transfers = effects;
    // The sum means nothing unless every partition was read to the end.
    if (!whole) return;
    const found = [...transfers.values()].filter((one) => one.found.length > 0);
    const { sum } = effects.account();
    for (const { name, found: sides } of found) {
      check.evaluated++;
      const difference = sides.reduce((total, { amount }) => total + amount, 0);
      if (difference === 0 && sides.length === 2) continue;
      const others = sides.map(({ value }) => value);
      const there = others.map((value) => `"${value}"`).join(", ");
      const observed =
        `transfer ${name} has only ${there}: a difference of ${difference}; ` +
        `the sum over all ${found.length} transfers is ${sum}`;
      const sent = [...(written.get(name)?.values() ?? [])];
      const missing = sent.filter(({ value }) => !others.includes(value));
      // A side that is stored twice has the cause of any other duplicate.
      const repeated = sides.filter(({ value }, i) => others.indexOf(value) < i);
      const isRepeated = missing.length === 0 && repeated.length > 0;
      const flawed = isRepeated ? repeated : missing;
      for (const side of flawed.length > 0 ? flawed : sides.slice(0, 1)) {
        const { partition, offset, value: record } = side;
        check.fail(at, observed, {
          partition: kafka.partition(topic, partition),
          ...{ offset, record, others },
          ...(isRepeated && { excusedAs: "duplicate" }),
        });
      }
    }
  });
}

/** Every side that reached a log, even if aborted, by transfer and value. */
function watchWritten(observers: CheckContext["observers"]): Map<string, Map<string, Written>> {
  const written = new Map<string, Map<string, Written>>();
  observers.on("LogAppended", ({ asLeader, batch, partition }) => {
    if (!batch.isTransactional || batch.isControl || !asLeader) return;
    for (const [i, { value }] of batch.records.entries()) {
      const [, transfer] = SIDE.exec(value ?? "") ?? [];
      if (transfer === undefined || value === null) continue;
      const sides = written.get(transfer) ?? new Map<string, Written>();
      written.set(transfer, sides);
      sides.set(value, { partition, offset: batch.baseOffset + i, value });
    }
  });
  return written;
}

/** True if a read_committed consumer has more to read at or after `position`. */
export function hasMore(
  { view, replicas, deletedBelow }: PartitionShadow,
  position: number,
): boolean {
  const next = Math.max(position, deletedBelow);
  const log = replicas[view.newestLeader?.broker ?? -1]?.log;
  // Without a leader nothing can be read, and the last leader may have deleted its log since.
  if (log === undefined || (view.state?.leader ?? -1) < 0) return true;
  for (let i = log.indexOf(next); i < log.batches.length; i++) {
    const batch = log.batches[i];
    if (batch === undefined || batch.isControl || batch.baseOffset < next) continue;
    const marker = batch.isTransactional ? markerAfter(log, batch) : null;
    if (marker === null || commits(marker)) return true;
  }
  return false;
}
