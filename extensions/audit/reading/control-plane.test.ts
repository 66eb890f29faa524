/** An audit and `--config` take the same release and control plane from the settings of a broker. */
import fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { readSettingsOptions } from "../../../src/cli/request/settings-option.ts";
import { TestFolder } from "../../../src/cli/testing/captured.ts";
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
        const { overrides } = readSettingsOptions({ config }, folder.path);
        const { scenario } = resolveScenario(file, "1", overrides);
        expect(audited.quorum.kind).toBe(ofKRaft.length > 0 ? "controllers" : "zookeeper");
        expect(scenario.cluster.zookeeper > 0).toBe(ofKRaft.length === 0);
        expect(releaseOfScenario(audited).name).toBe(releaseOfScenario(scenario).name);
      },
    ),
    { seed: 1, numRuns: 40 },
  );
});
