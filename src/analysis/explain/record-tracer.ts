/**
 * The trace of an offset: every record that was ever written there, on which replicas and when,
 * and what happened to it.
 *
 * An offset can have several versions, because a deposed leader's records are truncated and its
 * successor writes others in their place. A version is one batch as written by one leader (its content
 * and leader epoch).
 */

import type { RecordEffect } from "../../checks/stream-account.ts";
import type { TransferEffect } from "../../checks/transfer-account.ts";
import type { KafkaObservation } from "../../model/kafka/observations.ts";
import { readMarker } from "../../model/protocol/transaction-marker.ts";
import { onEmptyRestart } from "../../observe/wipes.ts";
import { isRemoved, lastOffset, type RecordBatch } from "../../protocol/records.ts";
import type { Micros, Observation, ObservationOf, Observers } from "../../sim/index.ts";
import { listOf } from "../../util/maps.ts";
import { type Fate, fateOf } from "./copy-fate.ts";
import { watchGroupReaders } from "./group-readers.ts";

/** A record's address, written as `orders-0@17`. */
export interface RecordName {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

export type RecordEventKind =
  | "sent"
  | "resent"
  | "appended"
  | "copied"
  | "existing"
  | "committed"
  | "acknowledged"
  | "failed"
  | "exposed"
  | "polled"
  | "processed"
  | "counted"
  | "too-late"
  | "offset-committed"
  | "transaction-committed"
  | "transaction-aborted"
  | "truncated"
  | "not-recovered"
  | "deleted"
  | "appended-elsewhere";

export interface RecordEvent {
  readonly kind: RecordEventKind;
  readonly at: Micros;
  /** The name of the node where the event happened. */
  readonly node: string;
  /** The replica's leader epoch, or -1 for clients. */
  readonly leaderEpoch: number;
  /** Free-form details such as the attempt, reason, error code or other offset. May be empty. */
  readonly detail: string;
}

export interface RecordVersion {
  readonly key: string | null;
  readonly value: string | null;
  /** True for a transaction marker. */
  readonly isControl: boolean;
  /** Set for a batch of the topic's existing data, whose content is not simulated. */
  readonly isExisting?: true;
  /**
   * How the transaction ended that the record is part of, or that the marker ends. `open` means that no log
   * has a marker after the record. Absent outside transactions.
   */
  readonly transaction?: "committed" | "aborted" | "open";
  /** The client that sent it, or null if unknown. */
  readonly producer: string | null;
  /** The leader epoch in which it was written. */
  readonly leaderEpoch: number;
  readonly batch: {
    readonly baseOffset: number;
    readonly lastOffset: number;
    /** -1 without idempotence, as are the next two fields. */
    readonly producerId: number;
    readonly producerEpoch: number;
    readonly baseSequence: number;
  };
  /** In chronological order. */
  readonly events: readonly RecordEvent[];
  /** Brokers that have it at the end of the trial. */
  readonly heldBy: readonly string[];
  readonly committed: boolean;
  readonly acknowledged: boolean;
  readonly fate: Fate;
}

export interface RecordTrace {
  readonly record: RecordName;
  /** In the order they were written. Empty if the offset was never used. */
  readonly lives: readonly RecordVersion[];
  /** One past the highest offset that any replica ever had. */
  readonly logEnd: number;
  readonly endedAt: Micros;
  /** How many times it is counted in the results of a streams application that processed it. */
  readonly effect?: RecordEffect;
  /** The outcome of the transfer that this record is one side of. */
  readonly transfer?: TransferEffect;
}

/** What only the end of a trial shows about the records of one partition. */
export interface Ending {
  readonly endedAt: Micros;
  readonly leader: string | null;
  /** What became of the record with this value, whichever copy decided it. */
  stateOf(value: string): number | undefined;
  effectOf(offset: number): RecordEffect | null;
  transferOf(value: string): TransferEffect | null;
}

/** A version under construction. */
interface Draft {
  readonly id: string;
  readonly batch: RecordBatch;
  readonly place: number;
  readonly events: RecordEvent[];
  readonly holders: Set<string>;
  /** Nodes that served it and consumers that polled it, so that each is reported once. */
  readonly shown: Set<string>;
  /** By broker, the marker that ends the record's transaction in that broker's log. */
  readonly markers: Map<string, RecordBatch>;
  committed: boolean;
  deleted: boolean;
}

/**
 * Follows one offset through a trial's observations. An HTML report replays them from its recording, so a
 * field that this class reads must be listed in `ui/report/recording/trail-format.ts`.
 */
export class RecordTracer {
  readonly #record: RecordName;
  readonly #nameOf: (node: number) => string;
  readonly #drafts = new Map<string, Draft>();
  /** The version that each broker currently holds at the offset. */
  readonly #held = new Map<string, Draft>();
  /** For each value in this partition, the client events and the offsets where leaders wrote it. */
  readonly #values = new Map<string, RecordEvent[]>();
  /** The offset that each acknowledgment names. It is negative if the producer learned none. */
  readonly #acknowledgedOffsets = new Map<RecordEvent, number>();
  #logEnd = 0;

  constructor(observers: Observers, record: RecordName, nameOf: (node: number) => string) {
    this.#record = record;
    this.#nameOf = nameOf;
    const ours = (fact: { readonly topic: string; readonly partition: number }) =>
      fact.topic === record.topic && fact.partition === record.partition;
    this.#watchLogs(observers, ours);
    this.#watchClients(observers, ours);
    watchGroupReaders(observers, record, (event) => {
      // If there are several versions, use the one that this consumer saw.
      const seen = [...this.#drafts.values()].filter(({ shown }) => shown.has(event.node));
      seen.at(-1)?.events.push(event);
    });
  }

  #watchLogs(observers: Observers, ours: IsOurs): void {
    const record = this.#record;
    const on = <K extends KafkaObservation["kind"]>(
      kind: K,
      listen: (fact: ObservationOf<K>, name: string, at: Micros) => void,
    ) => {
      // Only partition-specific observation kinds are subscribed to below.
      observers.on<Observation>(kind, (observation, id, at) => {
        const fact = observation as unknown as ObservationOf<K> & RecordName;
        if (ours(fact)) listen(fact, this.#nameOf(id), at);
      });
    };
    on("LogAppended", (fact, name, at) => this.#appended(fact, name, at));
    on("LogTruncated", (fact, name, at) => {
      const { offset } = record;
      this.#cutMarkers(name, fact.to);
      if (fact.to > offset) return;
      const detail = `log truncated from ${fact.from} to ${fact.to} (${fact.reason})`;
      this.#gone(name, { kind: "truncated", at, leaderEpoch: fact.leaderEpoch, detail });
    });
    on("LogLoaded", (fact, name, at) => {
      const { offset } = record;
      this.#cutMarkers(name, fact.logEndOffset);
      for (const batch of fact.unseen ?? []) {
        if (batch.existing !== undefined) this.#hold(batch, "existing", name, at, -1);
      }
      const hole = (fact.holes ?? []).some(({ from, to }) => from <= offset && offset < to);
      if (fact.logEndOffset > offset && !hole) return;
      const detail = hole ? "a hole in the log" : `the log now ends at ${fact.logEndOffset}`;
      this.#gone(name, { kind: "not-recovered", at, leaderEpoch: -1, detail });
    });
    onEmptyRestart(observers, (id, at) => {
      const detail = "its disk was wiped";
      this.#gone(this.#nameOf(id), { kind: "not-recovered", at, leaderEpoch: -1, detail });
    });
    on("LogStartMoved", (fact, name, at) => {
      if (fact.logStartOffset <= record.offset) return;
      const version = this.#held.get(name);
      if (version !== undefined) version.deleted = true;
      const detail = `the log now starts at ${fact.logStartOffset}`;
      this.#gone(name, { kind: "deleted", at, leaderEpoch: -1, detail });
    });
    on("LogCleaned", (fact, name, at) => this.#cleaned(fact, name, at));
    on("ReplicaStopped", (fact, name, at) => {
      if (!fact.deleted) return;
      const detail = "the replica was deleted";
      this.#gone(name, { kind: "deleted", at, leaderEpoch: -1, detail });
    });
    on("HighWatermarkMoved", (fact, name, at) => {
      if (fact.isLeader && fact.to > record.offset) this.#commit(name, fact.leaderEpoch, at);
    });
    on("BecameLeader", (fact, name, at) => {
      if (fact.highWatermark > record.offset) this.#commit(name, fact.leaderEpoch, at);
    });
    on("FetchServed", (fact, name, at) => {
      const { offset } = record;
      const version = this.#held.get(name);
      if (version === undefined || fact.fetchOffset > offset || fact.lastOffset < offset) return;
      if (version.shown.has(name)) return;
      version.shown.add(name);
      const { leaderEpoch, highWatermark } = fact;
      const detail = `high watermark ${highWatermark}`;
      version.events.push({ kind: "exposed", at, node: name, leaderEpoch, detail });
    });
  }

  #watchClients(observers: Observers, ours: IsOurs): void {
    const said = (value: string | null, event: RecordEvent) => {
      if (value === null) return;
      listOf(this.#values, value).push(event);
    };
    const sent = (fact: ObservationOf<"RecordSent">, id: number, at: Micros) => {
      if (!ours(fact)) return;
      const first = fact.attempt === 1;
      const detail = first ? "" : `attempt ${fact.attempt}`;
      const node = this.#nameOf(id);
      said(fact.value, { kind: first ? "sent" : "resent", at, node, leaderEpoch: -1, detail });
    };
    const acknowledged = (fact: ObservationOf<"RecordAcknowledged">, id: number, at: Micros) => {
      if (!ours(fact)) return;
      const level = `acks=${fact.acks === -1 ? "all" : fact.acks}`;
      const detail = fact.offset < 0 ? level : `${level}, at offset ${fact.offset}`;
      const node = this.#nameOf(id);
      const event: RecordEvent = { kind: "acknowledged", at, node, leaderEpoch: -1, detail };
      this.#acknowledgedOffsets.set(event, fact.offset);
      said(fact.value, event);
    };
    observers.on("RecordSent", sent);
    observers.on("RecordAcknowledged", acknowledged);
    // Applications emit equivalent observations.
    observers.on("ApplicationSent" as "RecordSent", sent);
    observers.on("ApplicationAcknowledged" as "RecordAcknowledged", acknowledged);
    observers.on("RecordFailed", (fact, id, at) => {
      if (!ours(fact)) return;
      const detail = fact.definite ? fact.code : `${fact.code}; it may still have been written`;
      said(fact.value, { kind: "failed", at, node: this.#nameOf(id), leaderEpoch: -1, detail });
    });
    observers.on("RecordsPolled", (fact, id, at) => {
      if (!ours(fact)) return;
      const place = fact.offsets.indexOf(this.#record.offset);
      if (place < 0) return;
      const value = fact.records[place]?.value ?? null;
      const node = this.#nameOf(id);
      const copies = this.#copiesOf(value);
      const served = copies.filter(({ events }) => events.some(({ kind }) => kind === "exposed"));
      const version = served.at(-1) ?? copies.at(-1);
      if (version === undefined || version.shown.has(node)) return;
      version.shown.add(node);
      version.events.push({ kind: "polled", at, node, leaderEpoch: -1, detail: "" });
    });
  }

  /** A retry can put the same value at the offset again. */
  #copiesOf(value: string | null): Draft[] {
    return [...this.#drafts.values()].filter(
      ({ batch, place }) => batch.records[place]?.value === value,
    );
  }

  /** Of the copies that retries have left at the offset, the newest leader's is the one acknowledged. */
  #isForAnotherCopy(event: RecordEvent, { batch }: Draft, value: string | null): boolean {
    const offset = this.#acknowledgedOffsets.get(event) ?? -1;
    if (offset < 0) return false;
    if (offset !== this.#record.offset) return true;
    const epochs = this.#copiesOf(value)
      .filter(({ events }) => events.some(({ at }) => at <= event.at))
      .map((copy) => copy.batch.partitionLeaderEpoch);
    return epochs.length > 0 && batch.partitionLeaderEpoch !== Math.max(...epochs);
  }

  #appended(fact: ObservationOf<"LogAppended">, name: string, at: Micros): void {
    const { batch, leaderEpoch } = fact;
    const from = batch.baseOffset;
    const { offset } = this.#record;
    if (fact.asLeader) {
      for (let i = 0; i < batch.records.length; i++) {
        const value = batch.records[i]?.value ?? null;
        if (value === null || from + i === offset) continue;
        const detail = `at offset ${from + i}`;
        const event: RecordEvent = {
          kind: "appended-elsewhere",
          at,
          node: name,
          leaderEpoch,
          detail,
        };
        listOf(this.#values, value).push(event);
      }
    }
    if (batch.isControl && from > offset) this.#marked(fact, name, at);
    this.#hold(batch, fact.asLeader ? "appended" : "copied", name, at, leaderEpoch);
  }

  #cleaned(fact: ObservationOf<"LogCleaned">, name: string, at: Micros): void {
    const gone = fact.removed.find(({ batch, positions }) =>
      positions.includes(this.#record.offset - batch.baseOffset),
    );
    if (gone === undefined) return;
    const version = this.#held.get(name);
    if (version !== undefined) version.deleted = true;
    const detail = `compaction: ${whyCleaned(version, gone.aborted === true)}`;
    this.#gone(name, { kind: "deleted", at, leaderEpoch: -1, detail });
  }

  /** A producer's first marker after the record ends the record's transaction. */
  #marked(fact: ObservationOf<"LogAppended">, name: string, at: Micros): void {
    const { batch, leaderEpoch } = fact;
    const version = this.#held.get(name);
    if (version === undefined || version.markers.has(name)) return;
    const { isTransactional, isControl, producerId } = version.batch;
    if (!isTransactional || isControl || producerId !== batch.producerId) return;
    version.markers.set(name, batch);
    if (!fact.asLeader) return;
    const kind = `transaction-${endedBy(batch)}` as const;
    version.events.push({
      kind,
      at,
      node: name,
      leaderEpoch,
      detail: `offset ${batch.baseOffset}`,
    });
  }

  #cutMarkers(name: string, logEndOffset: number): void {
    for (const { markers } of this.#drafts.values()) {
      if ((markers.get(name)?.baseOffset ?? -1) >= logEndOffset) markers.delete(name);
    }
  }

  #hold(batch: RecordBatch, kind: RecordEventKind, name: string, at: Micros, leaderEpoch: number) {
    this.#logEnd = Math.max(this.#logEnd, lastOffset(batch) + 1);
    const place = this.#record.offset - batch.baseOffset;
    // A follower may copy a batch from which its leader has already compacted the record.
    if (place < 0 || place > batch.lastOffsetDelta || isRemoved(batch, place)) return;
    // Each replica may get existing data in other ranges.
    const id = batch.existing
      ? ""
      : `${batch.partitionLeaderEpoch} ${batch.baseOffset} ${batch.crc}`;
    let version = this.#drafts.get(id);
    if (version === undefined) {
      const events: RecordEvent[] = [];
      const sets = { holders: new Set<string>(), shown: new Set<string>() };
      version = {
        id,
        batch,
        place,
        events,
        ...sets,
        markers: new Map(),
        committed: false,
        deleted: false,
      };
      this.#drafts.set(id, version);
    }
    const before = this.#held.get(name);
    // The previous record was not truncated first. Only a buggy replica overwrites its log.
    if (before !== undefined && before !== version) before.holders.delete(name);
    version.events.push({ kind, at, node: name, leaderEpoch, detail: "" });
    version.holders.add(name);
    this.#held.set(name, version);
  }

  #gone(name: string, event: Omit<RecordEvent, "node">): void {
    const version = this.#held.get(name);
    if (version === undefined) return;
    this.#held.delete(name);
    version.holders.delete(name);
    version.events.push({ ...event, node: name });
  }

  #commit(name: string, leaderEpoch: number, at: Micros): void {
    const version = this.#held.get(name);
    if (version === undefined || version.committed) return;
    version.committed = true;
    version.events.push({ kind: "committed", at, node: name, leaderEpoch, detail: "" });
  }

  finish(ending: Ending): RecordTrace {
    const lives = [...this.#drafts.values()].map((version) => this.#finished(version, ending));
    const effect = ending.effectOf(this.#record.offset);
    const value = lives.at(-1)?.value ?? null;
    const transfer = value === null ? null : ending.transferOf(value);
    return {
      record: this.#record,
      lives,
      logEnd: this.#logEnd,
      endedAt: ending.endedAt,
      ...(effect !== null && { effect }),
      ...(transfer !== null && { transfer }),
    };
  }

  #finished(draft: Draft, { leader, stateOf }: Ending): RecordVersion {
    const { batch, place, committed } = draft;
    const record = batch.isControl ? undefined : batch.records[place];
    const value = record?.value ?? null;
    const said = (value === null ? undefined : this.#values.get(value)) ?? [];
    const others = said.filter((event) => this.#isForAnotherCopy(event, draft, value));
    const own = said.filter((event) => !others.includes(event));
    const events = [
      ...draft.events,
      ...own,
      ...others.map((event) => ({ ...event, detail: `${event.detail}, for another copy` })),
    ];
    // The sort is stable, so simultaneous events keep their order.
    events.sort((a, b) => a.at - b.at || RANK[a.kind] - RANK[b.kind]);
    const heldBy = [...draft.holders].sort();
    const acknowledged = own.some(({ kind }) => kind === "acknowledged");
    const fate = fateOf({
      isKept: leader === null ? heldBy.length > 0 : heldBy.includes(leader),
      isDeleted: draft.deleted,
      isPromised: committed || acknowledged,
      kinds: new Set(events.map(({ kind }) => kind)),
      state: value === null ? undefined : stateOf(value),
    });
    return {
      key: record?.key ?? null,
      value,
      isControl: batch.isControl,
      ...(batch.existing !== undefined && { isExisting: true }),
      ...(batch.isTransactional && { transaction: transactionOf(draft, leader) }),
      producer: said.find(({ kind }) => kind === "sent")?.node ?? null,
      leaderEpoch: batch.partitionLeaderEpoch,
      batch: {
        baseOffset: batch.existing ? this.#record.offset : batch.baseOffset,
        lastOffset: batch.existing ? this.#record.offset : lastOffset(batch),
        producerId: batch.producerId,
        producerEpoch: batch.producerEpoch,
        baseSequence: batch.baseSequence,
      },
      events,
      heldBy,
      committed,
      acknowledged,
      fate,
    };
  }
}

type IsOurs = (fact: { readonly topic: string; readonly partition: number }) => boolean;

function endedBy(marker: RecordBatch): "committed" | "aborted" {
  return readMarker({ ...marker, cleaned: null })?.committed ? "committed" : "aborted";
}

function transactionOf(
  { batch, markers }: Draft,
  leader: string | null,
): NonNullable<RecordVersion["transaction"]> {
  const marker = batch.isControl ? batch : (markers.get(leader ?? "") ?? [...markers.values()][0]);
  return marker === undefined ? "open" : endedBy(marker);
}

function whyCleaned(version: Draft | undefined, isAborted: boolean): string {
  if (version?.batch.isControl) return "no record of its transaction is left";
  if (isAborted) return "its transaction was aborted";
  return version?.batch.records[version.place]?.value === null
    ? "the tombstone has expired, or a later record has the same key"
    : "a later record has the same key";
}

/** Orders simultaneous events so that causes precede effects. */
const RANK: { readonly [K in RecordEventKind]: number } = {
  existing: 0,
  sent: 0,
  resent: 1,
  appended: 2,
  "appended-elsewhere": 3,
  copied: 4,
  committed: 5,
  acknowledged: 6,
  failed: 7,
  exposed: 8,
  polled: 9,
  processed: 10,
  counted: 11,
  "too-late": 12,
  "offset-committed": 13,
  "transaction-committed": 13,
  "transaction-aborted": 13,
  truncated: 14,
  "not-recovered": 15,
  deleted: 16,
};
