/**
 * The broker settings that the scripts assume. With other values, a correct cluster could respond
 * differently.
 */
import { BROKER_DEFAULTS, type BrokerConfig } from "../../../model/kafka/config.ts";
import { PATIENCE_MS } from "./script.ts";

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
  "offset.metadata.max.bytes",
  "offsets.retention.check.interval.ms",
  "group.max.size",
  "group.max.session.timeout.ms",
  "group.consumer.max.size",
  "group.consumer.assignors",
  "group.consumer.migration.policy",
];

type Bounds = { readonly [Name in Key]?: readonly [least: number, most: number] };

const BOUNDS: Bounds = {
  "min.insync.replicas": [1, 3],
  "transaction.state.log.min.isr": [1, 3],
  "offsets.topic.replication.factor": [3, 3],
  "transaction.state.log.replication.factor": [3, 3],
  "replica.fetch.wait.max.ms": [1, 500],
  "replica.fetch.backoff.ms": [0, 1_000],
  "group.min.session.timeout.ms": [1, PATIENCE_MS],
  "group.initial.rebalance.delay.ms": [0, 3_000],
};

/** A follower starts to copy a new partition only after its current fetch, and perhaps after a backoff. */
const WITH_GROUPS: Bounds = { "offsets.commit.timeout.ms": [3_000, 60_000] };

const OWN_BOUNDS: { readonly [script: string]: Bounds } = {
  "classic-groups": WITH_GROUPS,
  transactions: {
    ...WITH_GROUPS,
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": [1, 5_000],
  },
  "consumer-groups": {
    ...WITH_GROUPS,
    "group.version": [1, 1],
    "group.consumer.session.timeout.ms": [4_000, 60_000],
    "group.consumer.assignment.interval.ms": [0, 1_000],
  },
  compaction: { "log.cleaner.backoff.ms": [1, 1_000] },
};

/** Describes the settings that the script needs and the configuration lacks. */
export function unmetNeeds(script: string, config: BrokerConfig): string[] {
  const changed = DEFAULTS.filter((key) => config[key] !== BROKER_DEFAULTS[key]);
  const needs = changed.map((key) => `${key}=${BROKER_DEFAULTS[key]}`);
  for (const [key, [least, most]] of Object.entries({ ...BOUNDS, ...OWN_BOUNDS[script] })) {
    const value = Number(config[key as Key]);
    if (value >= least && value <= most) continue;
    needs.push(least === most ? `${key}=${least}` : `${key} between ${least} and ${most}`);
  }
  return needs;
}
