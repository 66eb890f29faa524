/** The cluster that is served when no scenario is named: calm, with topics made as clients ask for them. */

import { NEWEST_KAFKA } from "../../scenario/kafka-release.ts";
import type { Override } from "../../scenario/overrides.ts";
import { parseScenarioFile, type ScenarioFile } from "../../scenario/scenario-file.ts";

export function developmentScenario(): ScenarioFile {
  return parseScenarioFile(
    `name: development
description: A calm cluster for whoever connects.
cluster:
  zookeeper: 1
  brokers: 3
  config: { default.replication.factor: 3, group.initial.rebalance.delay.ms: 0 }
topics: []
`,
    "development",
  );
}

/** What it has besides what was asked for, which counts more. `brokerIds`: those in files of settings. */
export function developmentSettings(
  overrides: readonly Override[],
  brokerIds: readonly number[] = [],
): Override[] {
  const isTold = (name: RegExp) => overrides.some(({ key }) => name.test(key));
  // The newest release, unless somebody says what Kafka it is, or sets what only ZooKeeper has.
  const isOfRelease = isTold(/^(kafka|mode|cluster\.(?!brokers|firstBroker))|zookeeper/i);
  return [
    ...(isOfRelease ? [] : [{ key: "kafka", value: NEWEST_KAFKA.name }]),
    ...replicasFor(overrides),
    ...(brokerIds.length === 0 || isTold(/firstBroker$/)
      ? []
      : [{ key: "cluster.firstBroker", value: `${Math.min(...brokerIds)}` }]),
  ];
}

const COPIES = 3;
/** Kafka asks for three replicas of these, and the files that come with it for one. */
const REPLICATED: { readonly [key: string]: number } = {
  "default.replication.factor": COPIES,
  "offsets.topic.replication.factor": COPIES,
  "transaction.state.log.replication.factor": COPIES,
  "transaction.state.log.min.isr": 2,
};

/** As many as there are brokers: with less of them no group would get a coordinator, and no topic be made. */
export function replicasFor(overrides: readonly Override[]): Override[] {
  const asked = overrides.findLast(({ key }) => /^(cluster\.)?brokers$/.test(key));
  const brokers = Number(asked?.value ?? COPIES);
  if (!(brokers >= 1)) return [];
  return Object.entries(REPLICATED)
    .filter(([, copies]) => copies > brokers)
    .map(([key]) => ({ key: `cluster.config.${key}`, value: `${brokers}` }));
}
