/** Runs a harmful path on the full model, with the user's settings, to see whether it has the same harm. */
import type { CheckName } from "../../checks/catalogue.ts";
import { causeName } from "../../checks/waivers/outside.ts";
import { describeStep, formatStep, isFault, type Step } from "../../scenario/steps/steps.ts";
import type { TrialExtension } from "../../trial/options.ts";
import type { TrialResult } from "../../trial/result.ts";
import { Trial, type TrialOptions } from "../../trial/trial.ts";
import type { Counterexample } from "./answer.ts";
import type { Harm } from "./partition/client-rules.ts";
import type { Question } from "./question.ts";
import { nameOfValue, type Picture, promisesIn, stepScenario, watchSteps } from "./step-trial.ts";

/** What a search needs from its caller to run a trial and to keep it. */
export interface Host {
  /** The variant as a trial takes it: the path of its file, or else its value. */
  readonly variant: TrialOptions["variant"];
  readonly extensions: readonly TrialExtension[];
  /** Writes a failure file that fails on `harm`, and returns its path or null. */
  save(result: TrialResult, harm: Harm, label: string): string | null;
}

/** A trial that has shown the harm. */
export interface Confirmed extends Omit<Counterexample, "file"> {
  readonly result: TrialResult;
}

/** The seed decides when the periodic timers fire, and one of them can be in the way. */
const SEEDS = ["1", "2"];

const CHECKS: { readonly [Kind in Harm]: readonly CheckName[] } = {
  loss: ["NoAcknowledgedWriteLost", "OffsetImmutability"],
  reorder: ["OrderPerKey"],
  duplicate: ["duplicate"],
};

/** Returns null if the harm does not happen. */
export function confirm(
  question: Question,
  steps: readonly Step[],
  harm: Harm,
  { variant = null, extensions }: Pick<Host, "variant" | "extensions">,
): Confirmed | null {
  const scenario = stepScenario(question, steps);
  for (const seed of SEEDS) {
    const pictures: Picture[] = [];
    const trial = new Trial({ scenario, seed, variant, extensions });
    watchSteps(trial, (index, picture) => {
      if (index >= 0) pictures.push(picture);
    });
    const result = trial.run();
    const description = pictures.length === steps.length ? describeHarm(trial, result, harm) : null;
    if (description === null) continue;
    const waived = result.outside.find(({ check }) => CHECKS[harm].some((name) => name === check));
    return {
      harm,
      description,
      faults: steps.filter(isFault).length,
      steps: steps.map((step, index) => ({
        step: formatStep(step),
        description: describeStep(step),
        isFault: isFault(step),
        after: pictures[index] as Picture,
      })),
      cause: waived === undefined || result.verdict === "violated" ? null : causeName(waived),
      result,
    };
  }
  return null;
}

/** Compares what clients were told with the final read. Returns null unless it shows this harm. */
function describeHarm(trial: Trial, { outcome }: TrialResult, harm: Harm): string | null {
  const final = finalLog(trial);
  if (final === null || outcome.unreadable > 0) return null;
  if (harm === "loss") return describeLoss(trial, final);
  if (harm === "reorder")
    return outcome.outOfOrder > 0
      ? "record c is stored before b, which has the same key and was sent first"
      : null;
  const repeated = final.find((record, offset) => final.indexOf(record) < offset);
  return repeated === undefined ? null : `record ${repeated} was sent once, and is stored twice`;
}

function describeLoss(trial: Trial, final: readonly string[]): string | null {
  const broken = promisesIn(trial).filter(({ record, offset }) =>
    offset === null ? !final.includes(record) : final[offset] !== record,
  );
  const isGone = ({ record }: { record: string }): boolean => !final.includes(record);
  const worst = broken.find((promise) => promise.how !== "read" && isGone(promise)) ?? broken[0];
  if (worst === undefined) return null;
  const { record, offset, how } = worst;
  const place = offset === null ? "" : ` at offset ${offset}`;
  const promise = `record ${record} was ${how === "read" ? "read by a consumer" : how}${place}`;
  if (isGone(worst)) return `${promise}, and is lost`;
  return `${promise}, and has moved to offset ${final.indexOf(record)}`;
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
