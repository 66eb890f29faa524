/** Finds the spans in which a member of a group could not commit its offsets, or could not join. */
import { OUTAGE_FROM, type Span, without } from "../../../observe/spans.ts";
import { type Micros, SECOND } from "../../../sim/index.ts";
import { groupBy } from "../../../util/group-by.ts";
import type { HistoryRecorder, MemberWait } from "../../../workloads/history-recorder.ts";
import type { ClusterWatch } from "../health/cluster-watch.ts";
import type { MemberOutage } from "../outcome.ts";

/** A longer pause between two failed attempts says nothing about the cluster. Kafka commits every 5s. */
const UNTRIED_FROM: Micros = 10 * SECOND;

/** `joining` is how long a normal join may take. */
export function memberOutages(
  { memberWaits, joins, clients }: HistoryRecorder,
  watch: ClusterWatch,
  joining: Micros,
  end: Micros,
): MemberOutage[] {
  const ofLibraries = joins.map(
    ({ client, at, error }): MemberWait => ({
      of: "joins",
      client,
      from: at,
      to: at,
      isResolved: error === null,
    }),
  );
  const waits = groupBy([...memberWaits, ...ofLibraries], ({ of, client }) => `${of} ${client}`);
  return [...waits.values()]
    .flatMap((own) => {
      const [{ of, client }] = own;
      const group = clients.find(({ name }) => name === client)?.group ?? client;
      const exits = watch.stopsOf(client).filter(({ state }) => state === "down");
      const ended = own.map((wait) => {
        const exit = exits.find(({ at }) => at > wait.from)?.at ?? Infinity;
        return { ...wait, to: Math.min(wait.to, exit, end) };
      });
      const stopped = watch.stoppedSpans(client);
      const [longest] = blockedSpans(ended)
        .flatMap((span) => without(span, stopped))
        .filter(({ from, to }) => to - from >= Math.max(OUTAGE_FROM, of === "joins" ? joining : 0))
        .sort(longestFirst);
      return longest === undefined ? [] : { of, client, group, ...longest };
    })
    .sort(longestFirst);
}

function blockedSpans(waits: readonly MemberWait[]): Span[] {
  const spans: { from: Micros; to: Micros }[] = [];
  let isBlocked = false;
  for (const { from, to, isResolved } of waits) {
    const last = spans.at(-1);
    const pause = from - (last?.to ?? 0);
    if (last !== undefined && isBlocked && pause < UNTRIED_FROM) last.to = Math.max(last.to, to);
    else spans.push({ from, to });
    isBlocked = !isResolved;
  }
  return spans;
}

function longestFirst(a: Span, b: Span): number {
  return b.to - b.from - (a.to - a.from);
}
