/** Formats the output of `trial explain --group`: a consumer group's generations. */

import type { GroupGeneration, GroupTimeline } from "../../../analysis/explain/group-timeline.ts";
import type { RebalanceReason } from "../../../model/kafka/coordinator/observations.ts";
import { formatDuration, formatTime, MILLISECOND } from "../../../sim/index.ts";
import { formatPartitions } from "../log/group-events.ts";
import { field, items } from "./fields.ts";
import { elapsed, grouped, type Paint, plural } from "./text.ts";

const REASONS: { readonly [K in RebalanceReason]: (client: string) => string } = {
  "member joined": (client) => `${client} joined`,
  "member left": (client) => `${client} left`,
  "session expired": (client) => `${client} sent no heartbeat within its session timeout`,
  "member did not sync": () => "a member had not fetched its assignment",
  "member did not join": (client) => `${client} did not rejoin within max.poll.interval.ms`,
  "member did not revoke": (client) =>
    `${client} did not revoke its partitions within max.poll.interval.ms`,
  "subscription changed": (client) => `${client} changed its subscription`,
  "topics changed": () => "a subscribed topic was created, deleted or given more partitions",
  "member joined again": (client) =>
    `${client} rejoined: its subscription changed, or as leader it saw new partitions`,
  "static member came back": (client) => `${client} returned with a different subscription`,
  "assignment not stored": () => "the assignment could not be stored",
  "above group.max.size": () => "the group was larger than group.max.size",
};

export function groupTimelineLines(timeline: GroupTimeline, colors: Paint): string[] {
  const { group, generations, coordinators, forgotten } = timeline;
  const count = plural(generations.length, "generation");
  const lines = [`${colors.bold(`GROUP ${group}`)}   ${count}`];
  const brokers = coordinators.map(({ broker, at }) => `${broker} from ${formatTime(at)}`);
  if (brokers.length > 0) lines.push(field("coordinator", brokers.join(", ")));
  const idle = formatIdle(timeline);
  lines.push(...items("unread", idle.length === 0 ? ["never, after the first assignment"] : idle));
  lines.push(
    ...items(
      "forgotten",
      forgotten.map(({ topic, partition, offset, at, reason }) => {
        return `${topic}-${partition}: offset ${grouped(offset)}, at ${formatTime(at)}, ${reason}`;
      }),
    ),
  );
  for (const generation of generations) lines.push("", ...generationLines(generation, colors));
  return lines;
}

function formatLatePoll(maxPollIntervalMs: number): string {
  return `did not poll within its max.poll.interval.ms, ${formatDuration(maxPollIntervalMs * MILLISECOND)}`;
}

const SHOWN = 8;

/** Returns one line per partition, starting with the one that was unread the longest. */
function formatIdle({ unread, endedAt }: GroupTimeline): string[] {
  const partitions = new Map<string, { total: number; longest: number; words: string }>();
  for (const { topic, partition, from, to } of unread) {
    const name = `${topic}-${partition}`;
    const own = partitions.get(name) ?? { total: 0, longest: 0, words: "" };
    partitions.set(name, own);
    const time = (to ?? endedAt) - from;
    own.total += time;
    if (time <= own.longest) continue;
    own.longest = time;
    const end = to === null ? "until the end" : `until ${formatTime(to)}`;
    own.words = `from ${formatTime(from)} ${end}`;
  }
  const sorted = [...partitions].sort(([, a], [, b]) => b.total - a.total);
  const lines = sorted.slice(0, SHOWN).map(([name, { total, longest, words }]) => {
    const all = total === longest ? "" : `; ${elapsed(total)} in total`;
    return `${name} for ${elapsed(longest)}, ${words}${all}`;
  });
  if (sorted.length > SHOWN)
    lines.push(`and ${sorted.length - SHOWN} more partitions for a shorter time`);
  return lines;
}

function generationLines(of: GroupGeneration, colors: Paint): string[] {
  const { generation, calledAt, beganAt, assignedAt, endedAt, client, removed, members } = of;
  const until = endedAt === null ? "to the end" : `to ${formatTime(endedAt)}`;
  const title = colors.bold(`GENERATION ${generation}`);
  const lines = [`${title}   ${formatTime(beganAt)} ${until}`];
  const who = client ?? "a member";
  const why =
    of.maxPollIntervalMs === null
      ? REASONS[of.reason](who)
      : `${who} ${formatLatePoll(of.maxPollIntervalMs)}`;
  lines.push(field("because", `${why}, at ${formatTime(calledAt)}`));
  if (members.length === 0) lines.push(field("members", "none: the group is empty"));
  else {
    const dealt =
      assignedAt === null
        ? "never: no assignment was stored"
        : `${elapsed(assignedAt - calledAt)} later, by ${of.assignor}`;
    lines.push(field("assigned", dealt));
  }
  for (const member of members) {
    const { partitions, done, refusedCommits, instance, leads } = member;
    const ranges = [...done]
      .sort((a, b) =>
        a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1,
      )
      .map((one) => {
        const offsets = one.from === one.to ? `${one.from}` : `${one.from} to ${one.to}`;
        return `${one.topic}-${one.partition}@${offsets}`;
      });
    const words = [
      `${instance === null ? "" : "static; "}${leads ? "leads; " : ""}reads ${formatPartitions(partitions)}`,
      ranges.length === 0 ? "processed nothing" : `processed ${ranges.join(", ")}`,
      ...(refusedCommits === 0 ? [] : [`${plural(refusedCommits, "commit")} rejected`]),
    ];
    lines.push(...items(member.client, [words.join("; ")]));
  }
  const out = removed.map(({ client: gone, at, reason, maxPollIntervalMs: limit }) => {
    return `${gone} at ${formatTime(at)}: ${limit === null ? reason : formatLatePoll(limit)}`;
  });
  lines.push(...items("out", out));
  return lines;
}
