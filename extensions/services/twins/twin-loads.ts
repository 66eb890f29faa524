/** The runs without faults that deliver a trial's inputs again. */

import { worldSeed } from "../../../src/scenario/applications/crashes.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { type Micros, parseDuration, SECOND } from "../../../src/sim/index.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import type { Input } from "../../../src/workloads/input-script.ts";
import type { TwinChanges } from "./service-run.ts";

/** A day, an hour, a minute and a second, so that a time differs at each precision. */
const LATER_MS = 90_061_001;
/** The additional inputs per second with which a twin keeps up with a service that works off a backlog. */
const BACKLOG_RATE = 50;

/** Returns why a twin cannot get the same inputs, or null. */
export function whyUnrepeatable({ apps, producers, http, effects }: Scenario): string | null {
  if (effects === undefined) return "the scenario has no effects";
  if (apps.some(({ load }) => load) || producers.length + (http?.requests.length ?? 0) === 0)
    return "an application generates the load";
  const isOpen = producers.some(({ value, sends }) => value === undefined || sends !== undefined);
  return isOpen ? "a producer has no value, or lists its sends" : null;
}

/**
 * Sends the inputs in this order, at least `pause` apart, and at their `times` if there are any. The load lasts
 * long enough for the last one.
 */
export function redelivery(
  trial: TrialResult,
  inputs: readonly Input[],
  pause: Micros,
  times?: readonly Micros[],
): TwinChanges {
  const { healAfter: _, ...scenario } = trial.scenario;
  const { producers, http } = scenario;
  const requests = http?.requests ?? [];
  // Each source is ready as often as all of them together send, and waits for its turn.
  const perSecond = [
    ...producers.map(({ rate, count }) => rate * count),
    ...requests.map(({ rate }) => rate),
  ];
  const rate = perSecond.reduce((sum, part) => sum + part, times ? BACKLOG_RATE : 0);
  const period = Math.floor(SECOND / rate);
  const gap = Math.max(pause, Math.floor(period / 2));
  const isSteady = pause === 0 && new Set(inputs.map(({ source }) => source)).size <= 1;
  const delay = Math.max(0, ...producers.map(({ start = "0s" }) => parseDuration(start) as Micros));
  const needed =
    Math.max(delay, ...(times ?? [])) + (inputs.length + 2) * (isSteady ? period : period + gap);
  const duration = Math.max(needed, parseDuration(scenario.duration) as Micros);
  return {
    load: { seed: worldSeed(trial.seed, scenario), inputs, gap, ...(times && { times }) },
    scenario: {
      ...scenario,
      duration: `${Math.ceil(duration / SECOND)}s`,
      producers: producers.map((producer) => ({ ...producer, rate })),
      ...(http && {
        http: { ...http, requests: requests.map((request) => ({ ...request, rate })) },
      }),
    },
  };
}

/**
 * A control is a twin with the same inputs in the same order, but with other clocks and random numbers, or
 * with other numbers from its sequences. The last one also runs for as long as the trial did.
 */
export function controlsOf(trial: TrialResult, twin: TwinChanges): TwinChanges[] {
  const { scenario } = twin;
  const withOtherClocks = (number: number): TwinChanges => ({
    ...twin,
    seed: `${worldSeed(trial.seed, scenario)}/control-${number}`,
    startDate: (trial.startDate ?? 0) + number * LATER_MS,
  });
  const hasSql = scenario.services.some(({ redis, mongodb }) => (redis ?? mongodb) === undefined);
  const healAfter = `${Math.ceil(trial.virtualMicros / (60 * SECOND))}m`;
  return [
    withOtherClocks(1),
    ...(hasSql ? [{ ...twin, advancesSequences: true }] : []),
    { ...withOtherClocks(2), scenario: { ...scenario, healAfter } },
  ];
}
