/** Fills a Java application's working directory with a copy of its project's files, as an image build does. */
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { isFolder } from "../../../src/campaign/files/paths.ts";
import { orElse } from "../../../src/util/or-else.ts";
import { buildToolOf } from "./build-tools.ts";

/** Tools' own folders, build output, our results, and the machine's temporary folder. */
const LEFT_OUT =
  /(^|\/)(\.[^/]*|node_modules|target|build)\/$|^(store\/|tmp\/?)$|\.(class|java|kt)$/;
const MAX_ENTRIES = 2_000;
const MAX_BYTES = 64 * 2 ** 20;

/** A jar in a project's build output is started from that project. */
function workingFolderOf(module: string): string {
  if (isFolder(module)) return module;
  const [, project] = /^(.*)\/(?:target|build\/libs)\/[^/]+\.jar$/.exec(module) ?? [];
  return project !== undefined && buildToolOf(project) !== undefined ? project : dirname(module);
}

/** Copies the files nearest to the top first. Returns the first one that exceeded the limits, or null. */
export function copyWorkingFiles(
  module: string,
  classPath: readonly string[],
  disk: string,
): string | null {
  const source = workingFolderOf(resolve(module));
  const folders = [""];
  let [entries, bytes] = [0, 0];
  let omitted: string | null = null;
  for (const folder of folders) {
    for (const name of orElse(() => readdirSync(join(source, folder)), []).sort()) {
      const from = join(source, folder, name);
      const stats = orElse(() => statSync(from), null);
      const path = `${folder}${name}${stats?.isDirectory() ? "/" : ""}`;
      // The machines' own folders may be below the application's.
      if (stats === null || LEFT_OUT.test(path) || disk.startsWith(`${from}/`)) continue;
      if (++entries > MAX_ENTRIES) return omitted ?? path;
      if (stats.isDirectory()) {
        mkdirSync(join(disk, path));
        folders.push(path);
      }
      if (!stats.isFile() || from === resolve(module) || classPath.includes(from)) continue;
      if (bytes + stats.size > MAX_BYTES) {
        omitted ??= path;
        continue;
      }
      bytes += stats.size;
      const content = orElse(() => readFileSync(from), null);
      if (content !== null) writeFileSync(join(disk, path), content);
    }
  }
  return omitted;
}
