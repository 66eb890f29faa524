/** Tests that the version of a chart or an operator decides its keys and its Kafka release. */
import { expect, test } from "vitest";
import { settingWarnings } from "../../../src/scenario/settings/names/relevance.ts";
import { clusterEdits } from "../edits.ts";
import { systemIn } from "../testing/memory-disk.ts";

const FACTOR = "default.replication.factor";
/** Each generation of the chart finds a different replication factor here. */
const VALUES = `{ replicaCount: 4, defaultReplicationFactor: 2,
  controller: { replicaCount: 5 },
  extraConfig: "${FACTOR}=3",
  overrideConfiguration: { ${FACTOR}: 4 } }`;
const withValues = (file, text) => ({ [file]: text, "bus/values.yaml": VALUES });
const PINS = {
  dependency: (version) => ({
    "Chart.yaml": `dependencies: [{ name: kafka, alias: bus, repository: "@bitnami", version: ~${version} }]`,
    "values.yaml": `bus: ${VALUES}`,
  }),
  script: (version) =>
    withValues(
      "bin/up.sh",
      `helm upgrade -i bus bitnami/kafka \\\n --version=${version} -f "$ROOT/bus/values.yaml"`,
    ),
  helmfile: (version) =>
    withValues(
      "helmfile.yaml",
      `releases: [{ chart: bitnami/kafka, version: ${version}, values: [bus/values.yaml] }]`,
    ),
  kustomize: (version) =>
    withValues(
      "kustomization.yaml",
      `helmCharts: [{ name: kafka, repo: bitnami, version: ${version}, valuesFile: bus/values.yaml }]`,
    ),
  flux: (version) => ({
    "release.yaml": `kind: HelmRelease\nspec:\n chart: { spec: { chart: kafka, version: ${version}, sourceRef: { name: bitnami } } }\n values: ${VALUES}`,
  }),
};

test.each(Object.entries(PINS))("the chart's version in a %s decides what is read", (_, pin) => {
  for (const [version, kafka, factor] of [
    ["18.3.1", "3.6", 2],
    ["29.3.14", "3.9", 3],
    ["32.4.3", "4.0", 4],
  ]) {
    const system = systemIn(pin(version), ["."]);
    expect(system).toMatchObject({ kafka, config: { [FACTOR]: factor }, guesses: [] });
    expect(settingWarnings(system.notes).join()).toMatch(
      /chart ignores (extraConfig|overrideConfiguration)/,
    );
  }
});

test.each([
  ["20.0.0", "extraEnvVars", "brokerRackAssignment"],
  ["26.0.0", "extraConfig", "an upgrade"],
  ["29.3.0", "extraConfig", "brokerRackAssignment"],
  ["32.0.0", "overrideConfiguration", "brokerRackAwareness"],
])("the advice for chart %s names %s and %s", (version, section, racks) => {
  const system = systemIn({ ...PINS.dependency(version), "values.yaml": "bus: {}" }, ["."]);
  expect(clusterEdits(system, { "min.insync.replicas": 2, racks: "a,b,c" })).toMatchObject([
    { section },
    { spelling: expect.stringContaining(racks) },
  ]);
});

test.each([
  "$VERSION",
  "29.3.14 --set controller.replicaCount=1",
  "29.3.14 -f absent.yaml",
  "33.0.0",
])("a chart that is installed with --version=%s is not known", (flags) => {
  expect(systemIn(PINS.script(flags), ["."]).guesses).not.toEqual([]);
});

const SESSION = "broker.session.timeout.ms";
const strimzi = (version) =>
  `kind: Kafka\nmetadata: { name: main }\nspec: { kafka: { replicas: 3, version: ${version}, config: { ${SESSION}: 7000 } } }`;

test.each([
  ["3.9.0", "", "3.9", undefined, false],
  ["4.1.0", "", "4.1", 7000, false],
  ["4.0.0", "", "4.0", undefined, true],
  ["4.0.0", "0.48.0", "4.0", 7000, false],
  ["null", "0.45.1", "3.9", undefined, false],
])("Strimzi with Kafka %s and the operator '%s'", (version, operator, ...expected) => {
  const script = `helm install s strimzi/strimzi-kafka-operator --version ${operator}`;
  const { kafka, config, guesses } = systemIn({ "k.yaml": strimzi(version), "up.sh": script }, [
    ".",
  ]);
  expect([kafka, config[SESSION], guesses.some(({ key }) => key?.endsWith(SESSION))]).toEqual(
    expected,
  );
});

test.each(["", "topics/"])("a topic in '%s' belongs only to the cluster in its label", (folder) => {
  const topic = (name) =>
    `kind: KafkaTopic\nmetadata: { name: of-${name}, labels: { strimzi.io/cluster: ${name} } }\nspec: { replicas: 1 }`;
  const files = {
    "k.yaml": strimzi("4.1.0"),
    [`${folder}t.yaml`]: `${topic("main")}\n---\n${topic("other")}`,
  };
  expect(systemIn(files, ["."]).topics).toMatchObject([{ name: "of-main" }]);
});
