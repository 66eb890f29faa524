/** Observes what happens to the consumer groups and the transactions of a trial. */
import type { Trial } from "../../trial/trial.ts";

/** A pass leaves out the events of groups or of transactions if no run had any of those. */
export const PREREQUISITES: { readonly [event: string]: string } = {
  rebalance: "consumer group",
  "group coordinator move": "consumer group",
  "aborted transaction": "transaction",
  "transaction coordinator move": "transaction",
};

/**
 * Call it before the trial starts. The map says for each event whether the trial has had it so far, and lacks
 * the events that the trial cannot observe.
 */
export function watchCoordinators(trial: Trial): ReadonlyMap<string, boolean> {
  const { world, scenario, options } = trial;
  // Real brokers do not report what their group coordinators do.
  const ofGroups = options.cluster === undefined ? eventsOf("consumer group") : [];
  const possible = scenario.cluster.brokers === 0 ? [] : [...ofGroups, ...eventsOf("transaction")];
  const events = new Map(possible.map((event) => [event, false]));
  const coordinators = new Map<string, number>();
  const coordinates = (broker: number, kind: "group" | "transaction", id: string): void => {
    const key = `${kind} ${id}`;
    if ((coordinators.get(key) ?? broker) !== broker) events.set(`${kind} coordinator move`, true);
    coordinators.set(key, broker);
  };
  const { observers } = world;
  const assigned = new Set<string>();
  observers.on("GroupAssigned", ({ group, broker }) => {
    events.set("consumer group", true);
    assigned.add(group);
    coordinates(broker, "group", group);
  });
  // Members join at the start and leave after the load, which tests nothing.
  observers.on("RebalanceBegan", ({ group, reason }) => {
    const isRoutine = reason === "member joined" || reason === "member left";
    const isUnderFaults = trial.phases.length === 1 && trial.injector.applied.length > 0;
    if (assigned.has(group) && (isUnderFaults || !isRoutine)) events.set("rebalance", true);
  });
  observers.on("CoordinatorLoaded", ({ broker, groups }) => {
    for (const group of groups) coordinates(broker, "group", group);
  });
  observers.on("TransactionChanged", ({ broker, transactionalId, to }) => {
    if (to === "Ongoing") events.set("transaction", true);
    if (to === "PrepareAbort") events.set("aborted transaction", true);
    coordinates(broker, "transaction", transactionalId);
  });
  observers.on("TransactionsLoaded", ({ broker, transactions }) => {
    for (const one of transactions) coordinates(broker, "transaction", one.transactionalId);
  });
  return events;
}

function eventsOf(prerequisite: string): string[] {
  const further = Object.keys(PREREQUISITES).filter((name) => PREREQUISITES[name] === prerequisite);
  return [prerequisite, ...further];
}
