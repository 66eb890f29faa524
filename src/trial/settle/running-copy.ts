/** A copy of existing data may take much longer than a cluster otherwise needs to recover. */

import type { ClusterView } from "../../observe/state/cluster-view.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { type Micros, parseDuration, type World } from "../../sim/index.ts";
import { convergeAboveLongestWait } from "./stuck.ts";

/** Says that a replica has copied existing data within the last `converge`, or returns null. */
export function runningCopy(world: World, view: ClusterView, scenario: Scenario): string | null {
  const { lastCopy } = view.existing;
  if (lastCopy === null || world.now - lastCopy.at >= (parseDuration(scenario.converge) as Micros))
    return null;
  return `b${lastCopy.broker} was still copying existing data, so the trial needs ${convergeAboveLongestWait(scenario)}`;
}
