/**
 * The broker settings that the scripts assume. With other values, a correct cluster could respond
 * differently.
 */
import { BROKER_DEFAULTS, type BrokerConfig } from "../../../model/kafka/config.ts";
import { GROUP_SIZES } from "./full-groups.ts";
import { PATIENCE_MS } from "./script.ts";
import { SESSION_MS } from "./sessions.ts";

type Key = keyof BrokerConfig;

const DEFAULTS: readonly Key[] = [
  "message.max.bytes",
  "replica.fetch.min.bytes",
  "max.incremental.fetch.session.cache.slots",
  "feature.fetchSessions",
  "feature.truncation",
  "log.cleaner.enable",
  "producer.id.expiration.ms",
  "transactional.id.expiration.ms",
  "transaction.max.timeout.ms",
  "offsets.retention.check.interval.ms",
  "group.max.session.timeout.ms",
  "group.consumer.assignors",
  "group.consumer.migration.policy",
];

type Bounds = { readonly [Name in Key]?: readonly [least: number, most: number] };

const BOUNDS: Bounds = {
  "min.insync.replicas": [1, 3],
  "transaction.state.log.min.isr": [1, 3],
  "offsets.topic.replication.factor": [3, 3],
  "transaction.state.log.replication.factor": [3, 3],
  "offset.metadata.max.bytes": [100, BROKER_DEFAULTS["offset.metadata.max.bytes"]],
  "replica.fetch.wait.max.ms": [1, 500],
  "replica.fetch.backoff.ms": [0, 1_000],
  "group.min.session.timeout.ms": [1, PATIENCE_MS],
  "group.initial.rebalance.delay.ms": [0, 3_000],
  "group.max.size": [GROUP_SIZES.classic, BROKER_DEFAULTS["group.max.size"]],
  "group.consumer.max.size": [GROUP_SIZES.consumer, BROKER_DEFAULTS["group.consumer.max.size"]],
};

/** A follower starts to copy a new partition only after its current fetch, and perhaps after a backoff. */
const WITH_GROUPS: Bounds = { "offsets.commit.timeout.ms": [3_000, 60_000] };

const WITH_CONSUMER_GROUPS: Bounds = {
  ...WITH_GROUPS,
  "group.consumer.session.timeout.ms": [4_000, 60_000],
  "group.consumer.assignment.interval.ms": [0, 1_000],
};
const WITH_PROMPT_GROUPS: Bounds = {
  ...WITH_CONSUMER_GROUPS,
  "group.consumer.assignment.interval.ms": [0, 0],
};

const OWN_BOUNDS: { readonly [script: string]: Bounds } = {
  "classic-groups": WITH_GROUPS,
  transactions: {
    ...WITH_GROUPS,
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": [1, 5_000],
  },
  "consumer-groups": { ...WITH_CONSUMER_GROUPS, "group.version": [1, 1] },
  sessions: { ...WITH_PROMPT_GROUPS, "group.min.session.timeout.ms": [1, SESSION_MS] },
  conversions: { ...WITH_PROMPT_GROUPS, "group.version": [1, 1] },
  descriptions: { ...WITH_PROMPT_GROUPS, "delete.topic.enable": [1, 1] },
  patterns: { ...WITH_PROMPT_GROUPS, "group.version": [1, 1] },
  "full-groups": {
    ...WITH_PROMPT_GROUPS,
    "group.max.size": [GROUP_SIZES.classic, GROUP_SIZES.classic],
    "group.consumer.max.size": [GROUP_SIZES.consumer, GROUP_SIZES.consumer],
  },
  "consumer-calls": WITH_PROMPT_GROUPS,
  compaction: { "log.cleaner.backoff.ms": [1, 1_000] },
};

export const needsKafka4 = (script: string): boolean =>
  OWN_BOUNDS[script]?.["group.version"] !== undefined;

/** Describes the settings that the script needs and the configuration lacks. */
export function unmetNeeds(script: string, config: BrokerConfig): string[] {
  const changed = DEFAULTS.filter((key) => config[key] !== BROKER_DEFAULTS[key]);
  const needs = changed.map((key) => `${key}=${BROKER_DEFAULTS[key]}`);
  for (const [key, [least, most]] of Object.entries({ ...BOUNDS, ...OWN_BOUNDS[script] })) {
    if (key.startsWith("group.consumer.") && config["group.version"] === 0) continue;
    const value = Number(config[key as Key]);
    if (value >= least && value <= most) continue;
    if (typeof config[key as Key] === "boolean") needs.push(`${key}=${least > 0}`);
    else needs.push(least === most ? `${key}=${least}` : `${key} between ${least} and ${most}`);
  }
  return needs;
}
