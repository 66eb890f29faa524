/** Wrong data passes through the watchers of real servers and fails each check. No JVM runs. */
import { expect, test } from "vitest";
import { CHECK_NAMES } from "../../../src/trial/judge/coverage.ts";
import { MODEL_ONLY, UNOBSERVABLE } from "../checks/unobservable.ts";
import { partitionChange } from "./testing/encodings.ts";
import { batchOf, ScriptedCluster } from "./testing/scripted-cluster.ts";
import { Replica } from "./testing/scripted-servers.ts";
import { CASES, withoutCase } from "./testing/wrong-data.ts";

test("a scripted cluster that boots, writes and reads fails no check", () => {
  const kafka = new ScriptedCluster();
  kafka.write();
  kafka.leader.acknowledge();
  kafka.leader.serve();
  expect(kafka.finish()).toEqual([]);
});

for (const { checks, flaw, scenario, play } of CASES) {
  test(`${checks.join(", ")}: ${flaw}`, () => {
    const findings = (isWrong) => {
      const kafka = new ScriptedCluster(scenario);
      play(kafka, isWrong);
      return kafka.finish().filter(({ check }) => checks.includes(check));
    };
    expect(findings(false).map(({ observed }) => observed)).toEqual([]);
    expect(new Set(findings(true).map(({ check }) => check))).toEqual(new Set(checks));
  });
}

test("each check has a case, unless real Kafka is known to skip it", () => {
  const skipped = new Map([...MODEL_ONLY, ...UNOBSERVABLE]);
  expect(withoutCase(CHECK_NAMES.filter((name) => !skipped.has(name)))).toEqual([
    "protocol-assertion",
  ]);
});

test.each([
  ["the only eligible replica", [3], 0, "last-known-leader"],
  ["one of two eligible replicas", [2, 3], 0, undefined],
  ["the only eligible replica, in a later decision", [3], 1, undefined],
])(
  "the last known leader is elected in the batch that registers %s",
  (_, eligible, later, waiver) => {
    const kafka = new ScriptedCluster();
    const { broker } = kafka.follower;
    kafka.change({ leader: -1, isr: [], eligible });
    kafka.restart(broker);
    const changes = [partitionChange({ leader: 1, isr: [1], eligible: [] })];
    kafka.register(broker, { changes, epoch: kafka.active.log.end + later });
    const finding = kafka.findings.find(({ check }) => check === "LeaderFromIsr");
    expect(kafka.cluster.waivers.outside(finding)?.waiver).toBe(waiver);
  },
);

test.each([
  ["2.8", false],
  ["3.3", false],
  ["3.4", true],
])("on %s, a producer must outlast transactional.id.expiration.ms: %s", (release, mustOutlast) => {
  const config = { "transactional.id.expiration.ms": 1_000 };
  const kafka = new ScriptedCluster({ kafka: release, cluster: { zookeeper: 1, config } });
  const replica = new Replica(kafka.brokers[1], "orders");
  const batch = batchOf("a", { producerId: 7, producerEpoch: 0, baseSequence: 0 });
  replica.set();
  replica.append({ ...batch, maxTimestamp: replica.broker.node.context.wallMillis() });
  kafka.wait(1_500);
  kafka.restart(replica.broker);
  replica.set();
  expect(kafka.findings.some(({ check }) => check === "ProducerStateMatchesLog")).toBe(mustOutlast);
});

test("a broker or controller that ignores a setting makes the trial inconclusive", () => {
  const { active, leader } = new ScriptedCluster();
  const line = "config \tmin.insync.replicas integer 1";
  expect(() => active.turn(line)).toThrow("ctl1 runs with min.insync.replicas=1 instead of 2");
  expect(() => leader.broker.turn(line)).toThrow("b1 runs with");
});

test("so does a ZooKeeper server", () => {
  const [server] = new ScriptedCluster({ kafka: "3.9", cluster: { zookeeper: 1 } }).zooKeepers;
  server.turn("peer-settings snapCount=100000 tickTime=200");
  expect(() => server.turn("peer-settings snapCount=100")).toThrow(
    "zk1 was given snapCount=100000, but uses 100",
  );
});
