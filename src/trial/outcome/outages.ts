/** Queries over a trial's outages. */
import type { Span } from "../../observe/spans.ts";
import type { Micros } from "../../sim/index.ts";
import type { Outage, OutageSpan, Outcome } from "./outcome.ts";

/** Stands in for the partition in an outage of one of the `zookeeperClients`. */
export const ZOOKEEPER = "ZooKeeper";

/** Only this many of the longest outages are listed, since thousands of partitions can go down together. */
export const OUTAGES_LISTED = 200;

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
