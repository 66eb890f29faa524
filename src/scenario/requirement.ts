/**
 * The user's question is a list of requirements: everything that must have happened, or been measured, for a
 * pass to mean what the user takes it to mean. `decide` in src/trial/gate turns them into a result.
 */

/** What a condition can be about. A requirement that bears only on some of these names them. */
export const ASPECTS = [
  "loss",
  "duplicate",
  "reorder",
  "skip",
  "reprocessed",
  "failed-send",
  "outage",
  "lag",
  "latency",
  "health",
] as const;

export type Aspect = (typeof ASPECTS)[number];

/** Every trial checks Kafka's guarantees, so every question is about these, whatever its conditions are. */
export const GUARANTEED: readonly Aspect[] = ["loss", "duplicate", "reorder"];

export const REQUIREMENT_KINDS = [
  "fault",
  "action",
  "condition",
  "setting",
  "release",
  "check",
  "bound",
] as const;

/** The name of the requirement that the cluster boots. A trial lists it only if that failed. */
export const BOOT: string = "boot";

/** One thing that a question needs. */
export interface Needed {
  /**
   * `action` is an operator's action or a step. `condition` comes from `--fail-on` or `expect`. `check` is a
   * predicate, a variant or other code of the user's. `bound` is a search's bound, a range of seeds or a shard.
   */
  readonly kind: (typeof REQUIREMENT_KINDS)[number];
  /** Identifies it in the input, as `faults[0]` or `--fail-on loss` does. It is the same for every seed. */
  readonly name: string;
}

/** A requirement that was tested, and holds. */
export interface MetRequirement extends Needed {
  readonly state: "met";
}

/** A requirement that was tested, and does not hold. */
export interface FailedRequirement extends Needed {
  readonly state: "failed";
  /** What was observed. */
  readonly reason: string;
}

/** A requirement that was shown neither to hold nor to fail. */
export interface UntestedRequirement extends Needed {
  readonly state: "untested";
  /** What did not happen, and why, as a sentence that is complete without `name`. */
  readonly reason: string;
  /** The one change that would let it be tested, as an instruction such as `Raise duration to 5m`. */
  readonly remedy: string;
  /** The only questions that it can change the answer to. Absent if it bears on all of them. */
  readonly bearsOn?: readonly Aspect[];
  /** True if a campaign or a property needs it in only one of its trials. */
  readonly isOnceEnough?: true;
  /** The topics that had sends and acknowledged none. Only a trial in which they do can test it. */
  readonly topics?: readonly string[];
}

/** One thing that the user's question needs, and what became of it. */
export type Requirement = MetRequirement | FailedRequirement | UntestedRequirement;

export function met(needed: Needed): MetRequirement {
  return { ...needed, state: "met" };
}

export function failed(needed: Needed, reason: string): FailedRequirement {
  return { ...needed, state: "failed", reason };
}

export function untested(
  needed: Needed,
  why: Omit<UntestedRequirement, keyof Needed | "state">,
): UntestedRequirement {
  return { ...needed, state: "untested", ...why };
}

/** Leaves out the untested requirements that cannot change the answer to a question about these aspects. */
export function bearingOn(
  aspects: readonly Aspect[],
  requirements: readonly Requirement[],
): Requirement[] {
  return requirements.filter(
    (requirement) =>
      requirement.state !== "untested" ||
      (requirement.bearsOn?.some((aspect) => aspects.includes(aspect)) ?? true),
  );
}
