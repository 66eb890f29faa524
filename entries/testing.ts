/**
 * Helpers for Vitest and other test runners: `expectTrial` runs trials as tests, `explore` searches every
 * order of faults, and `startCluster` starts a cluster for your clients that the test can break. Requires Node.
 */

import {
  type StartClusterOptions,
  startClusterWith,
  type TestCluster,
} from "../extensions/serve/server/test-cluster.ts";
import { testSubject } from "../extensions/services/scenarios/test-subject.ts";
import {
  type ExploreOptions,
  type ExploreResult,
  exploreWith,
} from "../src/api/explore/explore.ts";
import {
  type ExpectedTrialOptions,
  expectSubject,
  type Main,
  type TrialExpectation,
} from "../src/api/test/expect-trial.ts";
import { EXTENSIONS } from "./extensions.ts";
import { TEST_EXTENSIONS } from "./test-extensions.ts";

export type {
  StartClusterOptions,
  TestCluster,
} from "../extensions/serve/server/test-cluster.ts";
export { assertChecksHeld } from "../src/api/assert-checks.ts";
export type { ExploreOptions, ExploreResult } from "../src/api/explore/explore.ts";
export {
  type ExpectedTrialOptions,
  type TrialExpectation,
  TrialExpectationError,
} from "../src/api/test/expect-trial.ts";
export {
  type FailureFileTestOptions,
  testFailureFiles,
} from "../src/api/test/failure-file-tests.ts";
export type { TestPlan } from "../src/api/test-options.ts";
export type {
  AnswerRow,
  Counterexample,
  CounterexampleStep,
  Damage,
  Sample,
  SampledHarm,
  TriedFault,
} from "../src/explore/engine/answer.ts";
export type {
  Answer,
  AnsweredInput,
  ClaimResult,
} from "../src/explore/partition/partition-answer.ts";
export type { AnyAnswer } from "../src/explore/plan.ts";
export type {
  QuorumAnswer,
  QuorumCounterexample,
} from "../src/explore/quorum/quorum-answer.ts";
export type {
  PartitionProperty,
  PartitionSnapshot,
  ReplicaSnapshot,
  ToldRecord,
} from "../src/trial/steps/checks/snapshot.ts";

/**
 * Prepares trials for an expectation.
 *
 * @param scenario A shipped scenario's name, the path or text of a scenario, or an application (a module
 * or a function). An application runs as two instances that are killed, paused and partitioned.
 * @throws ScenarioError, UsageError or RangeError if the scenario or an option is invalid.
 * @example
 * expectTrial("leader-crash", { seeds: 20, set: { "min.insync.replicas": 2 } }).toLoseNothing();
 */
export function expectTrial(
  scenario: string | Main,
  options: ExpectedTrialOptions = {},
): TrialExpectation {
  return expectSubject(() => testSubject(scenario, options, TEST_EXTENSIONS), options);
}

/**
 * Searches every order of events in a partition or a quorum, up to a number of faults, as `trial explore` does. Each
 * counterexample has been confirmed on the full model, and leaves a failure file.
 *
 * @returns The verdict, which is `held` only if the bound was exhausted, and the answers behind it.
 * @throws ScenarioError or UsageError if the scenario, the variant or an option is invalid.
 * @example
 * expect(explore({ variant: "./my-change.ts", faults: 2 }).verdict).toBe("held");
 */
export function explore(options: ExploreOptions = {}): ExploreResult {
  return exploreWith(options, TEST_EXTENSIONS);
}

/**
 * Starts a simulated Kafka cluster on 127.0.0.1 that any Kafka client can connect to.
 *
 * @param options The scenario, seed, config overrides, port and SASL users. All are optional.
 * @returns The cluster, ready for clients. Call `stop` when the test is done.
 * @throws ScenarioError or UsageError if the scenario or an override is invalid.
 * @example
 * const cluster = await startCluster({ mode: "kraft" });
 * const kafka = new Kafka({ brokers: cluster.bootstrapServers.split(",") });
 * // Produce to the topic "orders", then:
 * cluster.kill("leader(orders-0)", "10s");
 * const { verdict } = await cluster.stop();
 */
export async function startCluster(options: StartClusterOptions = {}): Promise<TestCluster> {
  return startClusterWith(options, EXTENSIONS);
}
