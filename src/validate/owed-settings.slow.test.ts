/** The owed outcome must allow for every wait that a setting asks for. */
import { expect, it } from "vitest";
import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../model/clients/config.ts";
import { BROKER_DEFAULTS } from "../model/kafka/config.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "../trial/trial.ts";

const DEFAULTS = {
  broker: BROKER_DEFAULTS,
  producer: PRODUCER_DEFAULTS,
  consumer: CONSUMER_DEFAULTS,
};
const WAITS = Object.entries(DEFAULTS).flatMap(([owner, defaults]) =>
  Object.keys(defaults)
    .filter((key) => /(backoff|wait|linger|delay|heartbeat).*\.ms$/.test(key))
    .map((key) => ({ owner, key })),
);

function scenarioWith({ owner, key }) {
  const of = (section) => (section === owner ? { [key]: 25_000 } : {});
  const text = JSON.stringify({
    ...{ name: "waits", description: "One wait is long.", kafka: "4.4", timeouts: "fast" },
    ...{ duration: "35s", converge: "3m", owed: {} },
    cluster: { controllers: 1, config: { "offsets.topic.num.partitions": 1, ...of("broker") } },
    topics: [{ name: "orders", config: { "min.insync.replicas": 3 } }],
    producers: [{ rate: 2, config: { "delivery.timeout.ms": 120_000, ...of("producer") } }],
    consumers: [{ group: "billing", config: of("consumer") }],
    faults: [{ kill: "leader(orders-0)", at: "3s", for: "1s" }],
  });
  try {
    return [
      {
        key: `${owner} ${key}`,
        scenario: resolveScenario(parseScenarioFile(text, "waits.yaml"), "1"),
      },
    ];
  } catch {
    // Kafka rejects some of these values too.
    return [];
  }
}

it("blames no wait that a setting asks for", { timeout: 120_000 }, () => {
  const valid = WAITS.flatMap(scenarioWith);
  const blamed = valid.flatMap(({ key, scenario }) =>
    runTrial({ scenario, seed: "1" })
      .violations.filter(({ check }) => check === "OwedOutcome")
      .slice(0, 1)
      .map(({ observed }) => `${key}: ${observed}`),
  );
  expect(valid.length).toBeGreaterThan(15);
  expect(blamed).toEqual([]);
});
