import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { prepareText } from "../../../entries/testing/scenarios.ts";
import { readRequest } from "../../../src/cli/request/request-options.ts";
import { rejectIgnoredInput } from "../../../src/scenario/settings/setting-requirements.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

function resolve(kafka, text, scenario = "topics: [{ name: orders }]") {
  writeFileSync(join(folder.path, "given.txt"), text);
  const io = { cwd: folder.path, extensions: folder.extensions };
  const flags = readRequest({ config: ["given.txt"], kafka }, io);
  rejectIgnoredInput([prepareText(scenario, "a.yaml", flags).scenarioFor("1")]);
}

const broker = (bytes) => `broker.id=1\nlog.segment.bytes=${bytes}`;
const topic = (bytes) =>
  `Topic: orders\tPartitionCount: 1\tReplicationFactor: 3\tConfigs: segment.bytes=${bytes}`;

test.each([
  ["4.4", broker(102_400), /a broker does not start.*given\.txt:2|given\.txt:2.*does not start/s],
  ["4.0", broker(1_048_575), /log\.segment\.bytes=1048575: expected at least 1048576/],
  ["4.1", topic(5_000), /a topic cannot be created with segment\.bytes=5000/],
])("Kafka %s rejects %j", (kafka, text, message) => {
  expect(() => resolve(kafka, text)).toThrow(message);
});

test.each([
  ["3.9", broker(102_400)],
  ["4.4", broker(1_048_576)],
  ["4.0", topic(5_000)],
  ["4.4", broker(1_048_576), "topics: [{ name: orders, config: { segment.bytes: 500 } }]"],
])("Kafka %s accepts %j", (kafka, text, scenario) => {
  expect(() => resolve(kafka, text, scenario)).not.toThrow();
});
