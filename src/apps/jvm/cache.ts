/** What is made once for a Java application, in the user's cache folder. */
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
} from "node:fs";
import { join } from "node:path";
import { cacheFolder, installation } from "./installation.ts";

/** Of each kind; they take 30 to 100 MB each. */
const KEPT = 10;
/** What was used so recently may belong to a campaign that still runs. */
const IN_USE_MS = 3_600_000;

/** Changes when the file does. */
export function stampOf(path: string): string {
  const found = statSync(path, { throwIfNoEntry: false });
  return `${path} ${found?.size} ${found?.mtimeMs}`;
}

/** The folder that `fill` has filled for this key and this Java, now or earlier. */
export function cached(
  kind: string,
  key: readonly string[],
  fill: (folder: string) => void,
): string {
  const { home, version } = installation().java;
  const digest = createHash("sha256").update([home, version, ...key].join("\n"));
  const all = join(cacheFolder(), kind);
  const folder = join(all, digest.digest("hex").slice(0, 16));
  if (markUsed(folder)) return folder;
  mkdirSync(all, { recursive: true });
  const partial = mkdtempSync(`${folder}.partial-`);
  try {
    fill(partial);
    renameSync(partial, folder);
  } catch (error) {
    // Another process may have been quicker.
    if (!existsSync(folder)) throw error;
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
  removeOldest(all);
  return folder;
}

/** Keeps a folder from being removed. False: it is not there. */
export function markUsed(folder: string): boolean {
  if (!existsSync(folder)) return false;
  const now = new Date();
  utimesSync(folder, now, now);
  return true;
}

function removeOldest(all: string): void {
  const entries = readdirSync(all).map((name) => {
    const path = join(all, name);
    return { path, used: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 };
  });
  for (const { path, used } of entries.sort((a, b) => b.used - a.used).slice(KEPT)) {
    if (used < Date.now() - IN_USE_MS) rmSync(path, { recursive: true, force: true });
  }
}
