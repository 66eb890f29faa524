/** Formats the processing accounts of consumer groups. */

import { formatLateMember, formatTwins } from "../../../analysis/summary/format-outcome.ts";
import type { Episode, GroupAccount, Idle } from "../../../checks/group-accounts.ts";
import { formatTime } from "../../../sim/index.ts";
import { field, items } from "./fields.ts";
import { elapsed, grouped, type Paint, plural } from "./text.ts";

/** Maximum number of members listed per row. */
const SHOWN = 5;

export function groupLines(groups: readonly GroupAccount[], colors: Paint): string[] {
  return groups.flatMap((group) => ["", ...linesOf(group, colors)]);
}

function linesOf(account: GroupAccount, colors: Paint): string[] {
  const {
    group,
    processed,
    again,
    skipped,
    rebalances,
    unread,
    repeats,
    gaps,
    idle,
    late = [],
    twins = [],
  } = account;
  const lines = [
    `${colors.bold("GROUP")}  ${group}`,
    field(
      "Records",
      `${grouped(processed)} processed, ${again === 0 ? "none" : grouped(again)} reprocessed, ${skipped === 0 ? "none" : grouped(skipped)} skipped`,
    ),
  ];
  const pause =
    unread === null
      ? ""
      : `; ${unread.topic}-${unread.partition} was unassigned for ` +
        `${elapsed(unread.to - unread.from)}, from ${formatTime(unread.from)}`;
  lines.push(field("Rebalances", `${grouped(rebalances)}${pause}`));
  if (idle !== undefined) lines.push(...items("Idle", idle.slice(0, SHOWN).map(formatIdle)));
  lines.push(...items("Late", late.slice(0, SHOWN).map(formatLateMember)));
  lines.push(...items("Fenced", twins.map(formatTwins)));
  lines.push(...items("Reprocessed", repeats.map(formatEpisode)));
  lines.push(...items("Skipped", gaps.map(formatEpisode)));
  return lines;
}

function formatIdle({ member, from, to, members, partitions }: Idle): string {
  const share = `${plural(members, "member")} for ${plural(partitions, "partition")}`;
  return `${member} had no partition for ${elapsed(to - from)}, from ${formatTime(from)}: ${share}`;
}

function formatEpisode({ topic, partition, from, to, description }: Episode): string {
  const offsets = from === to ? `@${from}` : `@${from} to ${to}`;
  return `${topic}-${partition}${offsets}: ${description}`;
}
