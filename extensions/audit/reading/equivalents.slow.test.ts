/** Varies how a system is written, and compares what is read with what the variation implies. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { readFiles } from "../../settings-files/system/files.ts";
import { exposuresOf } from "../state/exposure.ts";
import { memoryDisk, systemIn } from "../testing/memory-disk.ts";
import { snapshotOf, topicOf } from "../testing/snapshots.ts";

function compose(command, changes = {}, release = "4.1.0") {
  const brokers = [1, 2, 3].map((id) => [
    `k${id}`,
    {
      image: `apache/kafka:${release}`,
      environment: {
        KAFKA_NODE_ID: id,
        KAFKA_PROCESS_ROLES: "broker,controller",
        KAFKA_CONTROLLER_QUORUM_VOTERS: "1@k1:1,2@k2:1,3@k3:1",
        KAFKA_BROKER_RACK: `r${id}`,
        KAFKA_MIN_INSYNC_REPLICAS: 2,
      },
      ...changes[id],
    },
  ]);
  const services = { ...Object.fromEntries(brokers), job: { image: "apache/kafka", command } };
  return systemIn({ "compose.yaml": JSON.stringify({ services }, null, 1) });
}
const create = (name, factor) =>
  `kafka-topics.sh --bootstrap-server k1:9092 --create --topic ${name} --replication-factor ${factor}`;
const topicsOf = ({ topics }) =>
  topics.map(({ name, replicationFactor, config }) => [name, replicationFactor, config]);

test.each([
  "@ # --config min.insync.replicas=3\n",
  `@; echo 'hint: ${create("b", 1)}'`,
  `echo ${create("b", 1)} && @`,
  "echo 'step # 1'; @",
  "for x in 1 2; do @; done && echo ready",
  "sleep 1 || true && @",
  "sleep 1; bash -c '@'",
])("%j creates only its topic, however the shell is started", (pattern) => {
  const script = pattern.replace("@", create("a", 3));
  for (const command of [["sh", "-c", script], `/bin/bash -ec "${script}"`]) {
    const system = compose(command);
    expect([topicsOf(system), system.guesses]).toEqual([[["a", 3, {}]], []]);
  }
});

test.each(["echo '@' | sh", "eval '@'", "sh <<E\n@\nE"])("%j may create topics", (pattern) => {
  const { guesses } = compose(["sh", "-c", pattern.replace("@", create("a", 1))]);
  expect(guesses.map(({ key }) => key)).toContain("topics");
});

test("the unsafe reading has no more replicas than any that the file states", () => {
  const factors = fc.shuffledSubarray([1, 2, 3], { minLength: 2 });
  const writers = fc.constantFrom(
    (factor) => create("a", factor),
    (factor) => `RF=${factor}; ${create("a", "$$RF")}`,
  );
  const property = fc.property(
    factors,
    writers,
    fc.constantFrom("3.6.0", "4.1.0"),
    (stated, write, release) => {
      const { topics } = compose(stated.map(write).join("\n"), {}, release);
      expect(topics[0].replicationFactor).toBeLessThanOrEqual(Math.min(...stated));
    },
  );
  fc.assert(property, { numRuns: 12 });
});

test.each([{ deploy: { replicas: 0 } }, { scale: 0 }, { profiles: ["spare"] }])(
  "a voter with %j is down, in its own rack",
  (stopped) => {
    for (const id of [1, 2, 3]) {
      const system = compose(create("a", 3), { [id]: stopped });
      expect(system.brokers.filter(({ isDown }) => isDown)).toMatchObject([{ id, zone: `r${id}` }]);
      expect(exposuresOf(system)[0].stoppedBy.racks).toEqual(
        ["r1", "r2", "r3"].toSpliced(id - 1, 1),
      );
    }
  },
);

test("a rack with two of three replicas is exposed, whichever brokers have no rack", () => {
  for (const racks of [..."ab-"].flatMap((x) =>
    [..."ab-"].flatMap((y) => [`${x}${y}-`, `-${x}${y}`]),
  )) {
    const system = systemIn({ "c.json": snapshotOf(racks, [topicOf("t", "123")]) });
    expect(exposuresOf(system).flatMap(({ stoppedBy }) => stoppedBy.racks)).toEqual(
      [..."ab"].filter((rack) => racks.includes(rack + rack)),
    );
  }
});

test("an override file gives the same topics as an edit", () => {
  const resource = (fields) =>
    `resource "kafka_topic" "t" {\n${Object.entries(fields)
      .map((pair) => pair.join(" = "))
      .join("\n")}\n}`;
  const base = { name: '"orders"', partitions: 1, replication_factor: 3 };
  for (const edit of [
    { name: '"other"' },
    { replication_factor: 1 },
    { config: '{ "min.insync.replicas" = 3 }' },
  ])
    for (const file of ["override.tf", "a_override.tf"])
      for (const named of [".", "main.tf", file]) {
        const system = systemIn({ "main.tf": resource(base), [file]: resource(edit) }, [named]);
        const edited = systemIn({ "main.tf": resource({ ...base, ...edit }) });
        expect([topicsOf(system), system.guesses]).toEqual([topicsOf(edited), []]);
      }
});

test("partitions without their topic's line are never dropped in silence", () => {
  const rows = "\tTopic: b\tPartition: 7\tLeader: 1\tReplicas: 1,2,3\tIsr: 1\n";
  for (const named of [["."], undefined]) {
    expect(() => systemIn({ "topics.txt": rows }, named)).toThrow("without such a filter");
    for (const files of [
      { "topics.txt": rows, "producer.properties": "acks=1" },
      { "topics.txt": `Topic: a PartitionCount: 1 ReplicationFactor: 1\n${rows}` },
    ])
      expect(systemIn(files, named).guesses).toMatchObject([{ key: "topics" }]);
  }
});

test("a cluster without topics is not said to leave out values", () => {
  for (const topics of [[], [topicOf("__consumer_offsets", "123")]]) {
    const { notes, assumptions } = systemIn({ "c.json": snapshotOf("abc", topics) });
    expect(JSON.stringify(notes)).not.toContain("leave out");
    expect(assumptions.join()).toContain("lists no topic");
  }
});

const keysOf = ({ guesses }) => guesses.map(({ key }) => key);
const statusOf = (files, name) =>
  readFiles(["."], memoryDisk(files))
    .readings.flatMap(({ parts = [] }) => parts)
    .find((part) => part.name.endsWith(name)).status;
const configuration = (label, minIsr) =>
  `resource "aws_msk_configuration" "${label}" {\nserver_properties = <<E\nmin.insync.replicas=${minIsr}\nreplica.lag.time.max.ms=9000\nE\n}\n`;
const msk = (body) =>
  `resource "aws_msk_cluster" "bus" {\nkafka_version = "3.9.x"\nnumber_of_broker_nodes = 6\n${body}\n}\n`;
const dynamic = (each) =>
  `dynamic "configuration_info" {\nfor_each = ${each}\ncontent { arn = aws_msk_configuration.strict.arn }\n}\n`;

test.each([
  ...["var.xs", "[for x in var.xs : x]", "data.a.b.c ? { a = 1 } : {}"].map(dynamic),
  dynamic("var.xs") + dynamic("[]"),
  "configuration_info { arn = var.a ? aws_msk_configuration.strict.arn : var.b }",
])("a configuration that may be attached is unknown (%#)", (body) => {
  const system = systemIn({ "a.tf": configuration("strict", 3) + msk(body) });
  expect(keysOf(system)).toContain("cluster.config.min.insync.replicas");
});

test.each([msk(""), msk(dynamic("[]")), configuration("strict", 3) + msk(dynamic("[1]"))])(
  "a configuration that is not attached changes nothing (%#)",
  (text) => {
    const files = { "a.tf": text + configuration("spare", 1) };
    const { config, guesses } = systemIn(files);
    expect([config, guesses]).toEqual([systemIn({ "a.tf": text }).config, []]);
    expect(statusOf(files, "spare")).toBe("irrelevant");
  },
);

test.each([
  ["topic.creation.default.replication.factor", 2, "topics"],
  ["topic.creation.metrics.min.insync.replicas", 1, "topics"],
  ["producer.override.acks", 0, "producers[*].config.acks"],
])("a connector's %s is unknown in any file", (name, value, key) => {
  const config = { "connector.class": "FileStreamSource", [name]: value };
  const topic = 'resource "kafka_topic" "t" {\nname = "t"\nreplication_factor = 3\n}\n';
  const resources = {
    "c.yaml": `kind: KafkaTopic\nmetadata: { name: u }\nspec: { replicas: 3 }\n---\nkind: KafkaConnector\nmetadata: { name: feed }\nspec:\n config: ${JSON.stringify(config)}`,
    "c.tf": `resource "aws_mskconnect_connector" "feed" {\nconnector_configuration = ${JSON.stringify(config)}\n}`,
  };
  for (const [file, text] of Object.entries({
    ...resources,
    "nested.json": JSON.stringify({ config }),
    "flat.json": JSON.stringify(config, null, 1),
    "c.properties": `connector.class=FileStreamSource\n${name}=${value}`,
  })) {
    const files = { "a.tf": msk("") + topic, [file]: text };
    for (const named of [["."], undefined])
      expect.soft(keysOf(systemIn(files, named)), file).toEqual([key]);
    expect
      .soft(JSON.stringify(readFiles(["."], memoryDisk(files)).skipped))
      .not.toContain("no Kafka");
    if (file in resources) expect.soft(statusOf(files, "feed"), file).toBe("unknown");
  }
});

test.each([
  ["CONNECT_PRODUCER_ENABLE_IDEMPOTENCE=false", ["producers[*].config.enable.idempotence"]],
  ["KSQL_PRODUCER_ACKS=0", ["producers[*].config.acks"]],
  ["CONNECT_PRODUCER_RETRIES=0", ["producers[*].config.retries"]],
  ["CONNECT_PRODUCER_ACKS=all", []],
])("%s is a client's setting", (variable, keys) => {
  const files = {
    "compose.yaml": `services:\n k: { image: apache/kafka:4.1.0 }\n worker:\n  image: debezium/connect\n  environment:\n  - ${variable}`,
  };
  const system = systemIn(files);
  expect(keysOf(system)).toEqual(keys);
  expect(JSON.stringify(system.notes)).not.toContain("internal topics");
  expect(statusOf(files, "worker")).toBe(keys.length > 0 ? "unknown" : "irrelevant");
});

test("an assignment gives a topic its size", () => {
  const assigned = (list) =>
    compose(`kafka-topics --create --topic a --replica-assignment ${list}`);
  for (const replicas of ["3", "3:1", "2 : 3 : 1"])
    for (const partitions of [1, 4])
      expect(assigned(`'${Array(partitions).fill(replicas)}'`).topics).toMatchObject([
        { partitions, replicationFactor: replicas.split(":").length },
      ]);
  expect(keysOf(assigned("$$PLAN"))).toContain("topics[a].replicationFactor");
});

test.each(["old", "'ol.*'", "x,old", "$$NAME"])("deleting %s leaves a topic in doubt", (name) => {
  const [made, deleted] = [create("old", 2), `kafka-topics --delete --topic ${name}`];
  expect(keysOf(compose(`${made}; ${deleted}`))).toContain("topics[old].name");
  const elsewhere = { 1: { command: `/etc/kafka/docker/run & ${deleted}` } };
  expect(keysOf(compose(made, elsewhere))).toContain("topics[old].name");
  expect(keysOf(compose(`${deleted}; ${made}`))).toEqual([]);
});

test("an observer counts as a replica only while it is in the ISR", () => {
  const exposures = (replicas, isr, rest = "") =>
    exposuresOf(
      systemIn({
        "t.txt": `Topic: t PartitionCount: 1 ReplicationFactor: ${replicas.split(",").length}\n Topic: t Partition: 0 Leader: 1 Replicas: ${replicas} Isr: ${isr} ${rest}`,
      }),
    );
  for (const [isr, replicas] of [
    ["1,2", "1,2"],
    ["1", "1,2"],
    ["1,3", "1,2,3"],
  ])
    expect(exposures("1,2,3,5", isr, "Observers: 3,5")).toEqual(exposures(replicas, isr));
});

test.each([
  ["overrideConfiguration: { num.partitions: 2 }", "4.0"],
  ["extraConfig: num.partitions=2", "3.9"],
  ["extraConfig: num.partitions=2\nimage: { tag: 4.1.0 }", "4.1"],
])("values with %j get the release of their chart or image", (text, kafka) => {
  const system = systemIn({ "values.yaml": `controller: { replicaCount: 5 }\n${text}` });
  expect([system.kafka, system.quorum.size]).toEqual([kafka, 5]);
});

test.each(["112", "321"])("running brokers are said to keep their min ISR of %s", (minima) => {
  const brokers = [...minima].map((value, i) => ({
    id: i + 1,
    rack: null,
    config: { "min.insync.replicas": value },
  }));
  const system = systemIn({ "c.json": snapshotOf("", [topicOf("t", "123")], { brokers }) });
  expect(system.brokers.map(({ minIsr = 1 }) => minIsr).join("")).toBe(minima);
  expect(JSON.stringify(system.notes)).toContain("each broker's own value");
  expect(JSON.stringify(system.notes)).not.toMatch(/applies to all nodes|applied to all brokers/);
});

test.each(["KafkaConnector", "KafkaMirrorMaker2"])(
  "no label hides the settings of a %s",
  (kind) => {
    for (const label of ["bus", "workers"]) {
      const files = {
        "k.yaml": `kind: Kafka\nmetadata: { name: bus }\nspec: { kafka: { replicas: 3 } }\n---\nkind: ${kind}\nmetadata: { name: feed, labels: { strimzi.io/cluster: ${label} } }\nspec: { config: { producer.override.retries: 0 } }`,
      };
      expect(keysOf(systemIn(files))).toContain("producers[*].config.retries");
      expect(statusOf(files, "feed")).toBe("unknown");
    }
  },
);
