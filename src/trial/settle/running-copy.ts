/**
 * A copy of existing data, or the recovery of logs from a disk with a rate, may take much longer than a
 * cluster otherwise needs.
 */

import { type Micros, parseDuration } from "../../sim/index.ts";
import type { Assembly } from "../assembly.ts";
import { convergeAboveLongestWait } from "./stuck.ts";

type Parts = Pick<Assembly, "world" | "view" | "scenario" | "watch">;

/** Says that a broker has done either within the last `converge`, or returns null. */
export function runningCopy({ world, view, scenario, watch }: Parts): string | null {
  const since = world.now - (parseDuration(scenario.converge) as Micros);
  const remedy = `so the trial needs ${convergeAboveLongestWait(scenario)}`;
  const { lastCopy } = view.existing;
  if (lastCopy !== null && lastCopy.at > since)
    return `b${lastCopy.broker} was still copying existing data, ${remedy}`;
  const recovery = watch.recoveries.findLast(({ readsDisk, to }) => readsDisk && to > since);
  return recovery === undefined
    ? null
    : `${recovery.node} was still recovering its logs, ${remedy}`;
}
