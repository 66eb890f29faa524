/**
 * Runs an audit as two campaigns over the same seeds: first every incident, and then the incidents that
 * did harm again with other settings.
 */

import { Campaign } from "../campaign/campaign.ts";
import { parseSource, type ScenarioSource } from "../campaign/library.ts";
import type { SeedRange } from "../campaign/seeds.ts";
import { type Alternative, namedRunner, SweepSchedule } from "../campaign/sweep.ts";
import type { BatchRunner, TrialSummary } from "../campaign/task.ts";
import type { Override } from "../scenario/overrides.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { ScenarioError } from "../scenario/scenario-error.ts";
import { type Impact, impactOf, improvements, isBetter } from "./impact.ts";
import type { Incident } from "./incidents.ts";
import { remediesFor } from "./remedies.ts";
import type { System } from "./system.ts";

export interface AuditOptions {
  readonly system: System;
  /** `source` is null for an incident that cannot happen. */
  readonly incidents: readonly (Incident & { readonly source: ScenarioSource | null })[];
  readonly range: SeedRange;
  readonly runner: BatchRunner;
  readonly onTrial: (trial: TrialSummary) => void;
  readonly now: () => number;
}

export interface Remedy {
  readonly settings: readonly Override[];
  readonly impact: Impact;
}

export interface AuditedIncident extends Incident {
  readonly source: ScenarioSource | null;
  /** Null if the incident cannot happen. */
  readonly impact: Impact | null;
  /** The settings that helped. */
  readonly remedies: readonly Remedy[];
  /** The settings that were run and did not help. */
  readonly tried: readonly Remedy[];
}

export async function runAudit(options: AuditOptions): Promise<AuditedIncident[]> {
  const { system, incidents } = options;
  const plain = incidents.flatMap(({ name, source }) =>
    source ? alternativeOf(name, source, []) : [],
  );
  const impacts = await impactsOf(plain, options);
  const others = plain.flatMap(({ name, source }) =>
    remediesFor(system, impacts.get(name) as Impact)
      .filter((settings) => isValid(source, settings))
      .map((settings) => alternativeOf(name, source, settings)),
  );
  const changed = await impactsOf(others, options);
  return incidents.map((incident) => {
    const impact = impacts.get(incident.name) ?? null;
    const all = others
      .filter(({ scenario }) => scenario === incident.name)
      .map(({ name, settings }) => ({ settings, impact: changed.get(name) as Impact }));
    const helping = all.filter((one) => impact !== null && isBetter(impact, one.impact));
    const remedies = helping.filter((one) => !helping.some((other) => makesRedundant(other, one)));
    return { ...incident, impact, remedies, tried: all.filter((one) => !helping.includes(one)) };
  });
}

/** True if `small` achieves as much as `large` with only some of its settings. */
function makesRedundant(small: Remedy, large: Remedy): boolean {
  const isPart = small.settings.every(({ key }) => large.settings.some((one) => one.key === key));
  const isSmaller = isPart && small.settings.length < large.settings.length;
  return isSmaller && improvements(small.impact, large.impact).length === 0;
}

function alternativeOf(
  scenario: string,
  source: ScenarioSource,
  settings: readonly Override[],
): Alternative {
  const name = [scenario, ...settings.map(({ key, value }) => `${key}=${value}`)].join(" ");
  return { name, scenario, source, settings, overrides: settings, weight: 1, knownSeeds: [] };
}

/** A remedy may contradict the user's other settings, as idempotence does with `retries=0`. */
function isValid(source: ScenarioSource, settings: readonly Override[]): boolean {
  try {
    resolveScenario(parseSource(source), "1", settings);
    return true;
  } catch (error) {
    if (error instanceof ScenarioError) return false;
    throw error;
  }
}

async function impactsOf(
  alternatives: readonly Alternative[],
  { range, runner, onTrial, now }: AuditOptions,
): Promise<Map<string, Impact>> {
  if (alternatives.length === 0) return new Map();
  const trials: TrialSummary[] = [];
  await new Campaign({
    scenarios: alternatives,
    schedule: new SweepSchedule(alternatives, range, null),
    runner: namedRunner(runner, alternatives),
    budgetMs: null,
    bail: null,
    onTrial(trial) {
      trials.push(trial);
      onTrial(trial);
    },
    now,
  }).run();
  const of = (name: string) => impactOf(trials.filter(({ scenario }) => scenario === name));
  return new Map(alternatives.map(({ name }) => [name, of(name)]));
}
