/**
 * Helpers for Vitest and other test runners: `expectTrial` runs trials as tests, and `startCluster`
 * starts a cluster for your clients that the test can break. Requires Node.
 */
import { installInference } from "./extensions/services/infer/install.ts";

export { assertChecksHeld } from "./api/assert-checks.ts";
export {
  type ExpectedTrialOptions,
  expectTrial,
  type TrialExpectation,
  TrialExpectationError,
} from "./api/test/expect-trial.ts";
export type { TestPlan } from "./api/test-options.ts";
export {
  type StartClusterOptions,
  startCluster,
  type TestCluster,
} from "./extensions/serve/server/test-cluster.ts";

// These helpers accept a project's folder in place of a scenario.
installInference();
