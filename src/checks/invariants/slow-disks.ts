/** Tracks the faults that delay a broker's work on its disk, which counts only once it is synced. */

import type { Micros } from "../../sim/index.ts";
import type { CheckContext } from "./invariant.ts";

/**
 * Returns a function that gives the last time up to `at` at
 * which a broker's threads and syncs had been prompt for a whole interval.
 */
export function watchSlowDisks(
  { observers, effectsOf }: CheckContext,
  interval: Micros,
): (broker: number, at: Micros) => Micros {
  const spans: {
    readonly targets: readonly string[];
    readonly from: Micros;
    readonly to: Micros;
  }[] = [];
  observers.on("FaultStarted", ({ fault, targets }, _node, from) => {
    const { node, disk } = effectsOf(fault);
    if (!disk?.syncDelay && !node?.stalls) return;
    const lastSync = disk?.syncDelay?.(fault) ?? 0;
    const to = from + (fault.duration ?? Number.POSITIVE_INFINITY) + lastSync;
    spans.push({ targets, from, to });
  });
  return (broker, at) =>
    spans.reduceRight((last, { targets, from, to }) => {
      const isSlow = targets.includes(`b${broker}`) && from < last && last - interval < to;
      return isSlow ? from : last;
    }, at);
}
