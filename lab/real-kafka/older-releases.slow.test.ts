/** Old releases on real JVMs. `npm run bench -- releases` starts all of Kafka's warm. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { soakOnly } from "../../src/util/testing/samples.ts";
import { tryRelease } from "../bench/releases/try-release.ts";

const cwd = mkdtempSync(join(tmpdir(), "older-releases-"));
afterAll(() => rmSync(cwd, { recursive: true }));
const lacksTool =
  spawnSync("sh", ["-c", "command -v javac && command -v mvn && command -v cc"]).status !== 0;

describe.skipIf(lacksTool)("a leader crash passes and repeats", { timeout: 900_000 }, () => {
  test.each(["2.8.2", ...soakOnly("3.4.1")])("on cold JVMs of Kafka %s", (release) => {
    const { status, coverage } = tryRelease(release, cwd, ["--cold"]).result;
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
  });

  // Its servers abandon a thread pool, as they do in Kafka 3.0 to 3.3, whose warm-up costs much more.
  test.skipIf(process.arch !== "x64")("on warm JVMs of ZooKeeper 3.6.3", () => {
    const { result } = tryRelease("zookeeper-3.6.3", cwd);
    expect(result).toMatchObject({ status: "passed", jvmStart: "warm" });
  });
});
