/** Tests with twins that a waived finding is not blamed for damage that also occurs without it. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { summarize } from "../../src/analysis/summary/summary.ts";
import { runTrial } from "../../src/trial/trial.ts";
import { resolved } from "../recount/scenarios.ts";

/** Broker 4 has only a topic that no client uses. Its crash makes Kafka elect the last known leader. */
function run(workload: string, faults: readonly string[], seed: number) {
  const text = `name: bystanders\ndescription: A test.\nkafka: 4.4\ntimeouts: fast\nduration: 3s
cluster:
  brokers: 4
  controllers: 1
  config: { offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1 }
topics: [{ name: orders, replicas: [[1, 2, 3]] }, { name: unused, replicas: [[4]] }]
${workload}
faults: [${faults}]`;
  const result = runTrial({ scenario: resolved({ text, seed: `${seed}` }), seed: `${seed}` });
  return { ...summarize(result), waivers: result.outside.map(({ waiver }) => waiver) };
}

const group = (fields: string) =>
  `producers: [{ rate: 20, topics: [orders] }]\nconsumers: [{ group: g, topics: [orders], ${fields} }]`;

test.each([
  ["not applied", "t1", "transfers: { count: 1, rate: 100 }"],
  ["reprocessed", "c1", group("commit: auto")],
])("what is %s after a crash of %s keeps its cause", (damage, client, workload) => {
  const cases = fc.tuple(fc.integer({ min: 1500, max: 1900 }), fc.nat(99));
  const causeOf = ({ rows }) =>
    rows.flatMap(({ label, lines }) =>
      ["Cause", "Reprocessed"].includes(label) ? lines[0].replace(/.*?\): /, "") : [],
    );
  let compared = 0;
  for (const [at, seed] of fc.sample(cases, { numRuns: 4, seed: 1 })) {
    const crash = `{ kill: ${client}, at: ${at}ms, for: 300ms }`;
    const twin = run(workload, [crash], seed);
    if (!twin.headline.includes(damage)) continue;
    const both = run(workload, [crash, "{ kill: b4, at: 2400ms, for: 500ms }"], seed);
    expect(both.waivers).toContain("last-known-leader");
    expect(causeOf(both), both.headline).toEqual(causeOf(twin));
    compared++;
  }
  expect(compared).toBeGreaterThan(0);
});
