/**
 * The failure of a property, as its failure file records it. A file cannot store the user's code, so a replay
 * shows this record and does not run that code again.
 */
import type { PublicFinding } from "../../checks/finding.ts";
import { formatTime } from "../../sim/index.ts";
import { LABEL } from "../summary/labels.ts";
import type { Summary } from "../summary/summary.ts";

/** Why a property failed, as a failure file records it. */
export interface PropertyFailure {
  /** One sentence, such as `The predicate returned false.` */
  readonly message: string;
  /** The name of the property's own invariant, if that is what failed. */
  readonly invariant?: string;
  /** The check that `assertChecksHeld` reported, if that is what failed. */
  readonly check?: string;
}

export function thrownByPredicate(message: string): PropertyFailure {
  return { message: `The predicate threw: ${message}` };
}

/** The error with which `assertChecksHeld` reports a finding. */
export class FailedCheck extends Error {
  readonly #check: string;

  constructor({ check, at, observed }: PublicFinding) {
    super(`${check} failed at ${formatTime(at)}: ${observed}`);
    this.#check = check;
  }

  get failure(): PropertyFailure & { readonly check: string } {
    return { ...thrownByPredicate(this.message), check: this.#check };
  }
}

/** Returns the check that `assertChecksHeld` reported, or null if the property failed in its own code. */
export function failedCheckOf({ check, message }: PropertyFailure): string | null {
  // Files from earlier releases have only this sentence.
  return check ?? /^The predicate threw: (\S+) failed at \d\S*: /.exec(message)?.[1] ?? null;
}

/**
 * `live` is the property's own run. A replay is `identical` to it, `longer` if it only waits longer at the
 * end, or `different` after a change.
 */
export type Repetition = "live" | "identical" | "longer" | "different";

/** Puts the property's failure first, because the built-in checks alone may well have passed. */
export function withPropertyFailure(
  summary: Summary,
  { message, invariant }: PropertyFailure,
  repetition: Repetition,
): Summary {
  const code = invariant === undefined ? "predicate" : "invariant";
  const notes = {
    live: [],
    identical: [`This result is from the recording. The ${code} itself is not run again.`],
    longer: [
      `This result is from the recording, which ended earlier with the same records. The ${code} itself is not run again.`,
    ],
    different: [
      `This trial differs from the recording, and the ${code} itself is not run again. Rerun the property to see whether it still fails.`,
    ],
  }[repetition];
  const rows = [
    { label: LABEL.property, lines: notes },
    { label: "Trial", lines: summary.status === "violated" && invariant ? [] : [summary.headline] },
  ];
  return {
    status:
      repetition === "different" && summary.status !== "violated" ? "inconclusive" : "violated",
    headline: `the property failed${repetition === "different" ? " when recorded" : ""}. ${message}`,
    rows: [...rows.filter(({ lines }) => lines.length > 0), ...summary.rows],
  };
}
