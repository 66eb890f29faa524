import { expect, test } from "vitest";
import { prepareText } from "../../campaign/trial-request.ts";
import { contradictions } from "../../scenario/validation/contradictions.ts";
import { sizeOf } from "../../trial/assemble/size.ts";
import { durationOf, reduced, withDuration } from "./trial-size.ts";

const scenarioOf = (text) =>
  prepareText(text, "a.yaml", { overrides: [] }).scenarioFor("1").scenario;

test("a small scenario stays as it is", () => {
  const scenario = scenarioOf("topics: [{ name: a }]\nproducers: [{}]");
  expect(reduced(scenario, 70_000)).toEqual({ scenario, reductions: [] });
});

test.each([
  ["1s", 150],
  ["10ms", 500],
])("a longer load does not swamp a consumer that takes %s for a record", (processing, records) => {
  const whole = scenarioOf(`duration: 30s
topics: [{ name: a }]
producers: [{ rate: 5 }]
consumers: [{ group: g, processing: ${processing} }]`);
  expect(sizeOf(withDuration(whole, 100_000_000, 1_000_000)).records).toBe(records);
});

test("a long fault keeps its times, because a timer may expire in it", () => {
  const whole = scenarioOf(`duration: 30m
topics: [{ name: a }]
producers: [{ rate: 1 }]
faults: [{ pause: p1, at: 1m, for: 15m }]`);
  expect(reduced(whole, 70_000)).toEqual({ scenario: whole, reductions: [] });
});

test("a large scenario keeps its brokers and its topics, and says what it loses", () => {
  const whole = scenarioOf(`duration: 2h
cluster: { brokers: 40 }
topics: [{ name: a, partitions: 900 }, { name: b }]
producers: [{ rate: 5000, count: 4 }]
faults: [{ kill: b17, at: 1h, for: 10m }, { pause: leader(a-70), at: 90m, for: 1s }]`);
  const { scenario, reductions } = reduced(whole, 70_000);
  expect(contradictions(scenario)).toEqual([]);
  expect(sizeOf(scenario).events).toBeLessThan(500_000);
  expect(scenario).toMatchObject({ cluster: whole.cluster, topics: whole.topics });
  expect(scenario.faults.map(({ at }) => at / durationOf(scenario))).toEqual([0.5, 0.75]);
  expect(reductions).toEqual([expect.stringMatching(/^in .* instead of 2h$/), "at 1% of the load"]);
});
