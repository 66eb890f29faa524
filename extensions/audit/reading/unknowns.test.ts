/** Tests that a value which is not evaluated is never taken for a safe one. */
import { expect, test } from "vitest";
import { minIsrOf } from "../system.ts";
import { systemIn } from "../testing/memory-disk.ts";

const MIN_ISR = "min.insync.replicas";
const UNCLEAN = "unclean.leader.election.enable";
const variable = (name) => `KAFKA_${name.toUpperCase().replaceAll(".", "_")}`;

/** Each format, with an expression of its own kind. */
const FORMATS = {
  "server.properties": (name) => `broker.id=1\nzookeeper.connect=z:2181\n${name}={{ value }}`,
  "compose.yaml": (name) =>
    `services:\n  k: { image: "apache/kafka:4.1.0", environment: { KAFKA_PROCESS_ROLES: broker, ${variable(name)}: $VALUE } }`,
  "kafka.yaml": (name) =>
    `kind: Kafka\nspec:\n  kafka:\n    replicas: 3\n    config:\n      ${name}: {{ .Values.value }}`,
  "values.yaml": (name) =>
    `controller: { replicaCount: 3 }\nextraConfig: "${name}={{ .Values.v }}"`,
  "main.tf": (name) =>
    `resource "aws_msk_configuration" "c" {\n server_properties = "${name}=\${data.a.b.c}"\n}`,
  "hosts.yml": (name) =>
    `kafka_broker:\n  hosts: { a: , b: , c: }\n  vars: { kafka_broker_custom_properties: { ${name}: "{{ a | b }}" } }`,
};

test.each(Object.entries(FORMATS))(
  "an expression in %s gets the unsafe reading, until --set gives it",
  (file, write) => {
    for (const [name, unsafe, safe] of [
      [MIN_ISR, 1, 2],
      [UNCLEAN, true, false],
      ["default.replication.factor", 1, 1],
    ]) {
      const files = { [file]: write(name) };
      const guess = expect.objectContaining({
        key: `cluster.config.${name}`,
        from: file,
        isUnsafe: true,
      });
      const { config, guesses } = systemIn(files);
      expect(config[name]).toBe(unsafe);
      expect(guesses).toContainEqual(guess);
      const overrides = [{ key: name, value: `${safe}` }];
      expect(systemIn(files, [file], { overrides }).guesses).not.toContainEqual(guess);
    }
  },
);

test("unknown defaults leave the stated values alone", () => {
  const system = systemIn({ "values.yaml": `kafka:\n  replicas: 3\n  config: { ${MIN_ISR}: 2 }` });
  expect(minIsrOf(system.topics[0], system)).toBe(2);
  expect(system.config).toMatchObject({ [UNCLEAN]: true, "default.replication.factor": 1 });
});

test("unknown acks are 1, unless the producer would not start with that", () => {
  const acksOf = (more) =>
    systemIn({ "application.properties": `spring.kafka.producer.acks=\${ACKS}\n${more}` })
      .producers[0].fields.config.acks;
  expect(`${acksOf("")}`).toBe("1");
  expect(acksOf("spring.kafka.properties.enable.idempotence=true")).toBeUndefined();
});

const CLUSTER = `services:\n  k:\n    image: apache/kafka:4.1.0\n`;

test.each([
  ["compose.yaml", `${CLUSTER}  app: { image: shop, command: "run --acks 1" }`],
  ["compose.yaml", `${CLUSTER}    deploy: { replicas: $COUNT }`],
  ["compose.yaml", `${CLUSTER}    env_file: absent.env`],
  ["compose.yaml", CLUSTER.replace("4.1.0", "latest")],
  [
    "application.properties",
    "spring.kafka.producer.retries=3\nspring.cloud.stream.binders.a.environment.acks=0",
  ],
  ["application.properties", "spring.kafka.producer.acks=all\nspring.config.import=configserver:"],
  ["kafka.jsonnet", `{ "${MIN_ISR}": 1 }`],
  ["kustomization.yaml", "patches: [{ target: { kind: Kafka }, patch: x }]"],
  ["chart/templates/k.yaml", "{{ if .Values.a }}\n- name: KAFKA_PROCESS_ROLES"],
  ["compose.yaml", `${CLUSTER}    command: kafka-server-start.sh /own.properties`],
  ["compose.yaml", `${CLUSTER}    environment: { RACK_COMMAND: zone.sh }`],
  ["compose.yaml", `${CLUSTER}    environment: { KAFKA_BROKER_RACK: $RACK }`],
  ...[
    "spring.cloud.stream.kafka.bindings.a-out-0.producer.topic.replicas-assignments.0=1",
    "spring.cloud.stream.kafka.streams.binder.applicationId=a",
    "quarkus.kafka-streams.application-id=a",
  ].map((text) => ["application.properties", text]),
  ["topics.sh", "kafka-topics --create --topic a"],
  ["main.go", 'import "github.com/IBM/sarama"'],
])("a known cluster becomes a guess with %s: %j", (file, text) => {
  expect(systemIn({ "compose.yaml": CLUSTER }, ["."]).guesses).toEqual([]);
  expect(systemIn({ "compose.yaml": CLUSTER, [file]: text }, ["."]).guesses).not.toEqual([]);
});

const inFolder = (files) => systemIn({ "compose.yaml": CLUSTER, ...files }, ["."]);
const acksIn = (system) => system.producers.map(({ fields }) => `${fields.config.acks ?? "all"}`);

test.each([
  ["pom.xml", "<artifactId>spring-boot-starter-parent</artifactId>\n<version>@", "2.5.9", "2.6.0"],
  ["pom.xml", "<artifactId>kafka-clients</artifactId><version>@", "2.8.2", "3.2.0"],
  ["build.gradle.kts", 'id("org.springframework.boot") version "@"', "1.5.1", "3.1.0"],
])("an old client in %s does not get the brokers' defaults (%#)", (file, text, old, recent) => {
  for (const version of [old, recent])
    for (const folder of ["app", "other"])
      for (const setting of ["producer.retries=3", "consumer.group-id=g", "producer.acks=all"]) {
        const system = inFolder({
          [`${folder}/${file}`]: text.replace("@", version),
          "app/application.properties": `spring.kafka.${setting}`,
        });
        const isOpen = version === old && folder === "app" && !setting.includes("acks");
        expect(acksIn(system)).toEqual([isOpen ? "1" : "all"]);
      }
});

test.each([
  ["compose.yaml", `${CLUSTER}  app: { image: shop, environment: { @: 1 } }`],
  ["Dockerfile", "ENV @=1"],
])("a variable's default is unknown if %s sets the variable", (file, text) => {
  const application = { "application.properties": `spring.kafka.producer.acks=\${LEVEL:all}` };
  const acksWith = (name) => acksIn(inFolder({ ...application, [file]: text.replace("@", name) }));
  expect(["LEVEL", "LOG_LEVEL"].flatMap(acksWith)).toEqual(["1", "all"]);
});

test.each(['@Outgoing("NAME")', '@Channel("NAME")\nEmitter<Order> orders;'])(
  "a safe channel does not hide one that only %j names",
  (code) => {
    const acksWith = (name) =>
      acksIn(
        inFolder({
          "pom.xml": "quarkus-messaging-kafka",
          "application.properties": "mp.messaging.outgoing.a.acks=all",
          "Shop.java": code.replace("NAME", name),
        }),
      ).sort();
    expect(["a", "b"].map(acksWith)).toEqual([["all"], ["1", "all"]]);
  },
);

test.each(["local", "[local]"])(
  "the active profile %s is not mixed with another's file",
  (active) => {
    const profile = (name, acks) =>
      `\n---\nspring.config.activate.on-profile: ${name}\nspring.kafka.producer.acks: ${acks}`;
    const main = {
      "application.yml": `spring.profiles.active: ${active}${profile("qa", 1)}${profile(active, 0)}`,
    };
    expect(acksIn(inFolder(main))).toEqual(["0"]);
    const system = inFolder({
      ...main,
      "application-prod.yml": "spring.kafka.producer.retries: 9",
    });
    expect(acksIn(system)).toEqual(["all"]);
    expect(system.guesses).not.toEqual([]);
  },
);

const springProfile = (name, common, own) =>
  `spring.kafka.producer.acks=${common}\n#---\nspring.config.activate.on-profile=${name}\nspring.kafka.producer.acks=${own}`;
const quarkusProfile = (name, common, own) =>
  `mp.messaging.outgoing.a.acks=${common}\n%${name}.mp.messaging.outgoing.a.acks=${own}`;

test.each([
  ["SPRING_PROFILES_ACTIVE", springProfile],
  ["QUARKUS_PROFILE", quarkusProfile],
])("a deployment's %s is not overlooked", (name, write) => {
  for (const text of [write("docker", "all", 1), write("prod", 1, "all")])
    for (const selected of ["prod", "docker"])
      for (const deployment of [
        { Dockerfile: `ENV ${name}=${selected}` },
        { "app.yaml": `env:\n- name: ${name}\n  value: "${selected}"` },
      ]) {
        const system = inFolder({ "application.properties": text, ...deployment });
        expect(acksIn(system).includes("1")).toBe(selected !== "prod");
        expect(system.guesses.length > 0).toBe(selected !== "prod");
      }
});

test.each([
  ["prod: fast", "0"],
  ["prod: [db, fast]", "0"],
  ["prod: bus, bus: [prod, fast]", "0"],
  ["dev: fast", "all"],
])("the profile groups { %s } give acks=%s", (groups, acks) => {
  const files = {
    "application.yml": `spring.profiles.group: { ${groups} }`,
    "application.properties": springProfile("fast", "all", 0),
  };
  expect(acksIn(inFolder(files))).toEqual([acks]);
});

test.each(["ephemeral", "persistent-claim"])(
  "a quorum on %s storage is known only if it is simulated",
  (type) => {
    const { guesses } = systemIn({
      "k.yaml": `kind: Kafka\nspec:\n  kafka: { version: 3.9.0, replicas: 3 }\n  zookeeper: { replicas: 3, storage: { type: ${type} } }`,
    });
    expect(guesses.length > 0).toBe(type === "ephemeral");
  },
);

test("a setting whose value is read from the next line is known", () => {
  const topics = `kafka_topics:\n- name: a\n  partitions: 1\n  replication_factor: 1\n  config:\n  - key: ${MIN_ISR}\n    value: 1`;
  expect(inFolder({ "topics.yml": topics }).guesses).toEqual([]);
});

test("values inside a HelmRelease are a cluster of their own", () => {
  const { brokers, guesses } = inFolder({
    "prod/release.yaml": `kind: HelmRelease\nspec:\n  chart: { spec: { chart: kafka, version: 32.4.3, sourceRef: { name: bitnami } } }\n  values: { controller: { replicaCount: 5 } }`,
  });
  expect(brokers).toHaveLength(5);
  expect(guesses.map(({ from }) => from)).toContain("the folder");
});

const STRIMZI = { "kafka.yaml": "kind: Kafka\nspec: { kafka: { version: 3.9.0, replicas: 3 } }" };

test.each([
  ["kafka-ui", "https://provectus.github.io/kafka-ui-charts", "replicaCount", true],
  ["kafka-lag-exporter", "https://seglo.github.io/repo", "pollIntervalSeconds", true],
  ["kminion", "https://charts.example.com", "config.kafka.brokers", true],
  ["prometheus-node-exporter", "https://charts.example.com", "hostNetwork", false],
  ["strimzi-kafka-operator", "https://strimzi.io/charts/", "replicas", false],
  ["kafka-operator", "https://charts.example.com", "replicas", false],
])("all tools agree on a release of %s", (chart, repository, key, warns) => {
  const releases = {
    "release.tf": `resource "helm_release" "a" {\n name = "a"\n namespace = "kafka"\n repository = "${repository}"\n chart = "${chart}"\n set {\n name = "${key}"\n value = "1"\n }\n}`,
    "release.yaml": `kind: Application\nmetadata: { name: a, namespace: kafka }\nspec:\n source: { repoURL: "${repository}", chart: ${chart}, helm: { parameters: [{ name: ${key}, value: "1" }] } }`,
    "helmfile.yaml": `releases:\n- { name: a, namespace: kafka, needs: [kafka/bus], chart: repo/${chart}, set: [{ name: ${key}, value: 1 }] }`,
    "helmfile.yaml.gotmpl": `releases:\n{{ if .Values.a }}\n- name: a\n  chart: repo/${chart}\n  values:\n  - ${key}: {{ .Values.b }}\n{{ end }}`,
    "kustomization.yaml": `kind: Kustomization\nhelmCharts:\n- { name: ${chart}, repo: "${repository}", namespace: kafka, valuesInline: { ${key}: 1 } }`,
  };
  for (const [file, text] of Object.entries(releases)) {
    const { guesses, brokers } = inFolder({ ...STRIMZI, [file]: text });
    const own = guesses.filter(({ from }) => from === file).map(({ onlyRefers }) => onlyRefers);
    expect([file, [...new Set(own)]]).toEqual([file, warns ? [true] : []]);
    expect(brokers).toHaveLength(3);
  }
});

test.each([
  ["a/Chart.yaml", "dependencies: [{ name: akhq, alias: ui, condition: ui.enabled }]", "ui"],
  ["a/requirements.yaml", "dependencies: [{ name: kminion }]", "kminion"],
  ["a/helmfile.yaml", "releases: [{ name: ui, chart: repo/akhq, values: [values.yaml] }]", "ui"],
  ["a/kustomization.yml", "helmCharts: [{ name: akhq, valuesFile: values.yaml }]", "akhq"],
])("a release in %s refers to Kafka if its file of values does", (file, text, name) => {
  const warningsWith = (address) => {
    const files = {
      ...STRIMZI,
      [file]: text,
      "a/values.yaml": `${name}: { server: "${address}" }`,
    };
    const { guesses } = systemIn(files, ["."]);
    return guesses.filter(({ from }) => from === file).map(({ onlyRefers }) => onlyRefers);
  };
  expect(["bus-kafka:9092", "db:5432"].map(warningsWith)).toEqual([[true], []]);
});

test.each([
  ["Chart.yaml", "dependencies: [{ name: kafka-ui, condition: ui.enabled }]"],
  ["helmfile.yaml", "releases: [{ name: ui, chart: repo/kafka-ui, installed: false }]"],
])("a release that %s turns off gets no warning", (file, text) => {
  const files = { ...STRIMZI, [file]: text, "values.yaml": "ui: { enabled: false }" };
  expect(systemIn(files, ["."]).guesses.map(({ from }) => from)).not.toContain(file);
});

test.each(["tf", "tf/env", "envs/prod"])(
  "values for Terraform in %s are not overlooked",
  (folder) => {
    const module = {
      "tf/main.tf":
        'variable "n" { default = 1 }\nresource "kafka_topic" "a" {\n name = "a"\n partitions = 1\n replication_factor = var.n\n}',
    };
    expect(inFolder(module).guesses).toEqual([]);
    expect(inFolder({ ...module, [`${folder}/prod.tfvars`]: "n = 2" }).guesses).not.toEqual([]);
  },
);

test.each([1, 2, 3])("broker %i without min.insync.replicas decides for all", (odd) => {
  const nodes = [1, 2, 3].map((id) => [
    ["broker.id", id],
    ["zookeeper.connect", "z"],
    ["default.replication.factor", 3],
    ...(id === odd ? [] : [[MIN_ISR, 2]]),
  ]);
  const properties = nodes.map((node, i) => [
    `server${i}.properties`,
    node.map((pair) => pair.join("=")).join("\n"),
  ]);
  const services = nodes.map(
    (node, i) =>
      `  k${i}: { image: confluentinc/cp-kafka, environment: [${node.map(([name, value]) => `${variable(name)}=${value}`)}] }`,
  );
  for (const files of [properties, [["compose.yaml", `services:\n${services.join("\n")}`]]])
    expect(systemIn(Object.fromEntries(files)).config[MIN_ISR]).toBe(1);
});

const strimzi = (field) =>
  systemIn({ "k.yaml": `kind: Kafka\nspec: { kafka: { version: 4.1.0, replicas: 3, ${field} } }` });

test("an older metadata version is audited without eligible leader replicas", () => {
  expect(strimzi("metadataVersion: 3.9-IV0").config["eligible.leader.replicas.enable"]).toBe(false);
});

test("racks that are machines say nothing about zones", () => {
  const labels = ["kubernetes.io/hostname", "topology.kubernetes.io/zone"];
  expect(labels.map((label) => strimzi(`rack: { topologyKey: ${label} }`).isRackAware)).toEqual([
    false,
    true,
  ]);
});

test.each(["0.3.0", "1.0.0", "7.1"])("a private image's tag %s is not a release", (tag) => {
  const { guesses } = inFolder({ "compose.yaml": CLUSTER.replace(/apache.*/, `own/kafka:${tag}`) });
  expect(guesses.map(({ key }) => key)).toContain("kafka");
});

test.each([
  "kind: PodChaos\nmetadata: { name: restart-kafka }\nspec: { selector: { namespaces: [kafka] } }",
  "kind: Schedule\nmetadata: { name: topic-backup }\nspec: { template: { includedNamespaces: [kafka] } }",
])("a resource of another tool that names Kafka's namespace holds no gate: %j", (text) => {
  const { guesses } = inFolder({ ...STRIMZI, "other.yaml": `apiVersion: example.org/v1\n${text}` });
  expect(guesses.filter(({ from, onlyRefers }) => from === "other.yaml" && !onlyRefers)).toEqual(
    [],
  );
});
