/** The settings that advice is about, and their values. */
import { BROKER_DEFAULTS, TOPIC_KEYS } from "../model/kafka/config.ts";
import type { Scenario } from "../scenario/scenario.ts";

export const MIN_ISR = "min.insync.replicas";
export const UNCLEAN = "unclean.leader.election.enable";
export const OFFSETS_FACTOR = "offsets.topic.replication.factor";

export const TRANSACTIONS_FACTOR = "transaction.state.log.replication.factor";
export const TRANSACTIONS_MIN_ISR = "transaction.state.log.min.isr";

/** The number of replicas that the advice recommends. */
export const COPIES = 3;

export type Config = Scenario["cluster"]["config"];

export type SettingValue = string | number | boolean;

export type Settings = { readonly [setting: string]: SettingValue };

/** The part of a system that has a setting. */
export type SettingOwner = "cluster" | "topics" | "producer" | "consumer";

interface Configured {
  readonly config: Config;
}

/** Returns the value that is in force for a topic: its own, the brokers', or Kafka's default. */
export function settingOf(
  topic: Configured,
  key: keyof typeof TOPIC_KEYS,
  { config }: Configured,
): unknown {
  return topic.config[key] ?? config[TOPIC_KEYS[key]] ?? BROKER_DEFAULTS[TOPIC_KEYS[key]];
}
