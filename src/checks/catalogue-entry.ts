/** The shape of an entry of the catalogue: one property that is judged, and when it is promised. */
import type { VariantId } from "../model/variants/registry.ts";
import type { WithFormerNames } from "../util/former-names.ts";

/** `always`: a violation ends the case; `eventually`: must come true; `sometimes`: must be reached. */
export type Modality = "always" | "eventually" | "sometimes";

/** What a check says of itself. */
export interface Guarantee {
  /** What must hold, in one sentence. */
  readonly description: string;
  /** KIP, specification, paper or Jepsen. */
  readonly source: string;
  /** Under which conditions Kafka really promises it. */
  readonly promisedWhen: string;
  /** Clauses under which it most often does not hold, such as `C-8`. What decides is the waivers. */
  readonly clauses: readonly string[];
}

export interface Description extends Guarantee {
  /** Variants that it must catch: those that name it in `caughtBy`. */
  readonly breaks: readonly VariantId[];
}

export interface CatalogueEntry extends WithFormerNames<Description> {
  readonly name: string;
  readonly modality: Modality;
}
