/** Queries over a trial's outages. */
import type { Span } from "../../../observe/spans.ts";
import { type Micros, SECOND } from "../../../sim/index.ts";
import { distinctBy } from "../../../util/group-by.ts";
import type { Outage, OutageSpan, Outcome } from "../outcome.ts";
import { topicOfKey } from "../records/topic-incarnations.ts";

/** Stands in for the partition in an outage of one of the `zookeeperClients`. */
export const ZOOKEEPER = "ZooKeeper";

/** Only this many outages are listed, since thousands of partitions can go down together. */
export const OUTAGES_LISTED = 200;

/** Outages that start within the same such period probably have the same cause. */
const PERIOD: Micros = 5 * SECOND;

/**
 * Selects the outages to list, in the order of their start. One large event must not crowd out the others, so
 * the longest of each period and of each topic come first.
 */
export function listedOutages<Item extends Pick<Outage, "of" | "partition" | "from" | "to">>(
  outages: readonly Item[],
): Item[] {
  const longestFirst = outages.toSorted((a, b) => b.to - b.from - (a.to - a.from));
  const longestOfEach = (keyOf: (outage: Item) => string | number): Item[] =>
    distinctBy(longestFirst, (outage) => `${outage.of} ${keyOf(outage)}`).slice(
      0,
      OUTAGES_LISTED / 4,
    );
  const preferred = new Set([
    ...longestOfEach(() => ""),
    ...longestOfEach(({ from }) => Math.floor(from / PERIOD)),
    ...longestOfEach(({ partition }) => topicOfKey(partition)),
    ...longestFirst,
  ]);
  const listed = new Set([...preferred].slice(0, OUTAGES_LISTED));
  return longestFirst.filter((outage) => listed.has(outage)).sort((a, b) => a.from - b.from);
}

/** An outage from the journal of an earlier release has only its causes. */
export function spansOf(outage: Outage): readonly OutageSpan[] {
  const { partition } = outage;
  return (
    outage.spans ??
    outage.causes.map(({ from, to, reason }) => ({
      from,
      to,
      state: "unknown",
      partition,
      description: reason,
    }))
  );
}

/** Describes the known state that lasted longest within a period. Undefined if there is none. */
export function mainState(spans: readonly OutageSpan[], period: Span): string | undefined {
  const times = new Map<string, Micros>();
  for (const { from, to, state, description } of spans) {
    const overlap = Math.min(to, period.to) - Math.max(from, period.from);
    if (overlap >= 0 && state !== "unknown")
      times.set(description, (times.get(description) ?? 0) + overlap);
  }
  return [...times].sort(([, a], [, b]) => b - a)[0]?.[0];
}

/** Returns the outages in progress at a given time, each with only the span and cause at that time. */
export function outagesAt({ outages }: Pick<Outcome, "outages">, at: Micros): Outage[] {
  return outages
    .filter(({ from, to }) => from <= at && at < to)
    .map((outage) => {
      const { causes } = outage;
      const cause = causes.find(({ from, to }) => from <= at && at < to) ?? causes.at(-1);
      const spans = spansOf(outage).filter(({ from, to }) => from <= at && at < to);
      return { ...outage, spans, causes: cause === undefined ? [] : [cause] };
    });
}

/** Describes the wait that took most of an outage, in the words of its spans. */
export function mainWaitOf(outage: Outage): string | undefined {
  const spans = spansOf(outage);
  const [longest] = spans.toSorted((a, b) => b.to - b.from - (a.to - a.from));
  return mainState(spans, outage) ?? longest?.description;
}
