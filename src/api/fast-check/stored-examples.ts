/** Reads stored counterexamples, so that a property can run its predicate on them again. */

import { readdirSync } from "node:fs";
import { basename } from "node:path";
import * as fc from "fast-check";
import type { FailureFile } from "../../analysis/replay/failure-file.ts";
import { CodeGate } from "../../campaign/code/code-gate.ts";
import type { Extension } from "../../campaign/extension.ts";
import { isFolder, isJsonFile, joinPath } from "../../campaign/files/paths.ts";
import { readFailureFile } from "../../campaign/files/read-failure.ts";
import { NEEDS_FILE } from "../../campaign/planning/known-failures.ts";
import type { GeneratedTrial } from "./generated-scenario.ts";

export interface StoredExample {
  readonly path: string;
  readonly file: FailureFile;
}

const EXAMPLES = new WeakMap<GeneratedTrial, StoredExample>();
/** The property's own options decide these. */
const OF_THE_PROPERTY = ["variant", "patch", "base", "jvmOptions", "zookeeper"] as const;
const PARTS = ["cluster", "settings", "workload", "faults", "actions"];

/** Reads failure files, or folders of them, as `examples` for a `trialProperty`. */
export function storedExamples(...paths: string[]): [GeneratedTrial][] {
  return readExamples(paths, []);
}

export function readExamples(
  paths: readonly string[],
  extensions: readonly Extension[],
): [GeneratedTrial][] {
  const gate = new CodeGate(extensions, process.cwd(), (text) => process.stderr.write(text));
  // The test names these files itself.
  gate.policy = "all";
  return paths.flatMap(filesAt).map((path) => {
    const file = readFailureFile(path, process.cwd(), gate, { ignores: OF_THE_PROPERTY });
    if (file.inputs !== undefined)
      throw new RangeError(`${path}: records a served cluster, which only trial replay can repeat`);
    const trial = { seed: file.seed, ...file.generated } as GeneratedTrial;
    for (const part of PARTS.filter((name) => !(name in trial))) {
      const get = (): never => {
        throw new RangeError(`${path} does not record trial.${part}. Read result.scenario instead`);
      };
      Object.defineProperty(trial, part, { get });
    }
    Object.defineProperty(trial, fc.toStringMethod, { value: () => path, configurable: true });
    EXAMPLES.set(trial, { path, file });
    return [trial];
  });
}

/** Undefined unless the trial came from `storedExamples`. */
export function storedExampleOf(trial: GeneratedTrial): StoredExample | undefined {
  return EXAMPLES.get(trial);
}

function filesAt(path: string): string[] {
  if (!isFolder(path)) return [path];
  const names = readdirSync(path, { recursive: true, encoding: "utf8" }).filter(
    (name) => isJsonFile(name) && basename(name) !== NEEDS_FILE,
  );
  if (names.length === 0) throw new RangeError(`${path}: has no failure files`);
  return names.sort().map((name) => joinPath(path, name));
}
