/** Redis streams, which job queues use for events. Consumer groups are not supported. */
import { RedisError, type Reply } from "../redis-protocol.ts";
import type { Store, Stream } from "./redis-store.ts";

type Command = (store: Store, ...args: string[]) => Reply;

const SEQUENCES = 2n ** 64n;
const textOf = (id: bigint) => `${id / SEQUENCES}-${id % SEQUENCES}`;

/** Parses `milliseconds-sequence` into one number. `missing` is the default sequence. */
function idOf(text: string, missing = 0n): bigint {
  if (text === "-" || text === "+") return text === "-" ? 0n : SEQUENCES ** 2n;
  const [, time, sequence] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  if (time !== undefined) return BigInt(time) * SEQUENCES + BigInt(sequence ?? missing);
  throw new RedisError("ERR Invalid stream ID specified as stream command argument");
}

/** Returns the argument that follows an option's name. */
function optionOf(args: readonly string[], name: string): string | undefined {
  const place = args.findIndex((word) => word.toUpperCase() === name);
  return place < 0 ? undefined : args[place + 1];
}

function reported(entries: Stream["entries"], options: readonly string[]): Reply[] {
  const count = Number(optionOf(options, "COUNT") ?? Infinity);
  return entries.slice(0, count).map(({ id, fields }) => [textOf(id), fields]);
}

function between({ entries }: Stream, from: string, to: string): Stream["entries"] {
  const low = idOf(from.replace("(", "")) + BigInt(from.startsWith("("));
  const high = idOf(to.replace("(", ""), SEQUENCES - 1n) - BigInt(to.startsWith("("));
  return entries.filter(({ id }) => id >= low && id <= high);
}

type Keeps = (entry: Stream["entries"][number], place: number, all: readonly unknown[]) => boolean;

/** Removes a leading `MAXLEN ~ 100` or `MINID 5-0` from `args`. */
function takeLimit(args: string[]): Keeps {
  if (!/^(maxlen|minid)$/i.test(args[0] ?? "")) return () => true;
  const [rule = "", ...rest] = args.splice(0, /^[~=]$/.test(args[1] ?? "") ? 3 : 2);
  const limit = rest.at(-1) ?? "";
  return /minid/i.test(rule)
    ? ({ id }) => id >= idOf(limit)
    : (_, place, all) => all.length - place <= Number(limit);
}

/** Returns the number of entries removed. */
function trim(stream: Stream, keeps: Keeps): number {
  const { length } = stream.entries;
  stream.entries = stream.entries.filter(keeps);
  return length - stream.entries.length;
}

export const STREAMS: { readonly [name: string]: Command } = {
  XADD(store, key = "", ...args) {
    const stream = store.stream(key);
    const keeps = takeLimit(args);
    const [wanted = "", ...fields] = args;
    const id = idOf(wanted === "*" ? String(store.now) : wanted);
    if (wanted !== "*" && id <= stream.last) {
      throw new RedisError(
        "ERR The ID specified in XADD is equal or smaller than the target stream top item",
      );
    }
    stream.last = id > stream.last ? id : stream.last + 1n;
    stream.entries.push({ id: stream.last, fields });
    trim(stream, keeps);
    store.put(key, stream);
    return textOf(stream.last);
  },
  XTRIM: (store, key = "", ...args) => trim(store.stream(key), takeLimit(args)),
  XDEL: (store, key = "", ...ids) =>
    trim(store.stream(key), ({ id }) => !ids.some((one) => idOf(one) === id)),
  XLEN: (store, key = "") => store.stream(key).entries.length,
  XRANGE: (store, key = "", from = "", to = "", ...options) =>
    reported(between(store.stream(key), from, to), options),
  XREVRANGE: (store, key = "", to = "", from = "", ...options) =>
    reported(between(store.stream(key), from, to).reverse(), options),
};

/** Parses XREAD into its block time in milliseconds and a reader for the streams with new entries. */
export function streamReader(store: Store, args: readonly string[]) {
  const first = args.findIndex((word) => /^streams$/i.test(word)) + 1;
  const count = (args.length - first) / 2;
  if (first === 0 || !Number.isInteger(count)) throw new RedisError("ERR syntax error");
  const options = args.slice(0, first);
  const positions = args.slice(first, first + count).map((key, i) => {
    const id = args[first + count + i];
    return [key, `(${id === "$" ? textOf(store.stream(key).last) : id}`] as const;
  });
  const read = () =>
    positions
      .map(
        ([key, from]) => [key, reported(between(store.stream(key), from, "+"), options)] as const,
      )
      .filter(([, entries]) => entries.length > 0);
  return { block: optionOf(options, "BLOCK"), read };
}
