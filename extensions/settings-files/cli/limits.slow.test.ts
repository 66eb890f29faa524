/** A limit of the simulation leaves a condition untested where it could decide the result, and only there. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../src/cli/testing/captured.ts";
import { SETTINGS_FILES_CLI } from "./extension.ts";

const folder = new TestFolder();
folder.extensions = [SETTINGS_FILES_CLI];
afterAll(() => folder.remove());

const BASE = {
  timeouts: "fast",
  duration: "8s",
  topics: [{ name: "orders", config: { "min.insync.replicas": 2, "flush.messages": 1 } }],
  producers: [{ rate: 5 }],
};

/** Returns the exit code, or the reasons if it is 2. */
async function gate(condition: string, fields: object, files = {}, ...flags: string[]) {
  folder.write("a.yaml", JSON.stringify({ ...BASE, ...fields }));
  for (const [name, text] of Object.entries(files)) {
    folder.write(name, text);
    flags.push("--config", name);
  }
  const args = ["run", "a.yaml", "--seed", "1", "--json", "--fail-on", condition, ...flags];
  const { code, out, err } = await folder.trial(...args);
  if (code === 64) return err;
  return code === 2 ? JSON.stringify(JSON.parse(out).untested) : code;
}

const under = (fault: object) => ({ faults: [{ ...fault, at: "1s", for: "2s" }] });

test.each(["log.dirs=/tmp/kafka-logs", "log.dirs=/data/a,/tmp/b"])(
  "%s matters after a power loss",
  async (line) => {
    const files = { "s.properties": `broker.id=1\n${line}` };
    const [one, all] = [under({ "power-off": "b1" }), under({ "power-off": "brokers" })];
    expect(await gate("loss", all, files)).toMatch(/empty at a reboot/);
    expect(await gate("under-replicated>1m", one, files)).toMatch(/empty at a reboot/);
    expect(await gate("loss", one, files)).toBe(0);
    expect(await gate("loss", under({ kill: "brokers" }), files)).toBe(0);
    expect(await gate("loss", all, files, "--set", "cluster.ephemeral=none")).toBe(0);
  },
);

test.each([
  ["a:9092 a:9093 b:9092", /share a machine/],
  ["k1:9092 k2:9092 k2.example.com:9093", /share a machine/],
  ["a:9092 b:9092 c:9092", /^0$/],
])("brokers at %s, under a power loss", async (addresses, result) => {
  const files = Object.fromEntries(
    addresses
      .split(" ")
      .map((at, i) => [`${i}.properties`, `broker.id=${i + 1}\nlisteners=PLAINTEXT://${at}`]),
  );
  expect(String(await gate("loss", under({ "power-off": "b2" }), files))).toMatch(result);
  expect(await gate("loss", under({ kill: "b2" }), files)).toBe(0);
});

test.each([
  ["compression.type=lz4", { rate: 20, padding: "20KB" }],
  ["compression.codec=gzip", { rate: 100, padding: 2_000 }],
])("with %s, batches that fill early leave latency untested", async (line, producer) => {
  const fields = { duration: "2s", producers: [producer] };
  const files = (linger: number) => ({ "p.properties": `acks=all\nlinger.ms=${linger}\n${line}` });
  expect(await gate("p50>400ms", fields, files(500))).toMatch(/fill later/);
  expect(await gate("p99>1s", fields, files(500))).toBe(0);
  expect(await gate("p50>400ms", fields, files(10))).toBe(0);
  expect(await gate("loss", fields, files(500))).toBe(0);
});

test.each([
  ["unavailable>1m", { throughput: "2MB/s", config: { "batch.size": 500_000 } }],
  ["p99>1m", { rate: 10, padding: "100KB" }],
])("%s is untested if TCP could not carry the load under loss", async (condition, producer) => {
  const loss = { loss: "b1", rate: "5%", at: "1s", for: "2s" };
  const faults = [loss, { latency: "b1", by: "20ms", at: "1s", for: "2s" }];
  const heavy = { topics: [{ name: "orders" }], duration: "5s", producers: [producer] };
  expect(await gate(condition, { ...heavy, faults })).toMatch(/limits a TCP connection/);
  expect(await gate(condition, { ...heavy, faults: [loss] })).toBe(0);
  expect(await gate(condition, { faults })).toBe(0);
});

test.each([
  [{ "clock-jump": "b1" }, { "clock-jump": "b1" }, /before 1970/],
  [{ "clock-offset": "p1", for: "3s" }, { "clock-jump": "clients" }, /before 1970/],
  [{ "clock-offset": "b1", for: "500ms" }, { "clock-jump": "b1" }, /^0$/],
  [{ "clock-jump": "b1" }, { "clock-jump": "b2" }, /^0$/],
])("%j and %j, each by 30 years", async (first, second, result) => {
  const faults = [first, second].map((one, i) => ({ ...one, by: "-262800h", at: `${i + 1}s` }));
  expect(String(await gate("loss", { duration: "5s", faults }))).toMatch(result);
});

test.each([30, 40])("an outage of one of %i partitions may have begun earlier", async (count) => {
  const replicas = Array.from({ length: count }, (_, i) => [i === 0 ? 3 : 1 + (i % 2)]);
  const fields = {
    duration: "20s",
    topics: [{ name: "orders", partitions: count, replicas }],
    producers: [{ throughput: "10KB/s", padding: "1KB" }],
    faults: [{ pause: "b3", at: "2s", for: "8s" }],
  };
  expect(await gate("unavailable>9s", fields)).toMatch(/may have begun/);
  expect(await gate("unavailable>20s", fields)).toBe(0);
});

test.each([
  ["metadata.log.dir=/b/", "/b", "loss", /Kafka halts/],
  ["", "/a", "unavailable>1m", /Kafka halts/],
  ["metadata.log.dir=/b", "/a", "loss", /^0$/],
  ["metadata.log.dir=/c", "/a", "unavailable>1m", /^0$/],
])("with KRaft and %j, %s fails under %s", async (line, directory, condition, result) => {
  const files = { "s.properties": `node.id=1\nprocess.roles=broker\nlog.dirs=/a,/b\n${line}` };
  const fields = { duration: undefined, ...under({ "io-error": "b1", directory }) };
  fields.faults.push({ "fast-restart": "b1", at: "4s" });
  expect(String(await gate(condition, fields, files))).toMatch(result);
});

test.each(["dataDir=/tmp/zk", "dataDir=/data\ndataLogDir=/tmp"])(
  "ZooKeeper's %j matters if the quorum needs a server that lost power",
  async (line) => {
    const servers = [1, 2, 3].map((id) => `server.${id}=z${id}:2888:3888`).join("\n");
    const files = { "zoo.cfg": `tickTime=200\ninitLimit=10\nsyncLimit=5\n${line}\n${servers}` };
    const two = under({ "power-off": "majority(zookeeper)" });
    expect(await gate("loss", two, files)).toMatch(/empty at a reboot/);
    expect(await gate("loss", under({ "power-off": "zk1" }), files)).toBe(0);
    expect(await gate("loss", two, files, "--set", "cluster.ephemeral=none")).toBe(0);
  },
);

const compose = (image: string) => ({
  "compose.yaml": `services:
  kafka:
    image: ${image}
    deploy: { replicas: 3 }
    environment: ["KAFKA_CFG_PROCESS_ROLES=broker,controller"]`,
});

test.each([
  [
    "effectiveMinIsrCapped",
    { topics: [{ name: "orders", replicationFactor: 1, config: { "min.insync.replicas": 2 } }] },
    /fewer replicas than/,
  ],
  [
    "hwGatedByMinIsr",
    { consumers: [{}], ...under({ "power-off": "brokers" }) },
    /lets consumers read/,
  ],
  [
    "verifiesTransactions",
    { transfers: {}, topics: [{ name: "orders" }], producers: [], ...under({ pause: "b1" }) },
    /after its transaction/,
  ],
])("a release without %s is not passed as a later one", async (feature, fields, reason) => {
  const old = compose("bitnami/kafka:3.5");
  expect(await gate("loss", fields, old)).toMatch(reason);
  expect(await gate("loss", fields, old, "--kafka", "3.9")).toBe(0);
  const withOwn = await gate("loss", fields, old, "--set", `feature.${feature}=false`);
  expect(String(withOwn)).toMatch(/^[01]$|acknowledged/);
});

test("a release that is simulated as another passes where they agree", async () => {
  const fields = { consumers: [{}], ...under({ "power-off": "b1" }) };
  expect(await gate("loss", fields, compose("bitnami/kafka:3.5"))).toBe(0);
});

test("compression that saves little matters to a tight limit, in a replay too", async () => {
  const fields = { duration: "2s", producers: [{ rate: 100, padding: "20KB" }] };
  const files = { "p.properties": "acks=all\nlinger.ms=40\ncompression.type=zstd" };
  expect(await gate("p50>35ms", fields, files)).toMatch(/up to 30ms longer/);
  expect(await gate("loss", fields, files, "--out", "saved.json")).toBe(0);
  const { code, out } = await folder.trial("replay", "saved.json", "--fail-on", "p50>35ms");
  expect([code, out]).toEqual([2, expect.stringMatching(/30ms\s+longer/)]);
});

test.each([
  ["b1", "unavailable>1m", /survive a power loss/],
  ["b1", "under-replicated>1m", /survive a power loss/],
  ["b2", "unavailable>1m", /^0$/],
  ["b1", "loss", /^0$/],
])("b1 ignores syncs, and %s loses power under %s", async (node, condition, result) => {
  const faults = [
    { "lying-fsync": "b1", at: "1s", for: "2s" },
    { "power-off": node, at: "2s", for: "2s" },
  ];
  expect(String(await gate(condition, { faults }))).toMatch(result);
});

test.each([
  [2, ["a", "b"], /by client.rack/],
  [1, ["c", "a"], /by client.rack/],
  [3, ["a", "b"], /^0$/],
  [2, ["a", "a"], /^0$/],
])("a topic with %i replicas, read from the racks %j", async (replicationFactor, racks, result) => {
  const selector = "org.apache.kafka.common.replica.RackAwareReplicaSelector";
  const fields = {
    cluster: { racks: ["a", "b", "c"], config: { "replica.selector.class": selector } },
    topics: [{ name: "orders", partitions: 2, replicationFactor }],
    consumers: racks.map((rack) => ({ group: "g", config: { "client.rack": rack } })),
    ...under({ latency: "b1", by: "20ms" }),
  };
  expect(String(await gate("lag>1000", fields))).toMatch(result);
});

test.each([
  [1, 1, { "disk-stall": "b1" }, /could hold all/],
  [3, 4, { "slow-disk": "b2", by: "100ms" }, /could hold all/],
  [3, 2, { "disk-stall": "b1" }, /^0$/],
  [8, 8, { "disk-stall": "b1" }, /^0$/],
  [1, 1, { kill: "b1" }, /^0$/],
])("num.io.threads=%i with %i writers under %j", async (threads, count, fault, result) => {
  const fields = { producers: [{ count, rate: 5 }], ...under(fault) };
  const files = { "s.properties": `broker.id=1\nnum.io.threads=${threads}` };
  expect(String(await gate("unavailable>1m", fields, files))).toMatch(result);
});
