/** A property follows the faults and actions that were written in its parts, as a run does those of a file. */
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../cli/testing/captured.ts";
import { assertProperty, trialProperty } from "../index.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const FILE = `kafka: "4.4"
cluster: { controllers: 1, config: { replica.fetch.max.bytes: 21000 } }
topics: [{ name: orders, replicas: [[1, 2]] }]
producers: [{ rate: 2, padding: 10KB }]
`;
const STOP = [{ stop: "b2", at: "5s", for: "100s" }];
const MOVE = [{ at: "20s", reassign: "orders-0", to: [1, 2, 3], throttle: "30KB/s" }];

test.each([
  ["a long fault", "", { faults: STOP }, /returned false/],
  ["a fault that duration cuts", "duration: 10s", { faults: STOP }, /Remove\s+duration/],
  ["a move that never ends", "", { faults: [], actions: MOVE }, /never\s+ends/],
])("%s does not pass", (_, more, parts, message) => {
  folder.write("s.yaml", FILE + more);
  const property = trialProperty(
    { scenario: join(folder.path, "s.yaml"), ...parts },
    ({ outcome }) => outcome.health.underReplicated < 80e6,
    { cwd: folder.path, allowNoFaults: true },
  );
  expect(() => assertProperty(property, { seed: 1, numRuns: 1, endOnFailure: true })).toThrow(
    message,
  );
});

test.each([
  ["reads a figure", ({ outcome }) => outcome.lost === 0],
  ["leaves it to the checks", ({ violations }) => violations.length === 0],
  ["reads nothing", () => true],
])("a workload that ends during a written fault does not pass a predicate that %s", (_, claim) => {
  const parts = {
    workload: { duration: "4s", producers: [{ rate: 5 }] },
    faults: [{ stop: "b2", at: "1s", for: "100s" }],
  };
  const property = trialProperty(parts, claim, { cwd: folder.path });
  expect(() => assertProperty(property, { seed: 1, numRuns: 1, endOnFailure: true })).toThrow(
    /ended\s+during\s+faults\[0\]/,
  );
});
