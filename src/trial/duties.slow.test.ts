/** Each duty holds in a small cluster under a fault, and fails for a variant that neglects it. */
import { describe, expect, it } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

const GROUP = "consumers: [{ count: 2, group: billing, config: { session.timeout.ms: 1000 } }]";
const IMPATIENT_GROUP = `consumers:
  - { group: billing, config: { max.poll.interval.ms: 1500, session.timeout.ms: 10000 } }`;
const CONSUMER_GROUP = `kafka: "4.4"
consumers: [{ count: 2, group: billing, config: { group.protocol: consumer } }]`;
const DELETION = `${GROUP}
admin: [{ at: 2s, delete-topic: invoices }]`;
const TRANSACTIONS = `${GROUP}
streams: { count: 1, from: orders, to: invoices }`;

function run(mode, faults, variant, workload = GROUP) {
  const text = `
name: duties
description: A fault gives some nodes something to do.
mode: ${mode}
timeouts: fast
duration: 6s
converge: 20s
cluster:
  config:
    offsets.topic.num.partitions: 1
    replica.lag.time.max.ms: 4000
    transaction.state.log.num.partitions: 1
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000
topics:
  - { name: orders, replicas: [[1, 2, 3]] }
${workload.includes("invoices") ? "  - { name: invoices, replicas: [[2, 3, 1]] }" : ""}
producers: [{ rate: 5, topics: [orders], config: { request.timeout.ms: 500, delivery.timeout.ms: 600 } }]
${workload}
faults: [${faults}]`;
  const scenario = resolveScenario(parseScenarioFile(text, "duties"), "1");
  return runTrial({ scenario, seed: "1", variant, verdictOnly: true });
}

const DEPOSED = "{ partition: b1, peers: zookeeper, at: 1s, for: 3s }";
const MOVED = `{ partition: "coordinator(billing)", peers: zookeeper, at: 2s, for: 2500ms }`;
const LOST_PROPOSAL = `{ kill: b3, at: 500ms, for: 2s },
  { drop-messages: brokers, type: AlterPartition.request, at: 1s, for: 5s }`;
const LOST_SYNC = "{ drop-messages: brokers, type: SyncGroup.request, at: 0s, for: 6s }";
const LATE_MARKER = `{ session-expiry: b2, at: 3s },
  { delay-messages: brokers, type: WriteTxnMarkers.request, by: 2500ms, at: 2s, for: 1s }`;

describe.each([
  ["RolesFollowController", "leader-ignores-demotion", "zookeeper", DEPOSED],
  ["RolesFollowController", "leader-ignores-demotion", "kraft", DEPOSED],
  ["RolesFollowController", "leader-ignores-demotion", "kraft", "{ stop: b1, at: 1s, for: 4s }"],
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
  ["LeadersWatchForLag", "lag-checked-too-rarely", "kraft", ""],
  ["IsrProposalsRepeated", "isr-proposal-not-repeated", "zookeeper", LOST_PROPOSAL],
  [
    "BrokersKeepHeartbeating",
    "broker-backs-off-too-long",
    "kraft",
    "{ partition: b1, at: 1s, for: 2s }",
  ],
  [
    "SilentBrokersFenced",
    "dead-broker-unnoticed-at-failover",
    "kraft",
    "{ kill: b2, at: 1s, for: 5s }, { kill: controller, at: 1s }",
  ],
  [
    "ElectionsRepeated",
    "candidate-backs-off-too-long",
    "kraft",
    "{ partition: ctl1, at: 1s, for: 5s }",
  ],
  ["ControllerFollowsWatches", "deletion-requests-unhandled", "zookeeper", "", DELETION],
  ["RebalancesEnd", "silent-leader-waited-for", "zookeeper", LOST_SYNC, IMPATIENT_GROUP],
  ["MembersKeepHeartbeating", "heartbeats-too-rare", "zookeeper", ""],
  ["MembersKeepHeartbeating", "heartbeats-too-rare", "kraft", "", CONSUMER_GROUP],
  [
    "SilentMembersRemoved",
    "expired-members-stay",
    "kraft",
    "{ pause: c1, at: 1s, for: 5s }",
    CONSUMER_GROUP,
  ],
  [
    "ZooKeeperServersRejoin",
    "zookeeper-server-stays-out",
    "zookeeper",
    "{ kill: zk1, at: 1s, for: 1s }",
  ],
  ["MarkersSent", "refused-marker-forgotten", "zookeeper", LATE_MARKER, TRANSACTIONS],
  ["TransactionTimeoutsWatched", "timeouts-checked-once", "kraft", "", TRANSACTIONS],
])("%s", (check, variant, mode, faults, workload = GROUP) => {
  it(`holds in ${mode} mode`, () => {
    const { violations, coverage } = run(mode, faults, null, workload);
    expect(violations).toEqual([]);
    expect(coverage.evaluated).toContain(check);
  });

  it(`catches ${variant} in ${mode} mode`, () => {
    expect(run(mode, faults, variant, workload).violations.map((one) => one.check)).toContain(
      check,
    );
  });
});

it.each(["pause: brokers", "slow: brokers, by: 300ms", "disk-stall: servers"])(
  "a node that is held up misses no deadline: %s",
  (fault) => {
    expect(run("kraft", `{ ${fault}, at: 2s, for: 2s }`, null).violations).toEqual([]);
  },
);
