/** One of several equal parts of a campaign: every machine of a CI matrix runs its own. */
import { UsageError } from "../util/usage-error.ts";

export interface Shard {
  /** From 1. */
  readonly number: number;
  readonly of: number;
}

/** Throws UsageError. */
export function parseShard(text: string): Shard {
  const match = /^(\d+)\/(\d+)$/.exec(text.trim());
  const [number, of] = [Number(match?.[1]), Number(match?.[2])];
  if (match !== null && number >= 1 && number <= of) return { number, of };
  throw new UsageError(`--shard ${text}: expected a part such as 3/10, from 1/10 to 10/10`);
}

export function shardWords({ number, of }: Shard): string {
  return `${number}/${of}`;
}

/** How many of the places from `first` on, `count` of them, are this part's. */
export function countInShard(shard: Shard | null, first: number, count: number): number {
  if (shard === null) return count;
  const { number, of } = shard;
  const before = (end: number) => Math.floor((end + of - number) / of);
  return before(first + count) - before(first);
}

/** Whether what stands at this place of a list is this part's; in turn, so that all parts take equally long. */
export function isInShard(shard: Shard | null, place: number): boolean {
  return shard === null || place % shard.of === shard.number - 1;
}
