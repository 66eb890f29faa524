/** Describes outages: who could not work and for how long, and the spans of that time. */
import { covered, type Span } from "../../observe/spans.ts";
import { formatTime, MILLISECOND, type Micros, SECOND } from "../../sim/index.ts";
import { amongOthers, formatInability, kindOf } from "../../trial/failure/harms.ts";
import { OUTAGES_LISTED } from "../../trial/outcome/outages/outages.ts";
import type { ErrorCount, Outage, OutageSpan } from "../../trial/outcome/outcome.ts";
import { briefly } from "../../trial/phrases.ts";
import { groupBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";
import { listed, shortened } from "./format-outcome.ts";

/** Lengths are printed in tenths of a second, to which a shorter span adds nothing. */
const VISIBLE_FROM: Micros = 50 * MILLISECOND;

const PARTITIONS_NAMED = 2;

export type ShownSpan = Pick<OutageSpan, "from" | "to" | "description">;

export const lengthOf = ({ from, to }: Span): Micros => to - from;

/** A time that is small next to the outage. */
const slackOf = (outage: Span): Micros => Math.min(SECOND, lengthOf(outage) / 10);

function longestOf<Item extends Span>(spans: readonly Item[]): Item {
  return spans.reduce((a, b) => (lengthOf(b) > lengthOf(a) ? b : a));
}

/** Returns the outages of each kind, starting with the kind that has the longest one. */
function byKind(outages: readonly Outage[]): Outage[][] {
  const longestFirst = outages.toSorted((a, b) => lengthOf(b) - lengthOf(a));
  return [...groupBy(longestFirst, kindOf).values()];
}

/** For example `no writes for 2.5s (the longest of 3 outages)`. Empty if there was no outage. */
export function outagePhrase(outages: readonly Outage[]): string {
  const longest = byKind(outages).map(longestOf);
  const phrases = longest.map((outage) => `no ${kindOf(outage)} for ${briefly(lengthOf(outage))}`);
  const among = longest.map((outage) => amongOthers(outages, outage)).join("");
  const qualifier = longest.length > 1 && among !== "" ? " (the longest outages)" : among;
  return `${phrases.join(", ")}${qualifier}`;
}

/** Outages that coincide and have the same states. The times are those of the longest one. */
export interface OutageGroup extends Outage {
  readonly members: readonly Outage[];
}

/** True if another outage of the same client has nearly the same start and end. */
export function coincides(outage: Outage, other: Outage): boolean {
  const difference = Math.abs(outage.from - other.from) + Math.abs(outage.to - other.to);
  return outage.of === other.of && outage.client === other.client && difference <= slackOf(outage);
}

/** Groups the outages, longest first. */
export function groupedOutages({
  outages,
}: {
  readonly outages: readonly Outage[];
}): OutageGroup[] {
  const groups: { key: string; members: [Outage, ...Outage[]] }[] = [];
  for (const outage of outages.toSorted((a, b) => lengthOf(b) - lengthOf(a))) {
    const key = shownSpans(outage)
      .map(({ description }) => description)
      .join();
    const known = groups.find((group) => group.key === key && coincides(group.members[0], outage));
    if (known === undefined) groups.push({ key, members: [outage] });
    else known.members.push(outage);
  }
  return groups.map(({ members }) => ({ ...members[0], members }));
}

/** Joins two spans with the same state if what lies between them is too short to be printed. */
function bridged(spans: readonly OutageSpan[]): OutageSpan[] {
  const joined: OutageSpan[] = [];
  for (const span of spans) {
    const index = joined.findLastIndex((earlier) => lengthOf(earlier) >= VISIBLE_FROM);
    const last = joined[index];
    if (last?.description === span.description && span.from - last.to < VISIBLE_FROM)
      joined.splice(index, Infinity, { ...last, to: span.to });
    else joined.push(span);
  }
  return joined;
}

/** Several short spans in a row become one, unless `isComplete`. */
export function shownSpans(outage: Outage, isComplete = false): ShownSpan[] {
  const spans = bridged(outage.spans);
  const isShort = (span: Span): boolean =>
    lengthOf(span) < (isComplete ? VISIBLE_FROM : slackOf(outage) / 2);
  const runs: [OutageSpan, ...OutageSpan[]][] = [];
  for (const span of spans) {
    const run = runs.at(-1);
    if (run !== undefined && isShort(run[0]) && isShort(span)) run.push(span);
    else runs.push([span]);
  }
  return runs.flatMap((run): ShownSpan[] => {
    const whole = { from: run[0].from, to: (run.at(-1) as Span).to };
    const longest = longestOf(run);
    if (lengthOf(whole) < VISIBLE_FROM && spans.length > 1) return [];
    if (
      lengthOf(whole) - lengthOf(longest) < VISIBLE_FROM &&
      (run.length === 1 || lengthOf(longest) >= VISIBLE_FROM)
    )
      return [longest];
    const detail = isShort(whole) ? "" : `. In the longest, ${longest.description}`;
    return [{ ...whole, description: `${run.length} short waits${detail}` }];
  });
}

/** A table with the start, the length and the state of each span. */
function spanLines(spans: readonly ShownSpan[]): string[] {
  const column = (texts: readonly string[]): string[] => {
    const width = Math.max(...texts.map(({ length }) => length));
    return texts.map((text) => text.padStart(width, "\u00a0"));
  };
  const starts = column(spans.map(({ from }) => formatTime(from)));
  const lengths = column(spans.map((span) => `${(lengthOf(span) / SECOND).toFixed(1)}s`));
  return spans.map(({ description }, i) => `${starts[i]}\u00a0 ${lengths[i]}\u00a0 ${description}`);
}

/** For example `p1 could not write pay-1 for 55.4s (also pay-0, pay-2)`. */
export function titleOf(outage: Outage, coinciding: readonly Outage[], isComplete = true): string {
  const { client, of, partition } = outage;
  const others = [...new Set(coinciding.map((other) => other.partition))].filter(
    (name) => name !== partition,
  );
  const count = `${isComplete ? "" : "at least "}${plural(others.length, "other partition")}`;
  const names =
    isComplete && others.length <= PARTITIONS_NAMED ? listed(others, "partitions") : count;
  const also = others.length === 0 ? "" : ` (also ${names})`;
  return `${client} ${formatInability(of, partition)} for ${briefly(lengthOf(outage))}${also}`;
}

export function groupLines(group: OutageGroup): string[] {
  return [
    titleOf(group, group.members),
    ...spanLines(shownSpans(group, true)),
    ...errorLines(group),
  ];
}

/** For example `5 outages of reads last 197s in all, and cover 50.8s`, for each kind that has several. */
export function totalLines(outages: readonly Outage[]): string[] {
  const totals = byKind(outages)
    .filter(({ length }) => length > 1)
    .map((alike) => {
      const sum = alike.reduce((total, outage) => total + lengthOf(outage), 0);
      return `${alike.length} outages of ${kindOf(alike[0] as Outage)} last ${briefly(sum)} in all, and cover ${briefly(covered(alike))}.`;
    });
  const cut = `There may be more, because a result lists at most ${OUTAGES_LISTED} outages.`;
  return outages.length < OUTAGES_LISTED ? totals : [...totals, cut];
}

export function errorLines({ client, rejected, reported }: Outage): string[] {
  const repeated = rejected.filter(({ count }) => count > 1);
  const errors = [
    ...(repeated.length === 0 ? [] : [`brokers rejected ${formatErrors(repeated, " request")}`]),
    ...(reported.length === 0 ? [] : [`${client} failed ${formatErrors(reported, "")}`]),
  ];
  return errors.length === 0 ? [] : [`Meanwhile, ${errors.join(", and ")}.`];
}

/** Lists the first error, which often led to the others, and the two most frequent of the rest. */
function formatErrors(errors: readonly ErrorCount[], noun: string): string {
  const frequent = errors
    .slice(1)
    .sort((a, b) => b.count - a.count)
    .slice(0, 2);
  return errors
    .filter((one, i) => i === 0 || frequent.includes(one))
    .map(({ request, topic, error, count, message }, i) => {
      const quote = message === undefined || i > 0 ? "" : ` ("${shortened(message)}")`;
      const place = topic === undefined ? "" : ` for ${topic}`;
      return `${plural(count, `${request}${noun}`)}${place} with ${error}${quote}`;
    })
    .join(", ");
}
