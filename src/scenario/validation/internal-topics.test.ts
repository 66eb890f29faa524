import { expect, test } from "vitest";
import { resolveScenario } from "../scenario.ts";
import { parseScenarioFile } from "../scenario-file.ts";

const ONE_PARTITION = "cluster: { config: { transaction.state.log.num.partitions: 1 } }";

test.each([
  [
    "topics: [{ name: a }, { name: __consumer_offsets }]\nconsumers: [{ group: g }]",
    "g would have no coordinator, because offsets.topic.num.partitions is 50",
  ],
  [
    `topics: [{ name: __transaction_state }]\nproducers: [{}]\n${ONE_PARTITION}`,
    "the clients need another topic",
  ],
  [
    `topics: [{ name: __transaction_state }, { name: a }]\ntransfers: {}\n${ONE_PARTITION}`,
    "the clients need another topic",
  ],
  [
    "topics: [{ name: a }, { name: __share_group_state }]\nproducers: [{ topics: [__share_group_state] }]",
    "the clients need another topic",
  ],
])("%s is rejected", (text, message) => {
  expect(() => resolveScenario(parseScenarioFile(text, "a.yaml"), "1")).toThrow(message);
});

test.each([
  "topics: [{ name: a }, { name: __consumer_offsets, partitions: 2 }]",
  "topics: [{ name: a }, { name: __transaction_state }]",
  "topics: [{ name: a }, { name: __consumer_offsets, partitions: 4 }]\nconsumers: [{ group: g }]",
  "topics: [{ name: a }, { name: __consumer_offsets, partitions: 60 }]\nconsumers: [{ group: g }]",
])("%s still runs, as it did in 1.2.0", (text) => {
  expect(resolveScenario(parseScenarioFile(text, "a.yaml"), "1").scenario.topics).toHaveLength(2);
});
