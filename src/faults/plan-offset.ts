/** Finds out when the load began in the trial that recorded a plan, whose times count from the boot's start. */
import type { Micros } from "../sim/index.ts";
import { groupBy } from "../util/group-by.ts";
import type { Fault } from "./plan.ts";

/**
 * `intended` has the faults of the scenario and its nemesis, with times that count from the start of the load.
 * Returns the offset at which most of them are among the `recorded` ones, or undefined if none is. If several
 * offsets fit equally well, it takes the one that is nearest to `estimate`.
 */
export function recordedLoadStart(
  recorded: readonly Fault[],
  intended: readonly Fault[],
  estimate: Micros,
): Micros | undefined {
  const offsets = intended
    .filter(({ when }) => when === undefined)
    .flatMap(({ kind, duration, at }) =>
      recorded
        .filter((fault) => fault.kind === kind && fault.duration === duration && fault.at > at)
        .map((fault) => fault.at - at),
    );
  const distance = (offset: Micros): Micros => Math.abs(offset - estimate);
  const [best] = [...groupBy(offsets, (offset) => offset)].sort(
    ([one, ones], [other, others]) =>
      others.length - ones.length || distance(one) - distance(other),
  );
  return best?.[0];
}
