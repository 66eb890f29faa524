/** Lists the ordinary trials that a pass needs, and divides them into parts that any thread can run. */

import type { Scenario } from "../../scenario/scenario.ts";
import type { WrittenInput } from "../../scenario/written-input.ts";
import { conditionsFor } from "../../trial/failure/requirements.ts";
import { groupBy } from "../../util/group-by.ts";
import { isOutage } from "../engine/answer.ts";
import { type Demand, UNAVAILABLE } from "../engine/inquiry.ts";
import type { Sought } from "../engine/sought.ts";
import type { Host } from "../engine/subject.ts";
import type { Premise } from "../partition/rules/premise.ts";
import type { FaultQuestion } from "./allowed-faults.ts";
import { type CoveredFault, coverOf } from "./cover.ts";
import { coverScenario, withCoveredFaults, withOtherLeaders } from "./cover-load.ts";
import { placementDoubts } from "./internal-placements.ts";
import { prolonged, recoveryTime } from "./lasting-outage.ts";
import { type Reproducers, reproducersFor } from "./reproducers.ts";
import { runnableScenario, withWriters } from "./sampled-scenario.ts";
import { reduced, reductionsOf } from "./trial-size.ts";

export interface FileSampleRequest
  extends Host,
    Pick<Demand, "down" | "failOn" | "allowKnownBugs"> {
  readonly scenario: Scenario;
  /** True if the user has given neither a scenario nor a number of brokers. */
  readonly isInvented: boolean;
  /** True if the load is that of a scenario, and not the one that we supply without any. */
  readonly hasOwnLoad: boolean;
  /** Where the user has written the scenario's faults and actions. */
  readonly written?: WrittenInput | undefined;
  readonly premise: Premise;
  /** The name of the property, if the user asks about one. */
  readonly property: string | null;
  /** For each inquiry, worst first. */
  readonly sought: readonly (readonly Sought[])[];
}

export interface ListedTrial extends Omit<CoveredFault, "fault"> {
  readonly scenario: Scenario;
  /** Set if it is the scenario of a known bug. */
  readonly bug?: { readonly name: string; readonly seed: string };
}

/** The trials of one job. */
export interface TrialList {
  /** For each inquiry, worst first. */
  readonly questions: readonly (readonly FaultQuestion[])[];
  /** The scenario with its own faults and actions. Only the first list has it, and only if there are any. */
  readonly own: { readonly scenario: Scenario; readonly isWhole: boolean } | null;
  readonly trials: readonly ListedTrial[];
  /** What no trial can show, such as the bugs that the model lacks. Only the first list has them. */
  readonly doubts: Reproducers["doubts"];
  /** Each completes "the trials run". */
  readonly reductions: readonly string[];
}

/** In events, the size of a trial with the scenario's own load. */
const LARGEST_TRIAL = 70_000;
/** A cluster of three brokers needs only one job. */
const TRIALS_PER_JOB = 16;

export function trialLists(request: FileSampleRequest): TrialList[] {
  const { premise, down, property, isInvented } = request;
  const runnable = runnableScenario(request.scenario, premise);
  const whole = { ...runnable.scenario, ...(property !== null && { stepCheck: property }) };
  const keepsLoad = request.hasOwnLoad && request.failOn.includes(UNAVAILABLE);
  const questions = request.sought.map((own) =>
    own.map((sought) => ({ ...sought, scenario: whole, premise, down, keepsLoad })),
  );
  const asked = questions.flat();
  // A condition that the written plan fails under `trial run` must not hold because of a lighter load.
  const isGated =
    conditionsFor(whole, request.failOn).length > 0 && whole.faults.length + whole.admin.length > 0;
  const fitted =
    isGated || keepsLoad ? { scenario: whole, reductions: [] } : reduced(whole, LARGEST_TRIAL);
  const hasOwn = whole.faults.length + whole.admin.length > 0 || whole.nemesis !== undefined;
  const light = coverScenario(isInvented ? { ...whole, duration: "1s" } : whole, keepsLoad);
  const cover = coverOf(light, asked).map(({ fault, ...needs }) =>
    listed(withCoveredFaults(light, [fault], keepsLoad), needs, keepsLoad),
  );
  // One trial has the scenario's whole load. An invented load is worth no trial of its own.
  const alone = hasOwn || isInvented ? light : withWriters(fitted.scenario);
  const calm = [...(isInvented && cover.length > 0 ? [] : [alone]), ...withOtherLeaders(light)];
  const trials = [
    ...calm.map((one) =>
      listed(withCoveredFaults(one, [], keepsLoad), { questions: asked, tried: [] }, keepsLoad),
    ),
    ...cover,
  ];
  const scenarios = [...(hasOwn ? [fitted.scenario] : []), ...trials.map((one) => one.scenario)];
  const reductions = [
    ...runnable.reductions,
    ...(isInvented ? [] : reductionsOf(whole, scenarios)),
  ];
  const reproducers = reproducersFor(
    request,
    keepsLoad ? coverScenario(whole, false) : light,
    asked,
  );
  const alike = groupBy(reproducers.trials, ({ scenario, seed }) =>
    JSON.stringify([scenario, seed]),
  );
  for (const same of alike.values()) {
    const [{ name, scenario, seed }] = same;
    trials.push(
      listed(scenario, {
        bug: { name, seed },
        questions: same.map(({ question }) => question),
        tried: [],
      }),
    );
  }
  const ofPlacements = asked.flatMap((question) =>
    placementDoubts(question).map((doubt) => ({ question, doubt })),
  );
  const isWhole = runnable.reductions.length + fitted.reductions.length === 0;
  return Array.from({ length: Math.ceil(trials.length / TRIALS_PER_JOB) }, (_, index) => ({
    questions,
    own: index === 0 && hasOwn ? { scenario: fitted.scenario, isWhole } : null,
    trials: trials.slice(index * TRIALS_PER_JOB, (index + 1) * TRIALS_PER_JOB),
    doubts: index === 0 ? [...reproducers.doubts, ...ofPlacements] : [],
    reductions,
  }));
}

function listed(
  scenario: Scenario,
  needs: Omit<ListedTrial, "scenario">,
  keepsLoad = false,
): ListedTrial {
  const waits = needs.questions.some(isOutage);
  return {
    ...needs,
    scenario: waits ? prolonged(scenario, recoveryTime(scenario), keepsLoad) : scenario,
  };
}
