/** Adds the files that the named ones cannot do without, so that the user need not list them. */

import { overrideFileOf } from "../containers/compose-file.ts";
import { baseName, folderOf, pathFrom } from "../contents.ts";
import type { Installation } from "../kubernetes/installations.ts";
import type { Disk } from "../sources.ts";
import { textOf } from "./leftovers.ts";

/** A folder supplies the module of a named `.tfvars` file, and the override of a named Compose file. */
export function withFilesOfFolders(
  named: readonly string[],
  inFolders: readonly string[],
): string[] {
  const hasModule = named.some((file) => file.endsWith(".tf"));
  const known = new Set(named.map((file) => pathFrom("", file)));
  return named.flatMap((file) => {
    const needed = file.endsWith(".tfvars") && !hasModule ? moduleOf(file, inFolders) : [];
    const added = [...needed, ...overrideOf(file, inFolders)];
    return [file, ...added.filter((other) => !known.has(pathFrom("", other)))];
  });
}

/** The module beside the values or above them, or else the only one. */
function moduleOf(values: string, inFolders: readonly string[]): string[] {
  const files = inFolders.filter((file) => file.endsWith(".tf"));
  const homeOf = (file: string): string => pathFrom("", file).replace(/[^/]*$/, "");
  const homes = [...new Set(files.map(homeOf))].sort((a, b) => b.length - a.length);
  const above = homes.find((home) => homeOf(values).startsWith(home));
  const home = above ?? (homes.length === 1 ? homes[0] : undefined);
  return files.filter((file) => homeOf(file) === home);
}

function overrideOf(file: string, inFolders: readonly string[]): string[] {
  if (!/compose.*\.ya?ml$/.test(baseName(file))) return [];
  const beside = inFolders.filter(
    (one) => folderOf(pathFrom("", one)) === folderOf(pathFrom("", file)),
  );
  const name = overrideFileOf(baseName(file), (own) => beside.some((one) => baseName(one) === own));
  return beside.filter((one) => baseName(one) === name);
}

/** A named file that installs Kafka's chart once stands for its files of values too, in Helm's order. */
export function withInstalledValues(
  named: readonly string[],
  installations: readonly Installation[],
  disk: Disk,
): string[] {
  const values = named.flatMap((file) => {
    const [only, ...others] = installations.filter(
      (one) => one.file === file && one.product === "kafka",
    );
    const isOne = others.every(({ valueFiles }) => valueFiles.join() === only?.valueFiles.join());
    return isOne ? (only?.valueFiles ?? []).filter((one) => textOf(one, disk) !== "") : [];
  });
  return [...new Set([...values, ...named])];
}
