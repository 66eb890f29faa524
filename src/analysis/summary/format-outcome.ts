/** Formats the parts of an outcome, so that every screen, report and error words them the same way. */

import type { Twins } from "../../checks/group-accounts.ts";
import type { LatePolls } from "../../checks/late-polls.ts";
import { formatDuration, formatTime, MILLISECOND } from "../../sim/index.ts";
import { FATES, formatRecords, type RecordCounts } from "../../trial/failure/harms.ts";
import type { RecordFigure } from "../../trial/outcome/harm-names.ts";
import { unsentByUser } from "../../trial/outcome/health/load.ts";
import type { Backlog, Cause, Outcome, StuckClient } from "../../trial/outcome/outcome.ts";
import { briefly } from "../../trial/phrases.ts";
import { amountIn, briefAmount, formatAmount } from "../../trial/volume.ts";
import { groupBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";

const HEADLINE_LENGTH = 160;

/** Shortens text to one line, between words. An assertion's message can contain a whole object. */
export function shortened(text: string): string {
  const line = text.replace(/\s+/g, " ");
  if (line.length <= HEADLINE_LENGTH) return line;
  const start = line.slice(0, HEADLINE_LENGTH + 1);
  // Text without spaces, such as JSON, ends at its last punctuation instead.
  const whole = /^(.{80,}) /.exec(start) ?? /^(.*[\p{L}\p{N}])[^\p{L}\p{N}_]/u.exec(start);
  return `${whole?.[1]?.replace(/[,;:]$/, "") ?? start.slice(0, -1)} ...`;
}

/** For example `3 not written, 1 with an unknown result`. Empty if no send failed. */
export function formatFailedSends(
  counts: Pick<Outcome, "refused" | "indeterminate" | "volumes">,
): string {
  return (["refused", "indeterminate"] as const)
    .filter((figure) => counts[figure] > 0)
    .map((figure) => `${briefAmount(amountIn(counts, figure))} ${FATES[figure]}`)
    .join(", ");
}

/** Describes the records that the user's `maxOpen` left out. Kafka's producer never saw them. */
export function formatUnsent(counts: RecordCounts & Pick<Outcome, "unsentForSpeed">): string {
  const why = "a producer skips records while too many of its sends wait (the scenario's maxOpen)";
  const unsent = unsentByUser(counts);
  return unsent > 0 ? `${formatRecords("unsent", { ...counts, unsent })}: ${why}` : "";
}

/** For example `billing never caught up`. Empty if every client recovered. */
export function stuckPhrase(stuck: readonly StuckClient[]): string {
  const phrase = (clients: readonly StuckClient[], what: string): string[] =>
    clients.length === 0
      ? []
      : [
          `${listed(
            clients.map(({ client }) => client),
            "clients",
          )} ${what}`,
        ];
  return [
    ...phrase(
      stuck.filter(({ of }) => of === "writes" || of === "transactions"),
      "still could not write at the end",
    ),
    ...phrase(
      stuck.filter(({ of }) => of === "reads"),
      "never caught up",
    ),
    ...phrase(
      stuck.filter(({ of }) => of === "commits"),
      "still could not commit at the end",
    ),
  ].join(", and ");
}

const DAMAGE = ["unreadable", "duplicated", "outOfOrder", "skipped", "reprocessed"] as const;

/** Returns a phrase such as `3 records duplicated` for each kind of damage other than loss. */
export function damagePhrases(
  counts: RecordCounts,
  format = (figure: RecordFigure): string => formatRecords(figure, counts),
): string[] {
  return DAMAGE.filter((figure) => (counts[figure] ?? 0) > 0).map(format);
}

/** Names the members that could not join their groups, and the readers that read nothing. */
export function idleReaderPhrases({ silent = [], lockedOut = [] }: Outcome): string[] {
  const ofGroups = [
    ...groupBy(lockedOut, ({ group, reason }) => `${group}, because ${reason}`),
  ].map(
    ([why, members]) =>
      `${listed(
        members.map(({ client }) => client),
        "members",
      )} could not join ${why}`,
  );
  const ofReaders = silent.map(
    (reader) => `${reader.client} read none of its ${formatAmount(reader)}`,
  );
  return [...ofGroups, ...ofReaders];
}

/** Describes a member that left its group because it exceeded max.poll.interval.ms. */
export function formatLateMember(late: LatePolls): string {
  const { member, longest, times, maxPollIntervalMs, refusedCommits } = late;
  const interval = formatDuration(maxPollIntervalMs * MILLISECOND);
  const often = times === 1 ? "" : ` ${plural(times, "time")}`;
  const rejected = refusedCommits === 0 ? "" : `; ${plural(refusedCommits, "commit")} rejected`;
  const why = `${briefly(longest)} between polls, but max.poll.interval.ms is ${interval}`;
  return `${member} dropped out of its group${often}: ${why}${rejected}`;
}

/** Describes static members that fence each other because they share a group.instance.id. */
export function formatTwins({ groupInstanceId, members, times }: Twins): string {
  const id = `group.instance.id (${groupInstanceId})`;
  const error = `${plural(times, "time")} (FENCED_INSTANCE_ID)`;
  const [only] = members;
  return members.length === 1
    ? `${only} was fenced ${error}: another member has its ${id}`
    : `${members.join(" and ")} share a ${id}, and fenced each other ${error}`;
}

export function formatCause({ error, reason }: Pick<Cause, "error" | "reason">) {
  if (error === null) return reason;
  return reason === "" ? `its requests failed with ${error}` : `${reason} (${error})`;
}

/** For example `billing was 90 records behind at 9.005s, and caught up 1.2s later`. */
export function formatBacklog(backlog: Backlog): string {
  const { client, at, caughtUpAt, left, volumeLeft } = backlog;
  const peak = `${client} was ${formatAmount(backlog)} behind at ${formatTime(at)}`;
  if (caughtUpAt !== null) return `${peak}, and caught up ${briefly(caughtUpAt - at)} later`;
  return `${peak}, and still ${briefAmount({ records: left, volume: volumeLeft })} at the end`;
}

/** For example `writes 89.5%, reads 100% of the time`. */
export function formatAvailability(outcome: Pick<Outcome, "actuallyAvailable">): string {
  const { writes, reads } = outcome.actuallyAvailable;
  const shares = [
    writes === null ? "" : `writes ${percent(writes)}`,
    reads === null ? "" : `reads ${percent(reads)}`,
  ].filter((words) => words !== "");
  return shares.length === 0 ? "" : `${shares.join(", ")} of the time`;
}

export function formatLatency({ latency }: Pick<Outcome, "latency">): string {
  const { p50, p99, max } = latency;
  return `p50 ${briefly(p50)}, p99 ${briefly(p99)}, max ${briefly(max)}, from send to acknowledgment`;
}

/** Formats a share such as `89.5%`. It rounds down, so only a full share shows as 100%. */
export function percent(share: number): string {
  const tenths = Math.floor(share * 1000);
  return `${tenths % 10 === 0 ? tenths / 10 : (tenths / 10).toFixed(1)}%`;
}

/** Lists each name once, sorted by number so that `p2` comes before `p10`. */
export function listed(all: readonly string[], noun: string): string {
  const number = (name: string) => Number(/\d+$/.exec(name)?.[0] ?? 0);
  const names = [...new Set(all)].sort((a, b) => number(a) - number(b) || (a < b ? -1 : 1));
  if (names.length <= 3) return names.join(", ");
  return `${names[0]} and ${names.length - 1} other ${noun}`;
}

export function joined(parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join("; ");
}
