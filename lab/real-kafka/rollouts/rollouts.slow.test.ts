/** Rollouts and settings on real Kafka. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { withoutCase } from "../../../extensions/real-kafka/watchers/testing/wrong-data.ts";
import { causesOf } from "../../../src/trial/outcome/outages/outages.ts";
import { seeds, sized, soakOnly } from "../../../src/util/testing/samples.ts";

const cwd = mkdtempSync(join(tmpdir(), "rollouts-"));
afterAll(() => rmSync(cwd, { recursive: true }));
const lacksTool = ["javac", "mvn", "cc"].some(
  (tool) => spawnSync("sh", ["-c", `command -v ${tool}`]).status !== 0,
);

function run(line: string, seed = 1) {
  const words = line
    .split(" ")
    .map((word) => (word.endsWith(".yaml") ? join(import.meta.dirname, word) : word));
  const trial = join(import.meta.dirname, "../../../bin/trial.js");
  const command = [trial, "run", ...words, "--seed", `${seed}`, "--real", "--json"];
  const { stdout, stderr, status } = spawnSync(process.execPath, command, {
    cwd,
    encoding: "utf8",
  });
  expect(stdout, stderr).not.toBe("");
  const result = JSON.parse(stdout);
  expect(
    withoutCase(result.coverage?.evaluated ?? []),
    "evaluated, but never shown to fail",
  ).toEqual([]);
  return {
    ...result,
    exitCode: status,
    unfired: result.untested
      .map(({ reason }) => reason)
      .filter((one) => one.includes("never fired")),
  };
}

describe.skipIf(lacksTool)("real Kafka", { timeout: 1_500_000 }, () => {
  test.each([
    ["kraft", 4, "GroupSteps"],
    ["zookeeper", 4, "ControllerFencing"],
  ])("evaluates only checks that can fail in %s mode", (mode, seed, check) => {
    expect(run(`kafka-search --mode ${mode}`, seed).coverage.evaluated).toContain(check);
  });

  test("is inconclusive if a broker reads a setting differently", () => {
    expect(run("misread-setting.yaml")).toMatchObject({
      verdict: "unknown",
      why: "b1 runs with broker.rack=zÃ¼rich instead of zürich",
    });
  });

  test("serves a Java consumer from a follower", () => {
    expect(run("fetch-from-followers.yaml")).toMatchObject({ status: "passed", unfired: [] });
  });

  test("keeps an older release's levels until a step raises them, and then producers use them", () => {
    const { trialStatus, unfired, steps } = run("raised-features.yaml");
    expect([trialStatus, unfired]).toEqual([
      "passed",
      [expect.stringContaining("step after starts")],
    ]);
    const [after, restart] = steps.slice(-2);
    expect(after.acknowledged).toBeGreaterThan(0);
    expect(restart.to - restart.from).toBeGreaterThan(4_000_000);
  });

  test("blames a shutdown for the time in which the new leader waits for its followers", () => {
    const { status, outcome } = run("upgrade", 4);
    const roots = outcome.outages.flatMap((outage) =>
      causesOf(outage).map(({ root }) => root?.description),
    );
    expect([status, roots]).toEqual(["passed", ["the rollout shut down b2"]]);
  });

  test.each([
    "migration-revert",
    "quotas-and-acls.yaml",
    ...soakOnly("migration", "empty-migration-znode"),
  ])("passes %s", (name) => {
    expect(run(name).status).toBe("passed");
  });

  test.each([
    ["edited-znode.yaml", ["DualWriteKeepsUp", "MigrationKeepsMetadata"]],
    ["finalized-early.yaml", ["RolloutCompletes"]],
    ["small-segments.yaml", ["KafkaStaysUp"]],
  ])("fails the checks in %s", (file, checks) => {
    expect(run(file).violations.map(({ check }) => check)).toEqual(expect.arrayContaining(checks));
  });

  test.each([
    ["{ retire: controllers }", "Convergence"],
    ...soakOnly(
      ["{ roll: controllers, mode: kraft }, { until: finalized }", "RolloutCompletes"],
      ["{ roll: brokers, mode: kraft }, { retire: zookeeper }, { wait: 8s }", "DualWriteKeepsUp"],
    ),
  ])("does not pass a migration that ends with %s", (steps, check) => {
    const file = join(cwd, "unfinished.yml");
    const start =
      "{ start: controllers }, { roll: brokers, mode: migration }, { until: dual-write }";
    writeFileSync(
      file,
      `name: unfinished\ndescription: a\ntimeouts: fast\nduration: 1s\nconverge: 4s
cluster: { zookeeper: 1, brokers: 1 }\ntopics: [{ name: orders, replicationFactor: 1 }]\nproducers: [{ rate: 5 }]
admin: [{ at: 6s, configure: orders, set: { retention.ms: 7777777 } }]
rollout: { controllers: 1, patience: 4s, steps: [${start}, ${steps}] }`,
    );
    expect(run(file).violations.map((one) => one.check)).toContain(check);
  });

  test("names the steps and faults that found their server out of service", () => {
    const { untested, notes = [] } = run("forgotten-start.yaml");
    expect([...untested.map(({ reason }) => reason), ...notes].join("\n")).toMatch(
      /(?=.*skipped ctl1)(?=.*had no effect: ctl1 was not running)/s,
    );
  });

  const SMALL = "--set brokers=1 --set zookeeper=1 --set rollout.controllers=1";
  function migrateWith(...lines) {
    const single = ["default", "offsets.topic", "transaction.state.log"].map(
      (prefix) => `${prefix}.replication.factor=1`,
    );
    const file = ["broker.id=1", "transaction.state.log.min.isr=1", ...single, ...lines];
    writeFileSync(join(cwd, "server.properties"), file.join("\n"));
    return run(`migration --config server.properties ${SMALL} --set rollout.patience=4s`);
  }

  test("with a file, stops before the step whose file Kafka rejects, and stores no secret", () => {
    const { violations, steps, failureFile } = migrateWith(
      "inter.broker.protocol.version=3.3",
      "ssl.key.password=hunter2",
    );
    expect(violations.map(({ observed }) => observed)).toEqual([
      expect.stringMatching(/^step 3 .* cannot start: Kafka 3.9.2 rejects .* 3.4 or higher/),
    ]);
    expect(steps.filter(({ from }) => from !== null)).toHaveLength(2);
    expect(readFileSync(join(cwd, failureFile), "utf8")).not.toContain("hunter2");
  });

  test("with a file, says why the metadata is not copied", () => {
    const { violations, runbook } = migrateWith("inter.broker.protocol.version=3.7");
    expect(violations[0].observed).toContain("registration of b1 with UNSUPPORTED_VERSION");
    expect(runbook.rejections[0].reason).toContain("inter.broker.protocol.version");
  });

  test("raises kraft.version", () => {
    expect(run("dynamic-quorum.yaml").status).toBe("passed");
  });

  test.each([
    ["epoch-ahead-after-revert", ""],
    // The last needs cold JVMs of another release.
    ...soakOnly(
      ["version-behind-after-revert", ""],
      ["migration-write-unanswered", ""],
      ["controller-never-registers", ""],
      ["migration-event-dropped", ""],
      ["unfencing-rolled-back", ""],
      ["empty-migration-znode", " --kafka 3.9.1 --cold"],
    ),
  ])("shows the bug %s", (name, flags) => {
    expect(run(name + flags)).toMatchObject({ status: "known-bug", knownBugs: [{ name }] });
  });

  test.each([
    "migration-write-unanswered",
    ...soakOnly("controller-never-registers", "migration-event-dropped", "unfencing-rolled-back"),
  ])("works around %s, and completes", (name) => {
    const { status, steps, knownBugs } = run(`${name} --set rollout.workarounds=true`);
    expect(knownBugs.map((bug) => bug.name)).toContain(name);
    expect([status, steps.at(-1).to]).toEqual(["known-bug", expect.any(Number)]);
  });

  test.each(seeds(1, 5))("repeats seed %i of the search", (seed) => {
    const size = sized(" --set zookeeper=1 --set rollout.controllers=1", "");
    const line = `migration --set rollout.search=true --set timeouts=fast${size}`;
    expect(run(line, seed).fingerprint).toBe(run(line, seed).fingerprint);
  });
});
