/** Says which of the three guarantees held in a trial. */
import type { CheckName } from "../../checks/catalogue.ts";
import { isCheck } from "../../checks/catalogue.ts";
import { commonAcks } from "./durability-settings.ts";
import type { SummaryInput } from "./headline.ts";

interface Guarantee {
  readonly name: string;
  readonly check: CheckName;
  readonly isAboutLoss?: true;
}

const OF_KAFKA: readonly Guarantee[] = [
  { name: "offsets immutable", check: "OffsetImmutability" },
  { name: "order per key", check: "OrderPerKey" },
  { name: "no acknowledged write lost", check: "NoAcknowledgedWriteLost", isAboutLoss: true },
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
    .map(({ name, check }) => name + qualifierOf(check, standing, result))
    .join(", ");
}

function qualifierOf(
  name: CheckName,
  standing: Standing,
  { coverage, outcome }: SummaryInput,
): string {
  if (standing === "held" && coverage.partial?.some(({ check }) => check === name))
    return " (checked in part)";
  // `outOfOrder` counts only the first copy of each record.
  const isOfCopies =
    isCheck(name, "OrderPerKey") && outcome.outOfOrder === 0 && outcome.duplicated > 0;
  return standing === "broken" && isOfCopies ? " (first copies are in order)" : "";
}

/** A waived finding counts, and so does a loss that the producer's settings allow. */
function standingOf({ check, isAboutLoss }: Guarantee, result: SummaryInput): Standing {
  const { violations, outside, coverage, phases, scenario, outcome, znodes, verdict } = result;
  const hasFailed = [...violations, ...outside].some((finding) => finding.check === check);
  if (isAboutLoss) {
    if (commonAcks(result) === 0 && !hasFailed) return "unproven";
    const { lost, unreadable } = (scenario.cluster.brokers === 0 && znodes) || outcome;
    if (lost > 0) return "broken";
    // A leader lacked a record that turned up again, or that could not be looked for.
    if (!violations.some((finding) => finding.check === check) && (hasFailed || unreadable > 0))
      return "unproven";
  }
  if (hasFailed) return "broken";
  const isComplete = verdict !== "unknown" && phases.some(({ name }) => name === "final reads");
  // Without acks=all, only the history's check looks for lost records.
  const isEvaluated = coverage.evaluated.some(
    (name) => name === check || (isAboutLoss && isCheck(name, "lost-write")),
  );
  return isComplete && isEvaluated ? "held" : "unproven";
}
