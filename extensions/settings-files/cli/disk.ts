/** Gives the readers the host's files and environment. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { placeOfFile, readText } from "../../../src/campaign/library.ts";
import { orElse } from "../../../src/util/or-else.ts";
import type { Neighbors } from "../contents.ts";
import { encodingOf, JAVA_FILE } from "../java-readings.ts";
import type { Disk } from "../sources.ts";

export function diskAt(cwd: string): Disk {
  const bytesOf = (file: string): Uint8Array | null => bytesAt(placeOfFile(file, cwd));
  return {
    read: (file) => readSettingsText(placeOfFile(file, cwd), file, "settings file"),
    neighborsOf: (file) => ({ ...neighborsOf(placeOfFile(file, cwd)), bytesOf }),
    environment: process.env,
  };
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
