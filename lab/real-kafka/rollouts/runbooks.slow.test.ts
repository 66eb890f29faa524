/** The user's files in a rollout, from the command line to Kafka's own classes. No server runs. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { COMMAND_EXTENSIONS } from "../../../entries/command-extensions.ts";
import { findScenario, prepare } from "../../../entries/testing/scenarios.ts";
import { classPathOf, fetchKafka } from "../../../extensions/real-kafka/install/kafka-jars.ts";
import { missingTools } from "../../../extensions/real-kafka/install/required-tools.ts";
import { addressConflicts } from "../../../extensions/real-kafka/runbook/addresses.ts";
import { planRunbook } from "../../../extensions/real-kafka/runbook/runbook.ts";
import { sharedSettings } from "../../../extensions/real-kafka/runbook/running-settings.ts";
import { stagesOf } from "../../../extensions/real-kafka/runbook/stages.ts";
import { validate } from "../../../extensions/real-kafka/runbook/validation.ts";
import { forScenarios, readRequest } from "../../../src/cli/request/request-options.ts";
import { clusterFacts } from "../../../src/scenario/facts.ts";
import { settingWarnings } from "../../../src/scenario/settings/names/relevance.ts";
import { overrideArguments } from "../../../src/ui/report/terminal/commands.ts";

const cwd = mkdtempSync(join(tmpdir(), "runbooks-"));
afterAll(() => rmSync(cwd, { recursive: true }));

const ACL = "authorizer.class.name=kafka.security.authorizer.AclAuthorizer";
const BROKER = "broker.id=4 zookeeper.connect=zk.invalid:2181/kafka";
const CONTROLLER = `process.roles=controller node.id=9 listeners=C://:9093 controller.listener.names=C
  controller.quorum.voters=9@c.invalid:9093`;
const SECURED = `zookeeper.connect=zk.invalid:2181 listeners=IN://:1,CONTROLLER://:2 ${ACL}
  listener.security.protocol.map=IN:SSL,CONTROLLER:SSL inter.broker.listener.name=IN
  control.plane.listener.name=CONTROLLER super.users=User:kafka`;
const reference = (name) => `$\{env:${name}}`;

/** Each file is a list of settings with spaces between them. They are named a, b and so on. */
function resolvedWith(name, files, given = {}) {
  const config = files.map((settings, i) => {
    const file = `${"abc"[i]}.properties`;
    writeFileSync(join(cwd, file), settings.replace(/\s+/g, "\n"));
    return file;
  });
  const source = findScenario(name, cwd);
  const options = { real: true, config, ...given };
  const io = { cwd, extensions: COMMAND_EXTENSIONS };
  const flags = forScenarios(readRequest(options, io, [source]), [source], options, io);
  return prepare({ ...flags, source }).scenarioFor("1");
}

const scenarioWith = (...request) => resolvedWith(...request).scenario;
const stagesIn = (scenario) => stagesOf(scenario, scenario.rollout);
const requiredIn = (scenario) =>
  stagesIn(scenario)
    .flatMap(({ edits }) => edits.filter(({ reason }) => reason))
    .map(({ step, setting }) => `${step} ${setting}`);

test.each(["migration", "migration-revert", "upgrade"])(
  "in %s, the printed edits alone give each validated file",
  (name) => {
    const scenario = scenarioWith(name, [SECURED, CONTROLLER]);
    for (const { name: file, properties } of Object.values(scenario.rollout.files)) {
      const copy = new Map(Object.entries(properties));
      const stages = stagesIn(scenario).filter((stage) => stage.name === file);
      expect(stages).not.toEqual([]);
      for (const stage of stages) {
        for (const { setting, value } of stage.edits) {
          if (value === null) copy.delete(setting);
          else copy.set(setting, value);
        }
        expect(Object.fromEntries(copy)).toEqual(stage.properties);
      }
    }
  },
);

test.each([
  [[BROKER], []],
  [["num.io.threads=3"], []],
  [["zookeeper.connect=zk.invalid:1"], ["3 broker.id", "3 broker.id.generation.enable"]],
  [[`${BROKER} ${ACL}`], ["2 authorizer.class.name", "2 super.users", "6 authorizer.class.name"]],
  [[BROKER, `${CONTROLLER} zookeeper.connect=zk.invalid:2181`], ["2 zookeeper.connect"]],
  [
    [`${BROKER} listeners=SSL://:1 security.inter.broker.protocol=SSL`, CONTROLLER],
    ["2 inter.broker.listener.name"],
  ],
  [
    [`${BROKER} controller.quorum.voters=8@c.invalid:9093`, CONTROLLER],
    ["3 controller.quorum.voters"],
  ],
  [
    [`${BROKER} listener.security.protocol.map=PLAINTEXT:PLAINTEXT,C:SSL`, CONTROLLER],
    ["3 listener.security.protocol.map"],
  ],
  [
    [
      `${BROKER} listeners=SSL://:1 security.inter.broker.protocol=SSL listener.name.ssl.ssl.keystore.location=/a`,
    ],
    [2, 3].map((step) => `${step} listener.name.controller.ssl.keystore.location`),
  ],
  [
    [
      `${BROKER} listeners=SASL_SSL://:1 security.inter.broker.protocol=SASL_SSL sasl.mechanism.inter.broker.protocol=SCRAM-SHA-256`,
    ],
    expect.arrayContaining([
      "2 sasl.mechanism.controller.protocol",
      "3 listener.name.controller.plain.sasl.jaas.config",
    ]),
  ],
])("the files %j must have the edits %j", (files, edits) => {
  expect(requiredIn(scenarioWith("migration", files))).toEqual(edits);
});

test("controllers run with their own file, and the checks know it", () => {
  const scenario = scenarioWith("migration", [
    `${BROKER} num.io.threads=3 log.retention.hours=1`,
    `${CONTROLLER} queued.max.requests=7 unclean.leader.election.enable=true`,
  ]);
  const keys = ["num.io.threads", "log.retention.ms", "queued.max.requests"];
  const valuesOn = (role) => keys.map((key) => sharedSettings(scenario, role, "migration")[key]);
  expect(valuesOn("broker")).toEqual(["3", 3_600_000, undefined]);
  expect(valuesOn("controller")).toEqual([undefined, undefined, "7"]);
  expect(clusterFacts(scenario).topics[0].uncleanLeaderElection).toBe(true);
  expect([scenario.rollout.controllers, scenario.cluster.config["kraft.version"]]).toEqual([1, 0]);
});

test("brokers run the authorizer of their mode, also if the scenario names it", () => {
  writeFileSync(
    join(cwd, "own.yaml"),
    `description: a\ntopics: [{ name: orders }]\ncluster: { config: { ${ACL.replace("=", ": ")} } }
rollout: { controllers: 1, steps: [{ wait: 1s }] }`,
  );
  for (const scenario of [scenarioWith("migration", [SECURED]), scenarioWith("own.yaml", [])]) {
    const classIn = (mode) => sharedSettings(scenario, "broker", mode)["authorizer.class.name"];
    expect(`${classIn("migration")} ${classIn("kraft")}`).toMatch(/AclAuth.* .*StandardAuth/);
  }
});

test("the scenario keeps no secret", () => {
  const secrets = `ssl.keystore.key=hunter2 listener.name.a.plain.sasl.jaas.config=hunter2
    acme.login=hunter2 confluent.license=hunter2 password.encoder.secret=hunter2
    sasl.oauthbearer.jwks.endpoint.url=https://a:hunter2@b.invalid
    metrics.context.apikey=hunter2 metrics.reporter.url=https://a:hunter2@b.invalid hunter2 a/hunter2+b== my.hunter2`;
  const files = [`${BROKER} ${secrets}`, `${CONTROLLER} ${secrets}`];
  expect(JSON.stringify(scenarioWith("migration", files))).not.toContain("hunter2");
});

test.each([
  [`${BROKER} Message.Max.Bytes=10`, /a.properties:3: Kafka ignores Message.*message\.max\.bytes/],
  [`${BROKER} KAFKA_MESSAGE_MAX_BYTES=10`, /:3: Kafka ignores KAFKA_MESSAGE_MAX_BYTES/],
  [`${CONTROLLER} min_insync_replicas=2`, /Did you mean min\.insync\.replicas/],
])("a misspelled setting rejects %j", (file, cause) => {
  expect(() => scenarioWith("migration", [file])).toThrow(cause);
});

test("a setting after a byte order mark rejects the file", () => {
  const text = `\ufeffmin.insync.replicas=2\n${BROKER.replace(" ", "\n")}`;
  writeFileSync(join(cwd, "marked.properties"), text);
  expect(() => scenarioWith("migration", [], { config: ["marked.properties"] })).toThrow(
    /:1: .*byte order mark/,
  );
});

test.each(["kafka.message.max.bytes", "num-io-threads"])(
  "no server runs with %s, which Kafka ignores",
  (name) => {
    const clusterWith = (file) => scenarioWith("migration", [file]).cluster;
    expect(clusterWith(`${BROKER} ${name}=10`)).toEqual(clusterWith(BROKER));
  },
);

test("a printed command tells the ensemble's size from its release", () => {
  const overrides = ["1", "3.9.3"].map((value) => ({ key: "zookeeper", value }));
  expect(overrideArguments(overrides).join(" ")).toBe("--set zookeeper=1 --zookeeper 3.9.3");
});

describe("generated files", { timeout: 60_000 }, () => {
  const forAll = (fields, check) =>
    fc.assert(fc.property(fc.record(fields), check), { numRuns: 25 });
  const anyOf = fc.constantFrom;
  const migratingIn = (scenario) => stagesIn(scenario).filter(({ step }) => step > 0);

  test("never reach new controllers with SCRAM", () => {
    const fields = { size: anyOf(1, 3), bits: anyOf(256, 512), hasFile: fc.boolean() };
    forAll(fields, ({ size, bits, hasFile }) => {
      const broker = `${BROKER} listeners=SASL_SSL://:1 security.inter.broker.protocol=SASL_SSL
        sasl.mechanism.inter.broker.protocol=SCRAM-SHA-${bits}`;
      const controller = `${CONTROLLER} listener.security.protocol.map=C:SASL_SSL
        sasl.mechanism.controller.protocol=SCRAM-SHA-${bits}`;
      const set = [`rollout.controllers=${size}`];
      const scenario = scenarioWith("migration", hasFile ? [broker, controller] : [broker], {
        set,
      });
      const used = migratingIn(scenario).map(
        ({ properties }) => properties["sasl.mechanism.controller.protocol"],
      );
      expect(new Set(used)).toEqual(new Set(["PLAIN"]));
    });
  });

  test("give a controller a key store wherever it must show a certificate", () => {
    const fields = {
      protocol: anyOf("SSL", "PLAINTEXT"),
      auth: anyOf("required", "none"),
      prefix: anyOf("", "listener.name.ssl."),
      hasStore: fc.boolean(),
    };
    forAll(fields, ({ protocol, auth, prefix, hasStore }) => {
      const scenario = scenarioWith("migration", [
        `${BROKER} listeners=SSL://:1 security.inter.broker.protocol=SSL ${prefix}ssl.client.auth=${auth}`,
        `${CONTROLLER} listener.security.protocol.map=C:${protocol} ${hasStore ? "ssl.keystore.location=/a" : ""}`,
      ]);
      const needs = (name) =>
        requiredIn(scenario).includes(`2 listener.name.${name}.ssl.keystore.location`);
      expect(needs("c")).toBe(!hasStore && protocol === "SSL");
      expect(needs("ssl")).toBe(!hasStore && auth === "required");
    });
  });

  test("have a conflict exactly if their addresses do", () => {
    const fields = {
      host: anyOf("", "k.invalid", reference("HOST")),
      port: anyOf(1, 2),
      bound: anyOf("", "c.invalid"),
      voter: anyOf(7, 8, null),
    };
    forAll(fields, ({ host, port, bound, voter }) => {
      const scenario = scenarioWith("migration", [
        `${BROKER} listeners=PLAINTEXT://${host}:1`,
        `${BROKER} broker.id=5 advertised.listeners=PLAINTEXT://${host}:${port}`,
        `process.roles=controller node.id=9 controller.listener.names=C listeners=C://${bound}:7
          ${voter ? `controller.quorum.voters=9@c.invalid:${voter}` : ""}`,
      ]);
      const { rejections, warnings } = addressConflicts(stagesIn(scenario));
      const rejects = (text) => rejections.some(({ reason }) => reason.includes(text));
      expect(rejects("both advertise")).toBe(host === "k.invalid" && port === 1);
      expect(rejects("listens on")).toBe(voter === 8 && bound !== "");
      expect(warnings.length > 0).toBe(voter === 8 && bound === "");
    });
  });

  test("keep their addresses in an upgrade from 2.8", () => {
    const settings = fc.subarray([
      "port=1",
      "host.name=a",
      "advertised.port=2",
      "advertised.host.name=b",
    ]);
    forAll({ settings }, ({ settings }) => {
      const scenario = scenarioWith("upgrade", [[BROKER, ...settings].join(" ")], { kafka: "2.8" });
      const { properties } = stagesIn(scenario).at(-1);
      const { listeners = "PLAINTEXT://:9092", "advertised.listeners": advertised = listeners } =
        properties;
      const last = (name) => settings.findLast((text) => name.test(text))?.split("=")[1];
      expect(listeners).toBe(`PLAINTEXT://${last(/^host/) ?? ""}:${last(/^port/) ?? 9092}`);
      expect(advertised).toBe(`PLAINTEXT://${last(/host/) ?? ""}:${last(/port/) ?? 9092}`);
      expect(requiredIn(scenario).length > 0).toBe(settings.length > 0);
    });
  });

  test("run the same cluster with references and with settings of clients", () => {
    const fields = {
      name: anyOf("num.io.threads", "min.insync.replicas", "log.retention.hours"),
      value: anyOf(reference("N"), reference("/a/b:3"), `$\{NOT_SET}`, "{{n}}"),
      foreign: fc.subarray([
        "acks=0",
        "max.message.bytes=10",
        "enable.idempotence=false",
        "linger.ms=1",
        "retries=1",
        "batch.size=1",
      ]),
    };
    const { cluster, producers } = scenarioWith("migration", [BROKER]);
    forAll(fields, ({ name, value, foreign }) => {
      const scenario = scenarioWith("migration", [
        [BROKER, `${name}=${value}`, ...foreign].join(" "),
      ]);
      expect([scenario.cluster, scenario.producers]).toEqual([cluster, producers]);
      expect(stagesIn(scenario)[0].properties[name]).toBe(value);
    });
  });
});

test("the warning about min.insync.replicas names the broker's file", () => {
  const { notes } = resolvedWith("migration", [CONTROLLER, BROKER]);
  expect(JSON.stringify(notes)).toContain("but b.properties does not set it");
});

describe.skipIf(missingTools().length > 0)("Kafka's classes", { timeout: 300_000 }, () => {
  const releases = {};
  beforeAll(async () => {
    for (const version of ["2.8.2", "3.9.2", "4.4.0"])
      releases[version] = { version, jars: classPathOf(await fetchKafka(version, () => {})) };
  }, 900_000);
  const planOf = (scenario, first = "3.9.2") =>
    planRunbook(scenario, scenario.rollout, (release) => releases[release ?? first]);
  const rejectionsIn = ({ runbook }) =>
    runbook.rejections.map(({ step, reason }) => `${step} ${reason}`);
  const fileOf = (settings) => Object.fromEntries(settings.split(/\s+/).map((s) => s.split("=")));

  test.each(["2.8.2", "3.9.2"])("of %s reject settings that the trial withholds", (version) => {
    const cases = [
      ["broker.id=1001", /reserved.broker.max.id/],
      ["advertised.listeners=PLAINTEXT://0.0.0.0:1", /nonroutable/],
      ["listeners=A://:1", /listener A/],
      ["ssl.client.auth=maybe", /ssl.client.auth/],
      ["authorizer.class.name=kafka.Missing", /no class kafka.Missing/],
      ["authorizer.class.name=java.lang.String", /does not implement/],
      [`advertised.listeners=SSL://${reference("HOST")}:1`, /inter.broker.listener.name/],
      [`listeners=A://:1 listener.security.protocol.map=${reference("MAP")}`, /^$/],
      [`principal.builder.class=com.acme.A broker.id=${reference("ID")} ${ACL}`, /^$/],
    ];
    const files = cases.map(([settings]) => fileOf(`${BROKER} ${settings}`));
    expect(validate(releases[version], files).map(({ errors }) => errors.join())).toEqual(
      cases.map(([, error]) => expect.stringMatching(error)),
    );
  });

  test("accept every stage of a secured cluster, and warn of a name that they ignore", () => {
    const plan = planOf(scenarioWith("migration-revert", [`${SECURED} num.io.thread=3`]));
    expect(rejectionsIn(plan)).toEqual([]);
    expect(settingWarnings(plan.notes)).toEqual([
      "Kafka 3.9.2 itself ignores num.io.thread in a.properties",
    ]);
  });

  test("get each server's file as it is written", () => {
    const files = [
      `${BROKER} num.io.threads="3"`,
      `${BROKER} broker.id=9`,
      `${CONTROLLER} listeners=C://:1,PLAINTEXT://:2`,
    ];
    expect(rejectionsIn(planOf(scenarioWith("migration", files)))).toEqual([
      expect.stringMatching(/^0 .* a.properties: .*num.io.threads/),
      expect.stringMatching(/^2 .* c.properties: .*only contain KRaft controller listeners/),
      expect.stringMatching(/^2 node.id=9 in c.properties .* b.properties/),
      expect.stringMatching(/^6 .* b.properties: .*must not be included in the set of voters/),
    ]);
  });

  test("reject what only one broker's file has", () => {
    const files = [
      `${BROKER} inter.broker.protocol.version=3.6 remote.log.storage.system.enable=true`,
      `${BROKER} broker.id=5 inter.broker.protocol.version=3.9`,
    ];
    const plan = planOf(scenarioWith("migration", files));
    expect(rejectionsIn(plan)).toEqual([
      expect.stringMatching(/^0 .* needs remote.log.storage.manager/),
      expect.stringMatching(/^3 inter.broker.protocol.version in a.properties/),
    ]);
    expect(settingWarnings(plan.notes).join()).toContain(
      "another file's inter.broker.protocol.version",
    );
  });

  test("follow an upgrade from 2.8, with its edits of the protocol", () => {
    const file = `${BROKER} port=1 quota.producer.default=9 authorizer.class.name=kafka.security.auth.SimpleAclAuthorizer`;
    const plan = planOf(scenarioWith("upgrade", [file], { kafka: "2.8" }), "2.8.2");
    expect(plan.runbook.edits.map(({ value }) => value)).toEqual([
      "PLAINTEXT://:1",
      null,
      "2.8",
      "3.9",
    ]);
    expect(rejectionsIn(plan)).toEqual([expect.stringMatching(/3.9.2 .*no class .*SimpleAcl/)]);
    expect(settingWarnings(plan.notes)).toEqual([
      expect.stringMatching(/ends any effect of quota.producer.default/),
    ]);
  });

  test("of the target release reject a file at the step that upgrades", () => {
    const plan = planOf(scenarioWith("upgrade", [`${BROKER} log.segment.bytes=524288`]));
    expect(rejectionsIn(plan)).toEqual([expect.stringMatching(/^3 Kafka 4.4.0 .*segment.bytes/)]);
  });
});
