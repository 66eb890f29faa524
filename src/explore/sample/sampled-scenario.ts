/** Prepares a user's scenario for the ordinary trials of a search. */
import { KINDS } from "../../faults/plan.ts";
import { isInternal } from "../../model/protocol/internal-topics.ts";
import { clientDefaults } from "../../scenario/cluster/kafka-release.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { ANY_NUMBER_OPEN } from "../../workloads/produce.ts";
import { actionsWithin } from "../partition/configurations.ts";
import type { Premise } from "../partition/rules/premise.ts";
import type { Reduced } from "./trial-size.ts";

/** The records or requests per second of a client that the sample adds. */
const ADDED_RATE = 10;

/**
 * Leaves out what does not run on the model, and what would add faults or steps of its own.
 */
export function runnableScenario(whole: Scenario, premise: Premise): Reduced {
  const { steps, stepCheck, stepStates, quorumSteps, checkReplicas, rollout, ...rest } = whole;
  const { http, effects, compare, missing, ...scenario } = rest;
  const hasPrograms = whole.apps.length + whole.checks.length + whole.services.length > 0;
  const hasSchemas = whole.producers.some((group) => group.keySchema ?? group.valueSchema);
  const reductions = [
    hasPrograms && "without the applications",
    hasSchemas && "without the schemas",
    rollout !== undefined && "without the rollout",
  ];
  return {
    scenario: {
      ...scenario,
      apps: [],
      checks: [],
      services: [],
      producers: whole.producers.map(({ keySchema, valueSchema, ...group }) => group),
      faults: whole.faults.filter(
        ({ kind }) => !KINDS[kind].needsReal && !KINDS[kind].needsService,
      ),
      admin: actionsWithin(whole, premise),
    } as Scenario,
    reductions: reductions.filter((text) => text !== false),
  };
}

/** As in the search, a topic without a writer gets a producer with the defaults of its release. */
export function withWriters(scenario: Scenario): Scenario {
  const { topics, producers, transfers, streams, zookeeperClients, cluster } = scenario;
  if (topics.length === 0 && cluster.zookeeper > 0 && zookeeperClients === undefined)
    return { ...scenario, zookeeperClients: { count: 2, rate: ADDED_RATE } };
  const written = [
    ...producers.flatMap(({ topics: own, sends }) =>
      sends?.length === 0 ? [] : (own ?? topics.map(({ name }) => name)),
    ),
    ...(transfers ? [transfers.topic ?? topics[0]?.name] : []),
    ...(streams ? [streams.to] : []),
  ];
  const unwritten = topics
    .map(({ name }) => name)
    .filter((name) => !isInternal(name))
    .filter((name) => !written.includes(name) && !(streams && name.endsWith("changelog")));
  if (unwritten.length === 0) return scenario;
  const producer = {
    count: 1,
    topics: unwritten,
    rate: ADDED_RATE * unwritten.length,
    keys: 10,
    maxOpen: ANY_NUMBER_OPEN,
    padding: 0,
    config: clientDefaults(scenario, false).producer,
  };
  return { ...scenario, producers: [...producers, producer] };
}
