/** Adds up the nodes of all files, and finds their release. */

import {
  DEFAULT_KAFKA,
  findRelease,
  NEWEST_KAFKA,
} from "../../../src/scenario/cluster/kafka-release.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import type { Deployment } from "../deployment.ts";
import { brokersOf } from "../node-settings.ts";
import { type Pool, totalOf } from "../pools.ts";
import type { Reading } from "./readings.ts";
import type { Remarks } from "./remarks.ts";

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
      remarks.warn(
        `${[...files].join(" and ")} describe the same node ${key}, which counts once`,
        "applied",
      );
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
 * Returns the control plane and the release that follow from the files together. Explicit values win, and
 * files that show no KRaft have ZooKeeper. `isDecided` is true if files of this kind choose the release.
 */
export function impliedRelease(
  overrides: readonly Override[],
  { zookeeperHosts = [], releaseSource }: Deployment,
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
  const hasZooKeeper = zookeeperHosts.length > 0 || given("zookeeper") !== undefined;
  const unstated = given("controllers") === undefined ? "zookeeper" : "kraft";
  const mode = given("mode") ?? (hasZooKeeper ? "zookeeper" : (release?.modes[0] ?? unstated));
  const kafka = release?.name ?? (mode === "kraft" ? NEWEST_KAFKA.name : DEFAULT_KAFKA.name);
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
