/**
 * Consumers whose position became invalid, because a replica deleted it or the leader has different
 * records.
 */
import type { Context, Micros, OffsetsReached, PartitionShadow, ReplicaShadow } from "../cause.ts";
import { identityOf, mapIn, Signal, time } from "../cause.ts";

/** The last record that a consumer has polled from a partition. */
interface LastRead {
  readonly offset: number;
  readonly value: string | null;
  readonly at: Micros;
}

interface Move {
  /** The node on which the consumer runs. */
  readonly node: number;
  readonly consumer: string;
  readonly partition: PartitionShadow;
  readonly at: Micros;
  readonly from: number;
  readonly to: number;
  readonly cause: string;
  /** The leader epoch of the last record read, if the consumer validated its position with it. */
  readonly epoch?: number;
}

interface ExplainedMove extends Move {
  readonly last: LastRead | undefined;
  /** The offsets that the consumer skips or reads again. */
  readonly extent: Omit<OffsetsReached, "because">;
  /** A replica whose log starts after the position. */
  readonly deleted: ReplicaShadow | undefined;
  /** Otherwise, how the log that the consumer had read was replaced. Null if it was not. */
  readonly replaced: string | null;
}

export class Moves {
  readonly moved = new Signal<[ExplainedMove]>();
  readonly #lastReads = new Map<string, Map<PartitionShadow, LastRead>>();
  /** Each leader's log end offset when it took over. */
  readonly #begun = new Map<PartitionShadow, { broker: number; end: number; at: Micros }[]>();

  constructor({ observers, shadow }: Context) {
    observers.on("BecameLeader", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      const terms = this.#begun.get(partition) ?? [];
      terms.push({ broker: o.broker, end: o.logEndOffset, at });
      this.#begun.set(partition, terms);
    });
    observers.on("RecordsPolled", (o, _node, at) => {
      const own = mapIn(this.#lastReads, o.consumer);
      const value = identityOf(o.records.at(-1));
      own.set(shadow.partition(o.topic, o.partition), { offset: o.lastOffset, value, at });
    });
    observers.on("ConsumerReset", (o, node, at) => {
      const { consumer, from, to } = o;
      const which = o.isByTime ? "" : `the ${o.strategy} `;
      const cause = `consumer ${consumer} was reset to ${which}offset ${to} at ${time(at)}`;
      const partition = shadow.partition(o.topic, o.partition);
      if (from >= 0) this.#moved({ node, consumer, partition, at, from, to, cause });
    });
    observers.on("TruncationDetected", (o, node, at) => {
      const { consumer, position: from, divergentOffset: to, offsetEpoch: epoch } = o;
      const cause = `consumer ${consumer} detected a truncation below its position ${from} at ${time(at)}`;
      const partition = shadow.partition(o.topic, o.partition);
      if (to >= 0) this.#moved({ node, consumer, partition, at, from, to, cause, epoch });
    });
  }

  #moved(move: Move): void {
    const { at, consumer, partition } = move;
    const last = this.#lastReads.get(consumer)?.get(partition);
    // The consumer may have been moved before, without reading anything since.
    const from = Math.min(move.from, move.to);
    const to = Math.max(move.from, move.to, (last?.offset ?? -1) + 1);
    const extent = { at, partition, from, to, readers: "any" } as const;
    const deleted = partition.replicas.find(
      (replica) => (replica?.logStartOffset ?? 0) > move.from,
    );
    const replaced = deleted || last === undefined ? null : this.#replaced(move, last);
    this.moved.emit({ ...move, last, extent, deleted, replaced });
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

/**
 * Matches a stream application's output for a partition's offsets up to `last`. Each output value
 * names its input.
 */
export function madeOf({ name }: PartitionShadow, last = Infinity): Pick<Set<string>, "has"> {
  return { has: (value: string) => Number.parseInt(value.split(`/${name}@`)[1] ?? "", 10) <= last };
}
