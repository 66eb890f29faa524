/** Records the table of a trial that has `steps` or `quorumSteps`. */
import { quorumOf } from "../../../scenario/steps/quorum-step-complaints.ts";
import {
  describeQuorumStep,
  isQuorumFault,
  parseQuorumStep,
} from "../../../scenario/steps/quorum-steps.ts";
import { describeStep, isFault, parseStep } from "../../../scenario/steps/steps.ts";
import type { Micros } from "../../../sim/index.ts";
import type { TrialResult } from "../../../trial/result.ts";
import { type Picture, watchSteps } from "../../../trial/steps/pictures.ts";
import {
  type QuorumPicture,
  watchQuorumSteps,
} from "../../../trial/steps/quorum/quorum-pictures.ts";
import { tabulateQuorumSteps } from "../../../trial/steps/quorum/quorum-step-table.ts";
import {
  type PicturedStep,
  type StepTable,
  tabulateSteps,
} from "../../../trial/steps/step-table.ts";
import type { Trial } from "../../../trial/trial.ts";
import type { Recording } from "./format.ts";

export class StepRecorder {
  readonly #times: Micros[] = [];
  readonly #table: (() => StepTable) | null = null;

  constructor(trial: Trial) {
    const { steps, quorumSteps } = trial.scenario;
    if (steps !== undefined) this.#table = watchPartition(trial, steps);
    if (quorumSteps !== undefined) this.#table = watchQuorum(trial, quorumSteps);
    trial.world.observers.onStep("StepTaken", ({ index }) => {
      // The next step starts at this very time.
      if (index >= 0) this.#times.push(trial.world.now - 1);
    });
  }

  parts({ notes = [] }: TrialResult): Pick<Recording, "stepTable"> {
    const table = this.#table?.();
    if (table === undefined || table.rows.length === 0) return {};
    const rows = table.rows.map((row, index) => ({
      ...row,
      at: this.#times[index] as Micros,
      isSkipped: notes.some((note) => note.startsWith(`step ${index + 1} was not possible`)),
    }));
    return { stepTable: { ...table, rows } };
  }
}

function watchPartition(trial: Trial, written: readonly string[]): () => StepTable {
  const steps: PicturedStep<Picture>[] = [];
  const planned = written.map(parseStep);
  watchSteps(trial, (index, after) => {
    const step = planned[index];
    if (step) steps.push({ description: describeStep(step), isFault: isFault(step), after });
  });
  return () => tabulateSteps({ steps });
}

function watchQuorum(trial: Trial, written: readonly string[]): () => StepTable {
  const steps: PicturedStep<QuorumPicture>[] = [];
  const planned = written.map(parseQuorumStep);
  watchQuorumSteps(trial, (index, after) => {
    const step = planned[index];
    if (step)
      steps.push({ description: describeQuorumStep(step), isFault: isQuorumFault(step), after });
  });
  return () => tabulateQuorumSteps({ steps }, quorumOf(trial.scenario).quorum);
}
