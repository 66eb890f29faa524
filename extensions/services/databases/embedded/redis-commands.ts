/** Redis commands for keys, strings, hashes, lists and sets. */
import { OK, RedisError, type Reply, Status, Table } from "../redis-protocol.ts";
import { Unsupported } from "./redis-signatures.ts";
import { SORTED_SETS } from "./redis-sorted-sets.ts";
import type { Store } from "./redis-store.ts";
import { STREAMS } from "./redis-streams.ts";

export type Command = (store: Store, ...args: string[]) => Reply;

const ok = (_done: unknown): Reply => OK;

export function integer(text: string | undefined): number {
  if (/^(0|-?[1-9]\d*)$/.test(text ?? "")) return exact(Number(text));
  throw new RedisError("ERR value is not an integer or out of range");
}

function exact(value: number): number {
  if (Number.isSafeInteger(value)) return value;
  throw new Unsupported("cannot compute with integers above 2^53");
}

/** Compiles a KEYS pattern with `*` and `?`. */
export function matcher(pattern: string): RegExp {
  if (/[[\\]/.test(pattern)) throw new Unsupported(`does not implement the pattern ${pattern}`);
  const text = pattern
    .replace(/[.+^${}()|\\]/g, "\\$&")
    .replaceAll("*", "[^]*")
    .replaceAll("?", "[^]");
  return new RegExp(`^${text}$`);
}

/** Returns the inclusive range `from` to `to`. Negative indexes count from the end. */
export function part<T>(list: readonly T[], from: string, to: string): T[] {
  const place = (text: string) => {
    const number = integer(text);
    return number < 0 ? Math.max(0, list.length + number) : number;
  };
  const end = integer(to) < 0 ? list.length + integer(to) + 1 : integer(to) + 1;
  return list.slice(place(from), Math.max(0, end));
}

const TIMES: { readonly [word: string]: (value: number, now: number) => number } = {
  EX: (value, now) => now + value * 1000,
  PX: (value, now) => now + value,
  EXAT: (value) => value * 1000,
  PXAT: (value) => value,
};

const set: Command = (store, key = "", value = "", ...options) => {
  const args = options.map((word) => word.toUpperCase());
  const before = args.includes("GET") ? (store.string(key) ?? null) : null;
  const place = args.findIndex((word) => word in TIMES);
  const time = args[place];
  let expires = args.includes("KEEPTTL") ? store.expires(key) : null;
  if (time !== undefined)
    expires = (TIMES[time] as (typeof TIMES)[string])(integer(options[place + 1]), store.now);
  const isWanted =
    !(args.includes("NX") && store.has(key)) && !(args.includes("XX") && !store.has(key));
  if (isWanted) store.put(key, value, expires);
  if (args.includes("GET")) return before;
  return isWanted ? OK : null;
};

const add = (store: Store, key: string, by: number): number => {
  const value = exact(integer(store.string(key) ?? "0") + by);
  store.put(key, String(value));
  return value;
};

const expire =
  (scale: number, isTime: boolean): Command =>
  (store, key = "", value, condition) => {
    const at = integer(value) * scale + (isTime ? 0 : store.now);
    const before = store.expires(key);
    const rule = condition?.toUpperCase();
    if (rule === "NX" && before !== null) return 0;
    if (rule === "XX" && before === null) return 0;
    if (rule === "GT" && (before === null || at <= before)) return 0;
    if (rule === "LT" && before !== null && at >= before) return 0;
    return store.expireAt(key, at) ? 1 : 0;
  };

const left =
  (scale: number): Command =>
  (store, key = "") => {
    if (!store.has(key)) return -2;
    const expires = store.expires(key);
    return expires === null ? -1 : Math.round((expires - store.now) / scale);
  };

const KEYS: { readonly [name: string]: Command } = {
  DEL: (store, ...keys) => keys.filter((key) => store.delete(key)).length,
  EXISTS: (store, ...keys) => keys.filter((key) => store.has(key)).length,
  TYPE: (store, key = "") => new Status(store.kindOf(key)),
  KEYS: (store, pattern = "*") => store.keys().filter((key) => matcher(pattern).test(key)),
  SCAN(store, _cursor, ...options) {
    const place = options.findIndex((word) => word.toUpperCase() === "MATCH");
    const pattern = matcher(place < 0 ? "*" : (options[place + 1] ?? "*"));
    return ["0", store.keys().filter((key) => pattern.test(key))];
  },
  DBSIZE: (store) => store.keys().length,
  FLUSHDB: (store) => ok(store.clear()),
  RENAME(store, from = "", to = "") {
    const kind = store.kindOf(from);
    if (kind === "none") throw new RedisError("ERR no such key");
    if (from === to) return OK;
    const read = {
      string: store.string,
      list: store.list,
      hash: store.hash,
      set: store.set,
      zset: store.sorted,
      stream: store.stream,
    };
    store.put(to, read[kind](from) as string, store.expires(from));
    store.delete(from);
    return OK;
  },
  EXPIRE: expire(1000, false),
  PEXPIRE: expire(1, false),
  EXPIREAT: expire(1000, true),
  PEXPIREAT: expire(1, true),
  TTL: left(1000),
  PTTL: left(1),
  PERSIST: (store, key = "") => (store.expires(key) !== null && store.expireAt(key, null) ? 1 : 0),
};

const TEXTS: { readonly [name: string]: Command } = {
  GET: (store, key = "") => store.string(key) ?? null,
  SET: set,
  SETNX: (store, key = "", value = "") => (set(store, key, value, "NX") === OK ? 1 : 0),
  SETEX: (store, key = "", seconds = "", value = "") => set(store, key, value, "EX", seconds),
  PSETEX: (store, key = "", millis = "", value = "") => set(store, key, value, "PX", millis),
  GETSET: (store, key = "", value = "") => set(store, key, value, "GET"),
  GETDEL(store, key = "") {
    const value = store.string(key) ?? null;
    store.delete(key);
    return value;
  },
  GETEX(store, key = "", time = "", value = "") {
    const known = TIMES[time.toUpperCase()];
    if (known !== undefined) store.expireAt(key, known(integer(value), store.now));
    else if (time !== "") store.expireAt(key, null);
    return store.string(key) ?? null;
  },
  MGET: (store, ...keys) =>
    keys.map((key) => (store.kindOf(key) === "string" ? (store.string(key) ?? null) : null)),
  MSET(store, ...args) {
    for (let i = 0; i + 1 < args.length; i += 2)
      store.put(args[i] as string, args[i + 1] as string, null);
    return OK;
  },
  INCR: (store, key = "") => add(store, key, 1),
  DECR: (store, key = "") => add(store, key, -1),
  INCRBY: (store, key = "", by) => add(store, key, integer(by)),
  DECRBY: (store, key = "", by) => add(store, key, -integer(by)),
  INCRBYFLOAT(store, key = "", by = "0") {
    const value = String(Number(store.string(key) ?? 0) + Number(by));
    // Redis computes with more digits, which shows only where a double has to round.
    if (!/^-?\d{1,10}(\.\d{1,5})?$/.test(value))
      throw new Unsupported("rounds INCRBYFLOAT differently");
    store.put(key, value);
    return value;
  },
  APPEND(store, key = "", more = "") {
    const value = (store.string(key) ?? "") + more;
    store.put(key, value);
    return value.length;
  },
  STRLEN: (store, key = "") => (store.string(key) ?? "").length,
};

const HASHES: { readonly [name: string]: Command } = {
  HSET(store, key = "", ...args) {
    const hash = store.hash(key);
    const before = hash.size;
    for (let i = 0; i + 1 < args.length; i += 2) hash.set(args[i] as string, args[i + 1] as string);
    store.put(key, hash);
    return hash.size - before;
  },
  HMSET: (store, ...args) => ok(HASHES["HSET"]?.(store, ...args)),
  HSETNX: (store, key = "", field = "", value = "") =>
    store.hash(key).has(field) ? 0 : (HASHES["HSET"]?.(store, key, field, value) ?? 0),
  HGET: (store, key = "", field = "") => store.hash(key).get(field) ?? null,
  HMGET: (store, key = "", ...fields) => fields.map((field) => store.hash(key).get(field) ?? null),
  HGETALL: (store, key = "") => new Table([...store.hash(key)].flat()),
  HDEL(store, key = "", ...fields) {
    const hash = store.hash(key);
    const gone = fields.filter((field) => hash.delete(field)).length;
    if (gone > 0) store.put(key, hash);
    return gone;
  },
  HEXISTS: (store, key = "", field = "") => (store.hash(key).has(field) ? 1 : 0),
  HLEN: (store, key = "") => store.hash(key).size,
  HKEYS: (store, key = "") => [...store.hash(key).keys()],
  HVALS: (store, key = "") => [...store.hash(key).values()],
  HINCRBY(store, key = "", field = "", by = "") {
    const hash = store.hash(key);
    const value = exact(integer(hash.get(field) ?? "0") + integer(by));
    store.put(key, hash.set(field, String(value)));
    return value;
  },
};

/** Pops one element from an end of a list, or several if a count is given. */
const pop =
  (end: "shift" | "pop"): Command =>
  (store, key = "", count) => {
    const list = store.list(key);
    if (list.length === 0) return null;
    const taken: string[] = [];
    for (let i = count === undefined ? 1 : integer(count); i > 0 && list.length > 0; i--) {
      taken.push(list[end]() as string);
    }
    store.put(key, list);
    return count === undefined ? (taken[0] as string) : taken;
  };

const push =
  (end: "unshift" | "push", onlyThere = false): Command =>
  (store, key = "", ...values) => {
    const list = store.list(key);
    if (onlyThere && list.length === 0) return 0;
    for (const value of values) list[end](value);
    store.put(key, list);
    return list.length;
  };

const move: Command = (store, from = "", to = "", whence = "RIGHT", where = "LEFT") => {
  // This throws before anything is removed if the destination is not a list.
  if (store.has(from)) store.list(to);
  const value = pop(whence.toUpperCase() === "LEFT" ? "shift" : "pop")(store, from);
  if (typeof value === "string")
    push(where.toUpperCase() === "LEFT" ? "unshift" : "push")(store, to, value);
  return value;
};

const LISTS: { readonly [name: string]: Command } = {
  LPUSH: push("unshift"),
  RPUSH: push("push"),
  LPUSHX: push("unshift", true),
  RPUSHX: push("push", true),
  LPOP: pop("shift"),
  RPOP: pop("pop"),
  LLEN: (store, key = "") => store.list(key).length,
  LRANGE: (store, key = "", from = "0", to = "-1") => part(store.list(key), from, to),
  LINDEX: (store, key = "", place) => store.list(key).at(integer(place)) ?? null,
  LPOS(store, key = "", value = "") {
    const place = store.list(key).indexOf(value);
    return place < 0 ? null : place;
  },
  LSET(store, key = "", place = "", value = "") {
    const list = store.list(key);
    const at = integer(place) < 0 ? list.length + integer(place) : integer(place);
    if (list[at] === undefined) throw new RedisError("ERR index out of range");
    list[at] = value;
    store.put(key, list);
    return OK;
  },
  LREM(store, key = "", count = "0", value = "") {
    const list = store.list(key);
    const most = integer(count) === 0 ? list.length : Math.abs(integer(count));
    let gone = 0;
    const keeps = (one: string) => one !== value || gone++ >= most;
    const order =
      integer(count) < 0 ? list.toReversed().filter(keeps).toReversed() : list.filter(keeps);
    if (order.length < list.length) store.put(key, order);
    return list.length - order.length;
  },
  LTRIM: (store, key = "", from = "0", to = "-1") =>
    ok(store.put(key, part(store.list(key), from, to))),
  RPOPLPUSH: (store, from = "", to = "") => move(store, from, to),
  LMOVE: move,
};

/** Builds a command that intersects or subtracts sets. */
const combined =
  (keep: (member: string, others: readonly ReadonlySet<string>[]) => boolean): Command =>
  (store, first = "", ...keys) => {
    const others = keys.map((key) => store.set(key));
    return [...store.set(first)].filter((member) => keep(member, others));
  };

const SETS: { readonly [name: string]: Command } = {
  SADD(store, key = "", ...members) {
    const set = store.set(key);
    const before = set.size;
    for (const member of members) set.add(member);
    if (set.size > before) store.put(key, set);
    return set.size - before;
  },
  SREM(store, key = "", ...members) {
    const set = store.set(key);
    const gone = members.filter((member) => set.delete(member)).length;
    if (gone > 0) store.put(key, set);
    return gone;
  },
  SMEMBERS: (store, key = "") => [...store.set(key)],
  SISMEMBER: (store, key = "", member = "") => (store.set(key).has(member) ? 1 : 0),
  SMISMEMBER: (store, key = "", ...members) =>
    members.map((one) => (store.set(key).has(one) ? 1 : 0)),
  SCARD: (store, key = "") => store.set(key).size,
  SRANDMEMBER(store, key = "") {
    const members = [...store.set(key)];
    return members.length === 0 ? null : store.random().pick(members);
  },
  SPOP(store, key = "") {
    const member = SETS["SRANDMEMBER"]?.(store, key) ?? null;
    if (typeof member === "string") SETS["SREM"]?.(store, key, member);
    return member;
  },
  SINTER: combined((member, others) => others.every((set) => set.has(member))),
  SDIFF: combined((member, others) => !others.some((set) => set.has(member))),
  SUNION: (store, ...keys) => [...new Set(keys.flatMap((key) => [...store.set(key)]))],
};

export const COMMANDS: { readonly [name: string]: Command } = {
  ...KEYS,
  UNLINK: KEYS["DEL"] as Command,
  ...TEXTS,
  ...HASHES,
  ...LISTS,
  ...SETS,
  ...SORTED_SETS,
  ...STREAMS,
};
