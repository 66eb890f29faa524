/** Tests that short faults, like long ones, separate an outage that ends by itself from one that does not. */

import { expect, test } from "vitest";
import { inlineRunner } from "../../src/campaign/workers/runners.ts";
import { causesOf } from "../../src/trial/outcome/outages/outages.ts";
import { soakOnly } from "../../src/util/testing/samples.ts";
import { runAudit } from "./audit.ts";
import { gateOf } from "./gate.ts";
import { INCIDENTS } from "./incidents.ts";
import { systemIn } from "./testing/memory-disk.ts";
import { timingOf } from "./timing.ts";
import { Trials } from "./trials.ts";

async function impact(name, factor, minIsr, others = {}) {
  const text = `Topic: t PartitionCount: 1 ReplicationFactor: ${factor} Configs: min.insync.replicas=${minIsr}`;
  const system = systemIn({ "t.txt": text, ...others }, undefined, {
    overrides: [
      { key: "rate", value: "2" },
      ...(Object.keys(others).length === 0 ? [{ key: "kafka", value: "4.4" }] : []),
    ],
  });
  const incidents = INCIDENTS.filter((one) => one.name === name);
  const options = { incidents, runner: inlineRunner(), onTrial: () => {}, now: () => 0 };
  const impacts = await new Trials(options, timingOf(system)).impactsOn(system, { from: 1, to: 1 });
  return impacts.get(incidents[0]);
}

test.each([
  ["rolling-restart", 1, 1, ["noWrites", "noReads"]],
  ["rolling-restart", 3, 2, []],
  ["network-partition", 1, 1, ["noWrites", "noReads"]],
  ["network-partition", 3, 2, []],
  ["double-failure", 3, 1, ["noWrites", "noReads"]],
])(
  "%s with %i replicas and %i in sync stops %j until the repair",
  async (name, factor, minIsr, expected) => {
    expect((await impact(name, factor, minIsr)).untilRepair).toEqual(expected);
  },
);

test("an outage that the end of a pause cuts short also has its full length", async () => {
  const { noReads, untilRepair, ifProlonged } = await impact("consumer-pause", 3, 2);
  expect(untilRepair).toEqual([]);
  expect(noReads).toBeLessThan(25e6);
  expect(ifProlonged.noReads).toBeGreaterThan(40e6);
});

test("a consumer that stays with an isolated leader has a known cause", async () => {
  const { worst } = await impact("network-partition", 3, 2, { b: "zookeeper.connect=z:1" });
  const reasons = causesOf(worst.trial.outcome.outages[0]).map(({ reason }) => reason);
  expect(reasons.join()).toContain("former leader");
  expect(reasons.join()).not.toContain("cause unknown");
});

test("logs outside the volume are moved, even if no incident shows a gain", async () => {
  const system = systemIn({
    "c.yaml": `services: { k: { image: apache/kafka, scale: 3, volumes: ["d:/data"], environment: [KAFKA_LISTENERS=x] } }`,
  });
  const options = { incidents: [], runner: inlineRunner(), onTrial: () => {}, now: () => 0 };
  const { recommended } = await runAudit({ ...options, system, range: { from: 1, to: 1 } });
  expect(recommended.edits).toMatchObject([
    { spelling: "KAFKA_LOG_DIRS", value: "/data/kafka-logs" },
  ]);
});

test("an unsafe reading that accepts no write does not show that nothing can be lost", async () => {
  const broker = {
    "compose.yaml":
      "services: { k: { image: confluentinc/cp-kafka:7.6.0, scale: 3, environment: [KAFKA_ZOOKEEPER_CONNECT=z:1] } }",
  };
  const impactsWith = async (factor) =>
    new Map([[INCIDENTS[0], await impact(INCIDENTS[0].name, factor, 2, broker)]]);
  const audit = { system: { guesses: [{ readings: {} }] }, impacts: await impactsWith(3) };
  const ifUnsafe = await impactsWith(1);
  expect(ifUnsafe.get(INCIDENTS[0]).worst.trial.outcome.acknowledged).toBe(0);
  expect(gateOf([{ of: "loss" }], audit).isOpen).toBe(false);
  expect(gateOf([{ of: "loss" }], { ...audit, ifUnsafe }).isOpen).toBe(true);
});

test.each([
  "broker.id=1\nzookeeper.connect=a:1,b:1,c:1",
  "node.id=1\nprocess.roles=broker,controller\ncontroller.quorum.voters=1@a:1,2@b:1,3@c:1",
])(
  "one seed hits a leader both as the active controller and as another broker (%#)",
  async (text) => {
    const { runs, untilRepair } = await impact("hung-volume", 3, 2, { b: text });
    const isController = ({ attack, trial }) =>
      attack.fields.faults[0]["disk-hang"] === trial.controller;
    expect(runs.map(isController).sort()).toEqual([false, true]);
    expect(untilRepair).toContain("noWrites");
  },
);

test.each(["power-loss", ...soakOnly("lost-disk", "network-partition")])(
  "%s stops the writes if the leader's machine has two of three ZooKeeper servers",
  async (name) => {
    const broker = (host, id) => [
      host,
      `broker.id=${id}\nlisteners=PLAINTEXT://${host}:9092\nzookeeper.connect=a:1,a:2,b:1`,
    ];
    const files = Object.fromEntries(["a", "b", "c"].map(broker));
    const { untilRepair, worst, status } = await impact(name, 3, 2, files);
    expect(untilRepair).toContain("noWrites");
    expect(worst.attack.target).toContain("with all servers on a");
    expect(["violated", "inconclusive"]).not.toContain(status);
  },
);

test.each([
  "node.id=1\nprocess.roles=broker,controller\ncontroller.quorum.voters=1@a:1,2@b:1,3@c:1\nmin.insync.replicas=2",
  ...soakOnly("broker.id=1\nzookeeper.connect=a:1,b:1,c:1\nmin.insync.replicas=2"),
])("an optional timeout has the figures of an audit with that timeout (%#)", async (text) => {
  const rate = { key: "rate", value: "2" };
  const read = (...overrides) =>
    systemIn({ b: text }, undefined, { overrides: [rate, ...overrides] });
  const incidents = INCIDENTS.filter(({ name }) => name === "power-loss");
  const options = { incidents, runner: inlineRunner(), onTrial: () => {}, now: () => 0 };
  const [system, range] = [read(), { from: 1, to: 1 }];
  const [{ edits, after }] = (await runAudit({ ...options, system, range })).tradeOffs;
  const changed = read({
    key: `producers[*].config.${edits[0].setting}`,
    value: `${edits[0].value}`,
  });
  const own = await new Trials(options, timingOf(system)).impactsOn(changed, range);
  expect(after.get(incidents[0]).noWrites).toBe(own.get(incidents[0]).noWrites);
});
