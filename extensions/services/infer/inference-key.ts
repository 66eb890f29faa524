/** Identifies everything that a project's inferred scenario depends on. */

import { createHash } from "node:crypto";
import { statSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { TOOL } from "../../../src/campaign/version.ts";
import { RECORD_PARTS, schemaFileOf } from "../../../src/scenario/applications/record-schemas.ts";
import { referencesIn } from "../../../src/scenario/applications/secret-references.ts";
import type { ScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { orElse } from "../../../src/util/or-else.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { stampOf } from "../../runtime/jvm/cache.ts";
import { isJava, stampsOfJava } from "../jvm/application.ts";
import { leavesKillsOpen, sparesBrokers } from "./draft.ts";
import { OWN_FOLDER } from "./own-folder.ts";
import { listOf, objectOf, ProjectFiles } from "./project-files.ts";
import { PROJECT_SCENARIO } from "./starter.ts";
import type { ApplicationEntry } from "./survey.ts";

/** The runs without faults ignore these fields, so a new value does not change what they learn. */
export const OF_THE_TRIAL = [
  "name",
  "description",
  "nemesis",
  "faults",
  "maintenance",
  "checks",
  "expect",
];
/** Matches the files that trials and editors write. */
const OUTPUT = /\.(html|log|ndjson|swp)$|(^|\/)failure[^/]*\.json$/;

function digestOf(parts: readonly string[]): string {
  return createHash("sha256").update(parts.join("\n")).digest("hex").slice(0, 16);
}

/** Covers the project's files, the user's fields, and the scripts and secrets' files that those name. */
export function projectKey(files: ProjectFiles, { value }: ScenarioFile): string {
  const fields = Object.entries(value).map(([name, one]) =>
    OF_THE_TRIAL.includes(name) ? name : [name, one],
  );
  const named = [
    ...listOf(value["services"]).flatMap((service) => [objectOf(service)["init"] ?? []].flat()),
    ...listOf(value["apps"]).flatMap((app) => listOf(objectOf(app)["envFile"])),
    ...listOf(value["producers"])
      .flatMap((producer) =>
        RECORD_PARTS.flatMap((part) => listOf(objectOf(producer)[`${part}Schema`])),
      )
      .map((written) => schemaFileOf(String(written)).path),
    ...referencesIn(value).flatMap(({ file }) => file ?? []),
  ].map((path) => stampOf(resolve(files.root, String(path))));
  const settings = JSON.stringify([fields, leavesKillsOpen(value), sparesBrokers(value)]);
  const tool = [TOOL.version, TOOL.build];
  return digestOf([...tool, files.root, settings, ...stampsIn(files), ...named]);
}

/**
 * Covers the code that the applications run, which may be build output or lie outside the project. A Java
 * project's libraries are known only once it is built, so its first build changes the key.
 */
export function codeKey(files: ProjectFiles, entries: readonly ApplicationEntry[]): string {
  return digestOf(entries.flatMap((entry) => stampsOfApplication(files, entry)));
}

function stampsOfApplication(files: ProjectFiles, entry: ApplicationEntry): string[] {
  const module = resolve(files.root, String(entry.module ?? "."));
  if (entry.command === undefined)
    return isJava(module) ? stampsOfJava(module) : stampsAround(files, module);
  // Every run touches the Go binaries that it builds, and their sources are the project's.
  const named = listOf(entry.command)
    .map((word) => resolve(module, String(word)))
    .filter((path) => !path.startsWith(join(files.root, OWN_FOLDER)) && isFile(path));
  return [...stampsAround(files, module), ...named.map(stampOf)];
}

/** Covers a module that is not among the project's files, with the files that it may import. */
function stampsAround(files: ProjectFiles, module: string): string[] {
  const path = relative(files.root, module);
  if (path === "" || files.has(path) || files.paths.some((one) => one.startsWith(`${path}/`)))
    return [];
  try {
    return stampsIn(new ProjectFiles(isFile(module) ? dirname(module) : module));
  } catch (error) {
    // The folder is missing, unreadable, or too large to be the module's own.
    if (error instanceof UsageError || isSystemError(error)) return [stampOf(module)];
    throw error;
  }
}

function stampsIn(files: ProjectFiles): string[] {
  const inputs = files.paths.filter((path) => path !== PROJECT_SCENARIO && !OUTPUT.test(path));
  return inputs.map((path) => stampOf(join(files.root, path)));
}

function isSystemError(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code !== undefined;
}

/** A command's argument can be any text, such as one that is too long for a path. */
function isFile(path: string): boolean {
  return orElse(() => statSync(path).isFile(), false);
}
