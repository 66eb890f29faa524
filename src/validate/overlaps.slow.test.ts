/** The grid of overlaps: its order, its proofs, its ending and its campaign. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findScenario } from "../campaign/library.ts";
import { CellQueue } from "../campaign/overlaps/cell-queue.ts";
import { prepare } from "../campaign/trial-request.ts";
import { TestFolder } from "../cli/testing/captured.ts";
import { gridOf } from "../scenario/overlaps/grid.ts";
import { siteOf } from "../scenario/overlaps/site.ts";
import { lossesOf } from "../trial/judge/losses.ts";
import { runTrial } from "../trial/trial.ts";
import { groupBy } from "../util/group-by.ts";
import { subset } from "../util/testing/samples.ts";

const overridesOf = (set) =>
  Object.entries(set).map(([key, value]) => ({ key, value: String(value) }));
const cellsOf = (set = {}) => gridOf(siteOf(overridesOf(set), null)).cells;
const trialOf = (name, set = {}) =>
  prepare({ source: findScenario("overlaps", "."), overrides: overridesOf(set) }).trialFor(name);
const oneOfEach = (set) =>
  [...groupBy(cellsOf(set), ({ operation }) => operation).values()].map(([{ name }]) => name);

function newFolder() {
  const folder = new TestFolder();
  onTestFinished(() => folder.remove());
  return folder;
}

test.each(["kraft", "zookeeper"])(
  "a cell of each operation is reached and holds with %s",
  (mode) => {
    // The gate has each operation once, and those that only KRaft has with KRaft.
    const operationOf = (name) => name.split(".")[0];
    const shared = oneOfEach({ mode: "zookeeper" }).map(operationOf);
    const isInGate = (name) => shared.indexOf(operationOf(name)) % 3 <= 0 === (mode === "kraft");
    for (const name of subset(oneOfEach({ mode }), isInGate)) {
      const { verdict, overlap } = runTrial(trialOf(name, { mode }));
      expect({ verdict, overlap }, name).toEqual({ verdict: "held", overlap: { reached: true } });
    }
  },
);

test.each([
  { brokers: 1 },
  { brokers: 5, replicationFactor: 2, partitions: 2 },
  { firstBroker: 0, controllers: 1 },
  { kafka: "2.8", acks: 1 },
  { kafka: "3.9", timeouts: "default" },
])("the cells fit %j", (set) => {
  for (const name of oneOfEach(set)) expect(() => trialOf(name, set), name).not.toThrow();
});

test.each([30, 100, 200])("the first %i cells cover operations and faults evenly", (count) => {
  const spread = (cells, keyOf) => {
    const sizes = [...groupBy(cells, keyOf).values()].map(({ length }) => length);
    return Math.max(...sizes) - Math.min(...sizes);
  };
  const first = cellsOf().slice(0, count);
  expect(spread(first, ({ operation }) => operation)).toBeLessThanOrEqual(1);
  expect(
    spread(
      first.filter(({ fault }) => fault !== "crash-point"),
      ({ fault }) => fault,
    ),
  ).toBeLessThanOrEqual(4);
});

test.each([
  ["roll.power-off.leader.during", "gap-between-segments"],
  ["recreate-topic.stop.controller.after", "settings-of-deleted-topic"],
])("%s loses records to %s, which only the ending shows", (name, cause) => {
  expect(lossesOf(runTrial(trialOf(name))).map((lost) => lost.cause)).toEqual([cause]);
  expect(runTrial(trialOf(name, { checkReplicas: false })).outcome.lost).toBe(0);
});

test("a broker that is unregistered after healing is restarted too", () => {
  expect(runTrial(trialOf("unregister.power-off.controller.before")).status).toBe("passed");
});

test("the ending restarts each server, and reads each replica from its start", () => {
  const restarted = [];
  const read = new Set();
  runTrial({
    ...trialOf("produce.pause.client.after"),
    onWorld({ world }) {
      world.observers.on("NodeStopping", (_, node) => restarted.push(world.node(node).name));
      world.observers.on("FetchServed", ({ broker, fetchOffset }) => {
        if (restarted.length === 4 && fetchOffset === 0) read.add(broker);
      });
    },
  });
  expect(restarted).toEqual(["ctl1", "b1", "b2", "b3"]);
  expect(read).toEqual(new Set([1, 2, 3]));
});

test.each([
  ["roll.kill.leader.during", { "faults[0].after": "50ms" }, /had ended before the fault/],
  [
    "commit-transaction.kill.leader.before",
    { "faults[0].after": "50ms" },
    /had begun before the fault/,
  ],
  ["roll.kill.leader.before", { "segment.ms": 600000 }, /did not take effect/],
  ["roll.kill.leader.after", { "segment.ms": 600000 }, /never fired/],
  ["produce.io-error.leader.after", { "faults[0].for": "1us" }, /had no effect/],
  ["shut-down.kill.controller.during", { "controlled.shutdown.enable": false }, /had ended/],
])("%s with %j is not reached", (name, set, reason) => {
  const { status, overlap } = runTrial(trialOf(name, set));
  expect(status).toBe("inconclusive");
  expect(overlap.reason).toMatch(reason);
});

const SCATTERED = {
  "offsets.topic.num.partitions": 5,
  "transaction.state.log.num.partitions": 7,
  "topics[0].replicas": "[[3,2,1]]",
};

test.each([
  ["produce.kill.leader.during", "orders"],
  ["commit-offsets.kill.coordinator.during", "__consumer_offsets"],
  ["send-offsets.kill.coordinator.during", "__consumer_offsets"],
  ["reset-offsets.kill.coordinator.during", "__consumer_offsets"],
  ["load-offsets.kill.coordinator.after", "__consumer_offsets"],
  ["commit-transaction.kill.coordinator.during", "__transaction_state"],
  ["load-transactions.kill.coordinator.after", "__transaction_state"],
])("%s hits the last broker that wrote %s, wherever its partitions are", (name, topic) => {
  let writer = -1;
  const hits = [];
  runTrial({
    ...trialOf(name, { ...SCATTERED, checkReplicas: false }),
    onWorld({ world: { observers } }) {
      observers.on("LogAppended", (o, node) => {
        if (o.topic === topic && o.asLeader) writer = node;
      });
      observers.on("FaultStarted", ({ fault }, node) => {
        if (fault.kind === "kill") hits.push(node === writer);
      });
    },
  });
  expect(hits).toEqual([true]);
});

test.each([
  ["roll.kill.leader.during", { "flush.messages": 1 }],
  ["roll.kill.leader.during", { "log.flush.interval.ms": 100 }],
  ["join-consumer.kill.coordinator.during", { "group.protocol": "classic" }],
  ["join-classic.kill.coordinator.during", { "group.protocol": "consumer" }],
])("%s does not apply with %j", (name, set) => {
  expect(() => trialOf(name, set)).toThrow(/does not apply/);
});

test("a recreated topic has the user's settings", () => {
  const { admin } = trialOf("recreate-topic.pause.follower.after", { "min.insync.replicas": 3 })
    .scenario.scenario;
  expect(admin.at(-1).config).toEqual({ "min.insync.replicas": 3 });
});

test.each(["buffer.memory", "max.request.size", "max.message.bytes"])(
  "no send is owed if %s forbids it",
  (setting) => {
    expect(
      runTrial(
        trialOf("produce.kill.leader.before", {
          [setting]: 20,
          checkRecovery: false,
          checkReplicas: false,
        }),
      ).violations,
    ).toEqual([]);
  },
);

test("the cells that run the changed code follow the first cell of each operation", () => {
  const queue = new CellQueue(cellsOf());
  const order = Array.from({ length: oneOfEach({}).length + 20 }, () => {
    const seed = queue.take();
    queue.learn({ seed, executed: { digest: "", probes: seed.startsWith("clean.") ? [1] : [] } });
    return seed;
  });
  expect(order.filter((seed) => seed.startsWith("clean.")).length).toBeGreaterThan(15);
});

test("shards of the grid can be resumed and merged", async () => {
  const folder = newFolder();
  const campaign = (...flags) => folder.trial("campaign", "--workers", "0", "--json", ...flags);
  const journals = () =>
    readdirSync(join(folder.path, "store/campaigns")).map((name) => `store/campaigns/${name}`);
  const ran = ({ out }) =>
    JSON.parse(out)
      .grid.cells.filter(({ reached }) => reached)
      .map(({ name }) => name);
  const names = cellsOf()
    .slice(0, 6)
    .map(({ name }) => name);
  await campaign("overlaps", "--seeds", "1..6", "--shard", "1/2", "--budget", "1ms");
  const resumed = await campaign("--resume", journals()[0], "--budget", "1m");
  expect(ran(resumed)).toEqual([names[0], names[2], names[4]]);
  expect(JSON.parse(resumed.out).trials).toBe(3);
  await campaign("overlaps", "--seeds", "1..6", "--shard", "2/2");
  expect(ran(await folder.trial("merge", ...journals(), "--json"))).toEqual(names);
});

test("a cell that was not reached passes neither a campaign nor a replay", async () => {
  const folder = newFolder();
  const early = ["overlaps", "--set", "duration=1s"];
  const campaign = await folder.trial("campaign", ...early, "--seeds", "1..2", "--workers", "0");
  expect(campaign.code).toBe(2);
  expect(campaign.out).toMatch(/2 of [\d,]+ ran, and 0 reached/);
  expect((await folder.trial("run", ...early, "--seed", "roll.kill.leader.after")).code).toBe(2);
  expect((await folder.trial("replay", "store/latest/failure.json")).code).toBe(2);
});
