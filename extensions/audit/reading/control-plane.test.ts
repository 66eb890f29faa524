/** An audit and `--config` take the same release and control plane from the settings of a broker. */
import fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { readSettingsOptions } from "../../../src/cli/request/settings-option.ts";
import { releaseOfScenario } from "../../../src/scenario/cluster/kafka-release.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { systemIn } from "../testing/memory-disk.ts";

const OF_ZOOKEEPER = [
  "zookeeper.connection.timeout.ms=9000",
  "zookeeper.session.timeout.ms=6000",
  "zookeeper.set.acl=false",
  "inter.broker.protocol.version=3.6",
  "log.message.format.version=2.8",
];
const OF_KRAFT = [
  "process.roles=broker",
  "controller.listener.names=CONTROLLER",
  "controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093",
  "controller.quorum.bootstrap.servers=a:9093,b:9093,c:9093",
];

const QUORUMS = {
  "zoo.cfg": "tickTime=2000\nclientPort=2181",
  "controller.properties": "node.id=9\nprocess.roles=controller\ncontroller.quorum.voters=9@a:9093",
};

test("settings of either control plane select it, and those of KRaft outweigh leftovers", () => {
  const file = parseScenarioFile("topics: [{ name: orders }]", "trial.yaml");
  const folder = new TestFolder();
  onTestFinished(() => folder.remove());
  const orders = fc.shuffledSubarray(["server.properties", ...Object.keys(QUORUMS)]);
  fc.assert(
    fc.property(
      fc.subarray(OF_ZOOKEEPER),
      fc.subarray(OF_KRAFT),
      orders,
      (ofZooKeeper, ofKRaft, order) => {
        fc.pre(ofZooKeeper.length + ofKRaft.length > 0);
        const text = ["default.replication.factor=3", ...ofZooKeeper, ...ofKRaft].join("\n");
        const files = { ...QUORUMS, "server.properties": text };
        const config = [...new Set([...order, "server.properties"])];
        for (const name of config) folder.write(name, files[name]);
        const audited = systemIn(files, config);
        const hasOnlyControllers =
          config.includes("controller.properties") && !config.includes("zoo.cfg");
        const isKRaft = ofKRaft.length > 0 || hasOnlyControllers;
        const read = (names: string[]) =>
          readSettingsOptions(
            { config: names },
            { cwd: folder.path, extensions: folder.extensions },
          );
        const unused = isKRaft ? "zoo.cfg" : "controller.properties";
        if (config.includes(unused)) expect(() => read(config)).toThrow(`${unused}: nothing in it`);
        const { overrides } = read(config.filter((name) => name !== unused));
        const { scenario } = resolveScenario(file, "1", overrides);
        expect(audited.quorum.kind).toBe(isKRaft ? "controllers" : "zookeeper");
        expect(scenario.cluster.zookeeper > 0).toBe(!isKRaft);
        expect(releaseOfScenario(audited).name).toBe(releaseOfScenario(scenario).name);
      },
    ),
    { seed: 1, numRuns: 40 },
  );
});

const LISTENER = "controller.listener.names=CONTROLLER";
const VOTERS = "controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093";
const CONNECT = "zookeeper.connect=a:2181,b:2181,c:2181";

test.each([
  [[LISTENER, "inter.broker.protocol.version=3.7"], "controllers", "4.4"],
  [[LISTENER, "inter.broker.protocol.version=2.8"], "controllers", "4.4"],
  [[LISTENER, "zookeeper.session.timeout.ms=6000"], "controllers", "4.4"],
  [[LISTENER, "control.plane.listener.name=CONTROL"], "controllers", "4.4"],
  [[LISTENER, CONNECT], "controllers", "4.4"],
  [[LISTENER, CONNECT, "zookeeper.metadata.migration.enable=false"], "controllers", "4.4"],
  [[LISTENER, CONNECT, VOTERS, "zookeeper.metadata.migration.enable=true"], "zookeeper", "3.9"],
  [["controller.listener.names=", CONNECT], "zookeeper", "3.9"],
  [[VOTERS, CONNECT], "zookeeper", "3.9"],
  [[VOTERS, "control.plane.listener.name=CONTROL"], "zookeeper", "3.9"],
  [[VOTERS, "inter.broker.protocol.version=2.8"], "zookeeper", "3.9"],
  [[VOTERS, "inter.broker.protocol.version=3.7"], "controllers", "3.9"],
])("a setting that is rejected outweighs one that is ignored: %j", (lines, kind, release) => {
  const system = systemIn({ "server.properties": ["broker.id=1", ...lines].join("\n") });
  expect([system.quorum.kind, releaseOfScenario(system).name]).toEqual([kind, release]);
});

test("a container without roles uses ZooKeeper, because nothing else can give it any", () => {
  const environment = { KAFKA_ZOOKEEPER_CONNECT: "z:2181", KAFKA_CONTROLLER_LISTENER_NAMES: "C" };
  const services = { kafka: { image: "confluentinc/cp-kafka:7.6.0", environment } };
  expect(systemIn({ "compose.yaml": JSON.stringify({ services }) }).quorum.kind).toBe("zookeeper");
});
