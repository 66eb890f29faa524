/** Splits a campaign into equal shards, one for each machine in a CI matrix. */
import { UsageError } from "../../util/usage-error.ts";

export interface Shard {
  /** Starts at 1. */
  readonly number: number;
  readonly of: number;
}

/** Throws UsageError. */
export function parseShard(text: string): Shard {
  const match = /^(\d+)\/(\d+)$/.exec(text.trim());
  const [number, of] = [Number(match?.[1]), Number(match?.[2])];
  if (match !== null && number >= 1 && number <= of) return { number, of };
  throw new UsageError(`--shard ${text}: expected a shard such as 3/10, from 1/10 to 10/10`);
}

export function formatShard({ number, of }: Shard): string {
  return `${number}/${of}`;
}

/** Counts how many of the `count` positions starting at `first` belong to the shard. */
export function countInShard(shard: Shard | null, first: number, count: number): number {
  if (shard === null) return count;
  const { number, of } = shard;
  const before = (end: number) => Math.floor((end + of - number) / of);
  return before(first + count) - before(first);
}

/** Positions are assigned round-robin, so that all shards take about the same time. */
export function isInShard(shard: Shard | null, place: number): boolean {
  return shard === null || place % shard.of === shard.number - 1;
}
