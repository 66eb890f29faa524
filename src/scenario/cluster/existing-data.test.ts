import { describe, expect, it } from "vitest";
import { resolveScenario } from "../scenario.ts";
import { parseScenarioFile } from "../scenario-file.ts";
import { layoutsOf } from "./existing-data.ts";

function resolved(topic: string, rest = "") {
  const text = `topics:\n  - { name: orders, ${topic} }\n${rest}`;
  return resolveScenario(parseScenarioFile(text, "test.yaml"), "1").scenario;
}

describe("a topic's size", () => {
  it("is divided among its partitions without a remainder", () => {
    const scenario = resolved("partitions: 3, size: 2TB");
    const sizes = layoutsOf(scenario, scenario.topics[0]).map(({ bytes }) => bytes);
    expect(sizes).toEqual([666_666_666_667, 666_666_666_667, 666_666_666_666]);
  });

  it("has segments that span at most segment.ms", () => {
    const scenario = resolved("size: 16MiB, config: { retention.ms: 8000, segment.ms: 1000 }");
    expect(layoutsOf(scenario, scenario.topics[0])).toMatchObject([
      { batchesPerSegment: 1_024 / 8, activeFrom: 1_024 - 64 },
    ]);
  });

  const DAY = 86_400_000;

  it.each([
    ["size: 1GB", 61_036, 3.5 * DAY],
    [`size: 16MiB, config: { retention.ms: ${DAY} }`, 1_024, DAY],
    ["size: 16MiB, config: { cleanup.policy: compact }", 1_024, 3.5 * DAY],
    ["size: 1073000000", 32_746, 7 * DAY],
    ["size: 1GiB", 32_768, 7 * DAY],
    ["size: 2049MiB", 32_768, 7 * DAY],
    [`size: 16MiB, config: { retention.ms: ${14 * DAY} }`, 256, 14 * DAY],
    [
      `size: 14MiB, config: { cleanup.policy: compact, max.compaction.lag.ms: ${DAY} }`,
      64,
      7 * DAY,
    ],
  ])("has an active segment that is not about to roll with %s", (topic, active, span) => {
    const scenario = resolved(topic);
    const [{ bytes, batchBytes, activeFrom, spanMs }] = layoutsOf(scenario, scenario.topics[0]);
    expect([Math.ceil(bytes / batchBytes) - activeFrom, spanMs]).toEqual([active, span]);
  });

  it.each([
    ["size: 2T", "", /test.yaml:2: topics\[0\].size: "2T" is ambiguous/],
    [
      "size: 1TB, config: { segment.bytes: 1048576 }",
      "",
      /:2: topics\[0\].size: .* 2,861,025 segments/,
    ],
    ["size: 1GB", "clients: { library: java }", /:2: topics\[0\].size: .* real client library/],
    ["size: 1GB", "apps: [{ module: app.js }]", /:2: topics\[0\].size: .* applications/],
    ["size: 0", "consumers: [{ behind: 1MB }]", /:3: consumers\[0\].behind: none of its topics/],
    [
      "size: 1GB",
      "consumers: [{ behind: 2GB }]",
      /:3: consumers\[0\].behind: expected at most .* 1 GB/,
    ],
    [
      "size: 1GB",
      "consumers: [{ behind: 1GB, config: { auto.offset.reset: none } }]",
      /needs auto.offset.reset/,
    ],
  ])("is rejected with %s and %s", (topic, rest, message) => {
    expect(() => resolved(topic, rest)).toThrow(message);
  });
});
