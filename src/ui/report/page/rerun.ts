/** Turns a recording and the reader's changes into the trial that `trial run` or `trial replay` would run. */
import { changeScenario } from "../../../analysis/replay/changed-scenario.ts";
import { refuseRecordedDefaults } from "../../../analysis/replay/recorded-defaults.ts";
import { withoutSettled } from "../../../campaign/settings-files.ts";
import { rejectUntestable } from "../../../campaign/untestable.ts";
import type { Fault } from "../../../faults/plan.ts";
import { type Requirement, untested } from "../../../scenario/requirement.ts";
import { resolveScenario } from "../../../scenario/scenario.ts";
import {
  notesOfRequirements,
  rejectIgnoredInput,
} from "../../../scenario/settings/setting-requirements.ts";
import { recordedStartDate } from "../../../trial/assemble/recorded-date.ts";
import { decideTrial } from "../../../trial/gate/question.ts";
import type { TrialOptions } from "../../../trial/trial.ts";
import { UsageError } from "../../../util/usage-error.ts";
import { decidedSummary } from "../recording/decided.ts";
import type { Recording, ScenarioSource } from "../recording/format.ts";
import { type RecordingOptions, recordTrial } from "../recording/recorder.ts";
import { type Changes, replaysPlan } from "./changes.ts";

export interface Rerun {
  readonly original: Pick<
    Recording,
    | "trial"
    | "faults"
    | "summary"
    | "question"
    | "notes"
    | "overrides"
    | "source"
    | "isShipped"
    | "tool"
  >;
  readonly changes: Changes;
}

/** Throws what the command would report. */
export function trialOf(rerun: Rerun): TrialOptions {
  const { original, changes } = rerun;
  const seed = changes.seed.trim();
  if (seed === "") throw new UsageError("seed: expected a number or any text");
  const { source, trial } = original;
  const input =
    source === null || replaysPlan(changes, original)
      ? replayed(rerun)
      : written(rerun, source, seed);
  return { ...input, seed, variant: trial.variant };
}

type Input = Omit<TrialOptions, "seed">;

function written({ original, changes }: Rerun, source: ScenarioSource, seed: string): Input {
  const { isShipped, trial, question } = original;
  const resolved = resolveScenario(
    { file: source.file, value: source.value, isShipped, lineOf: () => null },
    seed,
    [...source.overrides, ...changes.set],
    withoutSettled(source.notes, changes.set),
    trial.variant,
  );
  const scenario = {
    ...resolved,
    scenario: { ...resolved.scenario, faults: edited(resolved.scenario.faults, changes) },
    written: resolved.written && {
      ...resolved.written,
      faults: resolved.written.faults.filter((_, i) => !changes.off.includes(i)),
    },
  };
  rejectIgnoredInput([scenario]);
  rejectUntestable(question.failOn, [scenario]);
  return { scenario };
}

function replayed({ original, changes }: Rerun): Input {
  const { trial, isShipped } = original;
  const { drawn, scenario: recorded } = trial;
  const { scenario, notes: added } =
    changes.set.length === 0
      ? { scenario: recorded, notes: [] }
      : changeScenario({ scenario: recorded, seed: trial.seed }, changes.set, {
          file: recorded.name,
          isShipped,
        });
  refuseRecordedDefaults(recorded, scenario, changes.set);
  // As in a failure file, recorded faults take along what they left untested.
  const missed = trial.requirements.flatMap((one) =>
    one.state === "untested" && one.kind !== "setting" ? one : [],
  );
  const notes = [...original.notes, ...notesOfRequirements(missed), ...added];
  const faults = edited(trial.plan.faults, changes).sort((a, b) => a.at - b.at);
  return {
    scenario: { scenario, drawn, isShipped, notes },
    plan: { ...trial.plan, faults },
    startDate: recordedStartDate(trial),
    isPlanWritten: !hasFailed(original) && drawn.length === 0 && recorded.nemesis === undefined,
  };
}

function edited(faults: readonly Fault[], { off, moved }: Changes): Fault[] {
  const times = new Map(moved);
  return faults.flatMap((fault, i) =>
    off.includes(i) ? [] : { ...fault, at: times.get(i) ?? fault.at },
  );
}

function hasFailed({ summary }: Pick<Recording, "summary">): boolean {
  return summary.hasFailed === true || !["passed", "expected"].includes(summary.status);
}

/** Runs and records the trial, and decides it under the original's question. */
export function recordRerun(
  rerun: Rerun,
  known: Pick<RecordingOptions, "window" | "focus"> = {},
): Recording {
  const { original, changes } = rerun;
  const trial = trialOf(rerun);
  const { expected = original.question.expected } = trial.scenario;
  const question = { ...original.question, expected };
  const overrides = [...original.overrides, ...changes.set];
  const options = { trial, tool: original.tool, overrides, question, commands: [], ...known };
  const recording = recordTrial(options);
  const doubts = hasFailed(recording) ? [] : doubtsAbout(rerun, trial, recording);
  if (doubts.length === 0) return recording;
  const decision = decideTrial(question, recording.trial, doubts);
  const summary = decidedSummary(question, recording.trial, decision);
  return { ...recording, summary, trial: { ...recording.trial, status: summary.status } };
}

/** A recorded plan has fixed nodes and times, so a changed trial may pass only because the plan misses. */
function doubtsAbout(
  { original, changes }: Rerun,
  { plan, seed }: TrialOptions,
  rerun: Recording,
): Requirement[] {
  if (plan == null) return [];
  const doubt = (reason: string, remedy: string): Requirement[] => [
    untested({ kind: "check", name: "the recorded plan" }, { reason, remedy }),
  ];
  if (
    plan.faults.length - rerun.faults.length >
    original.trial.plan.faults.length - original.faults.length
  )
    return doubt("a recorded fault never happened", "Move it into the load, or remove it");
  const isOtherTrial = changes.set.length > 0 || seed !== original.trial.seed;
  if (!isOtherTrial || !hasFailed(original)) return [];
  return doubt(
    "the failure does not recur with the recorded plan, but the page tries no other timings",
    "To test a fix, use trial replay --set on the failure file",
  );
}
