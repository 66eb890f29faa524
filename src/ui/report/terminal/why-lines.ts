/** The screen of `trial explain --why`. */

import type { Count } from "../../../campaign/twins/counts.ts";
import type { Curve, Jump } from "../../../campaign/twins/inevitability.ts";
import type { LeftOut } from "../../../campaign/twins/needed-faults.ts";
import type { Price, Remedy } from "../../../extensions/audit/prevention.ts";
import type { Explanation } from "../../../extensions/audit/why.ts";
import { formatTime } from "../../../sim/index.ts";
import { briefly } from "../../../trial/phrases.ts";
import { field, items } from "./fields.ts";
import { grouped, type Paint, plural } from "./text.ts";

export const ROLES: { readonly [Role in LeftOut["role"]]: string } = {
  needed: "Needed",
  contributes: "Contributes",
  "not-needed": "Not needed",
  unclear: "Unclear",
};
export const EFFECTS: { readonly [Effect in Remedy["effect"]]: string } = {
  prevents: "Prevents it",
  reduces: "Less often",
  fails: "Does not",
  unclear: "Unclear",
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
      "What prevents it?",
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

function compared(counts: Pick<Remedy, "with" | "without">): string {
  return `harm in ${formatCount(counts.with)} with it, and in ${formatCount(counts.without)} without`;
}

function faultLines({ faults, enough, leftOut }: Explanation): string[] {
  const name = (i: number): string =>
    `${faults[i]?.description} at ${formatTime(faults[i]?.at ?? 0)}`;
  const roles = leftOut
    .toSorted((a, b) => a.fault - b.fault)
    .map((entry) => field(ROLES[entry.role], `${name(entry.fault)}: ${compared(entry)}`));
  const sets = enough
    .filter((set) => set.faults.length < faults.length || faults.length === 0)
    .map(({ faults: own, count }, i) => {
      const rest = `without the ${plural(faults.length - own.length, "other")}`;
      const subject =
        own.length === 0 ? "no fault at all" : `${own.map(name).join(" and ")}, ${rest}`;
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

export function bestFirst(remedies: readonly Remedy[]): Remedy[] {
  return Object.keys(EFFECTS).flatMap((name) => remedies.filter(({ effect }) => effect === name));
}

export function formatSettings({ settings }: Pick<Remedy, "settings">): string {
  return settings.map(({ owner, setting, value }) => `${setting}=${value} (${owner})`).join(", ");
}

/** Returns null for a change that does not help, whose price is of no interest. */
export function formatPrice({ effect, prices }: Remedy): string | null {
  if (effect === "fails" || effect === "unclear") return null;
  const measured = prices.map(({ measure, before, after }) => {
    const [name, format] = PRICES[measure];
    return `${name} from ${format(before)} to ${format(after)}`;
  });
  return measured.join("; ") || "none measured in this trial";
}

function remedyLines(remedy: Remedy): string[] {
  const first = field(EFFECTS[remedy.effect], `${formatSettings(remedy)}: ${compared(remedy)}`);
  const price = formatPrice(remedy);
  return price === null
    ? [first]
    : [first, field("  Price", price), ...items("  Risk", remedy.risks)];
}
