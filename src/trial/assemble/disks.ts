/** Gives the brokers' disks their size and rate when the load starts. The rate ends before the final reads. */

import { diskName } from "../../observe/disk-use.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { diskLimitsOf, sizePathOf } from "../../scenario/cluster/disks.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatPath, ScenarioError } from "../../scenario/scenario-error.ts";
import { Volumes, type World } from "../../sim/index.ts";
import { formatSize } from "../../util/format-size.ts";

/** Throws ScenarioError if a disk is too small for its files. Only now is it known where the replicas are. */
export function limitDisks(world: World, scenario: Scenario): void {
  for (const { id, name, disk } of world.nodesOf("broker")) {
    const limits = diskLimitsOf(scenario, name);
    if (limits === null) continue;
    const volumes = new Volumes(world, id, limits);
    disk.limit(volumes);
    const overfull = volumes.all.find(({ usedBytes, size }) => usedBytes > size);
    if (overfull === undefined) continue;
    const which = diskName({
      node: name,
      ...(volumes.all.length > 1 && { directory: overfull.directory }),
    });
    throw new ScenarioError(
      scenario.name,
      null,
      formatPath(sizePathOf(scenario, name)),
      `${which} starts with ${formatSize(overfull.usedBytes)}: expected a size above that, found ${formatSize(overfull.size)}`,
    );
  }
}

/** Without a broker, it enlarges the disks of all. */
export function enlargeDisks(world: World, broker: number | undefined, size: number): void {
  for (const { name, disk } of world.nodesOf("broker"))
    if (broker === undefined || name === brokerName(broker)) disk.volumes?.enlarge(size);
}

/** Reading everything back is no part of the user's load. */
export function liftDiskRates(world: World): void {
  for (const { disk } of world.nodes)
    for (const { queue } of disk.volumes?.all ?? []) queue?.lift();
}
