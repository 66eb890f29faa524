/** The screen of `trial explain --why`. */

import type { LostWork, Objection, Price } from "../../../advice/remedies/comparison.ts";
import { isHelpful, type Remedy } from "../../../advice/remedies/prevention.ts";
import type { Explanation } from "../../../advice/why.ts";
import type { Count } from "../../../campaign/twins/counts.ts";
import type { Curve, Jump } from "../../../campaign/twins/inevitability.ts";
import type { LeftOut } from "../../../campaign/twins/needed-faults.ts";
import { formatTime } from "../../../sim/index.ts";
import { formatLatencyAmount } from "../../../trial/failure/latency.ts";
import { briefly } from "../../../trial/phrases.ts";
import { field, items } from "./fields.ts";
import { grouped, type Paint, plural } from "./text.ts";

export const ROLES: { readonly [Role in LeftOut["role"]]: string } = {
  needed: "Needed",
  contributes: "Contributes",
  "not-needed": "Not needed",
  unclear: "Unclear",
};
const WORK: { readonly [Measure in LostWork["measure"]]: string } = {
  written: "records written and kept",
  unread: "records left unread",
  failures: "failed sends and stuck clients",
};
const OBJECTIONS: { readonly [Name in Objection]: string } = {
  "stops-work": "it keeps the clients from working even without faults",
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
  noWrites: ["time without writes", briefly],
  noReads: ["time without reads", briefly],
  latency: ["median send latency", briefly],
  underReplicated: ["time under-replicated", briefly],
};
const BAR_WIDTH = 12;
const EVENTS_SHOWN = 4;

export function whyLines(found: Explanation, colors: Paint): string[] {
  const { harm, baseline, curves, remedies, unfinished } = found;
  const section = (
    name: (typeof unfinished)[number],
    title: string,
    lines: string[],
    empty: string,
  ): string[] => {
    const ending = unfinished.includes(name)
      ? [field("Unfinished", "There was no time for the rest. Raise --budget.")]
      : items("", lines.length === 0 ? [empty] : []);
    return ["", colors.bold(title), ...lines, ...ending];
  };
  return [
    field("Harm", harm.description),
    ...items("Occurs in", baseline === null ? [] : [`${formatCount(baseline)} other timings`]),
    ...section(
      "faults",
      "Which faults were needed?",
      faultLines(found),
      "The reruns did not repeat the harm.",
    ),
    ...section("curves", "When did it become inevitable?", curves.flatMap(curveLines), ""),
    ...section(
      "remedies",
      "What would a change do?",
      [
        ...bestFirst(remedies).flatMap(remedyLines),
        ...found.untried.map((untried) =>
          field(NOT_TRIED, `${formatSettings(untried)}: ${untried.reason}`),
        ),
      ],
      "No setting is left to try.",
    ),
  ];
}

export function formatCount({ harmed, timings, inconclusive }: Count): string {
  return `${harmed} of ${timings}${inconclusive === 0 ? "" : ` (${inconclusive} more inconclusive)`}`;
}

export function formatNoFault(hasSteps = false): string {
  return hasSteps ? "the scenario's steps, with no other fault" : "no fault at all";
}

function compared(counts: Pick<Remedy, "with" | "without">): string {
  return `harm in ${formatCount(counts.with)} with it, and in ${formatCount(counts.without)} without`;
}

function faultLines({ faults, enough, leftOut, variant, hasSteps }: Explanation): string[] {
  const name = (i: number): string =>
    `${faults[i]?.description} at ${formatTime(faults[i]?.at ?? 0)}`;
  const roles = leftOut
    .toSorted((a, b) => a.fault - b.fault)
    .map((entry) => field(ROLES[entry.role], `${name(entry.fault)}: ${compared(entry)}`));
  if (variant !== undefined)
    roles.push(field(ROLES[variant.role], `the variant ${variant.name}: ${compared(variant)}`));
  const sets = enough
    .filter((set) => set.faults.length < faults.length || faults.length === 0)
    .map(({ faults: own, count }, i) => {
      const rest = `without the ${plural(faults.length - own.length, "other")}`;
      const subject =
        own.length === 0 ? formatNoFault(hasSteps) : `${own.map(name).join(" and ")}, ${rest}`;
      const where = count.harmed === 0 ? "the trial's own timing, but in " : "";
      return field(
        i === 0 ? "Enough" : "Also enough",
        `${subject}: harm in ${where}${formatCount(count)}`,
      );
    });
  return [...roles, ...sets];
}

function curveLines({ faults, points, jumps }: Curve): string[] {
  if (points.length === 0) return [];
  const rows = points.flatMap((point, i) => {
    const jump = jumps.find(({ after }) => after.at === point.at);
    const isFlat = [points[i - 1], points[i + 1]].every(
      (other) => other !== undefined && formatCount(other) === formatCount(point),
    );
    if (isFlat && jump === undefined) return [];
    const filled = Math.round((BAR_WIDTH * point.harmed) / Math.max(1, point.timings));
    const bar = "#".repeat(filled).padEnd(BAR_WIDTH, ".");
    const row = `${formatTime(point.at).padStart(13)}  ${bar}  ${formatCount(point)}`;
    return [...items("", jump === undefined ? [] : jumpLines(jump)), row];
  });
  const premise = faults === "end" ? "all faults end" : "only the timing changes";
  return [`  If ${premise} at this time:`, ...rows];
}

export function jumpLines({ before, events }: Jump): string[] {
  if (events.length === 0)
    return [`time passes from ${formatTime(before.at)}, with no notable event`];
  const shown = events
    .slice(-EVENTS_SHOWN)
    .map(({ at, description }) => `${formatTime(at)} ${description}`);
  const omitted = events.length - shown.length;
  return omitted === 0
    ? shown
    : [`(${plural(omitted, "earlier event")} since ${formatTime(before.at)})`, ...shown];
}

const LABELS = ["Recommended", "Trade-off", "Also tried"] as const;

/** Within each label, the least harm comes first, and a change that stops the work comes last. */
export function bestFirst(remedies: readonly Remedy[]): Remedy[] {
  const rank = (remedy: Remedy): number =>
    stopsWork(remedy) ? LABELS.length : LABELS.indexOf(labelOf(remedy));
  return remedies.toSorted((a, b) => rank(a) - rank(b) || a.harm.after - b.harm.after);
}

function stopsWork({ lostWork }: Remedy): boolean {
  return lostWork.some(({ hasFaults }) => !hasFaults);
}

export function labelOf(remedy: Remedy): (typeof LABELS)[number] {
  if (isHelpful(remedy)) return "Recommended";
  const { objection, harm } = remedy;
  const hasCost = objection === "less-work" || objection === "loses-records";
  return hasCost && harm.after < harm.before ? "Trade-off" : "Also tried";
}

export function formatSettings({ settings }: Pick<Remedy, "settings">): string {
  return settings
    .map(
      ({ owner, only, setting, value, default: known }) =>
        `${setting}=${known ?? value} (${only?.join(", ") ?? owner})`,
    )
    .join(", ");
}

/** Returns the labeled figures of a change: the harm before and after it, and what it costs. */
export function remedyDetails(remedy: Remedy): (readonly [label: string, text: string])[] {
  const { prices, lostWork, risks, objection } = remedy;
  const costs = prices.map(({ measure, before, after }) => {
    const [name, format] = PRICES[measure];
    return `${name} ${format(before)} -> ${format(after)}`;
  });
  const work = lostWork.map(
    ({ measure, before, after, hasFaults }) =>
      `${WORK[measure]} ${grouped(before)} -> ${grouped(after)}${hasFaults ? "" : " without faults"}`,
  );
  return [
    ["Harm", formatHarm(remedy)],
    ...(objection ? [["Why not", OBJECTIONS[objection]] as const] : []),
    ...(work.length > 0 ? [["Less work", work.join("; ")] as const] : []),
    ["Price", costs.join("; ") || "none measured in this trial"],
    ...(isHelpful(remedy) ? risks.map((risk) => ["Risk", risk] as const) : []),
  ];
}

function formatHarm({ harm: { unit, before, after }, ...counts }: Remedy): string {
  const time = (amount: number): string => (amount === 0 ? "0" : briefly(amount));
  const timings = `in ${formatCount(counts.without)} -> ${formatCount(counts.with)} timings`;
  if (unit === "occurrences") return timings;
  if (unit === "latency") {
    const latency = (amount: number): string =>
      amount === 0 ? "within the limit" : formatLatencyAmount(amount);
    return `${latency(before)} -> ${latency(after)}; too slow ${timings}`;
  }
  if (unit === "microseconds") return `${time(before)} -> ${time(after)}`;
  return `${grouped(before)} -> ${plural(after, "record")}; this finding ${timings}`;
}

function remedyLines(remedy: Remedy): string[] {
  return [
    field(labelOf(remedy), formatSettings(remedy)),
    ...remedyDetails(remedy).map(([label, text]) => field(`  ${label}`, text)),
  ];
}
