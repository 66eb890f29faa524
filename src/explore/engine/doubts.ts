/** The reasons for which a search without a counterexample is still no pass. */
import type { TriedFault } from "./answer.ts";

/** Why a search has ended early. */
export interface Stop {
  readonly cause: "interrupt" | "budget" | "memory" | "silence";
  /** The variant's decision that had been called, and did not return. */
  readonly stuckIn?: string;
  /** The bound that every search had exhausted, if the ordinary trials had ended too. */
  readonly finishedFaults?: number;
}

export type Doubt =
  /** `requiredFaults` is null if the search has exhausted its bound, and only its trials are unfinished. */
  | { readonly kind: "stopped"; readonly stop: Stop; readonly requiredFaults: number | null }
  | {
      readonly kind: "unconfirmed" | "needs-other-timeouts";
      readonly harm: string;
      readonly steps: readonly string[];
    }
  | {
      readonly kind: "disagreement";
      readonly steps: readonly string[];
      readonly small: string;
      readonly full: string;
    }
  /** `from` names the unmodified system, and the part of it that was searched. */
  | {
      readonly kind: "never-differed";
      readonly from: string;
      readonly decisions: readonly string[];
    }
  | { readonly kind: "needs-all-acks" | "needs-usual-reads"; readonly check: string }
  | { readonly kind: "writes-rejected"; readonly because: string }
  /** `timer` is the setting whose timeout is too long, or null if the trial that waited for it was cut short. */
  | { readonly kind: "undecided-outage"; readonly outage: string; readonly timer: string | null }
  /** The user's variant or property has thrown in an ordinary trial. */
  | { readonly kind: "mistake"; readonly file: string; readonly problem: string }
  /** The reproducer of a bug that the model lacks fits the cluster, and has this many faults. */
  | { readonly kind: "real-bug"; readonly name: string; readonly faults: number }
  | { readonly kind: "no-finished-trial"; readonly why: string | null }
  /** A trial that a pass needs has shown nothing. `fault` is null for a trial without one. */
  | {
      readonly kind: "unfinished-cover";
      /** Set if the trial had the scenario of this known bug. */
      readonly bug?: string;
      readonly fault: TriedFault | null;
      readonly why: string;
    }
  /** `field` sets the number of servers. */
  | {
      readonly kind: "larger-quorum";
      readonly own: string;
      readonly field: string;
      readonly size: number;
    }
  | {
      readonly kind: "missed-input" | "untested-condition";
      readonly reason: string;
      readonly remedy: string;
    }
  | { readonly kind: "uncalled-decisions"; readonly decisions: readonly string[] }
  | { readonly kind: "unrun-fields"; readonly fields: readonly string[] }
  | { readonly kind: "brokers-differ"; readonly settings: readonly string[] }
  /** Without `settings`, the file has a part that could change any. */
  | { readonly kind: "unknown-values"; readonly settings: readonly string[]; readonly file: string }
  | {
      readonly kind:
        | "nothing-acknowledged"
        | "idle-trials"
        | "later-writes-unacknowledged"
        | "nothing-replicated"
        | "no-lost-disks"
        | "client-library";
    };
