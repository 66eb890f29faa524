/** Tests that an audit finds the real cluster and its clients among the other files of a repository. */
import { describe, expect, test } from "vitest";
import { settingWarnings } from "../../../src/scenario/settings/names/relevance.ts";
import { readFiles } from "../../settings-files/system/files.ts";
import { memoryDisk, systemIn } from "../testing/memory-disk.ts";

const compose = (count, variables = "") =>
  `services: { k: { image: apache/kafka, scale: ${count}, environment: [KAFKA_LISTENERS=x, ${variables}] } }`;

function read(others, cluster = { "compose.yaml": compose(3) }, library = undefined) {
  const files = { ...cluster, ...others };
  const system = systemIn(files, ["."], { overrides: [], library });
  const { readings } = readFiles(["."], memoryDisk(files));
  return {
    ...system,
    files: readings.flatMap(({ source }) => source.files.map(({ file }) => file)),
    producer: system.producers[0].fields.config,
    consumer: system.consumers[0].fields.config,
    warnings: settingWarnings(system.notes).join("\n"),
  };
}

describe("another program's file", () => {
  test.each([
    ["logs/values.yaml", "ingester: { ring: { replication_factor: 1 }, batch_size: 9 }"],
    ["agent.yaml", "replicas: 2\nsink: { retry_backoff_ms: 9, client_id: a }\nkafka: { on: true }"],
    [
      "defaults.ini",
      "[auth]\nclient_id = a\nscope = b\n[kafka]\non = 1\n[db]\nretries = 2\nurl = c",
    ],
    ["jmx/kafka.yml", "rules: [{ labels: { client_id: a, batch_size: 2 } }]"],
    ["job.properties", "db.url=a\ndb.replicas=2\ndb.user=b\nretries=1\nbatch.size=50"],
    ["application.conf", 'akka {\n  debug {\n    retries = 1\n  }\n  topic = "kafka"\n}'],
    ["worker.properties", "bootstrap.servers=k:1\ngroup.id=connect\nkey.converter=a"],
    ["app/values.yaml", "env: { KAFKA_BOOTSTRAP_SERVERS: k, KAFKA_NUM_PARTITIONS: 9 }"],
  ])("%s changes neither a client nor the brokers", (file, text) => {
    const [{ producers, consumers, config, warnings }, alone] = [read({ [file]: text }), read({})];
    expect([producers, consumers, config]).toEqual([
      alone.producers,
      alone.consumers,
      alone.config,
    ]);
    expect(warnings).not.toMatch(/Did you mean|several clusters/);
  });

  test("only the Kafka part of a mixed file is read", () => {
    for (const [file, text] of [
      ["app.properties", "retries=1\ndb.url=a\ndb.user=b\nkafka.acks=0"],
      ["app.ini", "[http]\nretries=1\n[kafka]\nacks=0"],
      [
        "app.yaml",
        "http: { retries: 1 }\nbus: { bootstrap_servers: k, acks: 0 }\nlib: kafka-python",
      ],
      ["worker.properties", "key.converter=a\nretries=1\nproducer.acks=0"],
    ]) {
      const { producer } = read({ [file]: text });
      expect([file, producer.acks, producer.retries]).toEqual([file, "0", undefined]);
    }
  });

  test("Akka's clients are Java's, and only their own blocks configure them", () => {
    const text = [
      "akka {",
      "  debug { retries = 0 }",
      "  kafka.producer {",
      '    kafka-clients { acks = "1" } # fast',
      "  }",
      "}",
      "akka.kafka.consumer.kafka-clients {",
      "  group.id: billing",
      `  group.id = \${?GROUP}`,
      "}",
    ].join("\n");
    const { producer, producers, consumers, assumptions } = read({ "application.conf": text });
    expect([producer.acks, producer.retries, producers[0].origins[0].line]).toEqual([
      "1",
      undefined,
      4,
    ]);
    expect(consumers[0].fields.group).toBe("billing");
    expect(assumptions.join()).not.toContain("librdkafka");
  });

  test("a named file's guessed library gets a warning, and --client replaces it", () => {
    const files = { "app.yaml": "bootstrap_servers: k\nlinger_ms: 3" };
    const [guessed, named] = [undefined, "librdkafka"].map((library) =>
      systemIn(files, ["app.yaml"], { overrides: [], library }),
    );
    expect(settingWarnings(guessed.notes).join()).toMatch(/taken for .*kafka-python-2.*--client/);
    expect(settingWarnings(named.notes).join()).not.toContain("taken");
    expect(named.producers[0].fields.config.acks).toBe("all");
  });

  const SARAMA = "kafka: { producer: { requiredAcks: 0 } }";
  const GO_MOD = "require github.com/IBM/sarama v1.43.0";

  test.each([
    ["probe.yaml", SARAMA, {}],
    ["probe.yaml", SARAMA, { "other/go.mod": GO_MOD }],
    ["probe-values.yaml", SARAMA, { "go.mod": GO_MOD }],
    ["shipper.yaml", "output: { bootstrap_servers: k, acks: 0, linger_ms: 5 }", {}],
    ["bridge.json", '{ "kafka": { "acks": 0, "maxRetryTime": 5 } }', {}],
  ])("%s is no client without evidence, and gets a warning (%#)", (file, text, others) => {
    const { producers, files, warnings } = read({ [file]: text, ...others });
    expect(files).toEqual(["compose.yaml"]);
    // A dependency on Sarama leaves acks unknown.
    expect(producers.map(({ fields }) => fields.config.acks)).toEqual([
      Object.keys(others).length > 0 ? "1" : undefined,
    ]);
    expect(warnings).toContain(`${file} has settings like a client's`);
  });

  test.each([
    { "sarama.yaml": SARAMA },
    { "app.yaml": `library: Sarama\n${SARAMA}` },
    { "app/conf/app.yaml": SARAMA, "app/go.mod": GO_MOD },
    { "app.yaml": "kafka: { producer: { requiredAcks: 0, retry: { max: 3 } } }" },
  ])("a library's name, a dependency or several of its keys are evidence (%#)", (files) => {
    const { producer, warnings } = read(files);
    expect(producer).toMatchObject({ acks: "0", "enable.idempotence": false });
    expect(warnings).not.toMatch(/taken for|like a client's/);
  });
});

describe("samples", () => {
  const LICENSE = "# Licensed to the Apache Software Foundation (ASF)\n";
  const stock = (id, roles) =>
    `${LICENSE}process.roles=${roles}\nnode.id=${id}\ncontroller.quorum.voters=1@localhost:9093\nlog.dirs=/tmp/kraft-broker-logs`;
  const distribution = (folder) => ({
    [`${folder}/kraft/broker.properties`]: stock(2, "broker"),
    [`${folder}/kraft/server.properties`]: stock(1, "broker,controller"),
    [`${folder}/consumer.properties`]: `${LICENSE}bootstrap.servers=localhost:9092\ngroup.id=test-consumer-group`,
  });

  test("copies of Kafka's own files lose to a deployment of any size", () => {
    const copies = { ...distribution("a"), ...distribution("b") };
    expect(read(copies, { "dev/compose.yaml": compose(1) }).files).toEqual(["dev/compose.yaml"]);
  });

  test("a sample does not replace the edited file of the same node", () => {
    const { files } = read(
      {
        "unedited.properties": `${LICENSE}broker.id=0\nzookeeper.connect=localhost:2181\nlog.dirs=/tmp/kafka-logs`,
        "server.properties": "broker.id=0\nzookeeper.connect=z:2181\nlog.dirs=/data",
      },
      {},
    );
    expect(files).toEqual(["server.properties"]);
  });

  test("samples are audited if there is nothing else, with a warning", () => {
    expect(read(distribution("a"), {}).warnings).toMatch(/looks? like Kafka's unedited sample/);
  });

  test("the topics of examples are not the cluster's", () => {
    const topic = (name) => `Topic: ${name} PartitionCount: 1 ReplicationFactor: 1 Configs:`;
    const { topics, warnings } = read({ "examples/t.txt": topic("toy"), "t.txt": topic("orders") });
    expect(topics.map(({ name }) => name)).toEqual(["orders"]);
    expect(warnings).toContain("examples/t.txt");
  });

  test("the name of the audited folder does not make everything in it production", () => {
    const files = { "prod/dev/compose.yaml": compose(5), "prod/live/compose.yaml": compose(3) };
    expect(read({}, files).brokers).toHaveLength(3);
  });
});

describe("scripts and source code", () => {
  test("resources in a here-document are read, with their lines", () => {
    const script = [
      "#!/bin/sh",
      "helm install x -f - <<EOF",
      "replicas: 9",
      "EOF",
      "cat <<'END' | kubectl apply -f -",
      "apiVersion: kafka.strimzi.io/v1beta2",
      "kind: Kafka",
      "spec: { zookeeper: { replicas: 3 }, kafka: { replicas: 4 } }",
      "END",
      "echo done: [",
    ].join("\n");
    const { brokers, origins } = read({ "up.sh": script }, {});
    expect(brokers).toHaveLength(4);
    expect(origins).toContainEqual(expect.objectContaining({ value: "4", from: "up.sh", line: 8 }));
  });

  test.each([
    ["boot.sh", "cat > s.properties <<EOF\nzookeeper.connect=$ZK\nEOF", /configures brokers/],
    ["run.sh", "docker run -e KAFKA_PROCESS_ROLES=broker apache/kafka", /configures brokers/],
    ["topics.sh", "kafka-topics.sh \\\n --create --topic a", /creates topics/],
    ["Topics.java", 'TopicBuilder.name("a").replicas(1)', /creates topics/],
    ["Send.java", 'props.put(ProducerConfig.ACKS_CONFIG, "1");', /in source code.*--set/],
    ["main.py", "from aiokafka import AIOKafkaProducer", /--client aiokafka/],
    ["Pipfile", 'aiokafka = "*"', /--client aiokafka/],
    ["go.mod", "require github.com/segmentio/kafka-go v0.4.0", /in source code.*--set/],
  ])("%s with %j gets a warning", (file, text, expected) => {
    const { warnings } = read({ [file]: text });
    expect(warnings.split("\n").find((one) => one.startsWith(file))).toMatch(expected);
  });
});

describe("a folder whose only cluster is in a template or a script", () => {
  const template = [
    "broker.id={{ id }}",
    "zookeeper.connect={{ servers }}",
    "default.replication.factor={{ copies }}",
    "min.insync.replicas={{ least | default(2) }}",
    "log.retention.hours={{ hours }}",
  ].join("\n");

  test("gets the values that are certain, and a warning about the others", () => {
    const files = { "server.properties.j2": template, "group_vars/all.yml": "copies: 2" };
    const { config, quorum, origins, warnings } = read(files, {});
    expect(config).toMatchObject({ "default.replication.factor": 2, "min.insync.replicas": 2 });
    expect([quorum.kind, origins.at(-1).line]).toEqual(["zookeeper", 4]);
    expect(warnings).toMatch(/number of nodes.*not applied: log.retention.hours/);
  });

  test("leaves a value unknown if its variable is not certain", () => {
    const variables = { "group_vars/a.yml": "copies: 2", "group_vars/b.yml": "copies: 3" };
    expect(read({ "server.properties.j2": template, ...variables }, {}).guesses).toContainEqual(
      expect.objectContaining({ key: "cluster.config.default.replication.factor", isUnsafe: true }),
    );
  });

  test("follows a script's variables", () => {
    const script =
      "N=3\ndocker run -e KAFKA_ZOOKEEPER_CONNECT=$ZK \\\n -e KAFKA_DEFAULT_REPLICATION_FACTOR=$N k";
    expect(read({ "up.sh": script }, {}).topics[0].replicationFactor).toBe(3);
  });
});

describe("replication", () => {
  const factorWith = (variables) =>
    read({}, { "compose.yaml": compose(3, variables) }).topics[0].replicationFactor;

  test("without topics in the files, the brokers create one with their default", () => {
    expect(factorWith("")).toBe(1);
    expect(factorWith("KAFKA_DEFAULT_REPLICATION_FACTOR=2")).toBe(2);
    expect(factorWith("KAFKA_AUTO_CREATE_TOPICS_ENABLE=false")).toBe(3);
    expect(factorWith("KAFKA_MIN_INSYNC_REPLICAS=2")).toBe(3);
  });

  test("too many replicas are an error on the line that asks for them", () => {
    const topics = [5, 1]
      .map((factor, i) => `Topic: t${i} PartitionCount: 1 ReplicationFactor: ${factor} Configs:`)
      .join("\n");
    expect(() => read({ "t.txt": topics })).toThrow(/^t.txt:1: .*exceeds.*compose.yaml:1/);
    expect(() => factorWith("KAFKA_DEFAULT_REPLICATION_FACTOR=4")).toThrow(
      /^compose.yaml:1: KAFKA_DEFAULT_REPLICATION_FACTOR: /,
    );
  });
});

test("only a near miss gets a suggestion", () => {
  const text =
    "broker.id=1\nldap.search.interval.ms=1\nldap.refresh.interval.ms=1\nmin.insync.replica=2";
  expect(read({ "server.properties": text }, {}).warnings.match(/Did you mean .*/g)).toEqual([
    "Did you mean min.insync.replicas?",
  ]);
});

test.each([
  ["controller.properties", "process.roles=controller\nnode.id=9\ncontroller.quorum.voters=9@c:1"],
  ["producer.properties", "enable.idempotence=false\nlinger.ms=5"],
  ["consumer.properties", "enable.auto.commit=true\nauto.offset.reset=latest"],
])("%s is read although it mentions neither Kafka nor a broker", (file, text) => {
  const cluster = {
    "a.properties": "process.roles=broker\nnode.id=1\ncontroller.quorum.voters=9@c:1",
  };
  expect(read({ [file]: text }, cluster).files.join()).toContain(file);
});
