/** What a campaign did to the users' data, in words: the same on the terminal and on the page. */
import type { CampaignSummary } from "../../campaign/summary.ts";
import { isOwnCheck } from "../../trial/outcome/headline.ts";
import {
  availableWords,
  briefly,
  grouped,
  isLoss,
  latencyWords,
  plural,
  sawWords,
} from "../../trial/outcome/words.ts";

export interface CampaignOutcome {
  /** `1,509 acknowledged records lost, in 3 of 20 trials`. */
  readonly text: string;
  readonly tone: "good" | "warning" | "bad";
  /** One thing a line. */
  readonly more: readonly string[];
}

/** What checks of one's own found comes before what became of the data. */
export function campaignOutcome(summary: CampaignSummary): CampaignOutcome {
  const ofData = dataOutcome(summary);
  const own = summary
    .failureKinds()
    .filter(({ trials: [first] }) => first?.check && isOwnCheck({ check: first.check }))
    .sort((a, b) => b.trials.length - a.trials.length);
  const [most] = own;
  const first = most?.trials[0];
  if (most === undefined || first === undefined) return ofData;
  const others = own.length === 1 ? "" : `; ${plural(own.length - 1, "other check")} failed, too`;
  const where = `${grouped(most.trials.length)} of ${plural(summary.trials, "trial")}`;
  return {
    text: `${first.check} failed in ${where}: ${sawWords(first)}${others}`,
    tone: "bad",
    more: [ofData.text, ...ofData.more],
  };
}

function dataOutcome(summary: CampaignSummary): CampaignOutcome {
  const sum = summary.outcomes.summary();
  const { lost, trials, acknowledged, trialsWithLoss } = sum;
  if (trials === 0)
    return {
      text: summary.trials === 0 ? "Nothing has run" : "No trial came to its end",
      tone: "warning",
      more: [],
    };
  if (acknowledged === 0) return { text: "Nothing was written", tone: "warning", more: [] };
  const counted = [
    some(sum.unreadable, "not readable at the end"),
    some(sum.duplicated, `duplicated, in ${plural(sum.trialsWithDuplicates, "trial")}`),
    some(sum.outOfOrder, "out of order"),
    some(sum.skipped, "skipped by a consumer"),
    some(sum.refused, "refused"),
    some(sum.indeterminate, "never answered"),
  ].filter((words) => words !== "");
  const all =
    lost === 0
      ? plural(acknowledged, "acknowledged record")
      : `${grouped(acknowledged - lost)} kept`;
  const text =
    lost === 0
      ? `Nothing lost in ${plural(trials, "trial")}`
      : `${plural(lost, "acknowledged record")} lost, in ${grouped(trialsWithLoss)} of ${plural(trials, "trial")}`;
  return {
    text,
    tone: lost > 0 ? "bad" : counted.length > 0 ? "warning" : "good",
    more: [
      lost === 0 ? "" : allowedBy(summary),
      counted.length === 0
        ? `${all}, each there once and in order`
        : `${counted.join("; ")}; ${all}`,
      `${availableWords(sum)}; ${outageWords(summary)}`,
      latencyWords(sum),
    ].filter((line) => line !== ""),
  };
}

function some(count: number, words: string): string {
  return count === 0 ? "" : `${grouped(count)} ${words}`;
}

/** Whether Kafka promises otherwise, and under which clauses it does not. */
function allowedBy({ failures, outside }: CampaignSummary): string {
  const broken = failures.filter(({ check }) => check !== null && isLoss(check)).length;
  if (broken > 0) return `Kafka promises otherwise: ${plural(broken, "trial")} broke it`;
  const losses = [...outside.values()].filter(({ checks }) => [...checks].some(isLoss));
  const clauses = [...new Set(losses.map(({ clause }) => clause))].sort();
  return clauses.length === 0 ? "" : `Kafka allows it there (${clauses.join(", ")})`;
}

function outageWords({ outcomes, scenarios }: CampaignSummary): string {
  const { longestOutage, largestLag, reprocessed, failover } = outcomes.summary();
  if (longestOutage === 0) return "no outage";
  const longest = [...scenarios.values()].find(
    (one) => one.outcomes.summary().longestOutage === longestOutage,
  );
  const where = scenarios.size > 1 && longest !== undefined ? ` (${longest.name})` : "";
  const next = failover.count === 0 ? "" : `, longest failover ${briefly(failover.longest)}`;
  const lag = largestLag === 0 ? "" : `, largest lag ${plural(largestLag, "record")}`;
  const again = reprocessed === 0 ? "" : `, records processed again ${plural(reprocessed, "time")}`;
  return `longest outage ${briefly(longestOutage)}${where}${next}${lag}${again}`;
}
