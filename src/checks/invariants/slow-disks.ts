/** Tracks the faults and saturations that delay a broker's work on its disk, which counts only once it is synced. */

import type { Micros } from "../../sim/index.ts";
import type { CheckContext } from "./invariant.ts";

/**
 * Returns a function that gives the last time up to `at` at
 * which a broker's threads and syncs had been prompt for a whole interval.
 */
export function watchSlowDisks(
  { observers, effectsOf, kafka }: CheckContext,
  interval: Micros,
): (broker: number, at: Micros) => Micros {
  const spans: {
    readonly targets: readonly string[];
    readonly from: Micros;
    to: Micros;
  }[] = [];
  observers.on("FaultStarted", ({ fault, targets }, _node, from) => {
    const { node, disk } = effectsOf(fault);
    if (!disk?.syncDelay && !node?.stalls) return;
    const lastSync = disk?.syncDelay?.(fault) ?? 0;
    const to = from + (fault.duration ?? Number.POSITIVE_INFINITY) + lastSync;
    spans.push({ targets, from, to });
  });
  /** By node: how many of its disks are saturated, and the latest span in which one was. */
  const saturated = new Map<number, { disks: number; span: (typeof spans)[number] }>();
  observers.onStep("SaturationChanged", ({ isSaturated, isOfDisk }, node, at) => {
    if (!isOfDisk) return;
    let own = saturated.get(node);
    if (own === undefined || own.span.to < at - interval) {
      const targets = [...kafka.nodes].flatMap(([id, of]) => (of === node ? `b${id}` : []));
      own = { disks: 0, span: { targets, from: at, to: at } };
      saturated.set(node, own);
      spans.push(own.span);
    }
    own.disks += isSaturated ? 1 : -1;
    own.span.to = own.disks > 0 ? Number.POSITIVE_INFINITY : at;
  });
  return (broker, at) =>
    spans.reduceRight((last, { targets, from, to }) => {
      const isSlow = targets.includes(`b${broker}`) && from < last && last - interval < to;
      return isSlow ? from : last;
    }, at);
}
