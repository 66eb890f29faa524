/**
 * Property-based testing of Kafka with fast-check: generators for trials, a property that runs them, and a
 * cluster handle for model-based tests. It uses the fast-check that your project has installed.
 */
export { assertChecksHeld } from "./api/assert-checks.ts";
export type { Call } from "./api/fast-check/call-file.ts";
export type { Choice } from "./api/fast-check/choices.ts";
export { type ClusterArbitraries, clusterProperty } from "./api/fast-check/cluster-property.ts";
export type { RecordCounts } from "./api/fast-check/cluster-records.ts";
export { type FaultPlanOptions, faultPlans } from "./api/fast-check/fault-plans.ts";
export type { GeneratedTrial } from "./api/fast-check/generated-scenario.ts";
export {
  type ClusterChoices,
  type ClusterShape,
  clusters,
  type KafkaSettings,
  type OperatorAction,
  type OperatorActionOptions,
  operatorActions,
  type SettingChoices,
  settings,
} from "./api/fast-check/generators.ts";
export {
  type ConsumedRecord,
  type ProduceResult,
  SimulatedCluster,
  type SimulatedClusterOptions,
} from "./api/fast-check/simulated-cluster.ts";
export { TrialStatistics } from "./api/fast-check/statistics.ts";
export { storedExamples } from "./api/fast-check/stored-examples.ts";
export {
  type TrialArbitraries,
  type TrialPredicate,
  type TrialPropertyOptions,
  trialProperty,
} from "./api/fast-check/trial-property.ts";
export { type Workload, type WorkloadChoices, workloads } from "./api/fast-check/workloads.ts";
export type { WrittenFault } from "./faults/written.ts";
export type { OwnCheck } from "./trial/own-parts.ts";
export type { TrialResult } from "./trial/result.ts";
