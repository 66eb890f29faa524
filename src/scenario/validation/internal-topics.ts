/** A scenario may create one of Kafka's internal topics itself, for example to place its replicas. */
import {
  isInternal,
  OFFSETS_TOPIC,
  TRANSACTIONS_TOPIC,
} from "../../model/protocol/internal-topics.ts";
import { brokerConfigs } from "../facts.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";
import type { Complaint } from "../schema/schema-message.ts";

const PARTITION_COUNTS = [
  [OFFSETS_TOPIC, "offsets.topic.num.partitions"],
  [TRANSACTIONS_TOPIC, "transaction.state.log.num.partitions"],
] as const;

/** The coordinators must find all of its partitions, and no client may use it for its own records. */
export function internalTopicComplaints(scenario: Scenario): Complaint[] {
  const { topics, producers, consumers, transfers, streams } = scenario;
  if (!topics.some(({ name }) => isInternal(name))) return [];
  const found: Complaint[] = [];
  const used = new Set([
    ...[...producers, ...consumers].flatMap((client) => client.topics ?? []),
    ...(transfers ? [transfers.topic ?? topics[0]?.name] : []),
    streams?.from,
    streams?.to,
  ]);
  const isAlone = topics.every(({ name }) => isInternal(name));
  topics.forEach(({ name, partitions }, i) => {
    if (!isInternal(name)) return;
    if (isAlone || used.has(name)) {
      const message = `${name} is an internal topic of Kafka, so the clients need another topic`;
      found.push({ path: ["topics", i, "name"], message });
    }
    const [, key] = PARTITION_COUNTS.find(([topic]) => topic === name) ?? [];
    const needed = key && brokerConfigs(scenario).find((one) => one[key] !== partitions)?.[key];
    if (needed === undefined) return;
    const message = `${name} must have ${needed} partitions, as ${key} says. Change either, or leave the topic out, and Kafka creates it`;
    found.push({ path: ["topics", i, "partitions"], message });
  });
  return found;
}
