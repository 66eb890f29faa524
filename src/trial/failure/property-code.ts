/** The code of a failed property, with which commands repeat its failure. */
import { firstLineOf } from "../../util/first-line.ts";
import { messageShape } from "../../util/message-shape.ts";
import type { OwnParts } from "../own-parts.ts";
import type { TrialResult } from "../result.ts";
import { type PropertyFailure, RETURNED_FALSE, thrownByPredicate } from "./property.ts";

/** The invariant or the predicate that failed. */
export interface PropertyCode {
  readonly own: OwnParts;
  readonly predicate?: (result: TrialResult) => unknown;
  /** For a copy, a name that it used in the latest trial but does not define. Its result is then void. */
  readonly missingName?: () => string | undefined;
}

/** Returns undefined if there is no predicate, or if it accepts the result. */
export function predicateFailure(
  predicate: PropertyCode["predicate"],
  result: TrialResult,
): PropertyFailure | undefined {
  try {
    return predicate?.(result) === false ? { message: RETURNED_FALSE } : undefined;
  } catch (error) {
    return thrownByPredicate(firstLineOf(error));
  }
}

/** Identifies a predicate's failure. What follows a colon in its error is evidence, which may change. */
export function predicateSignature({ message }: PropertyFailure): string {
  return messageShape(message.split(": ").slice(0, 2).join(": "));
}
