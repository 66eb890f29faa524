/** Gives the readers the host's files and environment. */
import { readdirSync, statSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { placeOfFile, readText } from "../../../src/campaign/library.ts";
import { orElse } from "../../../src/util/or-else.ts";
import type { Neighbors } from "../contents.ts";
import type { Disk } from "../sources.ts";

export function diskAt(cwd: string): Disk {
  return {
    read: (file) => readText(placeOfFile(file, cwd), file, "settings file"),
    neighborsOf: (file) => neighborsOf(placeOfFile(file, cwd)),
    environment: process.env,
  };
}

/** A neighbor that cannot be read counts as missing. `.env`, for example, is often a Python environment. */
function neighborsOf(file: string): Neighbors {
  const attempt = <Result>(path: string, read: (path: string) => Result): Result | null =>
    orElse(() => read(resolve(dirname(file), path)), null);
  return {
    read: (path) =>
      attempt(path, (own) => (statSync(own).isFile() ? readText(own, path, "file") : null)),
    list: (folder) => attempt(folder, (own) => readdirSync(own).sort()) ?? [],
    folderName: basename(dirname(file)),
  };
}
