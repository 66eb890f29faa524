import { expect, it } from "vitest";
import { failureFile } from "../../../analysis/replay/failure-file.ts";
import { writeEdnHistory } from "../../../observe/history/edn.ts";
import { writeHistory } from "../../../observe/history/history.ts";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { parseScenarioFile } from "../../../scenario/scenario-file.ts";
import { runTrial } from "../../../trial/trial.ts";
import { shortValue } from "../../../util/long-values.ts";
import { recordTrial } from "./recorder.ts";

const tool = { version: "0", build: "0" };

it.each([
  ["shared padding", 1_000_000],
  ["padding in the values", 5_500],
])("no file repeats a long value, with %s", (_, limit) => {
  const text = `timeouts: fast
duration: 3s
cluster: { zookeeper: 1 }
topics: [{ name: orders, replicas: [[2, 3, 1]] }]
producers: [{ rate: 10, padding: 5000, config: { acks: 1, max.request.size: ${limit} } }]
consumers: [{}]
faults: [{ partition: b2, peers: "b1, b3", at: 500ms, for: 1500ms }, { kill: b2, at: 1500ms }]`;
  const trial = { scenario: resolveScenario(parseScenarioFile(text, "long.yaml"), "1"), seed: "1" };
  const result = runTrial(trial);
  const recording = recordTrial({ trial, tool, overrides: [], commands: {} });
  const files = [JSON.stringify(failureFile(result, tool)), JSON.stringify(recording)];
  for (const file of [...files, writeHistory(result.history), writeEdnHistory(result.history)])
    expect(/.{80}x{200}/.exec(file)?.[0]).toBeUndefined();
  expect(recording.lost.filter(({ send }) => send >= 0)).toHaveLength(result.outcome.lost);
  expect(result.outcome.lost).toBeGreaterThan(0);
});

it("a report keeps only the start of the values that an application sends", () => {
  const text = "duration: 1s\ntopics: [{ name: orders }]\nproducers: [{ rate: 1 }]";
  const scenario = resolveScenario(parseScenarioFile(text, "app.yaml"), "1");
  const value = `${"order ".repeat(500)}the end`;
  const record = { topic: "orders", partition: 0, value, alias: `${value} [2]` };
  const onWorld = ({ world: { observers } }) =>
    observers.on("RecordSent", (_, node, at) => {
      observers.emit({ ...record, kind: "ApplicationSent", attempt: 1 }, node, at);
      observers.emit({ ...record, kind: "ApplicationAcknowledged", acks: 1, offset: 0 }, node, at);
    });
  const trial = { scenario, seed: "1", onWorld };
  const file = JSON.stringify(recordTrial({ trial, tool, overrides: [], commands: {} }));
  expect(file).toContain("order order");
  expect(file).not.toContain("the end");
});

it("keeps long values apart that differ only at their end", () => {
  const values = Array.from({ length: 500 }, (_, i) => shortValue(`${"x".repeat(2_000)}${i}`));
  expect(new Set(values).size).toBe(500);
});
