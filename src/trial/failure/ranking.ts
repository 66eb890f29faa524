/** The one order of a trial's findings. */
import { hasHarm, isCheck } from "../../checks/catalogue.ts";
import { MISSED } from "../../checks/waivers/groups-of-checks.ts";
import { isGap } from "../judge/status-rules.ts";
import { HARM_NAMES, RECORD_FIGURES } from "../outcome/harm-names.ts";
import type { OutsideFinding } from "../result.ts";
import type { FindingsInput, TrialFinding } from "./trial-finding.ts";

/** Worst first. `severe` is a loss or a cluster that does not work, and `routine` harms no client. */
const TIERS = [
  "property",
  "violation",
  "demand",
  "severe",
  "stuck",
  "damage",
  "waived",
  "delay",
  "routine",
] as const;
const CAUSES = ["violated", "known-bug", "expected"];

export type Tier = (typeof TIERS)[number];

const isStall = hasHarm("stall");

export function tierOf(finding: TrialFinding, result: FindingsInput): Tier {
  const { kind, harm, figure, amount, stuck, waived } = finding;
  if (kind === "invariant" || kind === "predicate") return "property";
  if (kind === "violation") return kind;
  if (kind === "condition" || kind === "expect") return "demand";
  if (kind === "waived") return tierOfWaived(waived as OutsideFinding, result);
  if (stuck !== undefined) return "stuck";
  if (figure === "unsent") return "routine";
  if (harm === "loss" && (figure ?? "lost") === "lost" && amount !== 0) return "severe";
  return harm === "failed-send" || harm === "outage" || harm === "lag" ? "delay" : "damage";
}

export function tierOfWaived(
  waived: OutsideFinding,
  { outcome }: { readonly outcome: Pick<FindingsInput["outcome"], "stuck"> },
): Tier {
  if (waived.waiver === "misconfigured" || isCheck(waived.check, "Convergence")) return "severe";
  // A check that reports a stuck client says less than that client's own finding.
  if (isStall(waived)) return outcome.stuck === undefined ? "severe" : "stuck";
  if (MISSED.some((check) => check === waived.check)) return "damage";
  return isGap(waived) && waived.bug === undefined ? "routine" : "waived";
}

/**
 * Orders findings by tier, by how serious their cause is, by harm, and then by size. The size of records is
 * all that their cause did of that harm. The sort is stable, so violations stay in time order.
 */
export function worstFirst(
  findings: readonly TrialFinding[],
  result: FindingsInput,
): TrialFinding[] {
  const keys = new Map(findings.map((finding) => [finding, keyOf(finding, findings, result)]));
  return findings.toSorted((a, b) => {
    const other = keys.get(b) ?? [];
    return (
      keys
        .get(a)
        ?.map((part, i) => part - (other[i] as number))
        .find(Boolean) ?? 0
    );
  });
}

function keyOf(
  finding: TrialFinding,
  all: readonly TrialFinding[],
  result: FindingsInput,
): number[] {
  const { harm, figure, cause, outage, waived, amount = 0 } = finding;
  const tier = tierOf(finding, result);
  // Conditions keep their order on the command line, so shrinking follows the first that was met.
  if (tier === "property" || tier === "demand") return [TIERS.indexOf(tier)];
  const alike = all.filter(
    (other) => figure && other.figure === figure && other.cause?.name === cause?.name,
  );
  const size = outage
    ? outage.to - outage.from
    : alike.reduce((sum, other) => sum + (other.amount ?? 0), 0);
  const isByCause = tier !== "delay" && tier !== "stuck";
  return [
    TIERS.indexOf(tier),
    isByCause ? CAUSES.indexOf(cause?.status ?? "expected") : 0,
    harm
      ? HARM_NAMES.indexOf(harm)
      : HARM_NAMES.length + Number(waived?.waiver !== "misconfigured"),
    figure ? RECORD_FIGURES.indexOf(figure) : RECORD_FIGURES.length,
    -size,
    -amount,
  ];
}
