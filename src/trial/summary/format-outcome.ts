/** Formats the parts of an outcome, so that every screen, report and error words them the same way. */

import type { Twins } from "../../checks/group-accounts.ts";
import type { LatePolls } from "../../checks/late-polls.ts";
import { formatDuration, formatTime, MILLISECOND, type Micros } from "../../sim/index.ts";
import { grouped, plural } from "../../util/numbers.ts";
import type {
  Backlog,
  Cause,
  ErrorCount,
  Outage,
  Outcome,
  StuckClient,
} from "../outcome/outcome.ts";
import { faultsOf } from "../outcome/root-causes.ts";
import { asSentences } from "../outcome/sentences.ts";
import { briefly, formatStuckState, NOT_READ_BACK } from "../phrases.ts";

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
export function formatFailedSends(counts: Pick<Outcome, "refused" | "indeterminate">): string {
  const { refused, indeterminate } = counts;
  return [
    ...(refused === 0 ? [] : [`${grouped(refused)} not written`]),
    ...(indeterminate === 0 ? [] : [`${grouped(indeterminate)} with an unknown result`]),
  ].join(", ");
}

/** Describes the records that the load generator left out. Kafka's producer never saw them. */
export function formatUnsent({ unsent = 0 }: Pick<Outcome, "unsent">): string {
  if (unsent === 0) return "";
  return `${plural(unsent, "record")} not generated: maxOpen sends were already waiting`;
}

/** For example `billing never caught up`. Empty if every client recovered. */
export function stuckPhrase(stuck: readonly StuckClient[]): string {
  const phrase = (clients: readonly StuckClient[], what: string): string[] =>
    clients.length === 0
      ? []
      : [`${listed(sorted(clients.map(({ client }) => client)), "clients")} ${what}`];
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

export function formatStuck(stuck: StuckClient): string {
  const { error, reason } = stuck;
  return `${formatStuckState(stuck)}: ${formatCause({ error, reason: reason ?? "cause unknown" })}`;
}

const DAMAGE = {
  unreadable: "unreadable at the end",
  duplicated: "duplicated",
  outOfOrder: "out of order",
  skipped: "skipped by a consumer",
  reprocessed: "reprocessed",
} as const;

/** Returns a phrase such as `3 records duplicated` for each kind of damage other than loss. */
export function damagePhrases(
  counts: Pick<Outcome, keyof typeof DAMAGE | "silent" | "lockedOut" | "isReadBackSkipped">,
  suffixOf: (kind: keyof typeof DAMAGE) => string = () => "",
  amount = (count: number): string => plural(count, "record"),
): string[] {
  const silent = (counts.silent ?? []).map(
    ({ client, records }) => `${client} read none of its ${plural(records, "record")}`,
  );
  const damaged = (Object.keys(DAMAGE) as (keyof typeof DAMAGE)[])
    .filter((kind) => counts[kind] > 0)
    .map((kind) =>
      kind === "unreadable" && counts.isReadBackSkipped
        ? `${amount(counts[kind])} ${NOT_READ_BACK}`
        : `${amount(counts[kind])} ${DAMAGE[kind]}${suffixOf(kind)}`,
    );
  const lockedOut = (counts.lockedOut ?? []).slice(0, 1).map(({ group, reason }) => {
    const members =
      counts.lockedOut?.filter((one) => one.group === group).map(({ client }) => client) ?? [];
    return `${listed(members, "members")} could not join ${group}, because ${reason}`;
  });
  return [...lockedOut, ...silent, ...damaged];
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

const lengthOf = ({ from, to }: Pick<Outage, "from" | "to">): Micros => to - from;

/** For example `no writes for 2.5s`. Empty if there was no outage. */
export function longestOutagePhrase(outcome: Pick<Outcome, "outages">): string {
  const [longest] = groupedOutages(outcome);
  return longest === undefined ? "" : `no ${longest.of} for ${briefly(lengthOf(longest))}`;
}

/**
 * Overlapping outages of several clients or partitions that have the same causes. The times are those of
 * the longest one, so that an outage has the same duration wherever it is shown.
 */
export interface OutageGroup extends Omit<Outage, "partition" | "client"> {
  readonly partitions: readonly string[];
  readonly clients: readonly string[];
}

/** Groups the outages, longest first. */
export function groupedOutages({ outages }: Pick<Outcome, "outages">): OutageGroup[] {
  const groups: { key: string; members: Outage[]; end: Micros }[] = [];
  for (const outage of outages) {
    const { of, causes, from, to } = outage;
    const key = `${of} ${causes.map(({ error, reason }) => `${error} ${reason}`).join("; ")}`;
    const known = groups.findLast((group) => group.key === key && group.end >= from);
    const isRepeated = known?.members.some(
      ({ client, partition }) => client === outage.client && partition === outage.partition,
    );
    if (known === undefined || isRepeated) groups.push({ key, members: [outage], end: to });
    else {
      known.members.push(outage);
      known.end = Math.max(known.end, to);
    }
  }
  const summaries = groups.map(({ members }) => {
    const {
      partition: _,
      client: __,
      ...longest
    } = members.reduce((a, b) => (lengthOf(b) > lengthOf(a) ? b : a));
    const partitions = sorted(members.map(({ partition }) => partition));
    return {
      ...longest,
      partitions,
      clients: sorted(members.map(({ client }) => client)),
    };
  });
  return summaries.sort((a, b) => lengthOf(b) - lengthOf(a));
}

/** For example `p1 could not write orders-0 for 2.6s (6.418s to 9.005s). b1 was down. ...`. */
export function formatOutage(outage: OutageGroup): string {
  const { of, from, to, causes, partitions, clients, rejected = [], reported = [] } = outage;
  const verb = of === "writes" ? "could not write" : "could not read";
  const upTo = clients.length + partitions.length > 2 ? "up to " : "";
  const span = `for ${upTo}${briefly(to - from)} (${formatTime(from)} to ${formatTime(to)})`;
  const who = `${listed(clients, "clients")} ${verb} ${listed(partitions, "partitions")}`;
  const repeated = rejected.filter(({ count }) => count > 1);
  // The errors are those of the longest outage in the group.
  const client = clients.length === 1 ? clients[0] : "one client";
  const text = asSentences([
    `${who} ${span}${formatOrigins(causes)}`,
    formatCauses(causes),
    repeated.length === 0 ? "" : `brokers rejected ${formatErrors(repeated, " request")}`,
    reported.length === 0 ? "" : `${client} failed ${formatErrors(reported, "")}`,
  ]);
  return `${text}.`;
}

/** For example ` after kill b1, b2 at 6.400s`. Empty if no fault or operation is blamed. */
function formatOrigins(causes: Outage["causes"]): string {
  const faults = faultsOf(causes.map(({ root }) => root));
  const events = faults.map(({ kind, at }) => {
    const together = faults.filter((one) => one.kind === kind && one.at === at);
    return { at, description: `${kind} ${together.map(({ target }) => target).join(", ")}` };
  });
  const all = [...events, ...causes.flatMap(({ operation }) => operation ?? [])]
    .sort((a, b) => a.at - b.at)
    .map(({ at, description }) => `${description} at ${formatTime(at)}`);
  const origins = [...new Set(all)];
  if (origins.length > 3) origins.splice(2, Infinity, `${origins.length - 2} more`);
  return origins.length === 0 ? "" : ` after ${origins.join(" and ")}`;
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

/** Tells the causes in order, as short sentences. Of many, it tells the longest with their total time. */
export function formatCauses(phases: Outage["causes"]): string {
  const causes = byRoot(phases);
  const [only] = causes;
  if (only !== undefined && causes.length === 1) return formatCause(only);
  if (causes.length <= CAUSES_IN_ORDER) {
    return asSentences(causes.map(formatWithStart));
  }
  const lasted = new Map<string, Micros>();
  for (const cause of causes) {
    const words = formatCause(cause);
    lasted.set(words, (lasted.get(words) ?? 0) + cause.to - cause.from);
  }
  const longest = [...lasted].sort(([, a], [, b]) => b - a).slice(0, CAUSES_IN_ORDER);
  return asSentences(longest.map(([words, time]) => `for ${briefly(time)}, ${words}`));
}

const CAUSES_IN_ORDER = 2;

function formatWithStart(cause: Cause, index: number): string {
  return index === 0
    ? formatCause(cause)
    : `the cause changed around ${formatTime(cause.from)}: ${formatCause(cause)}`;
}

/** Merges consecutive causes with the same root. The chain that lasted longest stands for them. */
function byRoot(causes: Outage["causes"]): Cause[] {
  const runs: Cause[][] = [];
  const rootOf = (cause?: Cause) => cause?.root && `${cause.root.kind} ${cause.root.nodes}`;
  for (const cause of causes) {
    const last = runs.at(-1);
    if (cause.root != null && rootOf(last?.[0]) === rootOf(cause)) last?.push(cause);
    else runs.push([cause]);
  }
  return runs.map((run) => {
    const longest = run.reduce((a, b) => (lengthOf(b) > lengthOf(a) ? b : a));
    const [from, to] = [(run[0] as Cause).from, (run.at(-1) as Cause).to];
    return {
      ...longest,
      reason: asSentences([longest.reason, replacementIn(run, longest)]),
      from,
      to,
    };
  });
}

/** A chain that names the leader would be false for the time after its term. */
function replacementIn(run: readonly Cause[], told: Cause): string {
  const later = run.find(
    ({ from, waits }) => from > told.from && waits?.[0]?.on === "former-leader",
  );
  if (later === undefined || told.waits?.[0]?.on !== "leader") return "";
  return `it still waited after ${told.waits[0].nodes.join(", ")} was deposed around ${formatTime(later.from)}`;
}

export function formatCause({ error, reason }: Pick<Outage["causes"][number], "error" | "reason">) {
  if (error === null) return reason;
  return reason === "" ? error : `${reason} (${error})`;
}

/** For example `billing was 90 records behind at 9.005s, and caught up 1.2s later`. */
export function formatBacklog({ client, records, at, caughtUpAt, left }: Backlog): string {
  const peak = `${client} was ${plural(records, "record")} behind at ${formatTime(at)}`;
  if (caughtUpAt !== null) return `${peak}, and caught up ${briefly(caughtUpAt - at)} later`;
  return `${peak}, and still ${grouped(left)} at the end`;
}

/** For example `writes 89.5%, reads 100% of the time`. */
export function formatAvailability({ available }: Pick<Outcome, "available">): string {
  const shares = [
    available.writes === null ? "" : `writes ${percent(available.writes)}`,
    available.reads === null ? "" : `reads ${percent(available.reads)}`,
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

function listed(names: readonly string[], noun: string): string {
  if (names.length <= 3) return names.join(", ");
  return `${names[0]} and ${names.length - 1} other ${noun}`;
}

/** Removes duplicates and sorts by number, so that `p2` comes before `p10`. */
function sorted(names: readonly string[]): string[] {
  const number = (name: string) => Number(/\d+$/.exec(name)?.[0] ?? 0);
  return [...new Set(names)].sort((a, b) => number(a) - number(b) || (a < b ? -1 : 1));
}

export function joined(parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join("; ");
}
