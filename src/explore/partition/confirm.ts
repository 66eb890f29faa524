/** Runs a harmful path on the full model, with the user's brokers and settings, to see whether it has the same harm. */

import { isCustomCheck } from "../../checks/catalogue.ts";
import { causeName } from "../../checks/waivers/outside.ts";
import { rackOfBroker } from "../../cluster/backend.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import {
  describeStep,
  faultsIn,
  formatStep,
  isFault,
  type Step,
} from "../../scenario/steps/steps.ts";
import { nameOfRecord, nameOfValue, type Picture, watchSteps } from "../../trial/steps/pictures.ts";
import { type Promised, promisesIn } from "../../trial/steps/promises.ts";
import { Trial } from "../../trial/trial.ts";
import { isKnownBug } from "../engine/answer.ts";
import type { Confirmed, Host } from "../engine/subject.ts";
import { ownReplicasOf, stepsOn } from "./broker-names.ts";
import type { Question } from "./question.ts";
import type { SmallPartition } from "./small-partition.ts";
import { type OtherSettings, pictureOf, stepScenario } from "./step-trial.ts";

/** The seed decides when the periodic timers fire, and one of them can be in the way. */
const SEEDS = ["1", "2"];

/** Returns null unless the full model has the same logs after every step, and then the same harm. */
export function confirm(
  question: Question,
  partition: SmallPartition,
  steps: readonly Step[],
  { variant = null, extensions }: Host,
  other?: OtherSettings,
): Confirmed<string, Picture> | null {
  const state = partition.initial.slice();
  const expectedLogs = steps.map((step) => {
    partition.take(state, step);
    return logsIn(pictureOf(partition, state));
  });
  const harm = partition.ruleOf(partition.harmOf(state));
  const replicas = ownReplicasOf(question);
  const named = stepsOn(replicas, steps);
  const scenario = stepScenario(question, named, other, { replicas, stepCheck: harm.stepCheck });
  const lost = partition.parts.clientsIn(state).promised[partition.lostOffset(state)];
  const lostRecord = lost === undefined ? null : nameOfRecord(lost);
  const isItsCheck = ({ check }: { check: string }): boolean =>
    harm.checks.some((name) => name === check);
  for (const seed of SEEDS) {
    const pictures: Picture[] = [];
    const trial = new Trial({ scenario, seed, variant, extensions });
    let promisedInSteps: Promised[] = [];
    watchSteps(trial, (_, picture) => {
      pictures.push(picture);
      promisedInSteps = promisesIn(trial);
    });
    const result = trial.run();
    if (expectedLogs.some((logs, index) => logs !== logsIn(pictures[index + 1]))) continue;
    const description = harm.describe({
      claim: question.claim,
      outcome: result.outcome,
      isNoticed: result.violations.some(isItsCheck),
      observed: result.violations.find(isCustomCheck)?.observed ?? null,
      promises: promisesIn(trial),
      promisedInSteps,
      afterSteps: pictures.at(-1) as Picture,
      finalLog: result.outcome.unreadable > 0 ? null : finalLog(trial),
      lostRecord,
    });
    if (description === null) continue;
    const waived = result.outside.find(isItsCheck);
    const cause =
      waived === undefined || !result.violations.every(isCustomCheck) ? null : causeName(waived);
    const isBug = "isInLog" in harm && isKnownBug({ cause });
    const bugLabel = question.claim.hasTimeouts ? `${cause}-${harm.name}` : `${cause}`;
    return {
      harm: harm.name,
      description,
      faults: faultsIn(steps),
      steps: named.map((step, index) => ({
        step: formatStep(step),
        description: withRackName(describeStep(step), scenario.scenario),
        isFault: isFault(step),
        after: pictures[index + 1] as Picture,
      })),
      cause,
      result,
      isBug,
      failOn: harm.failOn,
      label: isBug ? bugLabel : harm.name,
    };
  }
  return null;
}

function withRackName(description: string, scenario: Scenario): string {
  return description.replace(/the rack of b(\d+)/, (words, id) => {
    const rack = rackOfBroker(scenario, Number(id));
    return rack === null ? words : `rack ${rack}`;
  });
}

function logsIn(picture: Picture | undefined): string {
  return picture?.replicas.map(({ isUp, log }) => (isUp ? log.join("") : "down")).join() ?? "";
}

/** The records by offset, or null if the trial did not get to read them. */
function finalLog({ recorder, phases }: Trial): string[] | null {
  if (!phases.some(({ name }) => name === "final reads")) return null;
  const log: string[] = [];
  for (const { type, final, value } of recorder.ops.list()) {
    const polls = type === "ok" && final ? value.filter((op) => op.f === "poll") : [];
    for (const record of polls.flatMap(({ records }) => records))
      log[record.offset] = nameOfValue(record.value);
  }
  return log;
}
