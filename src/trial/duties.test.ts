/** Each duty holds in a small cluster under a fault, and fails for a variant that neglects it. */
import { describe, expect, it } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

function run(mode, faults, variant) {
  const text = `
name: duties
description: A fault gives some nodes something to do.
mode: ${mode}
timeouts: fast
duration: 6s
converge: 20s
cluster: { config: { offsets.topic.num.partitions: 1, replica.lag.time.max.ms: 4000 } }
topics: [{ name: orders, replicas: [[1, 2, 3]] }]
producers: [{ rate: 5, config: { request.timeout.ms: 500, delivery.timeout.ms: 600 } }]
consumers: [{ count: 2, group: billing, config: { session.timeout.ms: 1000 } }]
faults: [${faults}]`;
  const scenario = resolveScenario(parseScenarioFile(text, "duties"), "1");
  return runTrial({ scenario, seed: "1", variant, verdictOnly: true });
}

const DEPOSED = "{ partition: b1, peers: zookeeper, at: 1s, for: 3s }";
const MOVED = `{ partition: "coordinator(billing)", peers: zookeeper, at: 2s, for: 2500ms }`;

describe.each([
  ["RolesFollowController", "leader-ignores-demotion", "zookeeper", DEPOSED],
  ["RolesFollowController", "leader-ignores-demotion", "kraft", DEPOSED],
  ["FollowersKeepFetching", "follower-backs-off-too-long", "kraft", "{ reset: b2, at: 1s }"],
  ["RequestsAnswered", "write-outlasts-its-timeout", "kraft", "{ pause: b2, at: 1s, for: 1400ms }"],
  [
    "VotersLeaveSilentLeader",
    "voter-waits-for-silent-leader",
    "kraft",
    "{ kill: controller, at: 1s }",
  ],
  ["CoordinatorsFollowLeaders", "coordinator-not-unloaded", "kraft", MOVED],
  ["SilentMembersRemoved", "expired-members-stay", "zookeeper", "{ pause: c1, at: 3s, for: 2s }"],
  ["SendsComplete", "batches-never-expire", "zookeeper", "{ partition: p1, at: 1s, for: 4s }"],
])("%s", (check, variant, mode, faults) => {
  it(`holds in ${mode} mode`, () => {
    const { violations, coverage } = run(mode, faults, null);
    expect(violations).toEqual([]);
    expect(coverage.evaluated).toContain(check);
  });

  it(`catches ${variant} in ${mode} mode`, () => {
    expect(run(mode, faults, variant).violations.map((one) => one.check)).toContain(check);
  });
});

it.each(["pause: brokers", "slow: brokers, by: 300ms", "disk-stall: servers"])(
  "a node that is held up misses no deadline: %s",
  (fault) => {
    expect(run("kraft", `{ ${fault}, at: 2s, for: 2s }`, null).violations).toEqual([]);
  },
);
