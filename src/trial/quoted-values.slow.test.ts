/** The checks see a record's bytes, but their sentences must have the text that the user wrote. */
import { expect, it } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

it.each([
  {
    check: "lost-write",
    value: "{{id}} für 5 €",
    config: "{ acks: 1, enable.idempotence: false }",
    faults: `[{ partition: b2, peers: "b1, b3", at: 500ms, for: 1500ms }, { kill: b2, at: 1500ms }]`,
  },
  {
    check: "OrderPerKey",
    value: "注文 {{id}} 100% 🚚",
    config: "{ enable.idempotence: false, request.timeout.ms: 500 }",
    faults: "[{ drop-messages: p1, type: Produce.response, at: 500ms, for: 2s }]",
  },
])("explains each $check by its own value, as text", ({ check, value, config, faults }) => {
  const text = `
name: text
timeouts: fast
duration: 6s
cluster: { zookeeper: 1 }
topics: [{ name: orders, replicas: [[2, 3, 1]] }]
consumers: [{}]
producers: [{ rate: 10, keys: 0, value: "${value}", config: ${config} }]
faults: ${faults}`;
  const scenario = resolveScenario(parseScenarioFile(text, "text"), "1");
  const found = runTrial({ scenario, seed: "1" }).outside.filter((one) => one.check === check);
  expect(found).not.toEqual([]);
  for (const { record, because } of found) {
    const id = /[0-9a-f]{16}/.exec(record)[0];
    expect(because).toContain(`"${value.replace("{{id}}", id)}"`);
  }
});
