/**
 * Property-based testing of Kafka with fast-check: generators for trials, a property that runs them, and a
 * cluster handle for model-based tests. It uses the fast-check that your project has installed.
 */
export { assertChecksHeld } from "./campaign/assert-checks.ts";
export type { Choice } from "./campaign/property/choices.ts";
export { type FaultPlanOptions, faultPlans } from "./campaign/property/fault-plans.ts";
export type { GeneratedTrial } from "./campaign/property/generated-scenario.ts";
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
  type Workload,
  type WorkloadChoices,
  workloads,
} from "./campaign/property/generators.ts";
export {
  type ConsumedRecord,
  type ProduceResult,
  SimulatedCluster,
  type SimulatedClusterOptions,
} from "./campaign/property/simulated-cluster.ts";
export {
  type TrialArbitraries,
  type TrialPredicate,
  type TrialPropertyOptions,
  trialProperty,
} from "./campaign/property/trial-property.ts";
export type { WrittenFault } from "./faults/written.ts";
export type { TrialResult } from "./trial/result.ts";
