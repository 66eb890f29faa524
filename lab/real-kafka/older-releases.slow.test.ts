/** Two releases before 3.9 on cold JVMs. `npm run bench -- releases` runs all of them. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { timedCommand } from "../bench/real/timed-command.ts";

const SCENARIO = join(import.meta.dirname, "../bench/releases/leader-crash.yaml");
const lacksTool =
  spawnSync("sh", ["-c", "command -v javac && command -v mvn && command -v cc"]).status !== 0;

test.skipIf(lacksTool).each(["2.8.2", "3.4.1"])(
  "a leader crash passes and repeats on Kafka %s",
  (release) => {
    const cwd = mkdtempSync(join(tmpdir(), "older-releases-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const flags = ["--seed", "1", "--real", "--cold", "--kafka", release, "--verify", "--json"];
    const { status, coverage } = JSON.parse(timedCommand(["run", SCENARIO, ...flags], cwd).stdout);
    expect(status).toBe("passed");
    // These need the probe to read the Scala classes of settings, leader epochs and producers.
    expect(coverage.evaluated).toEqual(
      expect.arrayContaining([
        "HighWatermarkFromFetches",
        "EpochCacheMatchesLog",
        "FollowerObeysCurrentLeader",
      ]),
    );
    expect(coverage.skipped.map(({ check }) => check)).toContain("GroupRequestsApplied");
  },
  900_000,
);
