/** The impact of an incident: the worst value of each measure over all targets and seeds. */

import {
  isDuration,
  MEASURE_NAMES,
  MEASURES,
  type Measure,
  type Measures,
} from "../../src/advice/measures.ts";
import { compareSeeds } from "../../src/campaign/results/summary.ts";
import type { TrialSummary } from "../../src/campaign/workers/task.ts";
import { type Micros, SECOND } from "../../src/sim/index.ts";
import { STATUSES, type Status } from "../../src/trial/status.ts";
import { groupBy } from "../../src/util/group-by.ts";
import type { Attack } from "./incidents.ts";
import { FIRST_FAULT } from "./timing.ts";

export interface Run {
  readonly attack: Attack;
  readonly trial: TrialSummary;
  /** The trial of `attack.prolonged` with the same seed, if one was needed. */
  readonly prolonged?: TrialSummary | undefined;
}

export interface Impact extends Measures {
  readonly status: Status;
  /** The outages that lasted as long as the fault, and would have lasted longer with it. */
  readonly untilRepair: readonly Measure[];
  /** The full length of each outage that a short fault's end cut off, but that also ends by itself. */
  readonly ifProlonged: Partial<Measures>;
  /** The run with the most serious damage, unless another has a violation or proves nothing. */
  readonly worst: Run;
  readonly runs: readonly Run[];
}

/** Clients notice a fault and its repair a little late. */
const SLACK: Micros = 3 * SECOND;

export function provesNothing(status: Status): boolean {
  return status === "violated" || status === "inconclusive";
}

function amountOf({ trial: { outcome } }: Pick<Run, "trial">, name: Measure): number {
  return outcome ? MEASURES[name](outcome) : 0;
}

/** An outage that waits for the repair grows by at least this share of the time added to the fault. */
const GROWTH = 0.75;

/** True if a single outage lasted that many seconds. */
function lasted(trial: TrialSummary, name: Measure, seconds: number): boolean {
  const longest = Math.min(amountOf({ trial }, name), trial.outcome?.longestOutage ?? 0);
  return isDuration(name) && longest >= seconds * SECOND - SLACK;
}

/** True if an outage may have ended only because a short fault did. */
export function needsProlonging({ attack: { prolonged }, trial }: Run): boolean {
  return (
    prolonged !== undefined &&
    MEASURE_NAMES.some((name) => lasted(trial, name, prolonged.shortFault))
  );
}

/**
 * True if only the repair gave a partition a leader again. Its clients may not show that: they keep using an
 * isolated leader until `metadata.max.age.ms` has passed, which can be longer than the fault.
 */
function staysLeaderless({ attack: { repairAfter }, trial }: Run): boolean {
  const span = trial.outcome?.longestLeaderless;
  if (span === undefined || repairAfter === undefined) return false;
  const repair = (FIRST_FAULT + repairAfter) * SECOND;
  return span.from < repair - SLACK && span.to >= repair;
}

/** True if a partition stayed without a leader for longer than its producer noticed. */
export function hidesOutage(run: Run): boolean {
  const { from = 0, to = 0 } = run.trial.outcome?.longestLeaderless ?? {};
  return staysLeaderless(run) && !lasted(run.trial, "noWrites", (to - from) / SECOND);
}

function lastsUntilRepair(run: Run, name: Measure): boolean {
  const { attack, trial, prolonged } = run;
  if (isDuration(name) && staysLeaderless(run)) return true;
  if (attack.prolonged === undefined || prolonged === undefined)
    return lasted(trial, name, attack.repairAfter ?? Number.POSITIVE_INFINITY);
  const { shortFault, extra } = attack.prolonged;
  // A trial that was cut off cannot show that the outage ends by itself.
  if (prolonged.status === "inconclusive") return lasted(trial, name, shortFault);
  const growth = amountOf({ trial: prolonged }, name) - amountOf(run, name);
  return growth >= GROWTH * extra * SECOND && lasted(prolonged, name, shortFault + extra);
}

export const LOSSES: readonly Measure[] = ["lost", "unreadable", "skipped"];

/** Only a loss outranks an outage that lasts until the repair, however short it was in the trial. */
export function worstFirst(runs: readonly Run[]): Run[] {
  const harmsOf = (run: Run): number[] => [
    provesNothing(run.trial.status) ? -STATUSES.indexOf(run.trial.status) : -STATUSES.length,
    ...LOSSES.map((name) => amountOf(run, name)),
    ...MEASURE_NAMES.map((name) => Number(lastsUntilRepair(run, name))),
    ...MEASURE_NAMES.map((name) => amountOf(run, name)),
  ];
  return runs
    .map((run) => ({ run, harms: harmsOf(run) }))
    .sort(
      (a, b) =>
        b.harms.map((harm, i) => harm - (a.harms[i] as number)).find(Boolean) ??
        compareSeeds(a.run.trial.seed, b.run.trial.seed),
    )
    .map(({ run }) => run);
}

/** `runs` must not be empty. */
export function impactOf(runs: readonly Run[]): Impact {
  const [worst] = worstFirst(runs) as [Run];
  const maxima = MEASURE_NAMES.map((name) => [
    name,
    Math.max(...runs.map((one) => amountOf(one, name))),
  ]);
  const untilRepair = MEASURE_NAMES.filter((name) =>
    runs.some((one) => lastsUntilRepair(one, name)),
  );
  const full = MEASURE_NAMES.filter(
    (name) => isDuration(name) && !untilRepair.includes(name),
  ).flatMap((name) => {
    const amounts = runs.flatMap(({ prolonged: trial }) =>
      trial ? amountOf({ trial }, name) : [],
    );
    const [longest, own] = [
      Math.max(0, ...amounts),
      Math.max(...runs.map((one) => amountOf(one, name))),
    ];
    return own > 0 && isNotable(longest, own, name) ? [[name, longest]] : [];
  });
  return {
    ...(Object.fromEntries(maxima) as Measures),
    status: STATUSES.find((status) => runs.some(({ trial }) => trial.status === status)) as Status,
    untilRepair,
    ifProlonged: Object.fromEntries(full),
    worst,
    runs,
  };
}

/** Returns the runs behind the figures that the worst run does not have, each with its measures. */
export function otherSources(impact: Impact): ReadonlyMap<Run, readonly Measure[]> {
  const runs = worstFirst(impact.runs);
  return groupBy(
    MEASURE_NAMES.filter((name) => amountOf(impact.worst, name) !== impact[name]),
    (name) => runs.find((run) => amountOf(run, name) === impact[name]) as Run,
  );
}

/** A smaller change than this share, or than this time, could be chance. */
export const NOTABLE = { share: 0.3, time: 3 * SECOND };

function isNotable(more: number, less: number, name: Measure): boolean {
  return more - less >= Math.max(more * NOTABLE.share, isDuration(name) ? NOTABLE.time : 1);
}

/** Returns the measures that are notably lower in `after`, most serious first. */
export function improvements(before: Impact, after: Impact): Measure[] {
  return MEASURE_NAMES.filter((name) => {
    const [stopped, stops] = [before.untilRepair.includes(name), after.untilRepair.includes(name)];
    if (stopped || stops) return !stops;
    return isNotable(before[name], after[name], name);
  });
}

/**
 * Returns the improvements that every seed shows. A loss, or an outage until the repair, also counts if only
 * some seeds have it, as long as none has it afterward.
 */
export function steadyImprovements(before: Impact, after: Impact): Measure[] {
  const seeds = [...new Set(before.runs.map(({ trial }) => trial.seed))];
  const amount = ({ runs }: Impact, seed: string, name: Measure): number =>
    Math.max(
      0,
      ...runs.filter(({ trial }) => trial.seed === seed).map((run) => amountOf(run, name)),
    );
  return improvements(before, after).filter(
    (name) =>
      before.untilRepair.includes(name) ||
      (LOSSES.includes(name) && after[name] === 0) ||
      seeds.every((seed) => isNotable(amount(before, seed, name), amount(after, seed, name), name)),
  );
}

function isIdle({ trial: { outcome } }: Run): boolean {
  return outcome?.acknowledged === 0 || (outcome?.silent?.length ?? 0) > 0;
}

/**
 * True if a topic that worked takes no write, or serves no read, in `after`. Every trial starts without its
 * incident, so that is the settings' doing.
 */
export function stopsWork(before: Impact, after: Impact): boolean {
  const idleTopics = ({ runs }: Impact): string[] =>
    runs.filter(isIdle).flatMap(({ attack }) => attack.topics);
  const already = new Set(idleTopics(before));
  return idleTopics(after).some((topic) => !already.has(topic));
}

/** With Kafka's defaults, a KRaft cluster replaces a dead leader in less than this. */
const FAILOVER: Micros = 15 * SECOND;

/** True if nothing happened beyond a failover. */
export function isHarmless(impact: Impact): boolean {
  return (
    impact.status === "passed" &&
    impact.untilRepair.length === 0 &&
    MEASURE_NAMES.every(
      (name) => (impact.ifProlonged[name] ?? impact[name]) <= (isDuration(name) ? FAILOVER : 0),
    )
  );
}

/** False if there is nothing that `cures` could find, whatever the other impact is. */
export function isCurable(impact: Impact): boolean {
  const isPlanned = impact.worst.attack.repairAfter === undefined;
  return (
    impact.untilRepair.length > 0 ||
    (isPlanned && impact.noWrites >= NOTABLE.time) ||
    impact.runs.some(isIdle) ||
    MEASURE_NAMES.some((name) => !isDuration(name) && name !== "reprocessed" && impact[name] > 0)
  );
}

/**
 * Returns the improvements that do not depend on timing. The length of a failover varies with the seed, so
 * an outage counts only if it no longer lasts until the repair, or no longer happens.
 */
export function cures(before: Impact, after: Impact): Measure[] {
  return improvements(before, after).filter((name) => {
    if (name === "reprocessed") return false;
    if (!isDuration(name)) return name === "lost" || after[name] === 0;
    const isPlanned = before.worst.attack.repairAfter === undefined;
    return (
      before.untilRepair.includes(name) || (isPlanned && name === "noWrites" && after[name] < SLACK)
    );
  });
}
