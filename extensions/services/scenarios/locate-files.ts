/** Locates the application files that a failure file refers to, from any working directory. */

import { existsSync, realpathSync } from "node:fs";
import { isAbsolute, relative, resolve } from "node:path";
import { type FailureFile, mapScenarioPaths } from "../../../src/analysis/replay/failure-file.ts";
import { foldersAbove } from "../../../src/campaign/files/paths.ts";
import { packageRoot } from "../../../src/campaign/library.ts";
import { mapSecretFiles } from "../../../src/scenario/applications/secret-references.ts";
import { commandFolder } from "../../../src/scenario/facts.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { isOlder } from "../../../src/util/versions.ts";
import { isModule } from "../node/source.ts";
import { lackOfSecrets } from "../secrets/read-secrets.ts";

const isIn = (folder: string, path: string): boolean =>
  [path, ...foldersAbove(path)].includes(folder);

function mapPaths(scenario: Scenario, change: (path: string) => string): Scenario {
  return mapSecretFiles(mapScenarioPaths(scenario, change), change);
}

/** Releases up to c79291e0 named no view of the host, so their files get the real one. */
const isOfEarlierRelease = ({ scenario, tool, isOfEarlierModel }: FailureFile): boolean =>
  isOfEarlierModel === true && scenario.hostView !== "fixed" && isOlder(tool.version, "1.0.0");

/** An absolute path into the recorded checkout would lead there from every other one. */
function withRelativePaths(file: FailureFile): FailureFile {
  const { directory } = file;
  if (directory === undefined || isOfEarlierRelease(file)) return file;
  const scenario = mapPaths(file.scenario, (one) =>
    isIn(directory, one) && !isIn(packageRoot(), one) ? relative(directory, one) || "." : one,
  );
  return { ...file, scenario };
}

/** Where else the code may be. Another checkout has other code, so a pass there would prove nothing. */
function fallbacksOf(file: FailureFile, paths: readonly string[], cwd: string): string[] {
  const { directory = cwd } = file;
  if (isOfEarlierRelease(file)) return [directory, packageRoot()];
  const isShipped = directory === packageRoot() || paths.every((one) => /^examples[\\/]/.test(one));
  return [...(isIn(directory, cwd) ? [directory] : []), ...(isShipped ? [packageRoot()] : [])];
}

/**
 * Paths in a failure file are relative to the directory in which the trial ran. This looks for them in the
 * working directory, and in the folders above the file, so a project may be moved or cloned.
 * Throws UsageError.
 */
export function locateFiles(
  stored: FailureFile,
  argument: string,
  cwd: string,
  warn: (line: string) => void,
): FailureFile {
  const path = resolve(cwd, argument);
  const file = withRelativePaths(stored);
  const paths: string[] = [];
  mapScenarioPaths(file.scenario, (one) => {
    if (!isAbsolute(one)) paths.push(one);
    return one;
  });
  const nearby = [cwd, ...foldersAbove(realpathSync(path))];
  const bases = [...nearby, ...fallbacksOf(file, paths, cwd)];
  const exists = (one: string) => existsSync(one) || isModule(one);
  const possible = bases.filter((folder) => paths.every((one) => exists(resolve(folder, one))));
  // A command's working directory may be ".", which exists everywhere.
  const own = Object.keys(file.dependencies ?? {}).filter(
    (name) => !isAbsolute(name) && !name.startsWith("../"),
  );
  const hasOwnFiles = (folder: string) =>
    own.some((name) => existsSync(resolve(folder, commandFolder(file.scenario) ?? "", name)));
  const base = possible.find(hasOwnFiles) ?? possible[0];
  if (base === undefined) {
    const origin = file.directory === undefined ? "" : `. It was recorded in ${file.directory}`;
    throw new UsageError(
      `${argument}: cannot find ${paths.join(", ")}. Run this command in the project that has these files${origin}`,
    );
  }
  if (base === file.directory && !nearby.includes(base)) {
    warn(
      `warning: ${argument}: its code is not in this folder, so the code in ${base} runs instead\n`,
    );
  }
  const inBase = (one: string): string => resolve(base, one);
  const scenario = base === process.cwd() ? file.scenario : mapPaths(file.scenario, inBase);
  const lack = lackOfSecrets(scenario);
  if (lack !== null) throw new UsageError(`${argument}: ${lack}`);
  return { ...file, scenario };
}
