/** Decides a trial's status. The pages only show statuses, and must not bundle the catalogs that this needs. */
import type { KnownBug } from "../../checks/bugs/catalog.ts";
import { isSuspicion } from "../../checks/bugs/releases.ts";
import { hasHarm } from "../../checks/catalogue.ts";
import type { StreamAccount } from "../../checks/stream-account.ts";
import type { Outcome } from "../outcome/outcome.ts";
import type { Status, Verdict } from "../status.ts";

/** True if there are bugs, and none of them was seen on real Kafka of the trial's release. */
export function areSuspected(bugs: readonly KnownBug[]): boolean {
  return bugs.length > 0 && bugs.every(isSuspicion);
}

interface Waived {
  readonly check: string;
  readonly bug?: KnownBug;
}

interface StatusInput {
  readonly verdict: Verdict;
  readonly outside: readonly Waived[];
  /** Null if the trial ended before the final reads. */
  readonly outcome: Outcome | null;
  readonly streams?: Pick<StreamAccount, "missed" | "late">;
}

export function statusOf(trial: StatusInput): Status {
  if (trial.verdict === "violated") return "violated";
  if (trial.verdict === "unknown") return "inconclusive";
  if (knownBugsOf(trial).length > 0) return "known-bug";
  const isWaived = trial.outside.some((finding) => trial.outcome === null || !isGap(finding));
  const uncounted = (trial.streams?.missed ?? 0) + (trial.streams?.late ?? 0);
  return isWaived || uncounted > 0 || isDamaged(trial.outcome) ? "expected" : "passed";
}

/**
 * True for a finding about offsets that a consumer did not see. Compaction, retention and transaction
 * markers leave such gaps without harm, so only the outcome shows whether anything is really missing.
 */
export const isGap = hasHarm("gap");

/** Some damage needs no waiver, such as the records that an at-least-once consumer processes again. */
function isDamaged(outcome: Outcome | null): boolean {
  if (outcome === null) return false;
  const {
    lost,
    unreadable,
    duplicated,
    outOfOrder,
    skipped,
    reprocessed,
    silent = [],
    lockedOut = [],
    stuck = [],
  } = outcome;
  return (
    lost +
      unreadable +
      duplicated +
      outOfOrder +
      skipped +
      reprocessed +
      stuck.length +
      silent.length +
      lockedOut.length >
    0
  );
}

/** True if the trial ended before it could read its records back. They are then unchecked, and not lost. */
export function endedBeforeReadBack(trial: Pick<StatusInput, "verdict" | "outcome">): boolean {
  return trial.verdict !== "held" && trial.outcome?.isReadBackSkipped === true;
}

/** Returns the distinct known bugs behind a trial's waived findings. */
export function knownBugsOf({ outside }: Pick<StatusInput, "outside">): KnownBug[] {
  const bugs = outside.flatMap(({ bug }) => bug ?? []);
  return [...new Map(bugs.map((bug) => [bug.name, bug])).values()];
}
