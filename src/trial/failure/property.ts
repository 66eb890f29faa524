/** The failure of a property's predicate or invariant, as plain data. */
import type { PublicFinding } from "../../checks/finding.ts";
import { formatTime } from "../../sim/index.ts";
import type { HarmName } from "../outcome/harm-names.ts";

/** Why a property failed, as a failure file records it. */
export interface PropertyFailure {
  /** One sentence, such as `The predicate returned false.` */
  readonly message: string;
  /** The name of the property's own invariant, if that is what failed. */
  readonly invariant?: string;
  /** The check that `assertChecksHeld` reported, if that is what failed. */
  readonly check?: string;
  /** The harm whose figures the predicate read, if the trial has exactly one such harm. */
  readonly harm?: HarmName;
  /** A figure of the outcome, if the predicate read nothing else, passed with 0, and failed with 1. */
  readonly mustBeZero?: string;
  /** The checks that `assertChecksHeld` required, and that the trial did not evaluate. */
  readonly unevaluated?: readonly string[];
  /** Set if the property failed without its claim being refuted, as when no fault fired. */
  readonly isInconclusive?: true;
}

export const RETURNED_FALSE = "The predicate returned false.";

export function failedInvariant({ check, observed }: PublicFinding): PropertyFailure {
  return { message: `The invariant ${check} failed: ${observed}`, invariant: check };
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
