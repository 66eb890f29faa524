/** The runs without faults that deliver a trial's inputs again. */

import { worldSeed } from "../../../scenario/applications/crashes.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { type Micros, parseDuration, RandomStream, SECOND } from "../../../sim/index.ts";
import type { TrialResult } from "../../../trial/result.ts";
import type { Input } from "../../../workloads/input-script.ts";
import type { TwinChanges } from "./service-run.ts";

/** A day, an hour, a minute and a second, so that a time differs at each precision. */
const LATER_MS = 90_061_001;
/** Inputs that piled up during a fault are processed in batches. */
const BURST = 20;

/** Returns why a twin cannot get the same inputs, or null. */
export function whyUnrepeatable({ apps, producers, http, effects }: Scenario): string | null {
  if (effects === undefined) return "the scenario has no effects";
  if (apps.some(({ load }) => load) || producers.length + (http?.requests.length ?? 0) === 0)
    return "an application generates the load";
  const isOpen = producers.some(({ value, sends }) => value === undefined || sends !== undefined);
  return isOpen ? "a producer has no value, or lists its sends" : null;
}

/** `pace` multiplies every rate. The load lasts long enough for the last input. */
export function redelivery(trial: TrialResult, inputs: readonly Input[], pace = 1): TwinChanges {
  const { healAfter: _, ...scenario } = trial.scenario;
  const { producers, http, duration } = scenario;
  const paced = <Source extends { readonly rate: number }>(sources: readonly Source[]): Source[] =>
    sources.map((source) => ({ ...source, rate: source.rate * pace }));
  const slowest = Math.min(...[...producers, ...(http?.requests ?? [])].map(({ rate }) => rate));
  const seconds = (parseDuration(duration) as Micros) / SECOND + 2 / slowest;
  return {
    load: { seed: worldSeed(trial.seed, scenario), inputs },
    scenario: {
      ...scenario,
      duration: `${Math.ceil(seconds / Math.min(1, pace))}s`,
      producers: paced(producers),
      ...(http && { http: { ...http, requests: paced(http.requests) } }),
    },
  };
}

/**
 * The controls show which fields vary without any fault. Each has another date and other random numbers,
 * and changes what a fault may change harmlessly: the order, the pace, and how long the applications run.
 */
export function controlsOf(trial: TrialResult, inputs: readonly Input[]): TwinChanges[] {
  const random = new RandomStream("controls", worldSeed(trial.seed, trial.scenario));
  const slow = redelivery(trial, random.shuffle(inputs), 0.5);
  const healAfter = `${Math.ceil(trial.virtualMicros / (60 * SECOND))}m`;
  return [
    redelivery(trial, inputs.toReversed()),
    redelivery(trial, random.shuffle(inputs), BURST),
    { ...slow, scenario: { ...slow.scenario, healAfter } },
  ].map((control, i) => ({
    ...control,
    seed: `${worldSeed(trial.seed, trial.scenario)}/control-${i + 1}`,
    startDate: (trial.startDate ?? 0) + (i + 1) * LATER_MS,
  }));
}
