/** The search numbers its brokers from 1. Its counterexamples have the IDs of the user's brokers instead. */
import { rackOfBroker } from "../../cluster/backend.ts";
import { brokerIds, numberingOf } from "../../scenario/cluster/broker-ids.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Step } from "../../scenario/steps/steps.ts";
import type { Question } from "./question.ts";
import { brokerRacksOf } from "./rules/reassignments.ts";

/** In their order of preference. A topic without an assignment gets the first brokers in its racks. */
export function ownReplicasOf({ scenario, topic, claim }: Question): readonly number[] {
  const [assigned] = topic.replicas ?? [];
  if (assigned !== undefined) return assigned;
  const free = brokerIds(scenario.cluster);
  return claim.racks.flatMap((rack) => {
    const index = free.findIndex((id) => rackOfBroker(scenario, id) === rack);
    return free.splice(index, 1);
  });
}

/** Moves the search's steps to these replicas. A reassignment adds the broker after the highest of them. */
export function stepsOn(replicas: readonly number[], steps: readonly Step[]): Step[] {
  const idOf = (number: number): number => replicas[number - 1] ?? Math.max(...replicas) + 1;
  return steps.map(({ kind, brokers }) => ({ kind, brokers: brokers.map(idOf) }));
}

/**
 * The smallest cluster with the brokers `ids`, which stand for those of the search, and `spares` others. If the
 * user's IDs are consecutive, it has every broker between them.
 */
export function brokersAround(
  { scenario, claim }: Question,
  ids: readonly number[],
  spares: number,
): Pick<Scenario["cluster"], "brokers" | "firstBroker" | "brokerIds" | "racks"> {
  const firstBroker = Math.min(...ids);
  const span = Math.max(...ids) - firstBroker + 1;
  const all = brokerIds(
    scenario.cluster.brokerIds === undefined
      ? { brokers: Math.max(span, ids.length + spares), firstBroker }
      : { brokers: ids.length + spares, brokerIds: ids.toSorted((a, b) => a - b) },
  );
  const searched = brokerRacksOf(claim);
  const racks = all.flatMap(
    (id) => searched[ids.indexOf(id)] ?? rackOfBroker(scenario, id) ?? searched[0] ?? [],
  );
  return {
    brokers: all.length,
    ...numberingOf(all),
    ...(scenario.cluster.racks && { racks }),
  };
}
