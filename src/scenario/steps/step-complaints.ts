/** Validates that a scenario with `steps` has the cluster and the clients that they act on. */
import { brokerIds } from "../cluster/broker-ids.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";
import type { Complaint } from "../schema/schema-message.ts";
import {
  BROKER_STEP_KINDS,
  brokersOfSteps,
  isTimeoutStep,
  isUnnoticed,
  MAX_REPLICAS,
  parseStep,
  STEP_PRODUCERS,
} from "./steps.ts";

export function stepComplaints(scenario: Scenario): Complaint[] {
  const { steps, topics, cluster, producers } = scenario;
  const { stepStates } = scenario;
  if (stepStates !== undefined && (steps === undefined || stepStates.length !== steps.length + 1))
    return [
      { path: ["stepStates"], message: "stepStates needs steps, and one entry more than those" },
    ];
  if (steps === undefined)
    return /^(Writes|Reads)Recover$/.test(scenario.stepCheck ?? "") && !scenario.quorumSteps
      ? [{ path: ["stepCheck"], message: `stepCheck needs steps for ${scenario.stepCheck}` }]
      : [];
  const complaint = (need: string): Complaint[] => [
    { path: ["steps"], message: `steps need ${need}` },
  ];
  const [replicas, ...otherPartitions] = topics[0]?.replicas ?? [];
  if (replicas === undefined || topics.length > 1 || otherPartitions.length > 0) {
    return complaint("one topic with one partition, and its replicas, as in replicas: [[1, 2, 3]]");
  }
  if (replicas.length > MAX_REPLICAS) return complaint(`at most ${MAX_REPLICAS} replicas`);
  if (cluster.brokers <= replicas.length || cluster.combined) {
    return complaint("a further broker without a replica, and controllers that are not combined");
  }
  const brokers = brokersOfSteps(replicas, steps);
  if (cluster.brokers <= brokers.length)
    return complaint("two further brokers without a replica, because they have a reassignment");
  const added = brokers[replicas.length];
  if (added !== undefined && !brokerIds(cluster).includes(added))
    return complaint(`the broker b${added}, because they have a reassignment`);
  const [{ count = 0, sends = null } = {}, ...otherProducers] = producers;
  if (count !== STEP_PRODUCERS.length || sends?.length !== 0 || otherProducers.length > 0) {
    return complaint(`one entry in producers, with count: ${STEP_PRODUCERS.length} and sends: []`);
  }
  if (scenario.clients !== undefined) return complaint("the built-in clients");
  const kinds = steps.flatMap((text) => parseStep(text)?.kind ?? []);
  const unnoticed = kinds.find(isUnnoticed);
  if (unnoticed !== undefined && (cluster.controllers ?? 0) > 0)
    return complaint(`ZooKeeper for ${unnoticed}`);
  const timeoutStep = kinds.find(isTimeoutStep);
  const misfit = kinds.findIndex(
    (kind) => !isTimeoutStep(kind) && !BROKER_STEP_KINDS.some((shared) => shared === kind),
  );
  if (timeoutStep !== undefined && misfit >= 0) {
    return [
      {
        path: ["steps", misfit],
        message: `${kinds[misfit]} cannot be in the same steps as ${timeoutStep}`,
      },
    ];
  }
  return steps.flatMap((text, index) => {
    const stranger = parseStep(text)?.brokers.find((id) => !brokers.includes(id));
    if (stranger === undefined) return [];
    return { path: ["steps", index], message: `b${stranger} has no replica` };
  });
}
