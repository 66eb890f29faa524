/** Gives the readers the host's files and environment. */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, posix, resolve } from "node:path";
import { placeOfFile, readText } from "../../../src/campaign/library.ts";
import { orElse } from "../../../src/util/or-else.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import type { Neighbors } from "../contents.ts";
import { encodingOf, JAVA_FILE } from "../java-readings.ts";
import type { SystemDisk } from "../system/files.ts";

/** Hidden folders, dependencies, build output and the scenarios of earlier audits. */
const NOT_SEARCHED = /^(\..*|node_modules|vendor|venv|target|build|dist|store)$/;
const FILES_MAX = 50_000;

export function diskAt(cwd: string): SystemDisk {
  const bytesOf = (file: string): Uint8Array | null => bytesAt(placeOfFile(file, cwd));
  return {
    read: (file) => readSettingsText(placeOfFile(file, cwd), file, "settings file"),
    neighborsOf: (file) => ({ ...neighborsOf(placeOfFile(file, cwd)), bytesOf }),
    environment: process.env,
    filesIn: (path) => filesIn(path, cwd),
  };
}

function filesIn(path: string, cwd: string): string[] | null {
  const root = placeOfFile(path, cwd);
  if (statSync(root, { throwIfNoEntry: false })?.isDirectory() !== true) return null;
  const files: string[] = [];
  const folders = ["."];
  for (const folder of folders) {
    for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
      const own = posix.join(folder, entry.name);
      const isSearched = !NOT_SEARCHED.test(entry.name) && !/(^|\/)src\/test$/.test(own);
      if (entry.isDirectory() && isSearched) folders.push(own);
      else if (entry.isFile() || entry.isSymbolicLink()) files.push(posix.join(path, own));
    }
    if (files.length > FILES_MAX) {
      throw new UsageError(`${path}: has more than ${FILES_MAX} files. Name a smaller folder`);
    }
  }
  return files.sort();
}

function bytesAt(path: string): Buffer | null {
  return orElse(() => (statSync(path).isFile() ? readFileSync(path) : null), null);
}

/** Like `readText`, but a file for Java may also be in Latin-1, which is how Kafka reads it. */
function readSettingsText(path: string, argument: string, what: string): string {
  const bytes = JAVA_FILE.test(path) ? bytesAt(path) : null;
  if (bytes === null || encodingOf(bytes) !== "Latin-1") return readText(path, argument, what);
  return bytes.toString("latin1").replace(/\r(?=[^\n])/g, "\n");
}

/** A neighbor that cannot be read counts as missing. `.env`, for example, is often a Python environment. */
function neighborsOf(file: string): Neighbors {
  const attempt = <Result>(path: string, read: (path: string) => Result): Result | null =>
    orElse(() => read(resolve(dirname(file), path)), null);
  return {
    read: (path) =>
      attempt(path, (own) => (statSync(own).isFile() ? readSettingsText(own, path, "file") : null)),
    list: (folder) => attempt(folder, (own) => readdirSync(own).sort()) ?? [],
    folderName: basename(dirname(file)),
  };
}
