/** The faults that a claim allows for. It is plain data. */

import {
  isFault,
  isUnnoticed,
  STEP_KINDS,
  type Step,
  type StepKind,
} from "../../../scenario/steps/steps.ts";
import { DAMAGES, type Damage } from "../../engine/answer.ts";
import type { Move, State } from "../../engine/search.ts";

/** The words of `--also` that add steps to every row. */
export const OPTIONAL_STEPS = ["rack", "reassign", "lasting-cut"] as const;

export interface Premise {
  /** The words for the only kinds of fault, or null for all. */
  readonly only: readonly string[] | null;
  /** By the word for a kind of fault, the most that a sequence may have. */
  readonly atMost: { readonly [word: string]: number };
  readonly added: readonly (typeof OPTIONAL_STEPS)[number][];
}

export const USUAL_PREMISE: Premise = { only: null, atMost: {}, added: [] };

/** A node that is paused or cut off can have any of these effects. */
const SILENCES: readonly StepKind[] = [
  "isolate",
  "stall",
  "delay-metadata",
  "delay-response",
  "lose-response",
  "delay-requests",
  "block-fetches",
];

/** One fault, as the search without timeouts and the search with them take it. */
const STALLS: readonly StepKind[] = ["stall", "block-fetches"];

/** A word that is also a fault of a scenario stands for every step that such a fault can amount to. */
const GROUPS: { readonly [word: string]: readonly StepKind[] } = {
  kill: ["kill", "fast-restart"],
  stall: STALLS,
  "block-fetches": STALLS,
  partition: SILENCES,
  pause: SILENCES,
  "power-off": ["power-off", "power-off-rack", "power-off-unnoticed"],
  "wipe-disk": ["wipe-disk", "wipe-disk-unnoticed"],
  rack: ["kill-rack", "power-off-rack"],
  reassign: ["reassign", "cancel-reassignment"],
  "lasting-cut": ["cut-off", "hang-disk"],
};

export const FAULT_WORDS: readonly string[] = [
  ...new Set([
    ...Object.keys(GROUPS),
    ...STEP_KINDS.filter((kind) => isFault({ kind }) && !isOptional(kind) && !isUnnoticed(kind)),
  ]),
];

export function standsFor(word: string, kind: StepKind): boolean {
  return GROUPS[word]?.includes(kind) ?? word === kind;
}

function isOptional(kind: StepKind): boolean {
  return OPTIONAL_STEPS.some((word) => standsFor(word, kind));
}

export function hasLastingFaults({ added }: Premise): boolean {
  return added.includes("lasting-cut");
}

/** The row that a kind of step belongs to. */
export function damageOf(kind: StepKind): Damage {
  return DAMAGES.find((damage) => standsFor(damage, kind)) ?? "none";
}

/** The rows decide about the faults that destroy data. */
export function allowsKind({ only, added }: Premise, kind: StepKind): boolean {
  if (isOptional(kind)) return added.some((word) => standsFor(word, kind));
  if (only === null || !isFault({ kind }) || damageOf(kind) !== "none") return true;
  return only.some((word) => standsFor(word, kind));
}

/** The most steps of one kind that a sequence may have. */
export function mostOfKind(premise: Premise, kind: StepKind): number {
  if (!allowsKind(premise, kind)) return 0;
  const limits = Object.entries(premise.atMost).filter(([word]) => standsFor(word, kind));
  return Math.min(...limits.map(([, most]) => most));
}

/**
 * Leaves out the moves that the premise excludes. Each limit counts in a word of the state, from
 * `firstWord` on.
 */
export function allowedMoves(
  moves: readonly Move<Step>[],
  premise: Premise,
  firstWord: number,
): Move<Step>[] {
  let allowed = moves.filter(({ step }) => allowsKind(premise, step.kind));
  for (const [index, [word, most]] of Object.entries(premise.atMost).entries()) {
    allowed = allowed.map((move) => {
      const take = (state: State): boolean =>
        (state[firstWord + index] as number)++ < most && move.take(state);
      // A cancellation belongs to a reassignment that has been counted.
      const counts = standsFor(word, move.step.kind) && move.step.kind !== "cancel-reassignment";
      return counts ? { ...move, take } : move;
    });
  }
  return allowed;
}
