/** Reduces a topic that has more replicas than the search takes. */

import { brokerConfigOf, rackOfBroker } from "../../cluster/backend.ts";
import { topicConfig } from "../../model/kafka/config.ts";
import { stringify } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { MAX_REPLICAS } from "../../scenario/steps/steps.ts";
import { groupBy } from "../../util/group-by.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { Claim } from "./rules/claim.ts";

type Topic = Scenario["topics"][number];

const MIN_ISR = "min.insync.replicas";

export function replicaCountOf({ replicas, replicationFactor }: Topic): number {
  return replicas?.[0]?.length ?? replicationFactor;
}

/** Returns null if the topic is small enough. */
export function reducedTopic(scenario: Scenario, topic: Topic): Topic | null {
  const count = replicaCountOf(topic);
  if (count <= MAX_REPLICAS) return null;
  const minIsr = topicConfig(brokerConfigOf(scenario), stringify(topic.config))[MIN_ISR];
  return {
    ...topic,
    replicationFactor: MAX_REPLICAS,
    ...(topic.replicas && { replicas: topic.replicas.map((ids) => fewer(scenario, ids)) }),
    config: { ...topic.config, [MIN_ISR]: reducedMinimum(minIsr, count) },
  };
}

/** The rack with the most replicas gives up its last one first. */
function fewer(scenario: Scenario, ids: readonly number[]): number[] {
  if (ids.length <= MAX_REPLICAS) return [...ids];
  const racks = [...groupBy(ids, (id) => rackOfBroker(scenario, id)).values()];
  const last = racks.reduce((a, b) => (b.length >= a.length ? b : a)).at(-1);
  return fewer(
    scenario,
    ids.filter((id) => id !== last),
  );
}

/**
 * Says whether the failure of a rack can stop writes, and whether it can take every copy of an acknowledged
 * record. A reduction must keep both.
 */
export function stakesOfRacks(claims: readonly Claim[]): string {
  const stakes = claims.flatMap(({ racks, topicConfig: { [MIN_ISR]: minIsr } }) =>
    [...groupBy(racks, (rack) => rack).values()].map(({ length }) => ({
      stopsWrites: racks.length - length < minIsr,
      takesAllCopies: length >= minIsr,
    })),
  );
  return [stakes.some((one) => one.stopsWrites), stakes.some((one) => one.takesAllCopies)].join();
}

/**
 * A topic has two margins: the copies of a record that it can lose, and the replicas without which it still
 * takes writes. The larger one shrinks first, so that each stays as it is if it is two or less.
 */
export function reducedMinimum(minIsr: number, replicas: number): number {
  const majority = Math.ceil(MAX_REPLICAS / 2);
  return Math.min(minIsr, Math.max(majority, MAX_REPLICAS - (replicas - minIsr)));
}

/** Without a file, there is no topic that a smaller one could stand for. Throws UsageError. */
export function rejectTooManyReplicas({ topics }: Scenario): void {
  const large = topics.find((topic) => replicaCountOf(topic) > MAX_REPLICAS);
  if (large === undefined) return;
  throw new UsageError(
    `the topic ${large.name} has ${replicaCountOf(large)} replicas, and the search takes at most ${MAX_REPLICAS}. Add --set replicationFactor=${MAX_REPLICAS}, or use a property`,
  );
}
