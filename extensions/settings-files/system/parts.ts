/** Adds up the nodes, topics and clients that all files state. */

import { MIN_ISR } from "../../../src/advice/settings.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import { type Deployment, USUAL_ZONES } from "../deployment.ts";
import { DEPLOYMENT_FORMATS } from "../formats.ts";
import { prevailing } from "../node-settings.ts";
import { BROKER_SETTINGS } from "../unknown.ts";
import { filesOf, isCluster, isOfZooKeeper } from "./choice.ts";
import { clientsIn, type DescribedClient, overridesOf } from "./clients.ts";
import { withListedLogs } from "./listed-logs.ts";
import { addUpNodes, impliedRelease, type Nodes } from "./nodes.ts";
import type { Reading } from "./readings.ts";
import type { Remarks } from "./remarks.ts";
import { addUpTopics, type Topics } from "./topics.ts";
import { type Given, shortName } from "./unknowns.ts";

const DEPLOYING_FORMATS = [...DEPLOYMENT_FORMATS, "snapshot"];
const DESCRIBES_BROKERS =
  /^(mode|cluster\.(brokers|controllers|zookeeper|config\.auto\.create\.topics\.enable))$/;

export interface Parts {
  /** The names of the files, for messages. */
  readonly from: string;
  /** Everything that a scenario for the system is built from, with the command line last. */
  readonly overrides: readonly Override[];
  /** The values of single brokers' files that are not the ones in `overrides`. */
  readonly differing: readonly Override[];
  readonly topics: Topics;
  readonly producers: readonly DescribedClient[];
  readonly consumers: readonly DescribedClient[];
  readonly brokersNeeded: number;
  /** The files in which a running cluster describes itself. */
  readonly reports: readonly string[];
  readonly deployment: Deployment;
  /** True if the files describe the brokers, and not only a few of their settings. */
  readonly hasBrokers: boolean;
  /** True if they have any setting of a broker or a topic. */
  readonly knowsBrokers: boolean;
  /** True if they are of a kind that decides the release and the number of nodes. */
  readonly deploysNodes: boolean;
}

/** Files that describe no broker say nothing about racks, so they are not blamed for having none. */
function deploymentOf(readings: readonly Reading[], hasBrokers: boolean): Deployment {
  const usual = hasBrokers ? {} : { zones: USUAL_ZONES };
  return Object.assign(usual, ...readings.map(({ deployment }) => deployment));
}

/**
 * Settles each broker setting on which the nodes' files differ, in whichever order they come. With
 * `keepsDiffering`, the caller gives each broker its own value, so nothing is overridden.
 */
function agreed(
  { overrides, pools: nodes }: Nodes,
  readings: readonly Reading[],
  keepsDiffering: boolean,
  remarks: Remarks,
): { settled: Override[]; differing: Override[] } {
  const ofBrokers = readings.flatMap(({ pools, source }) =>
    source.format === "properties" && pools[0]?.roles.includes("broker") ? pools[0].from : [],
  );
  const isOfBroker = ({ from = "", key, isDefault }: Override): boolean =>
    ofBrokers.includes(from) && key.startsWith("cluster.config.") && !isDefault;
  // Files with the same ID are layers of one broker's settings, and files without one may be.
  const areSeparate = ofBrokers.every((file) => nodes.some(({ from }) => from === file));
  const keepsOwn = keepsDiffering && areSeparate && nodes.every(({ id }) => id !== undefined);
  const byKey = groupBy(overrides.filter(isOfBroker), ({ key }) => key);
  const winners = [...byKey].flatMap(([key, own]) => {
    const setting = key.replace("cluster.config.", "");
    const winner = prevailing(
      setting,
      own.toSorted((a, b) => (a.value < b.value ? -1 : 1)),
    );
    const lacking = ofBrokers.filter((file) => !own.some(({ from }) => from === file));
    if (lacking.length > 0 && setting === MIN_ISR) {
      const reach = keepsDiffering ? "there" : "to all nodes in this audit";
      remarks.warn(
        `${setting}=${winner.value} is not set in ${lacking.join(", ")}, so Kafka's default of 1 applies ${reach}`,
        "as-in-kafka",
      );
      return { key, value: "1", from: lacking[0], name: "Kafka's default" };
    }
    if (lacking.length > 0 && setting !== "log.dirs") {
      // The factors shape the topics of all brokers. Any other value stays with the brokers that have it.
      if (keepsOwn && !setting.endsWith("replication.factor")) return [];
      const from = lacking.join(", ");
      const text = `${setting}=${winner.value} is not set in ${from}, but is applied to all brokers`;
      if (areSeparate || BROKER_SETTINGS.keys.includes(key))
        remarks.doubt(text, `set ${setting} in the file of every broker`, from, false);
      else remarks.warn(text, "applied");
    }
    return winner;
  });
  const isShared = ({ key, value }: Override): boolean =>
    key.endsWith("log.dirs") || winners.some((one) => one.key === key && one.value === value);
  const differing = overrides.filter((one) => isOfBroker(one) && !isShared(one));
  const moved = [...winners, ...(keepsDiffering ? differing : [])];
  const settled = [...overrides.filter((one) => !moved.includes(one)), ...winners];
  warnOfDisagreements(settled, remarks);
  return { settled, differing };
}

/** Warns about a setting that two files set differently. The last one wins. */
export function warnOfDisagreements(overrides: readonly Override[], remarks: Remarks): void {
  const explicit = overrides.filter(({ isDefault }) => !isDefault);
  const last = new Map(explicit.map((one) => [one.key, one]));
  for (const { key, value, from, name = key } of explicit) {
    const winner = last.get(key) as Override;
    if (winner.value === value || winner.from === from || key.endsWith("log.dirs")) continue;
    remarks.warn(
      `${name}=${value} in ${from} is overridden: ${winner.from} has ${winner.value}`,
      "chosen",
    );
  }
}

/** Returns the override that decides each key: the last explicit one, or else the first default. */
export function inForce(overrides: readonly Override[]): Override[] {
  const winners = new Map<string, Override>();
  for (const one of overrides)
    if (!one.isDefault || !winners.has(one.key)) winners.set(one.key, one);
  // `--set` takes a bare name.
  return [...winners.values()].filter(
    ({ key }) => key === shortName(key) || !winners.has(shortName(key)),
  );
}

/** The ensemble that the brokers connect to says nothing about their number or release. */
function deploymentsAmong(readings: readonly Reading[]): Reading[] {
  const isConnected = readings.some(({ deployment }) => deployment.zookeeperHosts);
  return readings
    .filter((one) => DEPLOYING_FORMATS.includes(one.source.format) && isCluster(one))
    .filter(
      ({ deployment, pools }) =>
        !(isConnected && deployment.zookeeperServers && pools.length === 0),
    );
}

export function partsOf(
  written: readonly Reading[],
  given: Given,
  remarks: Remarks,
): {
  parts: Parts;
  nodes: Nodes;
  ofCluster: Override[];
  stated: Override[];
} {
  const readings = withListedLogs(written, remarks);
  const from = [...new Set(readings.map(({ source }) => source.files[0].file))].join(", ");
  const topics = addUpTopics(readings, given.overrides);
  const factors = [...readings.flatMap(({ overrides }) => overrides), ...given.overrides]
    .filter(({ key }) => /replication\.?factor$/i.test(key))
    .map(({ value }) => Number(value) || 0);
  const widest = Math.max(0, ...new Set(factors));
  const nodes = addUpNodes(readings, widest, remarks);
  const ofEnsemble = readings.filter(isOfZooKeeper).flatMap(({ overrides }) => overrides);
  const ofBrokers = nodes.overrides.filter((override) => !ofEnsemble.includes(override));
  const deployment = deploymentOf(readings, ofBrokers.length + nodes.pools.length > 0);
  const { settled: ofCluster, differing } = agreed(
    nodes,
    readings,
    given.keepsDiffering === true,
    remarks,
  );
  const producers = clientsIn(readings, "producers", given.library);
  const consumers = clientsIn(readings, "consumers", given.library);
  const stated = [
    ...ofCluster,
    ...topics.overrides,
    ...overridesOf(producers),
    ...overridesOf(consumers),
  ];
  const deployments = deploymentsAmong(readings);
  const deploysNodes = deployments.length > 0;
  const hasRelease = deployments.some(({ source }) => source.format !== "ansible");
  const implied = impliedRelease(
    [...stated, ...given.overrides],
    deployment,
    from,
    hasRelease,
    remarks,
  );
  // `implied` has replaced the release that a file only suggests.
  const isKept = ({ key, isDefault }: Override): boolean => key !== "kafka" || !isDefault;
  const overrides = [...implied, ...stated.filter(isKept), ...given.overrides];
  const brokersNeeded = Math.max(widest, topics.brokerIds.length);
  const knowsBrokers = ofBrokers.length + nodes.pools.length + topics.overrides.length > 0;
  const hasBrokers =
    nodes.pools.length > 0 || ofBrokers.some(({ key }) => DESCRIBES_BROKERS.test(key));
  const parts = {
    from,
    overrides,
    differing,
    topics,
    producers,
    consumers,
    brokersNeeded,
    deployment,
    hasBrokers,
    knowsBrokers,
    deploysNodes,
    reports: readings
      .filter(({ source }) => ["snapshot", "topic description"].includes(source.format))
      .flatMap(filesOf),
  };
  return { parts, nodes, ofCluster: ofCluster.filter(isKept), stated };
}
