/** Tests whether an audit notices that a broker's logs are not on its volume. */
import { expect, test } from "vitest";
import { settingWarnings } from "../../../src/scenario/settings/names/relevance.ts";
import { applyChanges, CHANGES } from "../changes.ts";
import { systemIn } from "../testing/memory-disk.ts";

function read(text, file = "k.yaml") {
  const system = systemIn({ [file]: text });
  const isEphemeral = system.deployment.isEphemeral === true;
  return { system, isEphemeral, warnings: settingWarnings(system.notes).join("\n") };
}

const pod = (image, mount, folders, more = "") => `
kind: StatefulSet
spec:
  volumeClaimTemplates: [{ metadata: { name: disk } }]
  template:
    spec:
      volumes: [{ name: scratch, emptyDir: {} }]
      containers:
        - image: ${image}
          volumeMounts: [{ name: disk, mountPath: ${mount} }, { name: scratch, mountPath: /d/tmp }]
          env: [{ name: KAFKA_LISTENERS, value: x }, { name: KAFKA_LOG_DIRS, value: "${folders}" }]
          ${more}`;
const service = (image, volumes, folders) => `
services:
  k:
    image: ${image}
    volumes: [${volumes}]
    environment: { KAFKA_LISTENERS: x, KAFKA_LOG_DIRS: "${folders}" }`;

test.each([
  ["apache/kafka", "/var/lib/kafka/data", "", true],
  ["apache/kafka", "/d/", "/d/logs", false],
  ["apache/kafka", "/d", "/data", true],
  ["apache/kafka", "/d", "/d/a,/e/b", true],
  ["bitnami/kafka", "/bitnami", "", false],
  ["bitnami/kafka", "/var/lib/kafka/data", "", true],
  ["confluentinc/cp-kafka", "/var/lib/kafka/data", "", false],
  ["confluentinc/cp-kafka", "/var/lib/kafka/data", "/tmp/kraft-combined-logs", true],
  ["wurstmeister/kafka", "/kafka", "", false],
  ["debezium/kafka", "/kafka/data", "", false],
])(
  "%s with a volume at %s and the folders %j: ephemeral is %s",
  (image, mount, folders, expected) => {
    expect(read(pod(image, mount, folders)).isEphemeral).toBe(expected);
    expect(read(service(image, `"disk:${mount}"`, folders)).isEphemeral).toBe(expected);
  },
);

test("a Windows path is one source", () => {
  expect(read(service("bitnami/kafka", '"C:/kafka/one:/bitnami/kafka"', "")).isEphemeral).toBe(
    false,
  );
});

test("an emptyDir inside the volume is not persistent", () => {
  expect(read(pod("apache/kafka", "/d", "/d/tmp/logs")).isEphemeral).toBe(true);
});

test("a script that starts Kafka with its sample file writes to /tmp, and the advice moves the logs", () => {
  const command = "command: [kafka-server-start.sh, /opt/kafka/config/kraft/server.properties]";
  const { system, warnings } = read(pod("apache/kafka", "/d", "/d/logs", command));
  expect(warnings).toMatch(/\/tmp\/kraft-combined-logs.* volume at \/d/);
  expect(applyChanges(system, CHANGES).edits[0]).toMatchObject({
    setting: "log.dirs",
    value: "/d/kafka-logs",
  });
});

test.each([
  [pod("example/own", "/d", ""), "k.yaml", /log directory .* is not known/],
  [pod("apache/kafka", "/d", "$(DATA)/logs"), "k.yaml", /log directory .* is not known/],
  [service("apache/kafka", '"./certs:/etc/kafka/secrets"', ""), "k.yaml", /no volume/],
  [service("confluentinc/cp-kafka", '"disk:/var/lib/kafka"', ""), "k.yaml", /no volume/],
  ["broker.id=1\nlog.dirs=/tmp/k", "server.properties", /\/tmp\/k.*reboot/],
])("doubtful storage is taken as persistent, with a warning (%#)", (text, file, expected) => {
  expect(read(text, file)).toMatchObject({
    isEphemeral: false,
    warnings: expect.stringMatching(expected),
  });
});

test("a chart's logs may be outside its volume too", () => {
  const values = (folder) => `replicaCount: 3\nzookeeper: { enabled: true }\nlogsDirs: ${folder}`;
  expect(["/bitnami/kafka/data", "/opt/data"].map((one) => read(values(one)).isEphemeral)).toEqual([
    false,
    true,
  ]);
});

test.each([
  (path) => [`"ram:${path}"`, "\nvolumes: { ram: { driver_opts: { type: tmpfs } } }"],
  (path) => [`{ type: tmpfs, target: ${path} }`, ""],
  (path) => ["", `\n    tmpfs: ${path}`],
  (path) => ["", `\n    tmpfs: ["${path}:size=1g"]`],
])("tmpfs is ephemeral only if it holds the logs (%#)", (mount) => {
  for (const path of ["/d", "/d/logs", "/scratch"]) {
    const [volumes, more] = mount(path);
    expect(read(service("apache/kafka", volumes, "/d/logs") + more).isEphemeral).toBe(
      path !== "/scratch",
    );
  }
});
