import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { untestedConditions } from "../gate/conditions.ts";
import { runTrial } from "../trial.ts";

const NETWORK = { brokers: { in: "1Gbit/s" } };

/** Returns a function that gives the reason and the remedy for a condition, or "tested". */
function run(kind, { config = {}, ...fields } = {}) {
  const text = JSON.stringify({
    kafka: "4.4",
    timeouts: "fast",
    duration: "15s",
    cluster: { controllers: 1 },
    topics: [
      {
        name: "orders",
        replicas: [[1, 2]],
        size: "200MB",
        config: { "retention.ms": 86_400_000, ...config },
      },
      { name: "other", replicas: [[1, 3]] },
    ],
    producers: [{ rate: 10 }],
    consumers: [],
    faults: kind === null ? [] : [{ [kind]: "b2", at: "1s", for: "5s" }],
    ...fields,
  });
  const result = runTrial({
    scenario: resolveScenario(parseScenarioFile(text, "s.yaml"), "1"),
    seed: "1",
  });
  return (condition) => {
    const [lack] = untestedConditions([condition], result);
    return lack === undefined ? "tested" : `${lack.reason}. ${lack.remedy}`;
  };
}

test("a copy without a rate is untested unless it would take under a tenth of the limit", () => {
  const answer = run("wipe-disk");
  expect(answer("resync>19s")).toMatch(/b2 copied 200 MB.*Add capacity: { brokers: { in:/);
  expect(answer("resync>21s")).toBe("tested");
  expect(answer("under-replicated>19s")).toMatch(/b2 copied/);
  for (const unaffected of ["other:under-replicated>19s", "under-min-isr", "unavailable>10s"])
    expect(answer(unaffected)).toBe("tested");
});

test("a network or a throttle limits a copy, and another broker's network does not", () => {
  expect(run("wipe-disk", { capacity: NETWORK })("resync>10s")).toBe("tested");
  expect(run("wipe-disk", { capacity: { b3: { in: "1Gbit/s" } } })("resync>10s")).toMatch(/copied/);
  const throttled = {
    cluster: { controllers: 1, config: { "follower.replication.throttled.rate": 100_000_000 } },
    config: { "follower.replication.throttled.replicas": "*" },
  };
  expect(run("wipe-disk", throttled)("resync>10s")).toBe("tested");
});

test("a recovery needs a disk's rate, also for the clients that wait for it", () => {
  const config = { "min.insync.replicas": 2 };
  const answer = run("kill", { capacity: NETWORK, config });
  for (const condition of ["resync>10s", "under-min-isr>10s", "unavailable>10s", "p99>10s"])
    expect(answer(condition)).toMatch(/b2 recovered 200 MB.*disk: { rate:/);
  expect(answer("other:p99>10s")).toBe("tested");
  expect(run("kill", { capacity: { b2: { disk: { rate: "1GB/s" } } } })("resync>10s")).toBe(
    "tested",
  );
  expect(run("stop")("resync>10s")).toBe("tested");
});

test("a move leaves no partition under-replicated, so it needs no rate for that", () => {
  const admin = [{ at: "1s", reassign: "orders-0", to: [1, 3] }];
  expect(run(null, { admin })("under-replicated>1s")).toBe("tested");
});

test("sends that wait for a copy outside the ISR could fail, or be written twice", () => {
  const cluster = { controllers: 1, config: { "replica.lag.time.max.ms": 30_000 } };
  const sending = (config) => run("wipe-disk", { cluster, producers: [{ rate: 10, config }] });
  const idempotent = sending({});
  for (const condition of ["unavailable>10s", "failed-send"])
    expect(idempotent(condition)).toMatch(/b2 copied 200 MB/);
  expect(idempotent("duplicate")).toBe("tested");
  expect(sending({ "enable.idempotence": false })("duplicate")).toMatch(/b2 copied 200 MB/);
});

test("a disk limits a copy only if the copy waits for it", () => {
  const withDisk = (broker, disk, config) =>
    run("wipe-disk", { capacity: { [broker]: { disk } }, config })("resync>15s");
  expect(withDisk("b1", { rate: "50MB/s" })).toBe("tested");
  expect(withDisk("b2", { rate: "50MB/s", cache: "1GB" })).toBe("tested");
  expect(withDisk("b2", { rate: "50MB/s" }, { "flush.messages": 1 })).toBe("tested");
  expect(withDisk("b2", { rate: "50MB/s" })).toMatch(/b2 copied 200 MB.*{ in:/);
});

test("a fault or action on a timetable needs the rate of the work that it would overtake", () => {
  const first = { kill: "b2", at: "1s", for: "5s" };
  const second = { kill: "b3", at: "7500ms", for: "1s" };
  const loss = (fields) => run(null, { faults: [first], ...fields })("loss");
  expect(loss({ faults: [first, second] })).toMatch(/b2 recovered 200 MB.*before "kill b3"/);
  expect(loss({ admin: [{ at: "7500ms", reassign: "other-0", to: [3, 1] }] })).toMatch(/reassign/);
  expect(loss({ faults: [first, { ...second, at: "10s" }] })).toBe("tested");
  expect(loss({ faults: [first, { ...second, when: "in sync" }] })).toBe("tested");
});

test("a write whose follower also copies from its leader is untested if two fetches could exceed the limit", () => {
  const moving = (to) =>
    run(null, {
      cluster: { controllers: 1, brokers: 4 },
      admin: [{ at: "1s", reassign: "orders-0", to }],
    });
  const beside = moving([1, 3]);
  expect(beside("other:p99>20ms")).toMatch(/b3 copied 200 MB/);
  expect(beside("other:p99>200ms")).toBe("tested");
  expect(moving([1, 4])("other:p99>20ms")).toBe("tested");
});

test("a move that frees a disk needs a rate if the load could fill that disk meanwhile", () => {
  const withDisk = (size) =>
    run(null, {
      topics: [
        { name: "orders", replicas: [[1, 2]], size: "2GB" },
        { name: "hot", replicas: [[2]] },
      ],
      producers: [{ topics: ["hot"], rate: 20, padding: "500KB" }],
      capacity: { b2: { disk: { size } } },
      admin: [{ at: "1s", reassign: "orders-0", to: [1, 3] }],
      duration: "12s",
    });
  expect(withDisk("2.2GB")("loss")).toMatch(/b2's disk could have had/);
  const larger = withDisk("4GB");
  expect(larger("disk>55%")).toMatch(/b2's disk could have had/);
  expect([larger("disk>60%"), larger("loss")]).toEqual(["tested", "tested"]);
});
