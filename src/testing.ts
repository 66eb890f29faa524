/**
 * For vitest and its like: trials as tests (`expectTrial`), and a cluster for your own clients that a test breaks
 * (`startCluster`). In Node only, because scenarios are found by name and path.
 */
export {
  type ExpectedTrialOptions,
  expectTrial,
  type TrialExpectation,
  TrialExpectationError,
} from "./campaign/expect-trial.ts";
export {
  type StartClusterOptions,
  startCluster,
  type TestCluster,
} from "./serve/server/test-cluster.ts";
