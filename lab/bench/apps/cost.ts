/** Compares the CPU time of a trial with a command to that of the same trial with JavaScript in this process. */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { isInstalled, SERVICES, scenarioOf } from "./environments.ts";

const SEEDS = Number(process.env["SEEDS"] ?? 5);
const JAVASCRIPT = { name: "kafkajs", app: { module: resolve("lab/bench/apps/orders.cjs") } };
const TICKS_PER_SECOND = 100;

/** The CPU seconds of this process and of all that it has started. */
async function cpuSeconds(): Promise<number> {
  // A child counts once the event loop has reaped it.
  await sleep(50);
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)?.split(" ") ?? [];
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND;
}

export async function compareCosts(names: readonly string[]): Promise<void> {
  const chosen = SERVICES.filter(({ name }) => names.length === 0 || names.includes(name));
  const rows = [JAVASCRIPT, ...chosen.filter(isInstalled)].map((service) => {
    const text = scenarioOf(service, false);
    const file = parseSource({ argument: service.name, file: `${service.name}.yaml`, text });
    return { name: service.name, file, seconds: 0 };
  });
  // Seed 0 warms up this process, and checks that each program repeats.
  for (let number = 0; number <= SEEDS; number++) {
    for (const row of rows) {
      const [seed, before] = [String(number), await cpuSeconds()];
      const { verdict, why } = runTrial({ scenario: resolveScenario(row.file, seed), seed });
      if (verdict !== "held") throw new Error(`${row.name}, seed ${seed}: ${why ?? verdict}`);
      if (number > 0) row.seconds += (await cpuSeconds()) - before;
    }
  }
  for (const { name, seconds } of rows) {
    const ratio = (seconds / (rows[0]?.seconds ?? 0)).toFixed(2);
    console.log(
      `${name}: ${(seconds / SEEDS).toFixed(2)} CPU seconds per trial, ${ratio} times kafkajs`,
    );
  }
}
