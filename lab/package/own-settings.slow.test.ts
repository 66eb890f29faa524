/** Tests that the result of a trial with `--config` is about the system that the file describes. */
import { readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const scenario = (name: string, body: string) =>
  folder.write(
    `${name}.yaml`,
    `name: ${name}\ndescription: x\ntopics: [{ name: orders }]\n${body}`,
  );

scenario(
  "outage",
  `duration: 30s
producers: [{ rate: 5 }]
faults: [{ stop: leader(orders-0), at: 5s, for: 20s }]`,
);
scenario(
  "group",
  `duration: 20s
timeouts: medium
producers: [{ rate: 20 }]
consumers: [{ group: billing, processing: 2ms, config: { auto.commit.interval.ms: 5000 } }]
faults: [{ kill: c1, at: 9s, for: 1s }]`,
);

async function trial(command: string, settings: string, file = "own.properties") {
  folder.write(file, settings);
  const { code, out } = await folder.trial(...command.split(" "), "--config", file);
  return { code, out: out.replace(/\s+/g, " ") };
}

test("an unsafe file loses records in a safe shipped scenario", async () => {
  const unsafe = "min.insync.replicas=1\nunclean.leader.election.enable=true";
  const run = await trial("run jepsen-2013-safe --seed 1 --fail-on loss", unsafe);
  expect(run).toMatchObject({ code: 1, out: expect.stringContaining("records were lost") });
  const campaign = "campaign jepsen-2013-safe --seeds 1 --workers 0 --fail-on loss";
  expect((await trial(campaign, unsafe)).code).toBe(1);
});

test("without automatic commits, a member that dies does not reprocess records", async () => {
  const run = "run group.yaml --seed 1";
  expect((await trial(run, "enable.auto.commit=true")).out).toContain("records reprocessed");
  expect((await trial(run, "enable.auto.commit=false")).out).toMatch(/^PASSED/);
});

test("a Compose file's only broker takes the topic down with it", async () => {
  const compose = "services: { kafka: { image: 'apache/kafka:4.4.0' } }";
  const { out } = await trial("run outage.yaml --seed 1", compose, "compose.yaml");
  expect(out).toMatch(/no writes for 2\d\.\ds .* 1 broker\b/);
});

test.each(["run outage.yaml --seed 1", "campaign outage.yaml --seeds 1 --workers 0"])(
  "%s is inconclusive with a setting that could matter",
  async (command) => {
    const { code, out } = await trial(
      command,
      "num.io.threads=8\nremote.log.storage.system.enable=true",
    );
    expect(code).toBe(2);
    expect(out).toMatch(/INCONCLUSIVE own.properties:2: remote.log.storage.system.enable is not/);
  },
);

test("a group with group.protocol=consumer has the outages of that protocol", async () => {
  scenario(
    "deployment",
    `kafka: 4.4
duration: 40s
producers: [{ rate: 20 }]
consumers: [{ count: 3, group: billing, commit: after }]
faults: [{ rolling-restart: "c1, c2, c3", at: 8s, for: 3s, by: 6s }]`,
  );
  const run = "run deployment.yaml --seed 1 --set topics[0].partitions=6 --log short";
  const { code, out } = await trial(run, "group.id=billing\ngroup.protocol=consumer");
  expect(code).toBe(0);
  expect(out).toMatch(/billing: c\d must revoke orders-/);
  expect(out).not.toMatch(/no effect.*group.protocol/);
  const rejected = ["session.timeout.ms=20000", "heartbeat.interval.ms=1000"];
  for (const setting of [...rejected, "partition.assignment.strategy=range"]) {
    folder.write("own.properties", `group.protocol=consumer\n${setting}`);
    const { code, err } = await folder.trial(
      "run",
      "deployment.yaml",
      "--config",
      "own.properties",
    );
    expect(code).toBe(64);
    expect(err).toContain(`${setting.split("=")[0]} cannot be set with group.protocol=consumer`);
  }
});

test("a service with group.protocol=consumer passes on Kafka 4, and is not blamed on 3.9", async () => {
  symlinkSync(
    resolve(import.meta.dirname, "../../node_modules"),
    join(folder.path, "node_modules"),
  );
  folder.write(
    "copier.mjs",
    `import { Consumer, Producer } from "@platformatic/kafka";
const common = { clientId: "copier", bootstrapBrokers: process.env.KAFKA_BROKERS.split(",") };
const producer = new Producer(common);
const consumer = new Consumer({ ...common, groupId: "copier", groupProtocol: "consumer" });
const options = { topics: ["orders"], mode: "committed", fallbackMode: "earliest", autocommit: false };
for await (const order of await consumer.consume(options)) {
  await producer.send({ messages: [{ topic: "done", value: order.value }], acks: -1 });
  await order.commit();
}`,
  );
  folder.write(
    "done.cjs",
    `module.exports = ({ orders, done }) => {
  const isDone = (order) => done.some((copy) => copy.value === order.value);
  if (orders.length === 0 || !orders.every(isDone)) throw new Error("orders are not done");
};`,
  );
  folder.write(
    "app.yaml",
    `name: app
description: x
timeouts: fast
duration: 5s
cluster: { controllers: 1 }
topics: [{ name: orders, partitions: 2 }, { name: done }]
producers: [{ rate: 4, topics: [orders] }]
apps: [{ module: ${folder.path}/copier.mjs, restart: 10s }]
checks: [${folder.path}/done.cjs]`,
  );
  const on = async (kafka: string) =>
    (await folder.trial("run", "app.yaml", "--seed", "1", "--kafka", kafka)).out.replace(
      /\s+/g,
      " ",
    );
  expect(await on("4.4")).toMatch(/^PASSED/);
  expect(await on("3.9")).toMatch(
    /^INCONCLUSIVE copier1 uses group.protocol=consumer .* --kafka 4.4/,
  );
});

test("untested settings reach failure files, replays, campaign JSON and resumed campaigns", async () => {
  const warning = "own.properties:1: remote.log.storage.system.enable is not simulated";
  const settings = "remote.log.storage.system.enable=true";
  await trial("run outage.yaml --seed 1 --out kept.json", settings);
  const screenOf = async (...words) => (await folder.trial(...words)).out.replace(/\s+/g, " ");
  expect(await screenOf("replay", "kept.json")).toContain(warning);
  const campaign = "campaign jepsen-2013 --seeds 7 --workers 0 --variant acknowledge-before-commit";
  const json = JSON.parse((await trial(`${campaign} --json`, settings)).out);
  expect(json.untested).toMatchObject([{ reason: warning }]);
  const failure = JSON.parse(readFileSync(join(folder.path, json.failures[0].file), "utf8"));
  expect(failure.untested).toMatchObject([{ reason: warning }]);
  await folder.interrupted(
    ..."campaign outage.yaml --seeds 1..4 --workers 0 --config own.properties".split(" "),
  );
  expect(await screenOf("campaign", "--resume", "--workers", "0")).toContain(warning);
});

test.each([
  [
    "main.tf",
    `resource "aws_msk_configuration" "a" { server_properties = "min.insync.replicas = 2" }
resource "kafka_topic" "orders" {
  partitions = 1
  replication_factor = 2
}`,
  ],
  [
    "describe.txt",
    `Topic: orders\tPartitionCount: 1\tReplicationFactor: 2\tConfigs: min.insync.replicas=2
\tTopic: orders\tPartition: 0\tLeader: 2\tReplicas: 2,3\tIsr: 2,3`,
  ],
])(
  "%s: two replicas that must both be in sync stop writes while one is away",
  async (file, text) => {
    const { out } = await trial("run outage.yaml --seed 1", text, file);
    expect(out).toMatch(/no writes for 2\d\.\ds .*NOT_ENOUGH_REPLICAS/);
  },
);

test("librdkafka's sends fail after its message.timeout.ms", async () => {
  scenario(
    "away",
    "duration: 20s\nproducers: [{ rate: 5 }]\nfaults: [{ kill: brokers, at: 2s, for: 15s }]",
  );
  const { out } = await trial(
    "run away.yaml --seed 1 --json",
    "message.timeout.ms=10000",
    "p.conf",
  );
  const { refused, indeterminate, latency } = JSON.parse(out).outcome;
  expect(refused + indeterminate).toBeGreaterThan(20);
  expect(latency.max).toBeLessThan(10.1e6);
});
