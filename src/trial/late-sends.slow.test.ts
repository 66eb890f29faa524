/** A send on which the producer has given up reaches the broker after a later one. */
import { expect, it } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

function run(fields) {
  const text = `name: late\ndescription: A late request.\ntimeouts: fast\nduration: 6s\n${fields}`;
  return runTrial({ scenario: resolveScenario(parseScenarioFile(text, "late"), "1"), seed: "1" });
}

function waiverOfLateSend(producerConfig, brokerConfig = "") {
  const { violations, outside } = run(`
cluster: { zookeeper: 1, brokers: 1, config: { ${brokerConfig} } }
topics: [{ name: orders, replicationFactor: 1 }]
producers:
  - config: { request.timeout.ms: 1000, delivery.timeout.ms: 1000, ${producerConfig} }
    sends: [{ at: 100ms, to: orders-0 }, { at: 600ms, to: orders-0 }, { at: 2s, to: orders-0 }]
faults: [{ delay-messages: b1, type: Produce.request, at: 500ms, for: 200ms, by: 4s }]`);
  expect(violations).toEqual([]);
  return outside.find(({ check }) => check === "nonmonotonic-send")?.waiver;
}

it("is stored out of order without idempotence", () => {
  expect(waiverOfLateSend("acks: 1")).toBe("abandoned-send");
});

it("is fenced with idempotence, unless the broker has forgotten the producer", () => {
  const expiry = "producer.id.expiration.ms: 1000, producer.id.expiration.check.interval.ms: 200";
  expect(waiverOfLateSend("acks: all")).toBeUndefined();
  expect(waiverOfLateSend("acks: all", expiry)).toBe("producer-expired");
});

it("is recognized by a value that is not ASCII", () => {
  const { violations, outside } = run(`
cluster:
  zookeeper: 1
  brokers: 1
  config: { producer.id.expiration.ms: 1000, producer.id.expiration.check.interval.ms: 300 }
topics: [{ name: orders, replicationFactor: 1 }]
consumers: [{}]
producers: [{ rate: 30, keys: 0, value: "{{id}} für 5 €", config: { request.timeout.ms: 1000 } }]
faults: [{ partition: b1, at: 630ms, for: 1170ms }]`);
  expect(violations).toEqual([]);
  expect(outside).toContainEqual(
    expect.objectContaining({ check: "duplicate", waiver: "producer-expired" }),
  );
});

it("does not disturb the abort of a transaction whose ID has expired", () => {
  const { violations } = run(`
kafka: "4.4"
cluster:
  config:
    transaction.state.log.num.partitions: 1
    transactional.id.expiration.ms: 200
    transaction.remove.expired.transaction.cleanup.interval.ms: 100
topics: [{ name: orders, partitions: 3 }]
transfers: { count: 2, rate: 1, aborts: 0 }
consumers: [{}]
faults:
  - { delay-messages: b1, type: Produce.request, by: 100ms, at: 1s }
  - { delay-messages: clients, type: InitProducerId.response, by: 150ms, at: 1s }`);
  expect(violations).toEqual([]);
});
