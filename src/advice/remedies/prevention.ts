/** Tries changes against a trial's harm, alone and combined. */
import { type Arm, type Runner, runTimings } from "../../campaign/twins/counts.ts";
import type { RemedyName } from "../../checks/waivers/remedy-names.ts";
import { diskName } from "../../observe/disk-use.ts";
import { hasDiskLimit } from "../../scenario/cluster/disks.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { contradictions } from "../../scenario/validation/contradictions.ts";
import type { Sought } from "../../trial/failure/sought.ts";
import { formatSize } from "../../util/format-size.ts";
import { changesNamed, generalRemedies, PATIENT_PRODUCER } from "./catalog.ts";
import type { ChangedScenario, ScenarioChange, Setting } from "./change.ts";
import {
  compareRemedy,
  isVisiblyLess,
  type RemedyComparison,
  withOutageAtAnyTime,
} from "./comparison.ts";
import { type Exposure, withSameExposure } from "./counts.ts";
import { type LongerFaults, timesToOutlast, tryLongerFaults } from "./longer-faults.ts";
import { resetsOf } from "./settings.ts";
import { findWaiting, type Step } from "./waiting.ts";

export interface Remedy extends RemedyComparison {
  readonly settings: readonly Setting[];
  /** The costs that this trial may not show. */
  readonly risks: readonly string[];
  /** Present if the change raises a timeout, and left less of the harm. */
  readonly longerFaults?: LongerFaults;
}

/** It is filled in as the experiment goes. */
export interface Remedies {
  readonly remedies: Remedy[];
  /** The changes that might help, but that this scenario cannot have. */
  readonly untried: { readonly settings: readonly Setting[]; readonly reason: string }[];
}

/** What is known about the trial whose harm is to be prevented. */
export interface Target extends Exposure {
  readonly harm: Sought;
  /** The remedies that its causes and blocking states declare. */
  readonly declared: readonly RemedyName[];
  /** The steps of a procedure that did not wait, if that has a part in the harm. */
  readonly steps: readonly Step[];
  /** Why it cannot be rerun on another release. */
  readonly whyBoundToRelease?: string | undefined;
}

/**
 * Tries waiting and each declared remedy alone, and then the general ones unless the harm has been halved.
 * It goes on with a more patient producer for those that make sends fail, looks for a smallest combination,
 * and at last undoes the scenario's own settings one by one. Each step runs only if the earlier ones
 * prevented nothing. A change that has helped with a longer timeout then meets faults that outlast it.
 */
export async function findRemedies(
  runner: Runner,
  base: Arm,
  target: Target,
  { remedies, untried }: Remedies,
): Promise<void> {
  const { scenario } = base.twin;
  const arms = new Map<Remedy, Arm>();
  const attempt: Attempt = async (changes) => {
    const tried = await tryChanges(runner, base, target, changes);
    if (tried !== null) arms.set(tried.remedy, tried.arm);
    return tried?.remedy ?? null;
  };
  const oversized = new Set<ScenarioChange>();
  const alone = new Map<ScenarioChange, Remedy | null>();
  const isPrevented = (): boolean => remedies.some(({ effect }) => effect === "prevents");
  const tryEach = async (changes: readonly ScenarioChange[]): Promise<void> => {
    for (const change of changes.filter((one) => !alone.has(one))) {
      if (change.strengthens && isPrevented()) continue;
      const changed = applyAll(scenario, [change], target);
      const reason = changed.applied.length > 0 && (await whyNoRoom(runner, base, changed));
      untried.push(...(reason ? [{ settings: changed.settings, reason }] : changed.untried));
      if (reason) oversized.add(change);
      const remedy = await attempt([change]);
      alone.set(change, remedy);
      if (remedy !== null)
        addBetter(remedies, remedy, change.strengthens && alone.get(change.strengthens));
    }
  };
  const waiting = target.steps.length > 0 ? [await findWaiting(runner, base, target.steps)] : [];
  await tryEach([...waiting, ...changesNamed(target.declared)]);
  const isHalved = remedies.some((one) => isHelpful(one) && 2 * one.harm.after <= one.harm.before);
  const general = isHalved ? [] : generalRemedies(target.harm);
  await tryEach(changesNamed(general));
  for (const [change, own] of alone) {
    if (remedies.some(preventsBySettings) || own === null || !tradesForFailedSends(own)) continue;
    // The runner remembers its twins, so a producer that is patient already costs nothing.
    const remedy = await attempt([...new Set([change, ...PATIENT_PRODUCER])]);
    if (remedy !== null && isHelpful(remedy)) remedies.push(remedy);
  }
  const parts = withoutOpposites(
    [...waiting, ...changesNamed([...target.declared, ...general])].filter(
      (change) => alone.has(change) && !oversized.has(change),
    ),
    alone,
  );
  if (!isPrevented()) await combine(attempt, applyAll(scenario, parts, target).applied, remedies);
  if (!isPrevented()) await tryEach(resetsOf(scenario));
  for (const [i, remedy] of remedies.entries()) {
    if (remedy.longerFaults === undefined) continue;
    const arm = arms.get(remedy) as Arm;
    const times = timesToOutlast(scenario, arm.twin.scenario);
    const longerFaults = await tryLongerFaults(runner, arm, target.harm, times, remedy);
    remedies[i] = { ...remedy, longerFaults };
  }
}

/** Of two values of a setting that both help, only one is worth recommending. */
function addBetter(remedies: Remedy[], remedy: Remedy, milder?: Remedy | null): void {
  if (!milder || !isHelpful(milder)) remedies.push(remedy);
  else if (isHelpful(remedy) && remedy.harm.after < milder.harm.least)
    remedies[remedies.indexOf(milder)] = remedy;
}

function preventsBySettings({ effect, settings }: Remedy): boolean {
  const needsServers = settings.some(({ setting }) =>
    /^(brokers|zookeeper|controllers|kafka)$/.test(setting),
  );
  return effect === "prevents" && !needsServers;
}

/** Of the changes that begin with the same setting, keeps the one that left the least harm by itself. */
function withoutOpposites(
  changes: readonly ScenarioChange[],
  alone: ReadonlyMap<ScenarioChange, Remedy | null>,
): ScenarioChange[] {
  const tried = changes.flatMap((change) => {
    const { settings: [first] = [], harm } = alone.get(change) ?? {};
    return first && harm
      ? { change, key: `${first.owner} ${first.setting}`, left: harm.after }
      : [];
  });
  const ranked = tried.toSorted((a, b) => a.left - b.left);
  const beaten = tried.filter((one) => ranked.find(({ key }) => key === one.key) !== one);
  return changes.filter((change) => !beaten.some((one) => one.change === change));
}

/** True if a change lessens the harm, and is held back only by sends that fail during the faults. */
function tradesForFailedSends({ harm, lostWork, prices }: Remedy): boolean {
  return (
    harm.after < harm.before &&
    lostWork.length > 0 &&
    lostWork.every(({ hasFaults }) => hasFaults) &&
    prices.some(({ measure }) => measure === "failedSends")
  );
}

/** In JSON, ZooKeeper's settings belong to the cluster, under the paths that `--set` takes. */
export function remediesInJson({ remedies, untried }: Remedies): Remedies {
  const inCluster = (one: Setting): Setting =>
    one.owner === "zookeeper"
      ? { ...one, owner: "cluster", setting: `cluster.zookeeperConfig.${one.setting}` }
      : one;
  return {
    remedies: remedies.map((one) => ({ ...one, settings: one.settings.map(inCluster) })),
    untried: untried.map((one) => ({ ...one, settings: one.settings.map(inCluster) })),
  };
}

type Attempt = (changes: readonly ScenarioChange[]) => Promise<Remedy | null>;

interface Applied extends ChangedScenario, Pick<Remedies, "untried"> {
  readonly applied: readonly ScenarioChange[];
}

/** Applies in order the changes that the scenario needs and can have. */
function applyAll(original: Scenario, changes: readonly ScenarioChange[], target: Target): Applied {
  const known = contradictions(original).map(({ message }) => message);
  const applied: ScenarioChange[] = [];
  const untried: Remedies["untried"] = [];
  const settings: Setting[] = [];
  let scenario = original;
  const apply = (change: ScenarioChange): void => {
    const changed = change.apply(scenario);
    if (changed.settings.length === 0) return;
    const reason =
      changed.obstacle ??
      (changed.settings.some(({ setting }) => setting === "kafka")
        ? target.whyBoundToRelease
        : undefined) ??
      contradictions(changed.scenario).find(({ message }) => !known.includes(message))?.message;
    if (reason !== undefined) {
      untried.push({ settings: lastValues(changed.settings), reason });
      return;
    }
    scenario = changed.scenario;
    settings.push(...changed.settings);
    applied.push(change);
  };
  for (const change of changes) if (!change.movesFaults) apply(change);
  scenario = withSameExposure(scenario, original, target);
  for (const change of changes) if (change.movesFaults) apply(change);
  return { scenario, settings: lastValues(settings), applied, untried };
}

function lastValues(settings: readonly Setting[]): Setting[] {
  const keyOf = ({ owner, setting, only }: Setting): string => `${owner} ${setting} ${only}`;
  // A value moves to the end when it is replaced, because it also replaces those of single clients.
  return settings.filter(
    (entry, i) =>
      !settings
        .slice(i + 1)
        .map(keyOf)
        .includes(keyOf(entry)),
  );
}

export function isHelpful({ effect }: Pick<Remedy, "effect">): boolean {
  return effect === "prevents" || effect === "reduces";
}

/** True if a change lessens the harm, but costs work under the faults, or records. */
export function isTradeOff({ objection, harm }: RemedyComparison): boolean {
  return (objection === "less-work" || objection === "loses-records") && isVisiblyLess(harm);
}

/** Adds the smallest combination that does as well as all changes together, unless one alone does. */
async function combine(
  attempt: Attempt,
  changes: readonly ScenarioChange[],
  found: Remedy[],
): Promise<void> {
  if (changes.length < 2) return;
  const together = await attempt(changes);
  if (together === null) return;
  let [best, kept] = [together, changes];
  const position = found.push(best) - 1;
  // One change may spoil the others, as a minimum ISR above the number of replicas does.
  for (const change of together.lostWork.length > 0 ? changes : []) {
    const rest = changes.filter((other) => other !== change);
    const remedy = await attempt(rest);
    if (remedy === null || !isHelpful(remedy)) continue;
    if (!isHelpful(best) || remedy.harm.after < best.harm.after) [best, kept] = [remedy, rest];
    if (best.effect === "prevents") break;
  }
  if (!isHelpful(best)) return;
  // What is left of a harm varies with the timing, so ranges that overlap show no difference.
  const isAsGood = (remedy: Remedy): boolean =>
    isHelpful(remedy) && remedy.harm[best.harm.after > 0 ? "least" : "after"] <= best.harm.after;
  if (found.slice(0, position).some(isAsGood)) {
    found.pop();
    return;
  }
  found[position] = best;
  for (const change of kept.toReversed()) {
    const rest = kept.filter((other) => other !== change);
    const remedy = rest.length > 1 ? await attempt(rest) : null;
    if (remedy === null || !isAsGood(remedy)) continue;
    kept = rest;
    found[position] = remedy;
  }
}

/** Says that the existing data no longer fits on a disk, which only a rerun can show. Null if it fits. */
async function whyNoRoom(
  runner: Runner,
  base: Arm,
  { scenario }: ChangedScenario,
): Promise<string | null> {
  if (!hasDiskLimit(scenario, "size")) return null;
  const [first] = await runTimings(runner, { ...base, twin: { ...base.twin, scenario } }, 1);
  const disk = first?.outcome.disks?.find(({ bytes, size }) => bytes > size);
  if (disk === undefined) return null;
  return `${diskName(disk)} is too small for it, and would start with ${formatSize(disk.bytes)} of ${formatSize(disk.size)}`;
}

/** Returns null if the scenario has these settings already, or cannot have them. */
async function tryChanges(
  runner: Runner,
  base: Arm,
  target: Target,
  changes: readonly ScenarioChange[],
): Promise<{ readonly remedy: Remedy; readonly arm: Arm } | null> {
  const changed = applyAll(base.twin.scenario, changes, target);
  const { scenario, settings, applied } = changed;
  if (applied.length === 0 || (await whyNoRoom(runner, base, changed)) !== null) return null;
  const arm = { ...base, twin: { ...base.twin, scenario } };
  const mayMove = applied.some(({ movesHarm }) => movesHarm);
  const measuring = mayMove ? withOutageAtAnyTime(runner, target.harm) : runner;
  const compared = await compareRemedy(measuring, base, arm, target.harm);
  const isAdvised = isHelpful(compared) || isTradeOff(compared);
  const [by] = isAdvised ? timesToOutlast(base.twin.scenario, scenario) : [];
  const remedy = {
    settings,
    ...compared,
    risks: applied.flatMap(({ risk }) => risk ?? []),
    ...(by !== undefined && { longerFaults: { by, count: null, isHarmBack: false } }),
  };
  return { remedy, arm };
}
