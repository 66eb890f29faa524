/** The types of catalog entries. Each describes one checked property and when Kafka guarantees it. */
import type { VariantId } from "../model/variants/registry.ts";
import type { Clause } from "./clauses.ts";

/**
 * `always` must never be violated, `eventually` must become true, and `sometimes` should be reached
 * at least once.
 */
export type Modality = "always" | "eventually" | "sometimes";

/** Why a check was skipped although it could have run. */
export const NOT_EXERCISED = "nothing in this trial exercised it";

/**
 * What a finding of a check means for the user.
 * - `loss`: an acknowledged or committed record is missing.
 * - `gap`: a consumer did not see some offsets.
 * - `stall`: the cluster or a client did not recover after all faults had ended.
 */
export type Harm = "loss" | "gap" | "stall";

/** The documentation of a check. */
export interface Guarantee<Code extends string = Clause> {
  /** What must hold, in one sentence. */
  readonly description: string;
  /** KIP, specification, paper or Jepsen. */
  readonly source: string;
  /** The conditions under which Kafka guarantees it. */
  readonly promisedWhen: string;
  /** The exemptions that most often apply, such as `C-8`. This is informational; the waivers decide. */
  readonly clauses: readonly Code[];
  /** The part that is not evaluated on real Kafka, if the rest is. It reads well after "except". */
  readonly modelOnly?: string;
  /** Absent if a finding shows none of these harms by itself. */
  readonly harms?: readonly Harm[];
}

/** The documentation of a check, with the variants that it must catch. */
export interface Description extends Omit<Guarantee<string>, "harms"> {
  /** The variants that this check must catch, which list it in `caughtBy`. */
  readonly breaks: readonly VariantId[];
}

/** One check or goal: its name, the property it states, and when Kafka guarantees that property. */
export interface CatalogueEntry extends Description {
  readonly name: string;
  readonly modality: Modality;
}
