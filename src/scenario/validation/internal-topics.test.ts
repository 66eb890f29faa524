import { expect, test } from "vitest";
import { resolveScenario } from "../scenario.ts";
import { parseScenarioFile } from "../scenario-file.ts";

const ONE_PARTITION = "cluster: { config: { transaction.state.log.num.partitions: 1 } }";

test.each([
  [
    "topics: [{ name: a }, { name: __consumer_offsets, partitions: 2 }]",
    "__consumer_offsets must have 50 partitions, as offsets.topic.num.partitions says",
  ],
  [`topics: [{ name: __transaction_state }]\n${ONE_PARTITION}`, "the clients need another topic"],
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
