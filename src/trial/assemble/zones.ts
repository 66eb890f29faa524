/** Tells a trial's network which zone each node is in. */

import { zoneOf } from "../../scenario/cluster/zones.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { type Micros, parseDuration, type World } from "../../sim/index.ts";

export function placeInZones(world: World, { zones, cluster }: Scenario): void {
  if (zones === undefined) return;
  world.network.zones = {
    of: (node) => zoneOf(zones, world.node(node).name, cluster),
    latency: parseDuration(zones.latency) as Micros,
  };
}
