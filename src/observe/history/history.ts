/**
 * A history is the list of operations (ops) that clients performed. This file defines it and its
 * NDJSON format.
 *
 * The vocabulary follows Jepsen's Kafka workload, so histories recorded from real clusters fit too.
 * A key is a topic partition ("orders-0"), and values are unique per key. Workloads produce
 * histories, checkers analyze them, and callers handle file I/O.
 */
import { shortValue } from "../../util/long-values.ts";

/** The order matters: HistoryTable stores each type as its index in this list. */
export const OP_TYPES = ["invoke", "ok", "fail", "info"] as const;
/** The kinds of operation in a history. */
export const OP_FUNCTIONS = [
  "send",
  "poll",
  "txn",
  "assign",
  "subscribe",
  "crash",
  "debug-topic-partitions",
  "delete-topic",
  "commit-offsets",
  "process",
  "position",
] as const;

/** `ok`: the op took effect. `fail`: it never will. `info`: the client cannot know. */
export type OpType = (typeof OP_TYPES)[number];

/**
 * `send` only sends, `poll` only polls, and `txn` mixes both. The others have no micro-ops.
 *
 * `process` is a group member's work on the records of its last poll. `position` says where a consumer is
 * after an empty poll, if that is not right after the last record that it processed. A stream
 * application's member records one after each poll in a transaction, whose records appear only at its end.
 */
export type OpFunction = (typeof OP_FUNCTIONS)[number];

/** A record in a poll of a history. Its `key` is the partition, such as `orders-0`. */
export interface PolledRecord {
  readonly key: string;
  readonly offset: number;
  readonly value: string;
}

/** The next offset to read in a partition. */
export interface NextOffset {
  readonly key: string;
  readonly offset: number;
}

/** One send or poll within an operation of a history. */
export type MicroOp =
  | {
      readonly f: "send";
      readonly key: string;
      readonly value: string;
      /** Null if the client does not know the offset: at invoke, with acks=0, or after a timeout. */
      readonly offset: number | null;
      /** The key of the Kafka record, if it has one. */
      readonly recordKey?: string;
    }
  | {
      readonly f: "poll";
      /** Empty at invoke. */
      readonly records: readonly PolledRecord[];
    };

/**
 * One entry in a history. As in Jepsen, each client operation appears twice: as an `invoke`, and
 * then as an `ok`, `fail` or `info`.
 */
export interface Op {
  /** Position in the history, strictly increasing. Findings refer to ops by this index. */
  readonly index: number;
  /** The logical client. A process has at most one op in flight. */
  readonly process: number;
  readonly type: OpType;
  readonly f: OpFunction;
  /** Virtual microseconds. */
  readonly time: number;
  readonly value: readonly MicroOp[];
  /**
   * For `assign` and `subscribe`, the complete new set of keys. For `delete-topic`, the deleted
   * partitions. A recreated topic with the same name has different keys.
   */
  readonly keys?: readonly string[];
  /** For `assign`: the consumer rewinds on purpose. */
  readonly seekToBeginning?: boolean;
  /** Keys that were reassigned while the op ran, one list per rebalance. */
  readonly rebalanceLog?: readonly (readonly string[])[];
  readonly error?: string;
  /** The producer's acks setting, if known: 0, 1 or -1 (all). */
  readonly acks?: number;
  /** True in the final phase, when everything is read back. */
  readonly final?: boolean;
  /** If set on any op, the whole process also polls uncommitted and aborted records. */
  readonly isolation?: "read_uncommitted";
  /** For `subscribe` and `commit-offsets`, the consumer group. */
  readonly group?: string;
  /** For `commit-offsets` and `position`, and for a `txn` that committed offsets. */
  readonly offsets?: readonly NextOffset[];
  /** For a `process` that did not complete, how many of the poll's records were processed. */
  readonly count?: number;
  /** For a `send` that completes with its transaction, when the leader acknowledged it. */
  readonly writtenAt?: number;
  /** For such a `send`, when the client asked to commit or abort, if it did. */
  readonly endRequestedAt?: number;
}

/** One step of a transaction that is recorded across several lines. */
export interface Step extends Op {
  readonly transaction: string;
  /** Set for steps that neither poll nor send. Their `f` is `txn`. */
  readonly control: "begin" | "commit" | "abort" | null;
}

/** Thrown for a malformed line in a history. It names the line, the field and the expected value. */
export class HistoryFormatError extends Error {
  readonly line: number;
  readonly field: string;
  readonly expected: string;

  constructor(place: { line: number; field: string; expected: string; found: unknown }) {
    const { line, field, expected, found } = place;
    super(`line ${line}, field ${field}: expected ${expected}, found ${show(found)}`);
    this.name = "HistoryFormatError";
    this.line = line;
    this.field = field;
    this.expected = expected;
  }
}

/**
 * Formats one op, without a trailing newline. The field order is fixed, so equal ops give equal
 * text. A long value is cut to its start and a digest.
 */
export function writeOp(op: Op): string {
  return JSON.stringify({
    index: op.index,
    process: op.process,
    type: op.type,
    f: op.f,
    time: op.time,
    value: op.value.map(orderedMicroOp),
    keys: op.keys,
    seekToBeginning: op.seekToBeginning,
    rebalanceLog: op.rebalanceLog,
    error: op.error,
    acks: op.acks,
    final: op.final,
    isolation: op.isolation,
    group: op.group,
    offsets: op.offsets,
    count: op.count,
    writtenAt: op.writtenAt,
    endRequestedAt: op.endRequestedAt,
  });
}

/**
 * Serializes a history as NDJSON, the format that `readHistory` and `trial check` read.
 *
 * @param history The ops, such as `result.history` from a trial.
 * @returns One JSON object per line, each ending in a newline.
 */
export function writeHistory(history: readonly Op[]): string {
  return history.map((op) => `${writeOp(op)}\n`).join("");
}

/** Parses one line, ignoring unknown fields. `line` is used only in error messages. */
export function readOp(content: string, line = 1): Op | Step {
  let parsed: unknown;
  try {
    parsed = JSON.parse(content);
  } catch {
    const expected = "one JSON object per line";
    throw new HistoryFormatError({ line, field: "(whole line)", expected, found: content });
  }
  return opFrom(parsed, line);
}

/** Validates parsed data as an op. Numeric keys and values are converted to strings. */
export function opFrom(parsed: unknown, line: number): Op | Step {
  if (isPlainOp(parsed)) return parsed;
  const op = new FieldReader(line, parsed, null, "");
  return op.has("transaction")
    ? stepFrom(op)
    : { ...fieldsOf(op), f: op.field("f").oneOf(OP_FUNCTIONS) };
}

const CONTROLS = ["begin", "commit", "abort"] as const;

function stepFrom(op: FieldReader): Op | Step {
  const word = op.field("f").oneOf([...OP_FUNCTIONS, ...CONTROLS]);
  const control = CONTROLS.find((one) => one === word) ?? null;
  const f = OP_FUNCTIONS.find((one) => one === word) ?? "txn";
  // A complete op may also name its transaction.
  if (control === null && f !== "send" && f !== "poll") return { ...fieldsOf(op), f };
  return { ...fieldsOf(op), f, transaction: op.field("transaction").plain(), control };
}

function fieldsOf(op: FieldReader): Omit<Op, "f"> {
  const optional = <Value>(name: string, read: (field: FieldReader) => Value) =>
    op.has(name) ? { [name]: read(op.field(name)) } : {};
  return {
    index: op.field("index").wholeNumber(),
    process: op.field("process").wholeNumber(),
    type: op.field("type").oneOf(OP_TYPES),
    time: op.field("time").wholeNumber(),
    value: op.has("value") ? op.field("value").list(readMicroOp) : [],
    ...optional("keys", (field) => field.list((key) => key.plain())),
    ...optional("seekToBeginning", (field) => field.truth()),
    ...optional("rebalanceLog", (field) => field.list((keys) => keys.list((key) => key.plain()))),
    ...optional("error", (field) => field.text()),
    ...optional("acks", (field) => field.oneOf([0, 1, -1])),
    ...optional("final", (field) => field.truth()),
    ...optional("isolation", (field) => field.oneOf(["read_uncommitted"] as const)),
    ...optional("group", (field) => field.plain()),
    ...optional("offsets", (field) => field.list(readNextOffset)),
    ...optional("count", (field) => field.wholeNumber()),
    ...optional("writtenAt", (field) => field.wholeNumber()),
    ...optional("endRequestedAt", (field) => field.wholeNumber()),
  };
}

const PLAIN_FIELDS: ReadonlySet<string> = new Set([
  "index",
  "process",
  "type",
  "f",
  "time",
  "value",
  "acks",
  "final",
]);

/**
 * Fast path: true if the parsed line is already a valid op of the common kind, with no fields to
 * add or remove. This halves the time to read a million ops. Everything else, including errors,
 * takes the slow path.
 */
function isPlainOp(parsed: unknown): parsed is Op {
  if (typeof parsed !== "object" || parsed === null) return false;
  const op = parsed as Record<string, unknown>;
  for (const name of Object.keys(op)) if (!PLAIN_FIELDS.has(name)) return false;
  const { index, process, type, f, time, value, acks, final } = op;
  return (
    isWhole(index) &&
    isWhole(process) &&
    isWhole(time) &&
    (OP_TYPES as readonly unknown[]).includes(type) &&
    (OP_FUNCTIONS as readonly unknown[]).includes(f) &&
    (acks === undefined || acks === 0 || acks === 1 || acks === -1) &&
    (final === undefined || typeof final === "boolean") &&
    Array.isArray(value) &&
    value.every(isPlainMicroOp)
  );
}

function isPlainMicroOp(microOp: unknown): boolean {
  if (typeof microOp !== "object" || microOp === null) return false;
  const { f, key, value, offset, records, recordKey = "" } = microOp as Record<string, unknown>;
  if (f === "poll") return Array.isArray(records) && records.every(isPlainRecord);
  if (f !== "send" || typeof key !== "string" || typeof value !== "string") return false;
  return typeof recordKey === "string" && (offset === null || isWhole(offset));
}

function isPlainRecord(record: unknown): boolean {
  if (typeof record !== "object" || record === null) return false;
  const { key, offset, value } = record as Record<string, unknown>;
  return typeof key === "string" && typeof value === "string" && isWhole(offset);
}

function isWhole(content: unknown): boolean {
  return typeof content === "number" && Number.isSafeInteger(content) && content >= 0;
}

function readMicroOp(field: FieldReader): MicroOp {
  const f = field.field("f").oneOf(["send", "poll"] as const);
  if (f === "poll") {
    const records = field.has("records") ? field.field("records").list(readPolledRecord) : [];
    return { f, records };
  }
  return {
    f,
    key: field.field("key").plain(),
    value: field.field("value").plain(),
    offset: field.has("offset") ? field.field("offset").wholeNumber("or null") : null,
    ...(field.has("recordKey") ? { recordKey: field.field("recordKey").plain() } : {}),
  };
}

function readNextOffset(field: FieldReader): NextOffset {
  return { key: field.field("key").plain(), offset: field.field("offset").wholeNumber() };
}

function readPolledRecord(field: FieldReader): PolledRecord {
  return {
    key: field.field("key").plain(),
    offset: field.field("offset").wholeNumber(),
    value: field.field("value").plain(),
  };
}

function orderedMicroOp(microOp: MicroOp): MicroOp {
  if (microOp.f === "send") {
    const { key, value, offset, recordKey } = microOp;
    return {
      f: "send",
      key,
      value: shortValue(value),
      offset,
      ...(recordKey === undefined ? {} : { recordKey }),
    };
  }
  const records = microOp.records.map(({ key, offset, value }) => ({
    key,
    offset,
    value: shortValue(value),
  }));
  return { f: "poll", records };
}

/**
 * A value within a line that knows its path, so that errors can name the field. The path is built
 * only on error, because histories have millions of fields.
 */
class FieldReader {
  readonly #line: number;
  readonly #parent: FieldReader | null;
  readonly #name: string | number;
  readonly #content: unknown;

  constructor(line: number, content: unknown, parent: FieldReader | null, name: string | number) {
    this.#line = line;
    this.#content = content;
    this.#parent = parent;
    this.#name = name;
  }

  /** True if the field is present. Null counts as absent, because many writers emit it for "none". */
  has(name: string): boolean {
    return (this.#object()[name] ?? null) !== null;
  }

  field(name: string): FieldReader {
    return new FieldReader(this.#line, this.#object()[name], this, name);
  }

  list<Item>(read: (item: FieldReader) => Item): Item[] {
    const content = this.#content;
    if (!Array.isArray(content)) return this.#reject("a list");
    return content.map((item: unknown, place) =>
      read(new FieldReader(this.#line, item, this, place)),
    );
  }

  text(): string {
    return typeof this.#content === "string" ? this.#content : this.#reject("a string");
  }

  /** Accepts a string or a number, and returns a string. */
  plain(): string {
    return typeof this.#content === "number" ? String(this.#content) : this.text();
  }

  truth(): boolean {
    return typeof this.#content === "boolean" ? this.#content : this.#reject("true or false");
  }

  wholeNumber(orElse = ""): number {
    const content = this.#content;
    if (typeof content === "number" && Number.isSafeInteger(content) && content >= 0) {
      return content;
    }
    return this.#reject(`a whole number >= 0 ${orElse}`.trim());
  }

  oneOf<Choice extends string | number>(choices: readonly Choice[]): Choice {
    const choice = choices.find((candidate) => candidate === this.#content);
    return choice ?? this.#reject(`one of ${choices.join(", ")}`);
  }

  #object(): Record<string, unknown> {
    const content = this.#content;
    if (typeof content !== "object" || content === null || Array.isArray(content)) {
      return this.#reject("an object");
    }
    return content as Record<string, unknown>;
  }

  #path(): string {
    const before = this.#parent === null ? "" : this.#parent.#path();
    if (typeof this.#name === "number") return `${before}[${this.#name}]`;
    return before === "" ? this.#name : `${before}.${this.#name}`;
  }

  #reject(expected: string): never {
    const field = this.#parent === null ? "(whole line)" : this.#path();
    throw new HistoryFormatError({ line: this.#line, field, expected, found: this.#content });
  }
}

function show(found: unknown): string {
  if (found === undefined) return "nothing";
  const text = JSON.stringify(found);
  return text.length <= 60 ? text : `${text.slice(0, 57)}...`;
}
