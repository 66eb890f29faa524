/** Runs trials in which the unmodified model does something that only looks like a violation. */
import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

test("an unnoticed restart is not mistaken for the broker's first registration", () => {
  const text = `
name: alone
description: The only broker loses its unflushed records.
timeouts: fast
duration: 6s
cluster: { zookeeper: 1, brokers: 1 }
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 10 }]
faults: [{ power-off: b1, at: 3s, for: 500ms, unsynced: lost }]
`;
  const scenario = resolveScenario(parseScenarioFile(text, "alone.yaml"), "1");
  const { outside } = runTrial({ scenario, seed: "1" });
  const { because } = outside.find(({ waiver }) => waiver === "only-replica-restarted");
  const [lostAt, registeredAt] = because.match(/[\d.]+(?=s)/g).map(Number);
  expect(registeredAt).toBeGreaterThan(lostAt);
});

test("a transfer is not incomplete because one of its partitions has no leader", () => {
  const text = `
name: offline
description: One of two partitions is left without a leader.
kafka: 4.4
timeouts: fast
duration: 6s
converge: 5s
cluster: { controllers: 1, brokers: 4 }
topics:
  - { name: orders, partitions: 2, replicas: [[1, 2], [3, 4]], replicationFactor: 2, config: { min.insync.replicas: 2 } }
transfers: { count: 1, rate: 10, aborts: 0 }
admin:
  - { at: 2s, reassign: orders-1, to: [4] }
faults:
  - { wipe-disk: b4, at: 3s, for: 1s }
`;
  const scenario = resolveScenario(parseScenarioFile(text, "offline.yaml"), "1");
  const { violations, outside } = runTrial({ scenario, seed: "1" });
  expect(violations).toEqual([]);
  expect(outside.map(({ waiver }) => waiver)).toContain("nobody-eligible");
});

test("a transactional record that is stored in a topic and in its successor was sent to both", () => {
  const text = `
name: retried-into-a-new-topic
description: A transaction's write is stored, and then retried after its topic was recreated.
kafka: 4.4
timeouts: fast
duration: 8s
cluster: { controllers: 1, config: { auto.create.topics.enable: false } }
topics: [{ name: orders }, { name: input }]
producers: [{ rate: 5, topics: [input] }]
streams: { count: 1, from: input, to: orders }
consumers: [{ count: 1, topics: [orders] }]
faults: [{ drop-messages: s1, type: Produce.response, at: 1s, for: 1s, times: 1 }]
admin:
  - { at: 2s, delete-topic: orders }
  - { at: 2500ms, create-topic: orders }
`;
  const scenario = resolveScenario(parseScenarioFile(text, "retried.yaml"), "1");
  expect(runTrial({ scenario, seed: "1" }).violations).toEqual([]);
});

test("a stale leader's commits are lost to an unclean election, even if its successor is ahead", () => {
  const text = `
name: overtaken
description: An isolated leader goes on committing after an unclean election.
kafka: "4.4"
timeouts: fast
duration: 6s
cluster: { brokers: 4, controllers: 3 }
topics: [{ name: orders, config: { min.insync.replicas: 1, unclean.leader.election.enable: true } }]
producers: [{ rate: 2, keys: 1, config: { acks: all } }]
consumers: [{}]
faults:
  - { kill: any(followers(orders-0)), at: 100ms, for: 1.5s }
  - { partition: isr(orders-0), at: 1.5s, for: 3s, peers: servers }`;
  const seed = "2";
  const result = runTrial({
    scenario: resolveScenario(parseScenarioFile(text, "overtaken"), seed),
    seed,
  });
  expect(result.violations).toEqual([]);
  expect(result.findings).toHaveProperty("inconsistent-offsets");
});

test("a stream member that starts over rereads from its committed offsets", () => {
  const text = JSON.stringify({
    name: "generated",
    description: "A scenario for the recount.",
    kafka: "3.9",
    timeouts: "fast",
    duration: "11s",
    converge: "40s",
    cluster: {
      zookeeper: 1,
      config: {
        "offsets.topic.replication.factor": 1,
        "offsets.topic.num.partitions": 1,
        "transaction.state.log.num.partitions": 1,
        "auto.create.topics.enable": false,
        "log.initial.task.delay.ms": 500,
        "log.retention.check.interval.ms": 1000,
        "log.cleaner.backoff.ms": 1000,
      },
    },
    topics: [
      {
        name: "orders",
        partitions: 3,
        replicationFactor: 3,
        config: { "min.insync.replicas": 1, "unclean.leader.election.enable": false },
      },
      { name: "results" },
    ],
    producers: [{ topics: ["orders"], rate: 5, keys: 10, maxOpen: 5, config: { acks: 1 } }],
    consumers: [
      {
        group: "billing",
        count: 2,
        commit: "auto",
        processing: "0ms",
        static: false,
        config: {
          "auto.offset.reset": "latest",
          "isolation.level": "read_uncommitted",
          "metadata.max.age.ms": 2000,
          "max.poll.interval.ms": 25000,
        },
        assignor: "cooperative-sticky",
      },
      { topics: ["orders"], reassignEvery: "1h", config: { "auto.offset.reset": "earliest" } },
    ],
    streams: {
      from: "orders",
      to: "results",
      config: { "processing.guarantee": "at_least_once", "commit.interval.ms": 1000 },
    },
    faults: [
      { partition: "coordinator(billing)", at: "6000ms", for: "4700ms" },
      { pause: "any(clients)", at: "500ms", for: "4300ms" },
    ],
    admin: [{ at: "7400ms", "add-partitions": "orders", count: 4 }],
  });
  const seed = "500225";
  const result = runTrial({
    scenario: resolveScenario(parseScenarioFile(text, "over"), seed),
    seed,
  });
  expect(result.violations).toEqual([]);
  expect(result.outcome.reprocessed).toBeGreaterThan(0);
});

test("the final reads return to a corrupt partition once a healthy replica leads it", () => {
  const text = `
name: corrupt-leader
description: The broker with a corrupt batch leads when the final reads start, until a preferred election.
timeouts: fast
kafka: "3.6"
duration: 8s
cluster: { zookeeper: 1 }
topics: [{ name: orders, partitions: 2, replicationFactor: 2, replicas: [[2, 3], [3, 1]] }]
producers: [{ sends: [{ at: 0ms, to: orders-0 }] }]
faults:
  - { bit-rot: b3, at: 3s }
  - { partition: b2, at: 4s, for: 2s, peers: "zk1, b1, b3" }
  - { kill: b1, at: 6s, for: 1s }
`;
  const scenario = resolveScenario(parseScenarioFile(text, "corrupt-leader.yaml"), "3");
  const { violations, outside, phases } = runTrial({ scenario, seed: "3" });
  expect([...violations, ...outside]).toEqual([]);
  const { from, to } = phases.at(-1);
  expect(to - from).toBeGreaterThan(4_000_000);
});

test("a cluster converges although an offset commit is always in flight, as real Kafka does", () => {
  const text = `
name: batched-fetches
description: No faults; followers batch their fetches.
kafka: 4.4
timeouts: fast
duration: 6s
converge: 20s
cluster:
  controllers: 1
  config: { replica.fetch.min.bytes: 10000, replica.fetch.wait.max.ms: 500, offsets.topic.num.partitions: 1 }
topics: [{ name: orders, partitions: 2 }]
producers: [{ rate: 8 }]
consumers: [{ count: 2, group: g }]
`;
  const scenario = resolveScenario(parseScenarioFile(text, "batched-fetches.yaml"), "1");
  expect(runTrial({ scenario, seed: "1" }).violations).toEqual([]);
});

test("sends to a partition that a recreated topic lacks get their time to fail", () => {
  const text = `name: a
description: a
timeouts: fast
duration: 6s
converge: 10s
cluster: { config: { auto.create.topics.enable: false } }
topics: [{ name: orders, partitions: 2 }]
producers: [{ rate: 10 }]
admin: [{ at: 1s, delete-topic: orders }, { at: 2s, create-topic: orders, partitions: 1 }]`;
  const scenario = resolveScenario(parseScenarioFile(text, "a.yaml"), "1");
  expect(runTrial({ scenario, seed: "1" }).violations).toEqual([]);
});

test("the coverage names the checks that stop after ZooKeeper has lost its state", () => {
  const text = `
timeouts: fast
duration: 4s
converge: 5s
cluster: { zookeeper: 1 }
topics: [{ name: orders }]
producers: [{ rate: 2 }]
faults: [{ wipe-disk: zk1, at: 2s, for: 500ms }]
`;
  const scenario = resolveScenario(parseScenarioFile(text, "wiped.yaml"), "1");
  const { partial } = runTrial({ scenario, seed: "1" }).coverage;
  const except = "after the control plane lost committed metadata";
  for (const check of ["ZnodeWritesSerialize", "BrokersUseCommittedState"])
    expect(partial).toContainEqual({ check, except });
});

test.each([
  ["kraft", "controllers"],
  ["kraft", "brokers"],
  ["zookeeper", "brokers"],
])(
  "on %s, the %s miss no deadline while a healed stall still holds their syncs",
  (mode, target) => {
    const text = `
name: stalled
description: A disk stalls for longer than the load lasts.
mode: ${mode}
timeouts: fast
duration: 3s
topics: [{ name: orders, partitions: 1, config: { flush.messages: 1 } }]
producers: [{ rate: 10, config: { acks: 1 } }]
faults: [{ disk-stall: ${target}, at: 2s, for: 6s }]
`;
    const scenario = resolveScenario(parseScenarioFile(text, "stalled.yaml"), "1");
    expect(runTrial({ scenario, seed: "1" }).violations).toEqual([]);
  },
);

test.each(["3.9", "4.4"])(
  "on %s, a broker follows only after it has taken over many partitions",
  (kafka) => {
    const text = `
name: many
kafka: "${kafka}"
timeouts: fast
duration: 5s
topics:
  - { name: many, replicas: [${Array(250).fill("[1, 2, 3]")}] }
  - { name: one, replicas: [[1, 3, 2]] }
producers: [{ rate: 5, topics: [one] }]
faults: [{ kill: b1, at: 500ms }]`;
    const scenario = resolveScenario(parseScenarioFile(text, "many.yaml"), "1");
    expect(runTrial({ scenario, seed: "1" }).violations).toEqual([]);
  },
);
