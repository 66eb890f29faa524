/** Prints a trial's findings as rows. Every harm gets one, and every cause stands next to its amount. */

import type { KnownBug } from "../../checks/bugs/catalog.ts";
import { waiversOf } from "../../checks/waivers/table.ts";
import { formatTime } from "../../sim/index.ts";
import type { TrialFinding } from "../../trial/failure/findings.ts";
import { FATES, successOf } from "../../trial/failure/harms.ts";
import { tierOf } from "../../trial/failure/ranking.ts";
import { knownBugsOf } from "../../trial/judge/status-rules.ts";
import type { RecordFigure } from "../../trial/outcome/harm-names.ts";
import { NO_ROOT } from "../../trial/outcome/outages/wait-for.ts";
import { formatOffsets } from "../../trial/phrases.ts";
import { type Amount, briefAmount, sumAmounts } from "../../trial/volume.ts";
import { distinctBy, groupBy } from "../../util/group-by.ts";
import { grouped, plural } from "../../util/numbers.ts";
import { namesIn } from "./alike.ts";
import { durabilitySettings } from "./durability-settings.ts";
import { groupedOutages, groupLines, totalLines } from "./format-outages.ts";
import { formatCause, listed } from "./format-outcome.ts";
import { flawPhrases, type SummaryInput } from "./headline.ts";
import { outageLines } from "./outage-sums.ts";
import type { SummaryRow } from "./row.ts";

const LABELS: { readonly [Figure in RecordFigure]?: string } = {
  lost: "Lost",
  unreadable: "Unreadable",
  duplicated: "Duplicated",
  outOfOrder: "Reordered",
  skipped: "Skipped",
  reprocessed: "Reprocessed",
};

export interface Printing {
  readonly result: SummaryInput;
  /** The trial's own findings, worst first. */
  readonly findings: readonly TrialFinding[];
  readonly verbose: boolean;
}

/**
 * The rows about damage, stuck clients and waivers, in the order of their worst findings. `hasOtherCause` says
 * that no waiver explains the first line.
 */
export function damageRows(printing: Printing, hasOtherCause = false): SummaryRow[] {
  const { result, findings } = printing;
  const [first] = findings;
  const tier = first && tierOf(first, result);
  const flaws = flawPhrases(result);
  // Nothing links an application's flaw to a waiver, unless its own check reports it.
  const isCause =
    !hasOtherCause &&
    first?.kind === "waived" &&
    result.verdict === "held" &&
    (flaws.length === 0 || tier === "severe" || tier === "damage");
  const harms = findings.filter((finding) => labelOf(finding) !== undefined);
  const [worst = [], ...others] = groupBy(harms, labelOf).values();
  const rowOf = (parts: readonly TrialFinding[]): SummaryRow[] =>
    parts.length === 0 ? [] : [harmRow(parts, printing)];
  const opening = isCause
    ? [{ label: "Cause", lines: [formatCauseOf(first, printing)] }]
    : rowOf(worst);
  const named = new Set([...(isCause ? [first] : []), ...harms].map(({ cause }) => cause?.name));
  const waived = findings.filter(
    (finding) =>
      finding.kind === "waived" &&
      !named.has(finding.cause?.name) &&
      (printing.verbose || tierOf(finding, result) !== "routine"),
  );
  return [
    ...opening,
    ...(isCause || first === worst[0] ? evidenceRows(first, printing) : []),
    ...(isCause ? rowOf(worst) : []),
    ...others.flatMap(rowOf),
    waivedRow(
      distinctBy(waived, ({ cause }) => cause?.name),
      printing,
    ),
    {
      label: "Bug report",
      role: "link",
      lines: [...new Set(knownBugsOf(result).map(({ report }) => report))],
    },
  ];
}

function waivedRow(waived: readonly TrialFinding[], printing: Printing): SummaryRow {
  const format = (finding: TrialFinding): string =>
    `${formatCauseOf(finding, printing)}${printing.verbose ? `, so ${finding.check} failed` : ""}`;
  return { label: "Waived", lines: waived.map(format) };
}

function evidenceRows(
  finding: TrialFinding | undefined,
  { findings, verbose }: Printing,
): SummaryRow[] {
  const isOfStall = (other: TrialFinding): boolean =>
    other.kind === "waived" && other.cause?.name === finding?.cause?.name;
  const waived = finding?.stuck ? findings.find(isOfStall)?.waived : finding?.waived;
  if (finding === undefined || waived === undefined) return [];
  const { waiver, because, observed, bug } = waived;
  // A story tells how records were lost, but not the step in which a bug lies.
  if (finding.figure === "lost" && bug === undefined && !verbose) return [];
  // The headline of a misconfiguration already has its cause.
  const lines = [waiver === "misconfigured" ? observed : because];
  const isSecondary = finding.figure !== undefined && bug === undefined;
  return [{ label: "Evidence", lines, ...(isSecondary && { brief: [] }) }];
}

/** A loss without a figure is one of ZooKeeper's writes. */
function labelOf({ harm, figure, stuck, amount }: TrialFinding): string | undefined {
  if (stuck !== undefined) return "Stuck";
  if (figure !== undefined) return LABELS[figure];
  return harm === "loss" && amount ? LABELS.lost : undefined;
}

function harmRow(parts: readonly TrialFinding[], printing: Printing): SummaryRow {
  const first = parts[0] as TrialFinding;
  const label = labelOf(first) as string;
  if (first.stuck) return { label, lines: stuckLines(parts, printing) };
  const { isReadBackSkipped } = printing.result.outcome;
  if (first.figure === "unreadable" && isReadBackSkipped)
    return {
      label: "Unchecked",
      lines: [`${briefAmount(wholeOf(parts))}: no final read was completed`],
    };
  const keyOf = ({ figure, cause, records }: TrialFinding): string =>
    `${figure} ${cause?.name} ${printing.verbose && `${cause?.reason} ${records?.partition}`}`;
  const lines = [...groupBy(parts, keyOf).values()].map((same) => {
    const [{ figure }] = same;
    const place = figure === undefined ? " in ZooKeeper" : formatPlace(same, printing);
    const { main, share } = mainReasonOf(same);
    const cause = formatCauseOf(main, printing, share);
    return `${briefAmount(wholeOf(same))}${place}: ${cause}`;
  });
  return { label, lines: [...lines, ...remarksOn(parts, printing)] };
}

/** Returns the facts that decide whether a loss or a reordering breaks a guarantee. */
function remarksOn(parts: readonly TrialFinding[], { result }: Printing): string[] {
  const figure = parts[0]?.figure;
  if (figure === "unreadable") return electionLines(result.outcome);
  const { outOfOrder, outOfOrderPerKey = outOfOrder } = result.outcome;
  const some = result.outcome.volumes?.outOfOrder ? "Some" : grouped(outOfOrderPerKey);
  if (figure === "outOfOrder" && 0 < outOfOrderPerKey && outOfOrderPerKey < outOfOrder)
    return [`${some} of them came after a later record with the same key.`];
  const sent = parts.filter(({ records }) => !records?.volume?.existing);
  const settings = figure === "lost" && sent.length > 0 ? durabilitySettings(result, sent) : "";
  const written = amountOf(sent) === 1 ? "It was written" : "They were written";
  return settings === "" ? [] : [`${written} with ${settings}.`];
}

/** For example `An unclean election of b2 in orders-0 would keep 40 of them.` */
function electionLines({ uncleanElections: elections = [] }: SummaryInput["outcome"]): string[] {
  const [only, ...others] = elections;
  if (only === undefined) return [];
  const places = listed(
    elections.map(({ partition }) => partition),
    "partitions",
  );
  const subject =
    others.length === 0 ? `An unclean election of ${only.leader}` : "Unclean elections";
  const kept = sumAmounts(elections);
  return [
    `${subject} in ${places} would keep ${kept.records === 0 ? "none" : briefAmount(kept)} of them.`,
  ];
}

/**
 * The reasons for one cause can name different nodes. This finds the one with the most records, and words its
 * share unless it has them all.
 */
function mainReasonOf(parts: readonly TrialFinding[]): {
  readonly main: TrialFinding;
  readonly share: string;
} {
  const alike = [...groupBy(parts, ({ cause }) => cause?.reason).values()];
  const most = alike.reduce((a, b) => (amountOf(b) > amountOf(a) ? b : a));
  const share = alike.length === 1 ? "" : `for ${briefAmount(wholeOf(most))} of them, `;
  return { main: most[0], share };
}

function amountOf(parts: readonly TrialFinding[]): number {
  return parts.reduce((sum, { amount = 0 }) => sum + amount, 0);
}

function wholeOf(parts: readonly TrialFinding[]): Amount {
  return sumAmounts(parts.map(({ records, amount = 0 }) => records ?? { records: amount }));
}

/** For example ` in orders-0 (offsets 13 to 16)`. */
function formatPlace(parts: readonly TrialFinding[], { result, verbose }: Printing): string {
  const [only, ...others] = parts.flatMap(({ records }) => records ?? []);
  if (only === undefined) return "";
  const { partition, offsets, acknowledged, figure } = only;
  if (others.length > 0)
    return ` in ${listed([...new Set([partition, ...others.map((part) => part.partition)])], "partitions")}`;
  const times = [...new Set(acknowledged?.map((at) => formatTime(at)))].join(" to ");
  const when =
    verbose && figure === "lost" && acknowledged
      ? `, ${successOf(result.outcome)} at ${times}`
      : "";
  return ` in ${partition}${offsets ? ` (${formatOffsets(...offsets)})` : ""}${when}`;
}

function formatCauseOf({ cause }: TrialFinding, { result, verbose }: Printing, share = ""): string {
  if (cause === undefined) return NO_ROOT;
  if (cause.status === "violated") return `the check ${cause.name} failed`;
  const bug = knownBugsOf(result).find(({ name }) => name === cause.name);
  if (bug !== undefined) return `${formatBug(bug)}: ${share}${cause.reason}`;
  const clause = verbose ? waiversOf(cause.name)[0]?.clause : undefined;
  return `${share}${cause.reason} (${cause.name}${clause === undefined ? "" : `,\u00a0${clause}`})`;
}

/** For example `former-replica-eligible (Kafka 4.1 to 4.4)`. A suspicion is not tied to releases. */
export function formatBug(bug: KnownBug): string {
  const { name, versions, evidence, onlyInModelOf, isUnconfirmedForm } = bug;
  if (evidence === "model") return `${name} (suspected Kafka bug, seen only in the model)`;
  const form = isUnconfirmedForm ? "; not yet reproduced in this form" : "";
  const caveat =
    onlyInModelOf === undefined ? form : `; on ${onlyInModelOf} seen only in the model`;
  return `${name} (${/^\d/.test(versions) ? "Kafka " : ""}${versions}${caveat})`;
}

/** Clients that are stuck in the same way share a line, unless `verbose`. */
function stuckLines(parts: readonly TrialFinding[], printing: Printing): string[] {
  const keyOf = (part: TrialFinding): unknown =>
    printing.verbose ? part : `${part.stuck?.of} ${part.stuck?.error} ${part.cause?.name}`;
  return [...groupBy(parts, keyOf).values()].map(([first, ...others]) => {
    const { error = null, reason } = first.stuck ?? {};
    const why = first.cause ? formatCauseOf(first, printing) : (reason ?? NO_ROOT);
    const also = others.length === 0 ? "" : ` (like ${plural(others.length, "other client")})`;
    return `${first.observed}${also}: ${formatCause({ error, reason: why })}`;
  });
}

/** True if nothing worse than a failed send, an outage or a lag happened. */
export function hasOnlyDelays({ result, findings }: Printing): boolean {
  return findings.every((finding) => ["delay", "routine"].includes(tierOf(finding, result)));
}

/** The rows about failed sends and outages. */
export function delayRows(printing: Printing): SummaryRow[] {
  const { result, verbose } = printing;
  const { outcome } = result;
  const outage = { label: "Outage", role: "outage" } as const;
  return [
    { label: "Failed sends", lines: failedSendLines(printing) },
    verbose
      ? {
          ...outage,
          lines: [...groupedOutages(outcome).flatMap(groupLines), ...totalLines(outcome.outages)],
        }
      : {
          ...outage,
          lines: outageLines(outcome.outages, namesIn(result.scenario), false),
          brief: outageLines(outcome.outages, namesIn(result.scenario), true),
        },
  ];
}

const FAILED_SENDS: readonly RecordFigure[] = ["refused", "indeterminate"];

/** For example `190 not written in orders-0 (TIMEOUT): b1 was down`, once for each error. */
function failedSendLines(printing: Printing): string[] {
  const parts = printing.findings.filter(({ figure }) => figure && FAILED_SENDS.includes(figure));
  const keyOf = ({ figure, cause }: TrialFinding): string =>
    `${cause?.name} ${printing.verbose && `${figure} ${cause?.reason}`}`;
  return [...groupBy(parts, keyOf).values()].map((same) => {
    const amounts = FAILED_SENDS.flatMap((figure) => {
      const amount = wholeOf(same.filter((part) => part.figure === figure));
      return amount.records === 0 ? [] : `${briefAmount(amount)} ${FATES[figure]}`;
    });
    const { main, share } = mainReasonOf(same);
    const { name, reason } = main.cause ?? {};
    const why = `${name ? ` (${name})` : ""}${reason ? `: ${share}${reason}` : ""}`;
    return `${amounts.join(" and ")}${formatPlace(same, printing)}${why}`;
  });
}

export function formatPossibleBug(bug: KnownBug): string {
  return `${formatBug(bug)} violates this check: ${bug.report}`;
}
