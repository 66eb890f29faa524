/** Kafka places its own topics by chance, and the cover's trials have only one of those placements. */

import { brokerConfigOf } from "../../cluster/backend.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../model/protocol/internal-topics.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { groupBy } from "../../util/group-by.ts";
import { isOutage } from "../engine/answer.ts";
import type { Doubt } from "../engine/doubts.ts";
import { type Placement, placementsOf, zonePlacementsOf } from "../partition/placements.ts";
import type { FaultQuestion } from "./allowed-faults.ts";

/** Returns a doubt for each internal topic that survives a rack's or a zone's failure only if it is lucky. */
export function placementDoubts(question: FaultQuestion): Doubt[] {
  const { scenario, premise, inputs, down } = question;
  if (inputs === null || !isOutage(question) || down === 0 || !premise.added.includes("rack"))
    return [];
  return internalTopicsOf(scenario).flatMap(({ name, replicationFactor, minIsr }) => {
    if (scenario.topics.some((topic) => topic.name === name)) return [];
    const topic = { name, partitions: 1, replicationFactor, config: {} };
    const canStop = (placement: Placement): boolean =>
      [...groupBy(placement, (domain) => domain)].some(
        ([domain, { length }]) => domain !== null && placement.length - length < minIsr,
      );
    const dependsOnChance = (placements: readonly Placement[]): boolean =>
      placements.some(canStop) && !placements.every(canStop);
    const kind = dependsOnChance(placementsOf(scenario, topic))
      ? "rack"
      : dependsOnChance(zonePlacementsOf(scenario, topic)) && "zone";
    if (kind === false) return [];
    return {
      kind: "missed-input",
      reason: `${name} had one placement, but Kafka can also put so many of its replicas into one ${kind} that its failure stops a coordinator`,
      remedy: `Add ${name} to the scenario's topics, with the replicas that it has on your cluster`,
    };
  });
}

function internalTopicsOf(
  scenario: Scenario,
): { name: string; replicationFactor: number; minIsr: number }[] {
  const config = brokerConfigOf(scenario);
  const hasGroups = scenario.consumers.some(({ group }) => group !== undefined);
  const offsets = {
    name: OFFSETS_TOPIC,
    replicationFactor: config["offsets.topic.replication.factor"],
    minIsr: config["min.insync.replicas"],
  };
  const transactions = {
    name: TRANSACTIONS_TOPIC,
    replicationFactor: config["transaction.state.log.replication.factor"],
    minIsr: config["transaction.state.log.min.isr"],
  };
  return [...(hasGroups ? [offsets] : []), ...(scenario.transfers ? [transactions] : [])].filter(
    ({ replicationFactor }) => replicationFactor <= scenario.cluster.brokers,
  );
}
