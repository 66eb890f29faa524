/** Tests that `trial shrink` does not turn an application's failure into another one. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

/** The producer dies early, so that only a few of its records are written. */
async function shrinkWith(name, body) {
  folder.write(`${name}.cjs`, `module.exports = ({ orders }) => { ${body} };`);
  folder.write(
    `${name}.yaml`,
    `name: ${name}
description: A check that needs enough records.
timeouts: fast
duration: 2s
cluster: { brokers: 1, zookeeper: 1 }
topics: [{ name: orders, partitions: 1, replicationFactor: 1 }]
producers: [{ rate: 4, keys: 2 }]
checks: [${folder.path}/${name}.cjs]
faults: [{ kill: p1, at: 600ms }]
`,
  );
  const { out } = await folder.trial("shrink", `${name}.yaml`, "--seed", "1", "--json");
  const shrunk = JSON.parse(out);
  return { faults: shrunk.faultsAfter, observed: shrunk.finding.observed };
}

test("a failure that needed a fault still needs it", async () => {
  const shrunk = await shrinkWith("count", 'if (orders.length < 6) throw new Error("too few");');
  expect(shrunk).toEqual({ faults: 1, observed: "too few" });
});

test("a failure keeps its message, although the check also fails without keys", async () => {
  const { observed } = await shrinkWith(
    "keys",
    'if (orders[0]) throw new Error(orders[0].key + " is unpaid");',
  );
  expect(observed).toMatch(/^k\d is unpaid$/);
});
