/**
 * Runs `trial explore` on the cases whose answers are known, and prints each verdict with its CPU time.
 *
 *     npm run bench -- explore [--prototype FOLDER] [CASE...]
 *
 * It exits with 1 if an unsafe case is not refuted, a safe one does not hold, or an answer is not as stored.
 */
import "../../../bin/v8-flags.js";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { explore } from "../../../entries/testing.ts";
import type { ExploreOptions } from "../../../src/api/explore/explore.ts";
import { headlineOf, mainCounterexample } from "../../../src/explore/partition/partition-text.ts";
import type { AnyAnswer } from "../../../src/explore/plan.ts";
import {
  mainQuorumCounterexample,
  quorumHeadline,
} from "../../../src/explore/quorum/quorum-text.ts";
import { SAFE, UNSAFE } from "./cases.ts";
import { fourFaults, prototypeQuestion, stopwatch, timePrototype } from "./depth.ts";
import { SAFE_QUORUMS, UNSAFE_QUORUMS } from "./quorum-cases.ts";
import { isAsStored } from "./stored-answers.ts";

const { values, positionals } = parseArgs({
  options: { prototype: { type: "string" } },
  allowPositionals: true,
});
const unsafe = { ...UNSAFE, ...UNSAFE_QUORUMS };
const cases = { ...unsafe, ...SAFE, ...SAFE_QUORUMS };
const cwd = mkdtempSync(join(tmpdir(), "explore-"));

function runCase(name: string, options: ExploreOptions): boolean {
  const elapsed = stopwatch();
  const answer = explore({ ...options, cwd }).answers[0] as AnyAnswer;
  const isRight =
    answer.verdict === (name in unsafe ? "violated" : "held") && isAsStored(name, answer);
  const isQuorum = answer.subject === "quorum";
  const headline = isQuorum ? quorumHeadline(answer) : headlineOf(answer);
  const main = isQuorum ? mainQuorumCounterexample(answer) : mainCounterexample(answer);
  const seconds = elapsed().toFixed(1);
  console.log(
    `${isRight ? "right" : "WRONG"} ${name}: ${headline} (${answer.states} states, ${seconds} s)`,
  );
  const found = answer.verdict === "violated" ? main : undefined;
  if (found)
    console.log(`  ${found.faults} faults: ${found.steps.map(({ step }) => step).join(", ")}`);
  for (const doubt of answer.doubts) console.log(`  ${doubt}`);
  return isRight;
}

const ofPrototype = values.prototype === undefined ? null : await timePrototype(values.prototype);
/** The first one runs before any other has warmed up the compiler. */
const runs = new Map<string, () => boolean>([
  ["prototype-question", () => prototypeQuestion(ofPrototype)],
  ...Object.entries(cases).map(([name, options]) => [name, () => runCase(name, options)] as const),
  ["four-faults", () => fourFaults(cwd, ofPrototype)],
]);

for (const name of positionals.length > 0 ? positionals : runs.keys()) {
  const run = runs.get(name);
  if (run === undefined) throw new RangeError(`no case ${name}: ${[...runs.keys()].join(", ")}`);
  if (!run()) process.exitCode = 1;
}
rmSync(cwd, { recursive: true });
