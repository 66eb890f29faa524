/**
 * Measures how well properties judge the proposals in examples/variants, and what a variant costs.
 *
 *     npm run bench -- variants [PROPOSAL | safe | unsafe | cost]... [--runs N] [--seeds 1,2] [--verbose]
 *
 * A proposal runs under the README's generators, without shrinking. An unsafe one gets 300 runs for each of
 * five seeds, and four must refute it. A safe one must hold for 1,000 runs of one seed. The counts include the
 * runs before its first difference. `cost` runs 40 generated trials with and without a variant that only
 * calls Kafka's rules, in alternating order, after a warm-up. The exit code is 1 if a target is missed.
 */
import "../../../bin/v8-flags.js";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import fc from "fast-check";
import { faultPlans, settings, trialProperty } from "../../../src/api/fast-check/index.ts";
import { defineVariant, runTrial, type TrialResult } from "../../../src/api/index.ts";
import { DECISION_NAMES } from "../../../src/model/variants/custom/adapters.ts";
import { hasDiffered } from "../../../src/trial/variant/report.ts";

const FOLDER = "./examples/variants";
const GENERATORS = {
  settings: settings({ acks: "all", "min.insync.replicas": 2 }),
  faults: faultPlans({ mixed: true }),
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { runs: { type: "string" }, seeds: { type: "string" }, verbose: { type: "boolean" } },
});
const seeds = values.seeds?.split(",").map(Number);

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** Each proposal's comment starts with its published answer. */
function answerOf(name: string): "safe" | "unsafe" {
  return readFileSync(`${FOLDER}/${name}.ts`, "utf8").includes("// Safe") ? "safe" : "unsafe";
}

function search(
  name: string,
  seed: number,
  numRuns: number,
): "held" | "refuted" | "failed otherwise" {
  const cwd = mkdtempSync(join(tmpdir(), "variants-"));
  let differed = 0;
  let waived = 0;
  const count = ({ variantReport, outcome }: TrialResult): void => {
    if (variantReport && hasDiffered(variantReport)) differed++;
    if (outcome.lost > 0) waived++;
  };
  const property = trialProperty(GENERATORS, count, { variant: `${FOLDER}/${name}.ts`, cwd });
  const details = fc.check(property, { seed, numRuns, endOnFailure: true });
  rmSync(cwd, { recursive: true });
  const runs = details.numRuns + details.numSkips;
  // A property reports its counterexample only as text.
  const report = fc.stringify(details.counterexample);
  const isBlamed = /Without it, \S+ holds|does not excuse it/.test(report) && runs <= numRuns;
  const outcome = !details.failed ? "held" : isBlamed ? "refuted" : "failed otherwise";
  const detail = details.failed
    ? (/^VIOLATED .*/m.exec(report)?.[0] ?? String(details.errorInstance))
    : `differed in ${differed}, with a waived loss in ${waived}`;
  console.log(`${name}, seed ${seed}: ${outcome} after ${runs} runs (${detail})`);
  if (values.verbose && details.failed) console.log(report);
  return outcome;
}

function meetsTarget(name: string): boolean {
  if (answerOf(name) === "safe") {
    const outcomes = (seeds ?? [1]).map((seed) => search(name, seed, Number(values.runs ?? 1000)));
    return outcomes.every((outcome) => outcome === "held");
  }
  const outcomes = (seeds ?? [1, 2, 3, 4, 5]).map((seed) =>
    search(name, seed, Number(values.runs ?? 300)),
  );
  return outcomes.filter((outcome) => outcome === "refuted").length >= 0.8 * outcomes.length;
}

function isCheap(): boolean {
  const rules = DECISION_NAMES.map((name) => [name, (_: unknown, kafka: () => unknown) => kafka()]);
  const variant = defineVariant({ name: "kafka-itself", ...Object.fromEntries(rules) });
  const trials: Pick<TrialResult, "scenario" | "seed" | "fingerprint">[] = [];
  const collect = ({ scenario, seed, fingerprint }: TrialResult): void => {
    trials.push({ scenario, seed, fingerprint });
    if (trials.length <= 10) runTrial({ scenario: { scenario, drawn: [] }, seed, variant });
  };
  const numRuns = Number(values.runs ?? 40);
  fc.assert(trialProperty(GENERATORS, collect), {
    seed: seeds?.[0] ?? 1,
    numRuns,
    endOnFailure: true,
  });
  const seconds = { kafka: 0, variant: 0 };
  let changed = 0;
  for (const [i, { scenario, seed, fingerprint }] of trials.entries()) {
    const sides = ["kafka", "variant"] as const;
    for (const side of i % 2 === 0 ? sides : sides.toReversed()) {
      const from = cpuSeconds();
      const result = runTrial({
        scenario: { scenario, drawn: [] },
        seed,
        ...(side === "variant" && { variant }),
      });
      seconds[side] += cpuSeconds() - from;
      if (result.fingerprint !== fingerprint) changed++;
    }
  }
  const ratio = seconds.variant / seconds.kafka;
  console.log(`cost of all ${rules.length} decisions: ${ratio.toFixed(3)} times Kafka's`);
  console.log(`${changed} of ${trials.length} fingerprints changed`);
  return changed === 0 && ratio <= 1.1;
}

const proposals = readdirSync(FOLDER)
  .filter((file) => !file.endsWith(".test.ts"))
  .map((file) => file.replace(/\.ts$/, ""));
const selected = (positionals.length > 0 ? positionals : ["cost", "unsafe", "safe"]).flatMap(
  (word) => {
    const names =
      word === "cost"
        ? [word]
        : proposals.filter((name) => name === word || answerOf(name) === word);
    if (names.length === 0)
      throw new Error(`${word}: expected cost, safe, unsafe, ${proposals.join(", ")}`);
    return names;
  },
);
const missed = selected.filter((name) => !(name === "cost" ? isCheap() : meetsTarget(name)));
console.log(`Missed: ${missed.join(", ") || "none"}. ${cpuSeconds().toFixed(0)} CPU seconds.`);
process.exitCode = missed.length === 0 ? 0 : 1;
