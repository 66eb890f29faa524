/** Which replicas hold which offsets of the topics' existing data, and how much of it was deleted on purpose. */
import { existingEnd } from "../../protocol/existing-data.ts";
import type { ExistingData } from "../../protocol/records.ts";
import type { Micros, Observers } from "../../sim/index.ts";

/** The offsets [from, to). */
export interface OffsetRange {
  readonly from: number;
  readonly to: number;
}

/** Returns the parts of `ranges` that are outside [from, to). */
export function without(ranges: readonly OffsetRange[], from: number, to: number): OffsetRange[] {
  return ranges
    .flatMap((range) => [
      { from: range.from, to: Math.min(range.to, from) },
      { from: Math.max(range.from, to), to: range.to },
    ])
    .filter((range) => range.from < range.to);
}

interface Place {
  readonly topic: string;
  readonly partition: number;
}

export class ExistingPartition {
  readonly topic: string;
  readonly partition: number;
  readonly data: ExistingData;
  /**
   * Retention, DeleteRecords or the deletion of the topic has removed the data below this offset from a
   * leader.
   */
  deletedBelow = 0;
  topicDeletedAt: Micros | undefined;
  /**
   * By broker: the offset below which its replica has deleted the data. Each replica applies retention by
   * itself.
   */
  readonly deletedOn = new Map<number, number>();
  readonly leaders = new Set<number>();
  /** The data that consumers had yet to read when they were reset past it. */
  readonly skips: (OffsetRange & { readonly consumer: string; readonly at: Micros })[] = [];
  /** By broker, in ascending order. They include what the replica has deleted. */
  readonly held = new Map<number, OffsetRange[]>();
  /** By broker: the log directory that has the replica. */
  readonly rootOn = new Map<number, string>();

  constructor({ topic, partition }: Place, data: ExistingData) {
    this.topic = topic;
    this.partition = partition;
    this.data = data;
  }

  /** The offset after the last batch that a broker has, or 0. */
  endOn(broker: number): number {
    return this.held.get(broker)?.at(-1)?.to ?? 0;
  }

  /** The data from this offset on is lost, because no replica has it any longer. */
  get #lostFrom(): number {
    const ends = [...this.held.keys()].map((broker) => this.endOn(broker));
    return Math.max(this.deletedBelow, ...ends);
  }

  deleteTopic(at: Micros): void {
    this.topicDeletedAt ??= at;
    this.deletedBelow = this.#lostFrom;
  }

  countDeletionOn(broker: number): void {
    if (this.leaders.has(broker))
      this.deletedBelow = Math.max(this.deletedBelow, this.deletedOn.get(broker) ?? 0);
  }

  skip(consumer: string, from: number, resetTo: number, at: Micros): void {
    const to = Math.min(resetTo, this.#lostFrom);
    if (from < to) this.skips.push({ consumer, from, to, at });
  }

  remove(broker: number, from: number, to = Infinity): void {
    this.held.set(broker, without(this.held.get(broker) ?? [], from, to));
  }

  add(broker: number, from: number, to: number): void {
    const ranges = this.held.get(broker) ?? [];
    const start = ranges.at(-1)?.to === from ? (ranges.pop() as OffsetRange).from : from;
    ranges.push({ from: start, to });
    this.held.set(broker, ranges);
  }
}

export class ExistingDataView {
  readonly partitions: ExistingPartition[] = [];
  /** When a follower last appended existing data. */
  lastCopy: { readonly at: Micros; readonly broker: number } | null = null;
  readonly #topics = new Map<string, (ExistingPartition | undefined)[]>();

  constructor(observers: Observers) {
    observers.on("LogLoaded", (o) => {
      const data = o.unseen?.[0]?.existing;
      if (data !== undefined) {
        // Trials without existing data pay for no other listener.
        if (this.partitions.length === 0) this.#watch(observers);
        (this.of(o) ?? this.#add(o, data)).add(o.broker, 0, existingEnd(data));
      }
      const known = this.of(o);
      if (known === undefined) return;
      known.leaders.delete(o.broker);
      known.deletedOn.set(o.broker, Math.min(known.deletedOn.get(o.broker) ?? 0, o.logStartOffset));
      known.remove(o.broker, o.logEndOffset);
      for (const { from, to } of o.holes ?? []) known.remove(o.broker, from, to);
    });
  }

  /** Returns undefined for a partition that never had existing data. */
  of(place: Place): ExistingPartition | undefined {
    return this.#topics.get(place.topic)?.[place.partition];
  }

  #add(replica: Place, data: ExistingData): ExistingPartition {
    const added = new ExistingPartition(replica, data);
    const partitions = this.#topics.get(replica.topic) ?? [];
    partitions[replica.partition] = added;
    this.#topics.set(replica.topic, partitions);
    this.partitions.push(added);
    return added;
  }

  #watch(observers: Observers): void {
    observers.onStep("LogOpened", (step) => void this.of(step)?.rootOn.set(step.broker, step.root));
    observers.on("LogAppended", (o, _node, at) => {
      const { existing, baseOffset, lastOffsetDelta } = o.batch;
      if (existing === undefined) return;
      this.of(o)?.add(o.broker, baseOffset, baseOffset + lastOffsetDelta + 1);
      this.lastCopy = { at, broker: o.broker };
    });
    observers.on("LogTruncated", (o) => {
      this.of(o)?.remove(o.broker, o.reason === "reset" ? 0 : o.to);
    });
    observers.on("ReplicaStopped", (o) => {
      if (o.deleted) this.of(o)?.remove(o.broker, 0);
    });
    observers.on("LogStartMoved", (o) => {
      const known = this.of(o);
      if (known === undefined || (o.reason !== "retention" && o.reason !== "deleteRecords")) return;
      // After a loss, the log start passes other records at the lost offsets.
      known.deletedOn.set(o.broker, Math.min(o.logStartOffset, known.endOn(o.broker)));
      known.countDeletionOn(o.broker);
    });
    observers.on("BecameLeader", (o) => {
      this.of(o)?.leaders.add(o.broker);
      this.of(o)?.countDeletionOn(o.broker);
    });
    observers.on("BecameFollower", (o) => void this.of(o)?.leaders.delete(o.broker));
    observers.on("ConsumerReset", (o, _node, at) => {
      if (o.from >= 0) this.of(o)?.skip(o.consumer, o.from, o.to, at);
    });
    observers.on("TopicDeletionStarted", ({ topic }, _node, at) => {
      for (const known of this.#topics.get(topic) ?? []) known?.deleteTopic(at);
    });
  }
}
