/**
 * Records client operations as `invoke` followed by `ok`, `fail` or `info`.
 *
 * Each trial has one recorder, which never inspects the cluster. Every op belongs to a logical
 * process that has at most one op in flight. Single-record sends and polls have fast paths that
 * write directly to the history's columns. Everything else goes through `record`.
 */

import type { MicroOp, OpFunction, OpType } from "../observe/history/history.ts";
import { FunctionCode, HistoryTable, type OpDetails, Type } from "../observe/history/table.ts";
import type { Record } from "../protocol/records.ts";
import type { Micros } from "../sim/index.ts";
import { getOrCreate } from "../util/maps.ts";
import { LoadMeter } from "./load-meter.ts";

/** The range of logical process numbers that one client uses across all its restarts. */
export interface ClientProcesses {
  readonly name: string;
  readonly first: number;
  readonly count: number;
  /** The size of each record, if the client is a producer with a `throughput`. */
  readonly recordBytes?: number;
  /** The consumer group, if the client is a group member. */
  readonly group?: string;
  /** The topics that a group member should read, if known. */
  readonly reads?: readonly string[];
  /** Set if the client cannot read past an open transaction. */
  readonly readCommitted?: true;
  /**
   * Set for an instance of a user's application, which may stop reading or seek for reasons that are not
   * observable. It is the same for all instances of one application.
   */
  readonly application?: string;
  /** Names a setting that makes the client wait for a second or longer on a healthy cluster. */
  readonly delay?: string;
  /** How long that setting makes it wait. */
  readonly delayFor?: Micros;
  /** Set if the client calls `commitSync` between two polls. */
  readonly commitsSynchronously?: true;
  /** Set if the client records `process` ops. Otherwise, a record is processed when it is polled. */
  readonly recordsProcessing?: true;
  /** Set if the client's polls appear only when their transaction ends. It records its `position` after each. */
  readonly pollsInTransactions?: true;
}

/** A coordinator's response to a member that asked to join its group. */
export interface JoinResult {
  readonly client: string;
  /** Null if the member was admitted. */
  readonly error: string | null;
  readonly at: Micros;
}

/** A transactional producer's calls of `initTransactions`, from the first one until one succeeded. */
export interface Initialization {
  readonly client: string;
  readonly transactionalId: string;
  readonly from: Micros;
  /** Infinity while a call is pending. */
  to: Micros;
}

/** A time in which a member of a group waited to commit offsets, or to join. */
export interface MemberWait {
  readonly of: "commits" | "joins";
  readonly client: string;
  readonly from: Micros;
  /** Infinity while it lasts. */
  to: Micros;
  /** True if it ended with a success. */
  isResolved: boolean;
}

/** Identifies polled records if their values may be equal. */
export interface PolledNames {
  /** Returns the record's value in the history, or null if the history leaves it out. */
  nameOf(key: string, offset: number, text: string): string | null;
}

/** The traffic of a served cluster's clients that was not counted. Any of its records may have been lost. */
export interface NotCounted {
  /** Why the first request was left out. */
  readonly reason: string;
  /** The acknowledged records that were left out, including retries and aborted records. */
  readonly acknowledged: number;
}

const NO_DETAILS: OpDetails = {};
const UNKNOWN_OFFSET = -1;

export class HistoryRecorder {
  readonly ops = new HistoryTable();
  /** Once true, further operations are not recorded. */
  closed = false;
  /** The number of acknowledged sends. It detects an idle trial and the end of the final reads. */
  acknowledged = 0;
  /** The part of `acknowledged` that was sent in transactions. */
  acknowledgedInTransactions = 0;
  /** The number of sends that were invoked but have not completed. */
  pending = 0;
  /** The number of records that were due while their producer had `maxOpen` sends in flight. */
  unsent = 0;
  /** The load of the scenario's producers. */
  readonly load = new LoadMeter();
  /** Maps logical processes to clients. */
  readonly clients: ClientProcesses[] = [];
  /** Identifies the producer behind each logical process of a served cluster's clients. */
  readonly outsideProducers = new Map<number, string>();
  /** The records that each logical process sent, in order, if they are known only from requests. */
  readonly wireSends = new Map<number, Record[]>();
  /** How often a record without a sequence number was taken for the retry of a failed one. */
  assumedRetries = 0;
  /** What coordinators responded to real libraries' joins. A library may rename an error, or retry silently. */
  readonly joins: JoinResult[] = [];
  /** A producer sends nothing meanwhile, so the history does not show these waits. */
  readonly initializations: Initialization[] = [];
  /** In the order in which they were recorded. The history has only the ends of these waits. */
  readonly memberWaits: MemberWait[] = [];
  /** Null if values identify the records. */
  names: PolledNames | null = null;
  /** Null while the history is complete. */
  notCounted: NotCounted | null = null;
  readonly #completions: ((at: Micros) => void)[] = [];
  readonly #brokers = new Map<string, { at: Micros; brokers: readonly number[] }[]>();

  /** Records the brokers in a client's latest metadata. This is cheap if they are unchanged. */
  noteBrokers(client: string, at: Micros, brokers: readonly number[]): void {
    const known = this.#brokers.get(client);
    if (known === undefined) this.#brokers.set(client, [{ at, brokers }]);
    else if (known.at(-1)?.brokers !== brokers) known.push({ at, brokers });
  }

  /** Returns the brokers that a client knew at a given time, or an empty list if none were recorded. */
  knownBrokers(client: string, at: Micros): readonly number[] {
    return this.#brokers.get(client)?.findLast((one) => one.at <= at)?.brokers ?? [];
  }

  /** Returns when the brokers in a client's metadata changed. */
  brokerChangesOf(client: string): Micros[] {
    return this.#brokers.get(client)?.map(({ at }) => at) ?? [];
  }

  record(
    process: number,
    type: OpType,
    f: OpFunction,
    time: Micros,
    value: readonly MicroOp[],
    details: OpDetails = NO_DETAILS,
  ): void {
    if (this.closed) return;
    const { names } = this;
    const named = names === null ? value : value.map((microOp) => withNames(microOp, names));
    this.ops.record(process, type, f, time, named, details);
    if (f === "txn" && type === "ok") {
      const sends = value.filter((microOp) => microOp.f === "send").length;
      this.acknowledged += sends;
      this.acknowledgedInTransactions += sends;
    }
    if (f !== "send") return;
    if (type === "invoke") this.pending++;
    else this.pending--;
    if (type === "ok") this.acknowledged++;
  }

  /** Records an op that takes no time, or whose start is not known. */
  instant(process: number, type: OpType, f: OpFunction, time: Micros, details: OpDetails): void {
    this.record(process, "invoke", f, time, [], details);
    this.record(process, type, f, time, [], details);
  }

  /** Calls `complete` when the recording ends, so that it can complete an open op. */
  onEnd(complete: (at: Micros) => void): void {
    this.#completions.push(complete);
  }

  /** Completes the ops that would otherwise stay open. */
  end(at: Micros): void {
    for (const complete of this.#completions.splice(0)) complete(at);
  }

  /** Records the start of a single-record send. Returns the value ID to pass when it completes. */
  invokeSend(
    process: number,
    time: Micros,
    key: string,
    text: string,
    acks: number,
    recordKey?: string,
  ): number {
    const { ops } = this;
    const value = ops.valueId(key, text, recordKey);
    ops.send(process, Type.Invoke, time, value, UNKNOWN_OFFSET, acks);
    this.pending++;
    return value;
  }

  /** Records an acknowledgment. `offset` is -1 if the client does not know it. */
  acknowledgeSend(
    process: number,
    time: Micros,
    value: number,
    offset: number,
    acks: number,
  ): void {
    this.ops.send(process, Type.Ok, time, value, offset, acks);
    this.pending--;
    this.acknowledged++;
  }

  /** Records a failed send: `fail` if it definitely had no effect, and otherwise `info`. */
  endSend(
    process: number,
    type: "fail" | "info",
    time: Micros,
    value: number,
    details: { readonly acks: number; readonly error: string },
  ): void {
    this.ops.failedSend(process, type, time, value, details);
    this.pending--;
  }

  /** Counts the sends by outcome, and the records returned by successful polls. */
  counts(): { acknowledged: number; failed: number; indeterminate: number; polled: number } {
    const { ops } = this;
    const acknowledged = this.acknowledged + (this.notCounted?.acknowledged ?? 0);
    let failed = 0;
    let indeterminate = 0;
    let polled = 0;
    for (let position = 0; position < ops.length; position++) {
      const doing = ops.functionAt(position);
      const type = ops.typeAt(position);
      if (doing === FunctionCode.Send && type === Type.Fail) failed++;
      else if (doing === FunctionCode.Send && type === Type.Info) indeterminate++;
      else if (doing === FunctionCode.Poll && type === Type.Ok) {
        polled += (ops.rowEnd[position] as number) - ops.rowStart(position);
      }
    }
    return { acknowledged, failed, indeterminate, polled };
  }
}

function withNames(microOp: MicroOp, names: PolledNames): MicroOp {
  if (microOp.f === "send") return microOp;
  const records = microOp.records.flatMap((record) => {
    const value = names.nameOf(record.key, record.offset, record.value);
    return value === null ? [] : { ...record, value };
  });
  return { ...microOp, records };
}

/** Returns a name such as `orders-0`. */
export function partitionName(topic: string, partition: number): string {
  return `${topic}-${partition}`;
}

/** Caches partition names, because a newly built string also has to be hashed again. */
export class PartitionNames {
  readonly #topics = new Map<string, (string | undefined)[]>();

  of(topic: string, partition: number): string {
    const names = getOrCreate(this.#topics, topic, () => []);
    let name = names[partition];
    if (name === undefined) {
      name = partitionName(topic, partition);
      names[partition] = name;
    }
    return name;
  }
}
