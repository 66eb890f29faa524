/** The examples of Kafka Connect and Kafka Streams, each next to the control that fails. */
import { spawnSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { expectTrial } from "../../entries/testing.ts";
import { missing } from "../../extensions/runtime/jvm/testing/missing.ts";

const lacksMaven = spawnSync("sh", ["-c", "command -v mvn"]).status !== 0;

describe.skipIf(missing || lacksMaven)("after a kill", { timeout: 600_000 }, () => {
  test.each([
    ["java-connect", "exactly-once", "at-least-once", "imported-once"],
    ["java-streams-flush", "unflushed", "flushed", "tallied-once"],
  ])("%s passes as %s, and repeats an order as %s", (folder, right, wrong, check) => {
    const trial = (name: string) => expectTrial(`examples/${folder}/${name}.yaml`, { seeds: 1 });
    trial(right).toHold();
    expect(trial(wrong).toViolate(check).violations[0]?.observed).toMatch(/ 2 times$/);
  });
});
