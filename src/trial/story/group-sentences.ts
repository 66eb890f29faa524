/** Sums up the rebalances of a group that did not settle. */
import { formatTime, SECOND } from "../../sim/index.ts";
import { groupBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";
import type { TrialPhase } from "../result.ts";
import type { LogEntry } from "./event-log.ts";
import { PRIORITY, type Sentence } from "./sentence.ts";

/**
 * A member that fails and returns causes two rebalances, and members that start together cause a quick
 * series.
 */
const KEPT_REBALANCING = { times: 3, lasting: 5 * SECOND };

/** The members leave for the final reads, so later rebalances do not count. */
export function rebalanceSentences(
  entries: readonly LogEntry[],
  phases: readonly TrialPhase[],
): Sentence[] {
  const end = phases.find(({ name }) => name === "final reads")?.from ?? Infinity;
  const during = entries.filter(({ at }) => at < end);
  const assignments = during.flatMap(({ event, at }) =>
    event.kind === "GroupAssigned" ? { group: event.group, at } : [],
  );
  return [...groupBy(assignments, ({ group }) => group)].flatMap(([group, [, ...again]]) => {
    const [from = 0, to = 0] = [again[0]?.at, again.at(-1)?.at];
    if (again.length < KEPT_REBALANCING.times || to - from < KEPT_REBALANCING.lasting) return [];
    const times = plural(again.length, "time");
    const description = `group ${group} rebalances ${times}, until ${formatTime(to)}${removalsIn(during, group)}`;
    return {
      at: from,
      kind: "client",
      description,
      priority: PRIORITY.major,
      symptom: "rebalance",
    };
  });
}

/** Names the most frequent way in which the group lost a member against its will. */
function removalsIn(entries: readonly LogEntry[], group: string): string {
  const reasons = entries.flatMap(({ event }) => {
    if (event.kind === "PollIntervalExceeded" && event.group === group)
      return "some member exceeds max.poll.interval.ms";
    const isRemoval = event.kind === "MemberRemoved" && event.group === group;
    return isRemoval && event.reason !== "left" ? `some member is removed (${event.reason})` : [];
  });
  const [most] = [...groupBy(reasons, (reason) => reason).values()].sort(
    (a, b) => b.length - a.length,
  );
  return most === undefined ? "" : `; ${most[0]} ${plural(most.length, "time")}`;
}
