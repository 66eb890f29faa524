/** A scenario may create one of Kafka's internal topics itself, for example to place its replicas. */
import {
  isInternal,
  javaHash,
  OFFSETS_TOPIC,
  TRANSACTIONS_TOPIC,
} from "../../model/protocol/internal-topics.ts";
import { brokerConfigs, transferNames } from "../facts.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";
import type { Complaint } from "../schema/schema-message.ts";

/** An internal topic that has fewer partitions than its coordinators are told to use. */
export interface ShortTopic {
  /** The topic's position in the scenario. */
  readonly index: number;
  readonly setting: string;
  readonly needed: number;
  /** A group or a transactional ID of the scenario whose partition is missing, if there is one. */
  readonly stranded: string | undefined;
}

export function shortInternalTopics(scenario: Scenario): ShortTopic[] {
  return scenario.topics.flatMap(({ name, partitions }, index) => {
    if (name !== OFFSETS_TOPIC && name !== TRANSACTIONS_TOPIC) return [];
    const isOffsets = name === OFFSETS_TOPIC;
    const setting = isOffsets
      ? "offsets.topic.num.partitions"
      : "transaction.state.log.num.partitions";
    const needed = Math.max(...brokerConfigs(scenario).map((config) => config[setting]));
    if (needed <= partitions) return [];
    const clients = isOffsets
      ? scenario.consumers.flatMap(({ group }) => group ?? [])
      : transferNames(scenario);
    const stranded = clients.find((client) => javaHash(client) % needed >= partitions);
    return { index, setting, needed, stranded };
  });
}

/** Each client must have a coordinator, and none may write its own records to an internal topic. */
export function internalTopicComplaints(scenario: Scenario): Complaint[] {
  const { topics, producers, transfers, streams } = scenario;
  const isAlone = topics.every(({ name }) => isInternal(name));
  const written = new Set([
    ...producers.flatMap((client) => client.topics ?? (isAlone ? topics[0]?.name : [])),
    ...(transfers ? [transfers.topic ?? topics[0]?.name] : []),
    streams?.to,
  ]);
  return [
    ...topics.flatMap(({ name }, i) => {
      const message = `${name} is an internal topic of Kafka, so the clients need another topic`;
      return isInternal(name) && written.has(name) ? { path: ["topics", i, "name"], message } : [];
    }),
    ...shortInternalTopics(scenario).flatMap(({ index, setting, needed, stranded }) => {
      const message = `${stranded} would have no coordinator, because ${setting} is ${needed}. Change either, or leave the topic out, and Kafka creates it`;
      return stranded === undefined ? [] : { path: ["topics", index, "partitions"], message };
    }),
  ];
}
