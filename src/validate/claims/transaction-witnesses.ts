/** Witnesses for transaction behavior that is allowed, so no check reports it. */
import { SIDE } from "../../checks/invariants/transactions/transfer-tracker.ts";
import { formatTime } from "../../sim/index.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { Witness } from "./witness.ts";

interface Read {
  readonly reader: number;
  readonly value: string;
  readonly where: string;
  readonly at: number;
}

function* readsOf({ history }: TrialResult): Iterable<Read> {
  for (const { type, f, process: reader, value: micros, time: at } of history) {
    if (f !== "poll" || type !== "ok") continue;
    for (const micro of micros) {
      for (const { key, offset, value } of micro.f === "poll" ? micro.records : []) {
        yield { reader, value, where: `${key}@${offset}`, at };
      }
    }
  }
}

/** Maps each value to the time at which its transaction ended with the given outcome. */
function endedAs({ history }: TrialResult, how: "ok" | "fail"): ReadonlyMap<string, number> {
  const ended = new Map<string, number>();
  for (const { type, f, value: micros, time } of history) {
    if (f !== "txn" || type !== how) continue;
    for (const micro of micros) if (micro.f === "send") ended.set(micro.value, time);
  }
  return ended;
}

/** Transaction markers reach partitions at different times. */
function halfRead(): Witness {
  return () => (result) => {
    const first = new Map<string, Read>();
    for (const read of readsOf(result)) {
      const transfer = SIDE.exec(read.value)?.[1];
      if (transfer === undefined) continue;
      const key = `${read.reader} ${transfer}`;
      const known = first.get(key);
      if (known === undefined) first.set(key, read);
      else if (read.at > known.at && read.value !== known.value) {
        return (
          `"${known.value}" was read at ${formatTime(known.at)} (${known.where}), and "${read.value}" of the same ` +
          `transaction at ${formatTime(read.at)} (${read.where})`
        );
      }
    }
    return null;
  };
}

function abortedRead(): Witness {
  return () => (result) => {
    const aborted = endedAs(result, "fail");
    for (const { value, where, at } of readsOf(result)) {
      const since = aborted.get(value);
      if (since === undefined) continue;
      return `the transaction of "${value}" was aborted at ${formatTime(since)}, but the record was read at ${formatTime(at)} (${where})`;
    }
    return null;
  };
}

/** Longer than a fetch round trip. */
const LONG = 1_000_000;

function committedUnread(): Witness {
  return () => (result) => {
    const committed = endedAs(result, "ok");
    const polls = new Map<number, number[]>();
    for (const { reader, value, where, at } of readsOf(result)) {
      const since = committed.get(value) ?? at;
      const times = polls.get(reader) ?? [];
      polls.set(reader, times);
      const meanwhile = times.filter((time) => time > since && time < at).length;
      if (at - since > LONG && meanwhile > 0) {
        return (
          `"${value}" was committed at ${formatTime(since)} but not read until ${formatTime(at)} (${where}); meanwhile ` +
          "the consumer received other records"
        );
      }
      if (times.at(-1) !== at) times.push(at);
    }
    return null;
  };
}

function countedTwice(): Witness {
  return () =>
    ({ streams }) => {
      const episode = streams?.episodes.find(({ fate }) => fate === "twice");
      if (episode === undefined) return null;
      const { topic, partition, from, to, description } = episode;
      return `offsets ${from} to ${to} of ${topic}-${partition} took effect twice: ${description}`;
    };
}

export const TRANSACTION_WITNESSES = {
  "half of a transaction read first": halfRead(),
  "aborted record read": abortedRead(),
  "committed, and read much later": committedUnread(),
  "a record took effect twice": countedTwice(),
} as const satisfies { readonly [name: string]: Witness };
