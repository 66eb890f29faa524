/** Runs a harmful path on the full model, with the user's settings, to see whether it has the same harm. */
import type { CheckName } from "../../checks/catalogue.ts";
import { causeName } from "../../checks/waivers/outside.ts";
import { acksOf } from "../../model/clients/producer/producer-config.ts";
import {
  describeStep,
  faultsIn,
  formatStep,
  isFault,
  type Step,
} from "../../scenario/steps/steps.ts";
import type { TrialExtension } from "../../trial/options.ts";
import type { TrialResult } from "../../trial/result.ts";
import { Trial, type TrialOptions } from "../../trial/trial.ts";
import type { Counterexample } from "./answer.ts";
import type { Harm } from "./partition/client-rules.ts";
import type { SmallPartition } from "./partition/small-partition.ts";
import type { Question } from "./question.ts";
import {
  nameOfRecord,
  nameOfValue,
  type Picture,
  type Promised,
  pictureOf,
  promisesIn,
  stepScenario,
  watchSteps,
} from "./step-trial.ts";

/** The services that a search needs from its caller, to run a trial and to store it. */
export interface Host {
  /** The variant as a trial takes it: the path of its file, or else its value. */
  readonly variant: TrialOptions["variant"];
  readonly extensions: readonly TrialExtension[];
  /** Writes a failure file that fails on a violation and on `failsOn`. Returns its path or null. */
  save(result: TrialResult, failsOn: Harm | "known-bug" | null, label: string): string | null;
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

/** The outcome of a path in the small partition. */
interface Expected {
  readonly harm: Harm;
  /** The record that is lost. It is null for other harm, and if two leaders promised one offset. */
  readonly record: string | null;
  /** After each step, the logs of the replicas. */
  readonly logs: readonly string[];
}

/** Returns null unless the full model has the same logs after every step, and then the same harm. */
export function confirm(
  question: Question,
  partition: SmallPartition,
  steps: readonly Step[],
  { variant = null, extensions }: Pick<Host, "variant" | "extensions">,
): Confirmed | null {
  const scenario = stepScenario(question, steps);
  const expected = expectedOn(partition, steps);
  const { harm } = expected;
  for (const seed of SEEDS) {
    const pictures: Picture[] = [];
    const trial = new Trial({ scenario, seed, variant, extensions });
    watchSteps(trial, (index, picture) => {
      if (index >= 0) pictures.push(picture);
    });
    const result = trial.run();
    const isSamePath = expected.logs.every((logs, index) => logs === logsIn(pictures[index]));
    const description = isSamePath
      ? describeHarm(trial, result, expected, question, pictures.at(-1))
      : null;
    if (description === null) continue;
    const waived = result.outside.find(({ check }) => isCheckOf(harm, check));
    return {
      harm,
      description,
      faults: faultsIn(steps),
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

function isCheckOf(harm: Harm, check: string): boolean {
  return CHECKS[harm].some((name) => name === check);
}

function expectedOn(partition: SmallPartition, steps: readonly Step[]): Expected {
  const state = partition.initial.slice();
  const logs = steps.map((step) => {
    partition.take(state, step);
    return logsIn(pictureOf(partition, state));
  });
  const lost = partition.parts.clientsIn(state).promised[partition.lostOffset(state)];
  const record = lost === undefined ? null : nameOfRecord(lost);
  return { harm: partition.harmOf(state) as Harm, record, logs };
}

function logsIn(picture: Picture | undefined): string {
  return picture?.replicas.map(({ isUp, log }) => (isUp ? log.join("") : "down")).join() ?? "";
}

/** Compares the acknowledgments and reads with the final read. Returns null unless it shows this harm. */
function describeHarm(
  trial: Trial,
  { outcome, violations }: TrialResult,
  { harm, record: lost }: Expected,
  { claim }: Question,
  last: Picture | undefined,
): string | null {
  const final = outcome.unreadable > 0 ? null : finalLog(trial);
  if (harm === "loss") {
    const promises = promisesIn(trial).filter(({ record }) => lost === null || record === lost);
    const strongest = acksOf(claim.producer.acks) === -1 ? "acknowledged" : "read";
    // After healing, another leader may bring the record back. A check has then noticed its absence.
    const isNoticed = violations.some(({ check }) => isCheckOf(harm, check));
    const afterSteps =
      isNoticed && lost !== null ? last?.replicas[last.leader - 1]?.log : undefined;
    const describe = (log?: readonly string[] | null): string | null =>
      log ? describeLoss(promises, log, strongest) : null;
    return describe(final) ?? describe(afterSteps);
  }
  if (final === null) return null;
  if (harm === "reorder")
    return outcome.outOfOrder > 0
      ? "record c is stored before b, which has the same key and was sent first"
      : null;
  const repeated = final.find((record, at) => final.indexOf(record) < at);
  return repeated === undefined ? null : `record ${repeated} was sent once, and is stored twice`;
}

/** `strongest` is the promise that Kafka keeps best with these settings. */
function describeLoss(
  promises: readonly Promised[],
  final: readonly string[],
  strongest: Promised["how"],
): string | null {
  const broken = promises.filter(({ record, offset }) =>
    offset === null ? !final.includes(record) : final[offset] !== record,
  );
  const isGone = ({ record }: { record: string }): boolean => !final.includes(record);
  const strong = broken.filter(({ how }) => how === strongest);
  const worst = strong.find(isGone) ?? strong[0] ?? broken.find(isGone) ?? broken[0];
  if (worst === undefined) return null;
  const { record, offset, how } = worst;
  const place = offset === null ? "" : ` at offset ${offset}`;
  const promise = `record ${record} was ${how === "read" ? "read by a consumer" : how}${place}`;
  if (isGone(worst)) return `${promise}, and is lost`;
  return `${promise}, and ends up at offset ${final.indexOf(record)}`;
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
