/** Finds out which settings prevent a trial's harm, and what each of them costs in that trial. */
import {
  type Arm,
  type Count,
  compareArms,
  type Runner,
  runTimings,
} from "../../campaign/twins/counts.ts";
import type { TwinResult } from "../../campaign/twins/twin-job.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { contradictions } from "../../scenario/validation/contradictions.ts";
import type { Sought } from "../../trial/failure/sought.ts";
import type { Outcome } from "../../trial/outcome/outcome.ts";
import { MEASURES, NOTABLE } from "./impact.ts";
import {
  type ChangedScenario,
  remediesFor,
  resetsOf,
  type ScenarioChange,
  type Setting,
} from "./remedies.ts";

const PRICES = {
  ...MEASURES,
  latency: (outcome: Outcome): number => outcome.latency.p50,
};

/** With fewer, as in a shrunk trial, the median latency is that of the sends that met the fault. */
const FEWEST_SENDS = 20;

/** A measure that was worse in every timing with the change than in any without it, with both medians. */
export interface Price {
  readonly measure: keyof typeof PRICES;
  readonly before: number;
  readonly after: number;
}

export interface Remedy {
  readonly settings: readonly Setting[];
  /** With `unclear`, the harm did not occur, but luck can explain that. */
  readonly effect: "prevents" | "reduces" | "fails" | "unclear";
  readonly with: Count;
  readonly without: Count;
  readonly prices: readonly Price[];
  /** The costs that this trial may not show. */
  readonly risks: readonly string[];
}

/** It is filled in as the experiment goes. */
export interface Remedies {
  readonly remedies: Remedy[];
  /** The changes that might help, but that this scenario cannot have. */
  readonly untried: { readonly settings: readonly Setting[]; readonly reason: string }[];
}

/**
 * Tries each change alone, then looks for a smallest combination, and at last undoes the scenario's own
 * settings one by one. Each step runs only if the earlier ones prevented nothing.
 */
export async function findRemedies(
  runner: Runner,
  base: Arm,
  harm: Sought,
  { remedies, untried }: Remedies,
): Promise<void> {
  const { scenario } = base.twin;
  const candidates = remediesFor(harm);
  const tryEach = async (changes: readonly ScenarioChange[]): Promise<void> => {
    for (const change of changes) {
      untried.push(...applyAll(scenario, [change]).untried);
      const remedy = await tryChanges(runner, base, [change]);
      if (remedy !== null) remedies.push(remedy);
    }
  };
  const isPrevented = (): boolean => remedies.some(({ effect }) => effect === "prevents");
  await tryEach(candidates);
  if (!isPrevented()) await combine(runner, base, applyAll(scenario, candidates).applied, remedies);
  if (!isPrevented()) await tryEach(resetsOf(scenario));
}

interface Applied extends ChangedScenario, Pick<Remedies, "untried"> {
  readonly applied: readonly ScenarioChange[];
}

/** Applies in order the changes that the scenario needs and can have. */
function applyAll(original: Scenario, changes: readonly ScenarioChange[]): Applied {
  const known = contradictions(original).map(({ message }) => message);
  const applied: ScenarioChange[] = [];
  const untried: Remedies["untried"] = [];
  const settings: Setting[] = [];
  let scenario = original;
  for (const change of changes) {
    const changed = change.apply(scenario);
    if (changed.settings.length === 0) continue;
    const reason =
      changed.obstacle ??
      contradictions(changed.scenario).find(({ message }) => !known.includes(message))?.message;
    if (reason !== undefined) {
      untried.push({ settings: lastValues(changed.settings), reason });
      continue;
    }
    scenario = changed.scenario;
    settings.push(...changed.settings);
    applied.push(change);
  }
  return { scenario, settings: lastValues(settings), applied, untried };
}

function lastValues(settings: readonly Setting[]): Setting[] {
  return [...new Map(settings.map((entry) => [`${entry.owner} ${entry.setting}`, entry])).values()];
}

async function combine(
  runner: Runner,
  base: Arm,
  changes: readonly ScenarioChange[],
  found: Remedy[],
): Promise<void> {
  if (changes.length < 2) return;
  let applied = changes;
  const together = await tryChanges(runner, base, applied);
  if (together === null) return;
  found.push(together);
  if (together.effect !== "prevents") return;
  for (const change of applied.toReversed()) {
    const rest = applied.filter((other) => other !== change);
    const remedy = await tryChanges(runner, base, rest);
    if (remedy?.effect !== "prevents") continue;
    applied = rest;
    found[found.length - 1] = remedy;
  }
}

/** Returns null if the scenario has these settings already, or cannot have them. */
async function tryChanges(
  runner: Runner,
  base: Arm,
  changes: readonly ScenarioChange[],
): Promise<Remedy | null> {
  const { scenario, settings, applied } = applyAll(base.twin.scenario, changes);
  if (applied.length === 0) return null;
  const arm = { ...base, twin: { ...base.twin, scenario } };
  const { more, fewer, differs } = await compareArms(runner, base, arm);
  const [ifRarer, otherwise] =
    fewer.harmed > 0 ? (["reduces", "fails"] as const) : (["prevents", "unclear"] as const);
  return {
    settings,
    effect: differs ? ifRarer : otherwise,
    with: fewer,
    without: more,
    prices: pricesOf(await runTimings(runner, base), await runTimings(runner, arm)),
    risks: applied.flatMap(({ risk }) => risk ?? []),
  };
}

function pricesOf(without: readonly TwinResult[], changed: readonly TwinResult[]): Price[] {
  const hasMedian = [...without, ...changed].every(
    ({ outcome }) => outcome.acknowledged >= FEWEST_SENDS,
  );
  return (Object.keys(PRICES) as Price["measure"][]).flatMap((measure) => {
    if (measure === "latency" && !hasMedian) return [];
    const sorted = (results: readonly TwinResult[]): number[] =>
      results.map(({ outcome }) => PRICES[measure](outcome)).sort((a, b) => a - b);
    const [old, fresh] = [sorted(without), sorted(changed)];
    const [before = 0, after = 0] = [old[old.length >> 1], fresh[fresh.length >> 1]];
    const isWorse =
      Math.min(...fresh) > Math.max(...old) && after - before >= before * NOTABLE.share;
    return isWorse ? [{ measure, before, after }] : [];
  });
}
