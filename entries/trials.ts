/** The core's ways to run a trial, with all extensions passed in. The package exports these. */

import { type TrialOptions, Trial as TrialWithServices } from "../extensions/services/trial.ts";
import { type Verification, verifyWith } from "../src/analysis/replay/verify.ts";
import {
  Shrinker as CoreShrinker,
  runToEnd,
  type ShrinkProgress,
  type ShrinkRequest,
  type ShrinkResult,
} from "../src/analysis/shrink/shrink.ts";
import { withConditions } from "../src/api/with-conditions.ts";
import type { TrialResult } from "../src/trial/result.ts";
import { EXTENSIONS } from "./extensions.ts";

export type { TrialOptions };

/** A trial that can run in steps: call `start`, then `advance` any number of times, then `finish`. */
export class Trial extends TrialWithServices {
  /** Runs all phases. A failed check does not throw, but a mistake in your variant does. */
  override run(): TrialResult {
    return withConditions(super.run());
  }

  /**
   * Heals all faults, lets the trial settle, reads everything back and runs the final checks. Only `run`
   * also compares applications with a run without faults, and your variant with Kafka.
   */
  override finish(): TrialResult {
    return withConditions(super.finish());
  }
}

/**
 * Runs one trial to its end, synchronously.
 *
 * @param options The resolved scenario and the seed, plus optional faults, checks and limits.
 * @returns The result. Check `status`: a failed check does not throw. A condition in the scenario's `failOn`
 * makes it `violated` if the trial meets it, or `inconclusive` if it was not tested. `requirements` says why.
 * @throws If the trial cannot be run, for example because your variant throws or the simulator has a bug.
 * @example
 * const file = parseScenarioFile(text, "scenario.yaml");
 * const result = runTrial({ scenario: resolveScenario(file, "1"), seed: "1" });
 * if (result.status === "violated") report(result.violations);
 */
export function runTrial(options: TrialOptions): TrialResult {
  return new Trial(options).run();
}

/** Runs a trial twice to test that it is deterministic, and reports the first event that differs. */
export function verifyTrial(options: TrialOptions): Verification {
  return verifyWith(runTrial, options);
}

/**
 * Shrinks a failing trial to a minimal one that still produces the target finding.
 *
 * @param request The trial, the finding to preserve and an optional budget.
 * @param onProgress Called after each trial. Return `false` to stop early.
 * @returns The smallest failing case found. The same request always gives the same result.
 * @throws NotReproduced if the original trial does not produce the finding.
 * @example
 * const target = { check: "NoAcknowledgedWriteLost", clause: null };
 * const small = shrink({ scenario, seed: "7", variant: null, plan: null, target });
 * console.log(`${small.faultsBefore} faults shrunk to ${small.faultsAfter}`);
 */
export function shrink(
  request: ShrinkRequest,
  onProgress?: (progress: ShrinkProgress) => boolean | undefined,
): ShrinkResult {
  return runToEnd(new Shrinker(request), onProgress);
}

/**
 * Shrinks incrementally, one trial per `step`, so that a caller can show progress or keep a page
 * responsive.
 * Call `step` until it returns false, then `result`. To do everything in one call, use `shrink`.
 */
export class Shrinker extends CoreShrinker {
  /** Runs the original trial. Throws NotReproduced if it does not produce the finding. */
  constructor(request: ShrinkRequest) {
    super(request, EXTENSIONS);
  }
}
