/** The ways in which the replicas of a topic's partitions can be spread over racks. */
import { rackOf, rackOfBroker } from "../../cluster/backend.ts";
import { alternateRacks, assignReplicasToRacks } from "../../model/kafka/controller/assignment.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { distinctBy, groupBy } from "../../util/group-by.ts";

/** The rack of each replica, in their order of preference. */
export type Placement = readonly (string | null)[];

/**
 * Returns one placement for each way to split the replicas, such as two and two, or three and one.
 * The most even one comes first. It is the only one that KRaft chooses.
 */
export function placementsOf(scenario: Scenario, topic: Scenario["topics"][number]): Placement[] {
  const { brokers: count, firstBroker = 1, racks, controllers } = scenario.cluster;
  const { replicas: [assigned] = [], replicationFactor } = topic;
  const racksOf = (ids: readonly number[]): Placement =>
    ids.map((id) => rackOfBroker(scenario, id));
  if (assigned !== undefined) return [racksOf(assigned)];
  const indexes = Array.from({ length: count }, (_, index) => index);
  const brokers = indexes.map((index) => ({
    id: firstBroker + index,
    rack: rackOf(scenario, index) ?? "",
  }));
  const lists = [alternateRacks(brokers).slice(0, replicationFactor)];
  if (racks !== undefined && !controllers) {
    // As many partitions as brokers have every start.
    const input = { brokers, replicationFactor, partitions: count, start: 0, firstPartition: 0 };
    lists.push(...indexes.flatMap((shift) => assignReplicasToRacks({ ...input, shift })));
  }
  return distinctBy(lists.map(racksOf), splitOf);
}

export function splitOf(placement: Placement): string {
  return [...groupBy(placement, (rack) => rack).values()]
    .map(({ length }) => length)
    .sort()
    .join("+");
}
