/**
 * Rollouts and settings on real Kafka. Those on 3.9 need its warm image, which takes minutes to build, so they
 * run only with ROLLOUTS=all. Without that, the guide's cold run is the test of a migration.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";

const cwd = mkdtempSync(join(tmpdir(), "rollouts-"));
afterAll(() => rmSync(cwd, { recursive: true }));
const lacksTool = ["javac", "mvn", "cc"].some(
  (tool) => spawnSync("sh", ["-c", `command -v ${tool}`]).status !== 0,
);

function run(line: string, seed = 1) {
  const words = line
    .split(" ")
    .map((word) => (word.endsWith(".yaml") ? join(import.meta.dirname, word) : word));
  const trial = join(import.meta.dirname, "../../bin/trial.js");
  const command = [trial, "run", ...words, "--seed", `${seed}`, "--real", "--json"];
  const { stdout, stderr, status } = spawnSync(process.execPath, command, {
    cwd,
    encoding: "utf8",
  });
  expect(stdout, stderr).not.toBe("");
  const result = JSON.parse(stdout);
  return {
    ...result,
    exitCode: status,
    unfired: result.warnings.filter((one) => one.includes("never fired")),
  };
}

describe.skipIf(lacksTool)("real Kafka", { timeout: 1_500_000 }, () => {
  test("serves a Java consumer from a follower", () => {
    expect(run("fetch-from-followers.yaml")).toMatchObject({ status: "passed", unfired: [] });
  });

  test("keeps an older release's levels until a step raises them, and then producers use them", () => {
    const { status, unfired, steps } = run("raised-features.yaml");
    expect([status, unfired]).toEqual(["passed", [expect.stringContaining("step after starts")]]);
    const [after, restart] = steps.slice(-2);
    expect(after.acknowledged).toBeGreaterThan(0);
    expect(restart.to - restart.from).toBeGreaterThan(4_000_000);
  });

  if (process.env["ROLLOUTS"] !== "all") return;

  test.each([
    "migration",
    "migration-revert",
    "upgrade",
    "empty-migration-znode",
    "quotas-and-acls.yaml",
  ])("passes %s", (name) => {
    expect(run(name).status).toBe("passed");
  });

  test.each([
    ["edited-znode.yaml", ["DualWriteKeepsUp", "MigrationKeepsMetadata"]],
    ["finalized-early.yaml", ["RolloutCompletes"]],
  ])("fails the checks in %s", (file, checks) => {
    expect(run(file).violations.map(({ check }) => check)).toEqual(expect.arrayContaining(checks));
  });

  test.each([
    ["migration-write-unanswered", ""],
    ["controller-never-registers", ""],
    ["migration-event-dropped", ""],
    ["unfencing-rolled-back", ""],
    ["epoch-ahead-after-revert", ""],
    ["empty-migration-znode", " --kafka 3.9.1 --cold"],
  ])("shows the bug %s", (name, flags) => {
    expect(run(name + flags)).toMatchObject({ status: "known-bug", knownBugs: [{ name }] });
  });

  test.each([
    "migration-write-unanswered",
    "controller-never-registers",
    "migration-event-dropped",
    "unfencing-rolled-back",
  ])("works around %s, and completes", (name) => {
    const { status, steps } = run(`${name} --set rollout.workarounds=true`);
    expect([status, steps.at(-1).to]).toEqual(["known-bug", expect.any(Number)]);
  });

  test.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])("repeats seed %i of the search", (seed) => {
    const line = "migration --set rollout.search=true --set timeouts=fast";
    expect(run(line, seed).fingerprint).toBe(run(line, seed).fingerprint);
  });
});
