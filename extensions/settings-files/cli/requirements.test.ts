/** Ordinary settings files are met, and each setting that could change an answer is untested or rejected. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { prepareText } from "../../../entries/testing/scenarios.ts";
import { readRequest } from "../../../src/cli/request/request-options.ts";
import { bearingOn, GUARANTEED } from "../../../src/scenario/requirement.ts";
import { untestedSettings } from "../../../src/scenario/settings/setting-requirements.ts";
import { notesOfTrial } from "../../../src/trial/judge/settings.ts";
import { readSource, sourcesOf } from "../sources.ts";
import { diskAt } from "./disk.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());
const SCENARIO = "topics: [{ name: orders }]\nproducers: [{}]\nconsumers: [{ group: g }]\n";

function untestedIn(name: string, text: string, options = {}, scenario = SCENARIO) {
  writeFileSync(join(folder.path, name), text);
  const io = { cwd: folder.path, extensions: folder.extensions };
  const flags = readRequest({ config: [name], ...options }, io);
  const resolved = prepareText(scenario, "a.yaml", flags).scenarioFor("1");
  const notes = [...resolved.notes, ...notesOfTrial(resolved, flags.kafka?.real)];
  return untestedSettings(notes);
}

const ORDINARY = readFileSync(new URL("testing/ordinary-files.txt", import.meta.url), "utf8")
  .split(/^==> /m)
  .slice(1)
  .map((part) => [part.slice(0, part.indexOf("\n")), part.slice(part.indexOf("\n") + 1)]);

test.each(ORDINARY)("%s passes a gate on loss, outages and latency", (name, text) => {
  const asked = [...GUARANTEED, "outage", "latency"];
  expect(bearingOn(asked, untestedIn(name, text))).toEqual([]);
  expect(bearingOn(asked, untestedIn(name, text, { real: true }))).toEqual([]);
  expect(bearingOn(asked, untestedIn(name, text, {}, `timeouts: fast\n${SCENARIO}`))).toEqual([]);
});

test.each([
  ["broker.id=1", "remote.log.storage.system.enable", "true", "false", "loss"],
  ["broker.id=1", "max.connections.per.ip", "2", "2147483647", "outage"],
  ["broker.id=1", "socket.request.max.bytes", "500000", "104857600", "loss"],
  ["broker.id=1", "queued.max.requests", "1", "500", "latency"],
  ["broker.id=1", "max.connections.per.ip.overrides", "a:200,b:0", "a:200,b:100", "outage"],
  ["broker.id=1", "inter.broker.protocol.version", "2.3", "3.9", "loss"],
  ["acks=all", "partitioner.class", "a.RoundRobinPartitioner", "", "reorder"],
  ["spring.kafka.consumer.group-id=g", "spring.kafka.listener.ack-mode", "time", "BATCH", "skip"],
])("after %s, %s=%s is untested, unlike %j", (first, key, value, harmless, aspect) => {
  const found = untestedIn("a.properties", `${first}\n${key}=${value}`);
  expect(bearingOn([aspect], found)).toMatchObject([
    { remedy: expect.stringContaining(`Remove ${key} at a.properties:2`) },
  ]);
  expect(untestedIn("a.properties", `${first}\n${key}=${harmless}`)).toEqual([]);
});

test.each([
  "cruise.control.metrics.topic.replication.factor=3",
  "confluent.metrics.reporter.topic.min.insync.replicas=1",
])("%s is about another server's topic, and bears on nothing", (line) => {
  expect(untestedIn("server.properties", `broker.id=1\n${line}`)).toEqual([]);
});

test("a setting that real Kafka does not get is untested if it can matter", () => {
  const text = "broker.id=1\nssl.client.auth=required\nremote.log.storage.system.enable=true";
  expect(untestedIn("a.properties", text, { real: true })).toMatchObject([
    { reason: expect.stringContaining("not passed to real Kafka: remote.log.storage.system") },
  ]);
});

test.each(["none", "producer"])("compression.type=%s is valid, but not enough", (value) => {
  expect(() => untestedIn("a.properties", `compression.type=${value}`)).toThrow(
    /nothing in it applies: none of its settings is simulated/,
  );
});

test.each([
  "broker.id=1\nnum.io.threads=0\nnum.io.threads=+8 ",
  "broker.id=1\nconnections.max.idle.ms=9223372036854775807",
])("%j is valid", (text) => {
  expect(untestedIn("a.properties", text)).toEqual([]);
});

test("a value that is unknown is untested", () => {
  const text = `spring.kafka.producer.acks=\${NO_SUCH_ACKS}\nspring.kafka.producer.retries=3`;
  expect(untestedIn("application.properties", text)).toMatchObject([
    { remedy: "Set the variable NO_SUCH_ACKS" },
  ]);
});

test.each([
  ["broker.id=1\nmin_insync_replicas=2", /:2: Kafka ignores min_insync_replicas.* min\.insync/],
  ["broker.id=1\nMin.Insync.Replicas=2", /:2: Kafka ignores Min\.Insync\.Replicas/],
  ["broker.id=1\nKAFKA_MIN_INSYNC_REPLICAS=2", /:2: Kafka ignores KAFKA_MIN_INSYNC_REPLICAS/],
  ["broker.id=1\nlog-retention-hours=2", /Did you mean log\.retention\.hours/],
  ["acks=all\nLinger.ms=2", /:2: Kafka ignores Linger\.ms/],
  ["\ufeffmin.insync.replicas=2\nbroker.id=1", /:1: .* byte order mark/],
  ['broker.id=1\nmin.insync.replicas="2"', /:2: .* Kafka would get "2"/],
  ["broker.id=1\nlog.segment.bytes=2MB", /:2: Kafka rejects log\.segment\.bytes=2MB/],
  ["broker.id=1\nbackground.threads=-2", /:2: Kafka rejects background.* at least 1/],
  ["broker.id=1\nqueued.max.requests=500 # default", /:2: .* a plain whole number/],
  ["broker.id=1\nsocket.request.max.bytes=4294967296", /:2: .* at most 2147483647/],
  ["broker.id=1\nlog.preallocate=yes", /:2: .* one of true, false/],
  ["broker.id=1\ncompression.type=none", /:2: .* one of gzip, .*uncompressed/],
  ["acks=all\nsecurity.protocol=TLS", /:2: .* one of PLAINTEXT/],
])("%j is rejected, and an audit reports it", (text, cause) => {
  expect(() => untestedIn("a.properties", text)).toThrow(cause);
  const disk = diskAt(folder.path);
  const { overrides, notes } = readSource(sourcesOf(["a.properties"], disk)[0], disk, true);
  expect(overrides.filter(({ key }) => /insync|retention|linger|segment/.test(key))).toEqual([]);
  expect(notes.map(({ warning }) => warning).join()).toMatch(cause);
});

test.each(["internals.DefaultPartitioner", "UniformStickyPartitioner"])(
  "a producer with %s does not start since Kafka 4.0",
  (name) => {
    const value = `org.apache.kafka.clients.producer.${name}`;
    const reasons = (kafka, text, scenario) =>
      untestedIn("a.properties", text, { kafka }, scenario).map(({ reason }) => reason);
    const refusal = expect.stringContaining("does not start");
    expect(reasons("4.4", `acks=all\npartitioner.class=${value}`)).toEqual([refusal]);
    expect(reasons("3.9", `acks=all\npartitioner.class=${value}`)).not.toContainEqual(refusal);
    const written = `topics: [{ name: t }]\nproducers: [{ config: { partitioner.class: ${value} } }]`;
    expect(reasons("4.4", "acks=all", written)).toEqual([refusal]);
  },
);

test("librdkafka's socket buffer is untested if it is smaller than Java's", () => {
  const withBuffer = (bytes) =>
    untestedIn("a.properties", `queue.buffering.max.ms=5\nsocket.send.buffer.bytes=${bytes}`);
  expect(bearingOn(["latency"], withBuffer(16_384))).toMatchObject([
    { remedy: expect.stringContaining("a.properties:2") },
  ]);
  expect(withBuffer(0)).toEqual([]);
});
