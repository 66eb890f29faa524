/** Records per-record events as integer columns: log changes, sends and polls. */

import type {
  RecordAcknowledged,
  RecordFailed,
  RecordSent,
} from "../../../model/clients/observations.ts";
import type { LogAppended } from "../../../model/kafka/observations.ts";
import { onEmptyRestart } from "../../../observe/wipes.ts";
import { existingEnd } from "../../../protocol/existing-data.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import type { Observers } from "../../../sim/index.ts";
import { SECOND } from "../../../sim/index.ts";
import type { LostPlace } from "../../../trial/judge/judge.ts";
import { shortValue } from "../../../util/long-values.ts";
import { listOf } from "../../../util/maps.ts";
import { DeltaColumn, fromDeltas, StringTable } from "./columns.ts";
import {
  type BatchColumns,
  LogChange,
  type LogColumns,
  type PollColumns,
  type RecordedLoss,
  type SendColumns,
  SendOutcome,
} from "./format.ts";

interface OfPartition {
  readonly topic: string;
  readonly partition: number;
}

export class LogRecorder {
  readonly strings = new StringTable();
  readonly #partitions: readonly string[];
  readonly #partitionNumbers = new Map<string, number[]>();
  readonly #batchNumbers = new Map<RecordBatch, number>();
  /** When each replica's copy of existing data was last recorded. */
  readonly #copiedAt = new Map<string, number>();
  /** The last such append, if it was not recorded. Its high watermark is then left out too. */
  #skipped: { readonly fact: LogAppended; readonly at: number } | null = null;
  readonly #batches = {
    partition: [] as number[],
    baseOffset: new DeltaColumn(),
    epoch: [] as number[],
    count: [] as number[],
  };
  readonly #log = {
    at: new DeltaColumn(),
    replica: [] as number[],
    change: [] as number[],
    value: new DeltaColumn(),
  };
  readonly #sends = {
    at: new DeltaColumn(),
    node: [] as number[],
    partition: [] as number[],
    value: new DeltaColumn(),
    took: [] as number[],
    outcome: [] as number[],
    offset: [] as number[],
  };
  readonly #polls = { at: new DeltaColumn(), node: [] as number[] };
  /** The row and start time of each send that has no result yet, keyed by `keyOf`. */
  readonly #open = new Map<string, { readonly row: number; readonly at: number }>();

  /** `partitions` lists the names of all partitions, such as `orders-0`. */
  constructor(observers: Observers, partitions: readonly string[]) {
    this.#partitions = partitions;
    partitions.forEach((name, i) => {
      const dash = name.lastIndexOf("-");
      const topic = name.slice(0, dash);
      const numbers = this.#partitionNumbers.get(topic) ?? [];
      numbers[Number(name.slice(dash + 1))] = i;
      this.#partitionNumbers.set(topic, numbers);
    });
    observers.on("LogAppended", (fact, node, at) => {
      if (fact.batch.existing !== undefined) this.#copied(fact, node, at);
      else this.#change(at, node, fact, LogChange.Append, this.#batch(fact, fact.batch));
    });
    observers.on("HighWatermarkMoved", (fact, node, at) => {
      const { fact: copy, at: copiedAt } = this.#skipped ?? {};
      const isSkipped =
        copiedAt === at &&
        copy?.broker === fact.broker &&
        this.partition(copy) === this.partition(fact);
      if (!isSkipped) this.#change(at, node, fact, LogChange.HighWatermark, fact.to);
    });
    observers.on("LogTruncated", (fact, node, at) => {
      this.#change(at, node, fact, LogChange.Truncate, fact.to);
      this.#change(at, node, fact, LogChange.HighWatermark, fact.highWatermark);
    });
    observers.on("LogLoaded", (fact, node, at) => {
      for (const batch of fact.unseen ?? []) {
        if (batch.existing)
          this.#change(at, node, fact, LogChange.Append, this.#batch(fact, batch));
      }
      this.#change(at, node, fact, LogChange.Load, fact.logEndOffset);
      this.#change(at, node, fact, LogChange.Start, fact.logStartOffset);
      this.#change(at, node, fact, LogChange.HighWatermark, fact.highWatermark);
    });
    observers.on("LogStartMoved", (fact, node, at) =>
      this.#change(at, node, fact, LogChange.Start, fact.logStartOffset),
    );
    observers.on("ReplicaStopped", (fact, node, at) => {
      if (fact.deleted) this.#change(at, node, fact, LogChange.Delete, 0);
    });
    onEmptyRestart(observers, (node, at) => this.#emptied(node, at));
    observers.on("RecordSent", (fact, node, at) => this.#sent(fact, node, at));
    observers.on("RecordAcknowledged", (fact, _node, at) =>
      this.#ended(fact, at, SendOutcome.Ok, fact.offset),
    );
    observers.on("RecordFailed", (fact, _node, at) => {
      const outcome = fact.definite ? SendOutcome.Fail : SendOutcome.Indeterminate;
      this.#ended(fact, at, outcome, -1);
    });
    observers.on("RecordsPolled", (_fact, node, at) => {
      this.#polls.at.push(at);
      this.#polls.node.push(node);
    });
  }

  /** Returns the partition's index, or -1 if the scenario does not define it. */
  partition({ topic, partition }: OfPartition): number {
    return this.#partitionNumbers.get(topic)?.[partition] ?? -1;
  }

  #change(at: number, node: number, of: OfPartition, change: number, value: number): void {
    const partition = this.partition(of);
    if (partition >= 0)
      this.#addChange(at, node * this.#partitions.length + partition, change, value);
  }

  /** A copy of existing data is recorded once a second. */
  #copied(fact: LogAppended, node: number, at: number): void {
    const { existing, baseOffset, lastOffsetDelta } = fact.batch;
    const [replica, end] = [`${node} ${this.partition(fact)}`, baseOffset + lastOffsetDelta + 1];
    const isLast = existing !== undefined && end === existingEnd(existing);
    const isDue = isLast || at >= (this.#copiedAt.get(replica) ?? -Infinity) + SECOND;
    this.#skipped = isDue ? null : { fact, at };
    if (!isDue) return;
    this.#copiedAt.set(replica, at);
    this.#change(at, node, fact, LogChange.Append, this.#batch(fact, fact.batch));
  }

  /** Empties every log that the node has had. */
  #emptied(node: number, at: number): void {
    for (const replica of new Set(this.#log.replica)) {
      if (Math.floor(replica / this.#partitions.length) !== node) continue;
      this.#addChange(at, replica, LogChange.Load, 0);
      this.#addChange(at, replica, LogChange.Start, 0);
      this.#addChange(at, replica, LogChange.HighWatermark, 0);
    }
  }

  #addChange(at: number, replica: number, change: number, value: number): void {
    this.#log.at.push(at);
    this.#log.replica.push(replica);
    this.#log.change.push(change);
    this.#log.value.push(value);
  }

  #batch(fact: OfPartition, batch: RecordBatch): number {
    let number = this.#batchNumbers.get(batch);
    if (number === undefined) {
      number = this.#batches.partition.length;
      this.#batchNumbers.set(batch, number);
      this.#batches.partition.push(this.partition(fact));
      this.#batches.baseOffset.push(batch.baseOffset);
      this.#batches.epoch.push(batch.partitionLeaderEpoch);
      this.#batches.count.push(batch.lastOffsetDelta + 1);
    }
    return number;
  }

  #sent(fact: RecordSent, node: number, at: number): void {
    const key = keyOf(fact);
    if (this.#open.has(key) && fact.attempt > 1) return;
    this.#open.set(key, { row: this.#sends.node.length, at });
    this.#sends.at.push(at);
    this.#sends.node.push(node);
    this.#sends.partition.push(this.partition(fact));
    this.#sends.value.push(this.strings.position(fact.value));
    this.#sends.took.push(0);
    this.#sends.outcome.push(SendOutcome.Open);
    this.#sends.offset.push(-1);
  }

  #ended(
    fact: RecordAcknowledged | RecordFailed,
    at: number,
    outcome: number,
    offset: number,
  ): void {
    const open = this.#open.get(keyOf(fact));
    // A record that failed before its first attempt has no row.
    if (open === undefined) return;
    const { row } = open;
    this.#open.delete(keyOf(fact));
    this.#sends.took[row] = at - open.at;
    this.#sends.outcome[row] = outcome;
    this.#sends.offset[row] = offset;
  }

  /** Finds the send of each lost record. Tombstones have no value, so they are found by offset. */
  losses(writes: readonly LostPlace[]): RecordedLoss[] {
    if (writes.length === 0) return [];
    const sends = this.#sends;
    const [times, values] = [fromDeltas(sends.at.values), fromDeltas(sends.value.values)];
    const rows = new Map<string, number[]>();
    values.forEach((value, row) => {
      if (sends.outcome[row] !== SendOutcome.Ok) return;
      const name = value < 0 ? `@${sends.offset[row]}` : `=${this.strings.strings[value]}`;
      listOf(rows, `${sends.partition[row]}${name}`).push(row);
    });
    const losses = writes.map(
      ({ at, topic = "", partition: index = 0, offset = -1, record = null }) => {
        const partition = this.partition({ topic, partition: index });
        const candidates =
          rows.get(`${partition}=${record && shortValue(record)}`) ??
          rows.get(`${partition}@${offset}`);
        const send = candidates?.findLast((row) => (times[row] as number) <= at) ?? -1;
        return {
          at,
          partition,
          offset,
          send,
          value: values[send] ?? this.strings.position(record),
        };
      },
    );
    return losses.sort((a, b) => a.at - b.at);
  }

  columns(): { batches: BatchColumns; log: LogColumns; sends: SendColumns; polls: PollColumns } {
    const batches = this.#batches;
    const log = this.#log;
    const { value: _, ...sends } = this.#sends;
    const polls = this.#polls;
    return {
      batches: { ...batches, baseOffset: batches.baseOffset.values },
      log: { ...log, at: log.at.values, value: log.value.values },
      sends: { ...sends, at: sends.at.values },
      polls: { ...polls, at: polls.at.values },
    };
  }
}

function keyOf({
  producer,
  topic,
  partition,
  key,
  value,
}: RecordAcknowledged | RecordFailed | RecordSent) {
  return `${producer} ${topic} ${partition} ${value === null ? key : shortValue(value)}`;
}
