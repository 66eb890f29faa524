/** Finds where two runs diverge from the point of view of producers and consumers. */
import type { Course } from "./course.ts";

interface Seen {
  readonly t: number;
  readonly description: string;
}

/** Timing differences smaller than this are ignored. */
const NOTICED = 100_000;

function seenIn({ news }: Course): Seen[] {
  return news.flatMap((one) => {
    if (one.kind === "acknowledged")
      return [{ t: one.t, description: `${one.word} ${one.offset}` }];
    if (one.kind === "failed") return [{ t: one.t, description: `${one.word} ${one.code}` }];
    if (one.kind === "lost") return [{ t: one.t, description: `lost ${one.word}` }];
    if (one.kind === "processed")
      return [{ t: one.t, description: `read ${one.partition} ${one.word}` }];
    return [];
  });
}

/** Returns null if both look the same so far. */
export function firstDifference(one: Course, other: Course): number | null {
  const until = Math.min(one.now, other.now);
  const left = seenIn(one);
  const right = seenIn(other);
  const partings: number[] = [];
  const sides = [
    [left, right],
    [right, left],
  ] as const;
  for (const [mine, others] of sides) {
    for (const { t, description } of mine) {
      const same = others.some(
        (seen) => seen.description === description && Math.abs(seen.t - t) < NOTICED,
      );
      if (!same && t <= until) partings.push(t);
    }
  }
  return partings.length === 0 ? null : Math.min(...partings);
}
