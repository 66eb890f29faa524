/** Brokers keep the IDs that the user's files have, in every reference and in every result. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { rackOfBroker } from "../../../src/cluster/backend.ts";
import { brokerIds } from "../../../src/scenario/cluster/broker-ids.ts";
import { logDirsOutput, resolveWith, topicsOutput } from "./testing/tool-output.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const PLAIN =
  "timeouts: fast\nduration: 4s\ntopics: [{ name: orders }]\nproducers: [{ rate: 5 }]\n";
const serverFiles = (ids) =>
  Object.fromEntries(
    ids.map((id, i) => [
      `server-${id}.properties`,
      `broker.id=${id}\nbroker.rack=${"abcd"[i]}\nzookeeper.connect=zk:2181\nlog.retention.ms=${9e8 + id}`,
    ]),
  );
const described = (replicas, configs = "") => ({
  "topics.txt": topicsOutput([{ name: "orders", replicas }], configs),
});

test.each([[[0, 2, 7]], [[1001, 2001, 3001]], [[11, 12, 13]]])(
  "brokers %j keep their racks, settings and replicas",
  (ids) => {
    const files = { ...serverFiles(ids), ...described([[ids[2], ids[1]]]) };
    const scenario = resolveWith(folder, PLAIN, files);
    expect(brokerIds(scenario.cluster)).toEqual(ids);
    expect(ids.map((id) => rackOfBroker(scenario, id))).toEqual(["a", "b", "c"]);
    const { config, brokerConfig } = scenario.cluster;
    const retention = ids.map((id) => ({ ...config, ...brokerConfig[id] })["log.retention.ms"]);
    expect(retention).toEqual(ids.map((id) => 9e8 + id));
    expect(scenario.topics[0].replicas).toEqual([[ids[2], ids[1]]]);
  },
);

test.each([
  ["", described([[4, 6, 5]]), [4, 5, 6]],
  ["", described([[2, 3]]), [1, 2, 3]],
  ["cluster: { brokers: 4 }", described([[101, 103, 104]]), [101, 102, 103, 104]],
  [
    "",
    { "logs.txt": logDirsOutput([5, 8, 9, 20], [{ name: "orders", replicas: [[8]], size: [1] }]) },
    [5, 8, 9, 20],
  ],
  ["kafka: 4.4", described([[1, 3001, 4001]]), [1, 2, 4001]],
])("the output of a tool gives the IDs (%#)", (fields, files, ids) => {
  expect(brokerIds(resolveWith(folder, PLAIN + fields, files).cluster)).toEqual(ids);
});

test("an added broker follows the highest ID", () => {
  const scenario = resolveWith(folder, PLAIN, serverFiles([1, 3, 4]), { set: ["brokers=4"] });
  expect([brokerIds(scenario.cluster), rackOfBroker(scenario, 3)]).toEqual([[1, 3, 4, 5], "b"]);
});

test("a scenario with its own numbering gets the files' references translated", () => {
  const throttled = "leader.replication.throttled.replicas";
  const files = {
    ...serverFiles([10, 20, 30]),
    ...described([[30, 10]], `${throttled}=0:30,0:10`),
  };
  const [topic] = resolveWith(folder, `${PLAIN}cluster: { firstBroker: 1 }`, files).topics;
  expect([topic.replicas, topic.config[throttled]]).toEqual([[[3, 1]], "0:3,0:1"]);
});

test("a replica on a broker that the nodes' files lack is untested", () => {
  const { untested } = resolveWith(folder, PLAIN, {
    ...serverFiles([1, 3]),
    ...described([[1, 8]]),
  });
  expect(untested.map(({ reason }) => reason).join()).toContain("a replica on broker 8");
});

test.each([
  ["faults: [{ kill: b2, at: 1s }]", /no node "b2".*The brokers are b1, b3, b4/],
  ["admin: [{ reassign: orders-0, to: [2], at: 1s }]", /no broker 2: the brokers are 1, 3, 4/],
])("a reference to an ID in a gap is rejected: %s", (fields, message) => {
  expect(() => resolveWith(folder, PLAIN + fields, serverFiles([1, 3, 4]))).toThrow(message);
});

test.each([
  ["brokerIds: [1, 5, 5]", /broker 5 is listed twice/],
  ["brokerIds: [1, 5, 6], firstBroker: 1", /remove firstBroker/],
  ["brokerIds: [1, 5, 6, 9], brokers: 3", /expected at most 3 IDs/],
])("%s is rejected", (fields, message) => {
  expect(() => resolveWith(folder, `${PLAIN}cluster: { ${fields} }`, {})).toThrow(message);
});

test.each(["3.9", "4.4"])(
  "a trial of Kafka %s moves, stops and names them, and replays",
  async (kafka) => {
    const fields = `kafka: "${kafka}"
cluster: { brokerIds: [70, 5, 900] }
zones: { names: [a, b, c] }
admin: [{ reassign: orders-0, to: [900], at: 500ms }]
faults: [{ kill: zone(c), at: 2s, for: 2s }]`;
    folder.write("a.yaml", PLAIN.replace("orders", "orders, replicas: [[5]]") + fields);
    const { code, out } = await folder.trial(
      "run",
      "a.yaml",
      "--seed",
      "1",
      "--fail-on",
      "offline>1s",
    );
    expect([code, out]).toEqual([1, expect.stringContaining("b900")]);
    expect(out).not.toMatch(/\bb[123]\b/);
    const file = "store/a/1/failure.json";
    expect(readFileSync(join(folder.path, file), "utf8")).toContain("brokerIds");
    expect((await folder.trial("replay", file)).code).toBe(1);
  },
);

test.each([
  ["[10-12]", [10, 11, 12]],
  ["[7, 20-99]", [7, 20, 21]],
  ["[0-2]", [1, 2, 3]],
  ["[8]", [1, 2, 3]],
])("a node pool with the next IDs %s has the brokers %j", (next, ids) => {
  const pool = `apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata: { name: all, annotations: { strimzi.io/next-node-ids: "${next}" } }
spec: { replicas: 3, roles: [broker, controller], storage: { type: persistent-claim, size: 1Gi } }`;
  expect(brokerIds(resolveWith(folder, PLAIN, { "pool.yaml": pool }).cluster)).toEqual(ids);
});
