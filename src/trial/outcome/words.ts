/** The outcome in words, the worst first: the same on every screen, in errors, pages and reports. */
import type { Finding } from "../../checks/finding.ts";
import type { Twins } from "../../checks/group-accounts.ts";
import type { LatePolls } from "../../checks/late-polls.ts";
import { formatDuration, formatTime, MILLISECOND, type Micros, SECOND } from "../../sim/index.ts";
import { grouped, plural } from "../../util/numbers.ts";
import type { TrialResult } from "../result.ts";
import type { Outage, Outcome } from "./outcome.ts";
import { streamFlaws } from "./stream-words.ts";
import { transferFlaws } from "./transfer-words.ts";

export { grouped, plural };

/** Findings that speak of the loss of what was acknowledged. */
const LOSSES: readonly string[] = [
  "NoAcknowledgedWriteLost",
  "lost-write",
  "unseen",
  "NoCommittedRecordLost",
];

/** Whether a finding of this check says that acknowledged records are missing. */
export function isLoss(check: string): boolean {
  return LOSSES.includes(check);
}

export interface Headline {
  /** `503 acknowledged records lost`. */
  readonly text: string;
  /** `Kafka allows it here (C-8); 1,450 kept`; may be empty. */
  readonly more: string;
  readonly tone: "good" | "warning" | "bad";
}

export type HeadlineFacts = Pick<
  TrialResult,
  "outcome" | "outside" | "violations" | "why" | "streams" | "transfers" | "groups"
>;

const SAW_LENGTH = 160;

/** In short: an assertion's message may have a whole object in it, on many lines. */
export function sawWords({ observed }: Pick<Finding, "observed">): string {
  const line = observed.replace(/\s+/g, " ");
  return line.length > SAW_LENGTH ? `${line.slice(0, SAW_LENGTH)}...` : line;
}

/** What became of the data. */
export function dataHeadline(result: HeadlineFacts): Headline {
  const { outcome, why } = result;
  const { acknowledged, lost, unreadable, deleted } = outcome;
  const others = [
    ...streamFlaws(result.streams),
    ...transferFlaws(result.transfers),
    ...flaws(outcome),
    ...latePolls(result),
    ...(result.groups ?? []).flatMap(({ twins = [] }) => twins.map(twinsWords)),
    ...repeats(result),
    ...outageHeadlines(outcome),
  ];
  if (lost > 0) {
    const text = `${plural(lost, "acknowledged record")} lost`;
    const kept = `${grouped(acknowledged - lost)} kept`;
    return { text, more: joined([allowedBy(result), ...others, kept]), tone: "bad" };
  }
  if (acknowledged === 0) {
    const reason = why === null || why.startsWith("nothing happened") ? "" : why;
    const more = joined(["no record was acknowledged", reason, ...others]);
    return { text: "Nothing was written", more, tone: "warning" };
  }
  if (unreadable > 0) {
    const text = `${plural(unreadable, "acknowledged record")} not readable at the end`;
    return { text, more: joined([why ?? "", ...others]), tone: "warning" };
  }
  const gone = deleted === 0 ? "" : `${grouped(deleted)} of them deleted as ordered`;
  const records = plural(acknowledged, "acknowledged record");
  if (others.length === 0) {
    const more = joined([`${records}, each there once and in order`, gone]);
    return { text: "Nothing lost", more, tone: "good" };
  }
  return {
    text: `Nothing lost, but ${others.join(", ")}`,
    more: joined([records, gone]),
    tone: "warning",
  };
}

function flaws(outcome: Outcome): string[] {
  const { duplicated, outOfOrder, skipped, refused, indeterminate } = outcome;
  return [
    duplicated === 0 ? "" : `${plural(duplicated, "record")} duplicated`,
    outOfOrder === 0 ? "" : `${plural(outOfOrder, "record")} out of order`,
    skipped === 0 ? "" : `${plural(skipped, "record")} skipped by a consumer`,
    refused === 0 ? "" : `${plural(refused, "send")} refused`,
    indeterminate === 0 ? "" : `${plural(indeterminate, "send")} never answered`,
  ].filter((words) => words !== "");
}

/** The longest of all groups. */
function latePolls({ groups = [] }: HeadlineFacts): string[] {
  const [longest] = groups.flatMap(({ late = [] }) => late).sort((a, b) => b.longest - a.longest);
  return longest === undefined ? [] : [lateWords(longest)];
}

/** `c1 was out of its group (50.0s for one poll, max.poll.interval.ms is 20s; 4 commits refused)`. */
export function lateWords(late: LatePolls): string {
  const { member, longest, times, maxPollIntervalMs, refusedCommits } = late;
  const interval = formatDuration(maxPollIntervalMs * MILLISECOND);
  const often = times === 1 ? "" : ` ${plural(times, "time")}`;
  const refused = refusedCommits === 0 ? "" : `; ${plural(refusedCommits, "commit")} refused`;
  const why = `${briefly(longest)} for one poll, max.poll.interval.ms is ${interval}${refused}`;
  return `${member} was out of its group${often} (${why})`;
}

/** `c1, c2 have one group.instance.id (x), and fenced each other 12 times (FENCED_INSTANCE_ID)`. */
export function twinsWords({ groupInstanceId, members, times }: Twins): string {
  const id = `group.instance.id (${groupInstanceId})`;
  const error = `${plural(times, "time")} (FENCED_INSTANCE_ID)`;
  const [only] = members;
  return members.length === 1
    ? `${only} was fenced ${error}: another member has its ${id}`
    : `${members.join(" and ")} have one ${id}, and fenced each other ${error}`;
}

/** What a log has once its readers may have done more than once. */
function repeats({ groups = [] }: HeadlineFacts): string[] {
  const again = groups.reduce((sum, group) => sum + group.again, 0);
  if (again === 0) return [];
  const [longest] = groups
    .flatMap(({ repeats }) => repeats)
    .sort((a, b) => b.to - b.from - (a.to - a.from));
  // Members that were out are told already.
  const isTold = longest === undefined || groups.some(({ late = [] }) => late.length > 0);
  // It begins with who had done them.
  const reason = longest?.description.replace(/^[^;]*; /, "") ?? "";
  const why = isTold ? "" : ` (${withoutBrackets(reason)})`;
  return [`records processed again ${plural(again, "time")}${why}`];
}

/** More than a handful of faults explains: each one stops all elections of leaders for a while. */
const MANY_ELECTIONS = 10;

/** `no writes for 131s (b1, the leader, was down)`: the longest of each kind; why, of the longest of all. */
function outageHeadlines({ outages, controllerElections = 0 }: Outcome): string[] {
  const elections =
    controllerElections < MANY_ELECTIONS
      ? []
      : [`a controller elected ${plural(controllerElections, "time")}`];
  const longestFirst = [...outages].sort((a, b) => lengthOf(b) - lengthOf(a));
  const longest = (["writes", "reads"] as const).flatMap((kind) => {
    const outage = longestFirst.find(({ of }) => of === kind);
    if (outage === undefined) return [];
    const why = outage === longestFirst[0] ? mainCause(outage) : "";
    return [`no ${kind} for ${briefly(lengthOf(outage))}${why === "" ? "" : ` (${why})`}`];
  });
  return [...longest, ...elections];
}

const lengthOf = ({ from, to }: { readonly from: Micros; readonly to: Micros }) => to - from;

/** What lasted longest; it stands in brackets, and has none. */
function mainCause({ causes }: Outage): string {
  const [main] = [...causes].sort((a, b) => lengthOf(b) - lengthOf(a));
  return main === undefined ? "" : withoutBrackets(causeWords(main));
}

const withoutBrackets = (words: string) => words.replace(/ \(([^()]*)\)/g, ": $1");

/** Whether Kafka promises otherwise, and under which clause it does not. */
function allowedBy({ outside, violations }: HeadlineFacts): string {
  if (violations.some(({ check }) => isLoss(check))) return "Kafka promises otherwise";
  const losses = outside.filter(({ check }) => isLoss(check));
  const clauses = [...new Set(losses.map(({ clause }) => clause))];
  return clauses.length === 0 ? "" : `Kafka allows it here (${clauses.join(", ")})`;
}

// --- outages ---------------------------------------------------------------------------------------

/** Outages of several clients or partitions for the same reasons at about the same time. */
export interface OutageGroup extends Pick<Outage, "of" | "from" | "to" | "causes"> {
  readonly partitions: readonly string[];
  readonly clients: readonly string[];
}

/** The longest first. */
export function groupedOutages({ outages }: Pick<Outcome, "outages">): OutageGroup[] {
  const groups: { of: Outage["of"]; key: string; members: Outage[]; from: Micros; to: Micros }[] =
    [];
  for (const outage of outages) {
    const { of, causes, from, to } = outage;
    const key = `${of} ${causes.map(({ error, reason }) => `${error} ${reason}`).join("; ")}`;
    const known = groups.findLast((group) => group.key === key && group.to >= from);
    if (known === undefined) groups.push({ of, key, members: [outage], from, to });
    else {
      known.members.push(outage);
      known.to = Math.max(known.to, to);
    }
  }
  const reported = groups.map(({ of, members, from, to }) => {
    const longest = members.reduce((a, b) => (b.to - b.from > a.to - a.from ? b : a));
    return {
      of,
      from,
      to,
      causes: longest.causes,
      partitions: sorted(members.map(({ partition }) => partition)),
      clients: sorted(members.map(({ client }) => client)),
    };
  });
  return reported.sort((a, b) => b.to - b.from - (a.to - a.from));
}

/** `p1 could not write orders-0 for 2.6s, from 6.418s to 9.005s: b1, the leader, was down`. */
export function outageWords({ of, from, to, causes, partitions, clients }: OutageGroup): string {
  const verb = of === "writes" ? "could not write" : "read nothing of";
  const span = `for ${briefly(to - from)}, from ${formatTime(from)} to ${formatTime(to)}`;
  const who = `${listed(clients, "clients")} ${verb} ${listed(partitions, "partitions")}`;
  return `${who} ${span}: ${causesWords(causes)}`;
}

/** One after the other; of many those that lasted longest, with their time. */
function causesWords(causes: Outage["causes"]): string {
  const [only] = causes;
  if (only !== undefined && causes.length === 1) return causeWords(only);
  if (causes.length <= CAUSES_IN_ORDER) {
    return causes.map((cause) => `from ${formatTime(cause.from)} ${causeWords(cause)}`).join("; ");
  }
  const lasted = new Map<string, Micros>();
  for (const cause of causes) {
    const words = causeWords(cause);
    lasted.set(words, (lasted.get(words) ?? 0) + cause.to - cause.from);
  }
  const longest = [...lasted].sort(([, a], [, b]) => b - a).slice(0, CAUSES_IN_ORDER);
  return longest.map(([words, time]) => `for ${briefly(time)} ${words}`).join("; ");
}

const CAUSES_IN_ORDER = 2;

export function causeWords({ error, reason }: Pick<Outage["causes"][number], "error" | "reason">) {
  if (error === null) return reason;
  return reason === "" ? error : `${error}: ${reason}`;
}

/** `writes 89.5 %, reads 100 % of the time`. */
export function availableWords({ available }: Pick<Outcome, "available">): string {
  const shares = [
    available.writes === null ? "" : `writes ${percent(available.writes)}`,
    available.reads === null ? "" : `reads ${percent(available.reads)}`,
  ].filter((words) => words !== "");
  return shares.length === 0 ? "" : `${shares.join(", ")} of the time`;
}

export function latencyWords({ latency }: Pick<Outcome, "latency">): string {
  const { p50, p99, max } = latency;
  return `p50 ${briefly(p50)}, p99 ${briefly(p99)}, longest ${briefly(max)}, from send to acknowledgement`;
}

/** `89.5 %`; never 100 % unless it is. */
export function percent(share: number): string {
  const tenths = Math.floor(share * 1000);
  return `${tenths % 10 === 0 ? tenths / 10 : (tenths / 10).toFixed(1)}\u00a0%`;
}

/** `1.5ms`, `2.6s`, `131s`: what one says, not what one measures. */
export function briefly(duration: Micros): string {
  if (duration >= 100 * SECOND) return `${Math.round(duration / SECOND)}s`;
  if (duration >= SECOND) return `${(duration / SECOND).toFixed(1)}s`;
  const ms = duration / 1000;
  return `${ms >= 10 ? Math.round(ms) : ms.toFixed(1)}ms`;
}

function listed(names: readonly string[], noun: string): string {
  if (names.length <= 3) return names.join(", ");
  return `${names[0]} and ${names.length - 1} other ${noun}`;
}

/** Each once, `p2` before `p10`. */
function sorted(names: readonly string[]): string[] {
  const number = (name: string) => Number(/\d+$/.exec(name)?.[0] ?? 0);
  return [...new Set(names)].sort((a, b) => number(a) - number(b) || (a < b ? -1 : 1));
}

export function joined(parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join("; ");
}
