/** Runs the reproducers of ZooKeeper's bugs on unmodified servers, through the command. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { findBug } from "../../src/checks/bugs/catalog.ts";
import { soakOnly } from "../../src/util/testing/samples.ts";

const TRIAL = join(import.meta.dirname, "../../bin/trial.js");
const cwd = mkdtempSync(join(tmpdir(), "zookeeper-bugs-"));
afterAll(() => rmSync(cwd, { recursive: true }));
const lacksTool = ["javac", "mvn", "cc"].some(
  (tool) => spawnSync("sh", ["-c", `command -v ${tool}`]).status !== 0,
);

function trial(...words) {
  const { stdout, stderr, status } = spawnSync(process.execPath, [TRIAL, ...words, "--json"], {
    cwd,
    encoding: "utf8",
  });
  expect(stdout, stderr).not.toBe("");
  return { ...JSON.parse(stdout), exitCode: status };
}

function run(name, release) {
  const [, seed] = /--seed (\S+)/.exec(findBug(name).command);
  return trial("run", name, "--seed", seed, "--real", "--zookeeper", release);
}

describe.skipIf(lacksTool)("real ZooKeeper", { timeout: 600_000 }, () => {
  test.each([
    ["3.8.4", "empty-zookeeper-log", false],
    ["3.8.4", "zookeeper-log-gap", false],
    ["3.9.3", "zookeeper-open-log-deleted", true],
    ...soakOnly(
      ["3.8.4", "zookeeper-kept-uncommitted", false],
      ["3.8.4", "zookeeper-snapshot-overwritten", true],
      ["3.8.4", "zookeeper-stale-log-sent", false],
      ["3.8.4", "zookeeper-truncation-interrupted", false],
      ["3.8.4", "zookeeper-unsynced-roll", false],
      ["3.9.3", "zookeeper-log-header-lost", false],
      ["3.8.4", "zookeeper-unsynced-tail", false],
    ),
  ])("%s shows %s", (release, name, losesWrites) => {
    const { status, violations, outside, znodes } = run(name, release);
    expect([status, violations]).toEqual(["known-bug", []]);
    expect([...new Set(outside.map(({ bug }) => bug?.name))]).toEqual([name]);
    expect(znodes.lost > 0).toBe(losesWrites);
  });

  test("3.9.3 repairs an empty log, with the same fingerprint each time", () => {
    const { status, fingerprint } = run("empty-zookeeper-log", "3.9.3");
    expect([status, fingerprint]).toEqual(["passed", expect.any(String)]);
    expect(run("empty-zookeeper-log", "3.9.3").fingerprint).toBe(fingerprint);
  });

  test.each([
    ["zookeeper-epoch-before-log", "ZabLeaderLogCompleteness"],
    ...soakOnly(["zookeeper-diff-not-applied", "ZabCommittedLogDurability"]),
  ])("%s violates %s on 3.8.4, and nothing on 3.9.3", (name, check) => {
    expect(run(name, "3.8.4").violations[0]?.check).toBe(check);
    expect(run(name, "3.9.3").status).toBe("passed");
  });

  test("a follower's uncommitted snapshot leaves real Kafka without a controller", () => {
    const file = join(
      import.meta.dirname,
      "../../docs/finds/zookeeper-kept-uncommitted-controller.yaml",
    );
    const { status, outside } = trial("run", file, "--seed", "3", "--real", "--mode", "zookeeper");
    expect(status).toBe("known-bug");
    expect(outside).toContainEqual(
      expect.objectContaining({ check: "Convergence", waiver: "zookeeper-kept-uncommitted" }),
    );
  });

  test("only 3.9.3 has ZOOKEEPER-4925, whose failure file replays", () => {
    expect(run("zookeeper-diff-gap", "3.8.4").status).toBe("passed");
    const { exitCode, violations, fingerprint } = run("zookeeper-diff-gap", "3.9.3");
    expect([exitCode, violations[0].check]).toEqual([1, "ZabTotalOrder"]);
    const file = readdirSync(cwd, { recursive: true }).find((path) =>
      /diff-gap.*failure\.json$/.test(path),
    );
    expect(trial("replay", file)).toMatchObject({ exitCode, violations, fingerprint });
    const { stdout } = spawnSync(process.execPath, [TRIAL, "replay", file], {
      cwd,
      encoding: "utf8",
    });
    expect(stdout).toMatch(/Possible bug +zookeeper-diff-gap/);
    expect(stdout).toContain("--zookeeper 3.9.6 --variations 0");
    const other = trial("replay", file, "--zookeeper", "3.8.4", "--variations", "0");
    expect([other.zookeeper, other.status]).toEqual(["3.8.4", "passed"]);
  });
});
