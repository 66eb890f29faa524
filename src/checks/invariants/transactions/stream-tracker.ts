/**
 * Traces every result of a stream application back to its input records.
 *
 * Each count is the previous count plus one record, so a window's last result leads to a chain of
 * records. Comparing that chain with the input shows which records count twice or not at all. The
 * history of task ownership explains why.
 */

import type {
  RecordsPolled,
  RecordTooLate,
  ResultMade,
} from "../../../model/clients/observations.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import type { Micros, Observers } from "../../../sim/index.ts";
import { listOf, mapIn } from "../../../util/maps.ts";
import type { StreamFacts } from "../facts.ts";
import type { PlacedRecord } from "../logs/deleted-records.ts";

interface Assigned {
  readonly at: Micros;
  readonly generation: number;
}

/** One run of a task on a member, starting when its store was restored. */
export interface TaskRun {
  readonly member: string;
  readonly node: number;
  readonly topic: string;
  readonly partition: number;
  readonly began: Micros;
  /** When and in which generation the member got the partition, if known. */
  readonly assigned: Assigned | null;
  /** The first offset that it processed, or -1. */
  first: number;
  /** The last offset that it processed, or -1. */
  last: number;
  /** The position that it last committed or, in a transaction, asked to commit. -1 if none. */
  committed: number;
  ended: { readonly at: Micros; readonly why: string } | null;
}

export interface Made {
  readonly value: string;
  readonly run: TaskRun;
  readonly at: Micros;
  readonly partition: number;
  readonly offset: number;
  readonly count: ResultMade["count"];
  /** The previous count. */
  readonly before: Made | null;
}

export interface Late {
  readonly run: TaskRun;
  readonly fact: RecordTooLate;
}

/** The final result of a window or record, as the final reader found it. */
export interface Found {
  readonly value: string;
  readonly partition: number;
  readonly offset: number;
  /** True if it was deleted on purpose before the final reader came. */
  readonly isDeleted?: boolean;
}

/** The consumer that reads everything at the end of a trial. */
export const READER = "final";

export class StreamTracker {
  readonly facts: StreamFacts;
  /** By result value. */
  readonly made = new Map<string, Made>();
  /** Every result produced from each record, by partition and offset. */
  readonly attempts = new Map<number, Map<number, Made[]>>();
  readonly late = new Map<number, Map<number, Late>>();
  /** The input offsets that the final reader found, by partition, and whether each has a key. */
  readonly input = new Map<number, Map<number, boolean>>();
  /** By window, or by the result itself without windows. */
  readonly found = new Map<string, Found>();
  /** Where each result was appended, even if it was aborted. */
  readonly places = new Map<string, { readonly partition: number; readonly offset: number }>();
  /** Results that were deleted with their topic. */
  readonly deleted = new Set<string>();
  /** The final reader's position in each result partition. */
  readonly reached = new Map<number, number>();
  /** The number of results that the final reader found for records of a deleted input topic. */
  formerResults = 0;
  /** The values of the input records, by partition. */
  readonly #inputs = new Map<number, string[]>();
  /** The values of the records in deleted input topics, and of the results that were made from them. */
  readonly #former = { inputs: new Set<string>(), results: new Set<string>() };
  /** The places at which members have last read such a record, as `member partition@offset`. */
  readonly #formerReads = new Set<string>();
  /** By partition. */
  readonly #runs = new Map<number, TaskRun[]>();
  /** Each member's last assignment. */
  readonly #assigned = new Map<string, Assigned>();

  constructor(observers: Observers, facts: StreamFacts) {
    this.facts = facts;
    observers.on("AssignmentChanged", (fact, _node, at) => {
      const { consumer, generation, change } = fact;
      if (change === "assigned") this.#assigned.set(consumer, { at, generation });
    });
    observers.on("TaskBegan", ({ member, topic, partition }, node, began) => {
      const assigned = this.#assigned.get(member) ?? null;
      const task = { member, node, topic, partition, began, assigned };
      listOf(this.#runs, partition).push({
        ...task,
        first: -1,
        last: -1,
        committed: -1,
        ended: null,
      });
    });
    observers.on("TaskEnded", ({ member, partition, why }, _node, at) => {
      this.#end(({ member: of, partition: its }) => of === member && its === partition, why, at);
    });
    for (const [kind, why] of ENDS) {
      observers.on(kind, (_, node, at) => {
        this.#end((run) => run.node === node, why, at);
      });
    }
    observers.on("TransactionCalled", ({ producer, call }) => {
      if (call !== "commit") return;
      for (const run of this.#running(producer)) run.committed = run.last + 1;
    });
    observers.on("OffsetsCommitted", ({ consumer, offsets, error }) => {
      if (error !== null) return;
      for (const run of this.#running(consumer)) {
        run.committed =
          offsets.find((one) => one.partition === run.partition)?.offset ?? run.committed;
      }
    });
    observers.on("ResultMade", (fact, _node, at) => this.#result(fact, at));
    observers.on("RecordTooLate", (fact) => {
      const run = this.#runOf(fact);
      if (run !== null) mapIn(this.late, fact.partition).set(fact.offset, { run, fact });
    });
    observers.on("LogAppended", ({ topic, partition, asLeader, batch }) => {
      if (!asLeader || batch.isControl) return;
      if (topic === facts.from) this.#input(partition, batch);
      if (topic !== facts.to) return;
      for (const [i, { value }] of batch.records.entries()) {
        if (value !== null) this.places.set(value, { partition, offset: batch.baseOffset + i });
      }
    });
    observers.on("RecordsPolled", (fact) => {
      if (fact.consumer === READER) this.#read(fact);
      else if (fact.topic === facts.from && this.#former.inputs.size > 0) this.#polled(fact);
    });
  }

  /** The input topic was re-created, so results from the old one are no longer checked. */
  forget(partition: number): void {
    for (const made of this.attempts.get(partition)?.values() ?? []) {
      for (const { value } of made) {
        this.made.delete(value);
        this.#former.results.add(value);
      }
    }
    for (const value of this.#inputs.get(partition) ?? []) this.#former.inputs.add(value);
    this.#inputs.delete(partition);
    this.attempts.delete(partition);
    this.late.delete(partition);
  }

  /** The result topic was re-created, so its old results are gone. */
  forgetResults(partition: number): void {
    for (const [value, place] of this.places) {
      if (place.partition !== partition) continue;
      this.places.delete(value);
      this.deleted.add(value);
    }
  }

  /** A producer's retry can bring a record of the deleted topic into the new one. */
  #input(partition: number, { records }: RecordBatch): void {
    for (const { value } of records) {
      if (value === null) continue;
      listOf(this.#inputs, partition).push(value);
      this.#former.inputs.delete(value);
    }
  }

  /** A response that was in flight has records of the deleted topic, at offsets that the new one reuses. */
  #polled({ consumer, partition, offsets, records }: RecordsPolled): void {
    for (const [i, { value }] of records.entries()) {
      const place = `${consumer} ${partition}@${offsets[i]}`;
      if (this.#former.inputs.has(value ?? "")) this.#formerReads.add(place);
      else this.#formerReads.delete(place);
    }
  }

  #running(member: string): TaskRun[] {
    return [...this.#runs.values()].flatMap((runs) =>
      runs.filter((run) => run.member === member && run.ended === null),
    );
  }

  #end(which: (run: TaskRun) => boolean, why: string, at: Micros): void {
    for (const runs of this.#runs.values()) {
      for (const run of runs) if (run.ended === null && which(run)) run.ended = { at, why };
    }
  }

  /** Finds the member's current run of the task and records its progress. */
  #runOf({ member, partition, offset }: ResultMade | RecordTooLate): TaskRun | null {
    const run = this.#runs.get(partition)?.findLast((one) => one.member === member) ?? null;
    if (run !== null && run.first < 0) run.first = offset;
    if (run !== null) run.last = offset;
    return run;
  }

  #result(fact: ResultMade, at: Micros): void {
    const run = this.#runOf(fact);
    if (run === null) return;
    const { member, partition, offset, value, count } = fact;
    if (this.#formerReads.has(`${member} ${partition}@${offset}`)) {
      this.#former.results.add(value);
      return;
    }
    const before = count?.before == null ? null : (this.made.get(count.before) ?? null);
    const made: Made = { value, run, at, partition, offset, count, before };
    this.made.set(value, made);
    listOf(mapIn(this.attempts, partition), offset).push(made);
  }

  #read({ topic, partition, offsets, records, lastOffset }: RecordsPolled): void {
    const { from, to } = this.facts;
    if (topic === to) this.reached.set(partition, lastOffset + 1);
    for (const [i, { key, value }] of records.entries()) {
      const offset = offsets[i] as number;
      if (topic === from) mapIn(this.input, partition).set(offset, key !== null);
      if (topic !== to || value === null) continue;
      if (this.#former.results.has(value)) this.formerResults++;
      if (!this.made.has(value)) continue;
      this.found.set(this.#nameOf({ partition, offset, key, value }), { value, partition, offset });
    }
  }

  /** Adds a result that was deleted on purpose, unless it was read or has been superseded. */
  addDeleted(record: PlacedRecord): void {
    const { partition, offset, value } = record;
    if (value === null || !this.made.has(value)) return;
    const name = this.#nameOf(record);
    const known = this.found.get(name);
    if (known === undefined || (known.partition === partition && known.offset < offset))
      this.found.set(name, { value, partition, offset, isDeleted: true });
  }

  #nameOf({ partition, offset, key }: PlacedRecord): string {
    return this.facts.window === null ? `${partition}@${offset}` : (key ?? "");
  }
}

/** The ways in which a process can end, with their descriptions. */
export const ENDS = [
  ["NodeKilled", "was killed"],
  ["NodePoweredOff", "lost power"],
  ["NodeExited", "ended"],
] as const;
