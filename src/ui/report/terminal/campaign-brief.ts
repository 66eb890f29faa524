/**
 * The last screen of a campaign over more scenarios than one looks at singly, such as that of `npm start`:
 * what was lost, why, and where to go from there. One screen, for somebody who sees it for the first time.
 */
import type { CampaignSummary, OutsideCount } from "../../../campaign/summary.ts";
import { type CampaignScreen, endLines, failureLines } from "./campaign-failures.ts";
import { commandLines, runCommand } from "./commands.ts";
import { elapsed, grouped, type Paint, plural, screenWidth, wall, wrap } from "./text.ts";

/** Of the reasons for which records were lost, so many are told. */
const REASONS = 6;

/** Findings by which acknowledged records are missing. */
const LOSSES = ["NoAcknowledgedWriteLost", "lost-write", "unseen"];

/** Reasons for losses as one says them to somebody who has not met them. */
export const SAID: { readonly [waiver: string]: string } = {
  "unclean-election": "a replica that lacked them was made the leader",
  "acks-1": "acks=1: only the leader had them, and it died",
  "acks-0": "acks=0: nobody said whether they had arrived",
  "cut-to-high-watermark": "Kafka before 0.11 cut them off after a restart",
  "two-histories": "Kafka before 0.11 wrote others in their places",
  "only-copy-lost": "one copy was enough, and that one was lost",
  "last-replica-lost-records": "the last replica in sync lost them with its disk",
  "all-replicas-lost-records": "all replicas lost power before they had flushed",
  "restart-unnoticed": "a broker lost them and was back before anyone noticed",
  "joined-on-former-log": "a broker lost them while it was taken back in sync",
  "disk-lost-records": "a disk lost them, and its broker still counted",
  "hole-in-log": "a disk left a hole in the middle of a log",
  "unreadable-batch": "a damaged record hides everything after it",
  "high-watermark-of-longer-log": "a restarted replica thought it still had them",
  "missed-deposition": "a leader did not hear that it had been replaced",
  "reassignment-cut-short": "the controller died while it moved a partition",
  "deleted-replica-in-isr": "a deleted copy still counted as in sync",
  "reassignment-overwritten": "a move of replicas was undone by another change",
  "restarted-log": "a copy was restarted without them, and then led",
  "late-isr-write": "a deleted topic's state came into the new one",
  "replica-left-behind": "a deleted topic's copy was in the new one's way",
  "late-stop": "a request for the deleted topic hit the new one",
  "nobody-left-to-elect": "no copy is left that may lead",
  "first-state-unanswered": "nobody was told who leads",
  "isr-write-unanswered": "the leader waits for an answer that was lost",
  "zookeeper-kept-uncommitted": "a ZooKeeper server led with what nobody had agreed on",
  "zookeeper-lost-state": "ZooKeeper lost what it had committed",
  "quorum-lost-metadata": "the controllers lost what they had committed",
  "stale-leadership": "a broker led again by old metadata",
  "voters-without-disks": "too few controllers kept their disks",
  "leader-removed-itself": "one of two controllers removed itself",
  "last-known-leader": "only the last leader was left to elect",
  "former-replica-eligible": "an emptied replica was eligible",
  "removed-disk-eligible": "a replica whose disk was taken out was eligible",
  "nobody-eligible": "nobody was left who may lead",
  "broker-locked-out": "no controller could let a broker in",
  "files-unreadable": "a disk lied, and a node cannot read its files",
  "proposal-forgotten": "the leader forgot who is in sync",
  "registration-taken-over": "a broker's former life was registered in its place",
  "quorum-clock-set-back": "a clock went back, and a broker waited for it",
  "overtaken-retry": "a retry was overtaken: no idempotence",
  "topic-set-back": "a broker forgot a topic that was created again",
  "log-start-forgotten": "a leader forgot where its log begins",
  "live-leader-taken-for-dead": "a controller thought that a living leader was dead",
  "added-unnoticed": "a group's member was not told of new partitions",
  "compacted-unread": "a newer value of the same key replaced them",
  "deleted-unread": "they were deleted by age before anyone read them",
  "transactions-torn": "a part of a transaction was lost",
  "taken-for-deleted": "a transaction was never ended in one partition",
  "late-end-of-transaction": "a late message ended the wrong transaction",
  "open-until-time-out": "a transaction was still open when all was read",
  "hanging-transaction": "a late record opened a transaction for ever",
  "begin-forgotten": "a transaction was forgotten, and never ended",
  "late-record-of-transaction": "a late record fell into the next transaction",
  "position-of-deleted-topic": "a reader of a deleted topic went on in the new one",
};

export function briefLines(screen: CampaignScreen, headline: string, colours: Paint): string[] {
  const { summary } = screen;
  const { trials, virtualMicros, end, held } = summary;
  const worked = `${plural(trials, "cluster")} ran and broke, ${elapsed(virtualMicros)} of their time in ${wall(end?.wallMs ?? 0)}.`;
  const reasons = reasonsOf(summary);
  const lost = reasons.length === 0 ? "" : " What was lost, it does not promise:";
  const kept =
    held === trials
      ? `Kafka kept what it promises in all of them.${lost}`
      : `Kafka kept what it promises in ${grouped(held)} of them.${lost}`;
  return [
    headline,
    `  ${wrap(`${worked} ${kept}`, screenWidth(), 2)}`,
    ...reasonLines(reasons, colours),
    ...missedLines(summary, colours),
    ...endLines(summary, colours),
    ...failureLines(screen, colours),
    "",
    ...nextLines(screen, reasons),
  ];
}

interface Reason extends OutsideCount {
  readonly lost: number;
}

/** One scenario for each reason, in the order of the campaign; first what is easily said. */
function reasonsOf(summary: CampaignSummary): Reason[] {
  const reasons = new Map<string, Reason>();
  for (const entry of summary.sortedOutside()) {
    const lost = summary.scenarios.get(entry.scenario)?.outcomes.summary().lost ?? 0;
    if (lost === 0 || !LOSSES.some((check) => entry.checks.has(check))) continue;
    if (!reasons.has(entry.waiver)) reasons.set(entry.waiver, { ...entry, lost });
  }
  const all = [...reasons.values()];
  return [
    ...all.filter(({ waiver }) => waiver in SAID),
    ...all.filter(({ waiver }) => !(waiver in SAID)),
  ];
}

function reasonLines(reasons: readonly Reason[], colours: Paint): string[] {
  if (reasons.length === 0) return [];
  const reported = reasons.slice(0, REASONS);
  const width = Math.max(...reported.map(({ lost }) => grouped(lost).length));
  const names = Math.max(...reported.map(({ scenario }) => scenario.length));
  const lines = reported.map(({ lost, scenario, waiver }) => {
    const why = wrap(SAID[waiver] ?? waiver.replaceAll("-", " "), screenWidth(), width + names + 6);
    return `  ${colours.red(grouped(lost).padStart(width))}  ${colours.bold(scenario.padEnd(names))}  ${why}`;
  });
  const more = reasons.length - reported.length;
  return ["", ...lines, ...(more === 0 ? [] : [`  and for ${plural(more, "other reason")}`])];
}

function missedLines({ scenarios }: CampaignSummary, colours: Paint): string[] {
  const missed = [...scenarios.values()].filter(({ trials }) => trials === 0).length;
  if (missed === 0) return [];
  return ["", `  ${colours.yellow(`${plural(missed, "scenario")} not run for lack of time`)}`];
}

function nextLines(screen: CampaignScreen, [reason]: readonly Reason[]): string[] {
  const { variant, overrides, argumentOf, journal } = screen;
  const example = reason === undefined ? "leader-crash" : argumentOf(reason.scenario);
  const see = { scenario: example, seed: reason?.seed ?? "1", variant, overrides };
  const commands: [string, string][] = [
    ["See one", runCommand(see)],
    ["as a page", runCommand(see).replace("trial run", "trial view")],
    ["Your own", "npx trial run leader-crash --config server.properties"],
    ["In full", "npx trial campaign --verbose"],
  ];
  if (journal !== null) commands.push(["Journal", journal]);
  return commandLines(commands);
}
