/** The parts of the Postgres wire protocol (version 3) that a trial needs. */
import { REJECTED } from "../host/neighbors/rejections.ts";

/** Special codes sent in place of the protocol version in the first message. */
export const SSL_REQUEST = 80_877_103;
export const GSS_REQUEST = 80_877_104;
export const CANCEL_REQUEST = 80_877_102;

/**
 * Session status: idle, in a transaction, in a failed transaction, or `busy` in the middle of an
 * exchange.
 */
export type Status = "I" | "T" | "E" | "busy";

/** Matches the command tag of a statement that changed rows. */
export const WRITE_TAG = /^(INSERT 0|UPDATE|DELETE|MERGE|COPY) [1-9]/;

const NO_ROWS_TAG = /^(INSERT 0|UPDATE|DELETE|MERGE) 0/;

/** Leaves out the statements whose tags show that they changed no row. */
export function withoutIdleWrites(
  statements: readonly string[],
  tags: readonly string[],
): readonly string[] {
  if (tags.every((tag) => NO_ROWS_TAG.test(tag))) return [];
  if (statements.length !== tags.length) return statements;
  return statements.filter((_, i) => !NO_ROWS_TAG.test(tags[i] as string));
}

/** Matches the tag of a statement that may have run a routine. Only the server knows whether it wrote. */
export const ROUTINE_TAG = /^(SELECT|CALL|DO)\b/;

/** A client message: a type byte followed by a length. */
export interface ClientMessage {
  readonly type: string;
  readonly bytes: Buffer;
}

/**
 * Message types that end an exchange: queries, and the end of an extended-query sequence or of a
 * copy.
 */
const ENDS = "QSHcfF";

/** Splits input into messages. Returns the messages of complete exchanges and the remaining bytes. */
export function exchangesOf(bytes: Buffer): {
  readonly messages: readonly ClientMessage[];
  readonly rest: Buffer;
} {
  const messages: ClientMessage[] = [];
  let [at, whole, count] = [0, 0, 0];
  while (bytes.length >= at + 5) {
    const end = at + 1 + bytes.readInt32BE(at + 1);
    if (bytes.length < end) break;
    const type = String.fromCharCode(bytes[at] as number);
    messages.push({ type, bytes: bytes.subarray(at, end) });
    at = end;
    if (ENDS.includes(type) || type === "X") [whole, count] = [at, messages.length];
  }
  return { messages: messages.slice(0, count), rest: bytes.subarray(whole) };
}

export function message(type: string, ...texts: readonly string[]): Buffer {
  const body = Buffer.from(texts.map((text) => `${text}\0`).join(""));
  const head = Buffer.alloc(5);
  head.write(type, "latin1");
  head.writeInt32BE(body.length + 4, 1);
  return Buffer.concat([head, body]);
}

export function startupOf(parameters: { readonly [name: string]: string }): Buffer {
  const texts = Object.entries(parameters).flat();
  const body = Buffer.from(`${texts.map((text) => `${text}\0`).join("")}\0`);
  const head = Buffer.alloc(8);
  head.writeInt32BE(body.length + 8, 0);
  head.writeInt32BE(196_608, 4);
  return Buffer.concat([head, body]);
}

/** Parses the parameters of a startup message. `body` excludes the first eight bytes. */
export function parametersOf(body: Buffer): { [name: string]: string } {
  const texts = body.toString().split("\0");
  const found: { [name: string]: string } = {};
  for (let i = 0; i + 1 < texts.length && texts[i] !== ""; i += 2) {
    found[texts[i] as string] = texts[i + 1] as string;
  }
  return found;
}

/** Offsets of statement and portal names, by message type. */
const NAMES: { readonly [type: string]: readonly number[] } = {
  P: [5],
  B: [5, -1],
  D: [6],
  C: [6],
  E: [5],
};

/** Prefixes nonempty prepared statement names, because all sessions share one backend. */
export function withOwnNames({ type, bytes }: ClientMessage, prefix: string): Buffer {
  const places = NAMES[type];
  if (places === undefined) return bytes;
  let [from, left] = [places[0] as number, places.length];
  const parts: Buffer[] = [bytes.subarray(0, from)];
  while (left-- > 0) {
    const end = bytes.indexOf(0, from);
    if (end > from) parts.push(Buffer.from(prefix));
    parts.push(bytes.subarray(from, end + 1));
    from = end + 1;
  }
  parts.push(bytes.subarray(from));
  const whole = Buffer.concat(parts);
  whole.writeInt32BE(whole.length - 1, 1);
  return whole;
}

/**
 * Returns the SQL that a message executes, or null. `prepared` maps the session's statement names
 * to SQL.
 */
export function sqlOf(
  { type, bytes }: ClientMessage,
  prepared: Map<string, string>,
): string | null {
  const [first = "", second = ""] = bytes.toString("utf8", 5).split("\0", 2);
  if (type === "P") prepared.set(first, second);
  if (type === "B") return prepared.get(second) ?? null;
  return type === "Q" ? first : null;
}

const UNKNOWN_NAME = "kafka_trial_rejected";

/** Replaces a Query or Bind with one that fails, so that the server itself aborts the transaction. */
export function failingRequest(type: string): Buffer {
  if (type === "Q") return message("Q", `select ${UNKNOWN_NAME}`);
  // The three counts of formats and parameters take six zero bytes.
  return message("B", "", UNKNOWN_NAME, "\0".repeat(5));
}

/** Turns the error for a `failingRequest` into an I/O error, and returns any other response as it is. */
export function asRejection(response: Buffer): Buffer {
  if (response.toString("latin1", 0, 1) !== "E" || !response.includes(UNKNOWN_NAME))
    return response;
  return message("E", "SERROR", "VERROR", "C58030", `M${REJECTED}`, "");
}

/** A parsed response: the session status and the commands that completed. */
export interface Answered {
  readonly status: Status;
  /** Command tags such as `INSERT 0 1`, in order. */
  readonly tags: readonly string[];
  /** The error message, or null. */
  readonly error: string | null;
  /** The response without notifications, which are routed to the listening sessions. */
  readonly bytes: Buffer;
  readonly notifications: readonly { readonly channel: string; readonly bytes: Buffer }[];
}

export function responseIn(bytes: Buffer): Answered {
  const tags: string[] = [];
  const notifications: { channel: string; bytes: Buffer }[] = [];
  const kept: Buffer[] = [];
  let status: Status = "busy";
  let error: string | null = null;
  for (let at = 0; at + 5 <= bytes.length; ) {
    const end = at + 1 + bytes.readInt32BE(at + 1);
    const type = String.fromCharCode(bytes[at] as number);
    const one = bytes.subarray(at, end);
    if (type === "C") tags.push(one.toString("latin1", 5, one.length - 1));
    if (type === "E")
      error =
        one
          .toString("utf8", 5)
          .split("\0")
          .find((field) => field[0] === "M")
          ?.slice(1) ?? "";
    if (type === "Z") status = String.fromCharCode(one[5] as number) as Status;
    if (type === "A") {
      const channel = one.toString("utf8", 9, one.indexOf(0, 9));
      notifications.push({ channel, bytes: one });
    } else kept.push(asRejection(one));
    at = end;
  }
  return {
    status,
    tags,
    error,
    notifications,
    bytes: notifications.length > 0 || error !== null ? Buffer.concat(kept) : bytes,
  };
}

/** Returns the values of a DataRow that are not null. */
export function valuesOf(row: Buffer): string[] {
  const values: string[] = [];
  for (let at = 7; at < row.length; at += 4 + Math.max(0, row.readInt32BE(at))) {
    const length = row.readInt32BE(at);
    if (length >= 0) values.push(row.toString("utf8", at + 4, at + 4 + length));
  }
  return values;
}

/** Returns the values of all DataRows in a server's response. */
export function allValuesOf(bytes: Buffer): string[] {
  const values: string[] = [];
  for (let at = 0; at + 5 <= bytes.length; at += 1 + bytes.readInt32BE(at + 1)) {
    const one = bytes.subarray(at, at + 1 + bytes.readInt32BE(at + 1));
    if (one.toString("latin1", 0, 1) === "D") values.push(...valuesOf(one));
  }
  return values;
}
