/** Prints a trial's findings as rows. Every harm gets one, and every cause stands next to its amount. */

import type { KnownBug } from "../../checks/bugs/catalog.ts";
import { waiversOf } from "../../checks/waivers/table.ts";
import { formatTime } from "../../sim/index.ts";
import { distinctBy, groupBy } from "../../util/group-by.ts";
import { grouped } from "../../util/numbers.ts";
import type { TrialFinding } from "../failure/findings.ts";
import { FATES, successOf } from "../failure/harms.ts";
import { tierOf } from "../failure/ranking.ts";
import { knownBugsOf } from "../judge/status-rules.ts";
import type { RecordFigure } from "../outcome/harm-names.ts";
import { OUTAGES_LISTED } from "../outcome/outages.ts";
import { NO_ROOT } from "../outcome/wait-for.ts";
import { formatOffsets } from "../phrases.ts";
import { formatLoad, formatSaturation } from "./format-load.ts";
import { byKind, groupedOutages, groupLines, outageLines } from "./format-outages.ts";
import { formatCause, formatUnsent, listed } from "./format-outcome.ts";
import { flawPhrases, type SummaryInput } from "./headline.ts";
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

/** The rows about damage, stuck clients and waivers, in the order of their worst findings. */
export function damageRows(printing: Printing): SummaryRow[] {
  const { result, findings } = printing;
  const [first] = findings;
  const tier = first && tierOf(first, result);
  const flaws = flawPhrases(result);
  // Nothing links an application's flaw to a waiver, unless its own check reports it.
  const isCause =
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
    ...(isCause || first === worst[0] ? evidenceRows(first, findings) : []),
    ...(isCause ? rowOf(worst) : []),
    ...others.flatMap(rowOf),
    { label: "Also damaged", lines: tier === "severe" || result.verdict !== "held" ? flaws : [] },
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

/** A full screen gives only the name of a waiver that explains no harm. */
function waivedRow(waived: readonly TrialFinding[], printing: Printing): SummaryRow {
  const format = (finding: TrialFinding): string =>
    `${formatCauseOf(finding, printing)} (${finding.check} failed)`;
  const harmless = waived.filter(
    (finding) => !finding.waived?.bug && tierOf(finding, printing.result) === "waived",
  );
  const names = harmless.map(({ cause }) => cause?.name).join(", ");
  const brief = [...waived.filter((finding) => !harmless.includes(finding)).map(format), names];
  return { label: "Waived", lines: waived.map(format), brief: brief.filter(Boolean) };
}

function evidenceRows(
  finding: TrialFinding | undefined,
  all: readonly TrialFinding[],
): SummaryRow[] {
  const isOfStall = (other: TrialFinding): boolean =>
    other.kind === "waived" && other.cause?.name === finding?.cause?.name;
  const waived = finding?.stuck ? all.find(isOfStall)?.waived : finding?.waived;
  if (finding === undefined || waived === undefined) return [];
  const { waiver, because, observed, bug } = waived;
  // The headline of a misconfiguration already has its cause.
  const lines = [waiver === "misconfigured" ? observed : because];
  // A story tells how records were lost, but not the step in which a bug lies.
  return [
    {
      label: "Evidence",
      lines,
      ...(finding.figure === "lost" && bug === undefined && { brief: [] }),
    },
  ];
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
  if (first.stuck) return { label, lines: parts.map((part) => formatStuck(part, printing)) };
  const { isReadBackSkipped } = printing.result.outcome;
  if (first.figure === "unreadable" && isReadBackSkipped)
    return { label: "Unchecked", lines: [`${grouped(amountOf(parts))}: no final read was tried`] };
  const keyOf = ({ figure, cause, records }: TrialFinding): string =>
    `${figure} ${cause?.name} ${cause?.reason} ${printing.verbose && records?.partition}`;
  const lines = [...groupBy(parts, keyOf).values()].map((same) => {
    const [{ figure }] = same;
    const place = figure === undefined ? " in ZooKeeper" : formatPlace(same, printing);
    return `${grouped(amountOf(same))}${place}: ${formatCauseOf(same[0], printing)}`;
  });
  return { label, lines };
}

function amountOf(parts: readonly TrialFinding[]): number {
  return parts.reduce((sum, { amount = 0 }) => sum + amount, 0);
}

/** For example ` in orders-0 (offsets 13 to 16)`. */
function formatPlace(parts: readonly TrialFinding[], { result, verbose }: Printing): string {
  const [only, ...others] = parts.flatMap(({ records }) => records ?? []);
  if (only === undefined) return "";
  const { partition, offsets, acknowledged, figure } = only;
  if (others.length > 0)
    return ` in ${listed([partition, ...others.map((part) => part.partition)], "partitions")}`;
  const times = [...new Set(acknowledged?.map((at) => formatTime(at)))].join(" to ");
  const when = verbose && figure === "lost" ? `, ${successOf(result.outcome)} at ${times}` : "";
  return ` in ${partition}${offsets ? ` (${formatOffsets(...offsets)})` : ""}${when}`;
}

function formatCauseOf({ cause }: TrialFinding, { result, verbose }: Printing): string {
  if (cause === undefined) return NO_ROOT;
  if (cause.status === "violated") return `the check ${cause.name} failed`;
  const bug = knownBugsOf(result).find(({ name }) => name === cause.name);
  if (bug !== undefined) return `${formatBug(bug)}: ${cause.reason}`;
  const clause = verbose ? waiversOf(cause.name)[0]?.clause : undefined;
  return `${cause.name}${clause === undefined ? "" : `\u00a0(${clause})`}: ${cause.reason}`;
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

function formatStuck(finding: TrialFinding, printing: Printing): string {
  const { error = null, reason } = finding.stuck ?? {};
  const why = finding.cause ? formatCauseOf(finding, printing) : (reason ?? NO_ROOT);
  return `${finding.observed}: ${formatCause({ error, reason: why })}`;
}

/** The rows about failed sends, the load and outages. */
export function delayRows(printing: Printing): SummaryRow[] {
  const { verbose } = printing;
  const { outcome } = printing.result;
  const failed = (["refused", "indeterminate"] as const).flatMap((figure) =>
    formatFailed(figure, printing),
  );
  const isComplete = outcome.outages.length < OUTAGES_LISTED;
  const outages = byKind(outcome.outages).map(
    (alike): SummaryRow => ({
      label: "Outage",
      role: "outage",
      lines: outageLines(alike, isComplete, true),
      brief: outageLines(alike, isComplete, false),
    }),
  );
  return [
    { label: "Failed sends", lines: failed },
    {
      label: "Load",
      lines: [formatLoad(outcome.load), formatUnsent(outcome)].filter((line) => line !== ""),
    },
    { label: "Saturated", lines: [formatSaturation(outcome.saturated)] },
    ...(verbose
      ? [
          {
            label: "Outage",
            role: "outage" as const,
            lines: groupedOutages(outcome).flatMap(groupLines),
          },
        ]
      : outages),
  ];
}

/** For example `190 not written in orders-0 (TIMEOUT): b1 was down`, once for each cause. */
function formatFailed(figure: RecordFigure, printing: Printing): string[] {
  const parts = printing.findings.filter((finding) => finding.figure === figure);
  return [...groupBy(parts, ({ cause }) => `${cause?.name} ${cause?.reason}`).values()].map(
    (same) => {
      const { name, reason } = same[0].cause ?? {};
      const amount = `${grouped(amountOf(same))} ${FATES[figure]}${formatPlace(same, printing)}`;
      return `${amount}${name ? ` (${name})` : ""}${reason ? `: ${reason}` : ""}`;
    },
  );
}

export function formatPossibleBug(bug: KnownBug): string {
  return `${formatBug(bug)} violates this check: ${bug.report}`;
}
