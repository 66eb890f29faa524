/** A kind of harm that the search of a partition looks for. Each is one value. */
import type { CheckName } from "../../../checks/catalogue.ts";
import type { StepKind } from "../../../scenario/steps/steps.ts";
import type { Outcome } from "../../../trial/outcome/outcome.ts";
import type { Picture } from "../../../trial/steps/pictures.ts";
import type { Promised } from "../../../trial/steps/promises.ts";
import type { State } from "../../engine/search.ts";
import type { Claim } from "../rules/claim.ts";
import type { Clients } from "../rules/client-rules.ts";
import type { Parts } from "../rules/parts.ts";

export const REDUCTIONS = [
  "broker-epochs",
  "partition-epochs",
  "leader-epochs",
  "high-watermarks",
] as const;
export type Reduction = (typeof REDUCTIONS)[number];

/** The ways in which a search treats different states as one. */
export type Shortcut = Reduction | "untracked-disks";

/** What a trial on the full model has shown for a harmful path. */
export interface Witnessed {
  readonly claim: Claim;
  readonly outcome: Outcome;
  /** True if one of the harm's checks has failed. */
  readonly isNoticed: boolean;
  /** What its `stepCheck` has observed, or null if that has not failed. */
  readonly observed: string | null;
  readonly promises: readonly Promised[];
  /** Those of `promises` that had been made by the last step. */
  readonly promisedInSteps: readonly Promised[];
  readonly afterSteps: Picture;
  /** The records by offset after healing, or null if the trial could not read them. */
  readonly finalLog: readonly string[] | null;
  /**
   * The record that the search has lost. It is null for other harm, and if two leaders promised one
   * offset.
   */
  readonly lostRecord: string | null;
}

interface CommonRule {
  readonly name: string;
  /** Such as "a loss". */
  readonly noun: string;
  /** The checks that notice it in a trial, and whose waivers name its cause. */
  readonly checks: readonly CheckName[];
  /** The conditions of `--fail-on` that its failure file gets. */
  readonly failOn: readonly string[];
  /** The `stepCheck` that its failure file gets. */
  readonly stepCheck?: string;
  /** The kinds of step that make no difference to it. */
  readonly ignores?: readonly StepKind[];
  /** Returns null unless the trial has this harm. */
  describe(witnessed: Witnessed): string | null;
}

/** It depends only on the clients and on the log of the current leader, which all replicas will copy. */
export interface RecordHarmRule extends CommonRule {
  /** What a sequence does to a record, such as "lose". */
  readonly verb: string;
  readonly participle: string;
  /** Labels the row of the guarantee that it breaks. */
  readonly label: string;
  /** `records` is null while no broker leads in the current epoch. */
  isInLog(clients: Clients, records: readonly number[] | null): boolean;
  /** Only such a harm can be ruled out for a settled state. */
  readonly preservedBy: readonly (Shortcut | "settled-states")[];
}

/** It may depend on anything in a state. */
export interface StateHarmRule extends CommonRule {
  isInState(parts: Parts, state: State): boolean;
  /** A variant is not blamed if Kafka has the harm for an equal reason. The text is never shown. */
  reason?(parts: Parts, state: State): string;
  readonly preservedBy: readonly Shortcut[];
}

/** It may depend on the states before and after a step, and on all that the clients were told. */
export interface StepHarmRule extends CommonRule {
  /** At the start, both states are the same. `handsOver` is true for a controlled shutdown. */
  isInStep(parts: Parts, before: State, after: State, handsOver: boolean): boolean;
  readonly preservedBy: readonly Shortcut[];
}

/** A search takes a shortcut only if each of its harms lists it in `preservedBy`. */
export type HarmRule = RecordHarmRule | StateHarmRule | StepHarmRule;

export function preserves(
  shortcut: Shortcut | "settled-states",
  harms: readonly HarmRule[],
): boolean {
  return harms.every(({ preservedBy }) => preservedBy.some((name) => name === shortcut));
}
