/** Runs a trial, and compares its result with the recount and its reasons with the trace. */

import { covered } from "../../src/observe/spans.ts";
import { APPLICATION } from "../../src/scenario/clients/streams.ts";
import type { ResolvedScenario, Scenario } from "../../src/scenario/scenario.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import { Trial } from "../../src/trial/trial.ts";
import type { Client, RecountInput, Removal } from "./facts.ts";
import { falseReasons } from "./reasons.ts";
import { type Figures, recount } from "./recount.ts";
import { Trace } from "./trace.ts";

export interface Comparison {
  readonly result: TrialResult;
  /** Each is a bug in the product or in the recount. */
  readonly differences: readonly string[];
  /** How many figures were compared, and how many of them the history decides exactly. */
  readonly figures: number;
  readonly exact: number;
}

/** Shares are rounded on their way to a time. */
const ROUNDING = 1;

export function compareWithRecount(scenario: ResolvedScenario, seed: string): Comparison {
  const trial = new Trial({ scenario, seed });
  const trace = new Trace(trial);
  const result = trial.run();
  const { figures, broken } = recount(inputOf(result, trace, trial));
  const reported = Object.entries(figuresOf(result));
  const differences = reported.flatMap(([name, value]) => {
    const { min = Number.NaN, max = min } = figures[name] ?? {};
    const slack = name.endsWith("unavailable") ? ROUNDING : 0;
    if (value >= min - slack && value <= max + slack) return [];
    return `${name} is ${value}, but the recount gives ${min === max ? min : `${min} to ${max}`}`;
  });
  const held = broken.filter((check) => result.findings[check] === undefined);
  differences.push(...held.map((check) => `${check} held, but the history contradicts it`));
  differences.push(...falseReasons(result, trace));
  const exact = reported.filter(([name]) => figures[name]?.min === figures[name]?.max).length;
  return { result, differences, figures: reported.length, exact };
}

function figuresOf({ outcome, groups = [], phases }: TrialResult): Figures<number> {
  const { acknowledged, deleted, duplicated, outOfOrder, reprocessed } = outcome;
  // The history has no existing data.
  const ofLoad = (figure: "lost" | "unreadable" | "skipped"): number =>
    outcome[figure] - (outcome.volumes?.[figure]?.existing?.records ?? 0);
  const [lost, unreadable, skipped] = [ofLoad("lost"), ofLoad("unreadable"), ofLoad("skipped")];
  const { from = 0, to = 0 } = phases.find(({ name }) => name === "chaos") ?? {};
  const figures: { [name: string]: number } = {
    acknowledged,
    missing: lost + unreadable + deleted,
    lost,
    duplicated,
    outOfOrder,
    skipped,
    reprocessed,
    refused: outcome.refused,
    indeterminate: outcome.indeterminate,
    lag: outcome.lag?.records ?? 0,
  };
  for (const of of ["writes", "reads"] as const) {
    const outages = outcome.outages.filter((outage) => outage.of === of);
    figures[`${of}: longest outage`] = Math.max(
      0,
      ...outages.map((outage) => outage.to - outage.from),
    );
    // The downtime of reads also counts partitions without a leader, which no client sees.
    figures[`${of}: time without`] =
      of === "writes"
        ? (outcome.downtime?.writes ?? 0)
        : Math.min(covered(outages), outcome.downtime?.reads ?? 0);
    figures[`${of}: unavailable`] = Math.round((1 - (outcome.available[of] ?? 1)) * (to - from));
  }
  for (const account of groups) {
    for (const name of ["processed", "again", "skipped"] as const)
      figures[`${account.group}: ${name}`] = account[name];
  }
  return figures;
}

function inputOf(result: TrialResult, trace: Trace, trial: Trial): RecountInput {
  const { scenario, history, phases, virtualMicros: end } = result;
  const phase = (wanted: string) => phases.find(({ name }) => name === wanted);
  const consumers = consumersOf(scenario);
  const streams = streamsOf(scenario);
  const removals = new Map<string, Removal>();
  const { Convergence = 0, EverybodyGoesOn = 0 } = result.findings;
  return {
    history,
    clientOf: (process) => clientOf(process, consumers, streams),
    members: [...consumers, ...streams].filter(({ group }) => group !== undefined),
    stopped: (client) => trace.stopped(client),
    removal: (partition) =>
      removals.get(partition) ??
      (removals.set(partition, trace.removal(partition)).get(partition) as Removal),
    isStuck:
      Convergence + EverybodyGoesOn > 0 ||
      result.verdict === "unknown" ||
      trace.hasOpenTransaction ||
      history.some((op) => op.final === true && op.type === "fail"),
    load: phase("chaos") ?? { from: 0, to: end },
    finalReads: { from: phase("final reads")?.from ?? end, to: end },
    joining: trial.facts.patience.joining,
    initializations: trial.recorder.initializations,
  };
}

/** The ranges of process numbers are those of src/trial/assemble and src/trial/own-parts.ts. */
function clientOf(
  process: number,
  consumers: readonly Client[],
  streams: readonly Client[],
): Client | null {
  const place = (first: number, each: number): number => Math.floor((process - first) / each);
  if (process >= 40_000_000) return { name: `s${place(40_000_000, 1_000_000) + 1}` };
  if (process >= 20_000_000) return null;
  if (process >= 1_000_000) return { name: `p${place(1_000_000, 100_000) + 1}` };
  if (process >= 900_000) return null;
  if (process >= 700_000) return streams[place(700_000, 1_000)] ?? null;
  if (process >= 500_000) return { name: `t${place(500_000, 1_000) + 1}` };
  return consumers[place(1, 1_000)] ?? null;
}

function consumersOf({ consumers, topics: all }: Scenario): Client[] {
  const usual = all.map(({ name }) => name).filter((name) => !name.endsWith("-changelog"));
  return consumers
    .flatMap((entry) => Array.from({ length: entry.count }, () => entry))
    .map(({ group, topics = usual }, i) => ({
      name: `c${i + 1}`,
      ...(group === undefined ? {} : { group, topics }),
    }));
}

function streamsOf({ streams }: Scenario): Client[] {
  if (streams === undefined) return [];
  const usesTransactions = streams.config["processing.guarantee"] === "exactly_once_v2";
  return Array.from({ length: streams.count }, (_, i) => {
    return { name: `s${i + 1}`, group: APPLICATION, topics: [streams.from], usesTransactions };
  });
}
