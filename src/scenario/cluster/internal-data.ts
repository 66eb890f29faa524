/** Kafka's internal topics with a `size`, which exist before any coordinator has created them. */

import { BROKER_DEFAULTS } from "../../model/kafka/config.ts";
import {
  javaHash,
  OFFSETS_TOPIC,
  TRANSACTIONS_TOPIC,
} from "../../model/protocol/internal-topics.ts";
import { formatSize } from "../../util/format-size.ts";
import { transferNames } from "../facts.ts";
import { type Fields, isFields } from "../fields.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";
import { type SettingNote, warningNote } from "../settings/read-settings.ts";
import { partitionSizesOf } from "./existing-data.ts";

/** At the model's cost for a record, a coordinator loads this many bytes of offsets in half a second. */
const QUICKLY_LOADED = 10_000_000;

/**
 * Gives each such topic the settings with which Kafka would have created it. As in Kafka, its number of
 * partitions overrides the brokers' setting. Operates on the file's contents before validation.
 */
export function withInternalSettings(scenario: unknown): unknown {
  if (!isFields(scenario) || !Array.isArray(scenario["topics"])) return scenario;
  const cluster = scenario["cluster"] ?? {};
  const brokers = isFields(cluster) && (cluster["config"] ?? {});
  if (!isFields(cluster) || !isFields(brokers)) return scenario;
  const settings = { ...BROKER_DEFAULTS, ...brokers };
  const counts: { [setting: string]: unknown } = {};
  const topics = scenario["topics"].map((topic: unknown) => {
    if (!isFields(topic) || topic["size"] === undefined) return topic;
    const { name, config = {} } = topic;
    if ((name !== OFFSETS_TOPIC && name !== TRANSACTIONS_TOPIC) || !isFields(config)) return topic;
    const prefix = name === OFFSETS_TOPIC ? "offsets.topic" : "transaction.state.log";
    const partitions = topic["partitions"] ?? settings[`${prefix}.num.partitions`];
    counts[`${prefix}.num.partitions`] = partitions;
    const created: Fields = {
      "cleanup.policy": "compact",
      "segment.bytes": settings[`${prefix}.segment.bytes`],
      ...(name === TRANSACTIONS_TOPIC && {
        "min.insync.replicas": settings["transaction.state.log.min.isr"],
        "unclean.leader.election.enable": false,
      }),
    };
    return { ...topic, partitions, config: { ...created, ...config } };
  });
  if (Object.keys(counts).length === 0) return scenario;
  return { ...scenario, topics, cluster: { ...cluster, config: { ...brokers, ...counts } } };
}

/** Existing data has no records, so a new coordinator takes no time to load it. */
export function coordinatorLoadNotes(scenario: Scenario): SettingNote[] {
  const { topics, consumers, streams, faults, admin, nemesis } = scenario;
  if (faults.length + admin.length === 0 && nemesis === undefined) return [];
  return topics.flatMap((topic) => {
    const { name, partitions } = topic;
    if (name !== OFFSETS_TOPIC && name !== TRANSACTIONS_TOPIC) return [];
    const groups = consumers.flatMap(({ group }) => group ?? []);
    const clients = name === OFFSETS_TOPIC ? groups : transferNames(scenario);
    const used = new Set(clients.map((client) => javaHash(client) % partitions));
    const sizes = partitionSizesOf(topic).filter((_, i) => streams !== undefined || used.has(i));
    const largest = Math.max(0, ...sizes);
    if (largest <= QUICKLY_LOADED) return [];
    const warning = `the time that a new coordinator needs to load ${formatSize(largest)} of ${name} is not simulated`;
    return warningNote("size", warning, {
      bearsOn: ["outage", "lag", "reprocessed"],
      remedy: `Add --set "topics[${name}].size=0", to test without that data`,
    });
  });
}
