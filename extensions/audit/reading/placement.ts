/** Places the nodes of an audited system in zones, and finds the lines that configure each. */

import { MIN_ISR } from "../../../src/advice/settings.ts";
import { brokerIds as idsOf } from "../../../src/scenario/cluster/broker-ids.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { plural } from "../../../src/util/numbers.ts";
import {
  type Deployment,
  NO_RACK,
  SOME_RACKS_WARNING,
  USUAL_ZONES,
  ZONE_NAMES,
} from "../../settings-files/deployment.ts";
import { brokersOf } from "../../settings-files/node-settings.ts";
import { type Pool, totalOf } from "../../settings-files/pools.ts";
import type { Reading } from "../../settings-files/system/readings.ts";
import type { Remarks } from "../../settings-files/system/remarks.ts";
import { SIZES_MAX } from "../../settings-files/topics/reported.ts";
import { type Broker, type NodeFile, quorumZonesOf, type System } from "../system.ts";

/** Returns the lines that configure each node, or each set of nodes that are configured as one. */
export function nodeFilesOf(readings: readonly Reading[]): NodeFile[] {
  return readings.flatMap(({ pools, overrides, nodeOrigins, syntax }) => {
    const [first] = pools;
    if (first === undefined) return [];
    const whole = {
      file: nodeOrigins[0]?.file ?? first.from,
      written: nodeOrigins[0]?.origins ?? [],
      hasBrokers: brokersOf(pools).length > 0,
      origins: overrides.filter(({ key }) => key.startsWith("cluster.")),
    };
    const nodes =
      nodeOrigins.length > 1
        ? nodeOrigins.map((one) => ({ ...one, written: one.origins }))
        : [whole];
    return nodes.map((one) => ({ ...one, syntax: syntax.broker }));
  });
}

export interface Placement extends Pick<System, "brokers" | "zones" | "isRackAware" | "quorum"> {
  /** The id of each broker, if the files give every broker's rack. An id may still be unknown. */
  readonly ids: readonly (number | undefined)[] | null;
}

/** Makes each rack a zone. Without racks the nodes are still in zones, but Kafka does not know them. */
export function placeNodes(
  cluster: Scenario["cluster"],
  pools: readonly Pool[],
  deployment: Deployment,
  brokerIds: readonly number[],
  remarks: Remarks,
): Placement {
  const { zookeeper, controllers = 0, combined = false } = cluster;
  const numbers = idsOf({ ...cluster, brokers: Math.max(cluster.brokers, totalOf(pools)) });
  const listed = brokersOf(pools).flatMap((pool) =>
    Array.from({ length: pool.replicas }, () => pool),
  );
  const count =
    deployment.isLive && cluster.brokers === SIZES_MAX["brokers"] ? listed.length : cluster.brokers;
  const isComplete = listed.length === count;
  const racks = listed.flatMap(({ rack }) => rack ?? []);
  const isPartial = racks.length > 0 && racks.length < listed.length;
  if (isPartial) warnOfMissingRacks(listed, cluster, remarks);
  const ofKafka =
    cluster.racks ?? (isComplete && racks.length > 0 ? listed.map(zoneOf) : undefined);
  const named = deployment.placed?.brokers ?? ofKafka;
  const isRackAware =
    ofKafka !== undefined || deployment.zones !== undefined || (racks.length > 0 && !isPartial);
  const usual = ZONE_NAMES.slice(0, deployment.zones ?? USUAL_ZONES);
  if (named === undefined) {
    remarks.assume(
      `${plural(usual.length, "zone")}, ${isRackAware ? "each a rack" : "which Kafka does not know"}`,
    );
  }
  const ofControllers =
    deployment.placed?.quorum ?? (named === undefined ? [] : controllerRacksOf(pools, cluster));
  const names = zoneNames([...(named ?? usual), ...ofControllers]);
  const pattern = names.slice(0, (named ?? usual).length);
  const placed = names.slice(pattern.length);
  const zones = deployment.isManaged && named === undefined ? ZONE_NAMES : [...new Set(names)];
  const voters = listed.flatMap(({ roles }, i) => (roles.includes("controller") ? i : []));
  const votes = (i: number): boolean =>
    (named !== undefined || brokerIds.length > 0) && isComplete && voters.length === controllers
      ? voters.includes(i)
      : i < controllers;
  const hasIds = (isComplete || deployment.isLive) && listed.every(({ id }) => id !== undefined);
  const ids = hasIds ? listed.map(({ id }) => id) : brokerIds;
  const placement: Placement = {
    brokers: Array.from({ length: count }, (_, i) => ({
      zone: pattern[i % pattern.length] as string,
      isController: combined && votes(i),
      config: cluster.brokerConfig[numbers[i] as number],
      ...((brokerIds.length > 0 || listed.some(({ isDown }) => isDown)) &&
        stateOf(isComplete || deployment.isLive ? listed[i] : undefined, ids[i], cluster)),
    })),
    zones,
    isRackAware,
    quorum: {
      kind: zookeeper > 0 ? "zookeeper" : "controllers",
      size: zookeeper || controllers,
      isCombined: combined,
      ...(placed.length > 0 && { zones: placed }),
    },
    ids:
      named === undefined
        ? null
        : Array.from({ length: count }, (_, i) => (isComplete ? listed[i]?.id : undefined)),
  };
  const unplaced = quorumZonesOf(placement).slice(placed.length);
  if (!combined && named !== undefined && zones.length > 1 && unplaced.length > 0)
    remarks.assume(`the quorum's members without a rack are in the zones ${unplaced.join(", ")}`);
  return placement;
}

function zoneOf({ rack }: Pool, position: number): string {
  return rack ?? `${NO_RACK}${position + 1}`;
}

function warnOfMissingRacks(
  brokers: readonly Pool[],
  { racks }: Scenario["cluster"],
  remarks: Remarks,
): void {
  if (new Set(brokers.map(({ from }) => from)).size === 1) return;
  remarks.warn(SOME_RACKS_WARNING, "required-elsewhere");
  if (racks === undefined) remarks.guess({ key: "cluster.racks", isUnsafe: false });
}

function controllerRacksOf(
  pools: readonly Pool[],
  { combined, controllers = 0 }: Scenario["cluster"],
): string[] {
  return (combined ? [] : pools)
    .flatMap(({ roles, rack, replicas }) =>
      rack && roles.includes("controller") ? Array<string>(replicas).fill(rack) : [],
    )
    .slice(0, controllers);
}

function stateOf(
  pool: Pool | undefined,
  id: number | undefined,
  { combined, config }: Scenario["cluster"],
): Partial<Broker> {
  const { isDown, roles = [], minIsr = 0 } = pool ?? {};
  return {
    id,
    ...(isDown && { isDown }),
    ...(!combined && pool?.id !== undefined && roles.includes("controller") && { isVoter: true }),
    ...(minIsr > Number(config[MIN_ISR] ?? 1) && { minIsr }),
  };
}

/** Replaces the characters that a zone's name cannot have, and keeps different racks apart. */
function zoneNames(racks: readonly string[]): string[] {
  const distinct = [...new Set(racks)];
  const plain = (rack: string): string => rack.replace(/[^\w.-]/g, "-");
  const clashes = new Set(distinct.map(plain)).size < distinct.length;
  return racks.map((rack) => plain(rack) + (clashes ? distinct.indexOf(rack) + 1 : ""));
}
