import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

function timeToSync(fields, throughput, padding) {
  const text = JSON.stringify({
    kafka: "4.4",
    duration: "20s",
    topics: [{ name: "clicks", replicas: [[1, 2, 3]] }],
    producers: [{ throughput, padding, config: { acks: 1, "enable.idempotence": false } }],
    consumers: [],
    faults: [{ stop: "b2", at: "1s", for: "10s" }],
    ...fields,
  });
  const scenario = resolveScenario(parseScenarioFile(text, "copy.yaml"), "1");
  return runTrial({ scenario, seed: "1" }).outcome.resync.time;
}

test.each([
  ["a network", "7MB/s", 1_048_576, "36MB/s"],
  ["a network and small fetches", "2MB/s", 300_000, "9MB/s"],
])("a copy through %s takes as long as with small records", (_, throughput, fetch, rate) => {
  const cluster = { controllers: 1, config: { "replica.fetch.max.bytes": fetch } };
  const fields = { cluster, capacity: { b2: { in: rate } } };
  const ratio = timeToSync(fields, throughput) / timeToSync(fields, throughput, "30KB");
  expect(Math.abs(ratio - 1)).toBeLessThan(0.1);
});
