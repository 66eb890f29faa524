/** Runs a scenario once without faults, to see what its applications do. */

import { LEARNING_SEED } from "../../../src/scenario/applications/crashes.ts";
import { learnedComparison, type Step } from "../../../src/scenario/applications/effects-schema.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import type { ScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { SECOND } from "../../../src/sim/index.ts";
import type { ApplicationActivity } from "../host/application-activity.ts";
import { NO_EFFECTS } from "../host/effects/gaps.ts";
import type { Lesson } from "../host/effects/lesson.ts";
import { databaseAt } from "../host/missing-neighbors.ts";
import type { RequestsSent } from "../host/neighbors/http-load.ts";
import { type Obstacle, obstacleOf } from "../host/obstacle.ts";
import { inputSteps, stepsByType } from "../host/steps/input-steps.ts";
import { Trial } from "../trial.ts";
import { whyUnrepeatable } from "../twins/twin-loads.ts";

/** Long enough for groups to form, and for an application that waits a little before it connects. */
const STARTUP = 25 * SECOND;

export interface Probe {
  readonly applications: readonly ApplicationActivity[];
  /** Why the trial did not pass, or null. */
  readonly problem: Obstacle | null;
}

export interface FullProbe extends Probe {
  readonly requests: readonly RequestsSent[];
  readonly lesson: Lesson | null;
  readonly steps: readonly Step[];
}

function trialOf(file: ScenarioFile): Trial {
  const { nemesis: _nemesis, maintenance: _maintenance, expect: _expect, ...rest } = file.value;
  const value = { ...rest, faults: [], checks: [], effects: {}, compare: {} };
  return new Trial({
    scenario: resolveScenario({ ...file, value }, LEARNING_SEED),
    seed: LEARNING_SEED,
  });
}

/** Only starts the applications. It ends as soon as one of them looks for a database. */
export function probeStartup(file: ScenarioFile, isDatabase: (port: number) => boolean): Probe {
  const trial = trialOf(file);
  const { world, applications } = trial;
  const needsDatabase = (): boolean =>
    applications.activities.some(({ refused }) =>
      refused.some((one) => databaseAt(one) !== undefined || isDatabase(one.port)),
    );
  try {
    let isRunning = trial.start();
    const until = world.now + STARTUP;
    while (isRunning && world.now < until && !needsDatabase())
      isRunning = trial.advance(world.now + SECOND / 2);
    return {
      applications: applications.activities,
      problem: isRunning ? null : obstacleIn(trial, problemOf(trial.finish())),
    };
  } finally {
    world.close();
  }
}

function problemOf({ violations: [violation], why }: ReturnType<Trial["run"]>): string | null {
  return violation === undefined
    ? why
    : `${violation.check} fails without any fault: ${violation.observed}`;
}

/** Finds the obstacle that a result's reason was copied from. Other reasons concern no instance. */
function obstacleIn({ applications }: Trial, why: string | null): Obstacle | null {
  if (why === null) return null;
  return applications.obstacles.find(({ message }) => message === why) ?? obstacleOf(why);
}

/** Runs the whole scenario, and learns what each input causes. */
export function probeFully(file: ScenarioFile): FullProbe {
  const trial = trialOf(file);
  const found = problemOf(trial.run());
  const { applications } = trial;
  // The probe has no rules yet, so it cannot have followed anything.
  const problem = obstacleIn(trial, found === NO_EFFECTS ? applications.whyUnfaithful : found);
  const { activities, requests } = applications;
  const inputs = applications.script?.sent.length ?? 0;
  const tested = activities.filter((_, i) => !trial.scenario.apps[i]?.load).map(({ name }) => name);
  const taken = applications.steps.taken.filter(({ application }) => tested.includes(application));
  const steps = [
    ...inputSteps(taken, trial.phases[0]?.to ?? 0, inputs),
    ...stepsByType(taken, applications.effects?.items ?? []),
  ];
  const learned = applications.learn();
  const lesson =
    learned?.lacksOnlyIds && hasOtherEvidence(file, trial, learned, steps)
      ? { ...learned, problems: [], notCovered: learned.problems }
      : learned;
  return { applications: activities, problem, requests, steps, lesson };
}

/** True if the user has a check, or if a twin can check what a consumer stores, such as a total. */
function hasOtherEvidence(
  { value }: ScenarioFile,
  { scenario }: Trial,
  { rules }: Lesson,
  steps: readonly Step[],
): boolean {
  if ([value["checks"] ?? []].flat().length > 0) return true;
  const isStored = steps.some(
    ({ kind, application }) => kind === "write" && application in rules.readers,
  );
  // With any flow, a trial could pass without the comparison.
  const hasFlows = rules.flows.some(({ causes }) => Object.keys(causes).length > 0);
  return isStored && !hasFlows && value["compare"] !== false && whyUnrepeatable(scenario) === null;
}

/** Replaces `effects: learn` with what a run without faults shows. */
export function withLearnedEffects(file: ScenarioFile): ScenarioFile {
  if (file.value["effects"] !== "learn") return file;
  const { problem, lesson } = probeFully(file);
  const { effects: _, ...rest } = file.value;
  if (problem !== null || lesson === null)
    return { ...file, value: { ...rest, missing: [problem?.message ?? NO_EFFECTS] } };
  if (lesson.problems.length > 0) return { ...file, value: { ...rest, missing: lesson.problems } };
  const notCovered = [rest["notCovered"] ?? [], lesson.notCovered].flat();
  return {
    ...file,
    value: {
      ...rest,
      compare: learnedComparison(rest["compare"]),
      effects: lesson.rules,
      ...(notCovered.length > 0 && { notCovered }),
    },
  };
}
