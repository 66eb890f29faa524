/** Runs the exhaustive search for the cells of the durability matrix whose sample lost nothing. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { sampleVariant } from "../../api/explore/variant-sample.ts";
import { Store } from "../../campaign/files/store.ts";
import { Exploration } from "../../explore/exploration.ts";
import type { Answer } from "../../explore/partition/partition-answer.ts";
import { type CellQuestion, exploreCommand, questionOf } from "./cell-question.ts";
import { overridesOf } from "./exhibit.ts";
import { exploredCell } from "./explored-cell.ts";
import type { LossCell } from "./matrix.ts";
import type { MeasuredCells } from "./measured.ts";

/** Adds the search's results to `sampled`. They are incomplete once `stopped` returns true. */
export async function exploreCells(
  cells: readonly LossCell[],
  sampled: MeasuredCells["cells"],
  stopped: () => boolean = () => false,
): Promise<MeasuredCells["cells"]> {
  const measured = { ...sampled };
  const answers = new Map<string, Answer>();
  for (const cell of cells) {
    if (stopped()) break;
    const sample = sampled[cell.name];
    const question = questionOf(cell);
    if (sample?.loss !== null || question === null) continue;
    const key = exploreCommand(question);
    const answer = answers.get(key) ?? (await answerOf(question, stopped));
    answers.set(key, answer);
    const explored = exploredCell(answer, cell);
    if (explored !== null) measured[cell.name] = { ...sample, explored };
  }
  return measured;
}

async function answerOf(
  { set, only, faults }: CellQuestion,
  stopped: () => boolean,
): Promise<Answer> {
  // A cell gives the command that writes the failure file, so the files of this search are discarded.
  const folder = mkdtempSync(join(tmpdir(), "trial-claims-"));
  try {
    const exploration = new Exploration({
      source: null,
      overrides: overridesOf(set),
      variant: null,
      faults,
      budgetMs: null,
      also: [],
      only: [only],
      failOn: ["loss"],
      sampler: sampleVariant,
      // The cell has had its own sample.
      hasTrials: false,
      extensions: [],
      store: new Store(folder),
    });
    for (const _ of exploration.run()) {
      await setImmediate();
      if (stopped()) exploration.stop("interrupt");
    }
    return exploration.answers()[0] as Answer;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
