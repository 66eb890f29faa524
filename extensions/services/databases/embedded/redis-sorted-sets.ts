/** Redis sorted set commands. */
import { Ranking, RedisError, type Reply, Score } from "../redis-protocol.ts";
import type { Store } from "./redis-store.ts";

type Command = (store: Store, ...args: string[]) => Reply;
type Ranked = [member: string, score: number][];

function scoreOf(text = ""): number {
  const value = /^[+-]?inf$/i.test(text) ? (text[0] === "-" ? -Infinity : Infinity) : Number(text);
  if (text === "" || Number.isNaN(value)) throw new RedisError("ERR value is not a valid float");
  return value;
}

/** Parses a score range. A leading `(` makes a bound exclusive. */
function within(from = "", to = ""): (score: number) => boolean {
  const low = scoreOf(from.replace("(", ""));
  const high = scoreOf(to.replace("(", ""));
  return (score) =>
    (from.startsWith("(") ? score > low : score >= low) &&
    (to.startsWith("(") ? score < high : score <= high);
}

function reported(ranked: Ranked, options: readonly string[]): Reply {
  const args = options.map((word) => word.toUpperCase());
  const limit = args.indexOf("LIMIT");
  const from = limit < 0 ? 0 : Number(options[limit + 1]);
  const count = limit < 0 ? ranked.length : Number(options[limit + 2]);
  const some = ranked.slice(from, count < 0 ? undefined : from + count);
  return args.includes("WITHSCORES") ? new Ranking(some) : some.map(([member]) => member);
}

function byRank(ranked: Ranked, from: string, to: string): Ranked {
  const place = (text: string) => (Number(text) < 0 ? ranked.length + Number(text) : Number(text));
  return ranked.slice(Math.max(0, place(from)), Math.max(0, place(to) + 1));
}

const pop =
  (highest: boolean): Command =>
  (store, key = "", count) => {
    const set = store.sorted(key);
    const ranked = highest ? set.ranked().reverse() : set.ranked();
    const taken = ranked.slice(0, Number(count ?? 1));
    for (const [member] of taken) set.delete(member);
    store.put(key, set);
    // Without a count, the reply is flat even in RESP3.
    return count === undefined
      ? taken.flatMap(([member, score]) => [member, new Score(score)])
      : new Ranking(taken);
  };

const rank =
  (reverse: boolean): Command =>
  (store, key = "", member = "") => {
    const ranked = store.sorted(key).ranked();
    const place = (reverse ? ranked.reverse() : ranked).findIndex(([one]) => one === member);
    return place < 0 ? null : place;
  };

const removed = (store: Store, key: string, gone: Ranked): number => {
  const set = store.sorted(key);
  for (const [member] of gone) set.delete(member);
  if (gone.length > 0) store.put(key, set);
  return gone.length;
};

export const SORTED_SETS: { readonly [name: string]: Command } = {
  ZADD(store, key = "", ...args) {
    const set = store.sorted(key);
    const first = args.findIndex((word) => !/^(nx|xx|gt|lt|ch)$/i.test(word));
    const rules = args.slice(0, first).map((word) => word.toUpperCase());
    let [added, changed] = [0, 0];
    for (let i = first; i + 1 < args.length; i += 2) {
      const [score, member] = [scoreOf(args[i]), args[i + 1] as string];
      const before = set.get(member);
      if (rules.includes(before === undefined ? "XX" : "NX")) continue;
      if (before !== undefined && rules.includes("GT") && score <= before) continue;
      if (before !== undefined && rules.includes("LT") && score >= before) continue;
      if (before === undefined) added++;
      if (before !== score) changed++;
      set.set(member, score);
    }
    if (changed > 0) store.put(key, set);
    return rules.includes("CH") ? changed : added;
  },
  ZREM(store, key = "", ...members) {
    const set = store.sorted(key);
    const gone = members.filter((member) => set.delete(member)).length;
    if (gone > 0) store.put(key, set);
    return gone;
  },
  ZSCORE(store, key = "", member = "") {
    const score = store.sorted(key).get(member);
    return score === undefined ? null : new Score(score);
  },
  ZINCRBY(store, key = "", by = "", member = "") {
    const set = store.sorted(key);
    const score = (set.get(member) ?? 0) + scoreOf(by);
    set.set(member, score);
    store.put(key, set);
    return new Score(score);
  },
  ZCARD: (store, key = "") => store.sorted(key).size,
  ZCOUNT: (store, key = "", from, to) =>
    [...store.sorted(key).values()].filter(within(from, to)).length,
  ZRANK: rank(false),
  ZREVRANK: rank(true),
  ZRANGE(store, key = "", from = "0", to = "-1", ...options) {
    const args = options.map((word) => word.toUpperCase());
    const ranked = store.sorted(key).ranked();
    if (args.includes("REV")) ranked.reverse();
    if (!args.includes("BYSCORE")) return reported(byRank(ranked, from, to), options);
    const isIn = args.includes("REV") ? within(to, from) : within(from, to);
    return reported(
      ranked.filter(([, score]) => isIn(score)),
      options,
    );
  },
  ZREVRANGE: (store, key = "", from = "0", to = "-1", ...options) =>
    reported(byRank(store.sorted(key).ranked().reverse(), from, to), options),
  ZRANGEBYSCORE: (store, key = "", from, to, ...options) =>
    reported(
      store
        .sorted(key)
        .ranked()
        .filter(([, score]) => within(from, to)(score)),
      options,
    ),
  ZREVRANGEBYSCORE: (store, key = "", to, from, ...options) =>
    reported(
      store
        .sorted(key)
        .ranked()
        .reverse()
        .filter(([, score]) => within(from, to)(score)),
      options,
    ),
  ZREMRANGEBYSCORE: (store, key = "", from, to) =>
    removed(
      store,
      key,
      store
        .sorted(key)
        .ranked()
        .filter(([, score]) => within(from, to)(score)),
    ),
  ZREMRANGEBYRANK: (store, key = "", from = "0", to = "-1") =>
    removed(store, key, byRank(store.sorted(key).ranked(), from, to)),
  ZPOPMIN: pop(false),
  ZPOPMAX: pop(true),
};
