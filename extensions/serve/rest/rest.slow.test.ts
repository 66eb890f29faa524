/** Tests the REST proxy against a served cluster. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { startCluster } from "../../../entries/testing.ts";
import type { TestCluster } from "../server/test-cluster.ts";
import { type RestServer, startRest } from "./server.ts";

let cluster: TestCluster;
let rest: RestServer;

beforeAll(async () => {
  cluster = await startCluster();
  const { bootstrapServers } = cluster;
  rest = await startRest({ bootstrapServers, host: "127.0.0.1", port: 0 });
});

afterAll(async () => {
  await rest.close();
  await cluster.stop();
});

const JSON_RECORDS = { "content-type": "application/vnd.kafka.json.v2+json" };

async function ask(
  method: string,
  path: string,
  body?: unknown,
  headers: Record<string, string> = {},
): Promise<{ status: number; body: never }> {
  const response = await fetch(`http://127.0.0.1:${rest.port}${path}`, {
    method,
    headers,
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  return { status: response.status, body: (text === "" ? null : JSON.parse(text)) as never };
}

test("v2: produces records and consumes them", async () => {
  const records = [{ key: "k", value: { n: 1 } }, { value: { n: 2 } }];
  const sent = await ask("POST", "/topics/orders", { records }, JSON_RECORDS);
  expect(sent).toMatchObject({
    status: 200,
    body: {
      offsets: [
        { partition: 0, offset: 0 },
        { partition: 0, offset: 1 },
      ],
    },
  });
  expect((await ask("GET", "/topics")).body).toContain("orders");
  expect((await ask("GET", "/topics/orders/partitions/0/offsets")).body).toEqual({
    beginning_offset: 0,
    end_offset: 2,
  });
  const created = await ask("POST", "/consumers/billing", {
    name: "one",
    format: "json",
    "auto.offset.reset": "earliest",
  });
  const { base_uri } = created.body as { base_uri: string };
  const own = new URL(base_uri).pathname;
  expect((await ask("POST", `${own}/subscription`, { topics: ["orders"] })).status).toBe(204);
  expect((await ask("GET", `${own}/records?timeout=20000`)).body).toMatchObject([
    { topic: "orders", key: "k", value: { n: 1 }, partition: 0, offset: 0 },
    { topic: "orders", key: null, value: { n: 2 }, partition: 0, offset: 1 },
  ]);
  expect((await ask("POST", `${own}/offsets`)).status).toBe(200);
  expect((await ask("GET", `${own}/offsets`)).body).toMatchObject({ offsets: [{ offset: 2 }] });
  expect((await ask("DELETE", own)).status).toBe(204);
  expect((await ask("GET", `${own}/records`)).body).toMatchObject({ error_code: 40_403 });
});

test("v3: clusters, topics, records, groups and lags", async () => {
  const clusters = (await ask("GET", "/v3/clusters")).body as { data: { cluster_id: string }[] };
  const base = `/v3/clusters/${clusters.data[0]?.cluster_id}`;
  const topic = { topic_name: "paid", partitions_count: 1, replication_factor: 3 };
  const created = await ask("POST", `${base}/topics`, topic);
  expect(created).toMatchObject({ status: 201, body: { kind: "KafkaTopic", partitions_count: 1 } });
  const record = { key: { type: "STRING", data: "k" }, value: { type: "JSON", data: { n: 1 } } };
  expect((await ask("POST", `${base}/topics/paid/records`, record)).body).toMatchObject({
    error_code: 200,
    offset: 0,
    value: { type: "JSON", size: 7 },
  });
  const replicas = (await ask("GET", `${base}/topics/paid/partitions/0/replicas`)).body;
  expect((replicas as { data: object[] }).data).toHaveLength(3);
  const config = { data: [{ name: "retention.ms", value: "1000000" }] };
  expect((await ask("POST", `${base}/topics/paid/configs:alter`, config)).status).toBe(204);
  expect((await ask("GET", `${base}/consumer-groups/billing`)).body).toMatchObject({
    state: "EMPTY",
  });
  expect((await ask("GET", `${base}/consumer-groups/billing/lag-summary`)).body).toMatchObject({
    total_lag: 0,
    max_lag_topic_name: "orders",
  });
  expect((await ask("DELETE", `${base}/topics/paid`)).status).toBe(204);
});

test("names the invalid field in bad input and rejects web pages", async () => {
  const wrong = await ask("POST", "/topics/orders", { records: [{ partition: -1 }] }, JSON_RECORDS);
  expect([wrong.status, wrong.body]).toMatchObject([
    422,
    { message: expect.stringContaining("records.0.partition") },
  ]);
  expect((await ask("GET", "/topics/nowhere")).body).toMatchObject({ error_code: 40_401 });
  expect((await ask("GET", "/v3/clusters/other/topics")).status).toBe(404);
  expect((await ask("GET", "/topics", undefined, { origin: "http://page" })).status).toBe(403);
});

test("v3: accepts concatenated records and reports on each", async () => {
  const base = await cluster3();
  await ask("POST", `${base}/topics`, { topic_name: "stream", partitions_count: 1 });
  const record = (partition: number) =>
    JSON.stringify({ partition_id: partition, value: { type: "STRING", data: "a } b" } }, null, 2);
  const response = await fetch(`http://127.0.0.1:${rest.port}${base}/topics/stream/records`, {
    method: "POST",
    body: `${record(0)}${record(7)} ${record(0)}`,
  });
  const reports = (await response.text()).trim().split("\n");
  expect(response.status).toBe(200);
  expect(reports.map((line) => JSON.parse(line) as object)).toMatchObject([
    { error_code: 200, offset: 0 },
    { message: expect.any(String) },
    { error_code: 200, offset: 1 },
  ]);
  const value = { type: "JSON", data: 1 };
  const entries = [
    { id: "a", value },
    { id: "b", partition_id: 7, value },
  ];
  expect(await ask("POST", `${base}/topics/stream/records:batch`, { entries })).toMatchObject({
    status: 207,
    body: { successes: [{ id: "a", offset: 2 }], failures: [{ id: "b" }] },
  });
});

test("v3: honors a replica assignment and serves the resources that lists link to", async () => {
  const base = await cluster3();
  const topic = { topic_name: "placed", replicas_assignments: { 0: [3, 1], 1: [2, 1] } };
  expect(await ask("POST", `${base}/topics`, topic)).toMatchObject({
    status: 201,
    body: { partitions_count: 2, replication_factor: 2 },
  });
  const own = `${base}/topics/placed`;
  expect((await ask("GET", `${own}/partitions/0/replicas/3`)).body).toMatchObject({
    broker_id: 3,
    is_leader: true,
  });
  expect((await ask("GET", `${own}/partitions/0/replicas/2`)).status).toBe(404);
  const setting = `${own}/configs/retention.ms`;
  expect((await ask("PUT", setting, { value: "5000" })).status).toBe(204);
  expect((await ask("GET", setting)).body).toMatchObject({ value: "5000", is_default: false });
  expect((await ask("DELETE", setting)).status).toBe(204);
  expect((await ask("GET", setting)).body).toMatchObject({ is_default: true });
  const brokers = (await ask("GET", `${base}/brokers/1/configs`)).body as { data: object[] };
  expect(brokers.data.length).toBeGreaterThan(10);
});

test("v2: accepts only record media types, and consumer options in any case", async () => {
  const records = [{ value: "dGVzdA==" }];
  const plain = { "content-type": "application/json" };
  expect((await ask("POST", "/topics/orders", { records }, plain)).status).toBe(415);
  const made = await ask("POST", "/consumers/large", {
    id: "one",
    format: "JSON",
    "consumer.request.timeout.ms": "10",
  });
  expect(made.body).toMatchObject({ instance_id: "one" });
  expect((await ask("DELETE", "/consumers/large/instances/one")).status).toBe(204);
});

/** Creates a JSON consumer that starts at the earliest offset and returns its path. */
async function subscribed(group: string, subscription: object): Promise<string> {
  await ask("POST", `/consumers/${group}`, {
    name: "a",
    format: "json",
    "auto.offset.reset": "earliest",
  });
  const own = `/consumers/${group}/instances/a`;
  await ask("POST", `${own}/subscription`, subscription);
  return own;
}

test("v2: a pattern matches new topics until unsubscribed, and max_bytes skips no records", async () => {
  const own = await subscribed("patterns", { topic_pattern: "late-.*" });
  const records = [{ value: "first" }, { value: "second" }];
  await ask("POST", "/topics/late-1", { records }, JSON_RECORDS);
  const next = async () => (await ask("GET", `${own}/records?max_bytes=8`)).body;
  for (const record of records)
    await expect.poll(next, { timeout: 30_000 }).toMatchObject([record]);
  await ask("DELETE", `${own}/subscription`);
  // Longer than the interval at which the proxy checks for new topics.
  await new Promise((later) => setTimeout(later, 1_100));
  expect(await next()).toMatchObject({ error_code: 40_903 });
});

test("v3: every link resolves", async () => {
  await ask("POST", "/topics/linked", { records: [{ value: 1 }] }, JSON_RECORDS);
  const own = await subscribed("linked", { topics: ["linked"] });
  await ask("GET", `${own}/records?timeout=20000`);
  const base = await cluster3();
  const paths = new Set([`${base}/consumer-groups/linked`, `${base}/topics/linked`]);
  const kinds = new Set<string>();
  for (const path of paths) {
    const { status, body } = await ask("GET", path);
    expect(status, path).toBe(200);
    const found = body as { kind: string; data?: object[] };
    kinds.add(found.kind);
    const text = JSON.stringify({ ...found, data: found.data?.[0] });
    for (const [link] of text.matchAll(/\/v3\/[^"]+/g)) paths.add(link);
  }
  const single = [
    "KafkaConsumer",
    "KafkaConsumerAssignment",
    "KafkaConsumerLag",
    "KafkaBrokerConfig",
  ];
  expect([...kinds]).toEqual(expect.arrayContaining(single));
  expect((await ask("GET", `${base}/consumer-groups/linked/consumers/nobody`)).status).toBe(404);
});

test("v3: alters a broker config unless validate_only is set", async () => {
  const configs = `${await cluster3()}/brokers/2/configs`;
  const setting = async (name: string) => (await ask("GET", `${configs}/${name}`)).body;
  const data = [{ name: "log.roll.ms", value: "7200000" }];
  expect((await ask("POST", `${configs}:alter`, { data, validate_only: true })).status).toBe(204);
  expect((await ask("PUT", `${configs}/log.retention.ms`, { value: "9000000" })).status).toBe(204);
  await expect
    .poll(() => setting("log.retention.ms"), { timeout: 30_000 })
    .toMatchObject({ broker_id: 2, value: "9000000" });
  expect(await setting("log.roll.ms")).toMatchObject({ is_default: true });
});

async function cluster3(): Promise<string> {
  const { data } = (await ask("GET", "/v3/clusters")).body as { data: { cluster_id: string }[] };
  return `/v3/clusters/${data[0]?.cluster_id}`;
}
