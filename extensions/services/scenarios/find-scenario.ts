/** Accepts an application or a project's folder wherever a scenario is expected. */

import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { isFolder } from "../../../src/campaign/files/paths.ts";
import {
  checkFile,
  findScenario,
  isPath,
  placeOfFile,
  readText,
  type ScenarioSource,
  shortPath,
} from "../../../src/campaign/library.ts";
import { nameOfModule } from "../../../src/scenario/applications/apps-schema.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { projectScenario } from "../infer/project-scenario.ts";
import { isOpenScenario, PROJECT_SCENARIO } from "../infer/starter.ts";
import { prepareFile } from "./prepare-file.ts";

/** Matches an application that is given instead of a scenario. */
export const MODULE = /\.([cm]?[jt]s|jar|args)$/;

/**
 * Builds the default scenario for an application: two instances are killed, paused and partitioned,
 * while three brokers stay healthy.
 */
export function scenarioOfModule(module: string): string {
  const name = nameOfModule(module);
  return `name: ${name}
description: ${JSON.stringify(`Runs ${basename(module)} unmodified while its instances are killed, paused and partitioned`)}
duration: 30s
topics: []
apps:
  - { module: ${JSON.stringify(`./${basename(module)}`)}, count: 2 }
nemesis:
  kinds: [kill, pause, partition]
  clients: only
`;
}

/** Returns null if the argument names a complete scenario. Throws UsageError if there is no such file. */
export function deriveScenario(argument: string, cwd: string): ScenarioSource | null {
  const path = placeOfFile(argument, cwd);
  const file = shortPath(path, cwd);
  if (MODULE.test(argument)) {
    checkFile(path, argument, "module");
    return { argument, file, text: scenarioOfModule(file) };
  }
  if (!isPath(argument)) return null;
  if (isFolder(path) && !/.ya?ml$/.test(argument)) {
    const own = join(path, PROJECT_SCENARIO);
    if (!existsSync(own)) return { argument, file, text: completed(path, file, "{}") };
    const name = shortPath(own, process.cwd());
    return {
      argument,
      file: name,
      text: completed(path, name, readText(own, own, "scenario file")),
    };
  }
  const source = findScenario(argument, cwd);
  if (!isOpenScenario(source.text)) return null;
  return { argument, file, text: completed(dirname(path), file, source.text) };
}

/** `text` is what the user has written in `file`. A key with only comments below it counts as absent. */
function completed(folder: string, file: string, text: string): string {
  const saved = parseScenarioFile(text, file);
  const value = Object.fromEntries(
    Object.entries(saved.value).filter(([, field]) => field !== null),
  );
  const progress = (line: string): void => void process.stderr.write(`${line}\n`);
  return projectScenario(folder, { ...saved, value }, { prepare: prepareFile, progress });
}
