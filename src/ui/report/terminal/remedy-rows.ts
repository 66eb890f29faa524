/** The changes that `trial explain --why` has tried: which of them helped, by how much, and at what price. */

import type { Setting } from "../../../advice/remedies/change.ts";
import type { Figures, LostWork, Objection, Price } from "../../../advice/remedies/comparison.ts";
import type { Escape } from "../../../advice/remedies/escape.ts";
import {
  isHelpful,
  isTradeOff,
  type Remedies,
  type Remedy,
} from "../../../advice/remedies/prevention.ts";
import { BEYOND_ANY_NETWORK } from "../../../advice/remedies/throttles.ts";
import { formatNames, type SummaryRow } from "../../../analysis/summary/summary.ts";
import { tableRow } from "../../../analysis/summary/table.ts";
import type { Count } from "../../../campaign/twins/counts.ts";
import { formatLatencyAmount } from "../../../trial/failure/latency.ts";
import { briefly } from "../../../trial/phrases.ts";
import { briefAmount } from "../../../trial/volume.ts";
import { formatSize } from "../../../util/format-size.ts";
import { distinctBy, groupBy } from "../../../util/group-by.ts";
import { grouped, plural } from "./text.ts";

const WORK: { readonly [Measure in LostWork["measure"]]: string } = {
  written: "records written and kept",
  unread: "records left unread",
  failures: "failed sends and stuck clients",
};
const OBJECTIONS: { readonly [Name in Objection]: string } = {
  "stops-work": "it keeps the clients from working even without faults",
  "fills-disk": "the disks are too small for it, and fill even without faults",
  "more-harm": "it makes the harm larger",
  "less-work": "the clients get less of their work done",
  "loses-records": "it loses more acknowledged records",
  unchecked: "the reruns with it could not be checked for this finding",
  "other-cause": "it removes this finding, but leaves as much of the harm for another cause",
  luck: "the timings differ enough among themselves to explain the gain",
};
export const NOT_TRIED = "Not tried";
const PRICES: {
  readonly [Measure in Price["measure"]]: readonly [string, (amount: number) => string];
} = {
  lost: ["lost records", grouped],
  unreadable: ["unreadable records", grouped],
  skipped: ["skipped records", grouped],
  duplicated: ["duplicates", grouped],
  outOfOrder: ["records out of order", grouped],
  failedSends: ["failed sends", grouped],
  reprocessed: ["reprocessed records", grouped],
  noWrites: ["time without writes", duration],
  noReads: ["time without reads", duration],
  latency: ["median send latency", duration],
  underReplicated: ["time under-replicated", duration],
  internalUnderReplicated: ["internal topics under-replicated", duration],
};
/** The most changes that fit beside each other in a table, and the most names in a list. */
const BRIEF = { columns: 4, names: 3 };

function formatRecords(count: number, { harm: { recordBytes } }: Remedy): string {
  return recordBytes === undefined || count === 0
    ? grouped(count)
    : formatSize(count * recordBytes);
}

function formatWork(measure: LostWork["measure"], count: number, remedy: Remedy): string {
  return measure === "failures" ? grouped(count) : formatRecords(count, remedy);
}

function priceOf(measure: Price["measure"], remedy: Remedy): (typeof PRICES)[Price["measure"]] {
  const [name, format] = PRICES[measure];
  return [name, format === grouped ? (count) => formatRecords(count, remedy) : format];
}

function formatPair(
  { before, after, amounts }: Figures,
  format: (amount: number) => string,
): [before: string, after: string] {
  return amounts
    ? [briefAmount(amounts[0]), briefAmount(amounts[1])]
    : [format(before), format(after)];
}

function duration(time: number): string {
  return time === 0 ? "0" : briefly(time);
}

export function formatCount({ harmed, timings, inconclusive }: Count): string {
  return `${harmed} of ${timings}${inconclusive === 0 ? "" : ` (${inconclusive} more inconclusive)`}`;
}

const LABELS = ["Recommended", "Trade-off", "Also tried"] as const;

/**
 * Within each label, the least harm comes first, and an escape last. Waiting that removes the finding
 * precedes the others, because it gives up nothing in the cluster. What stops the work ends the list.
 */
export function bestFirst(remedies: readonly Remedy[]): Remedy[] {
  const rank = (remedy: Remedy): number =>
    stopsWork(remedy) ? LABELS.length : LABELS.indexOf(labelOf(remedy));
  const doubt = (remedy: Remedy): number => Number(caveatsOf(remedy).length > 0);
  const cure = (remedy: Remedy): number => Number(waits(remedy) && remedy.with.harmed === 0);
  return remedies.toSorted(
    (a, b) =>
      rank(a) - rank(b) || doubt(a) - doubt(b) || cure(b) - cure(a) || a.harm.after - b.harm.after,
  );
}

/** True if a change makes the steps of a procedure wait. */
export function waits({ settings }: Remedy): boolean {
  return settings.some(({ setting }) => setting === "when");
}

function stopsWork({ lostWork }: Remedy): boolean {
  return lostWork.some(({ hasFaults }) => !hasFaults);
}

export function labelOf(remedy: Remedy): (typeof LABELS)[number] {
  if (isHelpful(remedy)) return "Recommended";
  return isTradeOff(remedy) ? "Trade-off" : "Also tried";
}

function formatValue({ setting, value, default: known }: Setting): string {
  const shown = known ?? value;
  if (shown === "" || shown === BEYOND_ANY_NETWORK) return `no ${setting}`;
  return String(shown).includes(" ") ? `${setting}="${shown}"` : `${setting}=${shown}`;
}

/** A setting that several topics or clients get names up to `names` of them. */
export function formatSettings({ settings }: Pick<Remedy, "settings">, names = Infinity): string {
  const alike = groupBy(settings, (one) => `${formatValue(one)} ${one.owner}`);
  return [...alike.values()]
    .map((own) => {
      const owners = own.flatMap(({ only, owner }) => only ?? owner);
      return `${formatValue(own[0])} (${formatNames(owners, names)})`;
    })
    .join(", ");
}

function formatObjection(remedy: Remedy): string {
  const figures = (remedy.moreHarm ?? []).map(({ measure, ...pair }) => {
    const [name, format] =
      measure === "longestOutage" ? ["longest outage", duration] : priceOf(measure, remedy);
    return `${name} ${formatPair(pair, format).join(" -> ")}`;
  });
  const details = figures.length === 0 ? "" : ` (${figures.join(", ")})`;
  return OBJECTIONS[remedy.objection as Objection] + details;
}

function formatEscape({ added, named }: Escape): string {
  const spared = added === "replicas" ? "some of the replicas" : `the new ${added}`;
  return `it may only escape these faults: they name ${formatNames(named, BRIEF.names)}, and never hit ${spared}`;
}

/** The ways in which a change escapes the scenario's faults, or may do so. */
function caveatsOf({ escapes = [], longerFaults }: Remedy): string[] {
  const caveats = escapes.map(formatEscape);
  if (longerFaults === undefined) return caveats;
  const { by, count, isHarmBack } = longerFaults;
  if (count === null || count.timings === 0) {
    const why = count === null ? "there was no time to try" : "no rerun was conclusive with";
    return [...caveats, `its longer timeout may only outlast these faults: ${why} longer ones`];
  }
  const back = `its longer timeout only outlasts these faults: if they last ${briefly(by)} longer, the harm is back in ${formatCount(count)} reruns`;
  return isHarmBack ? [...caveats, back] : caveats;
}

/** Returns the labeled figures of a change: the harm before and after it, and what it costs. */
export function remedyDetails(remedy: Remedy): (readonly [label: string, text: string])[] {
  const { prices, lostWork, risks, objection } = remedy;
  const costs = prices.map(({ measure, ...pair }) => {
    const [name, format] = priceOf(measure, remedy);
    return `${name} ${formatPair(pair, format).join(" -> ")}`;
  });
  const work = lostWork.map(
    ({ measure, before, after, hasFaults }) =>
      `${WORK[measure]} ${formatWork(measure, before, remedy)} -> ${formatWork(measure, after, remedy)}${hasFaults ? "" : " without faults"}`,
  );
  return [
    ["Harm", formatHarm(remedy)],
    ...(objection ? [["Why not", formatObjection(remedy)] as const] : []),
    ...(hasGain(remedy) ? caveatsOf(remedy) : []).map((caveat) => ["Caveat", caveat] as const),
    ...(work.length > 0 ? [["Less work", work.join("; ")] as const] : []),
    ["Price", costs.join("; ") || "none measured in this trial"],
    ...(isHelpful(remedy) ? risks.map((risk) => ["Risk", risk] as const) : []),
  ];
}

/** True if the printed figures show less of the harm with the change. */
function hasGain(remedy: Remedy): boolean {
  return isHelpful(remedy) || remedy.objection !== undefined;
}

function formatAmount(unit: Remedy["harm"]["unit"], amount: number): string {
  if (unit === "latency") return amount === 0 ? "within the limit" : formatLatencyAmount(amount);
  return unit === "microseconds" ? duration(amount) : grouped(amount);
}

function formatHarm({ harm, ...counts }: Remedy): string {
  const { unit, before, after, recordBytes } = harm;
  const timings = `in ${formatCount(counts.without)} -> ${formatCount(counts.with)} timings`;
  if (unit === "occurrences") return timings;
  if (harm.amounts) return `${formatPair(harm, grouped).join(" -> ")}; this finding ${timings}`;
  if (unit === "records" && recordBytes !== undefined)
    return `${formatSize(before * recordBytes)} -> ${formatSize(after * recordBytes)}; this finding ${timings}`;
  if (unit === "records")
    return `${grouped(before)} -> ${plural(after, "record")}; this finding ${timings}`;
  const amounts = `${formatAmount(unit, before)} -> ${formatAmount(unit, after)}`;
  return `${amounts}; ${unit === "latency" ? "too slow" : "this outage"} ${timings}`;
}

export function remedyRows({ remedies, untried }: Remedies, verbose: boolean): SummaryRow[] {
  // Undoing a setting can give the value that another change has set.
  const sorted = bestFirst(distinctBy(remedies, (remedy) => formatSettings(remedy)));
  const names = verbose ? Infinity : BRIEF.names;
  const notTried = [...groupBy(untried, ({ reason }) => reason)].map(
    ([reason, own]) => `${own.map((one) => formatSettings(one, names)).join("; ")}: ${reason}`,
  );
  return [
    ...(verbose ? sorted.flatMap(detailRows) : summedRows(sorted)),
    { label: NOT_TRIED, lines: notTried },
  ];
}

function detailRows(remedy: Remedy): SummaryRow[] {
  return [
    { label: labelOf(remedy), lines: [formatSettings(remedy)] },
    ...remedyDetails(remedy).map(([label, text]) => ({ label: `  ${label}`, lines: [text] })),
  ];
}

/** The best changes get a letter, and a column in the table. */
function summedRows(remedies: readonly Remedy[]): SummaryRow[] {
  const gains = remedies.filter(hasGain);
  const isWorthAColumn = (remedy: Remedy): boolean => labelOf(remedy) !== "Also tried";
  const compared = gains.filter(isWorthAColumn).slice(0, BRIEF.columns);
  const rowsOf = (remedy: Remedy): SummaryRow[] => {
    const column = compared.indexOf(remedy);
    // Unlike a list of topics or clients, a list of steps cannot be completed by the reader.
    const settings = formatSettings(remedy, waits(remedy) ? Infinity : BRIEF.names);
    const title =
      column < 0 ? `${settings}: ${formatHarm(remedy)}` : `${letterOf(column)}: ${settings}`;
    const objection = remedy.objection ? `, but ${formatObjection(remedy)}` : "";
    return [
      { label: labelOf(remedy), lines: [title + objection] },
      { label: "  Caveat", lines: caveatsOf(remedy) },
      {
        label: "  Risk",
        lines: isHelpful(remedy) && remedy.risks.length > 0 ? [remedy.risks.join("; ")] : [],
      },
    ];
  };
  const doubtful = groupBy(
    gains.filter((remedy) => !isWorthAColumn(remedy)),
    ({ objection }) => objection,
  );
  const useless = remedies.filter((remedy) => !hasGain(remedy));
  const isAdviceless = remedies.length > 0 && !remedies.some(isHelpful);
  return [
    { label: "Advice", lines: isAdviceless ? ["no change that was tried can be recommended"] : [] },
    ...gains.filter(isWorthAColumn).flatMap(rowsOf),
    ...(compared.length === 0 ? [] : [comparisonRow(compared)]),
    { label: "Also tried", lines: [...doubtful.values()].map(formatDoubtful) },
    { label: "No gain", lines: useless.length === 0 ? [] : [formatChanges(useless, gains)] },
  ];
}

function letterOf(column: number): string {
  return String.fromCharCode("A".charCodeAt(0) + column);
}

/** A setting gets its value only if one of the `others` has that setting too. */
function formatChanges(remedies: readonly Remedy[], others: readonly Remedy[] = []): string {
  const [only] = remedies;
  if (only !== undefined && remedies.length === 1) return formatSettings(only, BRIEF.names);
  const elsewhere = others.flatMap(({ settings }) => settings.map(({ setting }) => setting));
  // A combination without a gain can contain a change that helps by itself.
  const helpful = others.flatMap(({ settings }) => settings.map(formatValue));
  const names = remedies
    .flatMap(({ settings }) => settings)
    .filter((one) => !helpful.includes(formatValue(one)))
    .map((one) => (elsewhere.includes(one.setting) ? formatValue(one) : one.setting));
  const list = [...new Set(names)].join(", ") || "only the settings above";
  return `${plural(remedies.length, "change")}, with ${list}`;
}

/** Takes the changes that have the same objection, the best first. */
function formatDoubtful(remedies: readonly [Remedy, ...Remedy[]]): string {
  const [best] = remedies;
  const harm = `${remedies.length > 1 ? "at best " : ""}${formatHarm(best)}`;
  return `${formatChanges(remedies)}: ${harm}, but ${formatObjection(best)}`;
}

const AMOUNTS = { records: "records harmed", microseconds: "this outage", latency: "latency" };

type Figure = { readonly name: string; readonly before: string; readonly after: string };

/**
 * A cost has a row if it rose with any of the changes. A change's own figure from before is in its cell if
 * it differs from that in the first column.
 */
function comparisonRow(remedies: readonly Remedy[]): SummaryRow {
  const shown = remedies.flatMap((remedy) => figuresOf(remedy, remedy.lostWork, remedy.prices));
  const measured = remedies.map((one) => figuresOf(one, one.measured.work, one.measured.costs));
  const cells = distinctBy(shown, ({ name }) => name).map(({ name, before }) => [
    name,
    before,
    ...measured.map((figures) => {
      const figure = figures.find((one) => one.name === name);
      if (figure === undefined) return "not run";
      return figure.before === before ? figure.after : `${figure.before}\n-> ${figure.after}`;
    }),
  ]);
  const headings = ["Before", ...remedies.map((_, i) => letterOf(i))];
  const columns = [
    ["In the reruns", "left"] as const,
    ...headings.map((heading) => [heading, "right"] as const),
  ];
  return tableRow({ columns, cells });
}

function figuresOf(remedy: Remedy, work: readonly LostWork[], costs: readonly Price[]): Figure[] {
  const { unit } = remedy.harm;
  const amount = (value: number): string =>
    unit === "records"
      ? formatRecords(value, remedy)
      : formatAmount(unit, value).replace("within the", "in");
  const count = (own: Count): string => formatCount(own).replace(/ \((\d+).*/, "\n$1 unknown");
  return [
    ...(unit === "occurrences"
      ? []
      : [[`${AMOUNTS[unit]}, worst rerun`, ...formatPair(remedy.harm, amount)] as const]),
    ["reruns with this harm", count(remedy.without), count(remedy.with)],
    ...work.map((one) => {
      const name = `${WORK[one.measure]}${one.hasFaults ? "" : "\n without faults"}`;
      return [
        name,
        formatWork(one.measure, one.before, remedy),
        formatWork(one.measure, one.after, remedy),
      ] as const;
    }),
    ...costs.map((price) => {
      const [name, format] = priceOf(price.measure, remedy);
      return [name, ...formatPair(price, format)] as const;
    }),
  ].map(([name, before, after]) => ({ name, before, after }));
}
