/**
 * Follows each record of a driven cluster from its send to its readers. `RecordOutcomes` decides what is lost
 * or duplicated, as it does for a trial, with the current leaders' logs in place of the final ones.
 */
import type { ModelDriver } from "../../cluster/driver/model-driver.ts";
import type { Send } from "../../cluster/driver/types.ts";
import { encodeUtf8, textOf } from "../../model/clients/serializers.ts";
import { HistoryTable } from "../../observe/history/table.ts";
import { OUTAGE_FROM } from "../../observe/spans.ts";
import type { PartitionView } from "../../observe/state/cluster-view.ts";
import { type Bytes, identityOf } from "../../protocol/records.ts";
import type { Micros } from "../../sim/index.ts";
import { Deletions } from "../../trial/outcome/records/deletions.ts";
import { RecordOutcomes, State } from "../../trial/outcome/records/records.ts";
import { formatRecord } from "../notation.ts";

/** What has become of one send. */
export interface TrackedRecord {
  /** Its position among all sends. */
  readonly id: number;
  /** Its text as `send` takes it. */
  readonly word: string;
  readonly client: string;
  readonly acks: number;
  readonly kind: Send["kind"];
  readonly sentAt: Micros;
  /** Such as `orders-0`. It is null until the producer has chosen one. */
  partition: string | null;
  /** A send is `abandoned` if its producer ended without learning the outcome. */
  outcome: "waiting" | "acknowledged" | "failed" | "abandoned";
  error: string | null;
  /** How long the outcome took. */
  took: Micros;
  /** `unseen` is in no leader's log, but is not lost: it was not acknowledged, or may still arrive. */
  state: "unseen" | "stored" | "deleted" | "lost";
  isDuplicated: boolean;
  isRead: boolean;
}

export interface RecordTotals {
  readonly acknowledged: number;
  readonly read: number;
  readonly lost: number;
  readonly duplicated: number;
}

interface Entry {
  readonly record: TrackedRecord;
  readonly identity: Bytes;
  send: Send;
  /** The offsets at which clients have seen it. */
  readonly seenAt: number[];
  /** Its offset when a leader last had it, or -1. */
  storedAt: number;
  /** The leader to which it was last sent. */
  leader: number;
  /** True once a broker has appended it, or its request can no longer arrive. */
  hasLanded: boolean;
  /** True once its topic has been deleted. */
  isFinal: boolean;
}

export class RecordTracker {
  readonly #driver: ModelDriver;
  readonly #deletions: Deletions;
  readonly #entries = new Map<Bytes, Entry>();
  readonly #open = new Set<Entry>();
  /** The record that each consumer last got at each offset. */
  readonly #polled = new Map<string, TrackedRecord>();

  /** Construct this before the cluster boots. */
  constructor(driver: ModelDriver) {
    const { world, view, invariants } = driver.cluster;
    const { observers } = world;
    this.#driver = driver;
    this.#deletions = new Deletions(observers, invariants?.shadow ?? null);
    driver.onSend = (send) => this.#sent(send);
    observers.on("RecordSent", (sent) => {
      const word = formatBytes(sent.key, sent.value);
      const { name, state } = view.partition(sent.topic, sent.partition);
      const entry = [...this.#open].find(
        ({ record }) =>
          record.partition === null && record.client === sent.producer && record.word === word,
      );
      if (entry === undefined || sent.attempt > 1) return;
      entry.record.partition = name;
      entry.leader = state?.leader ?? -1;
    });
    observers.on("LogAppended", ({ topic, partition, batch }) => {
      for (const record of batch.isControl ? [] : batch.records) {
        const entry = this.#entries.get(identityOf(record) ?? "");
        if (entry?.send.record.topic !== topic) continue;
        entry.hasLanded = true;
        entry.record.partition = `${topic}-${partition}`;
      }
    });
    for (const kind of ["NodeKilled", "NodePoweredOff", "NodeExited"] as const)
      observers.on(kind, (_, node) => this.#abandon(world.node(node).name));
    view.onAssigned(({ name, assignment }, _before, { restored }) => {
      if (assignment !== null || restored) return;
      for (const entry of this.#entries.values()) {
        if (entry.record.partition !== name || entry.record.state === "unseen") continue;
        entry.isFinal = true;
        if (entry.record.state === "stored") entry.record.state = "deleted";
      }
    });
    this.#watchReaders();
  }

  get records(): readonly Readonly<TrackedRecord>[] {
    return [...this.#entries.values()].map(({ record }) => record);
  }

  get totals(): RecordTotals {
    const count = (is: (record: TrackedRecord) => boolean): number =>
      this.records.filter(is).length;
    return {
      acknowledged: count(({ outcome }) => outcome === "acknowledged"),
      read: count(({ isRead }) => isRead),
      lost: count(({ state }) => state === "lost"),
      duplicated: count(({ isDuplicated }) => isDuplicated),
    };
  }

  /** Returns the record that a consumer got at an offset, whatever the logs have there now. */
  polledBy(consumer: string, partition: string, offset: number): TrackedRecord | undefined {
    return this.#polled.get(`${consumer} ${partition} ${offset}`);
  }

  /** Returns the records in a replica's log, each with its offset. */
  logOf({ topic, partition }: PartitionView, broker: number): [number, TrackedRecord][] {
    const { history } = this.#driver;
    const { logStartOffset } = history.replica({ topic, partition, broker });
    return history.records({ topic, partition, broker }).flatMap((stored) => {
      const record = this.#entries.get(stored.alias ?? stored.value ?? "")?.record;
      const isShown = record !== undefined && stored.offset >= logStartOffset;
      return isShown ? [[stored.offset, record] as [number, TrackedRecord]] : [];
    });
  }

  #sent(send: Send): string | undefined {
    const { client, acks, kind, record: content } = send;
    const word = formatRecord(content);
    const { topic, partition: index } = content;
    const view = index === null ? null : this.#driver.cluster.view.partition(topic, index);
    const partition = view?.name ?? null;
    // A raw request that repeats another is a retry by hand.
    const first = [...this.#entries.values()].find(
      ({ record, isFinal }) =>
        kind === "raw" &&
        record.kind === "raw" &&
        record.word === word &&
        record.partition === partition &&
        !isFinal,
    );
    const value = content.value === null ? null : encodeUtf8(content.value);
    const id = this.#entries.size;
    const isUnique = value !== null && !this.#entries.has(value);
    const entry = first ?? {
      record: {
        ...{ id, word, client, acks, kind, partition, sentAt: this.#driver.world.now },
        ...({ outcome: "waiting", error: null, took: 0, state: "unseen" } as const),
        ...{ isDuplicated: false, isRead: false },
      },
      // No value has a space outside of parentheses.
      identity: isUnique ? value : `${value} #${id}`,
      ...{ send, seenAt: [], storedAt: -1, leader: view?.state?.leader ?? -1 },
      ...{ hasLanded: false, isFinal: false },
    };
    entry.send = send;
    if (entry.record.outcome === "failed") entry.record.outcome = "waiting";
    this.#entries.set(entry.identity, entry);
    this.#open.add(entry);
    return entry.identity === content.value ? undefined : entry.identity;
  }

  #abandon(client: string): void {
    this.takeOutcomes();
    for (const entry of this.#open) {
      if (entry.record.client !== client) continue;
      entry.record.outcome = "abandoned";
      this.#open.delete(entry);
    }
  }

  #watchReaders(): void {
    const { world, clients } = this.#driver;
    world.observers.on("RecordsPolled", ({ consumer, topic, partition, offsets, records }) => {
      for (const [i, offset] of offsets.entries()) {
        const entry = this.#entries.get(identityOf(records[i]) ?? "");
        if (entry === undefined) continue;
        entry.seenAt.push(offset);
        this.#polled.set(`${consumer} ${topic}-${partition} ${offset}`, entry.record);
        // A member of a group has read a record once it has processed it.
        entry.record.isRead ||= clients.get(consumer)?.type === "consumer";
      }
    });
    world.observers.on("RecordsProcessed", ({ consumer, topic, partition, firstOffset }) => {
      const record = this.polledBy(consumer, `${topic}-${partition}`, firstOffset);
      if (record !== undefined) record.isRead = true;
    });
  }

  /** Notes the outcomes that senders have learned since the last call. Returns true if there were any. */
  takeOutcomes(): boolean {
    const { size } = this.#open;
    for (const entry of this.#open) {
      const { record, send } = entry;
      const outcome = send.outcome();
      if (outcome === null) continue;
      this.#open.delete(entry);
      if (outcome.offset >= 0) entry.seenAt.push(outcome.offset);
      if (record.outcome === "acknowledged") continue;
      record.outcome = outcome.error === null ? "acknowledged" : "failed";
      record.error = outcome.error;
      record.took = this.#driver.world.now - record.sentAt;
      if (outcome.partition >= 0) record.partition = `${send.record.topic}-${outcome.partition}`;
    }
    return this.#open.size < size;
  }

  /** Brings every record up to date. Those of a partition without a working leader keep their last state. */
  update(): void {
    this.takeOutcomes();
    for (const partition of [...this.#driver.cluster.view.topics.values()].flat()) {
      const leader = partition.replicas[partition.state?.leader ?? -1];
      if (leader?.role === "leader" && leader === partition.newestLeader)
        this.#classify(partition, leader.broker);
    }
  }

  #classify(partition: PartitionView, leader: number): void {
    const entries = [...this.#entries.values()].filter(
      ({ record, isFinal }) => record.partition === partition.name && !isFinal,
    );
    if (entries.length === 0) return;
    const ops = new HistoryTable();
    for (const { identity } of entries) ops.valueId(partition.name, textOf(identity), undefined);
    const outcomes = new RecordOutcomes(ops);
    const log = this.logOf(partition, leader);
    for (const [value, entry] of entries.entries()) {
      const { record, seenAt } = entry;
      const offsets = log.flatMap(([offset, stored]) => (stored === record ? offset : []));
      outcomes.sent(value, value, -1, record.sentAt);
      if (record.outcome === "acknowledged") outcomes.acknowledgment[value] = value;
      for (const offset of seenAt) outcomes.seen(value, offset);
      for (const offset of offsets) outcomes.stored(value, offset);
      entry.storedAt = offsets[0] ?? entry.storedAt;
      if (seenAt.length === 0) outcomes.seen(value, entry.storedAt);
    }
    outcomes.classify({ deletions: this.#deletions, readWhole: () => true, gone: new Set() });
    for (const [value, entry] of entries.entries()) {
      const { record } = entry;
      const state = outcomes.state[value];
      record.isDuplicated = outcomes.isDuplicated(value);
      if (state === State.Stored) record.state = "stored";
      else if (state === State.Deleted || state === State.Compacted) record.state = "deleted";
      else if (record.state !== "deleted") {
        const isLost = outcomes.isAcknowledged(value) && !this.#mayArrive(entry, leader);
        record.state = isLost ? "lost" : "unseen";
      }
    }
  }

  /** With acks=0, a record is acknowledged before it has arrived. */
  #mayArrive(entry: Entry, leader: number): boolean {
    const { world, cluster } = this.#driver;
    if (entry.hasLanded || entry.record.acks !== 0) return false;
    const { sentAt, took } = entry.record;
    if (world.now - sentAt - took < OUTAGE_FROM) return true;
    const isHeld =
      cluster.brokers[leader - 1]?.paused || world.network.isInTransit("Produce.request");
    entry.hasLanded = leader !== entry.leader || !isHeld;
    return !entry.hasLanded;
  }
}

/** Formats a serialized record as `send` takes it. */
export function formatBytes(key: Bytes | null, value: Bytes | null): string {
  return formatRecord({ key: key && textOf(key), value: value && textOf(value) });
}
