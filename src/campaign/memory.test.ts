/** Tests that oversized scenarios are rejected with an estimate, and that the shipped ones fit. */
import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { findScenario, parseSource, shippedScenarios } from "./library.ts";
import { memoryError, sizeWarnings } from "./memory.ts";

const MEGABYTES_200 = 260_046_848;

function scenarioOf(text: string) {
  const file = parseScenarioFile(`name: large\ndescription: Large.\n${text}`, "large.yaml");
  return resolveScenario(file, "1").scenario;
}

test("partitions and records are counted", () => {
  const wide = scenarioOf(
    "cluster: { brokers: 300 }\ntopics: [{ name: orders, partitions: 10000 }]\n",
  );
  expect(memoryError(wide, "large.yaml", MEGABYTES_200)?.message).toMatch(
    "large.yaml: topics: 10,000 partitions on 300 brokers need more than 1.7 GB of memory, and Node " +
      "may use 0.3 GB. Reduce the scenario, or raise the limit: NODE_OPTIONS=--max-old-space-size=7100",
  );
  const long = scenarioOf(
    "duration: 10h\ntopics: [{ name: orders }]\nproducers: [{ count: 10, rate: 1000 }]\n",
  );
  expect(memoryError(long, "large.yaml", 4e9)?.message).toMatch(
    "large.yaml: producers: 360,000,000 records need more than 126.0 GB",
  );
});

test("every shipped scenario fits into 200 MB", () => {
  for (const name of shippedScenarios()) {
    const { scenario } = resolveScenario(parseSource(findScenario(name, ".")), "1");
    expect(memoryError(scenario, name, MEGABYTES_200)).toBeNull();
    expect(sizeWarnings(scenario, MEGABYTES_200)).toEqual([]);
  }
});

test.each([
  ["topics: [{ name: a, partitions: 6000 }]", 300e6, /up to 0.7 GB .*size=800$/],
  [
    "duration: 1h\ntopics: [{ name: a }]\nproducers: [{ rate: 100 }]\nconsumers: [{ count: 90 }]",
    16e9,
    /50,000,000 events/,
  ],
  [
    "duration: 30s\ntopics: [{ name: a }]\nproducers: [{ rate: 3000 }]\nfaults: [{ kill: b1, at: 1s }]",
    230e6,
    /size=400$/,
  ],
  [
    `duration: 20s\ntopics: [{ name: a }]\nproducers: [{ rate: 500, value: { id: "{{id}}", text: ${"x".repeat(20_000)} } }]`,
    300e6,
    /up to 0.5 GB/,
  ],
  [
    `duration: 20s\ntopics: [{ name: a }]\nproducers: [{ rate: 500, headers: { trace: ${"x".repeat(20_000)} } }]`,
    300e6,
    /up to 0.5 GB/,
  ],
  ["duration: 24h\ntopics: [{ name: a }]\nproducers: [{ rate: 100 }]", 16e9, /50,000,000 events/],
])("a scenario that may not finish is accepted with a warning (%#)", (text, limit, warning) => {
  expect(memoryError(scenarioOf(text), "large.yaml", limit)).toBeNull();
  expect(sizeWarnings(scenarioOf(text), limit)).toEqual([expect.stringMatching(warning)]);
});

test("padding takes memory only if real brokers get it", () => {
  const text = "duration: 30s\ntopics: [{ name: a }]\nproducers: [{ rate: 500, padding: 20KB }]";
  expect(sizeWarnings(scenarioOf(text), 300e6)).toEqual([]);
  expect(sizeWarnings(scenarioOf(text), 300e6, true).join()).toMatch(/up to 0.7 GB/);
});

test("the warning about a large rate offers the same load as a throughput", () => {
  const text = "duration: 1h\ntopics: [{ name: a }]\nproducers: [{}, { rate: 5000, padding: 2KB }]";
  expect(sizeWarnings(scenarioOf(text), 16e9).join()).toContain(
    'replace the rate and padding of producers[1] with "throughput: 10MB/s"',
  );
  const offered = text.replace("rate: 5000, padding: 2KB", "throughput: 10MB/s");
  expect(sizeWarnings(scenarioOf(offered), 16e9)).toEqual([]);
});

test("a value that no string can hold is rejected", () => {
  expect(() => scenarioOf("topics: [{ name: a }]\nproducers: [{ padding: 2000000000 }]")).toThrow(
    /large.yaml:4.*padding/,
  );
});
