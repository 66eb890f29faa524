/** Gives the brokers' disks their size and rate when the load starts. The rate ends before the final reads. */

import { TrialInconclusive } from "../../cluster/errors.ts";
import { diskName, disksOf } from "../../observe/disk-use.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { diskLimitsOf, keyOfDiskSize } from "../../scenario/cluster/disks.ts";
import type { ResolvedScenario } from "../../scenario/scenario.ts";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import { Volumes, type World } from "../../sim/index.ts";
import { formatSize } from "../../util/format-size.ts";

/**
 * Only now is it known where the replicas are. A disk that is too small for them is a ScenarioError if the
 * user wrote its size, and makes a derived or generated trial inconclusive.
 */
export function limitDisks(world: World, { scenario, written }: ResolvedScenario): void {
  for (const { id, name, disk } of world.nodesOf("broker")) {
    const limits = diskLimitsOf(scenario, name);
    if (limits === null) continue;
    disk.limit(new Volumes(world, id, limits));
    const overfull = disksOf(world, name).find(({ volume }) => volume.usedBytes > volume.size);
    if (overfull === undefined) continue;
    const { usedBytes, size } = overfull.volume;
    const message = `${diskName(overfull.name)} starts with ${formatSize(usedBytes)}: expected a size above that, found ${formatSize(size)}`;
    const key = keyOfDiskSize(scenario, name);
    const [field, place] = [`capacity.${key}.disk.size`, written?.diskSizes?.[key]];
    if (place === undefined) throw new TrialInconclusive(`${field}: ${message}`);
    throw new ScenarioError(place.file, place.line, field, message);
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
