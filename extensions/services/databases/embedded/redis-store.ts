/** The Redis keyspace: values and expiration times. */
import type { RandomStream } from "../../../../src/sim/index.ts";
import { RedisError } from "../redis-protocol.ts";

export type Value = string | string[] | Map<string, string> | Set<string> | SortedSet | Stream;

export class Stream {
  entries: { readonly id: bigint; readonly fields: readonly string[] }[] = [];
  /** The highest ID ever added. */
  last = 0n;
}

/** Maps members to scores. */
export class SortedSet extends Map<string, number> {
  /** Sorted by ascending score, then by member. */
  ranked(): [member: string, score: number][] {
    return [...this].sort(([a, x], [b, y]) => x - y || (a < b ? -1 : 1));
  }
}

const KINDS = {
  string: (value: Value): value is string => typeof value === "string",
  list: (value: Value): value is string[] => Array.isArray(value),
  hash: (value: Value): value is Map<string, string> =>
    value instanceof Map && !(value instanceof SortedSet),
  set: (value: Value): value is Set<string> => value instanceof Set,
  zset: (value: Value): value is SortedSet => value instanceof SortedSet,
  stream: (value: Value): value is Stream => value instanceof Stream,
} as const;

export type Kind = keyof typeof KINDS;

interface Entry {
  readonly value: Value;
  /** Expiration time in milliseconds, or null for none. */
  expires: number | null;
}

export class Store {
  readonly #entries = new Map<string, Entry>();
  readonly #now: () => number;
  readonly random: () => RandomStream;
  /** The number of changes to each key that has ever been watched. */
  readonly #changes = new Map<string, number>();

  constructor(now: () => number, random: () => RandomStream) {
    this.#now = now;
    this.random = random;
  }

  get now(): number {
    return this.#now();
  }

  #entry(key: string): Entry | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined || entry.expires === null || entry.expires > this.#now()) return entry;
    this.#entries.delete(key);
    this.#touch(key);
    return undefined;
  }

  /** Throws if the key holds another type. */
  #as<T extends Value>(kind: Kind, key: string): T | undefined {
    const value = this.#entry(key)?.value;
    if (value === undefined || KINDS[kind](value)) return value as T | undefined;
    throw new RedisError("WRONGTYPE Operation against a key holding the wrong kind of value");
  }

  string = (key: string) => this.#as<string>("string", key);
  list = (key: string) => this.#as<string[]>("list", key) ?? [];
  hash = (key: string) => this.#as<Map<string, string>>("hash", key) ?? new Map<string, string>();
  set = (key: string) => this.#as<Set<string>>("set", key) ?? new Set<string>();
  sorted = (key: string) => this.#as<SortedSet>("zset", key) ?? new SortedSet();
  stream = (key: string) => this.#as<Stream>("stream", key) ?? new Stream();

  kindOf(key: string): Kind | "none" {
    const value = this.#entry(key)?.value;
    if (value === undefined) return "none";
    return (Object.keys(KINDS) as Kind[]).find((kind) => KINDS[kind](value)) as Kind;
  }

  has(key: string): boolean {
    return this.#entry(key) !== undefined;
  }

  /**
   * Stores a value, or deletes the key if the collection is empty. Keeps the expiration time by
   * default.
   */
  put(key: string, value: Value, expires: number | null = this.#entry(key)?.expires ?? null): void {
    const size =
      typeof value === "string" || value instanceof Stream
        ? 1
        : "size" in value
          ? value.size
          : value.length;
    if (size === 0) this.delete(key);
    else {
      this.#entries.set(key, { value, expires });
      this.#touch(key);
    }
  }

  delete(key: string): boolean {
    const was = this.has(key);
    if (was) this.#touch(key);
    this.#entries.delete(key);
    return was;
  }

  expires(key: string): number | null {
    return this.#entry(key)?.expires ?? null;
  }

  expireAt(key: string, at: number | null): boolean {
    const entry = this.#entry(key);
    if (entry === undefined) return false;
    entry.expires = at;
    this.#touch(key);
    return true;
  }

  /** Returns a function that returns whether the key has changed or expired since. */
  watch(key: string): () => boolean {
    const changes = () => {
      this.#entry(key);
      return this.#changes.get(key) ?? 0;
    };
    const before = changes();
    this.#changes.set(key, before);
    return () => changes() !== before;
  }

  #touch(key: string): void {
    const changes = this.#changes.get(key);
    if (changes !== undefined) this.#changes.set(key, changes + 1);
  }

  keys(): string[] {
    return [...this.#entries.keys()].filter((key) => this.has(key));
  }

  clear(): void {
    for (const key of this.keys()) this.delete(key);
  }
}
