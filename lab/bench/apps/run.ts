/**
 * Benchmarks applications in a trial, in virtual seconds per CPU second: three clients that each
 * send 100 records per second and consume in one group, and four idle clients.
 *
 * The first run of each kind is a warm-up, and the best of the rest is reported. Run `npm run bench
 * -- apps`. Set SECONDS to run longer.
 */
import { parseSource } from "../../../src/campaign/library.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { runTrial } from "../../../src/trial/trial.ts";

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

measure("client.cjs", 3, 10);
measure("client.cjs", 3, 100);
measure("stream.mjs", 3, 10);
measure("stream.mjs", 3, 100);
measure("client.cjs", 4, 0, 10 * SECONDS);
