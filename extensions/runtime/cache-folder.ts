/** kafka-trial's folder in the user's cache, which holds whatever is slow to build. */

import { createHash } from "node:crypto";
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
} from "node:fs";
import { homedir } from "node:os";
import { dirname, join, relative } from "node:path";
import { orElse } from "../../src/util/or-else.ts";
import { UsageError } from "../../src/util/usage-error.ts";
import { inventoryOf, matchesInventory, saveInventory } from "./cache-inventory.ts";
import { guardedFolder } from "./temporary-folder.ts";

/** The number of entries kept per kind. Each takes up to 200 MB. */
const KEPT = 10;
/** Entries used this recently are kept, because a running campaign may need them. */
const IN_USE_MS = 3_600_000;

/** Creates the folder if necessary. Throws UsageError if it is not writable. */
export function cacheFolder(): string {
  const folder = join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "kafka-trial");
  try {
    mkdirSync(folder, { recursive: true });
    accessSync(folder, constants.W_OK);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new UsageError(
      `cannot write to the cache folder ${folder} (${code}): set XDG_CACHE_HOME to a writable folder`,
    );
  }
  return folder;
}

/** Returns the path of the cache entry for this key. */
export function cacheEntry(kind: string, key: readonly string[]): string {
  const digest = createHash("sha256").update(key.join("\n"));
  return join(cacheFolder(), kind, digest.digest("hex").slice(0, 16));
}

/** Returns `folder`, after calling `fill` if that entry is missing or damaged. */
export function ensureCached(folder: string, fill: (folder: string) => void): string {
  if (isCached(folder) && markUsed(folder)) return folder;
  mkdirSync(dirname(folder), { recursive: true });
  const partial = guardedFolder(`${folder}.partial-`);
  try {
    fill(partial.path);
    publish(partial.path, folder);
  } finally {
    partial.remove();
  }
  removeOldest(dirname(folder));
  return folder;
}

/** Gives a finished folder or file its final name, unless another process was first. */
export function publish(partial: string, entry: string): void {
  const [inventory, file] = [inventoryOf(partial), inventoryFile(entry)];
  // No reader may compare the new entry with the inventory of one that was deleted.
  if (!existsSync(entry)) rmSync(file, { force: true });
  try {
    renameSync(partial, entry);
    saveInventory(file, inventory);
  } catch (error) {
    if (!existsSync(entry)) throw error;
  }
}

/** True if the entry exists and is intact. A damaged one is removed, for the caller to build again. */
export function isCached(entry: string): boolean {
  if (!existsSync(entry)) return false;
  if (isIntact(entry)) return true;
  removeEntry(entry);
  return false;
}

/** An entry of an earlier release has no inventory. It gets one now, unless it is empty. */
export function isIntact(entry: string): boolean {
  const file = inventoryFile(entry);
  if (existsSync(file)) return matchesInventory(entry, file);
  const inventory = orElse(() => inventoryOf(entry), []);
  const hasContents = inventory.some(([, size]) => size > 0);
  if (hasContents) saveInventory(file, inventory);
  return hasContents;
}

/** It is outside the entry, because programs list and copy some entries. */
function inventoryFile(entry: string): string {
  return cacheEntry("inventories", [relative(cacheFolder(), entry)]);
}

function removeEntry(entry: string): void {
  for (const path of [entry, inventoryFile(entry)]) rmSync(path, { recursive: true, force: true });
}

/** Protects a folder from eviction. Returns false if it does not exist. */
export function markUsed(folder: string): boolean {
  try {
    const now = new Date();
    utimesSync(folder, now, now);
    return true;
  } catch {
    // Another user's entry cannot be touched, but it can be used.
    return existsSync(folder);
  }
}

function removeOldest(all: string): void {
  const entries = readdirSync(all).map((name) => {
    const path = join(all, name);
    return { path, used: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 };
  });
  for (const { path, used } of entries.sort((a, b) => b.used - a.used).slice(KEPT)) {
    if (used < Date.now() - IN_USE_MS) removeEntry(path);
  }
}
