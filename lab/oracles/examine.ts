/** Questions a trial's result, green or not, with oracles that do not ask the waivers. */

import { headlineOf } from "../../src/analysis/summary/headline.ts";
import { SECOND } from "../../src/sim/index.ts";
import { lossesOf } from "../../src/trial/judge/losses.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import { runTrial, Trial, type TrialOptions } from "../../src/trial/trial.ts";
import { watchWaiverFacts } from "../waiver-facts/index.ts";
import { countOnDisks, unpolled } from "./disks.ts";

export interface Examined {
  readonly result: TrialResult;
  /** Each is a wrong answer, of the product or of an oracle. */
  readonly differences: readonly string[];
}

const IDLE = 120 * SECOND;

export function examine(options: TrialOptions): Examined {
  const trial = new Trial(options);
  const falseStatements = watchWaiverFacts(trial);
  const result = trial.run();
  const differences = [
    ...againstDisks(trial, result),
    ...falseStatements(result).map((statement) => `waivers: ${statement}`),
    ...result.violations.slice(0, 1).map(({ check, observed }) => `${check}: ${observed}`),
    ...againstReaders(result),
    ...againstWaiting(result, runTrial({ ...options, idleBeforeFinalReads: IDLE })),
    ...lossesOf(result)
      .filter(({ status }) => status === "inconclusive")
      .map(({ records }) => `causes: ${records} lost records have none`),
  ];
  return { result, differences };
}

/**
 * A follower can stay in the ISR with a log that differs from its leader's. No client can read what only it
 * has, so if the logs differ in a cluster that has recovered, the leader's disk decides.
 */
function againstDisks(trial: Trial, result: TrialResult): string[] {
  const { LogMatching = 0, Convergence = 0 } = result.findings;
  const haveDiverged = LogMatching > 0 && Convergence === 0;
  return countOnDisks(trial, result)
    .filter(({ lost, onNoDisk, notOnLeader }) => lost > (haveDiverged ? notOnLeader : onNoDisk))
    .map(
      ({ partition, lost, onNoDisk, notOnLeader }) =>
        `disks: ${lost} lost in ${partition}, but the ISR lacks ${onNoDisk} and the leader ${notOnLeader}`,
    );
}

/** In a pass, each reader got every record. Otherwise, one that did not is accounted for or named. */
function againstReaders(result: TrialResult): string[] {
  const { scenario, history, outcome, status } = result;
  const consumers = scenario.consumers.flatMap((one) => Array<typeof one>(one.count).fill(one));
  const names = consumers.map(({ group }, i) => group ?? `c${i + 1}`);
  const isReshaped = scenario.admin.some((one) => one["add-partitions"] ?? one["delete-topic"]);
  const accounted = outcome.lost + outcome.unreadable + outcome.skipped + outcome.deleted;
  return consumers.flatMap(({ group, topics, reassignEvery }, i) => {
    const name = names[i] as string;
    if (group === undefined && (isReshaped || reassignEvery !== undefined)) return [];
    const unread = unpolled(
      history,
      ({ process }) => names[Math.floor((process - 1) / 1_000)] === name,
    ).filter(({ key }) => topics?.some((topic) => key.startsWith(`${topic}-`)) ?? true);
    const isNamed = status !== "passed" && headlineOf(result).includes(name);
    return unread.length <= accounted || isNamed || status === "violated"
      ? []
      : `readers: ${name} never got ${unread.length} records, and the result is ${status}`;
  });
}

/** Retention and compaction may remove the second copy of a record, or the one that overtook it. */
function againstWaiting({ outcome: now }: TrialResult, { outcome: later }: TrialResult): string[] {
  const ofCopies = later.deleted > now.deleted ? [] : (["duplicated", "outOfOrder"] as const);
  return (["acknowledged", "lost", ...ofCopies] as const)
    .filter((name) => now[name] !== later[name])
    .map((name) => `waiting: ${name} is ${now[name]}, and ${later[name]} two minutes later`);
}
