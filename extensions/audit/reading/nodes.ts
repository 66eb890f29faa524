/** Adds up the nodes of all files, and places them in zones. */

import { MIN_ISR } from "../../../src/advice/settings.ts";
import { findRelease, NEWEST_KAFKA } from "../../../src/scenario/cluster/kafka-release.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import { plural } from "../../../src/util/numbers.ts";
import {
  type Deployment,
  NO_RACK,
  SOME_RACKS_WARNING,
  USUAL_ZONES,
} from "../../settings-files/deployment.ts";
import { brokersOf } from "../../settings-files/node-settings.ts";
import { type Pool, totalOf } from "../../settings-files/pools.ts";
import { SIZES_MAX } from "../../settings-files/topics/reported.ts";
import { type Broker, type NodeFile, quorumZonesOf, type System } from "../system.ts";
import type { Reading } from "./readings.ts";
import type { Remarks } from "./remarks.ts";

const ZONE_NAMES = ["a", "b", "c"];
/** Later releases can hide a loss, with eligible leader replicas or with a stricter high watermark. */
const LESS_SAFE_RELEASES = { kraft: "4.0", zookeeper: "3.6" };
const NODE_COUNT = /^cluster\.(brokers|controllers|combined|racks)$/;

export interface Nodes {
  /** Each node once, by id. */
  readonly pools: readonly Pool[];
  /** The files' settings for the cluster, with counts that cover all files. */
  readonly overrides: readonly Override[];
}

/** `widest` is the largest replication factor in the files. */
export function addUpNodes(readings: readonly Reading[], widest: number, remarks: Remarks): Nodes {
  const listing = readings.filter(({ pools }) => pools.length > 0);
  const pools = distinctNodes(listing, remarks);
  // A broker's own file decides over a controller's.
  const ordered = readings.toSorted(
    (a, b) => Number(isOfControllers(b)) - Number(isOfControllers(a)),
  );
  const ofCluster = ({ overrides }: Reading): Override[] =>
    overrides.filter(({ key }) => !/^(topics|producers|consumers)\[/.test(key));
  const states = (reading: Reading): boolean =>
    reading.overrides.some(({ key }) => key === "cluster.brokers");
  if (listing.length === 0 || (listing.length === 1 && listing.every(states))) {
    return { pools, overrides: ordered.flatMap(ofCluster) };
  }
  const voters = listing
    .flatMap(ofCluster)
    .flatMap(({ key, value }) => (key === "cluster.controllers" ? Number(value) : []));
  const others = ordered.flatMap((one) =>
    ofCluster(one).filter(({ key }) => !listing.includes(one) || !NODE_COUNT.test(key)),
  );
  return {
    pools,
    overrides: [...countsOf(pools, Math.max(0, ...voters), widest, remarks), ...others],
  };
}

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

function isOfControllers({ pools }: Reading): boolean {
  return pools.length > 0 && brokersOf(pools).length === 0;
}

/** Two files that give the same id describe one node. */
function distinctNodes(readings: readonly Reading[], remarks: Remarks): Pool[] {
  const all = readings.flatMap(({ pools }) => pools);
  const keyOf = (pool: Pool) => (readings.length > 1 ? (pool.id ?? pool.name) : pool.name);
  const pools = [...groupBy(all, keyOf)].map(([key, same]) => {
    const files = new Set(same.map(({ from }) => from));
    if (readings.length > 1 && files.size > 1) {
      remarks.warn(`${[...files].join(" and ")} describe the same node ${key}, which counts once`);
    }
    return same.at(-1) as Pool;
  });
  if (readings.length > 1 && new Set(pools.flatMap(({ quorum }) => quorum ?? [])).size > 1) {
    remarks.doubt(
      "the nodes' files name different quorums, but are audited as one cluster",
      "audit the files of each cluster on their own",
      pools[0]?.from ?? "",
    );
  }
  return pools.sort((a, b) => (a.id ?? 0) - (b.id ?? 0));
}

/** The file of one broker stands for a cluster of unknown size. */
function countsOf(
  pools: readonly Pool[],
  voters: number,
  widest: number,
  remarks: Remarks,
): Override[] {
  const brokers = brokersOf(pools);
  const controllers = pools.filter(({ roles }) => roles.includes("controller"));
  const combined = brokersOf(controllers);
  const isCombined = combined.length > 0 && combined.length === controllers.length;
  const quorum = voters || (totalOf(controllers) > 1 ? totalOf(controllers) : 0);
  const listed = totalOf(brokers) + (isCombined ? Math.max(0, quorum - totalOf(combined)) : 0);
  const isKnown = listed > 1 || (isCombined && quorum > 0);
  const count = listed > 1 ? Math.max(listed, widest) : listed;
  if (isKnown && count > listed) {
    remarks.doubt(
      `the files list ${listed} brokers, but a replication factor needs ${count}`,
      "add the files of the other brokers, or lower that replication factor",
      pools[0]?.from ?? "",
    );
  }
  if (combined.length > 0 && !isCombined)
    remarks.doubt(
      "all controllers run apart from the brokers",
      "make either all controllers or none of them brokers too",
      combined[0]?.from ?? "",
    );
  const set = (field: string, value: unknown, [first]: readonly Pool[]): Override[] => {
    const { from, line } = first ?? (pools[0] as Pool);
    return [{ key: `cluster.${field}`, value: String(value), from, line, name: field }];
  };
  return [
    ...(isKnown ? set("brokers", count, brokers) : []),
    ...(quorum > 0 ? set("controllers", quorum, controllers) : []),
    ...(isCombined ? set("combined", true, controllers) : []),
  ];
}

/**
 * Returns the control plane and the release that follow from the files together. Explicit values win.
 * `isDecided` is true if files of this kind choose the release.
 */
export function impliedRelease(
  overrides: readonly Override[],
  { zookeeperHosts = [], mentionsZooKeeper = false, releaseSource }: Deployment,
  from: string,
  isDecided: boolean,
  remarks: Remarks,
): Override[] {
  const given = (name: string) =>
    overrides.findLast(({ key }) => key === name || key === `cluster.${name}`)?.value;
  // A KRaft file selects the newest release without naming it.
  const named = overrides.findLast(({ key, isDefault }) => key === "kafka" && isDefault !== true);
  const found = findRelease(named?.value ?? given("kafka") ?? "");
  const isOverruled = named === undefined && given("mode") === "zookeeper";
  const release = isOverruled ? undefined : found;
  const hasZooKeeper =
    zookeeperHosts.length > 0 ||
    given("zookeeper") !== undefined ||
    (mentionsZooKeeper && release === undefined && given("controllers") === undefined);
  const mode = given("mode") ?? (hasZooKeeper ? "zookeeper" : (release?.modes[0] ?? "kraft"));
  const kafka = release?.name ?? (mode === "kraft" ? NEWEST_KAFKA.name : "3.9");
  const older = LESS_SAFE_RELEASES[mode === "kraft" ? "kraft" : "zookeeper"];
  const readings = { safe: kafka, unsafe: older < kafka ? older : kafka };
  if (named === undefined && isDecided)
    remarks.guess({ key: "kafka", value: kafka, isUnsafe: false, readings });
  else if (named === undefined) remarks.takeDefault(`--kafka ${kafka}`);
  else if (named.from && releaseSource) remarks.assume(releaseSource);
  const servers = mode === "zookeeper" && zookeeperHosts.length > 1;
  return [
    { key: "mode", value: mode, from },
    { key: "kafka", value: kafka, from },
    ...(servers ? [{ key: "cluster.zookeeper", value: `${zookeeperHosts.length}`, from }] : []),
  ];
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
  const { zookeeper, controllers = 0, combined = false, firstBroker = 1 } = cluster;
  const listed = brokersOf(pools).flatMap((pool) =>
    Array.from({ length: pool.replicas }, () => pool),
  );
  const count =
    deployment.isLive && cluster.brokers === SIZES_MAX["brokers"] ? listed.length : cluster.brokers;
  const isComplete = listed.length === count;
  const racks = listed.flatMap(({ rack }) => rack ?? []);
  const isPartial = racks.length > 0 && racks.length < listed.length;
  if (isPartial) warnOfMissingRacks(listed, cluster, remarks);
  const named = cluster.racks ?? (isComplete && racks.length > 0 ? listed.map(zoneOf) : undefined);
  const isRackAware =
    named !== undefined || deployment.zones !== undefined || (racks.length > 0 && !isPartial);
  const usual = ZONE_NAMES.slice(0, deployment.zones ?? USUAL_ZONES);
  if (named === undefined) {
    remarks.assume(
      `${plural(usual.length, "zone")}, ${isRackAware ? "each a rack" : "which Kafka does not know"}`,
    );
  }
  const ofControllers = named === undefined ? [] : controllerRacksOf(pools, cluster);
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
      config: cluster.brokerConfig[firstBroker + i],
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
  remarks.warn(SOME_RACKS_WARNING);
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
