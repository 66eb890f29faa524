/**
 * Remembers which programs have been seen to repeat. Until then, a program runs next to a twin, which doubles
 * its cost. The twin only watches, so what is remembered cannot change the result of a program that repeats.
 */

import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { threadId } from "node:worker_threads";
import { orElse } from "../../../src/util/or-else.ts";
import { cacheEntry } from "../../runtime/cache-folder.ts";
import { kernelPath } from "../../runtime/native/kernel-installation.ts";
import type { Program } from "../../runtime/native/kernel-process.ts";
import { versionOf } from "./dependencies.ts";

/** Restarts and faults are checked separately, because recovery runs code that a first start does not. */
export interface Start {
  readonly program: Program;
  readonly isRestart: boolean;
  readonly faults: string | undefined;
}

const recordOf = (start: Start): string =>
  cacheEntry("repeating", [kernelPath(), JSON.stringify(start)]);

/** True if the program has repeated before, and none of the files that it opened then has changed. */
export function isKnownToRepeat(start: Start): boolean {
  const record = recordOf(start);
  // A record that is missing or damaged is written again after this run.
  return orElse(() => {
    const versions: [string, string][] = JSON.parse(readFileSync(record, "utf8"));
    return versions.every(([path, version]) => versionOf(path) === version);
  }, false);
}

export function rememberRepeating(start: Start, paths: Iterable<string>): void {
  const record = recordOf(start);
  const partial = `${record}.${process.pid}.${threadId}`;
  mkdirSync(dirname(record), { recursive: true });
  writeFileSync(partial, JSON.stringify([...paths].map((path) => [path, versionOf(path)])));
  renameSync(partial, record);
}
