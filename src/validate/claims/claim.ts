/**
 * Types for claims. A claim is a statement about Kafka, the conditions under which it must hold,
 * and its exceptions, each of which must be demonstrated.
 */

import type { CheckName } from "../../checks/catalogue.ts";
import type { GoalName } from "../../checks/goals.ts";
import type { WitnessName } from "./witnesses.ts";

/** A search for a counterexample: many seeds of a base scenario with a given configuration. */
export interface ClaimSearch {
  /** Describes the faults and settings under which the claim must hold. */
  readonly under: string;
  /** The name of a scenario in scenarios/claims, which sets the load and the fault budget. */
  readonly scenario: string;
  /** Overrides, as with `--set`. */
  readonly set?: { readonly [key: string]: string };
  /** A finding from any of these checks is a counterexample. */
  readonly checks: readonly CheckName[];
  /** Clauses whose findings do not count as counterexamples. */
  readonly excused?: readonly string[];
  /** Goals that must never be reached. */
  readonly never?: readonly GoalName[];
  /** The forbidden outcome for every consumer group: reprocessing a record, or skipping one. */
  readonly groupsNever?: readonly ("again" | "skipped")[];
}

/** How an exhibit demonstrates its exception. */
export type Shows =
  /** A finding that the exhibit's clause exempts. */
  | { readonly check: CheckName }
  /** A goal that is reached. */
  | { readonly goal: GoalName }
  /** A behavior that a witness observes. */
  | { readonly witness: WitnessName };

/** A scenario and seed that demonstrate an exception to a claim, or that the claim is false. */
export interface Exhibit {
  /** The clause, such as C-1a. */
  readonly clause: string;
  /** One sentence on the behavior that it demonstrates. */
  readonly description: string;
  /** The file in scenarios/claims, without .yaml. */
  readonly file: string;
  readonly shows: Shows;
  /** The scenario to search for a seed. Absent if the file is handwritten. */
  readonly from?: { readonly scenario: string; readonly set?: { readonly [key: string]: string } };
}

export interface Claim {
  readonly id: string;
  readonly description: string;
  /** The release to check, if newer ones lack the feature. Defaults to any. */
  readonly kafka?: string;
  /** `false` means that the statement is wrong as written, which the exhibits demonstrate. */
  readonly truth: "true" | "with exceptions" | "false";
  /** The corrected statement, in one or two sentences. */
  readonly fact: string;
  readonly searches: readonly ClaimSearch[];
  /** Why no search can contradict the claim, if it has no search and that needs explaining. */
  readonly unsearched?: string;
  readonly exhibits: readonly Exhibit[];
}
