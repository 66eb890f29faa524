/** Tracks the faults that delay a broker's work on its disk, which counts only once it is synced. */
import type { Micros, Observers } from "../../sim/index.ts";

/**
 * Returns a function that gives the last time up to `at` at
 * which a broker's threads and syncs had been prompt for a whole interval.
 */
export function watchSlowDisks(
  observers: Observers,
  interval: Micros,
): (broker: number, at: Micros) => Micros {
  const spans: {
    readonly targets: readonly string[];
    readonly from: Micros;
    readonly to: Micros;
  }[] = [];
  observers.on("FaultStarted", ({ fault, targets, stalls }, _node, from) => {
    if (fault.kind !== "slow-disk" && stalls === undefined) return;
    const lastSync = fault.kind === "slow-disk" ? fault.by : 0;
    const to = from + (fault.duration ?? Number.POSITIVE_INFINITY) + lastSync;
    spans.push({ targets, from, to });
  });
  return (broker, at) =>
    spans.reduceRight((last, { targets, from, to }) => {
      const isSlow = targets.includes(`b${broker}`) && from < last && last - interval < to;
      return isSlow ? from : last;
    }, at);
}
