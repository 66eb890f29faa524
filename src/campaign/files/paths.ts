/** Questions about the host's folders. */
import { statSync } from "node:fs";
import { basename, dirname } from "node:path";

export function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** In an archive from macOS, each file may have a companion `._NAME` with its metadata. */
export function isJsonFile(path: string): boolean {
  return /^(?!\._).*\.json$/i.test(basename(path));
}

/** The nearest comes first. */
export function foldersAbove(path: string): string[] {
  const parent = dirname(path);
  return parent === path ? [] : [parent, ...foldersAbove(parent)];
}
