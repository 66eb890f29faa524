/** Runs a property, and prints what its runs have reached. */
import type * as fc from "fast-check";
import { callerFrames, withUserStack } from "../user-stack.ts";
import type { GeneratedTrial } from "./generated-scenario.ts";
import { PassSummary } from "./pass-summary.ts";
import { searchOf } from "./trial-property.ts";
import { assertSynchronously, type Property } from "./versions.ts";

/**
 * Runs a property as `fc.assert` does, but never returns a promise.
 * After a pass, it prints a few lines on standard output: the number of
 * runs, what they reached, what never took effect, and how often your variant differed from Kafka. After a
 * run that fails without damaging a record, it tries further runs for a clearer failure.
 *
 * @param property The result of `trialProperty`.
 * @param parameters fast-check's parameters, such as `seed` and `numRuns`.
 * @throws If the property fails, no run counted, or the property is not from `trialProperty`.
 * @example
 * assertProperty(trialProperty({ faults: faultPlans({ mixed: true }) }, predicate), { numRuns: 200 });
 */
export function assertProperty(
  property: Property<[GeneratedTrial]>,
  parameters: fc.Parameters<[GeneratedTrial]> = {},
): void {
  const search = searchOf(property);
  if (search === undefined)
    throw new TypeError("assertProperty: expected the result of trialProperty");
  search.summary = new PassSummary();
  try {
    search.supervise(() => assertSynchronously(property, parameters));
    if (search.summary.isEmpty)
      throw new Error("INCONCLUSIVE  no run counted, so the property tested nothing.");
  } catch (error) {
    throw withUserStack(error, callerFrames());
  }
  // Some test reporters hide the console output of tests that pass.
  process.stdout.write(`${search.summary.format()}\n`);
}
