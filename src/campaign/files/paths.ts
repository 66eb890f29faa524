/** Questions about the host's folders. */
import { statSync } from "node:fs";
import { basename, dirname, join, relative, sep } from "node:path";

/** Windows accepts forward slashes too, so results, commands and stored files are the same everywhere. */
export function withSlashes(path: string): string {
  return path.replaceAll(sep, "/");
}

/** Like `join`, for a path that users see. */
export function joinPath(...parts: string[]): string {
  return withSlashes(join(...parts));
}

/** Like `relative`, for a path that users see. */
export function relativePath(from: string, to: string): string {
  return withSlashes(relative(from, to));
}

/** Windows keeps some names for devices, with any extension, and drops a final dot. */
export function legalName(name: string, platform: string = process.platform): string {
  const isIllegal = /^(con|prn|aux|nul|com\d|lpt\d)(\.|$)|\.$/i.test(name);
  return platform === "win32" && isIllegal ? `_${name}_` : name;
}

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
