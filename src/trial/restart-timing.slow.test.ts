/** Tests of what Kafka's brokers do around a restart or a failover. */
import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

function run(text: string) {
  const scenario = resolveScenario(parseScenarioFile(text, "case.yaml"), "1");
  return runTrial({ scenario, seed: "1" });
}

test("packet loss ends with its fault", () => {
  const { outcome } = run(`duration: 3s
topics: [{ name: orders }]
producers: [{ rate: 20 }]
faults: [{ loss: all, rate: 80%, at: 1s, for: 300ms }]`);
  expect(outcome?.longestOutage).toBe(0);
});

test.each([
  ["power-off", "known-bug"],
  ["kill", "passed"],
])("a broker with a new disk has the result of Kafka after a %s", (fault, status) => {
  const result = run(`kafka: 4.4
timeouts: fast
duration: 7s
converge: 10s
cluster: { controllers: 1 }
topics: [{ name: orders, config: { min.insync.replicas: 2 } }]
producers: [{ rate: 2 }]
faults:
  - { wipe-disk: b2, at: 1s, for: 2s }
  - { ${fault}: b2, at: 5s, for: 1s${fault === "kill" ? "" : ", unsynced: lost, torn: never"} }`);
  expect(result.status).toBe(status);
});

test.each(["4.4", "3.9"])("a failover on %s waits for a follower's backoff", (kafka) => {
  const { outcome } = run(`kafka: ${kafka}
duration: 4s
topics: [{ name: orders }]
producers: [{ rate: 20 }]
faults: [{ stop: leader(orders-0), at: 1s, for: 2s }]`);
  expect(outcome?.latency?.max).toBeGreaterThan(900_000);
});

test("a broker that could not register after a short kill has synced its records", () => {
  const lostAfter = (down: string) =>
    run(`timeouts: fast
duration: 6s
cluster: { zookeeper: 1, brokers: 1 }
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 4 }]
faults:
  - { kill: b1, at: 900ms, for: ${down} }
  - { power-off: b1, at: 5s, for: 1s, unsynced: lost, torn: never }`).outcome?.lost as number;
  expect(lostAfter("2s") - lostAfter("500ms")).toBe(4);
});

test.each([
  ["stop", "passed"],
  ["kill", "known-bug"],
])("a new disk that has seen a %s has the result of Kafka after a power loss", (fault, status) => {
  const result = run(`kafka: 4.4
timeouts: fast
duration: 10s
converge: 10s
cluster: { controllers: 1 }
topics: [{ name: orders }]
producers: [{ rate: 2 }]
faults:
  - { wipe-disk: b2, at: 1s, for: 2s }
  - { ${fault}: b2, at: 5s, for: 1s }
  - { power-off: b2, at: 8500ms, for: 1s, unsynced: lost, torn: never }`);
  expect(result.status).toBe(status);
});
