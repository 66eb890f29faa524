/**
 * Runs a short sample of ordinary trials with a variant. It reaches what the exhaustive search leaves out:
 * longer logs, batches of several records, new producer epochs and real timeouts.
 */

import type {
  SampleFinding,
  SampleRequest,
  VariantSample,
} from "../../explore/partition/sample-job.ts";
import { countFaults, injectedFaults } from "../../explore/sample/injected-faults.ts";
import type { TrialResult } from "../../trial/result.ts";
import {
  alwaysHoldsOnKafka,
  type Breach,
  breachesIn,
  describeBreach,
  holdsOnKafka,
} from "./sample-blame.ts";
import { sampleOutage } from "./sample-outages.ts";
import { SampleRunner, type Sampling } from "./sample-runner.ts";
import { SampleShrinker } from "./sample-shrinker.ts";
import { sampleTrials } from "./sample-trials.ts";

interface Blamed extends Pick<SampleFinding, "faults" | "result"> {
  readonly breach: Breach;
}

/** After a harm beyond the bound, the sample may use this many times its budget to find one within it. */
const EXTENDED_BUDGET = 3;

/**
 * Yields the share that is done after every trial. The result depends only on the request.
 *
 * @throws VariantError if the variant cannot be loaded, throws, or returns an impossible result.
 */
export function* sampleVariant(request: SampleRequest): Sampling<VariantSample> {
  const runner = new SampleRunner(request);
  let trials = 0;
  let best: Blamed | null = null;
  for (const scenario of sampleTrials(request)) {
    trials++;
    const result = yield* runner.run(scenario, String(trials));
    const blamed = yield* blame(runner, result, request.harms);
    if (blamed !== null && (best === null || blamed.faults < best.faults)) best = blamed;
    if (best !== null && best.faults <= request.faults) break;
    if (runner.spent >= (best === null ? 1 : EXTENDED_BUDGET)) break;
  }
  if (best !== null) return { trials, found: yield* findingOf(runner, best) };
  const seeksOutages = request.harms.includes("write-outage");
  return { trials, found: seeksOutages ? yield* sampleOutage(runner, request) : null };
}

/** Returns the trial with its fewest faults, or null if it says nothing against the variant. */
function* blame(
  runner: SampleRunner,
  sampled: TrialResult,
  harms: readonly string[],
): Sampling<Blamed | null> {
  for (const breach of breachesIn(sampled).filter(({ harm }) => harms.includes(harm))) {
    if (!(yield* holdsOnKafka(runner, sampled, breach))) continue;
    const result = yield* new SampleShrinker(runner, sampled, breach).removeFaults();
    if (yield* alwaysHoldsOnKafka(runner, result, breach))
      return { breach, result, faults: countFaults(injectedFaults(result)) };
  }
  return null;
}

function* findingOf(runner: SampleRunner, { breach, result }: Blamed): Sampling<SampleFinding> {
  const shrunk = yield* new SampleShrinker(runner, result, breach).removeRecords();
  return {
    harm: breach.harm,
    description: describeBreach(shrunk, breach),
    faults: countFaults(injectedFaults(shrunk)),
    result: yield* runner.runInFull(shrunk),
    failOn: [],
  };
}
