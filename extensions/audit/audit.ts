/**
 * Runs an audit. After the incidents, it applies every change that the system could need, and takes back
 * each one without which no incident goes worse. What is left is the recommendation.
 */

import { MEASURE_NAMES, type Measure } from "../../src/advice/measures.ts";
import type { Extension } from "../../src/campaign/extension.ts";
import type { SeedRange } from "../../src/campaign/planning/seeds.ts";
import { prepareText } from "../../src/campaign/trial-request.ts";
import { ScenarioError } from "../../src/scenario/scenario-error.ts";
import { type Applied, applyChanges, CHANGES, type Change, TRADE_OFFS } from "./changes.ts";
import {
  cures,
  type Impact,
  isCurable,
  provesNothing,
  steadyImprovements,
  stopsWork,
} from "./impact.ts";
import { attacksOf, type Incident } from "./incidents.ts";
import type { System } from "./system.ts";
import { timingOf } from "./timing.ts";
import { type Impacts, type Selection, scenarioText, type TrialOptions, Trials } from "./trials.ts";

export interface AuditOptions extends TrialOptions {
  readonly system: System;
  readonly range: SeedRange;
  /** The same system under the unsafe reading of its unknown values, if that differs. */
  readonly unsafe?: System | undefined;
  /** The trade-offs take over a third of the trials, and decide nothing else. The default is true. */
  readonly triesTradeOffs?: boolean;
}

/** A changed system, with the impacts on it and on the system that it is compared with. */
export interface Tested extends Applied {
  readonly before: Impacts;
  readonly after: Impacts;
}

/** The impacts of one incident with all the other recommended changes, and with this one too. */
export interface Contribution extends Pick<Tested, "edits" | "before" | "after"> {
  readonly change: Change;
  /** The edits of the other changes that cannot be made without it, and so are missing from `before`. */
  readonly enables: Tested["edits"];
}

export interface Audit {
  readonly system: System;
  readonly incidents: readonly Incident[];
  readonly impacts: Impacts;
  /** The impacts under the unsafe reading, if that differs. */
  readonly ifUnsafe?: Impacts | undefined;
  /** Null if no change is essential or cures anything. */
  readonly recommended: Tested | null;
  readonly contributions: readonly Contribution[];
  /** The changes that were run and cured nothing. */
  readonly rejected: readonly (Applied & Change)[];
  /** Each was run on top of the recommendation. */
  readonly tradeOffs: readonly (Tested & Change)[];
}

export async function runAudit(options: AuditOptions): Promise<Audit> {
  const { system, incidents, range } = options;
  const trials = new Trials(options, timingOf(system));
  const impacts = await trials.impactsOn(system, range);
  const ifUnsafe = options.unsafe && (await trials.impactsOn(options.unsafe, range));
  const needed = await neededChanges(system, impacts, trials, range);
  const changed = applyChanges(system, [...needed.keys()]);
  const after = await trials.impactsOn(changed.system, range);
  const isEssential =
    changed.applied.some((one) => one.isEssential) &&
    isProven(impacts, after) &&
    !isBetter(after, impacts);
  const recommended =
    isEssential || isBetter(impacts, after) ? { ...changed, before: impacts, after } : null;
  const base = recommended?.system ?? system;
  const rejected = applyChanges(system, CHANGES)
    .applied.filter((one) => recommended === null || !changed.applied.includes(one))
    .map((one) => ({ ...one, ...applyChanges(base, [one]) }))
    .filter(({ edits }) => edits.length > 0);
  const tradeOffs =
    options.triesTradeOffs === false ? [] : await helpfulTradeOffs(base, trials, range);
  const contributions =
    recommended === null ? [] : await contributionsTo(recommended, needed, system, trials, range);
  return { system, incidents, impacts, ifUnsafe, recommended, contributions, rejected, tradeOffs };
}

/** Tries each trade-off on top of `base`, with every target and role, as an audit of the result would. */
async function helpfulTradeOffs(
  base: System,
  trials: Trials,
  range: SeedRange,
): Promise<(Tested & Change)[]> {
  const first = { from: range.from, to: range.from };
  const tradeOffs: (Tested & Change)[] = [];
  for (const tradeOff of TRADE_OFFS) {
    const other = applyChanges(base, [tradeOff]);
    if (other.edits.length === 0 || !isValid(other.system, trials.incidents)) continue;
    // Only a consumer's settings matter to what happens to a member of the group.
    const isOfGroups = other.edits.some(({ owner }) => owner === "consumer");
    const selection: Selection = {
      attacks: ({ aim }, attacks) => (isOfGroups || aim !== "groups" ? attacks : []),
    };
    const ifHelpful = async (seeds: SeedRange): Promise<Tested | null> => {
      const before = await trials.impactsOn(base, seeds, selection);
      const own = await trials.impactsOn(other.system, seeds, selection);
      const helps = differences(before, own, steadyImprovements).length > 0;
      return helps && isProven(before, own) ? { ...other, before, after: own } : null;
    };
    const tested = (await ifHelpful(first)) && (await ifHelpful(range));
    if (tested !== null) tradeOffs.push({ ...tradeOff, ...tested });
  }
  return tradeOffs;
}

/** The incident and the seeds that show why a change is needed. */
interface Evidence {
  readonly incident: string | undefined;
  readonly seeds: SeedRange;
}

function only(name: string | undefined, bothRoles: boolean): Selection {
  return {
    attacks: (incident, attacks) => (incident.name === name ? attacks : []),
    bothRoles,
  };
}

/** One seed is enough to keep a change. It is only taken back if it cures nothing with any seed. */
async function neededChanges(
  system: System,
  impacts: Impacts,
  trials: Trials,
  range: SeedRange,
): Promise<ReadonlyMap<Change, Evidence>> {
  const first = { from: range.from, to: range.from };
  const kept = new Map<Change, Evidence>(
    applyChanges(system, CHANGES).applied.map((change) => [
      change,
      { incident: change.shownBy, seeds: first },
    ]),
  );
  const evidenceFor = async (change: Change, seeds: SeedRange): Promise<Evidence | null> => {
    const others = [...kept.keys()].filter((one) => one !== change);
    const without = applyChanges(system, others).system;
    const whole = applyChanges(system, [...kept.keys()]).system;
    // The first cure settles it, and is likeliest in an incident that did harm. No change is for the failure
    // of a group's member.
    const harmful = [...impacts].flatMap(([incident, impact]) =>
      isCurable(impact) ? incident : [],
    );
    const order = [
      ...trials.incidents.filter(({ name }) => name === change.shownBy),
      ...harmful,
      ...trials.incidents,
    ].filter(({ aim }) => aim !== "groups");
    for (const { name } of new Set(order)) {
      const isShown = async (bothRoles: boolean): Promise<boolean> => {
        const own = await trials.impactsOn(without, seeds, only(name, false));
        if (![...own.values()].some(isCurable)) return false;
        const withIt = await trials.impactsOn(whole, seeds, only(name, bothRoles));
        if (withIt.size === 0) return false;
        return differences(own, withIt, cures).length > 0 || !keepsWorking(withIt, own);
      };
      // What looks like a cure may only be a leader that happened to have the milder role.
      if ((await isShown(false)) && (await isShown(true))) return { incident: name, seeds };
    }
    return null;
  };
  for (const change of [...kept.keys()].filter(
    ({ guardsAgainst }) => guardsAgainst === undefined,
  )) {
    const evidence = (await evidenceFor(change, first)) ?? (await evidenceFor(change, range));
    if (evidence === null) kept.delete(change);
    else kept.set(change, evidence);
  }
  return kept;
}

/** Compares the recommendation with itself without each of its changes. */
async function contributionsTo(
  recommended: Tested,
  evidence: ReadonlyMap<Change, Evidence>,
  system: System,
  trials: Trials,
  range: SeedRange,
): Promise<Contribution[]> {
  const { applied } = recommended;
  const editsOf = (change: Change): Tested["edits"] =>
    change.apply(applyChanges(system, applied.slice(0, applied.indexOf(change))).system).edits;
  const contributions: Contribution[] = [];
  for (const [i, change] of applied.entries()) {
    const { incident, seeds } = evidence.get(change) as Evidence;
    const { system: rest, applied: possible } = applyChanges(system, applied.toSpliced(i, 1));
    const selection = only(incident, true);
    const own = applied.length === 1 ? range : seeds;
    contributions.push({
      change,
      edits: editsOf(change),
      enables: applied
        .filter((other) => other !== change && !possible.includes(other))
        .flatMap(editsOf),
      before: await trials.impactsOn(rest, own, selection),
      after: await trials.impactsOn(recommended.system, own, selection),
    });
  }
  return contributions;
}

export interface Difference {
  readonly incident: Incident;
  readonly measure: Measure;
}

/** Lists the measures that `compare` finds better in `after`. An incident that cannot happen does no harm. */
export function differences(
  before: Impacts,
  after: Impacts,
  compare: (before: Impact, after: Impact) => Measure[],
): Difference[] {
  return [...before].flatMap(([incident, impact]) => {
    const other = after.get(incident);
    const measures =
      other === undefined
        ? MEASURE_NAMES.filter((name) => impact[name] > 0)
        : compare(impact, other);
    return measures.map((measure) => ({ incident, measure }));
  });
}

/** True if the most serious thing that is cured outweighs the most serious thing that is caused. */
export function isBetter(before: Impacts, after: Impacts): boolean {
  const comparable = new Map([...after].filter(([incident]) => before.has(incident)));
  const rank = (some: readonly Difference[]): number =>
    Math.min(...some.map(({ measure }) => MEASURE_NAMES.indexOf(measure)));
  const [cured, caused] = [
    differences(before, after, cures),
    differences(comparable, before, cures),
  ];
  const [gain, loss] = [rank(cured), rank(caused)];
  const count = (some: readonly Difference[]): number =>
    some.filter(({ measure }) => measure === MEASURE_NAMES[gain]).length;
  return (
    isProven(before, after) && (gain < loss || (gain === loss && count(cured) > count(caused)))
  );
}

/** False if a topic stops working because of a change. Such a change has prevented nothing. */
function keepsWorking(before: Impacts, after: Impacts): boolean {
  return [...after].every(([incident, impact]) => {
    const old = before.get(incident);
    return old === undefined || !stopsWork(old, impact);
  });
}

/** False if a change stopped the clients' work, or led to a violation or a trial that could not be checked. */
function isProven(before: Impacts, after: Impacts): boolean {
  return (
    keepsWorking(before, after) &&
    [...after].every(
      ([incident, { status }]) => !provesNothing(status) || status === before.get(incident)?.status,
    )
  );
}

/** Throws ScenarioError if the system's trials would be invalid, or cannot run on this machine. */
export function requireRunnable(
  system: System,
  incidents: readonly Incident[],
  name: string,
  extensions: readonly Extension[] = [],
): void {
  const attacks = incidents.slice(0, 1).flatMap((one) => attacksOf(one, system, timingOf(system)));
  for (const attack of attacks)
    prepareText(scenarioText(attack), name, { extensions }).trialFor("1");
}

/** A timeout may contradict the user's other settings, such as `group.min.session.timeout.ms`. */
function isValid(system: System, incidents: readonly Incident[]): boolean {
  try {
    requireRunnable(system, incidents, "the audited system");
    return true;
  } catch (error) {
    if (error instanceof ScenarioError) return false;
    throw error;
  }
}
