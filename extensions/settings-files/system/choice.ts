/** Chooses the cluster to audit among those of a folder, and leaves out samples and other environments. */

import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { distinctBy, groupBy } from "../../../src/util/group-by.ts";
import { folderOf } from "../contents.ts";
import { isSameHost, LOCALHOST } from "../hosts.ts";
import { brokersOf } from "../node-settings.ts";
import { isOfQuorum } from "../other-plane.ts";
import { totalOf } from "../pools.ts";
import { stageOfPath } from "../stages.ts";
import { listed } from "../text/listed.ts";
import { homeOf, Quorums } from "./quorums.ts";
import type { Reading } from "./readings.ts";

export interface Choice {
  readonly readings: Reading[];
  readonly others: Reading[];
  /** The doubts about the choice. */
  readonly warnings: string[];
  /** The doubts about whether the chosen nodes are one cluster. */
  readonly notes: SettingNote[];
  /** The files of quorums among `others`. They describe no brokers, so they cast no doubt on the choice. */
  readonly otherQuorums: string[];
}

export function filesOf({ source }: Reading): string[] {
  return source.files.map(({ file }) => file);
}

export function isOfZooKeeper({ source }: Reading): boolean {
  return source.format === "zookeeper";
}

/** Also true for a deployment of ZooKeeper that does not mention Kafka. */
function hasOnlyQuorum(reading: Reading): boolean {
  const { source, deployment, pools } = reading;
  if (isOfQuorum(reading)) return true;
  const mayHaveBrokers = source.files.some(({ text }) => /kafka|broker|connect/i.test(text));
  return deployment.zookeeperUnit !== undefined && pools.length === 0 && !mayHaveBrokers;
}

/** True if it configures brokers, unlike a file of topics or of a client. */
export function isCluster({ overrides, pools, source }: Reading): boolean {
  if (source.format === "zookeeper") return false;
  const isOfCluster = ({ key }: { key: string }): boolean => /^(cluster\.|mode$|kafka$)/.test(key);
  if (source.format !== "kubernetes") return pools.length > 0 || overrides.some(isOfCluster);
  const has = (kind: RegExp): boolean => source.files.some(({ text }) => kind.test(text));
  if (has(/kind"?: *"?(Kafka|StatefulSet|Deployment)\b/)) return overrides.some(isOfCluster);
  // Strimzi's node pools may be in a separate folder.
  return !has(/kind"?: *"?KafkaNodePool/) && overrides.some(({ key }) => key === "cluster.brokers");
}

/** Also true for a cluster of which no setting is known. */
export function standsForCluster(reading: Reading): boolean {
  const { source, deployment, notes } = reading;
  const hasUnknownSettings =
    source.format === "properties" &&
    notes.some(({ unknown }) => unknown?.keys.some((key) => key.startsWith("cluster.config.")));
  return isCluster(reading) || deployment.hasCluster === true || hasUnknownSettings;
}

/** True for a file from Kafka's or Confluent's distribution that still has the values that it came with. */
function isUnedited({ source, overrides, pools }: Reading): boolean {
  const [{ text }] = source.files;
  if (
    source.format !== "properties" ||
    !text.includes("Licensed to the Apache Software Foundation")
  )
    return false;
  if (pools.length === 0) return overrides.every(({ value }) => value === "test-consumer-group");
  return (
    /^log\.dirs=(\/tmp\/(kafka|kraft-[a-z]+)-logs|\/var\/lib\/kafka)\s*$/m.test(text) &&
    /^(zookeeper\.connect|controller\.quorum\.[a-z.]+)=(1@)?localhost:\d+\s*$/m.test(text) &&
    !/^(min\.insync\.replicas|default\.replication\.factor|broker\.rack)\b/m.test(text)
  );
}

/** Returns a function that ranks paths: 1 for production, and -1 for development, tests and samples. */
function stages(all: readonly Reading[]): (paths: readonly string[]) => number {
  // The folders that all files share say nothing about any of them.
  const [first = [], ...others] = all.flatMap(filesOf).map((file) => file.split("/"));
  const shared = first.findIndex((part, i) => others.some((parts) => parts[i] !== part));
  return (paths) => {
    const own = paths.map((path) => path.split("/").slice(Math.max(shared, 0)).join("/")).join(" ");
    return stageOfPath(own);
  };
}

function sizeOf(some: readonly Reading[]): number {
  const stated = some[0]?.overrides.findLast(({ key }) => key === "cluster.brokers");
  const nodes = distinctBy(
    some.flatMap(({ pools }) => pools),
    (pool) => pool.id ?? pool,
  );
  return Number(stated?.value ?? totalOf(brokersOf(nodes)));
}

/** An unedited file is a node only if it lies beside edited ones with its ensemble, and none has its ID. */
function withoutSamples(nodes: readonly Reading[]): readonly Reading[] {
  const edited = nodes.filter((one) => !isUnedited(one));
  const hasLocalQuorum = ({ deployment }: Reading): boolean =>
    deployment.zookeeperHosts?.includes(LOCALHOST) ?? true;
  const isNode = (sample: Reading): boolean =>
    edited.some((one) => homeOf(one) === homeOf(sample) && hasLocalQuorum(one)) &&
    !edited.some(({ pools }) => pools[0]?.id === sample.pools[0]?.id);
  if (edited.length === 0)
    return nodes.filter((one) => homeOf(one) === homeOf(nodes[0] as Reading));
  return nodes.filter((one) => edited.includes(one) || isNode(one));
}

/** True if files in different folders give the same ID. Kafka's samples do not count. */
function repeatsNode(nodes: readonly Reading[]): boolean {
  const known = nodes.filter((one) => one.pools[0]?.id !== undefined && !isUnedited(one));
  return [...groupBy(known, ({ pools }) => pools[0]?.id).values()].some(
    (same) => new Set(same.map(homeOf)).size > 1,
  );
}

/**
 * Splits the files of single nodes by folder, as far as it takes to have each ID once. Folders without a
 * common ID stay together, because each node may have its own. `depth` counts the folders already compared.
 */
function setupsOf(nodes: readonly Reading[], depth = 0): (readonly Reading[])[] {
  if (!repeatsNode(nodes)) return [nodes];
  const folders = [...groupBy(nodes, (one) => homeOf(one).split(/[/\\]/)[depth])];
  const stemOf = (name = ""): string => name.replace(/\d+/g, "");
  // Numbered folders, such as `node1` and `node2`, find each other before any other joins them.
  const alike = [...groupBy(folders, ([name]) => stemOf(name)).values()].sort(
    (a, b) => b.length - a.length,
  );
  const parts = alike
    .flat()
    .flatMap(([name, own]) => (name === undefined ? [own] : setupsOf(own, depth + 1)));
  const setups: Reading[][] = [];
  for (const part of parts) {
    const fitting = setups.find((one) => !repeatsNode([...one, ...part]));
    if (fitting === undefined) setups.push([...part]);
    else fitting.push(...part);
  }
  return setups;
}

/**
 * True if the brokers have one address of ZooKeeper, which leaves the size of the ensemble open, and `files`
 * deploy a server of that name. The names of one tool mean nothing to another.
 */
function isConnectedTo(brokers: readonly Reading[], files: readonly Reading[]): boolean {
  const [host, other] = new Set(
    brokers.flatMap(({ deployment }) => deployment.zookeeperHosts ?? []),
  );
  if (host === undefined || host === LOCALHOST || other !== undefined) return false;
  return files.some(
    ({ source: { format }, deployment: { zookeeperServers = [] } }) =>
      brokers.every(({ source }) => [format, "properties"].includes(source.format)) &&
      zookeeperServers.some((server) => isSameHost(host, server)),
  );
}

/** True if `files` describe only a quorum, the brokers lack one, and nothing shows that theirs is another. */
function isQuorumOf(brokers: readonly Reading[], files: readonly Reading[]): boolean {
  if (!files.every(hasOnlyQuorum)) return false;
  const states = (name: string): boolean =>
    brokers.some(({ overrides }) => overrides.some(({ key }) => key === name));
  if (!states("cluster.zookeeper") && isConnectedTo(brokers, files)) return true;
  const isZooKeeperKnown =
    states("cluster.zookeeper") || brokers.some(({ deployment }) => deployment.zookeeperHosts);
  const hasControllers = ({ pools }: Reading): boolean =>
    pools.some(({ roles }) => roles.includes("controller"));
  if (isZooKeeperKnown || brokers.some(hasControllers)) return false;
  if (!files.some(hasControllers)) return !states("mode");
  const [wanted = [], own = []] = [brokers, files].map((some) =>
    some.flatMap(({ deployment }) => deployment.controllerHosts ?? []),
  );
  if (own.length === 0 || own.some((host) => wanted.includes(host))) return true;
  // A single bootstrap address may stand for any controllers, except for those on a developer's machine.
  return !states("cluster.controllers") && !own.includes(LOCALHOST);
}

/** A file of variables without an ID is no node. It completes those beside it that name no quorum. */
function asPartOfNodes(reading: Reading, all: readonly Reading[]): Reading {
  const { source, pools } = reading;
  const isFragment =
    source.files[0].file.endsWith(".env") && pools.every(({ id }) => id === undefined);
  if (!isFragment) return reading;
  const nodes = all
    .filter((one) => one !== reading && one.source.format === "properties")
    .flatMap((one) => (homeOf(one) === homeOf(reading) ? one.pools : []));
  const isPart = nodes.length > 0 && nodes.every(({ quorum }) => quorum === undefined);
  return isPart ? { ...reading, pools: [], nodeOrigins: [] } : reading;
}

/**
 * Prefers production, then size, then a deployment to loose files. Topics and clients stay, unless they are
 * another's. `unread` are the files that define a cluster in a format that no reader knows.
 */
export function chooseCluster(found: readonly Reading[], unread: readonly string[]): Choice {
  const all = found.map((one) => asPartOfNodes(one, found));
  const stageOf = stages(all);
  const isLoose = ({ source }: Reading): boolean => source.format === "properties";
  const quorums = new Quorums(all, isUnedited);
  // The files of single nodes can form one cluster only if they name the same kind of quorum.
  const clusterOf = (one: Reading) =>
    isLoose(one) ? `${one.pools[0]?.quorum} ${stageOf([homeOf(one)])}` : one;
  const rankOf = (some: readonly Reading[]): number[] => [
    Number(!some.every(isUnedited)),
    Number(!some.every(hasOnlyQuorum)),
    // One file's name, such as that of a backup, does not speak for the other nodes.
    Math.max(...some.map((one) => stageOf(filesOf(one)))),
    sizeOf(some),
    Number(some.some(isCluster)),
    Number(!some.some(isLoose)),
  ];
  const [best = [], ...ranked] = [...groupBy(all.filter(standsForCluster), clusterOf).values()]
    .flatMap((nodes) => quorums.clustersOf(nodes))
    .flatMap((nodes) => setupsOf(nodes))
    .map(withoutSamples)
    .sort(
      (a, b) =>
        rankOf(b)
          .map((rank, i) => rank - (rankOf(a)[i] ?? 0))
          .find(Boolean) ?? 0,
    );
  const quorum = ranked.find(
    (some) =>
      stageOf(some.flatMap(filesOf)) >= Math.min(0, stageOf(best.flatMap(filesOf))) &&
      isQuorumOf(best, some),
  );
  const chosen = [...best, ...(quorum ?? [])];
  const rivals = ranked.filter((some) => some !== quorum);
  const isIn = (reading: Reading, folder: string): boolean =>
    filesOf(reading).some((file) => file.startsWith(`${folder}/`));
  const foreign = [...rivals.flat().map(homeOf), ...unread.map(folderOf)].filter(
    (folder) => chosen.length > 0 && !chosen.some((one) => isIn(one, folder)),
  );
  const isReal = chosen.length > 0 && stageOf(chosen.flatMap(filesOf)) >= 0;
  const isKept = (one: Reading): boolean => {
    if (standsForCluster(one)) return chosen.includes(one);
    // An application often has a separate Compose file for development.
    if (one.source.format === "application") return true;
    if (isUnedited(one) && !all.every(isUnedited)) return false;
    return !foreign.some((folder) => isIn(one, folder)) && !(isReal && stageOf([homeOf(one)]) < 0);
  };
  const [readings, others] = [all.filter(isKept), all.filter((one) => !isKept(one))];
  const ofKafka = others.filter((one) => !hasOnlyQuorum(one));
  const otherQuorums = others.filter(hasOnlyQuorum).flatMap(filesOf);
  const warnings = warningsOf(chosen, readings, ofKafka);
  return { readings, others, warnings, notes: quorums.notesOn(best), otherQuorums };
}

function warningsOf(
  chosen: readonly Reading[],
  readings: readonly Reading[],
  others: readonly Reading[],
): string[] {
  const used = new Set(readings.flatMap(filesOf));
  // The files of clusters come first, because the list may be cut short.
  const ordered = others
    .filter((one) => !isUnedited(one) || isCluster(one))
    .toSorted(
      (a, b) =>
        Number(isUnedited(a)) - Number(isUnedited(b)) ||
        Number(standsForCluster(b)) - Number(standsForCluster(a)),
    );
  const unused = [...new Set(ordered.flatMap(filesOf))].filter((file) => !used.has(file));
  const own = listed(chosen.flatMap(filesOf));
  const what = ordered.some(standsForCluster) ? "several clusters" : "several environments";
  return [
    ...(unused.length > 0
      ? [
          `the folder describes ${what}. The one in ${own} is used, and not ${listed(unused)}. To use another, name its files`,
        ]
      : []),
    ...(chosen.length > 0 && chosen.every(isUnedited)
      ? [`${own}: this looks like Kafka's unedited sample, and not like a cluster that is in use`]
      : []),
  ];
}
