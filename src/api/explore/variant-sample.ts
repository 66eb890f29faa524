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
import { timeoutsOf } from "../../explore/sample/timeouts.ts";
import type { Fault } from "../../faults/plan.ts";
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
  // A bold variant must not get fewer trials than a timid one, so strikes are outside the budget.
  let spentOnStrikes = 0;
  for (const scenario of sampleTrials(request)) {
    trials++;
    const result = yield* runner.run(scenario, String(trials));
    let blamed = yield* blame(runner, result, request.harms);
    const before = runner.spent;
    blamed ??= yield* strike(runner, result, request);
    spentOnStrikes += runner.spent - before;
    if (blamed !== null && (best === null || blamed.faults < best.faults)) best = blamed;
    if (best !== null && best.faults <= request.faults) break;
    if (runner.spent - spentOnStrikes >= (best === null ? 1 : EXTENDED_BUDGET)) break;
  }
  if (best !== null) return { trials, found: yield* findingOf(runner, best) };
  const seeksOutages = request.harms.includes("write-outage");
  return { trials, found: seeksOutages ? yield* sampleOutage(runner, request) : null };
}

/** Reruns a harmless trial, and kills the leader just after the variant was bolder than Kafka. */
function* strike(
  runner: SampleRunner,
  harmless: TrialResult,
  { harms, producerSettings }: SampleRequest,
): Sampling<Blamed | null> {
  const { scenario, seed } = harmless;
  const duration = 2 * timeoutsOf(scenario, producerSettings).session;
  for (const { leader, at } of runner.strikesIn(harmless)) {
    const kill: Fault = { kind: "kill", target: leader, at, duration };
    const struck = yield* runner.run({ ...scenario, faults: [...scenario.faults, kill] }, seed);
    const blamed = yield* blame(runner, struck, harms);
    if (blamed !== null) return blamed;
  }
  return null;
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
