/**
 * Tests green results with the oracles of lab/oracles. It exits with 1 if there is any difference.
 *
 *     npm run bench -- oracles envelope               every cell; with --trials, a sample
 *     npm run bench -- oracles envelope --real --trials 100
 *     npm run bench -- oracles crash-points
 *     npm run bench -- oracles generated --trials 5000
 *     npm run bench -- oracles shrunk --trials 300
 *
 * One generated trial in ten is from the recount's busier scenarios, and the others are small. `--seed` selects
 * other trials, `--shard 1/2` runs a share of them, and `--keep FOLDER` saves the scenarios that differ.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import "../../../bin/v8-flags.js";
import { join } from "node:path";
import { parseArgs } from "node:util";
import fc from "fast-check";
import { realKafkaFor } from "../../../extensions/real-kafka/properties.ts";
import { realKafkaOverrides } from "../../../src/api/fast-check/implied-settings.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { missedInputs } from "../../../src/trial/judge/warnings.ts";
import { Trial } from "../../../src/trial/trial.ts";
import {
  type Cell,
  crashPointSeries,
  envelopeCells,
  outsideEnvelope,
  scenarioOf,
} from "../../oracles/envelope.ts";
import { type Examined, examine } from "../../oracles/examine.ts";
import { shrunkCounterexample, shrunkTrial } from "../../oracles/shrunk.ts";
import { SMALL_SCENARIOS } from "../../oracles/small-scenarios.ts";
import { type Generated, resolved, SCENARIOS } from "../../recount/scenarios.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    trials: { type: "string" },
    seed: { type: "string", default: "1" },
    shard: { type: "string", default: "1/1" },
    real: { type: "boolean", default: false },
    keep: { type: "string" },
  },
});
const seed = Number(values.seed);
const numRuns = Number(values.trials ?? 300);
const [shard = 1, shards = 1] = values.shard.split("/").map(Number);
const isOwn = (_: unknown, i: number): boolean => i % shards === shard - 1;
const counts = new Map<string, number>();

function count(name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}

function note(trial: Generated, { result, differences }: Examined): void {
  const { status, outcome, outside } = result;
  count("trials");
  count(status);
  if (outcome.lost > 0) count("with a loss");
  if (outcome.stuck !== undefined) count("with a stuck client");
  const unexplained = (outcome.stuck ?? []).filter(({ reason }) => reason === null);
  const lines = [
    ...differences,
    ...unexplained.map(({ client, error }) => `${client} is stuck without a cause (${error})`),
  ];
  if (lines.length === 0) return;
  count("differing");
  const waivers = [...new Set(outside.map(({ waiver }) => waiver))];
  console.log(`seed ${trial.seed}, ${status} [${waivers}]: ${lines.join("; ")}`);
  if (values.keep !== undefined) writeFileSync(join(values.keep, `${trial.seed}.yaml`), trial.text);
}

/** Returns false if the cell's fault never took effect. */
function runCell(cell: Cell, number: number): boolean {
  const trial = scenarioOf(cell, String(seed * 100_000 + number));
  const overrides = values.real && cell.kafka === "4.4" ? realKafkaOverrides({}) : [];
  const scenario = resolveScenario(
    parseScenarioFile(trial.text, "cell.yaml"),
    trial.seed,
    overrides,
  );
  const backend = values.real && realKafkaFor(cell.kafka);
  const run = new Trial({ scenario, seed: trial.seed, ...backend });
  const result = run.run();
  const { differences, exception } = outsideEnvelope(cell, result);
  note(trial, { result, differences });
  if (exception !== null) count(`in which ${exception}`);
  const hasMissed = missedInputs(run).length > 0;
  if (hasMissed) count("in which the fault or action found nothing to act on");
  return run.world.nodes.some(({ incarnation }) => incarnation > 1);
}

const PARTS: { readonly [name: string]: () => void } = {
  envelope() {
    const all = [...envelopeCells().entries()];
    const picks = fc.noBias(fc.nat(all.length - 1)).map((i) => all[i] as [number, Cell]);
    const cells = values.trials === undefined ? all : fc.sample(picks, { seed, numRuns });
    for (const [number, cell] of cells.filter(isOwn)) runCell(cell, number);
  },
  "crash-points"() {
    for (const [number, cellOf] of [...crashPointSeries().entries()].filter(isOwn))
      for (let nth = 1; runCell(cellOf(nth), number); nth++);
  },
  generated() {
    const both = fc.oneof({ arbitrary: SMALL_SCENARIOS, weight: 9 }, SCENARIOS);
    for (const trial of fc.sample(both, { seed, numRuns }).filter(isOwn))
      note(trial, examine({ scenario: resolved(trial), seed: trial.seed }));
  },
  /** One in ten is a property's counterexample, and the others come from the shrinker of `trial shrink`. */
  shrunk() {
    const cwd = mkdtempSync(join(tmpdir(), "oracles-"));
    const isRisky = ({ text }: Generated): boolean => /power-off|wipe-disk|"acks"/.test(text);
    for (let next = seed * 100_000 + shard, done = 0; done < numRuns / shards; next += shards) {
      const [small] = fc.sample(SMALL_SCENARIOS.filter(isRisky), { seed: next, numRuns: 1 });
      const options =
        done % 10 === 9 ? shrunkCounterexample(next, cwd) : shrunkTrial(small as Generated);
      if (options === null) continue;
      note(
        { seed: options.seed, text: JSON.stringify(options.scenario.scenario) },
        examine(options),
      );
      done++;
    }
    rmSync(cwd, { recursive: true });
  },
};

const part = PARTS[positionals[0] ?? ""];
if (part === undefined) throw new Error(`expected one of ${Object.keys(PARTS).join(", ")}`);
part();
console.log([...counts].map(([name, number]) => `${number} ${name}`).join(", "));
process.exitCode = counts.has("differing") ? 1 : 0;
