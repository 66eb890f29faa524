/** The output of kafka-log-dirs gives a scenario each partition's size and replicas. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { logDirsOutput, resolveWith, topicsOutput } from "./testing/tool-output.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const PLAIN = "duration: 1s\ntopics: [{ name: orders }]\nproducers: [{ rate: 5 }]";
const ORDERS = {
  name: "orders",
  replicas: [
    [3, 1],
    [2, 3],
    [4, 3],
  ],
  size: [9e6, 0, 2e6],
};
const LOGS = { "logs.txt": logDirsOutput([1, 2, 3, 4], [ORDERS]) };
const sorted = ({ replicas }) => replicas.map((ids) => ids.toSorted());

test.each([
  ["one file", LOGS],
  [
    "a file for each broker",
    Object.fromEntries([1, 2, 3, 4].map((id) => [`b${id}.txt`, logDirsOutput([id], [ORDERS])])),
  ],
  [
    "a file beside other defaults",
    { ...LOGS, "a.properties": "default.replication.factor=3\nnum.partitions=9" },
  ],
])("%s gives each partition its size and its brokers", (_, files) => {
  const { topics, untested } = resolveWith(folder, PLAIN, files);
  expect(topics[0]).toMatchObject({ partitions: 3, replicationFactor: 2, size: ORDERS.size });
  expect(sorted(topics[0])).toEqual(sorted(ORDERS));
  expect(untested).toEqual([]);
});

test("the seed chooses the leaders, unless a description has them", () => {
  const leadersWith = (files) =>
    new Set(
      [..."123456"].map(
        (seed) => resolveWith(folder, PLAIN, files, { seed }).topics[0].replicas[0][0],
      ),
    );
  expect(leadersWith(LOGS)).toEqual(new Set([1, 3]));
  expect(leadersWith({ "topics.txt": topicsOutput([ORDERS]), ...LOGS })).toEqual(new Set([3]));
});

test("a flag that changes the number of partitions keeps the total", () => {
  const { topics, untested } = resolveWith(folder, PLAIN, LOGS, { set: ["partitions=5"] });
  expect([topics[0].size, topics[0].replicas, untested]).toEqual([11e6, undefined, []]);
});

test.each([
  ["replicationFactor: 3", LOGS, /replicationFactor: 3, but logs.txt shows 2/],
  ["partitions: 6", LOGS, /partitions: 6, but logs.txt shows 3/],
  ["", { "logs.txt": logDirsOutput([1, 2, 3], [ORDERS]) }, /differ in their number of replicas/],
  ["", { "logs.txt": logDirsOutput([1, 4], [ORDERS]) }, /only 2 of 3 partitions of orders/],
])("what the file leaves in doubt is untested (%#)", (field, files, reason) => {
  const { untested } = resolveWith(folder, PLAIN.replace("orders", `orders, ${field}`), files);
  expect(untested.map((one) => one.reason).join()).toMatch(reason);
});

test("a scenario states sizes by partition, and each broker holds those of its replicas", async () => {
  const topic = "{ name: orders, replicas: [[1], [2], [2]], size: [1MB, 6MB, 2MB] }";
  const disks = "capacity: { brokers: { disk: { size: 10MB } } }";
  folder.write("skew.yaml", `${PLAIN.replace("{ name: orders }", topic)}\n${disks}`);
  const { code, out } = await folder.trial(
    "run",
    "skew.yaml",
    "--seed",
    "1",
    "--fail-on",
    "disk>70%",
  );
  expect([code, out]).toEqual([1, expect.stringContaining("b2's disk reached 80.1%")]);
});

test.each([
  ["partitions: 3, size: [1MB, 2MB]", /size: expected a size for each of 3 partitions, found 2/],
  ["size: [1MB, much]", /size\[1\]: .*much/],
  ["size: much", /size: .*much/],
])("%s is rejected", (fields, message) => {
  expect(() => resolveWith(folder, PLAIN.replace("orders", `orders, ${fields}`), {})).toThrow(
    message,
  );
});

test("an audit finds the topics with one copy, whatever the brokers' default is", async () => {
  folder.write(
    "single.txt",
    logDirsOutput(
      [1, 2, 3],
      [
        { name: "ledger", replicas: [[3]], size: [1] },
        { ...ORDERS, replicas: [[1, 2, 3]] },
      ],
    ),
  );
  folder.write("server.properties", "broker.id=1\ndefault.replication.factor=3");
  const { out } = await folder.trial(
    "audit",
    "server.properties",
    "single.txt",
    "--dry-run",
    "--json",
  );
  const exposed = JSON.stringify(JSON.parse(out).exposed);
  expect([exposed.includes("ledger"), exposed.includes("orders")]).toEqual([true, false]);
});
