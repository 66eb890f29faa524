/**
 * A seed gives the same fingerprint in the main thread, in a worker and on every available Node
 * version, with and without applications.
 *
 * KAFKA_TRIAL_NODES lists other Node binaries, separated by colons. CI installs them.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { build } from "esbuild";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type FingerprintJob, fingerprints } from "./fingerprint.ts";
import { NODE_BINARIES } from "./node-binaries.ts";

const ROOT = join(import.meta.dirname, "../..");
const JOBS: readonly FingerprintJob[] = [
  { file: join(ROOT, "scenarios/swarm.yaml"), seeds: ["1", "a text"] },
  { file: join(ROOT, "extensions/services/node/testing/applications.yaml"), seeds: ["1"] },
];

let folder = "";
let program = "";
let expected: string[] = [];

beforeAll(async () => {
  // The bundle goes under node_modules, so that it can resolve the packages that applications need.
  folder = mkdtempSync(join(ROOT, "node_modules", ".engines-"));
  program = join(folder, "fingerprint.mjs");
  const requireShim = 'import { createRequire } from "node:module";';
  await build({
    entryPoints: [join(ROOT, "lab/platforms/fingerprint.ts")],
    outfile: program,
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node20",
    banner: { js: `${requireShim} const require = createRequire(import.meta.url);` },
  });
  expected = fingerprints(JOBS);
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("a seed gives the same fingerprint", () => {
  it("in a worker thread", async () => {
    const worker = new Worker(program, { workerData: JOBS });
    const got = await new Promise((resolve, reject) => {
      worker.once("message", resolve);
      worker.once("error", reject);
    });
    await worker.terminate();
    expect(got).toEqual(expected);
  });

  for (const engine of NODE_BINARIES) {
    it(`in ${engine === process.execPath ? "a separate process" : engine}`, () => {
      const args = [program, "fingerprints", JSON.stringify(JOBS)];
      const output = execFileSync(engine, args, { encoding: "utf8" });
      expect(output.trim().split("\n")).toEqual(expected);
    });
  }
});
