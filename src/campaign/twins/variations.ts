/**
 * The variations of a stored failure: its faults under other timings, and its steps on other followers. One
 * that fails is an ordinary failure file.
 */

import type { FailureFile } from "../../analysis/replay/failure-file.ts";
import { type Anchor, RecordTimes } from "../../analysis/replay/record-times.ts";
import type { Twin } from "../../analysis/twins/twin.ts";
import type { Fault, FaultPlan } from "../../faults/plan.ts";
import { APPLICATION_STEPS } from "../../faults/triggers/applications.ts";
import { watchTrigger } from "../../faults/triggers/index.ts";
import { atRate } from "../../scenario/clients/throughput.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatStep, parseStep } from "../../scenario/steps/steps.ts";
import { MILLISECOND, type Micros, parseDuration, RandomStream, SECOND } from "../../sim/index.ts";
import { recordedStartDate } from "../../trial/assemble/recorded-date.ts";
import { topicOfKey } from "../../trial/outcome/records/topic-incarnations.ts";
import type { TrialResult } from "../../trial/result.ts";
import { runTrial, type TrialOptions } from "../../trial/trial.ts";

/** The triggers that each instance of an application fired. */
export type Steps = ReadonlyMap<string, readonly string[]>;

export const DEFAULT_VARIATIONS = 20;

/** How far faults move: by a round trip, a batch or a backoff, a fetch's wait, or a heartbeat. */
const SHIFTS = [2 * MILLISECOND, 50 * MILLISECOND, 500 * MILLISECOND, 3 * SECOND];

/** How much earlier a fault starts to wait for a step. The very first steps also open connections. */
const LEADS = [3 * SECOND, Number.POSITIVE_INFINITY, 50 * MILLISECOND, 500 * MILLISECOND];

const STEADY_LOAD = { rate: 100, records: 2_000 };

/** The file's faults at the times that a replay gave them. */
export function planAsRun({ plan }: FailureFile, replayed: Pick<TrialResult, "plan">): FaultPlan {
  return plan.otherBoot === undefined ? plan : { faults: replayed.plan.faults };
}

/** Runs the trial without its faults, to learn which steps its applications take. */
export function stepsOf(trial: TrialOptions): Steps {
  const steps = new Map<string, string[]>();
  if (trial.scenario.scenario.apps.length === 0) return steps;
  runTrial({
    ...trial,
    plan: { faults: [] },
    onWorld(started) {
      for (const { name } of started.world.nodesOf("application")) {
        for (const moment of APPLICATION_STEPS.map((step) => `app(${name}) ${step}`)) {
          watchTrigger(moment, started, () => {
            steps.set(name, [...new Set([...(steps.get(name) ?? []), moment])]);
          });
        }
      }
    },
  });
  return steps;
}

/** Runs the trial without its faults, to learn where its settings have moved the records. */
export function anchorsOf(trial: TrialOptions, recorded: RecordTimes | null): (Anchor | null)[] {
  const faults = trial.plan?.faults ?? [];
  if (recorded === null || faults.length === 0) return [];
  const changed = new RecordTimes();
  runTrial(changed.watching({ ...trial, plan: { faults: [] } }));
  return faults.map(({ at }) => recorded.anchorOf(at, changed));
}

/**
 * Variations take turns in several ways. The scenario's own faults find their roles and triggers again. The
 * recorded faults move in time. After a change of settings, each fault follows the send or append that it
 * followed in the recording, and a steady load replaces single sends. And since a change to an application
 * moves its steps by any amount, a fault on an application waits for each kind of step in turn.
 */
export function* variationsOf(
  file: FailureFile,
  steps: Steps,
  anchors: readonly (Anchor | null)[],
): Generator<Twin, never> {
  const { scenario, seed, variant, plan } = file;
  const base = { scenario, seed, variant, startDate: recordedStartDate(file) };
  const random = new RandomStream("variations", seed);
  const { phase: _phase, ...anyPhase } = scenario;
  const reseeded = (turn: number): Twin => ({ ...base, seed: `${seed}-${turn + 1}` });
  const moved = (turn: number): Twin => {
    const most = SHIFTS[turn % SHIFTS.length] as number;
    const shift = random.between(-most, most);
    const faults = plan.faults.map((fault) => ({ ...fault, at: Math.max(0, fault.at + shift) }));
    return { ...base, plan: { faults } };
  };
  const afterRecords = (turn: number): Twin => {
    const faults = plan.faults.map((fault, i): Fault => {
      const anchor = anchors[i];
      if (anchor == null) return fault;
      // The request may now be answered sooner.
      const delay = turn === 0 ? anchor.delay : random.between(0, anchor.delay);
      return { ...fault, at: anchor.at + delay };
    });
    return { ...base, plan: { faults } };
  };
  const atSteps = (turn: number): Twin => {
    const faults = plan.faults.map((fault): Fault => {
      const own = steps.get(fault.target);
      if (own === undefined) return fault;
      const round = Math.floor(turn / own.length);
      const at = Math.max(0, fault.at - (LEADS[round % LEADS.length] as number));
      // In later rounds, the response to the step may arrive first.
      const after = round < 2 ? 0 : random.between(0, SHIFTS[0] as number);
      return { ...fault, at, when: { moment: own[turn % own.length] as string, after, repeat: 1 } };
    });
    return { ...base, plan: { faults } };
  };
  const rotated = (turn: number): Twin => ({
    ...reseeded(turn),
    scenario: withRotatedFollowers(scenario, turn + 1),
  });
  const isScripted = scenario.producers.some(({ sends = [] }) => sends.length > 0);
  const loaded = (turn: number): Twin => ({ ...afresh(turn), scenario: withSteadyLoad(scenario) });
  // With another seed, a nemesis would choose other faults.
  const isWritten = scenario.nemesis === undefined && scenario.faults.length > 0;
  // The times of a plan hold only for its own phase.
  const afresh = (turn: number): Twin => ({
    ...reseeded(turn),
    ...(isWritten ? { scenario: anyPhase } : { plan }),
  });
  const ways = [
    ...(plan.faults.some(({ target }) => steps.has(target))
      ? [0, 1].map((half) => (turn: number) => atSteps(2 * turn + half))
      : []),
    ...(anchors.some((anchor) => anchor !== null) ? [afterRecords] : []),
    ...(plan.faults.length > 0 ? [moved] : []),
    ...(scenario.steps !== undefined && scenario.stepStates === undefined ? [rotated] : []),
    // A property may depend on its records.
    ...(anchors.length > 0 && isScripted && file.property === undefined ? [loaded] : []),
    afresh,
  ];
  const reacts =
    scenario.nemesis !== undefined || scenario.faults.some(({ when }) => when !== undefined);
  if (reacts) yield base;
  for (let turn = 0; ; turn++) yield* ways.map((way) => way(turn));
}

/** Shrinking leaves a few sends, which other settings can put into one batch or out of a fault's way. */
function withSteadyLoad(scenario: Scenario): Scenario {
  const seconds = (parseDuration(scenario.duration) as Micros) / SECOND;
  const rate = Math.min(STEADY_LOAD.rate, Math.ceil(STEADY_LOAD.records / seconds));
  const producers = scenario.producers.map(({ sends, ...producer }) => {
    if (sends === undefined) return producer;
    const topics = [...new Set(sends.map(({ to }) => topicOfKey(to)))];
    return sends.length === 0 ? { ...producer, sends } : { ...atRate(producer, rate), topics };
  });
  return { ...scenario, producers };
}

/** The search takes its followers in one order, and favoring another one is no fix. */
function withRotatedFollowers(scenario: Scenario, by: number): Scenario {
  const [, ...followers] = scenario.topics[0]?.replicas?.[0] ?? [];
  const other = (id: number): number =>
    followers.includes(id)
      ? (followers[(followers.indexOf(id) + by) % followers.length] ?? id)
      : id;
  const steps = (scenario.steps ?? []).map((text) => {
    const step = parseStep(text);
    return step === null ? text : formatStep({ ...step, brokers: step.brokers.map(other) });
  });
  return { ...scenario, steps };
}
