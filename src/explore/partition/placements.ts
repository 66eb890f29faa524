/** The ways in which the replicas of a topic's partitions can be spread over racks. */
import { rackOf, rackOfBroker } from "../../cluster/backend.ts";
import { alternateRacks, assignReplicasToRacks } from "../../model/kafka/controller/assignment.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { distinctBy, groupBy } from "../../util/group-by.ts";
import { zoneOfNode } from "./failure-domains.ts";

/** The rack of each replica, in their order of preference. */
export type Placement = readonly (string | null)[];

/**
 * Returns one placement for each way to split the replicas, such as two and two, or three and one.
 * The most even one comes first. It is the only one that KRaft chooses.
 */
export function placementsOf(scenario: Scenario, topic: Scenario["topics"][number]): Placement[] {
  const { brokers: count, racks, controllers } = scenario.cluster;
  const { replicas: [assigned] = [], replicationFactor } = topic;
  const racksOf = (ids: readonly number[]): Placement =>
    ids.map((id) => rackOfBroker(scenario, id));
  if (assigned !== undefined) return [racksOf(assigned)];
  const indexes = Array.from({ length: count }, (_, index) => index);
  const brokers = brokerIds(scenario.cluster).map((id, index) => ({
    id,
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

/** Like `placementsOf`, but with the zone of each replica. Kafka spreads replicas only over racks. */
export function zonePlacementsOf(
  scenario: Scenario,
  { replicas: [assigned] = [], replicationFactor }: Scenario["topics"][number],
): Placement[] {
  const { cluster } = scenario;
  const zoneOfBroker = (id: number): string | null => zoneOfNode(scenario, brokerName(id));
  if (assigned !== undefined) return [assigned.map(zoneOfBroker)];
  const ids = brokerIds(cluster);
  const brokers = ids.map((id, index) => ({ id, rack: rackOf(scenario, index) ?? "" }));
  const input = { brokers, replicationFactor, partitions: ids.length, start: 0, firstPartition: 0 };
  const lists = ids.flatMap((_, shift) => assignReplicasToRacks({ ...input, shift }));
  const splitOverRacks = (list: readonly number[]): string =>
    splitOf(list.map((id) => rackOf(scenario, ids.indexOf(id))));
  const even = splitOverRacks(alternateRacks(brokers).slice(0, replicationFactor));
  // KRaft chooses any of a rack's brokers, so it can also take as many as possible from one zone.
  const crowded = [...groupBy(ids, zoneOfBroker).values()]
    .sort((a, b) => b.length - a.length)
    .flat()
    .slice(0, replicationFactor);
  const possible = cluster.controllers
    ? [...lists, crowded].filter((list) => splitOverRacks(list) === even)
    : lists;
  return distinctBy(
    possible.map((list) => list.map(zoneOfBroker)),
    splitOf,
  );
}

export function splitOf(placement: Placement): string {
  return [...groupBy(placement, (rack) => rack).values()]
    .map(({ length }) => length)
    .sort()
    .join("+");
}
