/**
 * The trace of an offset: every record that was ever written there, on which replicas and when,
 * and what happened to it.
 *
 * An offset can have several versions, because a deposed leader's records are truncated and its
 * successor writes others in their place. A version is one batch as written by one leader (its content
 * and leader epoch). The trial is rerun with observers, so no prior recording is needed.
 */

import type { RecordEffect } from "../../checks/stream-account.ts";
import type { TransferEffect } from "../../checks/transfer-account.ts";
import type { KafkaObservation } from "../../model/kafka/observations.ts";
import { onEmptyRestart } from "../../observe/wipes.ts";
import type { RecordBatch } from "../../protocol/records.ts";
import type { Micros, Observation, ObservationOf, Observers, SimNode } from "../../sim/index.ts";
import { accountIn } from "../../trial/judge/judge.ts";
import { Trial, type TrialOptions } from "../../trial/trial.ts";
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
  | "committed"
  | "acknowledged"
  | "failed"
  | "exposed"
  | "polled"
  | "processed"
  | "counted"
  | "too-late"
  | "offset-committed"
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

/** Runs the trial to completion. Model errors propagate. */
export function traceRecord(options: TrialOptions, record: RecordName): RecordTrace {
  const found: { tracer?: RecordTracer } = {};
  const trial = new Trial({
    ...options,
    onWorld(current) {
      options.onWorld?.(current);
      const { world } = current;
      found.tracer = new RecordTracer(world.observers, record, (id) => world.node(id));
    },
  });
  trial.run();
  const leader = trial.roles.leader(record.topic, record.partition);
  const read = trial.scenario.streams?.from === record.topic;
  const effect = read ? trial.effects?.streams?.effectOf(record.partition, record.offset) : null;
  const reported = (found.tracer as RecordTracer).finish(trial.world.now, {
    leader: leader?.name ?? null,
    stateOf: (text) => accountIn(trial.world)?.stateOf(record.topic, record.partition, text),
  });
  const value = reported.lives.at(-1)?.value ?? null;
  const transfer = value === null ? null : trial.effects?.transfers?.effectOf(value);
  return {
    ...reported,
    ...(effect == null ? {} : { effect }),
    ...(transfer == null ? {} : { transfer }),
  };
}

/** How the trial ended: the partition's leader, and what became of the record with a given value. */
interface Ending {
  readonly leader: string | null;
  stateOf(value: string): number | undefined;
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
  committed: boolean;
  deleted: boolean;
}

class RecordTracer {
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

  constructor(observers: Observers, record: RecordName, node: (id: number) => SimNode) {
    this.#record = record;
    this.#nameOf = (id) => node(id).name;
    const ours = (fact: { readonly topic: string; readonly partition: number }) =>
      fact.topic === record.topic && fact.partition === record.partition;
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
      if (fact.to > offset) return;
      const detail = `log truncated from ${fact.from} to ${fact.to} (${fact.reason})`;
      this.#gone(name, { kind: "truncated", at, leaderEpoch: fact.leaderEpoch, detail });
    });
    on("LogLoaded", (fact, name, at) => {
      const { offset } = record;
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
    on("LogCleaned", (fact, name, at) => {
      const gone = fact.removed.some(({ batch, positions }) =>
        positions.includes(record.offset - batch.baseOffset),
      );
      if (!gone) return;
      const version = this.#held.get(name);
      if (version !== undefined) version.deleted = true;
      const detail = "compaction: a later record has the same key";
      this.#gone(name, { kind: "deleted", at, leaderEpoch: -1, detail });
    });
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
    this.#watchClients(observers, ours);
    watchGroupReaders(observers, record, (event) => {
      // If there are several versions, use the one that this consumer saw.
      const seen = [...this.#drafts.values()].filter(({ shown }) => shown.has(event.node));
      seen.at(-1)?.events.push(event);
    });
  }

  #watchClients(
    observers: Observers,
    ours: (fact: { readonly topic: string; readonly partition: number }) => boolean,
  ): void {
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
    const to = from + batch.lastOffsetDelta;
    if (to >= this.#logEnd) this.#logEnd = to + 1;
    const { offset } = this.#record;
    const here = from <= offset && offset <= to;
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
    if (!here) return;
    const place = offset - from;
    const id = `${batch.partitionLeaderEpoch} ${from} ${batch.crc}`;
    let version = this.#drafts.get(id);
    if (version === undefined) {
      const events: RecordEvent[] = [];
      const sets = { holders: new Set<string>(), shown: new Set<string>() };
      version = { id, batch, place, events, ...sets, committed: false, deleted: false };
      this.#drafts.set(id, version);
    }
    const before = this.#held.get(name);
    // The previous record was not truncated first. Only a buggy replica overwrites its log.
    if (before !== undefined && before !== version) before.holders.delete(name);
    const kind = fact.asLeader ? "appended" : "copied";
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

  finish(endedAt: Micros, ending: Ending): RecordTrace {
    const drafts = [...this.#drafts.values()];
    const lives = drafts.map((version) => this.#finished(version, ending));
    return { record: this.#record, lives, logEnd: this.#logEnd, endedAt };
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
      producer: said.find(({ kind }) => kind === "sent")?.node ?? null,
      leaderEpoch: batch.partitionLeaderEpoch,
      batch: {
        baseOffset: batch.baseOffset,
        lastOffset: batch.baseOffset + batch.lastOffsetDelta,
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

/** Orders simultaneous events so that causes precede effects. */
const RANK: { readonly [K in RecordEventKind]: number } = {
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
  truncated: 14,
  "not-recovered": 15,
  deleted: 16,
};
