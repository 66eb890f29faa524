/** Runs before each test file. It seeds fast-check, so that a commit always gets the same result. */
import { appendFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
// esbuild keeps the working directory in which it was loaded, and some tests enter one that they then delete.
import "esbuild";
import fc from "fast-check";
import { afterAll, expect, vi } from "vitest";
import "../../../bin/v8-flags.js";
import { cpuSeconds } from "./cpu-time.ts";
import { soakSeed } from "./samples.ts";

const { PROPERTY_RUNS, TEST_CPU_LOG } = process.env;

// The files that tests write must not fill the user's own record of trusted files.
process.env["XDG_STATE_HOME"] = join(tmpdir(), `kafka-trial-tests-${process.getuid?.() ?? ""}`);

// A long search, which `PROPERTY_RUNS` requests, needs a fresh seed. The soak brings its own.
if (soakSeed !== null || PROPERTY_RUNS === undefined) fc.configureGlobal({ seed: soakSeed ?? 1 });
// The soak has its own limit for each file.
if (soakSeed !== null) vi.setConfig({ testTimeout: 0 });

if (TEST_CPU_LOG !== undefined) {
  const file = relative(".", expect.getState().testPath as string);
  const before = cpuSeconds();
  afterAll(() => appendFileSync(TEST_CPU_LOG, `${(cpuSeconds() - before).toFixed(2)} ${file}\n`));
}
