/**
 * Helpers for Vitest and other test runners: `expectTrial` runs trials as tests, and `startCluster`
 * starts a cluster for your clients that the test can break. Requires Node.
 */
export { assertChecksHeld } from "./campaign/assert-checks.ts";
export {
  type ExpectedTrialOptions,
  expectTrial,
  type TrialExpectation,
  TrialExpectationError,
} from "./campaign/expect-trial.ts";
export type { TestPlan } from "./campaign/test-options.ts";
export {
  type StartClusterOptions,
  startCluster,
  type TestCluster,
} from "./serve/server/test-cluster.ts";
