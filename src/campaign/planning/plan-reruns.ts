/** Loads the stored failures that a campaign reruns, and says why it leaves any of them out. */

import { resolve } from "node:path";
import {
  type FailureFile,
  formatFailureFile,
  parseFailureFile,
} from "../../analysis/replay/failure-file.ts";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import { UsageError } from "../../util/usage-error.ts";
import { type CodeGate, CodeWithheld } from "../code/code-gate.ts";
import type { CodeSource } from "../code/named-code.ts";
import { readFailureFile } from "../files/read-failure.ts";
import { contentDigest } from "../files/scenario-digest.ts";
import { readText, type ScenarioSource } from "../library.ts";
import { memoryError } from "../memory.ts";
import type { StoredTrial } from "../workers/task.ts";
import type { KnownFailure } from "./known-failures.ts";

export interface SkippedFailure {
  readonly file: string;
  readonly reason: string;
  /** True if its code may not run. The campaign cannot pass then. */
  readonly isWithheld?: true;
}

interface Reruns {
  /** Includes the seeds of skipped files, which run with the present scenario instead. */
  readonly knownSeeds: readonly string[];
  readonly stored: readonly StoredTrial[];
  readonly skipped: readonly SkippedFailure[];
}

interface OwnScenario {
  readonly source: ScenarioSource;
  /** What the campaign itself runs with that seed. */
  readonly ownFor: (seed: string) => CodeSource;
}

export function planReruns(
  known: readonly KnownFailure[],
  { source, ownFor }: OwnScenario,
  cwd: string,
  gate: CodeGate,
): Reruns {
  const stored: StoredTrial[] = [];
  const skipped: SkippedFailure[] = [];
  for (const { file, seed } of known) {
    try {
      const text = readText(resolve(cwd, file), file, "failure file");
      const reason = whySkipped(parseFailureFile(text, file), source);
      if (reason !== null) {
        skipped.push({ file, reason });
        continue;
      }
      // Only a failure with the campaign's own variant is known to it.
      const recorded = readFailureFile(file, cwd, gate, {
        ignores: ["variant"],
        own: ownFor(seed),
      });
      stored.push({ file, seed, text: formatFailureFile(recorded) });
    } catch (error) {
      if (error instanceof CodeWithheld) {
        gate.close(file);
        skipped.push({ file, reason: error.message, isWithheld: true });
        continue;
      }
      if (!(error instanceof UsageError || error instanceof ScenarioError)) throw error;
      skipped.push({ file, reason: "it cannot be loaded" });
    }
  }
  return { knownSeeds: [...new Set(known.map(({ seed }) => seed))], stored, skipped };
}

/**
 * No scenario may violate a guarantee of Kafka, so an edit does not fix that. It can fix any other failure,
 * whose file would then fail forever, because it holds the former scenario.
 */
function whySkipped(file: FailureFile, source: ScenarioSource): string | null {
  const { scenario, scenarioDigest, verdict } = file;
  if (file.inputs !== undefined) return "it records a served cluster";
  if (file.property !== undefined) return "it needs the code of its property";
  if (memoryError(scenario, "") !== null) return "it may not fit in memory";
  if (scenarioDigest === undefined)
    return verdict === "violated" ? null : "the scenario may have changed";
  if (verdict === "violated" && scenario.apps.length + scenario.checks.length === 0) return null;
  return scenarioDigest === contentDigest(source) ? null : "the scenario has changed";
}
