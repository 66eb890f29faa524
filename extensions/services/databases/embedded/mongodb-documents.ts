/**
 * BSON encoding. Documents are stored as plain data, with ObjectIds and similar types as comparable
 * strings.
 */
import type * as Bson from "bson";
import type * as Mingo from "mingo";
import { ofProject } from "./packages.ts";

export type Value = unknown;
export type Document = { [name: string]: Value };

interface Engines {
  readonly bson: typeof Bson;
  readonly mingo: typeof Mingo;
}

let engines: Engines | null = null;

export function mongoEngines(): Engines {
  engines ??= { bson: packageOf("bson") as typeof Bson, mingo: packageOf("mingo") as typeof Mingo };
  return engines;
}

const PACKAGES = ["mingo@7.2.7", "bson@7"];

function packageOf(name: string): unknown {
  return ofProject("mongodb", PACKAGES, (require) => require(name));
}

/** String prefixes that mark an ObjectId (in hex) and other BSON-only types. */
const ID = "\u0000id:";
const OTHER = "\u0000bson:";

interface Typed {
  readonly _bsontype?: string;
  toHexString?(): string;
}

function isNested(value: Value): value is object {
  return (
    typeof value === "object" &&
    value !== null &&
    !(value instanceof Date || value instanceof RegExp)
  );
}

/** Substitutes `$$NOW` and `$currentDate` in a command, because mingo would read the real clock. */
export function dated(value: Value, now: Date): Value {
  if (value === "$$NOW") return now;
  if (!isNested(value)) return value;
  if (Array.isArray(value)) return value.map((one) => dated(one, now));
  const { $currentDate: fields, ...rest } = Object.fromEntries(
    Object.entries(value).map(([name, one]) => [name, dated(one, now)]),
  );
  if (!isNested(fields)) return rest;
  const dates = Object.fromEntries(Object.keys(fields).map((name) => [name, now]));
  return { ...rest, $set: { ...(rest["$set"] as Document), ...dates } };
}

export function plain(value: Value): Value {
  if (!isNested(value)) return value;
  if (Array.isArray(value)) return value.map(plain);
  const { _bsontype: type } = value as Typed;
  if (type === "ObjectId") return ID + (value as Required<Typed>).toHexString();
  if (type !== undefined) {
    const { EJSON } = mongoEngines().bson;
    return OTHER + EJSON.stringify(value, { relaxed: false });
  }
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, plain(one)]));
}

export function typed(value: Value): Value {
  if (typeof value === "string") {
    const { ObjectId, EJSON } = mongoEngines().bson;
    if (value.startsWith(ID)) return new ObjectId(value.slice(ID.length));
    return value.startsWith(OTHER)
      ? EJSON.parse(value.slice(OTHER.length), { relaxed: false })
      : value;
  }
  if (!isNested(value)) return value;
  if (Array.isArray(value)) return value.map(typed);
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, typed(one)]));
}

/** Generates an ObjectId. */
export function newId(digits: (count: number) => string): string {
  return ID + digits(24);
}

const MESSAGE = 2013;
const QUERY = 2004;
const REPLY = 1;
/** Flag on a request that expects no response. */
const MORE_TO_COME = 2;

/** A decoded request: the command with its documents, and an encoder for the response. */
export interface Request {
  readonly command: Document;
  /** Decodes the command again, keeping its numbers as BSON values. */
  withNumberTypes(): Document;
  /** Null if the request expects no response. */
  readonly answer: ((reply: Document) => Buffer) | null;
}

/** Decodes a request. Throws on opcodes that current drivers do not send. */
export function requestOf(bytes: Buffer): Request {
  const { bson } = mongoEngines();
  const id = bytes.readInt32LE(4);
  const code = bytes.readInt32LE(12);
  const head = (operation: number, body: Buffer) => {
    const own = Buffer.alloc(16);
    const words = [body.length + 16, id, id, operation];
    for (const [i, word] of words.entries()) own.writeInt32LE(word, i * 4);
    return Buffer.concat([own, body]);
  };
  const encoded = (reply: Document) => Buffer.from(bson.serialize(typed(reply) as Document));
  if (code === QUERY) {
    const from = bytes.indexOf(0, 20) + 9;
    const command = plain(bson.deserialize(bytes.subarray(from))) as Document;
    const fields = Buffer.alloc(20);
    fields.writeInt32LE(1, 16);
    const response = (reply: Document) => head(REPLY, Buffer.concat([fields, encoded(reply)]));
    return { command, withNumberTypes: () => command, answer: response };
  }
  if (code !== MESSAGE) throw new Error(`MongoDB opcode ${code} is not supported in a trial`);
  const response = (reply: Document) =>
    head(MESSAGE, Buffer.concat([Buffer.alloc(5), encoded(reply)]));
  return {
    command: plain(commandIn(bytes, true)) as Document,
    withNumberTypes: () => commandIn(bytes, false),
    answer: bytes.readInt32LE(16) & MORE_TO_COME ? null : response,
  };
}

/** Merges the sections of an OP_MSG. `promoteValues` turns BSON numbers into JavaScript numbers. */
function commandIn(bytes: Buffer, promoteValues: boolean): Document {
  const documentAt = (at: number) =>
    mongoEngines().bson.deserialize(bytes.subarray(at, at + bytes.readInt32LE(at)), {
      promoteValues,
    });
  const command: Document = {};
  for (let at = 20; at < bytes.length; ) {
    const kind = bytes[at++];
    const end = at + bytes.readInt32LE(at);
    if (kind === 0) Object.assign(command, documentAt(at));
    else {
      const nameEnd = bytes.indexOf(0, at + 4);
      const list: Document[] = [];
      for (let from = nameEnd + 1; from < end; from += bytes.readInt32LE(from))
        list.push(documentAt(from));
      command[bytes.toString("utf8", at + 4, nameEnd)] = list;
    }
    at = end;
  }
  return command;
}
