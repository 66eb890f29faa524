/** Tests which cluster `--real` selects, without starting it. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { prepare } from "../../../entries/testing/scenarios.ts";
import { forScenarios, readRequest } from "../../../src/cli/request/request-options.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());
const io = { cwd: folder.path, extensions: folder.extensions };
for (const [name, jar] of [
  ["old", "zookeeper-3.8.4.jar"],
  ["new", "kafka_2.13-4.4.0.jar"],
]) {
  mkdirSync(join(folder.path, name));
  writeFileSync(join(folder.path, name, jar), "");
}

function selected(lines: string[], given = {}, isShipped = false) {
  const options = { real: true, ...given };
  const sources = lines.map((line) => ({
    argument: "a.yaml",
    file: "a.yaml",
    isShipped,
    text: `name: a\ntopics: [{ name: orders }]\n${line}`,
  }));
  const flags = forScenarios(readRequest(options, io, sources), sources, options, io);
  const { notes, scenarioFor } = prepare({ ...flags, source: sources[0] });
  return {
    real: flags.kafka.real,
    servers: scenarioFor("1").scenario.cluster.zookeeper,
    warning: notes
      .flatMap(({ name, warning }) => (name === "kraft.version" ? [] : warning))
      .join("\n"),
  };
}

const FIVE = "cluster: { zookeeper: 5 }";
const fault = (fields: string) => `faults: [{ ${fields}, at: 1s, for: 1s }]`;
const UNUSED = /^ZooKeeper from a.yaml is not used/m;

test.each([
  [FIVE, {}, "3.9.2", 5, /^$/],
  ["mode: zookeeper", {}, "3.9.2", 3, /^$/],
  ["cluster: { zookeeperConfig: { syncLimit: 7 } }", {}, "3.9.2", 3, /^$/],
  ["", { set: ["zookeeper=1"] }, "3.9.2", 1, /^$/],
  ["", { set: ["mode=zookeeper"] }, "3.9.2", 3, /^$/],
  [FIVE, { kafka: "3.9.1" }, "3.9.1", 5, /^$/],
  [FIVE, { real: "old" }, /old$/, 5, /^$/],
  ["cluster: { controllers: 1 }", {}, "4.4.0", 0, /^$/],
  ["mode: kraft", {}, "4.4.0", 0, /^$/],
  ["kafka: 4.4", {}, "4.4.0", 0, /^$/],
  [FIVE, { mode: "kraft" }, "4.4.0", 0, /^$/],
  [FIVE, { set: ["mode=kraft"] }, "4.4.0", 0, /^$/],
  [FIVE, { kafka: "4.1" }, /^4\.1/, 0, UNUSED],
  [FIVE, { real: "new" }, /new$/, 0, UNUSED],
  [FIVE, { patch: "new" }, "4.4.0", 0, UNUSED],
  ["", {}, "4.4.0", 0, /^--real runs KRaft .* the model runs ZooKeeper$/],
  ["", { kafka: "3.9" }, "3.9.2", 0, /the model runs ZooKeeper$/],
  ["", { kafka: "4.1" }, /^4\.1/, 0, /^$/],
  [`mode: { pick: [zookeeper, kraft] }\n${FIVE}`, {}, "4.4.0", 0, /the model's seeds choose$/],
  ["mode: { pick: [zookeeper, zookeeper] }", {}, "3.9.2", 3, /^$/],
  ["mode: { pick: [kraft] }", {}, "4.4.0", 0, /^$/],
  [fault("pause: 'b1, zk3'"), {}, "3.9.2", 3, /^$/],
  [fault("partition: b1, peers: { pick: [zk2, b2] }"), {}, "3.9.2", 3, /^$/],
  [fault("kill: b1, when: zk2 reports NodeStarted"), {}, "3.9.2", 3, /^$/],
  [fault("kill: any(zk-followers)"), {}, "3.9.2", 3, /^$/],
  [fault("kill: majority(zookeeper)"), {}, "3.9.2", 3, /^$/],
  [fault("kill: zk-leader"), { mode: "kraft" }, "4.4.0", 0, /^$/],
  [fault("kill: zk-leader"), { patch: "new" }, "4.4.0", 0, UNUSED],
  [`kafka: 4.4\n${fault("kill: zk-leader")}`, {}, "4.4.0", 0, /^$/],
  [`mode: kraft\n${fault("kill: zk-leader")}`, {}, "4.4.0", 0, /^$/],
  [fault("partition: b1, peers: zookeeper"), {}, "4.4.0", 0, /the model runs ZooKeeper$/],
])("%j with %j runs on %s with %i ZooKeeper servers", (line, given, real, servers, warning) => {
  expect(selected([line], given)).toEqual({
    real: expect.stringMatching(real),
    servers,
    warning: expect.stringMatching(warning),
  });
});

test("a campaign gets ZooKeeper if all of its scenarios name it, and warns otherwise", () => {
  expect(selected([FIVE, "mode: zookeeper"])).toEqual({ real: "3.9.2", servers: 5, warning: "" });
  expect(selected([FIVE, "mode: kraft"])).toEqual({
    real: "4.4.0",
    servers: 0,
    warning: expect.stringMatching(UNUSED),
  });
});

test("a shipped scenario names ZooKeeper with a server, but not with a role", () => {
  expect(selected([fault("kill: zk2")], {}, true)).toMatchObject({ servers: 3 });
  expect(selected([fault("kill: zk-leader")], {}, true)).toMatchObject({ servers: 0 });
});

test.each([{ mode: "kraft" }, { kafka: "4.1" }])(
  "a ZooKeeper server is an error with %j",
  (given) => {
    expect(() => selected([fault("kill: zk2")], given)).toThrow(
      'no node "zk2", because this cluster runs KRaft',
    );
  },
);
