/**
 * Reads histories written by Jepsen: one EDN map per op, or a vector of them, in the vocabulary of
 * jepsen.tests.kafka. The record tag is optional. Nemesis ops are skipped.
 */
import { type EDNVal, parseEDNString } from "edn-data";
import { HistoryFormatError, type Op, opFrom } from "./history.ts";
import { joined } from "./reader.ts";

const NANOS_PER_MICRO = 1000;

type Fields = { readonly [field: string]: unknown };

/** Returns the client ops in one line, usually just one. Throws HistoryFormatError. */
export function readEdnLine(text: string, line: number): Op[] {
  // The parser stops after one value, so wrap the line in a vector to read them all.
  const parsed = parse(`[${text}\n]`, line, text);
  if (!Array.isArray(parsed)) throw notAnOp(line, text);
  return opsOf(parsed, line);
}

function opsOf(values: readonly unknown[], line: number): Op[] {
  return values.flatMap((one) => {
    const fields = untagged(one);
    if (!isFields(fields)) throw notAnOp(line, fields);
    return ednOp(fields, line) ?? [];
  });
}

/** Reads a whole history from a single vector or list. */
export function readEdnList(text: string): Op[] {
  const parsed = parse(text, 1);
  if (!Array.isArray(parsed)) throw notAnOp(1, parsed);
  const ops = opsOf(parsed, 1);
  return ops.some((op) => "transaction" in op) ? joined(ops) : ops;
}

function parse(text: string, line: number, written = text): unknown {
  try {
    const options = {
      mapAs: "object",
      keywordAs: "string",
      listAs: "array",
      setAs: "array",
    } as const;
    return parseEDNString(text, options) as EDNVal;
  } catch {
    throw notAnOp(line, written);
  }
}

function notAnOp(line: number, found: unknown): HistoryFormatError {
  return new HistoryFormatError({
    line,
    field: "(whole line)",
    expected: "an EDN map such as {:index 0, :process 0, :type :invoke, :f :send, ...}",
    found,
  });
}

/** `#jepsen.history.Op{...}` is a map with a tag. */
function untagged(value: unknown): unknown {
  return isFields(value) && "tag" in value && "val" in value ? value["val"] : value;
}

function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** The functions whose value holds records. Other values hold keys or debugging output. */
const WITH_RECORDS: readonly string[] = ["send", "poll", "txn"];

function ednOp(fields: Fields, line: number): Op | null {
  const { index, process, type, f, value, error } = fields;
  if (typeof process !== "number") return null;
  const time = fields["time"];
  const ofKeys = f === "assign" || f === "subscribe" || f === "delete-topic";
  const log = fields["rebalance-log"];
  const op = {
    index,
    process,
    type,
    f,
    time: typeof time === "number" ? Math.floor(time / NANOS_PER_MICRO) : time,
    value: WITH_RECORDS.includes(String(f)) && Array.isArray(value) ? value.map(microOp) : [],
    ...(ofKeys ? { keys: value ?? [] } : {}),
    ...(fields["seek-to-beginning?"] === true ? { seekToBeginning: true } : {}),
    ...(Array.isArray(log)
      ? { rebalanceLog: log.map((one) => (one as Fields)["keys"] ?? []) }
      : {}),
    ...((error ?? null) === null ? {} : { error: JSON.stringify(error) }),
    ...(fields["acks"] === undefined ? {} : { acks: fields["acks"] }),
    ...(fields["final?"] === true ? { final: true } : {}),
    ...(fields["transaction"] === undefined ? {} : { transaction: fields["transaction"] }),
    ...(fields["isolation"] === undefined ? {} : { isolation: fields["isolation"] }),
  };
  return opFrom(op, line);
}

/** `[:send k v]`, `[:send k [offset v]]`, `[:poll]`, `[:poll {k [[offset v] ...]}]`. */
function microOp(written: unknown): unknown {
  if (!Array.isArray(written)) return written;
  const [f, key, sent] = written as readonly unknown[];
  if (f === "send") {
    const [offset, value] = Array.isArray(sent) ? sent : [null, sent];
    return { f, key, value, offset: offset ?? null };
  }
  const polled = isFields(key) ? Object.entries(key) : [];
  const records = polled.flatMap(([partition, pairs]) =>
    (pairs as readonly (readonly [unknown, unknown])[]).map(([offset, value]) => ({
      key: partition,
      offset,
      value,
    })),
  );
  return { f, records };
}
