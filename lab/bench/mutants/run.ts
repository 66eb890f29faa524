/**
 * Tests the swarm, the grid and the checks with mutants of the model that Stryker chose. Each seed first runs
 * without a mutant, and then with those that it reaches and that are still alive. A mutant ends in one of these ways:
 *
 * - caught: a check or an assertion failed.
 * - crashed: the model threw another error, or the trial became inconclusive.
 * - spinning: a trial needed many times its usual events, and no check had objected by then.
 * - excluded: its code runs only while its module loads, as that of a constant does. The model is loaded once,
 *   without mutants, so this one was never active. Leave it out of every share.
 * - unreached: no seed runs the changed code.
 * - unchanged: it runs, but every trial has its usual fingerprint.
 * - survived: trials differ, and no check objects.
 *
 * Read the spinning ones and the last three to tell the harmless from the missed.
 * Most mutants change few trials, so those run
 * together, and their group is halved whenever it changes the fingerprint. Only a mutant that ran alone is
 * counted as caught.
 *
 * Run `npm run bench -- mutants`. `--mutants`, `--seeds` and `--from` set the size and the first seed, and
 * `--cells` the number of cells that follow for each control plane.
 * `--sample` draws other mutants. `--only` takes names from an earlier run, separated by commas.
 */
import "../../../bin/v8-flags.js";
import { parseArgs } from "node:util";
import { releaseOfScenario } from "../../../src/scenario/cluster/kafka-release.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import { instrumentedModel } from "../coverage/instrumented-model.ts";
import { firstCells } from "../overlaps/first-cells.ts";
import { cpuSecondsOf } from "../real/process-tree.ts";
import { drawSample, type SampledMutant } from "./sample.ts";
import { Switches, withOwnSwitches } from "./switches.ts";

const OUTCOMES = [
  "caught",
  "crashed",
  "spinning",
  "excluded",
  "unreached",
  "unchanged",
  "survived",
] as const;
type Outcome = (typeof OUTCOMES)[number];

/** A mutant that runs this much more often than the original is taken to loop forever. */
const MOST_HITS = { times: 1000, plus: 1_000_000 };
/** A stalled cluster uses up its time to converge, which takes events too. */
const MOST_EVENTS = { times: 5, plus: 400_000 };
/** A check may object in a later seed, but each of these trials is expensive. */
const MOST_SPINS = 4;
/** A group grows until this many of its members are expected to change the trial. */
const EXPECTED_CHANGES = 0.6;

interface Tested extends SampledMutant {
  reached: number;
  differing: number;
  spins: number;
  outcome?: Outcome;
}

interface Baseline {
  readonly run: (limits?: { readonly maxEvents: number }) => TrialResult;
  readonly result: TrialResult;
  readonly hits: Float64Array;
}

const { values } = parseArgs({
  options: {
    mutants: { type: "string", default: "150" },
    seeds: { type: "string", default: "60" },
    cells: { type: "string", default: "120" },
    from: { type: "string", default: "1" },
    sample: { type: "string", default: "1" },
    only: { type: "string" },
    scenario: { type: "string", default: "scenarios/swarm.yaml" },
  },
});

const sample = await drawSample(Number(values.mutants), values.sample, values.only?.split(","));
const mutants = sample.mutants.map(
  (one): Tested => ({ ...one, reached: 0, differing: 0, spins: 0 }),
);
const switches = new Switches(sample.switches);
const runSeed = await instrumentedModel((source, path) =>
  withOwnSwitches(sample.sources.get(path) ?? source),
);
const hitsWhileLoading = switches.hits;

function settle(mutant: Tested, outcome: Outcome, detail: string): void {
  mutant.outcome = outcome;
  console.log(`${outcome.padEnd(10)} ${mutant.name} ${mutant.text}  (${detail})`);
}

function runWith(
  group: readonly Tested[],
  { run, result, hits }: Baseline,
): readonly [Outcome, string] {
  const limitOf = (id: number): number => (hits[id] ?? 0) * MOST_HITS.times + MOST_HITS.plus;
  switches.select(new Map(group.map(({ id }) => [id, limitOf(id)])));
  const maxEvents = result.events * MOST_EVENTS.times + MOST_EVENTS.plus;
  try {
    const { violations, fingerprint, why, events, overlap } = run({ maxEvents });
    if (violations[0] !== undefined) return ["caught", violations[0].check];
    if (fingerprint === result.fingerprint) return ["unchanged", ""];
    if (events >= maxEvents) return ["spinning", `${events} events instead of ${result.events}`];
    // A mutant that only makes a cell miss its overlap has not been noticed.
    if (overlap?.reached === false) return ["survived", ""];
    return why === null || result.why !== null ? ["survived", ""] : ["crashed", why];
  } catch (error) {
    return ["crashed", String(error)];
  }
}

/** Returns true if the group changes the trial. `mustChange` saves a run whose result is known. */
function test(group: readonly Tested[], baseline: Baseline, mustChange = false): boolean {
  const [mutant] = group;
  if (mutant !== undefined && group.length === 1) {
    const [outcome, detail] = runWith(group, baseline);
    if (outcome === "unchanged") return false;
    if (outcome === "spinning") mutant.spins++;
    const goesOn = outcome === "survived" || (outcome === "spinning" && mutant.spins < MOST_SPINS);
    if (goesOn) mutant.differing++;
    else
      settle(
        mutant,
        outcome,
        `${detail.split("\n")[0]}, seed ${baseline.result.seed} on ${releaseOfScenario(baseline.result.scenario).name}`,
      );
    return true;
  }
  if (!mustChange && runWith(group, baseline)[0] === "unchanged") return false;
  const half = Math.floor(group.length / 2);
  const hasChanged = test(group.slice(0, half), baseline);
  test(group.slice(half), baseline, !hasChanged);
  return true;
}

function groupsOf(reached: readonly Tested[]): Tested[][] {
  const chanceOf = (one: Tested): number => (one.differing + 0.2) / (one.reached + 0.4);
  const groups: Tested[][] = [];
  let expected = Number.POSITIVE_INFINITY;
  for (const mutant of reached.toSorted((a, b) => chanceOf(a) - chanceOf(b))) {
    expected += chanceOf(mutant);
    if (expected > EXPECTED_CHANGES) {
      groups.push([]);
      expected = chanceOf(mutant);
    }
    groups.at(-1)?.push(mutant);
  }
  return groups;
}

const alive = (): Tested[] => mutants.filter(({ outcome }) => outcome === undefined);

const seeds = Array.from({ length: Number(values.seeds) }, (_, i) => ({
  path: values.scenario,
  seed: String(Number(values.from) + i),
  overrides: [],
}));
const cells = ["kraft", "zookeeper"].flatMap((mode) => {
  const overrides = [{ key: "mode", value: mode }];
  return firstCells(Number(values.cells), overrides).map((seed) => ({
    path: "scenarios/overlaps.yaml",
    seed,
    overrides,
  }));
});

for (const { path, seed, overrides } of [...seeds, ...cells]) {
  if (alive().length === 0) break;
  const run: Baseline["run"] = (limits) => runSeed(path, seed, limits, overrides);
  switches.select(new Map());
  const baseline = { run, result: run(), hits: switches.hits };
  if (baseline.result.verdict === "violated") {
    console.log(`seed ${seed} is left out, because it fails without a mutant`);
    process.exitCode = 1;
    continue;
  }
  const reached = alive().filter(({ id }) => baseline.hits[id] !== 0);
  for (const group of groupsOf(reached)) test(group, baseline);
  for (const mutant of reached) mutant.reached++;
  console.error(`seed ${seed}: ${alive().length} mutants are alive`);
}
for (const mutant of alive()) {
  const { reached, differing } = mutant;
  const idle = hitsWhileLoading[mutant.id] === 0 ? "unreached" : "excluded";
  const outcome = reached === 0 ? idle : differing === 0 ? "unchanged" : "survived";
  settle(
    mutant,
    mutant.spins > 0 ? "spinning" : outcome,
    `${differing} of ${reached} trials differ`,
  );
}
const countOf = (name: Outcome): number => mutants.filter(({ outcome }) => outcome === name).length;
const counts = OUTCOMES.map((name) => `${countOf(name)} ${name}`);
console.log(`${mutants.length} of ${sample.population} mutants: ${counts.join(", ")}`);
console.log(`${Math.round(cpuSecondsOf(process.pid))} CPU seconds`);
