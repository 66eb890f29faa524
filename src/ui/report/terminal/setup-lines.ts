/** Describes what a trial ran: scenario, seed, cluster and settings. */

import type { ToolVersion } from "../../../analysis/replay/failure-file.ts";
import { formatBackend, formatControlPlane } from "../../../analysis/summary/format-cluster.ts";
import { historicalRelease } from "../../../scenario/cluster/historical.ts";
import type { ResolvedScenario, Scenario } from "../../../scenario/scenario.ts";
import type { ServiceEngine } from "../../../trial/applications/records.ts";
import { describeVariant } from "../../../trial/variant/names.ts";
import { field, together } from "./fields.ts";
import { generatedLines } from "./generated-lines.ts";
import { plural } from "./text.ts";

export function formatTool({ version, build }: ToolVersion): string {
  return `kafka-trial ${version} (${build})`;
}

export interface Setup {
  readonly resolved: ResolvedScenario;
  readonly seed: string;
  readonly variant: string | null;
  /** The real Kafka (a release or a folder of jars), or null for the model. */
  readonly real: string | null;
  readonly zookeeper?: string | undefined;
  readonly services?: readonly ServiceEngine[];
}

export function formatEngine({ name, title, engine }: ServiceEngine): string {
  return together(`${name}: ${title} (${engine})`);
}

export function setupLines(setup: Setup, verbose: boolean): string[] {
  return [scenarioLine(setup, verbose), ...clusterLines(setup, verbose)];
}

export function scenarioLine(
  { resolved: { scenario }, seed, variant }: Setup,
  verbose: boolean,
): string {
  const planted = variant === null ? "" : `, with the ${describeVariant(variant)}`;
  const description = verbose ? `. ${scenario.description}` : "";
  return field("Scenario", `${scenario.name}, seed ${seed}${planted}${description}`);
}

/** A brief screen leaves out the topics and the size of the quorum, unless the seed chose any of them. */
export function clusterLines(setup: Setup, verbose: boolean, isBrief = false): string[] {
  const { resolved, real, services = [] } = setup;
  const { scenario, drawn } = resolved;
  const isShort =
    isBrief && drawn.length === 0 && scenario.cluster.brokers > 0 && scenario.rollout === undefined;
  const historical = real === null ? historicalRelease(scenario) : null;
  return [
    field(
      "Cluster",
      isShort ? briefCluster(setup) : formatCluster(scenario, real, setup.zookeeper, verbose),
    ),
    ...(historical === null ? [] : [field("Behaves like", historical)]),
    ...(services.length === 0 ? [] : [field("Services", services.map(formatEngine).join("; "))]),
    ...(verbose ? generatedLines(drawn) : []),
  ];
}

function briefCluster({ resolved: { scenario }, real, zookeeper }: Setup): string {
  const { cluster, timeouts } = scenario;
  const mode = cluster.controllers === undefined ? "ZooKeeper" : "KRaft";
  const nodes = `${together(formatBackend(scenario, real, zookeeper))}, ${mode}, ${plural(cluster.brokers, "broker")}`;
  return timeouts === "default" ? nodes : `${nodes}; ${timeouts} timeouts`;
}

/** More topics are counted, unless `verbose`. */
const TOPICS_NAMED = 2;

function formatTopics(topics: Scenario["topics"], verbose: boolean): string {
  if (verbose || topics.length <= TOPICS_NAMED) {
    const names = topics.map(({ name, partitions, replicationFactor }) =>
      together(`${name} (${partitions} x RF ${replicationFactor})`),
    );
    return names.join(", ");
  }
  const partitions = topics.reduce((sum, topic) => sum + topic.partitions, 0);
  const factors = topics.map((topic) => topic.replicationFactor).sort((a, b) => a - b);
  const range = [...new Set([factors[0], factors.at(-1)])].join(" to ");
  return together(
    `${plural(topics.length, "topic")} (${plural(partitions, "partition")}, RF ${range})`,
  );
}

export function formatCluster(
  scenario: Scenario,
  real: string | null,
  zookeeper?: string,
  verbose = false,
): string {
  const { cluster, topics, timeouts } = scenario;
  const backend = formatBackend(scenario, real, zookeeper);
  const added = scenario.rollout?.controllers;
  const nodes = [
    together(backend),
    formatControlPlane(cluster),
    ...(added === undefined ? [] : [plural(added, "new controller")]),
    cluster.brokers === 0 ? "no brokers" : plural(cluster.brokers, "broker"),
  ];
  const parts = [
    nodes.join(", "),
    formatTopics(topics, verbose),
    timeouts === "default" ? "" : `${timeouts} timeouts`,
  ];
  return parts.filter((part) => part !== "").join("; ");
}
