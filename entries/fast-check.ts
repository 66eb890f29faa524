/**
 * Property-based testing of Kafka with fast-check: generators for trials, a property that runs them, and a
 * cluster handle for model-based tests. It uses the fast-check that your project has installed.
 */
import { realKafkaFor } from "../extensions/real-kafka/properties.ts";
import type { GeneratedTrial } from "../src/api/fast-check/generated-scenario.ts";
import type { PropertyHost } from "../src/api/fast-check/property-options.ts";
import { readExamples } from "../src/api/fast-check/stored-examples.ts";
import {
  trialProperty as coreProperty,
  type TrialArbitraries,
  type TrialPredicate,
  type TrialPropertyOptions,
} from "../src/api/fast-check/trial-property.ts";
import type { Property } from "../src/api/fast-check/versions.ts";
import { forScenarios, readRequest } from "../src/cli/request/request-options.ts";
import { COMMAND_EXTENSIONS } from "./command-extensions.ts";
import { EXTENSIONS } from "./extensions.ts";

export * from "../src/api/fast-check/index.ts";

const HOST: PropertyHost = {
  extensions: EXTENSIONS,
  realKafkaFor,
  readRequest(source, config, { real, zookeeper, clients }) {
    const flags = {
      config,
      ...(real && { real }),
      ...(zookeeper && { zookeeper }),
      ...(clients && { clients }),
    };
    const io = { cwd: process.cwd(), extensions: COMMAND_EXTENSIONS };
    return forScenarios(readRequest(flags, io, [source]), [source], flags, io);
  },
};

/**
 * Creates a property that runs one trial for each generated case.
 *
 * The property fails if a check is violated, the trial is inconclusive, the predicate fails, or no fault
 * took effect. (If a plan from `faultPlans` misses or blocks every
 * write, the run is replaced, up to three times in a row.)
 * With a variant, a run is also replaced if the variant did not cause its failure.
 * Shrinking keeps the same failure. The report has the minimal
 * scenario as YAML, an explanation, and commands that replay it from `store/`.
 *
 * With `scenario`, the trials keep that file's cluster, settings, timeouts and clients. Otherwise,
 * timeouts are shortened unless the cluster has `timeouts: "default"`. If the predicate reads a duration,
 * such a cluster must name its `timeouts`. The property is also inconclusive if a fault or an action that you
 * wrote happens in none of its runs.
 *
 * @param arbitraries The parts of the trial: `faults`, `actions`, `seed`, `ownFaults` and `ownWorkloads`, and
 *   either `scenario` and `config`, or `cluster`, `settings` and `workload`.
 * @param predicate Your claim about the result. It also sees losses that are expected or due to a known bug.
 * @returns A synchronous property for `assertProperty` or `fc.assert`.
 * @throws ScenarioError or UsageError if the scenario or a settings file is missing or invalid.
 * @example
 * await fc.assert(
 *   trialProperty(
 *     { scenario: "shop.yaml", faults: faultPlans({ maxDown: { zones: 1 } }) },
 *     (result) => result.outcome.lost === 0,
 *   ),
 * );
 */
export function trialProperty(
  arbitraries: TrialArbitraries,
  predicate: TrialPredicate,
  options: TrialPropertyOptions = {},
): Property<[GeneratedTrial]> {
  return coreProperty(arbitraries, predicate, options, HOST);
}

/**
 * Reads failure files as `examples` for a `trialProperty`. Each runs with its recorded scenario and faults,
 * whatever the generators now produce, and the property's predicate and invariants decide whether it passes.
 *
 * @param paths Failure files, or folders that are searched for them.
 * @returns A value for fast-check's `examples` parameter. Examples count toward `numRuns`.
 * @throws If a path has no failure file, or a file is invalid.
 * @example
 * await fc.assert(property, { examples: storedExamples("test/counterexamples") });
 */
export function storedExamples(...paths: string[]): [GeneratedTrial][] {
  return readExamples(paths, EXTENSIONS);
}
