/** Queries over a trial's outages. */

import type { Span } from "../../../observe/spans.ts";
import { type Micros, SECOND } from "../../../sim/index.ts";
import { distinctBy } from "../../../util/group-by.ts";
import type { BlockedSpan, Cause, Outage, OutageSpan, Outcome } from "../outcome.ts";
import { topicOfKey } from "../records/topic-incarnations.ts";
import { faultsOf } from "./root-causes.ts";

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

/** Gives each span its part of the outage's causes, and their faults. */
export function withCauses(spans: readonly BlockedSpan[], causes: readonly Cause[]): OutageSpan[] {
  return spans.map((span) => {
    const { from, to } = span;
    const own = causes
      .filter((cause) => cause.from < to && from < cause.to)
      .map((cause) => ({ ...cause, from: Math.max(from, cause.from), to: Math.min(to, cause.to) }));
    // A cause also covers the short phases next to it, which can precede its fault.
    const faults = faultsOf(own.map(({ root }) => root)).filter(({ at }) => at < to);
    return { ...span, faults, causes: own };
  });
}

/** Returns the causes of an outage in order. One that lasts through several spans appears once. */
export function causesOf({ spans }: Pick<Outage, "spans">): Cause[] {
  const joined: Cause[] = [];
  for (const cause of spans.flatMap(({ causes }) => causes)) {
    const last = joined.at(-1);
    if (last?.error === cause.error && last.reason === cause.reason)
      joined[joined.length - 1] = { ...last, to: cause.to };
    else joined.push(cause);
  }
  return joined;
}

/** Describes the known state that lasted longest within a period. Undefined if there is none. */
export function mainState(spans: readonly BlockedSpan[], period: Span): string | undefined {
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
  const isCurrent = ({ from, to }: Span): boolean => from <= at && at < to;
  return outages.filter(isCurrent).map((outage) => ({
    ...outage,
    spans: withCauses(outage.spans.filter(isCurrent), causesOf(outage).filter(isCurrent)),
  }));
}

/** Describes the wait that took most of an outage, in the words of its spans. */
export function mainWaitOf(outage: Outage): string | undefined {
  const { spans } = outage;
  const [longest] = spans.toSorted((a, b) => b.to - b.from - (a.to - a.from));
  return mainState(spans, outage) ?? longest?.description;
}
