/** Searches the scenarios of generated trials, and keeps the answers. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Answer, ExploreOptions } from "../../entries/testing.ts";
import { exploreWith } from "../../src/api/explore/explore.ts";
import { getOrCreate } from "../../src/util/maps.ts";
import { type GeneratedTrial, scenarioOf } from "./trials.ts";

const answers = new Map<string, Answer>();

/** Trials share an answer only if their timeouts are equal too, because those confirm its counterexamples. */
export function answerFor(trial: GeneratedTrial, options: ExploreOptions): Answer {
  return getOrCreate(answers, JSON.stringify([trial.settings, options]), () =>
    search(trial, options),
  );
}

function search(trial: GeneratedTrial, options: ExploreOptions): Answer {
  const cwd = mkdtempSync(join(tmpdir(), "agreement-"));
  try {
    const scenario = join(cwd, "generated.yaml");
    writeFileSync(scenario, scenarioOf(trial));
    const [answer, ...others] = exploreWith({ ...options, scenario, cwd }, [], false).answers;
    if (answer?.subject !== "partition" || others.length > 0)
      throw new Error("expected one answer, for the partition");
    return answer;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
