/**
 * Attributes each operation in the history to one incarnation of its topic. A topic that is deleted
 * and recreated has two incarnations with different topic ids [CTL-76, C-28].
 *
 * Clients only see topic names, so the attribution comes from the leaders' logs. The second
 * incarnation's partitions get keys such as `orders@2-0`. Each deletion becomes a `delete-topic`
 * operation that spans the removal of its replicas.
 */
import type { TopicLife } from "../../../checks/finding.ts";
import { textOf } from "../../../model/clients/serializers.ts";
import type { MicroOp, NextOffset, Op } from "../../../observe/history/history.ts";
import { HistoryTable } from "../../../observe/history/table.ts";
import { identityOf, type RecordBatch } from "../../../protocol/records.ts";
import type { Micros, ObservationOf, Observers } from "../../../sim/index.ts";
import { getOrCreate, listOf } from "../../../util/maps.ts";

/** One incarnation of a topic, created when it first has a leader. */
interface Incarnation {
  /** It has several if the control plane forgot the topic, and a client created it again. */
  readonly topicIds: string[];
  /** Starts at 1. */
  readonly number: number;
  readonly bornAt: Micros;
  /** Every batch that a leader appended, by partition, including batches that were later truncated. */
  readonly appended: (RecordBatch[] | undefined)[];
  deletionBegan: Micros | null;
  deletionEnded: Micros | null;
}

interface Topic {
  readonly name: string;
  readonly incarnations: Incarnation[];
  /** The list that receives each broker's appends as leader, by partition and broker. */
  readonly leads: (RecordBatch[] | undefined)[][];
}

/** First logical process id for the operations that attribution adds. */
const FIRST_PROCESS = 20_000_000;

/** Returns the topic in a key such as `orders-0` or `orders@2-0`. */
export function topicOfKey(key: string): string {
  const topic = key.slice(0, key.lastIndexOf("-"));
  const at = topic.lastIndexOf("@");
  return at < 0 ? topic : topic.slice(0, at);
}

/** Returns the partition number in a key such as `orders-0` or `orders@2-0`. */
export function partitionOfKey(key: string): number {
  return Number(key.slice(key.lastIndexOf("-") + 1));
}

/** Returns 2 for a key such as `orders@2-0`, and 1 for `orders-0`. */
export function incarnationOfKey(key: string): number {
  return Number(/@(\d+)-\d+$/.exec(key)?.[1] ?? 1);
}

/** Converts a history key such as `orders@2-0` to the partition name `orders-0`. */
export function partitionNameOf(key: string): string {
  return key.includes("@") ? `${topicOfKey(key)}-${partitionOfKey(key)}` : key;
}

export class TopicIncarnations {
  readonly #topics = new Map<string, Topic>();
  /** The incarnations that the control plane has lost, although they were not deleted. */
  readonly #forgotten = new Set<Incarnation>();

  /** `isGone` is true for a topic that the operator deletes and that the committed metadata no longer has. */
  constructor(observers: Observers, isGone: (topic: string) => boolean = () => false) {
    observers.on("BecameLeader", (o, _node, at) => this.#leads(o, at));
    observers.on("LogAppended", (o) => {
      if (!o.asLeader) return;
      this.#topics.get(o.topic)?.leads[o.partition]?.[o.broker]?.push(o.batch);
    });
    observers.on("TopicDeletionStarted", (o, _node, at) => {
      const incarnation = this.#current(o.topic);
      if (incarnation !== null) incarnation.deletionBegan ??= at;
    });
    observers.on("TopicDeleted", (o, _node, at) => {
      const incarnation = this.#current(o.topic);
      if (incarnation !== null) incarnation.deletionEnded = at;
    });
    // A controller that fails before it learns that its deletion was committed never reports it.
    observers.on("ReplicaStopped", (o, _node, at) => {
      const incarnation = this.#current(o.topic);
      if (!o.deleted || !isGone(o.topic) || incarnation?.deletionBegan !== null) return;
      if (this.#forgotten.has(incarnation)) return;
      incarnation.deletionBegan = at;
      incarnation.deletionEnded = at;
    });
  }

  /** Call it when the control plane loses a topic. Clients are still owed its records under the next id. */
  forget(topic: string): void {
    const incarnation = this.#current(topic);
    if (incarnation?.deletionBegan === null) this.#forgotten.add(incarnation);
  }

  /**
   * Returns the history with separate keys per incarnation and with deletions added. Returns `ops`
   * itself if no topic was deleted.
   */
  attribute(ops: HistoryTable): HistoryTable {
    const deleted = [...this.#topics.values()].filter(({ incarnations }) =>
      incarnations.some(({ deletionBegan }) => deletionBegan !== null),
    );
    if (deleted.length === 0) return ops;
    return HistoryTable.from(new Attribution(deleted, ops.list()).run());
  }

  /**
   * Returns the time span of the incarnation that a key refers to, or null if the topic was never
   * deleted.
   */
  incarnationOf(key: string): TopicLife | null {
    const incarnations = this.#topics.get(topicOfKey(key))?.incarnations ?? [];
    if (incarnations.every(({ deletionBegan }) => deletionBegan === null)) return null;
    const index = incarnations.findIndex(
      (incarnation) => keyOf(topicOfKey(key), incarnation, partitionOfKey(key)) === key,
    );
    const incarnation = incarnations[index];
    if (incarnation === undefined) return null;
    const next = incarnations[index + 1];
    return { from: incarnation.bornAt, until: next === undefined ? null : next.bornAt - 1 };
  }

  #leads(o: ObservationOf<"BecameLeader">, at: Micros): void {
    const topic = getOrCreate(this.#topics, o.topic, () => ({
      name: o.topic,
      incarnations: [],
      leads: [],
    }));
    const { incarnations, leads } = topic;
    let incarnation = incarnations.find(({ topicIds }) => topicIds.includes(o.topicId));
    const latest = incarnations.at(-1);
    if (
      incarnation === undefined &&
      latest?.deletionBegan === null &&
      this.#forgotten.delete(latest)
    ) {
      latest.topicIds.push(o.topicId);
      incarnation = latest;
    }
    if (incarnation === undefined) {
      // The controller may have died before reporting the deletion. A new topic id proves that it
      // happened.
      for (const former of incarnations) {
        former.deletionBegan ??= at;
        former.deletionEnded ??= at;
      }
      incarnation = {
        topicIds: [o.topicId],
        number: incarnations.length + 1,
        bornAt: at,
        appended: [],
        deletionBegan: null,
        deletionEnded: null,
      };
      incarnations.push(incarnation);
    }
    const appended = (incarnation.appended[o.partition] ??= []);
    (leads[o.partition] ??= [])[o.broker] = appended;
  }

  /** Returns the newest incarnation, unless it has been deleted. */
  #current(topic: string): Incarnation | null {
    const incarnation = this.#topics.get(topic)?.incarnations.at(-1);
    return incarnation === undefined || incarnation.deletionEnded !== null ? null : incarnation;
  }
}

/** The location of a value in one incarnation. */
interface OffsetInIncarnation {
  readonly incarnation: Incarnation;
  readonly offset: number;
}

interface Deletion {
  readonly at: Micros;
  readonly op: Omit<Op, "index">;
}

class Attribution {
  readonly #ops: readonly Op[];
  /** Keyed by the original history key. */
  readonly #topicOf = new Map<string, Topic>();
  /** Locations by original key and value, in chronological order. */
  readonly #places = new Map<string, Map<string, OffsetInIncarnation[]>>();
  /** Acknowledged offsets by original key and value. */
  readonly #acknowledged = new Map<string, Map<string, { offset: number; at: Micros }>>();
  /** The completion of each invocation. A transaction lists its sends only there. */
  readonly #completions = new Map<Op, Op>();
  readonly #invokedAt = new Map<Op["process"], Micros>();
  readonly #deletions: Deletion[] = [];
  readonly #out: Op[] = [];
  #nextProcess = FIRST_PROCESS;

  constructor(topics: readonly Topic[], ops: readonly Op[]) {
    this.#ops = ops;
    for (const topic of topics) this.#index(topic);
    const open = new Map<Op["process"], Op>();
    for (const op of ops) {
      this.#noteAcknowledged(op);
      const invocation = open.get(op.process);
      if (op.type === "invoke") open.set(op.process, op);
      else if (invocation !== undefined) this.#completions.set(invocation, op);
    }
    this.#deletions.sort((a, b) => a.at - b.at);
  }

  run(): readonly Op[] {
    let next = 0;
    for (const op of this.#ops) {
      for (; next < this.#deletions.length; next++) {
        const deletion = this.#deletions[next] as Deletion;
        if (deletion.at >= op.time) break;
        this.#add(deletion.op);
      }
      this.#addAttributed(op);
    }
    for (const { op } of this.#deletions.slice(next)) this.#add(op);
    return this.#out;
  }

  #index(topic: Topic): void {
    const partitions = Math.max(...topic.incarnations.map(({ appended }) => appended.length));
    for (let partition = 0; partition < partitions; partition++) {
      const key = `${topic.name}-${partition}`;
      this.#topicOf.set(key, topic);
      const places = new Map<string, OffsetInIncarnation[]>();
      this.#places.set(key, places);
      for (const incarnation of topic.incarnations) {
        for (const { baseOffset, records } of incarnation.appended[partition] ?? []) {
          records.forEach((record, i) => {
            const text = textOf(identityOf(record) ?? "");
            const place = { incarnation, offset: baseOffset + i };
            listOf(places, text).push(place);
          });
        }
      }
    }
    for (const incarnation of topic.incarnations) this.#addDeletion(topic, incarnation);
  }

  #addDeletion(topic: Topic, incarnation: Incarnation): void {
    const { deletionBegan, deletionEnded } = incarnation;
    if (deletionBegan === null) return;
    const keys: string[] = [];
    // `forEach` skips the holes, which are partitions that never had a leader.
    incarnation.appended.forEach((_, partition) => {
      keys.push(keyOf(topic.name, incarnation, partition));
    });
    const op = { process: this.#nextProcess++, f: "delete-topic", value: [], keys } as const;
    this.#deletions.push({ at: deletionBegan, op: { ...op, type: "invoke", time: deletionBegan } });
    if (deletionEnded === null) return;
    this.#deletions.push({ at: deletionEnded, op: { ...op, type: "ok", time: deletionEnded } });
  }

  #noteAcknowledged({ type, value, time }: Op): void {
    if (type !== "ok") return;
    for (const part of value) {
      if (part.f !== "send" || part.offset === null || !this.#topicOf.has(part.key)) continue;
      const offsets = getOrCreate(this.#acknowledged, part.key, () => new Map());
      offsets.set(part.value, { offset: part.offset, at: time });
    }
  }

  #add(op: Omit<Op, "index">): void {
    this.#out.push({ ...op, index: this.#out.length });
  }

  #addAttributed(op: Op): void {
    const { keys, rebalanceLog, offsets } = op;
    // Both entries of a send must name the same incarnation, even if the topic is recreated in between.
    if (op.type === "invoke") this.#invokedAt.set(op.process, op.time);
    const invokedAt = this.#invokedAt.get(op.process) ?? op.time;
    this.#add({
      ...op,
      value: op.value.map((part) => this.#microOp(part, part.f === "send" ? invokedAt : op.time)),
      ...(keys === undefined ? {} : { keys: this.#allIncarnations(keys) }),
      ...(offsets === undefined
        ? {}
        : { offsets: offsets.map((one) => this.#current(one, op.time)) }),
      ...(rebalanceLog === undefined
        ? {}
        : { rebalanceLog: rebalanceLog.map((moved) => this.#allIncarnations(moved)) }),
    });
    if (op.type !== "invoke") return;
    const hasSends = op.value.some(({ f }) => f === "send");
    const parts = hasSends ? op.value : (this.#completions.get(op)?.value ?? []);
    // A retry also stored the record in another incarnation, without the client knowing.
    for (const part of parts.flatMap((one) => this.#storedElsewhere(one, op.time))) {
      const { time, acks } = op;
      const process = this.#nextProcess++;
      const send = { process, f: "send", time, value: [part] } as const;
      const details = acks === undefined ? {} : { acks };
      this.#add({ ...send, type: "invoke", ...details });
      this.#add({ ...send, type: "info", ...details, error: "STORED_IN_ANOTHER_LIFE" });
    }
  }

  /** An offset without a record belongs to the incarnation that existed at the time. */
  #current({ key, offset }: NextOffset, at: Micros): NextOffset {
    const incarnation = this.#topicOf.get(key)?.incarnations.findLast(({ bornAt }) => bornAt <= at);
    return { key: incarnation === undefined ? key : renamed(key, incarnation), offset };
  }

  #microOp(part: MicroOp, at: Micros): MicroOp {
    if (part.f === "poll") {
      const records = part.records.map((record) => {
        const incarnation = this.#incarnationOf(record.key, record.value, record.offset, at);
        return incarnation === null ? record : { ...record, key: renamed(record.key, incarnation) };
      });
      return { f: "poll", records };
    }
    const incarnation = this.#incarnationOfSend(part.key, part.value, at);
    return incarnation === null ? part : { ...part, key: renamed(part.key, incarnation) };
  }

  /** Returns a send for each other incarnation that also has the record. */
  #storedElsewhere(part: MicroOp, at: Micros): MicroOp[] {
    if (part.f !== "send") return [];
    const { key, value } = part;
    const own = this.#incarnationOfSend(key, value, at);
    const incarnations = new Set(
      (this.#places.get(key)?.get(value) ?? []).map(({ incarnation }) => incarnation),
    );
    return [...incarnations]
      .filter((incarnation) => incarnation !== own)
      .map((incarnation) => ({ f: "send", key: renamed(key, incarnation), value, offset: null }));
  }

  #incarnationOfSend(key: string, value: string, at: Micros): Incarnation | null {
    const acknowledged = this.#acknowledged.get(key)?.get(value);
    return this.#incarnationOf(key, value, acknowledged?.offset ?? null, at, acknowledged?.at);
  }

  /** Returns null if the key's topic was never deleted. `seenAt` is when a client learned the offset. */
  #incarnationOf(
    key: string,
    value: string,
    offset: number | null,
    at: Micros,
    seenAt: Micros = at,
  ): Incarnation | null {
    const topic = this.#topicOf.get(key);
    if (topic === undefined) return null;
    const places = this.#places.get(key)?.get(value) ?? [];
    const exact = places.filter((place) => place.offset === offset);
    // A retry may store the record at the same offset of an incarnation that did not exist yet.
    const existing = exact.findLast(({ incarnation }) => incarnation.bornAt <= seenAt);
    const stored = existing ?? exact.at(-1) ?? places.at(-1);
    if (stored !== undefined) return stored.incarnation;
    // The value was never stored, so use the incarnation that existed at the time.
    return (
      topic.incarnations.findLast(({ bornAt }) => bornAt <= at) ?? topic.incarnations[0] ?? null
    );
  }

  #allIncarnations(keys: readonly string[]): string[] {
    return keys.flatMap((key) => {
      const incarnations = this.#topicOf.get(key)?.incarnations ?? [];
      return incarnations.length === 0
        ? [key]
        : incarnations.map((incarnation) => renamed(key, incarnation));
    });
  }
}

function keyOf(topic: string, incarnation: Incarnation, partition: number): string {
  return incarnation.number === 1
    ? `${topic}-${partition}`
    : `${topic}@${incarnation.number}-${partition}`;
}

/** Converts a partition name to the key for one incarnation. */
function renamed(key: string, incarnation: Incarnation): string {
  const dash = key.lastIndexOf("-");
  return keyOf(key.slice(0, dash), incarnation, partitionOfKey(key));
}
