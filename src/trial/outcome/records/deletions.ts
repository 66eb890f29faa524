/**
 * Tells a record that was deleted on purpose from one that was lost. Its offset alone does not: after a
 * loss, another record takes the offset, and retention or compaction later removes that one.
 */
import type { KafkaShadow } from "../../../checks/invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow } from "../../../checks/invariants/shadow/partition-shadow.ts";
import type { ReplicaLog } from "../../../checks/invariants/shadow/replica-log.ts";
import { textOf } from "../../../model/clients/serializers.ts";
import { identityOf } from "../../../protocol/records.ts";
import type { Micros, Observers } from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";
import { DeletedTopics, firstOffsets } from "./deleted-topics.ts";
import { partitionNameOf, partitionOfKey, topicOfKey } from "./topic-incarnations.ts";

/** An acknowledged or polled record that is not in the final log. */
export interface MissingRecord {
  readonly key: string;
  readonly value: string;
  /** -1 if no client learned it. */
  readonly offset: number;
  readonly sentAt: Micros;
}

export type Removal = "deleted" | "compacted";

/** The deletions from a log, until a leader took over whose log ended before them. */
interface EarlierLog {
  readonly below: number;
  readonly until: Micros;
  readonly offsets: ReadonlyMap<string, number>;
  /** Its broker never copied the offsets below this one, and the next leader still had them. */
  readonly uncopiedBelow: number;
}

interface Removed {
  /** Retention or an operator deleted the offsets below this one. */
  below: number;
  /** The broker that deleted them. */
  by: number;
  readonly earlier: EarlierLog[];
  readonly compacted: Set<string>;
  /** The offset of each value that the final leader ever kept, built on first use. */
  offsets?: ReadonlyMap<string, number>;
}

/** The offsets that were still in the log when `auto.offset.reset` took a consumer past them. */
interface Jump {
  readonly consumer: string;
  readonly at: Micros;
  readonly from: number;
  readonly to: number;
}

export class Deletions {
  readonly #jumps = new Map<string, Jump[]>();
  readonly #removed = new Map<string, Removed>();
  readonly #shadow: KafkaShadow | null;
  readonly #topics: DeletedTopics | null;

  /** Without `shadow`, every missing record below the log start offset counts as deleted. */
  constructor(observers: Observers, shadow: KafkaShadow | null) {
    this.#shadow = shadow;
    this.#topics = shadow && new DeletedTopics(observers, shadow);
    observers.on("LogStartMoved", ({ topic, partition, broker, reason, logStartOffset }) => {
      if (reason !== "retention" && reason !== "deleteRecords") return;
      const removed = this.#of(`${topic}-${partition}`);
      if (logStartOffset > removed.below) removed.by = broker;
      removed.below = Math.max(removed.below, logStartOffset);
    });
    observers.on("BecameLeader", ({ topic, partition, logEndOffset }, _node, at) => {
      const removed = this.#removed.get(`${topic}-${partition}`);
      if (removed === undefined || logEndOffset >= removed.below) return;
      const log = shadow?.partition(topic, partition).replica(removed.by).log;
      const offsets = log ? firstOffsets(log.everything()) : new Map<string, number>();
      const [first = 0] = offsets.values();
      const uncopiedBelow = Math.min(first, logEndOffset);
      removed.earlier.push({ below: removed.below, until: at, offsets, uncopiedBelow });
      removed.below = logEndOffset;
    });
    observers.on(
      "ConsumerReset",
      ({ consumer, topic, partition, from: position, to }, _node, at) => {
        const name = `${topic}-${partition}`;
        const start = shadow?.partition(topic, partition).newestLeader?.logStartOffset ?? to;
        const from = Math.max(start, position);
        if (from < to) getOrCreate(this.#jumps, name, () => []).push({ consumer, at, from, to });
      },
    );
    observers.on("LogCleaned", ({ topic, partition, removed }) => {
      const { compacted } = this.#of(`${topic}-${partition}`);
      for (const { batch, positions } of removed) {
        for (const position of positions)
          compacted.add(textOf(identityOf(batch.records[position]) ?? ""));
      }
    });
  }

  /** Returns the consumers that were reset past a record before anything deleted it. */
  resetPast({ key, offset, sentAt }: Omit<MissingRecord, "value">): string[] {
    return (this.#jumps.get(partitionNameOf(key)) ?? [])
      .filter(({ at, from, to }) => at >= sentAt && from <= offset && offset < to)
      .map(({ consumer }) => consumer);
  }

  #of(name: string): Removed {
    const create = () => ({ below: 0, by: -1, earlier: [], compacted: new Set<never>() });
    return getOrCreate(this.#removed, name, create);
  }

  /** True if anything was ever removed from the partition on purpose. */
  affects(key: string): boolean {
    return this.#removed.has(partitionNameOf(key));
  }

  /** True if a record that a leader acknowledged at `at` was already gone when its topic was deleted. */
  wasLostBeforeTopic(key: string, name: string, at: Micros): boolean {
    return this.#topics?.lacked(key, valuesNamed(name), at) ?? false;
  }

  /**
   * Ranks a partition's values by their first committed copy, deleted or not. The records of a log that was
   * replaced precede those that reuse their offsets. Returns null if the clients' offsets tell all.
   */
  logOrder(key: string): ReadonlyMap<string, number> | null {
    const removed = this.#removed.get(partitionNameOf(key));
    const log = this.#shadow?.partition(topicOfKey(key), partitionOfKey(key)).committed.log;
    if (removed === undefined || log === undefined) return null;
    const records = removed.earlier.reduceRight(
      (later, { offsets, below, uncopiedBelow }) => [
        ...later.filter(([, offset]) => offset < uncopiedBelow),
        ...[...offsets].filter(([, offset]) => offset < below),
        ...later.filter(([, offset]) => offset >= uncopiedBelow),
      ],
      [...firstOffsets(log.everything())],
    );
    const values = new Set(records.map(([value]) => value));
    return new Map([...values].map((value, rank) => [value, rank]));
  }

  /** Returns how the record was removed, or null if it was not removed on purpose. */
  removalOf({ key, value: name, offset, sentAt }: MissingRecord): Removal | null {
    const removed = this.#removed.get(partitionNameOf(key));
    if (removed === undefined) return null;
    const values = valuesNamed(name);
    if (values.some((value) => removed.compacted.has(value))) return "compacted";
    const partition = this.#shadow?.partition(topicOfKey(key), partitionOfKey(key));
    if (values.some((value) => partition?.deletedEarly.has(value))) return null;
    for (const { below, until, offsets } of removed.earlier) {
      const there = offsets.get(name) ?? (offset < 0 || offsets.size >= below ? below : offset);
      if (there < below && sentAt < until) return "deleted";
    }
    const log = partition?.newestLeader?.log;
    if (partition === undefined || log === undefined)
      return offset < removed.below ? "deleted" : null;
    const there = offset < 0 ? null : log.valueAt(offset);
    if (there !== null && values.includes(textOf(there))) {
      return offset < removed.below ? "deleted" : null;
    }
    removed.offsets ??= firstOffsets(log.everything());
    const kept = values
      .map((value) => removed.offsets?.get(value))
      .find((one) => one !== undefined);
    if (kept !== undefined) return kept < removed.below ? "deleted" : null;
    // A leader that started copying at a later offset never held the deleted records.
    const isUnseen = offset < 0 ? log.batchAt(0) === null : log.batchAt(offset) === null;
    if (!isUnseen || offset >= removed.below) return null;
    const last = offset < 0 ? null : lastValueAt(partition, offset);
    return last === null || values.includes(textOf(last)) ? "deleted" : null;
  }
}

/** The history numbers the values that an application sends more than once. */
export function valuesNamed(name: string): string[] {
  return [name, name.replace(/ \(\d+\)$/, "")];
}

/** Returns the value that the latest leader wrote at an offset, as far as any replica still knows. */
function lastValueAt(
  { replicas }: PartitionShadow,
  offset: number,
): ReturnType<ReplicaLog["valueAt"]> {
  const epochOf = (log: ReplicaLog): number => log.batchAt(offset)?.partitionLeaderEpoch ?? -1;
  const logs = replicas.flatMap((replica) => replica?.log ?? []);
  return logs.sort((a, b) => epochOf(b) - epochOf(a))[0]?.valueAt(offset) ?? null;
}
