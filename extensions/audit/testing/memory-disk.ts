/** Reads an audit's system from files that exist only in memory. */

import { UsageError } from "../../../src/util/usage-error.ts";
import { baseName, folderOf, pathFrom } from "../../settings-files/contents.ts";
import { readFiles, type SystemDisk } from "../../settings-files/system/files.ts";
import type { Given } from "../../settings-files/system/unknowns.ts";
import { assemble } from "../reading/assemble.ts";
import type { System } from "../system.ts";

export type Files = { readonly [path: string]: string };

export function memoryDisk(files: Files): SystemDisk {
  const paths = Object.keys(files).sort();
  return {
    read(file) {
      const text = files[file];
      if (text === undefined) throw new UsageError(`${file}: no such settings file`);
      return text;
    },
    neighborsOf: (file) => ({
      read: (path) => files[pathFrom(file, path)] ?? null,
      list: (folder) =>
        paths.filter((path) => folderOf(path) === (pathFrom(file, folder) || ".")).map(baseName),
    }),
    environment: {},
    filesIn(folder) {
      const inside = paths.filter((path) => folder === "." || path.startsWith(`${folder}/`));
      return inside.length > 0 ? inside : null;
    },
  };
}

/** `named` are the arguments of the command. By default, it names every file. */
export function systemIn(
  files: Files,
  named: readonly string[] = Object.keys(files),
  given: Given = { overrides: [] },
): System {
  return assemble(readFiles(named, memoryDisk(files)), given);
}
