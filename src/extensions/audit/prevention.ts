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
import type { Outcome } from "../../trial/outcome/outcome.ts";
import type { Harm } from "../../trial/twins/harm.ts";
import { applyChanges, type Change } from "./changes.ts";
import type { Edit } from "./edits.ts";
import { MEASURES, NOTABLE } from "./impact.ts";
import { remediesFor, resetsOf } from "./remedies.ts";
import type { System } from "./system.ts";

const PRICES = {
  ...MEASURES,
  latency: (outcome: Outcome): number => outcome.latency.p50,
};

/** A measure that was worse in every timing with the change than in any without it, with both medians. */
export interface Price {
  readonly measure: keyof typeof PRICES;
  readonly before: number;
  readonly after: number;
}

export interface Remedy {
  readonly settings: readonly Pick<Edit, "owner" | "setting" | "value">[];
  /** With `unclear`, the harm did not occur, but luck can explain that. */
  readonly effect: "prevents" | "reduces" | "fails" | "unclear";
  readonly with: Count;
  readonly without: Count;
  readonly prices: readonly Price[];
  /** The costs that this trial may not show. */
  readonly risks: readonly string[];
}

/**
 * Tries each change alone, then looks for a smallest combination, and at last undoes the scenario's own
 * settings one by one. Each step runs only if the earlier ones prevented nothing.
 */
export async function findRemedies(
  runner: Runner,
  base: Arm,
  harm: Harm,
  found: Remedy[],
): Promise<void> {
  const { scenario } = base.twin;
  const candidates = remediesFor(harm, scenario);
  const system = systemOf(scenario);
  const tryEach = async (changes: readonly Change[]): Promise<void> => {
    for (const change of changes) {
      const remedy = await tryChanges(runner, base, [change]);
      if (remedy !== null) found.push(remedy);
    }
  };
  const isPrevented = (): boolean => found.some(({ effect }) => effect === "prevents");
  await tryEach(candidates);
  if (!isPrevented()) await combine(runner, base, applyChanges(system, candidates).applied, found);
  if (!isPrevented()) await tryEach(resetsOf(system, scenario));
}

async function combine(
  runner: Runner,
  base: Arm,
  changes: readonly Change[],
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
  changes: readonly Change[],
): Promise<Remedy | null> {
  const { system, edits, applied } = applyChanges(systemOf(base.twin.scenario), changes);
  const scenario = withSystem(base.twin.scenario, system);
  if (edits.length === 0 || contradictions(scenario).length > 0) return null;
  const arm = { ...base, twin: { ...base.twin, scenario } };
  const { more, fewer, differs } = await compareArms(runner, base, arm);
  const [ifRarer, otherwise] =
    fewer.harmed > 0 ? (["reduces", "fails"] as const) : (["prevents", "unclear"] as const);
  const settings = new Map(
    edits.map(({ owner, setting, value }) => [`${owner} ${setting}`, { owner, setting, value }]),
  );
  return {
    settings: [...settings.values()],
    effect: differs ? ifRarer : otherwise,
    with: fewer,
    without: more,
    prices: pricesOf(await runTimings(runner, base), await runTimings(runner, arm)),
    risks: applied.flatMap(({ risk }) => risk ?? []),
  };
}

function pricesOf(without: readonly TwinResult[], changed: readonly TwinResult[]): Price[] {
  return (Object.keys(PRICES) as Price["measure"][]).flatMap((measure) => {
    const sorted = (results: readonly TwinResult[]): number[] =>
      results.map(({ outcome }) => PRICES[measure](outcome)).sort((a, b) => a - b);
    const [old, fresh] = [sorted(without), sorted(changed)];
    const [before = 0, after = 0] = [old[old.length >> 1], fresh[fresh.length >> 1]];
    const isWorse =
      Math.min(...fresh) > Math.max(...old) && after - before >= before * NOTABLE.share;
    return isWorse ? [{ measure, before, after }] : [];
  });
}

/** The scenario as a system without files or zones, which is enough for changes to settings. */
function systemOf({ cluster, topics, producers, consumers, timeouts }: Scenario): System {
  const unwritten = { origins: [], file: undefined };
  return {
    ...{ origins: [], nodeFiles: [], assumptions: [], guesses: [], notes: [], deployment: {} },
    ...{ isRackAware: false, isPerBroker: false, zones: [""], timeouts },
    brokers: Array.from({ length: cluster.brokers }, () => ({ zone: "", isController: false })),
    quorum: {
      kind: cluster.controllers ? "controllers" : "zookeeper",
      size: cluster.controllers || cluster.zookeeper,
      isCombined: false,
    },
    config: cluster.config,
    zookeeperConfig: cluster.zookeeperConfig,
    topics: topics.map((topic) => ({
      ...topic,
      replicationFactor: topic.replicas?.[0]?.length ?? topic.replicationFactor,
      origins: [{ key: "topics.replicationFactor", value: "" }],
      assignment: null,
    })),
    producers: producers.map((fields) => ({ ...unwritten, fields })),
    consumers: consumers.map((fields) => ({ ...unwritten, fields })),
  };
}

function withSystem(scenario: Scenario, system: System): Scenario {
  return {
    ...scenario,
    cluster: { ...scenario.cluster, config: system.config },
    topics: scenario.topics.map((topic, i) => {
      const { config, replicationFactor } = system.topics[i] ?? topic;
      const brokers = system.brokers.map((_, index) => index + 1);
      const replicas = topic.replicas?.map((own) =>
        [...new Set([...own, ...brokers])].slice(0, Math.max(own.length, replicationFactor)),
      );
      const isWidened =
        replicas !== undefined && replicationFactor > (topic.replicas?.[0]?.length ?? 0);
      return { ...topic, config, replicationFactor, ...(isWidened && { replicas }) };
    }),
    producers: system.producers.map(({ fields }) => fields),
    consumers: system.consumers.map(({ fields }) => fields),
  };
}
