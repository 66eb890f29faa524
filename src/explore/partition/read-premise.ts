/** Reads the flags that say which faults a claim allows for. */

import { conditionsIn } from "../../trial/failure/requirements.ts";
import { suggestion } from "../../util/nearest.ts";
import { UsageError } from "../../util/usage-error.ts";
import { DAMAGES } from "../engine/answer.ts";
import { listPhrase } from "../engine/answer-text.ts";
import type { Demand } from "../engine/inquiry.ts";
import { FAULT_WORDS, OPTIONAL_STEPS, type Premise } from "./rules/premise.ts";

/** Each value may be a list with commas. */
export interface PremiseRequest {
  readonly also: readonly string[];
  readonly only?: readonly string[] | undefined;
  /** Such as `power-off=1`. */
  readonly atMost?: readonly string[] | undefined;
}

const LOSSY = DAMAGES.slice(1);
export const ALSO_WORDS: readonly string[] = [...LOSSY, ...OPTIONAL_STEPS];

/** Naming a fault in any of the flags also adds it. Throws UsageError. */
export function readPremise(
  request: PremiseRequest,
): Pick<Demand, "also" | "premiseFlags"> & { readonly premise: Premise } {
  const also = conditionsIn(request.also).map((word) => oneOf(ALSO_WORDS, word, "--also"));
  const only = conditionsIn(request.only).map((word) => oneOf(FAULT_WORDS, word, "--only"));
  const limits = conditionsIn(request.atMost).map(readLimit);
  const named = [
    ...new Set([...only, ...also, ...limits.flatMap(([word, most]) => (most > 0 ? word : []))]),
  ];
  const added = OPTIONAL_STEPS.filter((word) => named.includes(word));
  return {
    also: LOSSY.filter((damage) => named.includes(damage)),
    premise: { only: only.length === 0 ? null : named, atMost: Object.fromEntries(limits), added },
    premiseFlags: [
      ...(only.length > 0 ? ["--only"] : []),
      ...(limits.length > 0 ? ["--at-most"] : []),
      ...added.map((word) => `--also ${word}`),
    ],
  };
}

/** Rejects the flags that have no effect with `--faults 0`. A reassignment is no fault. Throws UsageError. */
export function rejectFaultFlags({ also, only, atMost }: PremiseRequest): void {
  for (const [flag, values] of Object.entries({
    "--also": also,
    "--only": only,
    "--at-most": atMost,
  })) {
    const value = conditionsIn(values).find((text) => !/^reassign(=|$)/.test(text));
    if (value !== undefined)
      throw new UsageError(
        `${flag} ${value}: has no effect with --faults 0. Remove it, or raise --faults`,
      );
  }
}

function readLimit(text: string): [word: string, most: number] {
  const [, word, most] = /^(.+)=(\d+)$/.exec(text) ?? [];
  if (word === undefined)
    throw new UsageError(
      `--at-most ${text}: expected a kind of fault and a count, such as power-off=1`,
    );
  return [oneOf(FAULT_WORDS, word, "--at-most"), Number(most)];
}

/** Throws UsageError. */
export function oneOf(words: readonly string[], word: string, flag: string): string {
  if (words.includes(word)) return word;
  throw new UsageError(
    `${flag} ${word}: expected ${listPhrase(words, "or")}.${suggestion(word, words)}`,
  );
}
