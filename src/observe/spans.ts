/** Arithmetic on spans of virtual time. */
import { type Micros, SECOND } from "../sim/index.ts";

/** A stall of at least this long is an outage. Shorter ones count as latency. */
export const OUTAGE_FROM: Micros = SECOND;

export interface Span {
  readonly from: Micros;
  readonly to: Micros;
}

/** Returns the parts of `span` that none of `holes` covers, in order. */
export function without({ from, to }: Span, holes: readonly Span[]): Span[] {
  const parts: Span[] = [];
  let start = from;
  const inside = holes.filter((hole) => hole.to > Math.max(from, hole.from) && hole.from < to);
  for (const hole of inside.sort((a, b) => a.from - b.from)) {
    if (hole.from > start) parts.push({ from: start, to: hole.from });
    start = Math.max(start, hole.to);
  }
  return start < to ? [...parts, { from: start, to }] : parts;
}

/** Merges the spans that are at most `pause` apart. */
export function joined(spans: readonly Span[], pause: Micros): Span[] {
  const runs: { from: Micros; to: Micros }[] = [];
  for (const { from, to } of spans.toSorted((a, b) => a.from - b.from)) {
    const last = runs.at(-1);
    if (last !== undefined && from - last.to <= pause) last.to = Math.max(last.to, to);
    else runs.push({ from, to });
  }
  return runs;
}

/** Returns the time that at least one of the spans covers. */
export function covered(spans: readonly Span[]): Micros {
  let [total, end] = [0, 0];
  for (const { from, to } of spans.toSorted((a, b) => a.from - b.from)) {
    total += Math.max(0, to - Math.max(from, end));
    end = Math.max(end, to);
  }
  return total;
}

/** Returns the share of `whole` that at least one of the spans covers. */
export function coveredShare(spans: readonly Span[], whole: Span): number {
  return covered(clipped(spans, whole)) / (whole.to - whole.from);
}

/** Returns the longest part of `whole` that one of the lists covers without a gap. */
export function longestRun(lists: readonly (readonly Span[])[], whole: Span): Span | undefined {
  return lists
    .flatMap((spans) => (spans.length > 0 ? without(whole, without(whole, spans)) : []))
    .sort((a, b) => b.to - b.from - (a.to - a.from))[0];
}

/** Returns the part of each span that lies within `whole`. */
export function clipped(spans: readonly Span[], whole: Span): Span[] {
  return spans
    .map(({ from, to }) => ({ from: Math.max(from, whole.from), to: Math.min(to, whole.to) }))
    .filter(({ from, to }) => from < to);
}

/** Returns the most spans that overlap at any time. */
export function deepestOverlap(spans: readonly Span[]): number {
  const ends = Float64Array.from(spans, ({ to }) => to).sort();
  let ended = 0;
  return Float64Array.from(spans, ({ from }) => from)
    .sort()
    .reduce((most, from, i) => {
      while ((ends[ended] ?? Infinity) <= from) ended++;
      return Math.max(most, i + 1 - ended);
    }, 0);
}
