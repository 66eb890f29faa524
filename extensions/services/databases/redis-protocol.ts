/**
 * The Redis protocol, RESP2 and RESP3. Bytes are represented as strings with one code unit per
 * byte.
 */

/** A simple status reply such as `OK`. */
export class Status {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

/** An error reply. Commands throw it to fail. */
export class RedisError extends Error {}

/** Types with their own RESP3 encoding: maps, doubles, scored members and push messages. */
export class Table {
  readonly flat: readonly Reply[];
  constructor(flat: readonly Reply[]) {
    this.flat = flat;
  }
}

export class Score {
  readonly value: number;
  constructor(value: number) {
    this.value = value;
  }
}

export class Ranking {
  readonly members: readonly (readonly [string, number])[];
  constructor(members: Ranking["members"]) {
    this.members = members;
  }
}

export class Push {
  readonly parts: readonly Reply[];
  constructor(parts: readonly Reply[]) {
    this.parts = parts;
  }
}

type Plain = string | number | null | Status | RedisError;

/** A reply. `null` is the nil reply. */
export type Reply = Plain | Table | Score | Ranking | Push | readonly Reply[];

export const OK = new Status("OK");
/** Marks a deferred reply. */
export const LATER = Symbol("later");

/** Encodes a reply for the given protocol version. */
export function written(reply: Reply, version: number): string {
  const isNew = version >= 3;
  const list = (mark: string, parts: readonly Reply[], count = parts.length) =>
    `${mark}${count}\r\n${parts.map((part) => written(part, version)).join("")}`;
  if (reply instanceof Table)
    return isNew ? list("%", reply.flat, reply.flat.length / 2) : list("*", reply.flat);
  if (reply instanceof Push) return list(isNew ? ">" : "*", reply.parts);
  if (reply instanceof Score)
    return isNew ? `,${reply.value}\r\n` : written(String(reply.value), version);
  if (reply instanceof Ranking) {
    const pairs = reply.members.map(([member, score]) => [member, new Score(score)]);
    return list("*", isNew ? pairs : pairs.flat());
  }
  if (reply === null) return isNew ? "_\r\n" : "$-1\r\n";
  if (typeof reply === "number") return `:${reply}\r\n`;
  if (typeof reply === "string") return `$${reply.length}\r\n${reply}\r\n`;
  if (reply instanceof Status) return `+${reply.text}\r\n`;
  if (reply instanceof RedisError) return `-${reply.message}\r\n`;
  return list("*", reply);
}

/** Parses the next command from the input. Returns null if it is incomplete. */
export function commandOf(text: string): { readonly args: string[]; readonly rest: string } | null {
  const first = text.indexOf("\r\n");
  if (first < 0) return null;
  if (text[0] !== "*") {
    // Inline command.
    const args = text.slice(0, first).trim().split(/\s+/).filter(Boolean);
    return { args, rest: text.slice(first + 2) };
  }
  const count = Number(text.slice(1, first));
  const args: string[] = [];
  let at = first + 2;
  for (let i = 0; i < count; i++) {
    const end = text.indexOf("\r\n", at);
    if (end < 0) return null;
    const length = Number(text.slice(at + 1, end));
    if (text.length < end + 4 + length) return null;
    args.push(text.slice(end + 2, end + 2 + length));
    at = end + 4 + length;
  }
  return { args, rest: text.slice(at) };
}
