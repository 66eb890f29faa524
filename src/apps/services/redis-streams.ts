/** Streams of Redis without consumer groups: job queues keep their events in them. */
import { RedisError, type Reply } from "./redis-protocol.ts";
import type { Store, Stream } from "./redis-store.ts";

type Command = (store: Store, ...words: string[]) => Reply;

const SEQUENCES = 2n ** 64n;
const textOf = (id: bigint) => `${id / SEQUENCES}-${id % SEQUENCES}`;

/** `milliseconds-sequence` as one number; `missing` stands in for a sequence that is left out. */
function idOf(text: string, missing = 0n): bigint {
  if (text === "-" || text === "+") return text === "-" ? 0n : SEQUENCES ** 2n;
  const [, time, sequence] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  if (time !== undefined) return BigInt(time) * SEQUENCES + BigInt(sequence ?? missing);
  throw new RedisError("ERR Invalid stream ID specified as stream command argument");
}

/** The word after an option's name. */
function optionOf(words: readonly string[], name: string): string | undefined {
  const place = words.findIndex((word) => word.toUpperCase() === name);
  return place < 0 ? undefined : words[place + 1];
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

/** Takes `MAXLEN ~ 100` or `MINID 5-0` off the front of `words`. */
function takeLimit(words: string[]): Keeps {
  if (!/^(maxlen|minid)$/i.test(words[0] ?? "")) return () => true;
  const [rule = "", ...rest] = words.splice(0, /^[~=]$/.test(words[1] ?? "") ? 3 : 2);
  const limit = rest.at(-1) ?? "";
  return /minid/i.test(rule)
    ? ({ id }) => id >= idOf(limit)
    : (_, place, all) => all.length - place <= Number(limit);
}

/** Returns how many entries are gone. */
function trim(stream: Stream, keeps: Keeps): number {
  const { length } = stream.entries;
  stream.entries = stream.entries.filter(keeps);
  return length - stream.entries.length;
}

export const STREAMS: { readonly [name: string]: Command } = {
  XADD(store, key = "", ...words) {
    const stream = store.stream(key);
    const keeps = takeLimit(words);
    const [wanted = "", ...fields] = words;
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
  XTRIM: (store, key = "", ...words) => trim(store.stream(key), takeLimit(words)),
  XDEL: (store, key = "", ...ids) =>
    trim(store.stream(key), ({ id }) => !ids.some((one) => idOf(one) === id)),
  XLEN: (store, key = "") => store.stream(key).entries.length,
  XRANGE: (store, key = "", from = "", to = "", ...options) =>
    reported(between(store.stream(key), from, to), options),
  XREVRANGE: (store, key = "", to = "", from = "", ...options) =>
    reported(between(store.stream(key), from, to).reverse(), options),
};

/** XREAD: how many milliseconds it may block, and the streams that have news, each with its entries. */
export function streamReader(store: Store, words: readonly string[]) {
  const first = words.findIndex((word) => /^streams$/i.test(word)) + 1;
  const count = (words.length - first) / 2;
  if (first === 0 || !Number.isInteger(count)) throw new RedisError("ERR syntax error");
  const options = words.slice(0, first);
  const positions = words.slice(first, first + count).map((key, i) => {
    const id = words[first + count + i];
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
