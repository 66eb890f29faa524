/** Caches the build products of Java applications in the user's cache folder. */
import { statSync } from "node:fs";
import { cacheEntry, ensureCached } from "../cache-folder.ts";
import { findJava } from "./installation.ts";

export { markUsed, publish } from "../cache-folder.ts";

/** Returns a string that changes whenever the file does. */
export function stampOf(path: string): string {
  const found = statSync(path, { throwIfNoEntry: false });
  return `${path} ${found?.size} ${found?.mtimeMs}`;
}

/** Returns the path of the cache entry for this key and Java version. */
export function entryOf(kind: string, key: readonly string[]): string {
  const { home, version } = findJava();
  return cacheEntry(kind, [home, version, ...key]);
}

/** Returns the cache folder for this key, calling `fill` if it does not exist yet. */
export function cached(
  kind: string,
  key: readonly string[],
  fill: (folder: string) => void,
): string {
  return ensureCached(entryOf(kind, key), fill);
}
