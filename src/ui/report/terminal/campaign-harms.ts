/** The harm that a campaign's trials did to records: a row for each kind, with its amount and its causes. */

import type { SummaryRow } from "../../../analysis/summary/summary.ts";
import { BREAKDOWN_KINDS } from "../../../campaign/results/breakdowns.ts";
import type { CampaignSummary } from "../../../campaign/results/summary.ts";
import type { HarmShare } from "../../../campaign/workers/task.ts";
import { waiversOf } from "../../../checks/waivers/table.ts";
import { FATES } from "../../../trial/failure/harms.ts";
import type { RecordFigure } from "../../../trial/outcome/harm-names.ts";
import { amountIn, briefAmount, sumAmounts } from "../../../trial/volume.ts";
import { groupBy } from "../../../util/group-by.ts";
import type { CampaignOutcome } from "../campaign-outcome.ts";
import { describedBugs, formatOccurrences } from "./campaign-findings.ts";
import { plural } from "./text.ts";

/** Without `--verbose`, further causes of a loss share a sentence, and a longer list of waivers has only names. */
const DESCRIBED = { losses: 2, waivers: 2 };

const FIGURES = {
  Unreadable: ["unreadable"],
  Duplicated: ["duplicated"],
  Reordered: ["outOfOrder"],
  Skipped: ["skipped"],
  Reprocessed: ["reprocessed"],
  "Failed sends": ["refused", "indeterminate"],
} as const satisfies { readonly [label: string]: readonly RecordFigure[] };

const BREAKDOWN_LABELS = {
  settings: "Cannot work",
  cluster: "No recovery",
  rollout: "Rollout",
  client: "Stuck",
  application: "Also damaged",
} as const;

type Cause = Omit<HarmShare, "figure">;

/**
 * The lost records in these rows add up to the campaign's total. A row's brief form has its causes only by
 * name, apart from the main cause of loss.
 */
export function harmRows(
  summary: CampaignSummary,
  outcome: CampaignOutcome,
  verbose: boolean,
): SummaryRow[] {
  const waivers = otherWaivers(summary);
  // The harm of a tour is on purpose.
  if (summary.isTour && !verbose) {
    const names = [
      ...outcome.losses,
      ...outcome.breakdowns,
      ...summary.harms.values(),
      ...waivers,
    ].map(({ cause }) => cause);
    const named = [...new Set(names)].filter((name) => waiversOf(name).length > 0).sort();
    return [{ label: "Causes", lines: named.length === 0 ? [] : [named.join(", ")] }];
  }
  return [
    { label: "Lost", lines: lossLines(outcome, verbose), brief: briefLossLines(outcome) },
    ...breakdownRows(outcome),
    ...Object.entries(FIGURES).map(([label, figures]) => ({
      label,
      lines: damageLines(summary, figures, verbose),
      brief: briefDamageLines(summary, figures),
    })),
    { label: "Waived", lines: verbose ? [] : waiverLines(waivers), brief: [] },
  ];
}

function breakdownRows({ breakdowns }: CampaignOutcome): SummaryRow[] {
  return BREAKDOWN_KINDS.map((kind) => {
    const own = breakdowns.filter((one) => one.kind === kind);
    const lines = own.map((one) => {
      const cause = formatCause(one, waiversOf(one.cause).length > 0);
      return `in ${formatOccurrences(one)}: ${cause}`;
    });
    const causes = own.map(({ cause, reason }) => (waiversOf(cause).length > 0 ? cause : reason));
    const brief = own.length < 2 ? lines : [[...new Set(causes)].join("; ")];
    return { label: BREAKDOWN_LABELS[kind], lines, brief };
  });
}

function briefLossLines({ losses }: CampaignOutcome): string[] {
  const [main, ...others] = losses;
  if (main === undefined) return [];
  const share = others.length === 0 ? "" : `for ${briefAmount(main)} of them, `;
  const also = others.length === 0 ? "" : `; also ${others.map(({ cause }) => cause).join(", ")}`;
  return [`${briefAmount(sumAmounts(losses))}: ${share}${formatCause(main, false)}${also}`];
}

function briefDamageLines(summary: CampaignSummary, figures: readonly RecordFigure[]): string[] {
  const sum = summary.outcomes.summary();
  const total = sumAmounts(figures.map((figure) => amountIn(sum, figure)));
  const shares = [...summary.harms.values()].filter(({ figure }) => figures.includes(figure));
  const names = summedBy(shares, ({ cause }) => cause).map(({ cause }) => cause);
  return total.records === 0
    ? []
    : [`${briefAmount(total)}: ${names.join(", ") || "the cause is unknown"}`];
}

/** Without `isNamed`, a waiver has only its reason. */
function formatCause({ cause, status, reason }: Omit<Cause, "records">, isNamed: boolean): string {
  if (status === "known-bug") return `${reason} (known bug ${cause})`;
  if (reason.endsWith(`(${cause})`)) return reason;
  return isNamed || status !== "expected" ? `${reason} (${cause})` : reason;
}

/** For example `12 because acks=1 does not wait for replication; 3 by the known bug restart-unnoticed`. */
function formatShares(causes: readonly Cause[]): string {
  const shareOf = ({ cause, status, reason }: Cause): string => {
    if (status === "known-bug") return `by the known bug ${cause}`;
    if (status === "violated") return `by a violation of ${cause}`;
    return `because ${waiversOf(cause)[0]?.reason ?? reason}`;
  };
  return [...groupBy(causes, shareOf)]
    .map(([words, same]) => `${briefAmount(sumAmounts(same))}\u00a0${words}`)
    .join("; ");
}

function lossLines(outcome: CampaignOutcome, verbose: boolean): string[] {
  const { losses } = outcome;
  const described = verbose ? losses : losses.slice(0, DESCRIBED.losses);
  const others = losses.slice(described.length);
  return [
    ...described.map((loss) => {
      const isTold = describedBugs(outcome, verbose).some(({ name }) => name === loss.cause);
      const cause = isTold ? `the known bug ${loss.cause}` : formatCause(loss, true);
      const example = verbose ? `, as in ${loss.scenario} seed ${loss.seed}` : "";
      return `${briefAmount(loss)} in ${plural(loss.trials, "trial")}: ${cause}${example}`;
    }),
    ...(others.length === 0 ? [] : [`also ${formatShares(others)}`]),
  ];
}

/** The reasons for one cause can name different nodes, so the main one may cover only some records. */
function damageLines(
  summary: CampaignSummary,
  figures: readonly (typeof FIGURES)[keyof typeof FIGURES][number][],
  verbose: boolean,
): string[] {
  const sum = summary.outcomes.summary();
  const total = figures.reduce((all, figure) => all + sum[figure], 0);
  if (total === 0) return [];
  const amounts = figures
    .filter((figure) => sum[figure] > 0)
    .map(
      (figure) =>
        `${briefAmount(amountIn(sum, figure))}${figures.length > 1 ? ` ${FATES[figure]}` : ""}`,
    )
    .join(" and ");
  const shares = [...summary.harms.values()].filter(({ figure }) =>
    figures.some((own) => own === figure),
  );
  const reasons = summedBy(shares, ({ cause, reason }) => `${cause} ${reason}`);
  // No one reason is true of all that a cause with several of them did.
  const causes = summedBy(reasons, ({ cause }) => cause).map((one) =>
    reasons.filter(({ cause }) => cause === one.cause).length === 1
      ? one
      : { ...one, reason: `of ${one.cause}` },
  );
  const [main, ...others] = causes.map(
    ({ cause }) => reasons.find((one) => one.cause === cause) as Cause,
  );
  if (main === undefined) return [`${amounts}: the cause is unknown`];
  const explained = (cause: Cause, isNamed: boolean): string =>
    `${cause.records < total ? `for ${briefAmount(cause)} of them, ` : ""}${formatCause(cause, isNamed)}`;
  const isWhole = main.records === causes[0]?.records;
  const rest = isWhole
    ? `also ${formatShares(causes.slice(1))}`
    : `in all, ${formatShares(causes)}`;
  if (verbose)
    return [
      `${amounts}: ${explained(main, true)}`,
      ...others.map((cause) => explained(cause, true)),
      ...(others.length > 0 ? [`in all, ${formatShares(causes)}`] : []),
    ];
  // The name of a failed send's cause is its error, which the reason does not tell.
  const isNamed = figures.length > 1 && (isWhole || others.length === 0);
  return [`${amounts}: ${explained(main, isNamed)}${others.length > 0 ? `; ${rest}` : ""}`];
}

/** Returns the largest first. */
function summedBy(shares: readonly Cause[], keyOf: (share: Cause) => string): Cause[] {
  return [...groupBy(shares, keyOf).values()]
    .map((same) => ({ ...same[0], ...sumAmounts(same) }))
    .sort((a, b) => b.records - a.records || (keyOf(a) < keyOf(b) ? -1 : 1));
}

interface Waiver {
  readonly cause: string;
  readonly reason: string;
  readonly trials: number;
}

/** The waivers that explain no harm, the most frequent first. */
function otherWaivers(summary: CampaignSummary): Waiver[] {
  const harmful = new Set(
    [...summary.harms.values(), ...summary.breakdowns.values()].map(({ cause }) => cause),
  );
  const others = summary
    .sortedOutside("cause")
    .filter(({ cause }) => ![summary.knownBugs, summary.losses, harmful].some((s) => s.has(cause)));
  return [...groupBy(others, ({ cause }) => cause)]
    .map(([cause, counts]) => ({
      cause,
      reason: waiversOf(cause)[0]?.reason ?? counts[0].because,
      trials: counts.reduce((sum, { trials }) => sum + trials, 0),
    }))
    .sort((a, b) => b.trials - a.trials);
}

function waiverLines(waivers: readonly Waiver[]): string[] {
  if (waivers.length > DESCRIBED.waivers)
    return [`${waivers.map(({ cause }) => cause).join(", ")} (see --verbose)`];
  return waivers.map(
    ({ trials, reason, cause }) => `in ${plural(trials, "trial")}, ${reason} (${cause})`,
  );
}
