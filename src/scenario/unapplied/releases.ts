/** Finds the settings that the model applies although the scenario's release does not have them. */

import type { BrokerConfig } from "../../model/kafka/config.ts";
import { isOlder } from "../../util/versions.ts";
import { isBefore, type KafkaRelease } from "../cluster/kafka-release.ts";
import { AS_IN_KAFKA, type Path, type UnappliedSetting } from "./unapplied.ts";

/** The oldest release that has each setting. KRaft's own settings need no entry. */
const SINCE: { readonly [key: string]: string } = {
  "log.message.timestamp.before.max.ms": "3.6",
  "log.message.timestamp.after.max.ms": "3.6",
  "message.timestamp.before.max.ms": "3.6",
  "message.timestamp.after.max.ms": "3.6",
  "producer.id.expiration.ms": "3.4",
  "producer.id.expiration.check.interval.ms": "3.4",
  "transaction.partition.verification.enable": "3.6",
  "partitioner.ignore.keys": "3.3",
  "log.initial.task.delay.ms": "3.8",
  "retry.backoff.max.ms": "3.7",
  "metadata.recovery.strategy": "3.8",
  "metadata.recovery.rebootstrap.trigger.ms": "4.0",
  "transaction.version": "4.0",
  "group.consumer.regex.refresh.interval.ms": "4.1",
  "group.consumer.assignment.interval.ms": "4.3",
};

export function lacksSetting(release: string, key: string): boolean {
  return isOlder(release, SINCE[key] ?? release);
}

/** Before KIP-854, a real log forgets a producer when its transactional ID would expire. */
export function producerExpirationMs(release: string, config: BrokerConfig): number {
  const own = config["producer.id.expiration.ms"];
  if (!lacksSetting(release, "producer.id.expiration.ms")) return own;
  // An upgrade may bring the other setting into effect.
  return Math.min(own, config["transactional.id.expiration.ms"]);
}

export function missingInRelease(
  release: KafkaRelease,
  path: Path,
  value: unknown,
  isReal = false,
): UnappliedSetting[] {
  const key = String(path.at(-1));
  const isByDuration = key === "auto.offset.reset" && String(value).startsWith("by_duration");
  const since = isByDuration ? "4.0" : SINCE[key];
  if (since === undefined || !isBefore(release, since)) return [];
  const outcome = `${isByDuration ? "has a value that " : ""}does not exist in Kafka ${release.name}`;
  const reason = isReal ? `it needs ${since} or later` : `the model applies it as ${since} does`;
  const remedy = `Remove ${key}, or select Kafka ${since} or later`;
  // Only a real broker ignores it, as the user's would.
  return [{ path, outcome, reason, consequence: isReal ? AS_IN_KAFKA : { remedy } }];
}
