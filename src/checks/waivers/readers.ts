/**
 * Waivers for consumers: records that retention or compaction removed, logs that were truncated
 * after being read, and recreated topics.
 */
import type {
  ConsumerReset,
  RecordsPolled,
  TruncationDetected,
} from "../../model/clients/observations.ts";
import type { OffsetsCommittedByTransaction } from "../../model/kafka/coordinator/observations.ts";
import type { BecameLeader, LogCleaned, LogStartMoved } from "../../model/kafka/observations.ts";
import { identityOf } from "../../protocol/records.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { Subject } from "../finding.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow, ReplicaShadow } from "../invariants/shadow/partition-shadow.ts";
import { REPEATS } from "./groups-of-checks.ts";
import { Positions } from "./positions.ts";
import { topicCreatedAt, type WaiverRegistry } from "./registry.ts";
import { type RemovedStart, trackRemovedStarts } from "./removed-starts.ts";
import { WAIVERS } from "./table.ts";

const REPEATED: ReadonlySet<string> = new Set(REPEATS);

/** The last record that a consumer has polled from a partition. */
interface LastRead {
  readonly offset: number;
  readonly value: string | null;
  readonly at: Micros;
}

/** The records that compaction removed from a partition, each with an explanation. */
interface Removed {
  readonly at: Micros;
  readonly offsets: Map<number, string>;
  /** Those that no stream application had processed. */
  readonly unread: Map<number, string>;
  readonly records: Map<string, string>;
}

export function watchReaders(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  new Moves(observers, shadow, registry);
  watchOutlived(observers, shadow, registry);
  watchRetention(observers, shadow, registry);
  new Compactions(observers, shadow, registry);
}

/**
 * A consumer's position is an offset in a topic name, whichever incarnation has that name now
 * [C-28, CON-5].
 */
function watchOutlived(observers: Observers, shadow: KafkaShadow, registry: WaiverRegistry): void {
  const positions = new Positions(observers, shadow);
  observers.on<RecordsPolled>("RecordsPolled", (o, _node, at) => {
    const partition = shadow.partition(o.topic, o.partition);
    const { consumer, firstOffset } = o;
    const since = positions.readOn(consumer, partition, o.lastOffset + 1, at);
    const newest = partition.writes.at(-1);
    if (since === undefined || firstOffset <= 0 || newest === undefined || newest.at <= since)
      return;
    const born = topicCreatedAt(partition, at);
    if (born <= since) return;
    // A response that was in flight has records of the deleted topic, and moves the position further.
    const stored = partition.newestLeader?.log.valueAt(o.lastOffset) ?? null;
    const isFormer = stored !== null && stored !== identityOf(o.records.at(-1));
    const position = isFormer ? o.lastOffset + 1 : firstOffset;
    const because =
      `${partition.name} was recreated at ${time(born)}; consumer ${consumer} kept its ` +
      `position from the deleted topic and continued at offset ${position} at ${time(at)}`;
    registry.open("position-of-deleted-topic", { at, because, partition, to: position });
    const records = madeOf(partition, position);
    registry.open("position-of-deleted-topic", { at, because, records, checks: ["StreamedOnce"] });
  });
}

/**
 * Matches a stream application's output for a partition's offsets up to `last`. Each output value
 * names its input.
 */
function madeOf({ name }: PartitionShadow, last = Number.POSITIVE_INFINITY) {
  return { has: (value: string) => Number.parseInt(value.split(`/${name}@`)[1] ?? "", 10) <= last };
}

interface Move {
  readonly consumer: string;
  readonly partition: PartitionShadow;
  readonly at: Micros;
  readonly from: number;
  readonly to: number;
  readonly cause: string;
  /** The leader epoch of the last record read, if the consumer validated its position with it. */
  readonly epoch?: number;
}

/**
 * Consumers whose position became invalid, because a replica deleted it or the leader has different
 * records.
 */
class Moves {
  readonly #registry: WaiverRegistry;
  readonly #removedStarts: (partition: PartitionShadow) => readonly RemovedStart[];
  readonly #lastReads = new Map<string, Map<PartitionShadow, LastRead>>();
  /** Each leader's log end offset when it took over. */
  readonly #begun = new Map<PartitionShadow, { broker: number; end: number; at: Micros }[]>();

  constructor(observers: Observers, shadow: KafkaShadow, registry: WaiverRegistry) {
    this.#registry = registry;
    observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      const terms = this.#begun.get(partition) ?? [];
      terms.push({ broker: o.broker, end: o.logEndOffset, at });
      this.#begun.set(partition, terms);
    });
    observers.on<RecordsPolled>("RecordsPolled", (o, _node, at) => {
      let own = this.#lastReads.get(o.consumer);
      if (own === undefined) this.#lastReads.set(o.consumer, (own = new Map()));
      const value = identityOf(o.records.at(-1));
      own.set(shadow.partition(o.topic, o.partition), { offset: o.lastOffset, value, at });
    });
    this.#removedStarts = trackRemovedStarts(observers, shadow);
    observers.on<ConsumerReset>("ConsumerReset", (o, _node, at) => {
      const { consumer, from, to } = o;
      const which = o.isByTime ? "" : `the ${o.strategy} `;
      const cause = `consumer ${consumer} was reset to ${which}offset ${to} at ${time(at)}`;
      const partition = shadow.partition(o.topic, o.partition);
      if (from >= 0) this.#moved({ consumer, partition, at, from, to, cause });
    });
    observers.on<TruncationDetected>("TruncationDetected", (o, _node, at) => {
      const { consumer, position: from, divergentOffset: to, offsetEpoch: epoch } = o;
      const cause = `consumer ${consumer} detected a truncation below its position ${from} at ${time(at)}`;
      const partition = shadow.partition(o.topic, o.partition);
      if (to >= 0) this.#moved({ consumer, partition, at, from, to, cause, epoch });
    });
  }

  #moved(move: Move): void {
    const { at, cause, consumer, partition } = move;
    const last = this.#lastReads.get(consumer)?.get(partition);
    // The consumer may have been moved before, without reading anything since.
    const from = Math.min(move.from, move.to);
    const to = Math.max(move.from, move.to, (last?.offset ?? -1) + 1);
    const extent = { at, partition, from, to, readers: "any" } as const;
    const deleted = partition.replicas.find(
      (replica) => (replica?.logStartOffset ?? 0) > move.from,
    );
    if (deleted !== undefined) {
      const because =
        `the log start offset of ${partition.name} on broker ${deleted.broker} had advanced to ` +
        `${deleted.logStartOffset}; ${cause}`;
      const readers = deleted.stray ? "former" : "any";
      this.#registry.open("deleted-unread", { ...extent, because, readers });
      if (move.to < move.from) {
        const records = madeOf(partition);
        this.#registry.open("deleted-unread", { at, because, records, checks: ["StreamedOnce"] });
      }
      return;
    }
    const because = last === undefined ? null : this.#replaced(move, last);
    if (because !== null) this.#registry.open("log-replaced", { ...extent, because });
    const removed = because === null ? this.#removed(move, last) : null;
    if (removed !== null) this.#registry.open("deleted-unread", { ...extent, because: removed });
  }

  /** The replica that rejected the position may have been reassigned before the reset completed. */
  #removed({ partition, from, cause }: Move, last: LastRead | undefined): string | null {
    const start = this.#removedStarts(partition).find(
      ({ offset, removedAt }) => offset > from && removedAt > (last?.at ?? 0),
    );
    if (start === undefined) return null;
    return (
      `the log start offset of ${partition.name} on broker ${start.broker} had advanced to ${start.offset} ` +
      `before that replica was removed at ${time(start.removedAt)}; ${cause}`
    );
  }

  /** Explains how the log that the consumer had read was replaced, or returns null if it was not. */
  #replaced(move: Move, last: LastRead): string | null {
    const { partition, consumer, cause } = move;
    const leader = partition.replicas.find(
      (replica) => replica !== undefined && hasOther(partition, replica, move, last),
    );
    if (leader !== undefined) {
      // Its last record may have survived, if only markers were truncated or a retry stored it again.
      if (leader.log.valueAt(last.offset) === last.value)
        return `the log of ${partition.name} on broker ${leader.broker} had diverged below offset ${move.from}; ${cause}`;
      return (
        `offset ${last.offset} of ${partition.name}, which consumer ${consumer} had read, is no longer in the log ` +
        `of broker ${leader.broker}; ${cause}`
      );
    }
    // A leader with a shorter log may have rejected the position, and been replaced before the
    // reset completed.
    const terms = this.#begun.get(partition);
    const shorter = terms?.find(({ end, at }) => at > last.at && end < move.from);
    if (shorter === undefined) return null;
    return (
      `broker ${shorter.broker} became leader of ${partition.name} at ${time(shorter.at)} with a log that ended at ` +
      `${shorter.end}, before the position ${move.from} of consumer ${consumer}; ${cause}`
    );
  }
}

/** True if a leader, possibly a stale one, lacks what a consumer had read. */
function hasOther(
  { newestLeader }: PartitionShadow,
  replica: ReplicaShadow,
  { from, epoch }: Move,
  last: LastRead,
): boolean {
  if (replica !== newestLeader && replica.role !== "leader") return false;
  const { log } = replica;
  // The same record may be at the same offset again, retried in a later epoch.
  const isOther = epoch !== undefined && log.batchAt(last.offset)?.partitionLeaderEpoch !== epoch;
  // The lost records may all be markers and aborted records, which the consumer had skipped.
  return isOther || log.end < from || log.valueAt(last.offset) !== last.value;
}

function watchRetention(observers: Observers, shadow: KafkaShadow, registry: WaiverRegistry): void {
  const checks = WAIVERS["deleted-unread"].waives.filter((check) => !REPEATED.has(check));
  observers.on<LogStartMoved>("LogStartMoved", (o, _node, at) => {
    if (o.reason === "leader") return;
    const partition = shadow.partition(o.topic, o.partition);
    const { logStartOffset: to } = o;
    const moved = o.reason === "truncation" ? "moved" : "advanced";
    const because =
      `the log start offset of ${partition.name} on broker ${o.broker} ${moved} to ${to} at ` +
      `${time(at)} (${o.reason})`;
    const { stray } = partition.replica(o.broker);
    const former = stray ? ({ readers: "former" } as const) : {};
    registry.open("deleted-unread", { at, because, partition, to, checks, ...former });
  });
}

class Compactions {
  readonly #registry: WaiverRegistry;
  readonly #removed = new Map<PartitionShadow, Removed>();
  /** The input offsets that stream applications have committed. */
  readonly #done = new Map<PartitionShadow, { readonly at: Micros; readonly to: number }>();

  constructor(observers: Observers, shadow: KafkaShadow, registry: WaiverRegistry) {
    this.#registry = registry;
    observers.on<OffsetsCommittedByTransaction>("OffsetsCommittedByTransaction", (o, _node, at) => {
      this.#done.set(shadow.partition(o.topic, o.partition), { at, to: o.offset });
    });
    observers.on<LogCleaned>("LogCleaned", (o, _node, at) => {
      this.#cleaned(shadow.partition(o.topic, o.partition), o, at);
    });
  }

  #cleaned(partition: PartitionShadow, o: LogCleaned, at: Micros): void {
    const { offsets, unread, records } = this.#of(partition, at);
    const last = this.#done.get(partition);
    const doneTo = last !== undefined && last.at >= topicCreatedAt(partition, at) ? last.to : 0;
    for (const { batch, positions } of o.removed) {
      for (const position of positions) {
        const { key = null } = batch.records[position] ?? {};
        const value = identityOf(batch.records[position]);
        const offset = batch.baseOffset + position;
        const cause = `broker ${o.broker} removed offset ${offset} (key "${key}") by compaction at ${time(at)}`;
        if (!offsets.has(offset)) offsets.set(offset, cause);
        if (offset >= doneTo && !unread.has(offset)) unread.set(offset, cause);
        if (value !== null && !records.has(value)) records.set(value, cause);
      }
    }
  }

  #of(partition: PartitionShadow, at: Micros): Removed {
    const known = this.#removed.get(partition);
    if (known !== undefined && known.at >= topicCreatedAt(partition, at)) return known;
    const removed = { at, offsets: new Map(), unread: new Map(), records: new Map() };
    this.#removed.set(partition, removed);
    const { offsets, unread, records } = removed;
    const gap = ({ offset = 0 }: Subject) => offsets.get(offset + 1) ?? "compaction left a gap";
    const there = ({ offset = 0 }: Subject) => unread.get(offset) ?? "compaction left a gap";
    const named = ({ record = "" }: Subject) => `"${record}": ${records.get(record)}`;
    this.#registry.open("compacted", { at, because: gap, partition, offsets });
    this.#registry.open("compacted-unread", { at, because: named, partition, records });
    // A stream application's missing output is reported at the offset of its input.
    const extent = { at, because: there, partition, offsets: unread };
    this.#registry.open("compacted-unread", { ...extent, checks: ["StreamedOnce"] });
    return removed;
  }
}
