/** Writes a generated system in the formats that an audit reads. */
import fc from "fast-check";
import { stringify } from "yaml";
import type { PlainBroker, PlainSystem, PlainTopic } from "./generated.ts";
import type { Files } from "./memory-disk.ts";

type Settings = { readonly [key: string]: string | number | boolean };
/** Returns null if the format cannot describe the system. */
type Writer = (system: PlainSystem) => Files | null;

const FIRST_CONTROLLER = 100;

const lines = (settings: Settings): string =>
  Object.entries(settings)
    .map(([key, value]) => `${key}=${value}\n`)
    .join("");
const times = (count: number): number[] => Array.from({ length: count }, (_, i) => i);
const hasRacks = ({ brokers }: PlainSystem): boolean => brokers[0]?.rack !== null;

function shared({ minIsr, isUnclean, offsetsFactor }: PlainSystem): Settings {
  return {
    "min.insync.replicas": minIsr,
    "unclean.leader.election.enable": isUnclean,
    "offsets.topic.replication.factor": offsetsFactor,
  };
}

/** Returns each node's own settings, by its name. */
function nodesOf({ mode, quorum, brokers }: PlainSystem): [string, Settings][] {
  const dedicated = mode === "dedicated" ? times(quorum).map((i) => FIRST_CONTROLLER + i) : [];
  const voters = [
    ...dedicated,
    ...brokers.flatMap(({ id, isController }) => (isController ? id : [])),
  ];
  const kraft = (id: number, roles: string): Settings => ({
    "node.id": id,
    "process.roles": roles,
    "controller.quorum.voters": voters.map((one) => `${one}@n${one}:9093`).join(),
  });
  const ofBroker = ({ id, rack, isController }: PlainBroker): Settings => ({
    ...(mode === "zookeeper"
      ? {
          "broker.id": id,
          "zookeeper.connect": times(quorum)
            .map((i) => `z${i}:2181`)
            .join(),
        }
      : kraft(id, isController ? "broker,controller" : "broker")),
    ...(rack !== null && { "broker.rack": rack }),
  });
  return [
    ...brokers.map((one): [string, Settings] => [`n${one.id}`, ofBroker(one)]),
    ...dedicated.map((id): [string, Settings] => [`n${id}`, kraft(id, "controller")]),
  ];
}

/** One address in `zookeeper.connect` may stand for a whole ensemble. */
const properties: Writer = (system) =>
  system.mode === "zookeeper" && system.quorum === 1
    ? null
    : Object.fromEntries(
        nodesOf(system).map(([name, own]) => [
          `${name}/server.properties`,
          lines({ ...own, ...shared(system) }),
        ]),
      );

const environment = (settings: Settings): Settings =>
  Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [
      `KAFKA_${key.toUpperCase().replaceAll(".", "_")}`,
      value,
    ]),
  );

const compose: Writer = (system) => {
  const nodes = nodesOf(system);
  const servers =
    system.mode === "zookeeper"
      ? times(system.quorum).map((i) => [`z${i}`, { image: "zookeeper" }])
      : [];
  const services = nodes.map(([name, own]) => [
    name,
    { image: "apache/kafka", environment: environment(own) },
  ]);
  const overrides = nodes.map(([name]) => [name, { environment: environment(shared(system)) }]);
  return {
    "compose.yaml": stringify({ services: Object.fromEntries([...services, ...servers]) }),
    "compose.override.yaml": stringify({ services: Object.fromEntries(overrides) }),
  };
};

/** Each node is a Deployment in a file of its own. */
const kubernetes: Writer = (system) => {
  const workload = (name: string, image: string, settings: Settings): [string, string] => {
    const env = Object.entries(environment(settings)).map(([key, value]) => {
      return { name: key, value: `${value}` };
    });
    const spec = { replicas: 1, template: { spec: { containers: [{ image, env }] } } };
    const manifest = { apiVersion: "apps/v1", kind: "Deployment", metadata: { name }, spec };
    return [`${name}.yaml`, stringify(manifest)];
  };
  return Object.fromEntries([
    ...nodesOf(system).map(([name, own]) =>
      workload(name, "apache/kafka", { ...own, ...shared(system) }),
    ),
    ...times(system.mode === "zookeeper" ? system.quorum : 0).map((i) =>
      workload(`z${i}`, "zookeeper", {}),
    ),
  ]);
};

const ansible: Writer = (system) => {
  const { mode, quorum, brokers } = system;
  const hosts = brokers.map(({ id, rack }) => [
    `n${id}`,
    {
      broker_id: id,
      ...(rack !== null && { kafka_broker_custom_properties: { "broker.rack": rack } }),
    },
  ]);
  const members =
    mode === "combined"
      ? brokers.flatMap((one) => (one.isController ? `n${one.id}` : []))
      : times(quorum).map((i) => `q${i}`);
  return {
    "hosts.yml": stringify({
      all: { vars: { kafka_broker_custom_properties: shared(system) } },
      kafka_broker: { hosts: Object.fromEntries(hosts) },
      [mode === "zookeeper" ? "zookeeper" : "kafka_controller"]: {
        hosts: Object.fromEntries(members.map((name) => [name, null])),
      },
    }),
  };
};

function resource(kind: string, name: string, spec: object): string {
  return stringify({ apiVersion: "kafka.strimzi.io/v1beta2", kind, metadata: { name }, spec });
}

const strimzi: Writer = (system) => {
  const { mode, quorum, brokers } = system;
  const config = shared(system);
  if (hasRacks(system)) return null;
  if (mode === "zookeeper") {
    return {
      "kafka.yaml": resource("Kafka", "k", {
        kafka: { replicas: brokers.length, config },
        zookeeper: { replicas: quorum },
      }),
    };
  }
  const roles = mode === "combined" ? ["controller", "broker"] : ["controller"];
  const replicas = brokers.filter(({ isController }) => !isController).length;
  return {
    "kafka.yaml": resource("Kafka", "k", { kafka: { config } }),
    "pools/quorum.yaml": resource("KafkaNodePool", "quorum", { replicas: quorum, roles }),
    "brokers.yaml": resource("KafkaNodePool", "brokers", { replicas, roles: ["broker"] }),
  };
};

const helm: Writer = (system) => {
  const { mode, quorum, brokers } = system;
  if (hasRacks(system)) return null;
  const nodes =
    mode === "zookeeper"
      ? { kraft: { enabled: false }, zookeeper: { enabled: true, replicaCount: quorum } }
      : { controller: { replicaCount: quorum, controllerOnly: mode === "dedicated" } };
  const broker = { replicaCount: brokers.filter(({ isController }) => !isController).length };
  return {
    "values.yaml": stringify({ image: { repository: "bitnami/kafka" }, ...nodes, broker }),
    "values-prod.yaml": stringify({ extraConfig: lines(shared(system)) }),
  };
};

export const CLUSTER_WRITERS = { compose, kubernetes, properties, ansible, strimzi, helm };

const configOf = ({ minIsr }: PlainTopic): Settings =>
  minIsr === null ? {} : { "min.insync.replicas": minIsr };

function described(topic: PlainTopic, i: number): Files {
  const { name, factor, replicas } = topic;
  const header = `Topic: ${name}\tPartitionCount: 1\tReplicationFactor: ${factor}\tConfigs: ${lines(configOf(topic))}\n`;
  const partition = `\tTopic: ${name}\tPartition: 0\tReplicas: ${replicas}\tIsr: ${replicas}\n`;
  return { [`topics/${i}.txt`]: header + (replicas === null ? "" : partition) };
}

const TOPIC_WRITERS: readonly ((topic: PlainTopic, i: number) => Files)[] = [
  described,
  (topic, i) => ({
    [`topics/${i}.yaml`]: resource("KafkaTopic", `t${i}`, {
      topicName: topic.name,
      partitions: 1,
      replicas: topic.factor,
      config: configOf(topic),
    }),
  }),
  (topic, i) => ({
    [`topics/${i}.tf`]: `resource "kafka_topic" "t${i}" {
      name = "${topic.name}"
      partitions = 1
      replication_factor = ${topic.factor}
      config = ${JSON.stringify(configOf(topic))}
    }`,
  }),
];

const javaProducer = ({ acks, isIdempotent }: PlainSystem): Files => ({
  "producer.properties": lines({ acks, "enable.idempotence": isIdempotent }),
});

const PRODUCER_WRITERS: readonly ((system: PlainSystem) => Files)[] = [
  javaProducer,
  ({ acks, isIdempotent }) => ({
    "app.conf": lines({ "request.required.acks": acks, "enable.idempotence": isIdempotent }),
  }),
  ({ acks, isIdempotent }) => ({
    "app/application.yaml": stringify({
      spring: { kafka: { producer: { acks, properties: { "enable.idempotence": isIdempotent } } } },
    }),
  }),
  ({ acks, isIdempotent }) => ({
    "client.json": JSON.stringify({
      acks,
      idempotent: isIdempotent,
      maxInFlightRequests: 5,
      maxRetryTime: 30_000,
    }),
  }),
];

/** Writes a system in formats that can describe every system. */
export function filesOf(system: PlainSystem): Files {
  return Object.assign({}, compose(system), ...system.topics.map(described), javaProducer(system));
}

/** Generates files for a system whose cluster is in `cluster`, with its topics and producer in any format. */
export function formsOf(system: PlainSystem, cluster: Files): fc.Arbitrary<Files> {
  const topics = system.topics.map((topic, i) =>
    fc
      .constantFrom(...(topic.replicas === null ? TOPIC_WRITERS : [described]))
      .map((write) => write(topic, i)),
  );
  const producer = fc.constantFrom(...PRODUCER_WRITERS).map((write) => write(system));
  return fc.tuple(producer, ...topics).map((parts) => Object.assign({}, cluster, ...parts));
}
