import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial, Trial, type TrialOptions } from "../trial.ts";

function withTwoDisks(fields: string, duration = "2s"): TrialOptions {
  const text = `
name: two-disks
description: Each broker has two log directories.
timeouts: fast
duration: ${duration}
converge: 10s
cluster: { config: { log.dirs: "data1,data2" } }
topics: [{ name: orders, partitions: 2 }]
producers: [{ rate: 10 }]
${fields}`;
  return { scenario: resolveScenario(parseScenarioFile(text, "two-disks.yaml"), "1"), seed: "1" };
}

const FAILURE = "{ io-error: b1, directory: data1, at: 200ms, for: 1s }";

test.each(["kraft", "zookeeper"])(
  "healing restarts a broker with a failed directory (%s)",
  (mode) => {
    const options = withTwoDisks(`mode: ${mode}\nfaults: [${FAILURE}]`);
    const { status, notes, plan, fingerprint } = runTrial(options);
    expect(status).toBe("passed");
    expect(notes).toEqual([expect.stringMatching(/^healing restarted b1 .* data1 /)]);
    expect(runTrial({ ...options, plan }).fingerprint).toBe(fingerprint);
  },
);

test("healing leaves a broker alone that has restarted since", () => {
  const options = withTwoDisks(`faults: [${FAILURE}, { fast-restart: b1, at: 1500ms }]`);
  expect(runTrial(options)).toMatchObject({ status: "passed", warnings: [] });
});

test("healing does not hide a directory that failed without a fault", () => {
  const trial = new Trial(withTwoDisks(""));
  trial.start();
  const disk = trial.world.nodeNamed("b1")?.disk ?? expect.unreachable();
  disk.failingPrefixes = ["data1/"];
  trial.advance(trial.world.now + 1_000_000);
  disk.failingPrefixes = [];
  expect(trial.finish().violations.map(({ check }) => check)).toContain("Convergence");
});

test("a broker that starts without a directory and is paused need not host its replicas", () => {
  const options = withTwoDisks(
    `mode: kraft
faults:
  - { stop: b1, at: 0s, for: 1s }
  - { io-error: b1, directory: data1, at: 900ms }
  - { pause: b1, at: 1001ms, for: 100ms }`,
    "5s",
  );
  expect(runTrial(options).violations).toEqual([]);
});

test("a KRaft broker with an offline directory creates a replica that is reassigned to it", () => {
  const options = withTwoDisks(
    `mode: kraft
faults: [{ io-error: b1, directory: data2, at: 1s }]
admin:
  - { at: 100ms, reassign: orders-0, to: [2, 3] }
  - { at: 3s, reassign: orders-0, to: [2, 3, 1] }`,
    "5s",
  );
  const events: string[] = [];
  const onWorld = ({ world: { observers } }) => {
    observers.on("LogDirectoryFailed", () => events.push("failed"));
    observers.on("NodeStopping", () => events.push("restarted"));
    observers.on("LogLoaded", (o) => o.broker === 1 && o.partition === 0 && events.push("opened"));
  };
  runTrial({ ...options, onWorld });
  expect(events.join()).toContain("failed,opened,restarted");
});
