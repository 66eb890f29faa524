/** Kafka's internal topics get their data from kafka-log-dirs, and what a trial lacks of the logs is untested. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { logDirsOutput, resolveWith } from "./testing/tool-output.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const PLAIN = "duration: 2s\ntopics: [{ name: orders }]\nproducers: [{ rate: 5 }]\n";
const DISKS = "capacity: { brokers: { disk: { size: 1GB } } }\n";
const GROUP = "consumers: [{ group: g }]\n";
const ORDERS = { name: "orders", replicas: [[1, 2, 3]], size: [1e6] };
const internal = (name, size) =>
  logDirsOutput(
    [1, 2, 3],
    [
      ORDERS,
      {
        name,
        replicas: [
          [1, 2],
          [2, 3],
        ],
        size,
      },
    ],
  );

test.each([
  ["__consumer_offsets", GROUP],
  ["__transaction_state", "transfers: { count: 1, rate: 2 }\n"],
])("%s takes space, and its coordinators work", async (name, clients) => {
  folder.write("logs.txt", internal(name, [3e8, 4e8]));
  folder.write("a.yaml", `timeouts: fast\n${PLAIN}${DISKS}${clients}`);
  const run = (limit) =>
    folder.trial(
      "run",
      "a.yaml",
      "--seed",
      "1",
      "--config",
      "logs.txt",
      "--fail-on",
      limit,
      "--fail-on",
      "loss",
    );
  const [over, under] = [await run("disk>65%"), await run("disk>75%")];
  expect([over.code, over.out]).toEqual([1, expect.stringContaining("b2's disk reached 70.2%")]);
  expect(under.code, under.out).toBe(0);
});

test("the failover of a coordinator with much to load is untested", () => {
  const scenario = `${PLAIN}${GROUP}faults: [{ kill: b2, at: 1s }]`;
  const untestedWith = (size) =>
    resolveWith(folder, scenario, { "logs.txt": internal("__consumer_offsets", size) }).untested;
  // The group belongs to the second partition.
  expect(untestedWith([5e9, 1e6])).toEqual([]);
  expect(untestedWith([1e6, 5e9])).toMatchObject([{ bearsOn: expect.arrayContaining(["outage"]) }]);
});

test.each([
  ["several directories", "/data2", false],
  ["a copy between directories", "/data", true],
])("a broker with %s leaves limited disks untested", (_, logDir, isFuture) => {
  const output = JSON.parse(logDirsOutput([1, 2, 3], [ORDERS]).split("\n")[2]);
  const partitions = [{ partition: "other-0", size: 9e8, isFuture }];
  output.brokers[0].logDirs.push({ logDir, error: null, partitions });
  const files = { "logs.json": JSON.stringify(output) };
  expect(resolveWith(folder, PLAIN, files).untested).toEqual([]);
  expect(resolveWith(folder, PLAIN + DISKS, files).untested).toHaveLength(1);
});
