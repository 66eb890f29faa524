/** Compares the CPU time of a trial on a real library with that of the same trial on the model's clients. */
import { setTimeout as sleep } from "node:timers/promises";
import { cpuSecondsOf } from "../real/process-tree.ts";
import { exampleOf, report, seedsUpTo, trialOf, WORKLOADS } from "./trials.ts";

async function cpuSeconds(): Promise<number> {
  // A child counts once the event loop has reaped it.
  await sleep(100);
  return cpuSecondsOf(process.pid);
}

export async function compareCosts(libraries: readonly string[]): Promise<void> {
  const seeds = seedsUpTo(5);
  const seconds = new Map(["model", ...libraries].map((clients) => [clients, 0]));
  // Seed 0 warms up this process, and checks that each driver repeats.
  for (const seed of ["0", ...seeds]) {
    for (const [clients, sum] of seconds) {
      const before = await cpuSeconds();
      for (const workload of WORKLOADS) trialOf(exampleOf(workload), seed, { clients });
      if (seed !== "0") seconds.set(clients, sum + (await cpuSeconds()) - before);
    }
  }
  for (const [clients, sum] of seconds) {
    const ratio = sum / (seconds.get("model") as number);
    const each = (sum / seeds.length / WORKLOADS.length).toFixed(2);
    const line = `${clients}: ${each} CPU seconds per trial, ${ratio.toFixed(1)} times the model's clients`;
    report(ratio <= (clients.startsWith("franz-go") ? 5 : 10), line);
  }
}
