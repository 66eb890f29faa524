/** Tests that an audit's advice can be typed into the user's files as it stands. */
import { expect, test } from "vitest";
import { fakeTrial } from "../../../src/campaign/testing/fake-trial.ts";
import { fakeOutcome } from "../../../src/trial/outcome/testing/fake-outcome.ts";
import { applyChanges, CHANGES, TRADE_OFFS } from "../changes.ts";
import { impactOf } from "../impact.ts";
import { INCIDENTS } from "../incidents.ts";
import { systemIn } from "../testing/memory-disk.ts";
import { adviceOf } from "./audit-advice.ts";

function advice(files, changes = CHANGES, after = new Map()) {
  const system = systemIn(files);
  const recommended = { ...applyChanges(system, changes), before: new Map(), after };
  const result = adviceOf({ system, recommended, rejected: [], tradeOffs: [] });
  return { ...result, text: result.changes.map(({ text }) => text).join("\n") };
}

const compose = (image) => ({
  "c.yaml": `services: { k: { image: ${image}, environment: [KAFKA_LISTENERS=x] } }`,
});
const strimzi = {
  "k.yaml": "kind: Kafka\nspec: { zookeeper: { replicas: 3 }, kafka: { replicas: 1 } }",
};
const msk = (brokers, subnets) => ({
  "a.tf": `resource "aws_msk_cluster" "a" {\n number_of_broker_nodes = ${brokers}\n broker_node_group_info { client_subnets = ${JSON.stringify([..."xyz".slice(0, subnets)])} }\n}`,
});

test.each([
  [compose("apache/kafka"), "min.insync.replicas=2 (in c.yaml, as KAFKA_MIN_INSYNC_REPLICAS)"],
  [compose("bitnami/kafka"), "as KAFKA_CFG_MIN_INSYNC_REPLICAS"],
  [strimzi, "min.insync.replicas=2 (in k.yaml, under spec.kafka.config)"],
  [strimzi, "as spec.kafka.rack.topologyKey"],
  [msk(2, 2), "under server_properties"],
  [
    { "values.yaml": "controller: { replicaCount: 3 }\nkraft: { enabled: true }" },
    "under extraConfig",
  ],
  [{ hosts: "[zookeeper]\nz1\n[kafka_broker]\nk1" }, "under kafka_broker_custom_properties"],
  [
    {
      "application.properties":
        "spring.kafka.producer.acks=1\nspring.kafka.producer.properties.enable.idempotence=false",
    },
    "application.properties:2",
  ],
  [
    { "app.yaml": "library: kafka-python\nbootstrap_servers: k\nlinger_ms: 1" },
    "as enable_idempotence",
  ],
  [{ "application.yaml": "spring.cloud.stream.kafka.binder.brokers: k" }, "binder.requiredAcks"],
])("a setting is named as its file needs it (%#)", (files, expected) => {
  expect(advice(files).text).toContain(expected);
});

test("a change for several topics or brokers names all of them", () => {
  const topics = ["a", "b", "c"].map(
    (name, i) => `Topic: ${name} PartitionCount: 1 ReplicationFactor: ${i === 1 ? 3 : 1} Configs:`,
  );
  expect(advice({ "t.txt": topics.join("\n") }).text).toContain("for a, c (t.txt:1, 3, ");
  const broker = (id) => `broker.id=${id}\nmin.insync.replicas=1`;
  expect(advice({ a: broker(1), b: broker(2), c: broker(3) }).text).toMatch(
    /min.insync.replicas=2 on every broker/,
  );
});

test("more zones always come with the setting that names them", () => {
  const { needs, text } = advice(compose("apache/kafka"));
  expect(needs).toContain("2 more zones");
  expect(text).toMatch(/broker.rack=a, b or c.*KAFKA_BROKER_RACK/);
});

test.each([2, 4])(
  "%i MSK brokers grow to a multiple of the subnets, whichever changes are kept",
  (count) => {
    for (const left of [undefined, ...CHANGES]) {
      const kept = CHANGES.filter((one) => one !== left);
      const { system, needs } = applyChanges(systemIn(msk(count, 2)), kept);
      const zones = new Set(system.brokers.map(({ zone }) => zone)).size;
      expect(system.brokers.length % zones).toBe(0);
      expect(needs.some((one) => one.startsWith("a new cluster and a migration"))).toBe(zones > 2);
    }
    expect(advice(msk(count, 2)).text).toContain(`brokers=${1.5 * count} `);
  },
);

test("an incident that the changes make possible is not compared with a dash", () => {
  const trial = { ...fakeTrial("a", { seed: "1" }), outcome: fakeOutcome({ lost: 28 }) };
  const after = new Map([[INCIDENTS[0], impactOf([{ attack: {}, trial }])]]);
  const { price, comparison } = advice(strimzi, CHANGES, after);
  expect(price[0]).toBe("broker crash, which could not happen before: lost 28");
  expect(comparison[0]).toMatchObject({ before: "not run", isWorse: false });
});

test("a change names the file of every node that needs it", () => {
  const node = (id, role, more = "") => `node.id=${id}\nprocess.roles=${role}\n${more}`;
  const { text } = advice({
    a: node(1, "broker", "min.insync.replicas=1"),
    b: node(2, "broker", "\nmin.insync.replicas=1"),
    c: node(3, "broker", "unclean.leader.election.enable=true"),
    d: node(4, "controller"),
  });
  expect(text).toContain("min.insync.replicas=2 on every broker (a:3; b:4; in c)");
  expect(text).toContain("enable=false on every broker and controller (in a; in b; c:3; in d)");
});

test("a new default replication factor comes with a reassignment", () => {
  const files = {
    "t.txt": "Topic: t PartitionCount: 1 ReplicationFactor: 3 Configs:",
    b: "broker.id=1",
  };
  const { text, needs } = advice(files);
  expect(text).toContain("default.replication.factor=3");
  expect(needs.join()).toContain("a reassignment of each existing topic");
});

test("no change names the file of a guessed client", () => {
  const files = { "app.yaml": "bootstrap_servers: k" };
  for (const text of [
    "bootstrap_servers: k\nacks: 1",
    "kafka: { producer: { requiredAcks: 1 } }",
  ]) {
    const result = advice({ "app.yaml": text }).text;
    expect(result).toContain("acks=all for the producer (wherever that client is configured)");
    expect(result).not.toContain("app.yaml");
  }
  expect(advice(files, TRADE_OFFS).text).toContain("request.timeout.ms=30000 for the consumer");
});

test("a change names the line of every service that has the setting", () => {
  const service = (id) =>
    `  k${id}:\n    image: apache/kafka\n    environment: [KAFKA_BROKER_ID=${id}, "KAFKA_ZOOKEEPER_CONNECT=z:2181", KAFKA_MIN_INSYNC_REPLICAS=1]\n`;
  const { text } = advice({ "c.yaml": `services:\n${[1, 2, 3].map(service).join("")}` });
  expect(text).toMatch(/min.insync.replicas=2 on every broker \(c.yaml:4, ?7, ?10/);
});

const kraftNode = (id, roles, list = "VOTERS: 0@k0:9093") =>
  `  k${id}:\n    image: apache/kafka\n    environment:\n      KAFKA_NODE_ID: ${id}\n      KAFKA_PROCESS_ROLES: ${roles}\n      KAFKA_CONTROLLER_QUORUM_${list}\n`;
const services = (...nodes) => ({ "c.yaml": `services:\n${nodes.join("")}` });

test("more controllers name the lines of the voters, and of the roles that change", () => {
  const roles = ["broker,controller", "broker", "broker", "broker"];
  expect(advice(services(...roles.map((one, id) => kraftNode(id, one)))).text).toContain(
    "controllers=3 (c.yaml:7, 13, 19, 25, KAFKA_CONTROLLER_QUORUM_VOTERS; c.yaml:12, 18, KAFKA_PROCESS_ROLES)",
  );
});

test.each([
  [services(kraftNode(0, "broker,controller")), /^Kafka does not support.*new cluster.*KIP-853/],
  [
    { a: "node.id=1\nprocess.roles=broker,controller\ncontroller.quorum.voters=1@a:1" },
    /^Kafka does not support/,
  ],
  [
    services(kraftNode(0, "broker,controller", "BOOTSTRAP_SERVERS: k0:9093")),
    /^each new controller.*add-controller/,
  ],
  [{ "values.yaml": "controller: { replicaCount: 1 }" }, /^with dynamic voters.*static quorum/],
  [
    { "p.yaml": "kind: KafkaNodePool\nspec: { replicas: 1, roles: [broker, controller] }" },
    /^Strimzi.*new cluster/,
  ],
  [{ hosts: "[zookeeper]\nz1\n[kafka_broker]\nk1" }, /restarts ZooKeeper.*one server at a time/],
])("the price says what growing a running quorum takes (%#)", (files, expected) => {
  expect(advice(files).price).toContainEqual(expect.stringMatching(expected));
});

test("more brokers in Compose are more services, and their offsets topic is reassigned", () => {
  const { text, needs } = advice(compose("bitnami/kafka"));
  expect(text).toContain("brokers=3 (in c.yaml, as more services)");
  expect(needs.join("\n")).toMatch(/own ID, advertised listener and volume/);
  expect(needs.join("\n")).toContain("a reassignment of __consumer_offsets");
});
