/** Tests a small sample of printed advice. The soak and the benchmarks `advice` and `why-advice` run larger ones. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { soakOnly, subset, withFresh } from "../../src/util/testing/samples.ts";
import { followAdvice, unsoundClusters } from "./printed-advice.ts";
import { followRemedies, weakScenarios } from "./printed-remedies.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

test.each(withFresh(unsoundClusters(1, 1), (seed) => unsoundClusters(5, seed)))(
  "the changes on the screen do what it says (%#)",
  async (cluster) => {
    const { screen, changes, promises, problems } = await followAdvice(cluster, [
      ...soakOnly("broker-crash"),
      "double-failure",
    ]);
    expect(problems, screen).toEqual([]);
    expect(Math.min(changes, promises), screen).toBeGreaterThan(0);
  },
);

test("no change that --why recommends stops the writes", async () => {
  const [first, ...others] = weakScenarios(3, 1);
  // Before Kafka 3.7, a minimum ISR above the number of replicas rejects every write.
  const lone = {
    ...first,
    kafka: "3.6",
    cluster: { zookeeper: 1, brokers: 1, config: {} },
    topics: [{ name: "orders", partitions: 1, replicationFactor: 1, config: {} }],
    producers: [{ rate: 4, config: { acks: "all" } }],
    faults: [{ "wipe-disk": "b1", at: "2s", for: "300ms" }],
  };
  expect(await followRemedies(lone, folder)).toEqual({
    recommended: [expect.stringContaining("brokers=3")],
    problems: [],
  });
  const placed = {
    ...lone,
    cluster: { ...lone.cluster, brokers: 3 },
    topics: [{ ...lone.topics[0], replicas: [[1]] }],
  };
  const found = [];
  for (const scenario of [...subset(others, (_, i) => i === 0), placed])
    found.push(await followRemedies(scenario, folder));
  expect(found.flatMap((one) => one?.problems ?? [])).toEqual([]);
  expect(found.flatMap((one) => one?.recommended ?? [])).toContainEqual(
    expect.stringContaining("replicas=[[1,2,3]]"),
  );
});
