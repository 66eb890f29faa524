/** Tests that the built command moves a large trial to a thread with a larger young generation. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";

const TRIAL = fileURLToPath(new URL("../../bin/trial.js", import.meta.url));
const cwd = mkdtempSync(join(tmpdir(), "trial-large-"));
afterAll(() => rmSync(cwd, { recursive: true }));

writeFileSync(
  join(cwd, "large.yaml"),
  `name: large
timeouts: fast
duration: 1s
cluster: { brokers: 3, controllers: 1 }
topics: [{ name: orders, partitions: 1 }]
producers: [{ rate: 20000, config: { acks: 1, linger.ms: 20 } }]
faults:
  - { partition: leader(orders-0), peers: brokers, at: 800ms, for: 190ms }
  - { power-off: leader(orders-0), at: 950ms, for: 3s }`,
);
writeFileSync(
  join(cwd, "threads.cjs"),
  `const size = require("node:worker_threads").resourceLimits.maxYoungGenerationSizeMb;
if (size) require("node:fs").writeSync(2, "young generation: " + size + "\\n");`,
);
const NODE = ["--require", "./threads.cjs", TRIAL];
const RUN = ["run", "large.yaml", "--seed", "1", "--fail-on", "loss"];

const trial = (...args: string[]) =>
  spawnSync(process.execPath, [...NODE, ...args], { cwd, encoding: "utf8" });

test("a large trial gives the same answer in its thread as with an input that can be read only once", () => {
  const moved = trial(...RUN);
  expect(moved.stderr).toContain("young generation: 192");
  expect(moved.stdout).toMatch(/^FAILED/);
  const stayed = trial(...RUN, "--junit", "/dev/null");
  expect(stayed.stderr).not.toContain("young generation");
  expect(moved.status).toBe(stayed.status);
  expect(moved.stdout.split("\n").slice(0, 10)).toEqual(stayed.stdout.split("\n").slice(0, 10));
});

test("a small trial starts no thread", () => {
  expect(trial(...RUN, "--set", "producers[0].rate=100").stderr).not.toContain("young generation");
});

test("SIGTERM reaches a command in the thread", async () => {
  const args = ["explain", "large.yaml", "--seed", "1", "--why", "--workers", "1"];
  const child = spawn(process.execPath, [...NODE, ...args], { cwd });
  let stderr = "";
  child.stderr.on("data", (text) => {
    stderr += text;
    // The second thread runs the twins, by which time the command listens.
    if (!child.killed && stderr.split("young generation").length > 2) child.kill("SIGTERM");
  });
  await once(child, "close");
  expect(stderr).toContain("interrupted");
  expect(child.signalCode).toBeNull();
});
