/** The percentiles of the producers' latency, each with its condition for `--fail-on` and its words. */

import { formatDuration, type Micros } from "../../sim/index.ts";
import { grouped, plural } from "../../util/numbers.ts";
import type { Load } from "../outcome/health/load.ts";
import type { Outcome } from "../outcome/outcome.ts";
import { briefly } from "../phrases.ts";

export const PERCENTILES = { p50: "median", p99: "p99" } as const;

export type Percentile = keyof typeof PERCENTILES;

export function isPercentile(name: string): name is Percentile {
  return Object.hasOwn(PERCENTILES, name);
}

/** Stands for a send that failed or never ended. JSON cannot hold infinity. */
export const NEVER: Micros = Number.MAX_SAFE_INTEGER;

/** Returns a percentile as a number that can be compared with others. */
export function latencyAmount(load: Pick<Load, Percentile>, percentile: Percentile): Micros {
  return load[percentile] ?? NEVER;
}

/** A limit holds for each topic, so this returns the slowest one. It has a name if there are several. */
export function slowestLoad(
  { scopes = [] }: Pick<Outcome, "scopes">,
  percentile: Percentile,
): { readonly topic?: string; readonly load: Load } | null {
  const loads = scopes
    .flatMap(({ name, figures: { load } }) => (load ? { topic: name, load } : []))
    .filter(({ load }) => load.acknowledged + load.failed + load.open > 0)
    .sort((a, b) => latencyAmount(b.load, percentile) - latencyAmount(a.load, percentile));
  const [slowest = null] = loads;
  return slowest && loads.length === 1 ? { load: slowest.load } : slowest;
}

export function formatLatencyAmount(amount: Micros): string {
  return amount === NEVER ? "never" : briefly(amount);
}

/** Describes how a percentile exceeds its limit, or returns null if it does not. */
export function exceededLatency(load: Load, percentile: Percentile, limit: Micros): string | null {
  const latency = load[percentile];
  if (latency !== null && latency <= limit) return null;
  const name = `the ${PERCENTILES[percentile]} latency`;
  if (latency !== null) {
    // Rounding must not make it look like the limit.
    const shown = briefly(latency) === briefly(limit) ? formatDuration(latency) : briefly(latency);
    return `${name} is ${shown}, above ${formatDuration(limit)}`;
  }
  const missing = load.failed + load.open;
  const sends = plural(load.acknowledged + missing, "send");
  return `${name} is above any limit, because ${grouped(missing)} of ${sends} got no acknowledgment`;
}
