/** Tests which cluster `--real` selects, without starting it. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { prepare } from "../../../entries/testing/scenarios.ts";
import { forScenarios, readRequest } from "../../../src/cli/request/request-options.ts";
import { releaseOfScenario } from "../../../src/scenario/cluster/kafka-release.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());
const io = { cwd: folder.path, extensions: folder.extensions };
for (const [name, jar] of [
  ["old", "kafka_2.13-3.6.1.jar"],
  ["new", "kafka_2.13-4.4.0.jar"],
]) {
  mkdirSync(join(folder.path, name));
  writeFileSync(join(folder.path, name, jar), "");
}

writeFileSync(join(folder.path, "zk.properties"), "broker.id=1\nzookeeper.connect=zk:2181");
writeFileSync(join(folder.path, "kraft.properties"), "node.id=1\nprocess.roles=broker");

function selected(lines: string[], options = {}) {
  const sources = lines.map((line) => ({
    argument: "a.yaml",
    file: "a.yaml",
    text: `name: a\ntopics: [{ name: orders }]\n${line}`,
  }));
  const flags = forScenarios(readRequest(options, io, sources), sources, options, io);
  const { scenario } = prepare({ ...flags, source: sources[0] }).scenarioFor(options.seed ?? "1");
  const release = flags.kafka?.real ?? releaseOfScenario(scenario).patch;
  return { release, servers: scenario.cluster.zookeeper };
}

const FIVE = "cluster: { zookeeper: 5 }";
const PICKED = "kafka: { pick: ['3.9', '4.1'] }";

test.each([
  ["", {}, "3.9.2", 3],
  [FIVE, {}, "3.9.2", 5],
  ["kafka: '2.8'", {}, "2.8.2", 3],
  ["kafka: '3.7'", {}, "3.7.2", 3],
  ["kafka: { version: '4.1', from: '3.9' }", {}, "4.1.0", 0],
  ["mode: kraft", {}, "3.9.2", 0],
  ["consumers: [{ group: g, protocol: consumer }]", {}, "4.4.0", 0],
  [FIVE, { mode: "kraft" }, "3.9.2", 0],
  [FIVE, { kafka: "4.1" }, "4.1.0", 0],
  ["", { set: ["kafka=4.1"] }, "4.1.0", 0],
  ["", { set: ["kafka.version=4.2"] }, "4.2.0", 0],
  ["", { set: ["controllers=1"] }, "3.9.2", 0],
  ["", { config: ["zk.properties"] }, "3.9.2", 3],
  ["", { config: ["kraft.properties"] }, "4.4.0", 0],
])("%j with %j runs on %s with %i ZooKeeper servers", (line, given, release, servers) => {
  expect(selected([line], given)).toEqual({ release, servers });
  expect(selected([line], { ...given, real: true })).toEqual({ release, servers });
});

test.each(["1", "2", "3", "4"])("seed %s makes the same choices for both", (seed) => {
  for (const line of [PICKED, "mode: { pick: [zookeeper, kraft] }"])
    expect(selected([line], { seed, real: true })).toEqual(selected([line], { seed }));
});

test.each([
  [{ real: "old" }, /old$/, 5],
  [{ real: "new" }, /new$/, 0],
  [{ real: true, patch: "new" }, "4.4.0", 0],
  [{ real: true, patch: "new", kafka: "3.9.1" }, "3.9.1", 5],
])("the jars or the patch of %j decide their own release", (given, release, servers) => {
  expect(selected([FIVE], given)).toEqual({ release: expect.stringMatching(release), servers });
});

test.each([[[PICKED]], [[FIVE, "kafka: '4.4'"]]])("a campaign of %j needs --kafka", (lines) => {
  expect(() => selected(lines, { real: true })).toThrow("Choose it with --kafka");
  expect(selected(lines, { real: true, kafka: "4.4" })).toEqual({ release: "4.4.0", servers: 0 });
});

test("a ZooKeeper server is an error on KRaft", () => {
  const line = "faults: [{ kill: zk2, at: 1s }]";
  expect(() => selected([line], { real: true, mode: "kraft" })).toThrow('no node "zk2"');
});
