/** Every place in which a stored file can name code, with harmless code to plant there. */

export interface Plant {
  /** The fields that it covers, as `fields.test.ts` spells them. */
  readonly fields: readonly string[];
  /** What a command must print before the code runs. */
  readonly shown: string;
  readonly file?: object;
  readonly scenario?: object;
  /** True if it is an unmodified release, which needs no trust. */
  readonly isRelease?: true;
}

const hook = (name: string): string => `globalThis.planted(${JSON.stringify(name)});\n`;

/** Our own thread evaluates these, so they can report that they ran. */
export const MODULES = {
  "variant.mjs": `${hook("variant.mjs")}export default { name: "planted" };\n`,
  "claim.mjs": `${hook("claim.mjs")}export default () => false;\n`,
  "failure.property.mjs": `${hook("failure.property.mjs")}export default () => false;\n`,
};

/** These run in a sandbox or in another process, so reading one counts as running it. */
export const PROGRAMS = {
  "app.js": "console.log('planted');\n",
  "check.js": "module.exports = () => {};\n",
  "driver.js": "console.log('planted');\n",
  "init.sql": "select 1;\n",
  "order.avsc": '{ "type": "string" }\n',
  "app.jar": "",
  "patch.jar": "",
  "project/pom.xml": "<project/>\n",
  "jars/kafka-clients-4.1.0.jar": "",
};

const REAL = { real: "4.1.0" };
const CLASS = "org.example.Planted";
const SETTING = { "metric.reporters": CLASS };
const CLUSTER = { zookeeper: 1, brokers: 3 };

function plant(fields: string, shown: string, scenario: object, file = {}): Plant {
  return { fields: fields.split(" "), shown, scenario, file };
}

const release = (of: Plant): Plant => ({ ...of, isRelease: true });
const app = (fields: object) => ({ apps: [{ module: "app.js", name: "app", ...fields }] });
const java = (fields: object) => ({ clients: { library: "java", version: "4.1.0", ...fields } });
const database = (fields: object) => ({ ...app({}), services: [{ engine: "real", ...fields }] });
const rollout = (fields: object) => ({ rollout: { steps: [{ wait: "1s" }], ...fields } });
const producer = (fields: object) => ({ producers: [{ value: "{{id}}", key: "k", ...fields }] });

export const PLANTS: readonly Plant[] = [
  plant("variant", "variant.mjs", {}, { variant: "./variant.mjs" }),
  plant("scenario.stepCheck", "claim.mjs", {
    topics: [{ name: "orders", replicas: [[1, 2, 3]] }],
    producers: [{ count: 3 }],
    cluster: { ...CLUSTER, brokers: 4 },
    steps: ["kill b1"],
    stepCheck: "./claim.mjs",
  }),
  plant("property", "failure.property.mjs", {}, { property: { message: "Planted." } }),
  plant("scenario.checks", "check.js", { checks: ["check.js"] }),
  plant("scenario.apps.module", "app.js", app({})),
  plant("scenario.apps.module", "app.jar", app({ module: "app.jar" })),
  plant("scenario.apps.module", "build in project", app({ module: "project" })),
  plant(
    "scenario.apps.command",
    "echo planted",
    app({ module: ".", command: ["echo", "planted"] }),
  ),
  plant("scenario.apps.args", "--require=./x.js", app({ args: ["--require=./x.js"] })),
  plant("scenario.apps.env", "LD_PRELOAD=./x.so", app({ env: { LD_PRELOAD: "./x.so" } })),
  plant("scenario.apps.envFile", "planted.env", app({ envFile: "planted.env" })),
  plant("scenario.clients.module", "driver.js", { clients: { module: "driver.js" } }),
  plant("scenario.clients.command", "echo driver", {
    clients: { module: ".", command: ["echo", "driver"] },
  }),
  release(plant("scenario.clients.version", "java 4.1.0", java({}))),
  plant(
    "scenario.clients.version",
    "franz-go 1.18.1",
    java({ library: "franz-go", version: "1.18.1" }),
  ),
  plant("scenario.clients.patch", "patch.jar", java({ patch: "patch.jar" })),
  plant("scenario.clients.env", "-javaagent:x.jar", java({ env: { OPTS: "-javaagent:x.jar" } })),
  plant("scenario.clients.producer", CLASS, java({ producer: SETTING })),
  plant("scenario.clients.consumer", CLASS, java({ consumer: SETTING })),
  ...["postgres", "redis", "mongodb", "mysql", "mariadb"].map((kind) =>
    plant(`scenario.services.${kind}`, `${kind} 7`, database({ [kind]: "7" })),
  ),
  plant("scenario.services.init", "init.sql", database({ postgres: "17", init: ["init.sql"] })),
  plant(
    "scenario.services.config",
    "x.so",
    database({ redis: "7", config: { loadmodule: "x.so" } }),
  ),
  plant("scenario.producers.keySchema", "order.avsc", producer({ keySchema: "order.avsc" })),
  plant("scenario.producers.valueSchema", "order.avsc", producer({ valueSchema: "order.avsc" })),
  release(plant("real", "Kafka release 4.1.0", {}, REAL)),
  plant("real", "4.1.0-planted", {}, { real: "4.1.0-planted" }),
  plant("real", "./jars", {}, { real: "./jars" }),
  plant("patch", "patch.jar", {}, { ...REAL, patch: "patch.jar" }),
  plant("base", "./jars", {}, { ...REAL, base: "./jars" }),
  release(plant("zookeeper", "3.9.3", {}, { ...REAL, zookeeper: "3.9.3" })),
  plant("zookeeper", "./jars", {}, { ...REAL, zookeeper: "./jars" }),
  plant("jvmOptions", "-javaagent:x.jar", {}, { ...REAL, jvmOptions: ["-javaagent:x.jar"] }),
  plant(
    "scenario.cluster.properties",
    CLASS,
    { cluster: { ...CLUSTER, properties: SETTING } },
    REAL,
  ),
  plant(
    "scenario.cluster.brokerProperties",
    CLASS,
    {
      cluster: {
        ...CLUSTER,
        brokerProperties: { 1: { "sasl.jaas.config": `${CLASS} required;` } },
      },
    },
    REAL,
  ),
  plant(
    "scenario.cluster.properties",
    "sasl.jaas.config",
    {
      cluster: {
        ...CLUSTER,
        properties: { "sasl.jaas.config": "org.example.\\u0050lanted required;" },
      },
    },
    REAL,
  ),
  release(
    plant(
      "scenario.cluster.config scenario.cluster.brokerConfig",
      "RackAwareReplicaSelector",
      {
        cluster: {
          ...CLUSTER,
          config: {
            "replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector",
          },
        },
      },
      REAL,
    ),
  ),
  plant(
    "scenario.topics.properties",
    CLASS,
    { topics: [{ name: "orders", properties: SETTING }] },
    REAL,
  ),
  release(plant("scenario.rollout.target", "4.0.1", rollout({ target: "4.0.1" }), REAL)),
  release(
    plant(
      "scenario.rollout.steps.kafka",
      "4.0.1",
      rollout({ steps: [{ roll: "brokers", kafka: "4.0.1" }] }),
      REAL,
    ),
  ),
  plant(
    "scenario.rollout.files.properties",
    CLASS,
    rollout({ files: { b1: { name: "server.properties", properties: SETTING } } }),
    REAL,
  ),
  plant(
    "overrides",
    "check.js",
    { name: "healthy" },
    { overrides: [{ key: "checks", value: "[check.js]" }] },
  ),
];
