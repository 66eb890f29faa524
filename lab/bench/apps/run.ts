/**
 * Benchmarks applications in a trial. Run `npm run bench -- apps`, or one part of it:
 *
 * - `apps speed`: virtual seconds per CPU second of three JavaScript clients that each send 100 records per
 *   second and consume in one group, and of four idle ones. The first run of each kind is a warm-up, and the
 *   best of the rest is reported. Set SECONDS to run longer.
 * - `apps cost [SERVICE...]`: the order service as a command, next to the same in JavaScript (cost.ts).
 *
 * Two slower parts run only by name: `apps check [SERVICE...]` (acceptance.ts) and `apps cpython [MODULE...]`
 * (cpython.ts). environments.ts says where they look for Python, Go and the add-on.
 */
import { readFileSync } from "node:fs";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { checkServices } from "./acceptance.ts";
import { compareCosts } from "./cost.ts";
import { runCpythonTests } from "./cpython.ts";

const SECONDS = Number(process.env["SECONDS"] ?? 60);
const RUNS = 4;

/** With `batch` 0 the clients are idle. */
function measure(module: string, count: number, batch: number, seconds = SECONDS): void {
  const text = `name: apps
description: Speed of applications.
duration: ${seconds}s
topics: [{ name: orders, partitions: 3 }]
apps: [{ module: lab/bench/apps/${module}, count: ${count}, load: true, env: { BATCH: ${batch} } }]`;
  const file = parseSource({ argument: "apps", file: "apps.yaml", text });
  const scenario = resolveScenario(file, "1");
  let best = 0;
  for (let run = 0; run < RUNS; run++) {
    const before = process.cpuUsage();
    const { virtualMicros } = runTrial({ scenario, seed: "1" });
    const { user, system } = process.cpuUsage(before);
    if (run > 0) best = Math.max(best, virtualMicros / (user + system));
  }
  const work = batch === 0 ? "waiting" : `batches of ${batch}`;
  console.log(`${count} x ${module}, ${work}: ${best.toFixed(0)} virtual seconds per CPU second`);
}

function measureSpeed(): void {
  measure("client.cjs", 3, 10);
  measure("client.cjs", 3, 100);
  measure("stream.mjs", 3, 10);
  measure("stream.mjs", 3, 100);
  measure("client.cjs", 4, 0, 10 * SECONDS);
}

/** acceptance.ts runs this in processes of their own. */
function printSeeds(path: string, count: number): void {
  const file = parseSource({ argument: path, file: path, text: readFileSync(path, "utf8") });
  for (let number = 1; number <= count; number++) {
    const seed = String(number);
    const { verdict, fingerprint } = runTrial({ scenario: resolveScenario(file, seed), seed });
    console.log(verdict, fingerprint);
  }
}

const [part, ...names] = process.argv.slice(2);
if (part === "speed" || part === undefined) measureSpeed();
if (part === "cost" || part === undefined) await compareCosts(names);
if (part === "check") await checkServices(names);
if (part === "cpython") runCpythonTests(names);
if (part === "seeds") printSeeds(names[0] as string, Number(names[1]));
