/**
 * The default cluster served when no scenario is given: no faults, and topics are created
 * automatically.
 */

import type { ScenarioSource } from "../../../src/campaign/library.ts";
import { numberingOf } from "../../../src/scenario/cluster/broker-ids.ts";
import { NEWEST_KAFKA } from "../../../src/scenario/cluster/kafka-release.ts";
import type { Override } from "../../../src/scenario/overrides.ts";

export const DEVELOPMENT: ScenarioSource = {
  argument: "development",
  file: "development",
  isShipped: true,
  text: `name: development
description: A calm cluster for whoever connects.
cluster:
  zookeeper: 1
  brokers: 3
  config: { default.replication.factor: 3, group.initial.rebalance.delay.ms: 0 }
topics: []
`,
};

/**
 * Combines the defaults with the user's overrides, which take precedence. `brokerIds` come from
 * config files.
 */
export function developmentSettings(
  overrides: readonly Override[],
  brokerIds: readonly number[] = [],
): Override[] {
  const isSet = (name: RegExp) => overrides.some(({ key }) => name.test(key));
  // Use the latest release unless the user chose a version or set something specific to ZooKeeper.
  const isOfRelease = isSet(/^(kafka|mode|cluster\.(?!brokers|firstBroker|brokerIds))|zookeeper/i);
  const isNumbered = overrides.some(
    ({ key, from }) => !from && /(firstBroker|brokerIds)$/.test(key),
  );
  const ids = [...new Set(brokerIds)].sort((a, b) => a - b);
  const numbering =
    numberingOf(ids).brokerIds === undefined
      ? { key: "cluster.firstBroker", value: `${ids[0]}` }
      : { key: "cluster.brokerIds", value: ids.join() };
  return [
    ...(isOfRelease ? [] : [{ key: "kafka", value: NEWEST_KAFKA.name }]),
    ...replicasFor(overrides),
    ...(isNumbered || ids.length === 0 ? [] : [numbering]),
  ];
}

const COPIES = 3;
/** Replication settings that Kafka defaults to 3 and its sample config files set to 1. */
const REPLICATED: { readonly [key: string]: number } = {
  "default.replication.factor": COPIES,
  "offsets.topic.replication.factor": COPIES,
  "transaction.state.log.replication.factor": COPIES,
  "transaction.state.log.min.isr": 2,
};

/**
 * Caps replication factors at the broker count. Otherwise a small cluster could not create topics
 * or elect group coordinators.
 */
export function replicasFor(overrides: readonly Override[]): Override[] {
  const requested = overrides.findLast(({ key }) => /^(cluster\.)?brokers$/.test(key));
  const brokers = Number(requested?.value ?? COPIES);
  if (!(brokers >= 1)) return [];
  return Object.entries(REPLICATED)
    .filter(([, copies]) => copies > brokers)
    .map(([key]) => ({ key: `cluster.config.${key}`, value: `${brokers}` }));
}
