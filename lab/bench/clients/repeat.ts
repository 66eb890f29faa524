/** Runs each seed twice, the second time while another thread competes for every core. */
import { availableParallelism } from "node:os";
import { Worker } from "node:worker_threads";
import { exampleOf, report, seedsUpTo, trialOf, WORKLOADS } from "./trials.ts";

export async function checkRepeats(libraries: readonly string[]): Promise<void> {
  const seeds = seedsUpTo(10);
  const busyThreads = Number(process.env["LOAD"] ?? availableParallelism());
  for (const clients of libraries) {
    const fingerprints = (): string[] =>
      seeds.map((seed, i) => {
        const path = exampleOf(WORKLOADS[i % WORKLOADS.length] as string);
        return trialOf(path, seed, { clients }).fingerprint;
      });
    const first = fingerprints();
    const load = Array.from({ length: busyThreads }, () => new Worker("for (;;);", { eval: true }));
    const different = fingerprints().flatMap((one, i) => (one === first[i] ? [] : seeds[i]));
    await Promise.all(load.map((worker) => worker.terminate()));
    const which = different.length === 0 ? "" : `, but not ${different.join(", ")}`;
    const same = seeds.length - different.length;
    report(different.length === 0, `${clients}: ${same} of ${seeds.length} seeds repeat${which}`);
  }
}
