/** The exports of `kafka-trial/fast-check`, without the extensions. The core's tests import this instead. */

export type { WrittenFault } from "../../faults/written.ts";
export type { OwnCheck, OwnFault, OwnWorkload } from "../../trial/own-parts.ts";
export type { TrialResult } from "../../trial/result.ts";
export { assertChecksHeld } from "../assert-checks.ts";
export { assertProperty } from "./assert-property.ts";
export type { Call } from "./call-file.ts";
export type { Choice } from "./choices.ts";
export { type ClusterArbitraries, clusterProperty } from "./cluster-property.ts";
export type { RecordCounts } from "./cluster-records.ts";
export type { FaultPlanOptions, MaxDown } from "./fault-plan-options.ts";
export { faultPlans } from "./fault-plans.ts";
export type { GeneratedTrial } from "./generated-scenario.ts";
export {
  type ClusterChoices,
  type ClusterShape,
  clusters,
  type KafkaSettings,
  type SettingChoices,
  settings,
} from "./generators.ts";
export {
  type OperatorAction,
  type OperatorActionOptions,
  operatorActions,
} from "./operator-actions.ts";
export type { ScenarioParts } from "./scenario/own-scenario.ts";
export {
  type ConsumedRecord,
  type ProduceResult,
  SimulatedCluster,
  type SimulatedClusterOptions,
} from "./simulated-cluster.ts";
export { TrialStatistics } from "./statistics.ts";
export { storedExamples } from "./stored-examples.ts";
export {
  type TrialArbitraries,
  type TrialPredicate,
  type TrialPropertyOptions,
  trialProperty,
} from "./trial-property.ts";
export { type Workload, type WorkloadChoices, workloads } from "./workloads.ts";
