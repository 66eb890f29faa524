import { expect, test } from "vitest";
import { resolveScenario } from "../scenario.ts";
import { parseScenarioFile } from "../scenario-file.ts";
import { rejectIgnoredInput } from "./setting-requirements.ts";

const resolving = (fields: string) => () =>
  rejectIgnoredInput([
    resolveScenario(parseScenarioFile(`topics: [{ name: t }]\n${fields}`, "a.yaml"), "1"),
  ]);

test.each([
  ["cluster: { config: { background.threads: -2 } }", "at least 1"],
  ["cluster: { brokerConfig: { 2: { log.preallocate: maybe } } }", "one of true, false"],
  ["cluster: { config: { background.threads: { pick: [3, 0] } } }", "at least 1"],
  ["consumers: [{ config: { security.protocol: TLS } }]", "one of PLAINTEXT"],
  ["producers: [{ config: { compression.type: producer } }]", "one of gzip"],
])("%s is rejected, as it is in a settings file", (fields, expected) => {
  expect(resolving(fields)).toThrow(new RegExp(`a.yaml:2.*Kafka rejects.*${expected}`));
});

test.each([
  "cluster: { config: { connections.max.idle.ms: 9223372036854775807 } }",
  "cluster: { config: { log.cleaner.dedupe.buffer.size: 128MB, log.preallocate: true } }",
  "producers: [{ config: { compression.type: ZSTD } }]",
])("%s is accepted", (fields) => {
  expect(resolving(fields)).not.toThrow();
});
