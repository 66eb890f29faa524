/** Tests that failure files repeat across the corrections to the model's clients and network. */
import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../../trial/trial.ts";
import { failureFile, parseFailureFile } from "./failure-file.ts";
import { recordedOptions } from "./recorded-options.ts";

function run(fault, replicas, formerClients) {
  const text = `timeouts: fast
duration: 9s
cluster:
  config: { offsets.topic.num.partitions: 1, offsets.topic.replication.factor: ${replicas} }
topics: [{ name: orders, partitions: 3 }]
producers: [{ rate: 5, keys: 0 }]
consumers: [{ group: app }]
faults: [{ ${fault}: coordinator(app), at: 2s${fault === "reset" ? "" : ", for: 6s"} }]`;
  const overrides = formerClients ? [{ key: "cluster.formerClients", value: "true" }] : [];
  const scenario = resolveScenario(parseScenarioFile(text, "case.yaml"), "1", overrides);
  return runTrial({ scenario, seed: "1" });
}

const replay = (file) =>
  runTrial(recordedOptions(parseFailureFile(JSON.stringify(file), "failure.json")));

test.each([
  ["kill", 1],
  ["pause", 3],
])(
  "an older file with a %s of the coordinator replays with the former clients",
  (fault, replicas) => {
    const current = run(fault, replicas, false);
    const former = run(fault, replicas, true);
    const file = failureFile(current, { version: "0", build: "test" });
    expect(former.fingerprint).not.toBe(current.fingerprint);
    expect(replay(file).fingerprint).toBe(current.fingerprint);
    expect(replay({ ...file, clientStalls: undefined }).fingerprint).toBe(former.fingerprint);
  },
);

test("a reset of the coordinator's connections gives the same trial with both", () => {
  expect(run("reset", 3, false).fingerprint).toBe(run("reset", 3, true).fingerprint);
});

test("a file of release 0.1.0 replays with the packet loss of that release", () => {
  const [current, former] = [false, true].map((isFormer) => {
    const text = `duration: 3s
cluster: { ${isFormer ? "formerPacketLoss: true" : ""} }
topics: [{ name: orders }]
producers: [{ rate: 20 }]
faults: [{ loss: all, rate: 80%, at: 1s, for: 300ms }]`;
    return runTrial({
      scenario: resolveScenario(parseScenarioFile(text, "case.yaml"), "1"),
      seed: "1",
    });
  });
  const replayed = (version) =>
    replay(failureFile(current, { version, build: "test" })).fingerprint;
  expect(current.outcome.longestOutage).toBe(0);
  expect(former.fingerprint).not.toBe(current.fingerprint);
  expect(replayed("1.0.0")).toBe(current.fingerprint);
  expect(replayed("0.1.0")).toBe(former.fingerprint);
});

test.each([
  ["power-off", "known-bug"],
  ["kill", "passed"],
])(
  "a broker with a new disk has the result of Kafka after a %s, except in an older file",
  (fault, status) => {
    const text = `kafka: 4.4
timeouts: fast
duration: 7s
converge: 10s
cluster: { controllers: 1 }
topics: [{ name: orders, config: { min.insync.replicas: 2 } }]
producers: [{ rate: 2 }]
faults:
  - { wipe-disk: b2, at: 1s, for: 2s }
  - { ${fault}: b2, at: 5s, for: 1s${fault === "kill" ? "" : ", unsynced: lost, torn: never"} }`;
    const current = runTrial({
      scenario: resolveScenario(parseScenarioFile(text, "case.yaml"), "1"),
      seed: "1",
    });
    const file = failureFile(current, { version: "0", build: "test" });
    expect(current.status).toBe(status);
    expect(replay(file).fingerprint).toBe(current.fingerprint);
    expect(replay({ ...file, restartsAsKafka: undefined }).status).toBe("passed");
  },
);

test.each(["4.4", "3.9"])(
  "a failover on %s waits for a follower's backoff, except in an older file",
  (kafka) => {
    const text = `kafka: ${kafka}
duration: 4s
topics: [{ name: orders }]
producers: [{ rate: 20 }]
faults: [{ stop: leader(orders-0), at: 1s, for: 2s }]`;
    const run = (more) =>
      runTrial({
        scenario: resolveScenario(parseScenarioFile(text + more, "case.yaml"), "1"),
        seed: "1",
      });
    const [current, former] = [run(""), run("\ncluster: { formerTiming: true }")];
    expect(current.outcome.latency.max).toBeGreaterThan(900_000);
    expect(former.outcome.latency.max).toBeLessThan(current.outcome.latency.max);
    const file = failureFile(current, { version: "0", build: "test" });
    expect(replay(file).fingerprint).toBe(current.fingerprint);
    const { plan } = failureFile(former, { version: "0", build: "test" });
    const older = { ...file, plan, timingAsKafka: undefined };
    expect(replay(older).fingerprint).toBe(former.fingerprint);
  },
);

test("a plan is one request, except in an older file", () => {
  const text = `timeouts: fast
duration: 2s
cluster: { brokers: 4 }
topics: [{ name: orders, replicas: [[1, 2], [1, 2]] }]
producers: [{ rate: 2 }]
admin:
  - { at: 1s, reassign: orders-0, to: [3, 4], throttle: 100000 }
  - { at: 1s, reassign: orders-1, to: [3, 4], throttle: 100000 }`;
  const trial = (overrides) =>
    runTrial({
      scenario: resolveScenario(parseScenarioFile(text, "case.yaml"), "1", overrides),
      seed: "1",
    });
  const [current, former] = [trial([]), trial([{ key: "cluster.formerMoves", value: "true" }])];
  const file = failureFile(current, { version: "0", build: "test" });
  expect(former.fingerprint).not.toBe(current.fingerprint);
  expect(replay(file).fingerprint).toBe(current.fingerprint);
  expect(replay({ ...file, movesAsPlans: undefined }).fingerprint).toBe(former.fingerprint);
});

test.each([
  ["500ms", 4],
  ["2s", 0],
])(
  "a broker that is killed for %s has synced %i records, because it could not register",
  (down, kept) => {
    const text = `timeouts: fast
duration: 6s
cluster: { zookeeper: 1, brokers: 1 }
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 4 }]
faults:
  - { kill: b1, at: 900ms, for: ${down} }
  - { power-off: b1, at: 5s, for: 1s, unsynced: lost, torn: never }`;
    const scenario = resolveScenario(parseScenarioFile(text, "case.yaml"), "1");
    const current = runTrial({ scenario, seed: "1" });
    const older = replay({
      ...failureFile(current, { version: "0", build: "test" }),
      restartsAsKafka: undefined,
    });
    expect(older.outcome.lost - current.outcome.lost).toBe(kept);
  },
);

test.each([
  ["stop", "passed"],
  ["kill", "known-bug"],
])("a new disk that has seen a %s has the result of Kafka after a power loss", (fault, status) => {
  const text = `kafka: 4.4
timeouts: fast
duration: 10s
converge: 10s
cluster: { controllers: 1 }
topics: [{ name: orders }]
producers: [{ rate: 2 }]
faults:
  - { wipe-disk: b2, at: 1s, for: 2s }
  - { ${fault}: b2, at: 5s, for: 1s }
  - { power-off: b2, at: 8500ms, for: 1s, unsynced: lost, torn: never }`;
  const scenario = resolveScenario(parseScenarioFile(text, "case.yaml"), "1");
  expect(runTrial({ scenario, seed: "1" }).status).toBe(status);
});
