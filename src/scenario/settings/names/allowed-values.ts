/** The allowed values of Kafka's enumerated settings. */

import { MIGRATION_POLICIES } from "../../../model/kafka/coordinator/consumer/migration.ts";

const POLICIES = ["delete", "compact", "compact,delete", "delete,compact"] as const;
const TIMESTAMPS = ["CreateTime", "LogAppendTime"] as const;

const WORDS: { readonly [key: string]: readonly string[] } = {
  acks: ["all", "-1", "0", "1"],
  "cleanup.policy": POLICIES,
  "log.cleanup.policy": POLICIES,
  "message.timestamp.type": TIMESTAMPS,
  "log.message.timestamp.type": TIMESTAMPS,
  "auto.offset.reset": ["earliest", "latest", "none"],
  "metadata.recovery.strategy": ["none", "rebootstrap"],
  "group.protocol": ["classic", "consumer"],
  "group.consumer.migration.policy": MIGRATION_POLICIES,
  "isolation.level": ["read_uncommitted", "read_committed"],
  "feature.truncation": ["epoch", "hw"],
};

/** Returns an empty list if the setting accepts any string. */
export function allowedValues(key: string): readonly string[] {
  return WORDS[key] ?? [];
}
