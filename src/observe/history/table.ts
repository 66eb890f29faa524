/**
 * A columnar history: a few growable typed arrays instead of an object per op.
 *
 * Trials record into it and checkers read from it. A list of ops from a file or test is converted
 * to the same columns. `Op` objects are created on demand. Rare fields (errors, assignments,
 * transactions that mix sends and polls) are stored outside the columns. See
 * checkers/indexed-history.ts for the analysis.
 */
import {
  type MicroOp,
  OP_FUNCTIONS,
  OP_TYPES,
  type Op,
  type OpFunction,
  type OpType,
  type PolledRecord,
} from "./history.ts";
import { grown, HistoryValues } from "./values.ts";

/** Type codes, which are indexes into OP_TYPES. */
export const Type = { Invoke: 0, Ok: 1, Fail: 2, Info: 3 } as const;
/** Function codes, which are indexes into OP_FUNCTIONS. */
export const FunctionCode = {
  Send: 0,
  Poll: 1,
  Txn: 2,
  Assign: 3,
  Subscribe: 4,
  Crash: 5,
  DeleteTopic: 7,
  CommitOffsets: 8,
  Process: 9,
  Position: 10,
} as const;

/** How an op's rows map to its micro-ops. */
const Shape = { None: 0, Sends: 1, OnePoll: 2, Mixed: 3 } as const;

/** Layout of `details`: acks in the lowest two bits, `final` in the next two, then one flag. */
const ACKS: readonly (number | undefined)[] = [undefined, 0, 1, -1];
const FINAL: readonly (boolean | undefined)[] = [undefined, false, true];
const HAS_EXTRAS = 16;

/** The fields that most ops lack. */
export type OpDetails = Omit<Op, "index" | "process" | "type" | "f" | "time" | "value">;

const RARE_FIELDS = [
  "keys",
  "seekToBeginning",
  "rebalanceLog",
  "error",
  "isolation",
  "group",
  "offsets",
  "count",
  "writtenAt",
  "endRequestedAt",
] as const satisfies readonly (keyof OpDetails)[];

interface Extras extends OpDetails {
  /** Set only for the mixed shape. */
  readonly value?: readonly MicroOp[];
}

const FIRST_OPS = 512;
const UNKNOWN_OFFSET = -1;

export class HistoryTable implements Iterable<Op> {
  /** The number of ops. The columns below have spare capacity. */
  length = 0;
  rows = 0;
  /** Index of the op's process in `processes`. */
  process = new Int32Array(FIRST_OPS);
  /** Virtual microseconds. */
  time = new Float64Array(FIRST_OPS);
  /** The rows of op `p` run from `rowEnd[p - 1]` up to, but not including, `rowEnd[p]`. */
  rowEnd = new Int32Array(FIRST_OPS);
  /** The ID of a sent value, or the complement (`~id`) of a polled one. */
  rowValue = new Int32Array(FIRST_OPS);
  /** -1 if unknown. */
  rowOffset = new Float64Array(FIRST_OPS);
  readonly processes: number[] = [];
  /** Indexes of the processes that poll with read_uncommitted. */
  readonly uncommitted = new Set<number>();
  readonly keys: string[] = [];
  readonly values = new HistoryValues();
  /** The key of each value's Kafka record, by value ID. */
  readonly recordKeys: (string | undefined)[] = [];
  /** The type in the lowest two bits, the function in the next four, and the shape in the next two. */
  #codes = new Uint8Array(FIRST_OPS);
  #details = new Uint8Array(FIRST_OPS);
  readonly #extras = new Map<number, Extras>();
  readonly #processIds = new Map<number, number>();
  readonly #keyIds = new Map<string, number>();
  /** The list that the table was built from, if any. Its ops are returned as they are. */
  #source: readonly Op[] | null = null;
  readonly #list: Op[] = [];
  /** By value ID, once there is a list. A value is in many ops, which then share its text. */
  #texts: Map<number, string> | null = null;

  static from(ops: readonly Op[]): HistoryTable {
    const table = new HistoryTable();
    for (const op of ops) table.record(op.process, op.type, op.f, op.time, op.value, op);
    table.#source = ops;
    return table;
  }

  // --- recording --------------------------------------------------------------------------------

  /** Records any op. Throws TypeError for an unknown function or type. */
  record(
    process: number,
    type: OpType,
    f: OpFunction,
    time: number,
    value: readonly MicroOp[],
    details: OpDetails,
  ): void {
    const code = OP_TYPES.indexOf(type) | (OP_FUNCTIONS.indexOf(f) << 2);
    if (code < 0) throw new TypeError(`unknown op: ${type} ${f}`);
    const shape = this.#addRows(value);
    const position = this.#begin(process, code | (shape << 6), time);
    this.#detail(position, details, shape === Shape.Mixed ? value : undefined);
  }

  /** Appends an op whose rows have already been added, and returns its position. */
  #begin(process: number, code: number, time: number): number {
    const position = this.length++;
    if (position === this.time.length) this.#growOps();
    this.process[position] = this.#processId(process);
    this.#codes[position] = code;
    this.time[position] = time;
    this.rowEnd[position] = this.rows;
    return position;
  }

  /** Records a send of one value, given by ID. `acks` is 0, 1 or -1, and `offset` is -1 if unknown. */
  send(
    process: number,
    type: number,
    time: number,
    value: number,
    offset: number,
    acks: number,
  ): void {
    this.#addRow(value, offset);
    const position = this.#begin(
      process,
      type | (FunctionCode.Send << 2) | (Shape.Sends << 6),
      time,
    );
    this.#details[position] = ACKS.indexOf(acks);
  }

  /** Records a failed or indeterminate send of one value. */
  failedSend(
    process: number,
    type: "fail" | "info",
    time: number,
    value: number,
    details: { readonly acks: number; readonly error: string },
  ): void {
    this.send(process, Type[type === "fail" ? "Fail" : "Info"], time, value, UNKNOWN_OFFSET, 0);
    this.describeLast(details);
  }

  /** Replaces the details of the last op. */
  describeLast(details: OpDetails): void {
    this.#detail(this.length - 1, details, undefined);
  }

  /** Records an op that has no micro-ops and no details. */
  plain(process: number, type: number, f: number, time: number): void {
    this.#begin(process, type | (f << 2), time);
  }

  /** Records a poll. Add its records with `addPolled` first, or none for an empty poll. */
  poll(process: number, type: number, time: number, final: boolean): void {
    const position = this.#begin(
      process,
      type | (FunctionCode.Poll << 2) | (Shape.OnePoll << 6),
      time,
    );
    this.#details[position] = final ? 2 << 2 : 1 << 2;
  }

  addPolled(key: number, value: string, offset: number): void {
    this.#addRow(~this.values.idOf(key, value), offset);
  }

  #addRow(value: number, offset: number): void {
    const row = this.rows++;
    if (row === this.rowValue.length) this.#growRows();
    this.rowValue[row] = value;
    this.rowOffset[row] = offset >= 0 ? offset : UNKNOWN_OFFSET;
  }

  /** Returns the ID of a value that is being sent. */
  valueId(key: string, text: string, recordKey: string | undefined): number {
    const id = this.values.idOf(this.keyId(key), text);
    if (recordKey === undefined) return id;
    // An array with long gaps would become a slow dictionary.
    while (this.recordKeys.length < id) this.recordKeys.push(undefined);
    this.recordKeys[id] = recordKey;
    return id;
  }

  /** Returns the key's ID, assigning one if necessary. */
  keyId(key: string): number {
    let id = this.#keyIds.get(key);
    if (id === undefined) {
      id = this.keys.length;
      this.#keyIds.set(key, id);
      this.keys.push(key);
    }
    return id;
  }

  #addRows(value: readonly MicroOp[]): number {
    let sends = 0;
    for (const microOp of value) {
      if (microOp.f === "send") {
        sends++;
        const id = this.valueId(microOp.key, microOp.value, microOp.recordKey);
        this.#addRow(id, microOp.offset ?? UNKNOWN_OFFSET);
        continue;
      }
      for (const record of microOp.records) {
        this.addPolled(this.keyId(record.key), record.value, record.offset ?? UNKNOWN_OFFSET);
      }
    }
    if (value.length === 0) return Shape.None;
    if (sends === value.length) return Shape.Sends;
    return sends === 0 && value.length === 1 ? Shape.OnePoll : Shape.Mixed;
  }

  #detail(position: number, details: OpDetails, value: readonly MicroOp[] | undefined): void {
    const { acks, final } = details;
    if (details.isolation !== undefined) this.uncommitted.add(this.process[position] as number);
    const acksCode = ACKS.indexOf(acks);
    let bits = Math.max(0, acksCode) | (Math.max(0, FINAL.indexOf(final)) << 2);
    let extras: Record<string, unknown> | undefined;
    for (const field of RARE_FIELDS) {
      if (details[field] !== undefined) (extras ??= {})[field] = details[field];
    }
    if (acksCode < 0) (extras ??= {})["acks"] = acks;
    if (value !== undefined) (extras ??= {})["value"] = value;
    if (extras !== undefined) {
      bits |= HAS_EXTRAS;
      this.#extras.set(position, extras);
    }
    this.#details[position] = bits;
  }

  #processId(process: number): number {
    let id = this.#processIds.get(process);
    if (id === undefined) {
      id = this.processes.length;
      this.#processIds.set(process, id);
      this.processes.push(process);
    }
    return id;
  }

  #growOps(): void {
    const length = this.time.length * 2;
    this.process = grown(this.process, new Int32Array(length));
    this.time = grown(this.time, new Float64Array(length));
    this.rowEnd = grown(this.rowEnd, new Int32Array(length));
    this.#codes = grown(this.#codes, new Uint8Array(length));
    this.#details = grown(this.#details, new Uint8Array(length));
  }

  #growRows(): void {
    const length = this.rowValue.length * 2;
    this.rowValue = grown(this.rowValue, new Int32Array(length));
    this.rowOffset = grown(this.rowOffset, new Float64Array(length));
  }

  // --- reading ----------------------------------------------------------------------------------

  /** Returns an index into OP_TYPES. */
  typeAt(position: number): number {
    return (this.#codes[position] as number) & 3;
  }

  /** Returns a `FunctionCode`, or 6 for `debug-topic-partitions`. */
  functionAt(position: number): number {
    return ((this.#codes[position] as number) >> 2) & 15;
  }

  acksAt(position: number): number | undefined {
    const code = (this.#details[position] as number) & 3;
    return code === 0 ? this.extrasAt(position)?.acks : ACKS[code];
  }

  /** True if the op belongs to the final reads. */
  isFinal(position: number): boolean {
    return FINAL[((this.#details[position] as number) >> 2) & 3] === true;
  }

  /** Returns the rare fields, such as errors and keys. Null for most ops. */
  extrasAt(position: number): OpDetails | null {
    if (((this.#details[position] as number) & HAS_EXTRAS) === 0) return null;
    return this.#extras.get(position) ?? null;
  }

  rowStart(position: number): number {
    return position === 0 ? 0 : (this.rowEnd[position - 1] as number);
  }

  /**
   * Returns the op's index, which equals its position unless the source list numbered it
   * differently.
   */
  indexAt(position: number): number {
    return this.#source === null ? position : (this.#source[position] as Op).index;
  }

  /** The op at a position. Throws RangeError when there is none. */
  at(position: number): Op {
    if (!(position >= 0 && position < this.length)) throw new RangeError(`no op at ${position}`);
    if (this.#source !== null) return this.#source[position] as Op;
    const extras = this.#extras.get(position);
    const bits = this.#details[position] as number;
    const acks = ACKS[bits & 3];
    const final = FINAL[(bits >> 2) & 3];
    const op: Op = {
      index: position,
      process: this.processes[this.process[position] as number] as number,
      type: OP_TYPES[this.typeAt(position)] as OpType,
      f: OP_FUNCTIONS[this.functionAt(position)] as OpFunction,
      time: this.time[position] as number,
      value: extras?.value ?? this.#microOps(position),
      ...(acks === undefined ? {} : { acks }),
      ...(final === undefined ? {} : { final }),
    };
    return extras === undefined ? op : { ...op, ...extras };
  }

  /** The ops of one instant. Unlike `list`, this makes no objects of the others. */
  opsAt(time: number): Op[] {
    const ops: Op[] = [];
    for (let position = 0; position < this.length; position++)
      if (this.time[position] === time) ops.push(this.at(position));
    return ops;
  }

  #microOps(position: number): MicroOp[] {
    const shape = (this.#codes[position] as number) >> 6;
    const from = this.rowStart(position);
    const to = this.rowEnd[position] as number;
    if (shape === Shape.OnePoll) {
      const records: PolledRecord[] = [];
      for (let row = from; row < to; row++) {
        const id = ~(this.rowValue[row] as number);
        records.push({ ...this.#named(id), offset: this.rowOffset[row] as number });
      }
      return [{ f: "poll", records }];
    }
    const sends: MicroOp[] = [];
    for (let row = from; row < to; row++) {
      const offset = this.rowOffset[row] as number;
      const known = offset === UNKNOWN_OFFSET ? null : offset;
      const id = this.rowValue[row] as number;
      const send = { f: "send", ...this.#named(id), offset: known } as const;
      const recordKey = this.recordKeys[id];
      sends.push(recordKey === undefined ? send : { ...send, recordKey });
    }
    return sends;
  }

  #named(id: number): { key: string; value: string } {
    const key = this.keys[this.values.keys[id] as number] as string;
    const value = this.#texts?.get(id) ?? this.values.textOf(id);
    this.#texts?.set(id, value);
    return { key, value };
  }

  *[Symbol.iterator](): IterableIterator<Op> {
    for (let position = 0; position < this.length; position++) yield this.at(position);
  }

  /** Returns all ops as objects, which are created on first use and cached. */
  list(): readonly Op[] {
    if (this.#source !== null) return this.#source;
    this.#texts ??= new Map();
    for (let position = this.#list.length; position < this.length; position++) {
      this.#list.push(this.at(position));
    }
    return this.#list;
  }
}
