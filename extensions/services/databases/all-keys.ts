/** Reads every key of a Redis database, for the comparison with a twin. */
import type { Flow } from "../../../src/sim/index.ts";
import type { StoredKey } from "../host/neighbors/service-host.ts";
import { commandOf } from "./redis-protocol.ts";

/** Runs a command, and returns its reply in RESP2. */
type Request = (name: string, ...args: string[]) => Flow<string>;

/** By type: the command that reads a value, and its arguments after the key. */
const READERS: { readonly [type: string]: readonly string[] } = {
  string: ["MGET"],
  list: ["LRANGE", "0", "-1"],
  set: ["SMEMBERS"],
  hash: ["HGETALL"],
  zset: ["ZRANGE", "0", "-1", "WITHSCORES"],
};

const decoded = (bytes: string): string => Buffer.from(bytes, "latin1").toString();

function* read(key: string, request: Request): Flow<unknown> {
  const type = (yield* request("TYPE", key)).slice(1).trim();
  const [name, ...args] = READERS[type] ?? [];
  if (name === undefined) return null;
  const parts = commandOf(yield* request(name, key, ...args))?.args.map(decoded) ?? [];
  if (type === "string") return parts[0];
  if (type === "list" || type === "set") return parts;
  return Object.fromEntries(parts.flatMap((part, i) => (i % 2 ? [] : [[part, parts[i + 1]]])));
}

export function* allKeys(request: Request): Flow<StoredKey[]> {
  const keys: StoredKey[] = [];
  for (const key of commandOf(yield* request("KEYS", "*"))?.args.sort() ?? []) {
    const expires = (yield* request("PTTL", key)).trim() !== ":-1";
    keys.push({ key: decoded(key), expires, value: yield* read(key, request) });
  }
  return keys;
}
