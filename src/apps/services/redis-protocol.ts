/** RESP, the protocol of Redis, in its versions 2 and 3. Bytes are text with a unit for each. */

/** A short answer that is no data, such as `OK`. */
export class Status {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

/** An answer that clients take for an error; as an exception it is what a command fails with. */
export class RedisError extends Error {}

/** What version 3 has a form for: a table, a number with a fraction, members with their scores, news. */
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

export class News {
  readonly parts: readonly Reply[];
  constructor(parts: readonly Reply[]) {
    this.parts = parts;
  }
}

type Plain = string | number | null | Status | RedisError;

/** `null`: there is nothing. */
export type Reply = Plain | Table | Score | Ranking | News | readonly Reply[];

export const OK = new Status("OK");
/** The answer comes later. */
export const LATER = Symbol("later");

/** `version` of the protocol. */
export function written(reply: Reply, version: number): string {
  const isNew = version >= 3;
  const list = (mark: string, parts: readonly Reply[], count = parts.length) =>
    `${mark}${count}\r\n${parts.map((part) => written(part, version)).join("")}`;
  if (reply instanceof Table)
    return isNew ? list("%", reply.flat, reply.flat.length / 2) : list("*", reply.flat);
  if (reply instanceof News) return list(isNew ? ">" : "*", reply.parts);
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

/** Cuts what came into commands; null where the next one is not whole yet. */
export function commandOf(
  text: string,
): { readonly words: string[]; readonly rest: string } | null {
  const first = text.indexOf("\r\n");
  if (first < 0) return null;
  if (text[0] !== "*") {
    // As people type it.
    const words = text.slice(0, first).trim().split(/\s+/).filter(Boolean);
    return { words, rest: text.slice(first + 2) };
  }
  const count = Number(text.slice(1, first));
  const words: string[] = [];
  let at = first + 2;
  for (let i = 0; i < count; i++) {
    const end = text.indexOf("\r\n", at);
    if (end < 0) return null;
    const length = Number(text.slice(at + 1, end));
    if (text.length < end + 4 + length) return null;
    words.push(text.slice(end + 2, end + 2 + length));
    at = end + 4 + length;
  }
  return { words, rest: text.slice(at) };
}
