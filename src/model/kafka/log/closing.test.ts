/** The counts are those of real Kafka 3.9.2 and 4.4.0, and of the sources of the older releases. */
import { describe, expect, it } from "vitest";
import { LogWorld, letters } from "./testing/log-world.ts";

const SYNC = 100_000;
/** Three checkpoints of two syncs each, and the marker. */
const OF_DIRECTORY = 7;
const THREADS = "num.recovery.threads.per.data.dir";

function brokerWith(logs, config = {}, topic = {}) {
  const broker = new LogWorld(topic, config);
  for (let i = 0; i < logs; i++) append(broker.manager.getOrCreate("t", i, "topic-t", true));
  return broker;
}

function append(log) {
  log.appendAsFollower(
    { ...letters("a"), baseOffset: log.logEndOffset, partitionLeaderEpoch: 0 },
    0,
  );
}

function syncsUntil({ world, node }, isDone) {
  node.disk.extraSyncLatency = SYNC - node.disk.syncLatency;
  const start = world.now;
  while (!isDone()) world.runUntil(world.now + SYNC / 100);
  node.disk.extraSyncLatency = 0;
  return Math.round((world.now - start) / SYNC);
}

function syncsToStop(broker) {
  const { world, node, context } = broker;
  context.after(0, () => world.stop(node));
  return syncsUntil(broker, () => !context.alive);
}

function syncsToLoad(broker) {
  const { context, manager } = broker;
  let run = null;
  context.after(0, () => {
    run = context.spawn("load", manager.awaitLoading());
  });
  return syncsUntil(broker, () => run?.done.settled);
}

describe("a shutdown", () => {
  it.each([
    ["one thread", 6, {}, 6 * 4 + OF_DIRECTORY],
    ["four threads", 9, { [THREADS]: 4 }, 3 * 4 + OF_DIRECTORY],
    ["two directories", 6, { "log.dirs": "a,b" }, 3 * 4 + 2 * OF_DIRECTORY],
    ["the indexes of 4.4", 6, { "feature.syncsIndexFiles": true }, 6 * 5 + OF_DIRECTORY],
  ])("closes one log after another, with %s", (_, logs, config, syncs) => {
    expect(syncsToStop(brokerWith(logs, config))).toBe(syncs);
  });

  it.each([
    [{}, 2],
    [{ "feature.flushesIdleLogs": false }, 1],
  ])("syncs a log with nothing to flush (%o)", (config, syncs) => {
    const broker = brokerWith(3, config);
    broker.restart();
    expect(syncsToStop(broker)).toBe(3 * syncs + OF_DIRECTORY);
  });

  it("syncs each old segment once", () => {
    const broker = brokerWith(1, {}, { "segment.bytes": 100 });
    for (let i = 0; i < 4; i++) append(broker.log);
    broker.run(100);
    expect(broker.log.segments).toHaveLength(5);
    expect(syncsToStop(broker)).toBe(3 + 5 + OF_DIRECTORY);
  });

  it("is unclean if it is cut short, even on a healthy disk", () => {
    const broker = brokerWith(50);
    broker.world.stop(broker.node);
    broker.run(300);
    broker.kill();
    expect(broker.manager.clean).toBe(false);
  });
});

describe("loading", () => {
  it.each([
    ["kill", {}, 8],
    ["kill", { [THREADS]: 2, "log.dirs": "a,b" }, 2],
    ["kill", { "feature.epochsSyncLater": false }, 8 * 3],
    ["restart", {}, 0],
    ["restart", { "feature.epochsSyncLater": false }, 8 * 2],
  ])("syncs on the recovery threads after a %s (%o)", (stop, config, syncs) => {
    const broker = brokerWith(8, config);
    broker[stop]();
    expect(syncsToLoad(broker)).toBe(syncs);
  });
});
