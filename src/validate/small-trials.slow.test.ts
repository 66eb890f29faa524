/** Small trials in which one operation overlaps one fault, each with the verdict that Kafka's rules give. */

import { afterEach, describe, expect, it, vi } from "vitest";
import { findScenario, parseSource } from "../campaign/library.ts";
import { PartitionQueue } from "../model/clients/producer/partition-queue.ts";
import { ConfigChangeListener } from "../model/kafka/broker/topic-configs.ts";
import { Partition } from "../model/kafka/replica/partition.ts";
import { ErrorCode } from "../protocol/errors.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { lossesOf } from "../trial/judge/losses.ts";
import { runTrial } from "../trial/trial.ts";

function run(text, variant = null) {
  const file = parseScenarioFile(
    `name: small\ndescription: A small trial.\ntimeouts: fast\n${text}`,
    "small",
  );
  return runTrial({ scenario: resolveScenario(file, "1"), seed: "1", variant });
}

afterEach(() => vi.restoreAllMocks());

it("a group need not read a topic that was created after it subscribed", () => {
  const { violations, coverage } = run(`
duration: 2s
checkRecovery: true
topics: [{ name: orders }]
producers: [{ rate: 2 }]
consumers: [{ group: billing }]
admin: [{ at: 500ms, create-topic: unused }]`);
  expect(violations).toEqual([]);
  expect(coverage.evaluated).toContain("EverybodyGoesOn");
});

it.each(["kill", "power-off"])("a %s at any write of the cleaner loses no record", (by) => {
  for (let nth = 1; nth <= 9; nth++) {
    const sends = [..."xxyzw"].map(
      (key, i) => `{ at: ${50 * i + 50}ms, to: orders-0, key: ${key} }`,
    );
    const { violations, outcome } = run(`
duration: 3s
cluster: { brokers: 1, config: { log.cleaner.backoff.ms: 2000 } }
topics:
  - name: orders
    replicationFactor: 1
    config: { cleanup.policy: compact, segment.bytes: 300, flush.messages: 1 }
producers: [{ sends: [${sends}] }]
faults: [{ crash-point: b1, at: 400ms, for: 2500ms, step: write, nth: ${nth}, by: ${by} }]`);
    expect([nth, violations, outcome.lost]).toEqual([nth, [], 0]);
  }
});

const KRAFT = `kafka: "4.4"
duration: 6s
converge: 10s
cluster:
  controllers: 1
  config:
    min.insync.replicas: 2
    auto.create.topics.enable: false
    offsets.topic.num.partitions: 1
    log.initial.task.delay.ms: 100
    log.retention.check.interval.ms: 200`;
const ORDERS = `${KRAFT}
topics: [{ name: orders, replicas: [[1, 2, 3]] }, { name: invoices }]`;
const LOADED = `${ORDERS}
producers: [{ rate: 5, topics: [orders] }]`;
const RECREATED = `${KRAFT}
topics: [{ name: orders, config: { retention.ms: 500 } }]
producers: [{ sends: [{ at: 1s, to: orders-0 }] }]
admin: [{ at: 100ms, delete-topic: orders }, { at: 500ms, create-topic: orders }]`;
const DELETED = `${ORDERS}
producers: [{ sends: [{ at: 100ms, to: invoices-0 }, { at: 100ms, to: orders-0 }] }]
consumers: [{ group: billing, config: { auto.commit.interval.ms: 200 } }]
admin: [{ at: 5s, delete-topic: invoices }]`;
/** Broker 2 is eligible when the last leader crashes. It restarts too, but cannot register yet. */
const ELIGIBLE = `${LOADED}
faults:
  - { stop: b3, at: 200ms, for: 5800ms }
  - { stop: b2, at: 800ms, for: 2s }
  - { partition: b2, at: 2s, for: 4s }
  - { kill: b1, at: 1500ms, for: 2500ms }`;
const LAGGING_LEADER = `${LOADED}
faults: [{ stop: b1, at: 1s, for: 2s }, { latency: b2, peers: controllers, by: 200ms, at: 500ms, for: 2s }]`;

it.each([
  ["RetentionAsConfigured", "recreated-topic-keeps-settings", RECREATED],
  [
    "NodesMatchMetadata",
    "recreated-topic-keeps-settings",
    RECREATED.replace("ms: 500", "ms: 500000"),
  ],
  ["NodesMatchMetadata", "deleted-topic-stays-cached", DELETED],
  ["RemovalsLogged", "tombstones-not-written", DELETED],
  ["LeaderFromIsr", "last-leader-before-eligible", ELIGIBLE],
  ["ExcusesHaveCauses", "follower-gives-up-on-any-error", LAGGING_LEADER],
  ["ExcusesHaveCauses", "shutdown-without-handover", LAGGING_LEADER],
  [
    "ExcusesHaveCauses",
    "delete-records-deletes-all",
    `${LOADED}\nadmin: [{ at: 2s, delete-records: orders-0, before: 2 }]`,
  ],
])("%s holds, and catches %s", (check, variant, text) => {
  const { violations, outcome } = run(text);
  expect([violations, outcome.lost]).toEqual([[], 0]);
  expect(run(text, variant).violations.map((one) => one.check)).toContain(check);
});

it("only a restarted broker applies a deleted topic's retention, which loses the record", () => {
  expect(run(RECREATED)).toMatchObject({ status: "passed", outcome: { deleted: 0 } });
  const result = run(`${RECREATED}\nfaults: [{ stop: brokers, at: 2s, for: 1s }]`);
  expect(lossesOf(result)).toMatchObject([{ cause: "settings-of-deleted-topic", records: 1 }]);
});

describe.each(["", "{ pause: b3, at: 1s, for: 10ms }"])(
  "acks=0 under the faults [%s]",
  (faults) => {
    const text = `${ORDERS}
producers: [{ rate: 5, topics: [orders], config: { acks: 0 } }]
faults: [${faults}]`;

    it("blames a limit that an operator has lowered", () => {
      const { status, outside } = run(
        `${text}\nadmin: [{ at: 2s, configure: orders, set: { max.message.bytes: 10 } }]`,
      );
      expect(status).toBe("expected");
      for (const { because } of outside) expect(because).toContain("max.message.bytes=10");
    });

    it("does not excuse a leader that rejects a valid record", () => {
      vi.spyOn(Partition.prototype, "append").mockReturnValueOnce(ErrorCode.MESSAGE_TOO_LARGE);
      expect(run(text).status).toBe("violated");
    });
  },
);

function runShipped(name, seed, set = {}) {
  const file = parseSource(findScenario(name, process.cwd()));
  const overrides = Object.entries(set).map(([key, value]) => ({ key, value }));
  return runTrial({ scenario: resolveScenario(file, seed, overrides), seed });
}

it.each(["1", "2", "4"])(
  "the producer's focus catches one that lets its retries expire, in seed %s",
  (seed) => {
    const checks = () =>
      runShipped("focused", seed, { focus: "producer" }).violations.map(({ check }) => check);
    expect(checks()).toEqual([]);
    const { readyAt } = PartitionQueue.prototype;
    vi.spyOn(PartitionQueue.prototype, "readyAt").mockImplementation(function (now, ...rest) {
      return this.waiting[0].attempts > 0 ? now + 1_000_000 : readyAt.call(this, now, ...rest);
    });
    expect(checks()).toContain("OwedOutcome");
  },
);

it.each([
  ["marker-applies-next-offsets", "3.9", "known-bug"],
  ["marker-applies-next-offsets", "4.4", "passed"],
  ["marker-too-large", "4.4", "known-bug"],
])("%s has the status of real Kafka %s", (name, kafka, status) => {
  expect(runShipped(name, "1", { kafka }).status).toBe(status);
});

it("a consumer that is no member cannot commit for a group that has members", () => {
  const { status, outcome } = run(`${LOADED}
consumers: [{ group: billing, commit: never }, { assign: true, config: { group.id: billing } }]`);
  expect(status).toBe("expected");
  expect(outcome.stuck).toMatchObject([{ of: "commits", error: "COMMIT_FAILED" }]);
});

it("a broker cannot blame ZooKeeper for a configuration that its server had", () => {
  const { read } = ConfigChangeListener.prototype;
  vi.spyOn(ConfigChangeListener.prototype, "read").mockImplementation(function* (topics) {
    yield* read.call(this, topics);
    return topics;
  });
  const { violations } = run("duration: 1s\ntopics: [{ name: orders }]\nproducers: [{ rate: 2 }]");
  expect(violations.map(({ check }) => check)).toContain("ExcusesHaveCauses");
});

it("a log whose topic ID was never written takes the one that the controller names", () => {
  const { status } = run(`
mode: zookeeper
duration: 3s
converge: 20s
topics: [{ name: orders }]
producers: [{ sends: [{ at: 100ms, to: orders-0 }] }]
admin: [{ at: 1s, create-topic: invoices }]
faults: [{ disk-full: b2, at: 1s, for: 500ms }]`);
  expect(status).toBe("passed");
});
