/** Reads a result screen as a user would, and compares it with the outcome and with twins. */

import { withDecision } from "../../src/analysis/summary/decided-summary.ts";
import { summarize } from "../../src/analysis/summary/summary.ts";
import { formatTime, MILLISECOND, type Micros, SECOND } from "../../src/sim/index.ts";
import { unmetDemands } from "../../src/trial/failure/requirements.ts";
import { decide } from "../../src/trial/gate/decide.ts";
import { failedDemand } from "../../src/trial/gate/question.ts";
import { isWaived, releasedCause } from "../../src/trial/judge/losses.ts";
import { causesOf } from "../../src/trial/outcome/outages/outages.ts";
import type { Outage } from "../../src/trial/outcome/outcome.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import { runTrial } from "../../src/trial/trial.ts";
import { runLines } from "../../src/ui/report/terminal/run-screen.ts";
import { paint } from "../../src/ui/report/terminal/text.ts";
import { TRIAL_COMMAND } from "../../src/util/trial-command.ts";
import { resolved } from "../recount/scenarios.ts";
import { type SeveralFaults, textOf } from "./several-faults.ts";

const CONDITIONS = [
  "loss",
  "duplicate",
  "reorder",
  "skip",
  "reprocessed",
  "failed-send",
  "unavailable",
  "isr-shrinks",
];

const ROWS = {
  Lost: "lost",
  Duplicated: "duplicated",
  Reordered: "outOfOrder",
  Skipped: "skipped",
  Reprocessed: "reprocessed",
} as const;

interface Screen {
  readonly text: string;
  readonly headline: string;
  /** The text of each row on one line, by label. Rows with the same label are joined. */
  readonly rows: ReadonlyMap<string, string>;
}

export function runCase(trial: SeveralFaults, invariants = true): TrialResult {
  const { seed } = trial;
  return runTrial({ scenario: resolved({ text: textOf(trial), seed }), seed, invariants });
}

export function screenOf(result: TrialResult, failOn: readonly string[] = []): Screen {
  const requirements = unmetDemands({ failOn }, result).map(failedDemand);
  const decision = decide({ status: result.status, requirements });
  const summary = withDecision(summarize(result, false, { failOn }), decision);
  const setup = { scenario: result.scenario, drawn: [] };
  const commands = [["Reproduce", `${TRIAL_COMMAND} run case.yaml`] as const];
  const lines = runLines(
    { result, resolved: setup, details: null, summary, commands },
    paint(false),
  );
  const text = lines.join("\n").replaceAll("\u00a0", " ");
  const [headline = "", ...blocks] = text.split("\n\n");
  const body = blocks.filter((block) => !/^ {2}(Topic|Reader) /.test(block)).join("\n");
  const rows = new Map<string, string>();
  for (const row of body.split(/\n(?= {2}\S)/)) {
    const label = row.slice(2, 15).trim();
    rows.set(label, `${rows.get(label) ?? ""} ${row.slice(15)}`.replace(/\s+/g, " "));
  }
  return { text, headline: headline.replace(/\s+/g, " "), rows };
}

const CHECKS = [
  ofRecords,
  ofCauses,
  ofFailedSends,
  ofOutages,
  ofFaults,
  ofQuorum,
  ofStuck,
  ofHeadline,
  ofStory,
];

/** Returns what is wrong with the trial's screen, alone and under each condition that it meets. */
export function screenProblems(result: TrialResult, shown = result): string[] {
  const met = CONDITIONS.filter(
    (condition) => unmetDemands({ failOn: [condition] }, result).length > 0,
  );
  return [[], ...met.map((condition) => [condition])].flatMap((failOn) => {
    const screen = screenOf(shown, failOn);
    const problems = CHECKS.flatMap((check) => check(screen, result));
    return problems.map((problem) => `${problem}\n${screen.text}`);
  });
}

const numberIn = (text = ""): number => Number(text.replaceAll(",", ""));
const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

/** Returns the amounts of a row, each with the text up to the next one. */
function partsOf(row = ""): { readonly amount: number; readonly text: string }[] {
  return row
    .split(/ (?=[\d,]+(?: in \S+-\d| records? due|: ))/)
    .filter((text) => /^\d/.test(text))
    .map((text) => ({ amount: numberIn(/^[\d,]+/.exec(text)?.[0]), text }));
}

function ofRecords({ rows }: Screen, { outcome }: TrialResult): string[] {
  const failed = [
    ...(rows.get("Failed sends") ?? "").matchAll(/([\d,]+) (?:not written|with an unknown)/g),
  ];
  const unread = outcome.isReadBackSkipped ? "Unchecked" : "Unreadable";
  const figures: [label: string, shown: number, counted: number][] = [
    ...Object.entries(ROWS).map(([label, field]): [string, number, number] => [
      label,
      sum(partsOf(rows.get(label)).map(({ amount }) => amount)),
      outcome[field] ?? 0,
    ]),
    [
      "Load",
      numberIn(/([\d,]+) records? due/.exec(rows.get("Load") ?? "")?.[1] ?? "0"),
      (outcome.unsent ?? 0) - (outcome.unsentForSpeed ?? 0),
    ],
    [unread, sum(partsOf(rows.get(unread)).map(({ amount }) => amount)), outcome.unreadable],
    [
      "Failed sends",
      sum(failed.map((match) => numberIn(match[1]))),
      outcome.refused + outcome.indeterminate,
    ],
    [
      "Health",
      numberIn(/([\d,]+) ISR shrink/.exec(rows.get("Health") ?? "")?.[1] ?? "0"),
      // A full screen leaves this figure out.
      rows.get("Health")?.includes("ISR shrink") ? (outcome.topicHealth?.user.isrShrinks ?? 0) : 0,
    ],
    [
      "Stuck",
      (outcome.stuck ?? []).filter(({ client }) => rows.get("Stuck")?.includes(client)).length,
      outcome.stuck?.length ?? 0,
    ],
  ];
  return figures.flatMap(([label, shown, counted]) =>
    shown === counted ? [] : `${label} shows ${shown} of ${counted}`,
  );
}

function ofCauses({ rows }: Screen, { harmedRecords }: TrialResult): string[] {
  const all = harmedRecords.flatMap(({ figure, cause, records }) => {
    const part = { ...releasedCause(cause), records };
    if (figure === "lost") return { ...part, label: "Lost" };
    if ((figure !== "skipped" && figure !== "duplicated") || !isWaived(part)) return [];
    return { ...part, label: figure === "skipped" ? "Skipped" : "Duplicated" };
  });
  return all.flatMap(({ label, cause }) => {
    const records = sum(
      all
        .filter((part) => part.label === label && part.cause === cause)
        .map((part) => part.records),
    );
    const shown = partsOf(rows.get(label)).filter(({ text }) =>
      new RegExp(`[ (]${cause.replace("unexplained", "unknown")}`).test(text),
    );
    return shown.length === 1 && shown[0]?.amount === records
      ? []
      : `${label} lacks ${records} by ${cause}`;
  });
}

/** Counts milliseconds one by one, which shares no arithmetic with the product. */
function timeIn(spans: readonly Pick<Outage, "from" | "to">[]): Micros {
  const ticks = new Set<number>();
  for (const { from, to } of spans)
    for (let tick = Math.round(from / MILLISECOND); tick < to / MILLISECOND; tick++)
      ticks.add(tick);
  return ticks.size * MILLISECOND;
}

function durationIn(text = ""): Micros {
  return Number.parseFloat(text) * (text.endsWith("ms") ? MILLISECOND : SECOND);
}

const isAbout = (shown: Micros, counted: Micros, parts = 1): boolean =>
  Math.abs(shown - counted) <= parts * (counted >= 100 * SECOND ? 510 : 60) * MILLISECOND;

function ofOutages({ rows }: Screen, { outcome }: TrialResult): string[] {
  const row = rows.get("Outage") ?? "";
  const [told = ""] = row.split(/ (?:At least )?\d+ outages cover | Other outages /);
  const paragraphs = told.split(/ (?=\S+ could not (?:write|read))/);
  const ofKinds = (["writes", "reads"] as const).flatMap((kind) => {
    const outages = outcome.outages.filter(({ of }) => of === kind);
    if (outages.length === 0) return [];
    const text = paragraphs.find((paragraph) =>
      paragraph.includes(`could not ${kind.slice(0, -1)}`),
    );
    if (text === undefined) return `no outage of ${kind} is shown`;
    const longest = outages.reduce((a, b) => (b.to - b.from > a.to - a.from ? b : a));
    const length = longest.to - longest.from;
    const isTimeOf = (shown: Micros, description: string): boolean =>
      isAbout(shown, timeIn(longest.spans.filter((span) => span.description === description)), 3);
    const times: Micros[] = [];
    const waits = text.split(/ (?=\d+\.\ds [a-zA-Z_])/).flatMap((part) => {
      const [, time, description] = /^([\d.]+s) (.*?)(?: Meanwhile, .*)?$/.exec(part.trim()) ?? [];
      if (description === undefined) return [];
      times.push(durationIn(time));
      return description.startsWith("other waits") || isTimeOf(durationIn(time), description);
    });
    const facts = {
      "the length": isAbout(durationIn(/ for ([\d.]+m?s)/.exec(text)?.[1]), length),
      "the time of a wait": !waits.includes(false),
      "the sum of the waits":
        times.length === 0 ||
        Math.abs(sum(times) - length) <= Math.max(0.06 * length, 0.7 * SECOND),
      "the reason": waits.length > 0 || isSameReason(text, paragraphs[0] ?? "", longest),
    };
    return Object.entries(facts).flatMap(([name, isRight]) =>
      isRight ? [] : `${name} of ${kind} is wrong`,
    );
  });
  const [, count, covered] = /(\d+) outages cover ([\d.]+m?s)/.exec(row) ?? [];
  const isTotalRight =
    count === undefined ||
    (Number(count) === outcome.outages.length &&
      isAbout(durationIn(covered), timeIn(outcome.outages)));
  return isTotalRight ? ofKinds : [...ofKinds, "the total of the outages is wrong"];
}

/** True if the outage had each wait of the paragraph above that its own line refers to. */
function isSameReason(text: string, above: string, { spans }: Outage): boolean {
  const waits = above
    .trim()
    .split(/ \d+\.\ds (?=[a-zA-Z_])/)
    .slice(1)
    .filter((wait) => !wait.startsWith("other waits"));
  const [, which = ""] = / for the (same|first|second|third) reason/.exec(text) ?? [];
  const meant = which === "same" ? waits : [waits[["first", "second", "third"].indexOf(which)]];
  return meant.every((wait) => spans.some(({ description }) => wait?.startsWith(description)));
}

/** Every failed send has a place, and a timeout is not a cause by itself. */
function ofFailedSends({ rows }: Screen): string[] {
  return (rows.get("Failed sends") ?? "")
    .split(/(?<! written and) (?=[\d,]+ (?:not written|with an unknown))/)
    .filter((line) => line !== "" && !/ in \S+-\d.*(?:\((?!TIMEOUT)\w+\)|\): \w)/.test(line))
    .map((line) => `"${line}" lacks its place or cause`);
}

/** The story has the start of the load, and the faults behind the longest outage if they are few. */
function ofFaults({ rows }: Screen, { outcome, phases, scenario }: TrialResult): string[] {
  const longest = outcome.outages.find(({ from, to }) => to - from === outcome.longestOutage);
  const faults = (longest ? causesOf(longest) : []).flatMap(({ root }) => root?.faults ?? []);
  const starts = new Set(faults.map(({ at }) => at));
  const isSubject = outcome.lost === 0 && scenario.faults.length <= 3;
  return [phases[0]?.to ?? 0, ...(isSubject ? starts : [])]
    .map((at) => formatTime(at))
    .filter((time) => !rows.get("Story")?.includes(` ${time} `))
    .map((time) => `the story lacks ${time}`);
}

function ofQuorum({ rows }: Screen, { outcome }: TrialResult): string[] {
  const isBlamed = rows.get("Outage")?.includes("has no quorum") === true;
  return isBlamed && outcome.health?.noQuorum === 0 ? ["the quorum was never lost"] : [];
}

function ofStuck(_screen: Screen, { outcome, history }: TrialResult): string[] {
  const sends = history.filter(({ type }) => type === "ok").flatMap(({ value }) => value);
  return (outcome.stuck ?? []).flatMap(({ partition, unread = 0 }) =>
    unread > sends.filter((step) => step.f === "send" && step.key === partition).length
      ? `${partition} does not have ${unread} records`
      : [],
  );
}

function ofHeadline({ headline }: Screen, { outcome, scenario }: TrialResult): string[] {
  const isUnconfirmed = String(scenario.producers[0]?.config.acks) === "0";
  const figures = [
    ...headline.matchAll(/(?:no|could not) (write|read)s? (?:\S+ )?for ([\d.]+m?s)(?: from \S+)?/g),
  ];
  return [
    ...(isUnconfirmed && headline.includes("acknowledged record")
      ? ["nothing was acknowledged"]
      : []),
    ...figures.flatMap(([, verb, figure]) => {
      const outages = outcome.outages.filter(({ of }) => of === `${verb}s`);
      const counted = /(the|its) longest/.test(headline)
        ? Math.max(...outages.map(({ from, to }) => to - from))
        : timeIn(outages);
      return isAbout(durationIn(figure), counted)
        ? []
        : `the headline's ${figure} is not ${counted}`;
    }),
  ];
}

function ofStory({ rows }: Screen): string[] {
  return /shrinks to (?!(?:b\d+(?:, )?)+ \([^)]*(?:back|removed|still out) at)/.test(
    rows.get("Story") ?? "",
  )
    ? ["a shrink has no end"]
    : [];
}

/**
 * Ends each fault two seconds earlier. If that shortens the longest outage by about as much, the fault kept it
 * going. Returns those faults, and whether the outage names them.
 */
export function prolongingFaults(
  trial: SeveralFaults,
  result: TrialResult,
): { readonly fault: string; readonly isNamed: boolean }[] {
  const [longest] = result.outcome.outages.toSorted((a, b) => b.to - b.from - (a.to - a.from));
  if (longest === undefined) return [];
  const { of, client, partition, from, to } = longest;
  const causes = causesOf(longest);
  return trial.faults.flatMap((fault) => {
    const at = (result.phases[0]?.to ?? 0) + fault.at * MILLISECOND;
    const end = at + fault.lasts * MILLISECOND;
    if (fault.lasts < 3000 || end < from + 2 * SECOND || end > to + SECOND) return [];
    const faults = trial.faults.map((other) =>
      other === fault ? { ...fault, lasts: fault.lasts - 2000 } : other,
    );
    const left = runCase({ ...trial, faults }, false)
      .outcome.outages.filter(
        (twin) => twin.of === of && twin.client === client && twin.partition === partition,
      )
      .map((twin) => ({ from: Math.max(twin.from, from), to: Math.min(twin.to, to) }));
    // Up to that earlier end, the twin is the same trial. If it has no outage even then, it has lost the
    // records for which a reader waited, which says nothing about the fault.
    if (left.length === 0 && end - from >= 3 * SECOND) return [];
    if (to - from - timeIn(left) < 1.5 * SECOND) return [];
    const isNamed = causes.some(({ root }) => root?.faults?.some((blamed) => blamed.at === at));
    return { fault: `${fault.kind} ${fault.rest}`, isNamed };
  });
}
