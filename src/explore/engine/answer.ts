/** The answer of an exhaustive search. It is plain data, which `--json` prints. */
import { isBugName } from "../../checks/bugs/catalog.ts";
import type { UntestedRequirement } from "../../scenario/requirement.ts";
import type { Verdict } from "../../trial/result.ts";
import type { Picture } from "../../trial/steps/pictures.ts";

/** What a path of a partition can do to a record, in the words of `--fail-on`. */
export type Harm = "loss" | "reorder" | "duplicate";

/** The ways in which a path can refute a claim that is not about harm to records. */
export type BrokenClaim = "write-outage" | "read-outage" | "property";

/** The faults of a row besides those that destroy no data. */
export const DAMAGES = ["none", "power-off", "wipe-disk"] as const;

/** The fault that a row of an answer adds to those that destroy no data. */
export type Damage = (typeof DAMAGES)[number];

/** One step of a counterexample, with the state that the full model was in after it. */
export interface CounterexampleStep<State = Picture> {
  /** As a scenario's `steps` has it, such as `kill b1`. */
  readonly step: string;
  readonly description: string;
  readonly isFault: boolean;
  readonly after: State;
}

/** A sequence of steps whose harm the full model has shown, with the settings of the question. */
export interface Counterexample<Kind = Harm | BrokenClaim, State = Picture> {
  readonly harm: Kind;
  /** What happened to which record. */
  readonly description: string;
  /** The number of faults among its steps. */
  readonly faults: number;
  readonly steps: readonly CounterexampleStep<State>[];
  /** The waiver or known bug that explains the harm, or null if Kafka promises that it does not happen. */
  readonly cause: string | null;
  /** The path of its failure file, or null if none could be written. */
  readonly file: string | null;
  /**
   * True for a known bug that does not affect the verdict: any with `--allow-known-bugs`, or one that loses
   * nothing, is not named in `--fail-on`, and needs a timeout or a rebalance among many faults.
   */
  readonly isTolerated?: boolean;
  /** True if the full model has shown such a bug only with other timeouts than those of the question. */
  readonly hasOtherTimeouts?: boolean;
  /** True if it was found before every sequence with fewer faults had been tried. */
  readonly mayNotBeShortest?: boolean;
}

export function isKnownBug({ cause }: Pick<Counterexample, "cause">): boolean {
  return cause !== null && isBugName(cause);
}

/** The result of a search with one set of faults. */
export interface AnswerRow<Found = Counterexample> {
  readonly damage: Damage;
  /** True if a counterexample in this row makes the verdict `violated`, as it does in each of `rows`. */
  readonly decides: boolean;
  /** Every sequence with up to this many faults has been searched. It is -1 if none has. */
  readonly exhausted: number;
  /** True if no further fault leads to another state, so that the row covers any number of faults. */
  readonly isComplete: boolean;
  /**
   * The shortest one for each kind of harm and for each known bug, worst first. Without a variant, a row goes
   * on until a loss that is not a known bug.
   */
  readonly counterexamples: readonly Found[];
  /** With a variant, the shortest ones whose harm Kafka has too, for the same reason. They do not count. */
  readonly ofKafka: readonly Found[];
}

/** The harm of an ordinary trial, after shrinking. */
export interface SampledHarm
  extends Pick<
    Counterexample<Harm | BrokenClaim | "divergence" | "condition">,
    "harm" | "description" | "faults" | "cause" | "file"
  > {
  /** True for a known bug that is allowed, or that loses nothing and is not named in `--fail-on`. */
  readonly isTolerated: boolean;
  /**
   * True if it makes the verdict `violated`. It must not be tolerated, or take more faults than the bound. An
   * outage also needs `--fail-on unavailable`.
   */
  readonly decides: boolean;
}

/** True for a condition in the scenario's `failOn`, which holds in every ordinary trial, whatever its faults are. */
export function isOfCondition({ harm }: { readonly harm: string }): boolean {
  return harm === "condition";
}

export function isOutage({ harm }: { readonly harm: string }): boolean {
  return harm === "write-outage" || harm === "read-outage";
}

/** A single fault that a trial of your whole scenario has had. */
export interface TriedFault {
  /** A server such as `b1`, or a group of nodes such as `rack a` or `zone a`. */
  readonly target: string;
  /** What happened to it, such as `killed`, `stopped` or `isolated`. */
  readonly effect: string;
}

/** The ordinary trials that a question gets in addition to the search. A pass needs them all. */
export interface Sample<Found = SampledHarm> {
  /** The number of trials that ran to their end. */
  readonly trials: number;
  /** The single faults of those trials, apart from the scenario's own. */
  readonly tried: readonly TriedFault[];
  /** The first of `harms`, or null. */
  readonly found: Found | null;
  /** One for each kind of harm and each cause. Those that decide come first, and then the worst. */
  readonly harms: readonly Found[];
  /** How the trials differ from your scenario, such as `at 10% of the load`. */
  readonly reductions: readonly string[];
}

/** What the answers for a partition and for a quorum have in common. */
export interface CommonAnswer<Found = Counterexample<unknown, unknown>> {
  /** `held` means that the bound was exhausted, and says nothing about what lies beyond it. */
  readonly verdict: Verdict;
  /**
   * The bound that every search has exhausted, or -1. With the verdict `held`, it equals `--faults` if you
   * have passed that.
   */
  readonly faults: number;
  /** Why the verdict is `unknown`. With another verdict, these still limit what the rows show. */
  readonly doubts: readonly string[];
  /** The same doubts, each with the change that would remove it. */
  readonly untested: readonly UntestedRequirement[];
  /** How the search simplifies what it was given. A pass shows these only with `--verbose`. */
  readonly notes: readonly string[];
  /** The warnings about cost. */
  readonly warnings: readonly string[];
  readonly kafka: string;
  readonly mode: "kraft" | "zookeeper";
  readonly variant: {
    readonly name: string;
    /** Each distinct input counts once. */
    readonly decisions: readonly { decision: string; calls: number; differed: number }[];
  } | null;
  /** One for the faults that destroy no data, and then one for each damage that the question includes. */
  readonly rows: readonly AnswerRow<Found>[];
  /**
   * The lasting outages of a variant, compared with Kafka's. This row has its own bound, and decides only with
   * `--fail-on unavailable`. It is null without a variant.
   */
  readonly outages: AnswerRow<Found> | null;
  /** Null unless its ordinary trials have run to their end. */
  readonly sample: Sample | null;
  /** The number of states that were visited, over all rows and bounds. */
  readonly states: number;
  /** The number of random paths on which the full model was compared with the search after every step. */
  readonly comparedPaths: number;
  /** The behavior that no bound covers. */
  readonly leftOut: readonly string[];
  /** The known bugs of this cluster that do the harm in question, and that the answer has not shown. */
  readonly knownBugs: readonly string[];
}
