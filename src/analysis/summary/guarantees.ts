/** Says which of the three guarantees held in a trial. */

import type { CheckName } from "../../checks/catalogue.ts";
import { isCheck } from "../../checks/catalogue.ts";
import { commonAcks } from "./durability-settings.ts";
import type { SummaryInput } from "./headline.ts";

interface Guarantee {
  readonly name: string;
  readonly check: CheckName;
  readonly isAboutLoss?: true;
  /** Another name, if the usual one would claim more or less than the trial showed. */
  readonly renamed?: (standing: Standing, result: SummaryInput) => string | null;
}

const OF_KAFKA: readonly Guarantee[] = [
  { name: "offsets immutable", check: "OffsetImmutability", renamed: nameOfImmutability },
  { name: "order per key", check: "OrderPerKey", renamed: nameOfOrder },
  {
    name: "no acknowledged write lost",
    check: "NoAcknowledgedWriteLost",
    isAboutLoss: true,
    renamed: nameOfDurability,
  },
];

const OF_ZOOKEEPER: readonly Guarantee[] = [
  { name: "writes atomic", check: "ZnodeWritesAtomic" },
  { name: "order per session", check: "ZnodeWritesInOrder" },
  { name: "no acknowledged write lost", check: "ZnodeWritesPersist", isAboutLoss: true },
];

type Standing = "held" | "broken" | "unproven";

/**
 * Returns one line with the guarantees that have this standing. It is empty if there are none.
 * `unevaluated` are the checks that a property required in vain, so their guarantees are not called held.
 */
export function formatGuarantees(
  result: SummaryInput,
  standing: Standing,
  unevaluated: readonly string[] = [],
): string {
  const shownAs = (guarantee: Guarantee): Standing => {
    const own = standingOf(guarantee, result);
    return own === "held" && unevaluated.includes(guarantee.check) ? "unproven" : own;
  };
  return (result.scenario.cluster.brokers === 0 ? OF_ZOOKEEPER : OF_KAFKA)
    .filter((guarantee) => shownAs(guarantee) === standing)
    .map(
      ({ name, check, renamed }) =>
        (renamed?.(standing, result) ?? name) + qualifierOf(check, standing, result),
    )
    .join(", ");
}

function qualifierOf(name: CheckName, standing: Standing, { coverage }: SummaryInput): string {
  const isPartial = standing === "held" && coverage.partial.some(({ check }) => check === name);
  return isPartial ? " (checked in part)" : "";
}

/** The check is about committed records, so it holds although acks=1 has acknowledged an offset twice. */
function nameOfImmutability(standing: Standing, result: SummaryInput): string | null {
  const mayBeReused = result.outcome.lost > 0 && commonAcks(result) !== "all";
  return standing === "held" && mayBeReused ? "committed records immutable" : null;
}

/** The check compares all records of a producer in a partition, whatever their keys, and any copy of each. */
function nameOfOrder(standing: Standing, { outcome }: SummaryInput): string | null {
  if (standing !== "broken" || (outcome.outOfOrderPerKey ?? outcome.outOfOrder) > 0) return null;
  return outcome.outOfOrder === 0 && outcome.duplicated > 0
    ? "order of duplicates (first copies are in order)"
    : "order per producer";
}

/** The check also fails if a replica lacks a record that survives. No broker acknowledges acks=0. */
function nameOfDurability(standing: Standing, { outcome }: SummaryInput): string | null {
  if (standing !== "broken") return null;
  if (outcome.lost === 0) return "acknowledged writes on every in-sync replica";
  return outcome.lostUnconfirmed === outcome.lost ? "no sent record lost (acks=0)" : null;
}

/** A waived finding counts, and so does a loss that the producer's settings allow. */
function standingOf({ check, isAboutLoss }: Guarantee, result: SummaryInput): Standing {
  const { violations, outside, coverage, phases, scenario, outcome, znodes, verdict } = result;
  const hasFailed = [...violations, ...outside].some((finding) => finding.check === check);
  if (isAboutLoss) {
    const { lost, unreadable } = (scenario.cluster.brokers === 0 && znodes) || outcome;
    if (lost > 0) return "broken";
    if (commonAcks(result) === 0 && !hasFailed) return "unproven";
    // A leader lacked a record that turned up again, or that could not be looked for.
    if (!violations.some((finding) => finding.check === check) && (hasFailed || unreadable > 0))
      return "unproven";
  }
  // The check leaves out the producers of applications, which the outcome counts.
  if (hasFailed || (isCheck(check, "OrderPerKey") && outcome.outOfOrder > 0)) return "broken";
  const isComplete = verdict !== "unknown" && phases.some(({ name }) => name === "final reads");
  // Without acks=all, only the history's check looks for lost records.
  const isEvaluated = coverage.evaluated.some(
    (name) => name === check || (isAboutLoss && isCheck(name, "lost-write")),
  );
  return isComplete && isEvaluated ? "held" : "unproven";
}
