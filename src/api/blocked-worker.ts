/**
 * Warns the users of Vitest 3 before a long test fails their run. Trials are synchronous, and that release
 * reports an error if a worker cannot respond for a minute, whatever the test's timeout.
 */
import { writeSync } from "node:fs";
import * as nodeModule from "node:module";
import { join } from "node:path";
import { setImmediate } from "node:timers";
import { orElse } from "../util/or-else.ts";

/** Half of Vitest's limit, which leaves time for one more slow trial. */
const WARN_AFTER_SECONDS = 30;

let blockedSince: number | null = null;
let isSettled = process.env["VITEST"] === undefined;

/** Call this regularly during synchronous work. Fake timers do not affect it. */
export function noteBlocking(): void {
  if (isSettled) return;
  if (blockedSince === null) {
    blockedSince = process.uptime();
    setImmediate(() => {
      blockedSince = null;
    }).unref();
  }
  if (process.uptime() - blockedSince < WARN_AFTER_SECONDS) return;
  isSettled = true;
  const version = orElse(vitestVersion, "");
  if (!(Number.parseInt(version, 10) < 4)) return;
  // In a worker thread, process.stderr would deliver nothing until the test has ended.
  const warning = `kafka-trial: warning: trials have kept this worker busy for ${WARN_AFTER_SECONDS} seconds. After a minute, Vitest ${version} fails the run with "Timeout calling onTaskUpdate", even if every test passes. Upgrade to Vitest 4, or divide the runs among several test files.\n`;
  orElse(() => writeSync(2, warning), 0);
}

/** A worker's script is a part of Vitest or of its pool, so it finds the release that is running. */
function vitestVersion(): string {
  const from = (file: string): string =>
    nodeModule.createRequire(file)("vitest/package.json").version;
  return orElse(() => from(process.argv[1] as string), null) ?? from(join(process.cwd(), "test"));
}
