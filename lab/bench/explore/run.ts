/**
 * Runs `trial explore` on the cases whose answers are known, and prints each verdict with its CPU time.
 *
 *     npm run bench -- explore [CASE...]
 *
 * It exits with 1 if an unsafe case is not refuted, or a safe one does not hold.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { explore } from "../../../src/testing.ts";
import type { Answer } from "../../../src/validate/exhaustive/answer.ts";
import { headlineOf, mainCounterexample } from "../../../src/validate/exhaustive/answer-text.ts";
import { SAFE, UNSAFE } from "./cases.ts";

const cases = { ...UNSAFE, ...SAFE };
const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(cases);
const cwd = mkdtempSync(join(tmpdir(), "explore-"));

for (const name of names) {
  const options = cases[name];
  if (options === undefined)
    throw new RangeError(`no case ${name}: ${Object.keys(cases).join(", ")}`);
  const before = process.cpuUsage();
  const answer = explore({ ...options, cwd }).answers[0] as Answer;
  const { user, system } = process.cpuUsage(before);
  const isRight = answer.verdict === (name in UNSAFE ? "violated" : "held");
  if (!isRight) process.exitCode = 1;
  const seconds = ((user + system) / 1e6).toFixed(1);
  console.log(
    `${isRight ? "right" : "WRONG"} ${name}: ${headlineOf(answer)} (${answer.states} states, ${seconds} s)`,
  );
  const found = answer.verdict === "violated" ? mainCounterexample(answer) : undefined;
  if (found)
    console.log(`  ${found.faults} faults: ${found.steps.map(({ step }) => step).join(", ")}`);
  for (const doubt of answer.doubts) console.log(`  ${doubt}`);
}
rmSync(cwd, { recursive: true });
