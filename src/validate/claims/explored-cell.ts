/** Decides what an answer of the exhaustive search means for a cell of the durability matrix. */
import { waiversOf } from "../../checks/waivers/table.ts";
import type { Counterexample } from "../../explore/engine/answer.ts";
import type { Answer } from "../../explore/partition/partition-answer.ts";
import type { LossCell } from "./matrix.ts";
import type { ExploredCell } from "./measured.ts";

/** The clause of a loss without a cause. The search names none if a weak `acks` alone explains the loss. */
const UNWAIVED = { all: "violation", "1": "C-4", "0": "C-5" } as const;

/** Returns null if the answer is inconclusive, or if its losses need another kind of failure. */
export function exploredCell(answer: Answer, { acks, failure }: LossCell): ExploredCell | null {
  // A known bug that the verdict tolerates still loses a record.
  const losses = [...answer.rows, answer.timeouts].flatMap(
    ({ counterexamples }) => counterexamples,
  );
  const [shortest] = losses
    .filter((loss) => failure !== "pause" || needsOnlyPauses(loss))
    .sort((a, b) => a.faults - b.faults);
  if (shortest !== undefined) {
    const { faults, cause } = shortest;
    return {
      faults,
      clause: cause === null ? UNWAIVED[acks] : (waiversOf(cause)[0]?.clause ?? cause),
    };
  }
  if (losses.length > 0 || answer.verdict !== "held") return null;
  return { faults: answer.faults, clause: null };
}

/**
 * An isolated broker keeps serving, which a paused one cannot do. Pauses can reproduce a sequence in
 * which followers stop fetching, and in which brokers lose their sessions only at the very end.
 */
export function needsOnlyPauses({ steps }: Pick<Counterexample, "steps">): boolean {
  const end = steps.findLastIndex(({ step }) => !step.startsWith("isolate ")) + 1;
  return steps
    .slice(0, end)
    .every(({ step, isFault }) => !isFault || step === "stall" || step === "block-fetches");
}
