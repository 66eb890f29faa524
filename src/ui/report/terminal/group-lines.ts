/** What consumer groups did with their records, for the screen of a trial. */
import type { Episode, GroupAccount, Idle } from "../../../checks/group-accounts.ts";
import { formatTime } from "../../../sim/index.ts";
import { lateWords, twinsWords } from "../../../trial/outcome/words.ts";
import { field, items } from "./fields.ts";
import { elapsed, grouped, type Paint, plural } from "./text.ts";

/** Members without a partition. */
const SHOWN = 5;

export function groupLines(groups: readonly GroupAccount[], colours: Paint): string[] {
  return groups.flatMap((group) => ["", ...linesOf(group, colours)]);
}

function linesOf(account: GroupAccount, colours: Paint): string[] {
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
    `${colours.bold("GROUP")}  ${group}`,
    field(
      "records",
      `${grouped(processed)} processed, and again ${plural(again, "time")}; ${grouped(skipped)} skipped`,
    ),
  ];
  const pause =
    unread === null
      ? ""
      : `; ${unread.topic}-${unread.partition} belonged to nobody for ` +
        `${elapsed(unread.to - unread.from)}, from ${formatTime(unread.from)}`;
  lines.push(field("rebalances", `${plural(rebalances, "rebalance")}${pause}`));
  if (idle !== undefined) lines.push(...items("idle", idle.slice(0, SHOWN).map(idleWords)));
  lines.push(...items("late", late.slice(0, SHOWN).map(lateWords)));
  lines.push(...items("fenced", twins.map(twinsWords)));
  lines.push(...items("again", repeats.map(episodeWords)));
  lines.push(...items("skipped", gaps.map(episodeWords)));
  return lines;
}

function idleWords({ member, from, to, members, partitions }: Idle): string {
  const share = `${plural(members, "member")} for ${plural(partitions, "partition")}`;
  return `${member} had no partition for ${elapsed(to - from)}, from ${formatTime(from)}: ${share}`;
}

function episodeWords({ topic, partition, from, to, description }: Episode): string {
  const offsets = from === to ? `@${from}` : `@${from} to ${to}`;
  return `${topic}-${partition}${offsets}: ${description}`;
}
