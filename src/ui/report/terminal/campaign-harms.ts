/** The harm that a campaign's trials did to records: a row for each kind, with its amount and its causes. */

import type { CampaignSummary } from "../../../campaign/results/summary.ts";
import type { HarmShare } from "../../../campaign/workers/task.ts";
import { waiversOf } from "../../../checks/waivers/table.ts";
import { FATES } from "../../../trial/failure/harms.ts";
import type { RecordFigure } from "../../../trial/outcome/harm-names.ts";
import type { SummaryRow } from "../../../trial/summary/summary.ts";
import { groupBy } from "../../../util/group-by.ts";
import type { CampaignOutcome } from "../campaign-outcome.ts";
import { describedBugs } from "./campaign-findings.ts";
import { grouped, plural } from "./text.ts";

/** Without `--verbose`, further causes of a loss are only named, as is a longer list of waivers. */
const DESCRIBED = { losses: 2, waivers: 2 };

const FIGURES = {
  Unreadable: ["unreadable"],
  Duplicated: ["duplicated"],
  Reordered: ["outOfOrder"],
  Skipped: ["skipped"],
  Reprocessed: ["reprocessed"],
  "Failed sends": ["refused", "indeterminate"],
} as const satisfies { readonly [label: string]: readonly RecordFigure[] };

type Cause = Omit<HarmShare, "figure">;

/** The lost records in these rows add up to the campaign's total. */
export function harmRows(
  summary: CampaignSummary,
  outcome: CampaignOutcome,
  verbose: boolean,
): SummaryRow[] {
  const waivers = otherWaivers(summary);
  // The harm of a tour is on purpose.
  if (summary.isTour && !verbose) {
    const names = [...outcome.losses, ...summary.harms.values(), ...waivers].map(
      ({ cause }) => cause,
    );
    const named = [...new Set(names)].filter((name) => waiversOf(name).length > 0).sort();
    return [{ label: "Causes", lines: named.length === 0 ? [] : [named.join(", ")] }];
  }
  return [
    { label: "Lost", lines: lossLines(outcome, verbose) },
    ...Object.entries(FIGURES).map(([label, figures]) => ({
      label,
      lines: damageLines(summary, figures, verbose),
    })),
    { label: "Waived", lines: verbose ? [] : waiverLines(waivers) },
  ];
}

function recordsOf(causes: readonly Cause[]): number {
  return causes.reduce((sum, { records }) => sum + records, 0);
}

/** Without `isNamed`, a waiver has only its reason. */
function formatCause({ cause, status, reason }: Cause, isNamed: boolean): string {
  if (status === "known-bug") return `${reason} (known bug ${cause})`;
  return isNamed || status !== "expected" ? `${reason} (${cause})` : reason;
}

/** For example `12 by acks-1, 3 by unclean-election`. */
function formatShares(causes: readonly Pick<Cause, "cause" | "records">[]): string {
  return causes.map(({ cause, records }) => `${grouped(records)}\u00a0by\u00a0${cause}`).join(", ");
}

function lossLines(outcome: CampaignOutcome, verbose: boolean): string[] {
  const { losses } = outcome;
  const described = verbose ? losses : losses.slice(0, DESCRIBED.losses);
  const others = groupBy(losses.slice(described.length), ({ status }) => status);
  return [
    ...described.map((loss) => {
      const isTold = describedBugs(outcome, verbose).some(({ name }) => name === loss.cause);
      const cause = isTold ? `the known bug ${loss.cause}` : formatCause(loss, true);
      const example = verbose ? `, as in ${loss.scenario} seed ${loss.seed}` : "";
      return `${grouped(loss.records)} in ${plural(loss.trials, "trial")}: ${cause}${example}`;
    }),
    ...[...others].map(
      ([status, own]) =>
        `also ${formatShares(own)}${status === "expected" ? "" : ` (${status.replace("-", " ")})`}`,
    ),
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
    .map((figure) => `${grouped(sum[figure])}${figures.length > 1 ? ` ${FATES[figure]}` : ""}`)
    .join(" and ");
  const shares = [...summary.harms.values()].filter(({ figure }) =>
    figures.some((own) => own === figure),
  );
  const causes = summedBy(shares, ({ cause }) => cause);
  const reasons = summedBy(shares, ({ cause, reason }) => `${cause} ${reason}`);
  const [main, ...others] = causes.map(
    ({ cause }) => reasons.find((one) => one.cause === cause) as Cause,
  );
  if (main === undefined) return [`${amounts}: the cause is unknown`];
  const explained = (cause: Cause, isNamed: boolean): string =>
    `${cause.records < total ? `for ${grouped(cause.records)} of them, ` : ""}${formatCause(cause, isNamed)}`;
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
    .map((same) => ({ ...same[0], records: recordsOf(same) }))
    .sort((a, b) => b.records - a.records || (keyOf(a) < keyOf(b) ? -1 : 1));
}

interface Waiver {
  readonly cause: string;
  readonly reason: string;
  readonly trials: number;
}

/** The waivers that explain no harmed record, the most frequent first. */
function otherWaivers(summary: CampaignSummary): Waiver[] {
  const harmful = new Set([...summary.harms.values()].map(({ cause }) => cause));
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
  const [first, ...others] = waivers;
  if (first === undefined) return [];
  const also = others.map(({ cause }) => `; also ${cause}`).join("");
  return [`in ${plural(first.trials, "trial")}, ${first.reason} (${first.cause})${also}`];
}
