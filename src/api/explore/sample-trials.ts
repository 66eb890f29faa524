/** Generates the trials of a variant's sample: the openings, and then plans of mixed faults. */

import type { Question } from "../../explore/partition/question.ts";
import { timeoutsOf } from "../../explore/sample/timeouts.ts";
import { MODEL_FAULT_KINDS } from "../../faults/plan.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Dice } from "../../scenario/situations/schedule.ts";
import { MILLISECOND, type Micros, RandomStream, SECOND } from "../../sim/index.ts";
import { drawDenseSetup } from "../fast-check/dense-plans.ts";
import { MixedPlans } from "../fast-check/mixed-plans.ts";
import { mixedSetupOf, type Style } from "../fast-check/mixed-setup.ts";
import { LOAD } from "../fast-check/pace.ts";
import { faultsOfRace } from "../fast-check/race-steps.ts";
import { type Opening, openings } from "./sample-openings.ts";
import { type SamplePlan, sampleScenario } from "./sample-scenario.ts";

/** The styles take turns. Null stands for a plan of related faults. */
const STYLES: readonly (Style | null)[] = ["races", "races", null, "races", "partition"];
const BACKLOGS: readonly number[] = [1, 20, 120];
/** With `timeouts: fast`, the producers write for this long before and after an opening's faults. */
const MARGIN: Micros = SECOND;

function newDice(): Dice {
  const random = new RandomStream("sample", "1");
  return {
    pick: (values) => random.pick(values),
    between: (least, most) => random.between(Math.floor(least), Math.floor(most)),
  };
}

/** The first producer sends many records just after the broker is killed. */
export function scenarioWithBrokerDown(
  subject: Question,
  target: string,
  duration: Micros,
): Scenario {
  const dice = newDice();
  const { scale } = timeoutsOf(subject.scenario, subject.producerSettings);
  const steps = [{ kinds: ["kill" as const], target, at: 0, duration, fields: {} }];
  return sampleScenario(subject, openingPlan({ steps, surge: 150 }, scale, dice), dice);
}

/** The sequence never ends, and depends only on the subject. */
export function* sampleTrials(subject: Question): Generator<Scenario, never> {
  const dice = newDice();
  const calm = sampleScenario(
    subject,
    { faults: [], load: LOAD, bursts: [] },
    dice,
    subject.claim.replicas,
  );
  const timeouts = timeoutsOf(subject.scenario, subject.producerSettings);
  const { scale } = timeouts;
  for (const opening of openings(timeouts)) {
    if (brokersNeededBy(opening) > calm.cluster.brokers) continue;
    yield sampleScenario(subject, openingPlan(opening, scale, dice), dice);
  }
  for (;;) {
    for (const style of STYLES)
      yield sampleScenario(subject, mixedPlan(calm, style, scale, dice), dice);
  }
}

/** The highest broker that a step names as its target, as a peer or in its trigger. */
function brokersNeededBy({ steps }: Opening): number {
  const names = JSON.stringify(steps).match(/\bb\d\b/g) ?? [];
  return Math.max(1, ...names.map((name) => Number(name.slice(1))));
}

function openingPlan(
  { steps, backlog = 30, surge = 0, latecomers = [] }: Opening,
  scale: number,
  dice: Dice,
): SamplePlan {
  const end = Math.max(...steps.map(({ at, duration }) => at + duration));
  const start = scale * MARGIN;
  return {
    faults: faultsOfRace(steps, dice, { start, scale: 1, allowed: MODEL_FAULT_KINDS }),
    load: Math.ceil((start + end + scale * MARGIN) / SECOND) * SECOND,
    latecomers: latecomers.map((at) => start + Math.round(at)),
    bursts: [
      [0, backlog],
      [start + MILLISECOND, surge],
    ],
  };
}

/** The load is half as long as a property's, so a plan has one race, and fewer faults to shrink. */
function mixedPlan(calm: Scenario, style: Style | null, scale: number, dice: Dice): SamplePlan {
  const load = scale * LOAD;
  const setup = style && {
    dense: drawDenseSetup(calm, "partition", load, dice),
    mixed: mixedSetupOf(style, calm, false),
  };
  const plans = new MixedPlans(undefined, { scale, load, longFault: null, ...setup });
  return { faults: plans.generate(dice), load, bursts: [[0, dice.pick(BACKLOGS)]] };
}
