/** Real Kafka in a campaign's workers. */

import { existsSync } from "node:fs";
import type { RunCompared } from "../../src/campaign/results/patch-difference.ts";
import { changesOf, type RealKafka } from "../../src/cluster/backend.ts";
import { runTrial, type TrialOptions } from "../../src/trial/trial.ts";
import { compareWithUnpatched, withoutPatch } from "./first-difference/patch-difference.ts";
import { Trace } from "./first-difference/trace.ts";
import type { InstallJob } from "./install/install-now.ts";
import type { Installation } from "./install/installation.ts";
import { progressLines } from "./install/progress-lines.ts";

export async function install({ install: kafka, ...options }: InstallJob): Promise<Installation> {
  const { installKafka } = await import("./install/installation.ts");
  const say = (text: string) => process.stderr.write(`${text}\n`);
  return installKafka(kafka, { start: "warm", ...options, say, progress: progressLines(say) });
}

const installations = new Map<string, Installation>();

/** The command has already installed Kafka and reported any missing tools. */
export async function backendOf(kafka: RealKafka): Promise<Partial<TrialOptions>> {
  const { installKafka } = await import("./install/installation.ts");
  const { onRealKafka } = await import("./real-trial.ts");
  const key = JSON.stringify(kafka);
  let installation = installations.get(key);
  // A queue's worker can idle for longer than the cache keeps an image.
  if (
    installation === undefined ||
    (installation.image && !existsSync(installation.image.folder))
  ) {
    installation = await installKafka(kafka.real, {
      start: kafka.jvmStart,
      changes: changesOf(kafka),
      isRequired: true,
      say: () => {},
    });
    installations.set(key, installation);
  }
  return onRealKafka(installation);
}

/** Returns a function that compares each patched trial with the same trial on unpatched Kafka. */
export async function comparedWithUnpatched(kafka: RealKafka): Promise<RunCompared> {
  const unpatched = await backendOf(withoutPatch(kafka));
  return (options) => {
    const trace = new Trace();
    const result = runTrial(trace.recording(options));
    return { result, ...compareWithUnpatched(result, trace, { ...options, ...unpatched }) };
  };
}
