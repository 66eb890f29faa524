/**
 * Writes histories in Jepsen's format, so that Jepsen's checkers and plots can read them: one EDN
 * map per op, in the vocabulary of jepsen.tests.kafka.
 *
 * Times are in nanoseconds. Keys and values stay strings. A poll's records are grouped by key, each
 * as `[offset value]`.
 */
import { shortValue } from "../../util/long-values.ts";
import type { MicroOp, Op, OpFunction, PolledRecord } from "./history.ts";

const NANOS_PER_MICRO = 1000;
/** Jepsen's Kafka workload has no such ops, so they are left out. */
const NOT_IN_JEPSEN: readonly OpFunction[] = ["commit-offsets", "process", "position"];

/** Formats one op, without a trailing newline. */
export function writeEdnOp(op: Op): string {
  const fields = [
    `:index ${op.index}`,
    `:time ${op.time * NANOS_PER_MICRO}`,
    `:process ${op.process}`,
    `:type :${op.type}`,
    `:f :${op.f}`,
    `:value ${value(op)}`,
  ];
  if (op.seekToBeginning === true) fields.push(":seek-to-beginning? true");
  if (op.rebalanceLog !== undefined) {
    const entries = op.rebalanceLog.map((keys) => `{:keys ${vector(keys.map(text))}}`);
    fields.push(`:rebalance-log ${vector(entries)}`);
  }
  if (op.error !== undefined) fields.push(`:error ${text(op.error)}`);
  if (op.acks !== undefined) fields.push(`:acks ${op.acks}`);
  if (op.final === true) fields.push(":final? true");
  if (op.isolation !== undefined) fields.push(`:isolation :${op.isolation}`);
  return `{${fields.join(", ")}}`;
}

/**
 * Serializes a history as EDN, for Jepsen's checkers and plots.
 *
 * @param history The ops, such as `result.history` from a trial.
 * @returns One EDN map per line, each ending in a newline.
 */
export function writeEdnHistory(history: readonly Op[]): string {
  const known = history.filter(({ f }) => !NOT_IN_JEPSEN.includes(f));
  // Jepsen expects consecutive indexes.
  const ops =
    known.length === history.length ? known : known.map((op, index) => ({ ...op, index }));
  return ops.map((op) => `${writeEdnOp(op)}\n`).join("");
}

function value(op: Op): string {
  if (op.f === "assign" || op.f === "subscribe" || op.f === "delete-topic")
    return vector((op.keys ?? []).map(text));
  if (op.f === "crash" || op.f === "debug-topic-partitions") return "nil";
  return vector(op.value.map((microOp) => microOpText(microOp, op.type === "invoke")));
}

function microOpText(microOp: MicroOp, invoked: boolean): string {
  if (microOp.f === "poll") return invoked ? "[:poll]" : `[:poll ${polled(microOp.records)}]`;
  const { key, offset } = microOp;
  const sent = text(shortValue(microOp.value));
  const stored = invoked ? sent : `[${offset ?? "nil"} ${sent}]`;
  return `[:send ${text(key)} ${stored}]`;
}

function polled(records: readonly PolledRecord[]): string {
  const byKey = new Map<string, string[]>();
  for (const record of records) {
    const pair = `[${record.offset} ${text(shortValue(record.value))}]`;
    const pairs = byKey.get(record.key);
    if (pairs === undefined) byKey.set(record.key, [pair]);
    else pairs.push(pair);
  }
  return `{${[...byKey].map(([key, pairs]) => `${text(key)} ${vector(pairs)}`).join(" ")}}`;
}

function vector(items: readonly string[]): string {
  return `[${items.join(" ")}]`;
}

/** JSON string escapes are valid EDN for every character that a history contains. */
function text(content: string): string {
  return JSON.stringify(content);
}
