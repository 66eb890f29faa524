/** The plan sets the length of the load. The expected times and rates come from the scenarios' arithmetic. */
import { describe, expect, test } from "vitest";
import { withPlannedLoad } from "../../scenario/planned-load.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { SECOND } from "../../sim/index.ts";
import { whyUntestable } from "../gate/before-run.ts";
import { decideTrial } from "../gate/question.ts";
import { runTrial } from "../trial.ts";

const CLUSTER = `
kafka: "4.4"
cluster: { brokers: 4, controllers: 1, config: { replica.fetch.max.bytes: 21000 } }
topics: [{ name: orders, replicas: [[1, 2]] }]`;
const QUIET = `${CLUSTER}\nproducers: [{ rate: 1 }]`;
/** Writes 20 KB/s. */
const BUSY = `${CLUSTER}\nproducers: [{ rate: 2, padding: 10KB }]`;

const resolve = (text, overrides = []) =>
  resolveScenario(parseScenarioFile(text, "s.yaml"), "1", overrides);
const run = (text, overrides = []) => runTrial({ scenario: resolve(text, overrides), seed: "1" });
const replay = ({ scenario, seed, plan }) =>
  runTrial({ scenario: { scenario, drawn: [] }, seed, plan: { faults: plan.faults } });
const loadOf = ({ phases: [, load] }) => (load.to - load.from) / SECOND;
const decided = (result, ...failOn) => decideTrial({ failOn }, result);

describe("without a duration, the load", () => {
  test.each([
    ["a fault has ended", "faults: [{ pause: b2, at: 10s, for: 2m }]", 130],
    [
      "a fault that begins after converge has ended",
      "converge: 20s\nfaults: [{ kill: b2, at: 100s, for: 10s }]",
      110,
    ],
    [
      "a fault from a pick has ended",
      "faults: [{ pick: [{ pause: b2, at: 10s, for: 2m }, { kill: b2, at: 10s, for: 2m }] }]",
      130,
    ],
    [
      "a roll has ended",
      "converge: 20s\nfaults: [{ rolling-restart: brokers, at: 0s, for: 30s, by: 5s }]",
      135,
    ],
  ])("lasts until %s", (_, plan, end) => {
    const result = run(`${QUIET}\n${plan}`);
    expect(loadOf(result)).toBeGreaterThan(end);
    expect(loadOf(result)).toBeLessThan(end + 5);
    expect(decided(result, "loss").exitCode).toBe(0);
    expect(whyUntestable([], resolve(`${QUIET}\n${plan}`))).toEqual([]);
    expect(withPlannedLoad(resolve(`${QUIET}\n${plan}`)).duration).toBe(`${end}s`);
    const again = replay(result);
    expect(again.fingerprint).toBe(result.fingerprint);
    expect(again.outcome.procedures).toEqual(result.outcome.procedures);
  });

  test.each([
    "faults: [{ kill: b2, at: 5s, for: 10s }]",
    "faults: [{ kill: b2, at: 5s }]",
    "faults: [{ kill: b3, at: 6s }]\nadmin: [{ at: 7s, reassign: orders-0, to: [1, 3] }]",
    "faults: [{ stop: b2, at: 5s, for: 5s }, { partition: b2, at: 8s }]",
  ])("does not wait with %s", (plan) => {
    expect(run(`${QUIET}\n${plan}`).fingerprint).toBe(
      run(`${QUIET}\nduration: 60s\n${plan}`).fingerprint,
    );
  });

  test("lasts for a minute after a node is lost", () => {
    const result = run(`${QUIET}\nfaults: [{ kill: b1, at: 55s, for: ever }]`);
    expect([loadOf(result), decided(result, "unavailable>30s").exitCode]).toEqual([116, 0]);
  });

  test("does not wait for a move to a lost broker, which leaves no replica missing", () => {
    const result = run(`${BUSY}\nfaults: [{ kill: b3, at: 21s, for: ever }]
admin: [{ at: 20s, reassign: orders-0, to: [1, 3], throttle: 30KB/s }]`);
    const codes = ["under-replicated>1h", "procedure>1h"].map(
      (one) => decided(result, one).exitCode,
    );
    expect(codes).toEqual([0, 1]);
  });

  test("waits for a consumer to catch up", () => {
    const text = `${QUIET}\nconsumers: [{ group: g }]\nfaults: [{ kill: c1, at: 50s, for: 5s }]`;
    // The member's old session lasts 45s.
    expect(loadOf(run(text))).toBeGreaterThan(90);
    const cut = run(`${text}\nduration: 60s`);
    expect(["loss", "lag>30"].map((condition) => decided(cut, condition).exitCode)).toEqual([0, 2]);
  });
});

describe("a patience that is not written", () => {
  // After 100s, b2 lacks 2 MB, and has 20 KB/s to spare.
  const SLOW = `${BUSY}\ncapacity: { b2: { in: 40KB/s } }`;

  test("does not run while a broker catches up, and a written one does", () => {
    const roll = "rolling-restart: 'b2, b3', at: 1s, for: 100s, when: in sync";
    const result = run(`${SLOW}\nfaults: [{ ${roll} }]`);
    expect(decided(result).exitCode).toBe(0);
    const [{ time, state }] = result.outcome.procedures;
    expect([state, time > 290 * SECOND && time < 330 * SECOND]).toEqual(["ended", true]);
    expect(["4m", "6m"].map((limit) => decided(result, `procedure>${limit}`).exitCode)).toEqual([
      1, 0,
    ]);
    expect(decided(run(`${SLOW}\nfaults: [{ ${roll}, patience: 60s }]`)).exitCode).toBe(1);
  });

  test("is as long in a replay", () => {
    const result = run(`${SLOW}
faults: [{ stop: b2, at: 1s, for: 50s }]
admin: [{ at: 5s, when: in sync, elect: preferred }, { when: previous ends, describe: topics }]`);
    expect(result.actions[0].from - result.phases[1].from).toBeGreaterThan(90 * SECOND);
    expect(result.outcome.procedures).toMatchObject([{ kind: "chain", state: "ended", steps: 2 }]);
    expect(replay(result).fingerprint).toBe(result.fingerprint);
  });

  test("runs out although a broker keeps starting its recovery over", () => {
    const result = run(`${QUIET}
faults: [{ slow-recovery: b2, at: 5s, by: 10s, restartAfter: 4s }, { stop: b1, at: 10s, when: in sync, for: 5s }]`);
    expect([decided(result).exitCode, loadOf(result) < 100]).toEqual([1, true]);
  });

  test("runs out a minute after the last progress", () => {
    const result = run(`${QUIET}
faults: [{ kill: b2, at: 1s }, { pause: b3, at: 1s, for: 40s }, { stop: b1, at: 20s, for: 1s, when: in sync }]`);
    const [stuck] = result.outcome.stuckProcedures;
    expect(Math.round((stuck.at - result.phases[1].from) / SECOND)).toBe(101);
    expect(replay(result).outcome.stuckProcedures).toEqual([stuck]);
  });
});

describe("a duration that cuts the plan", () => {
  test.each([
    ["a fault", "faults: [{ pause: b4, at: 5s, for: 1m }]", "5.0s into { pause: b4"],
    [
      "catching up",
      "capacity: { b2: { in: 30KB/s } }\nfaults: [{ stop: b2, at: 1s, for: 5s }]",
      "before b2 was back in sync",
    ],
    [
      "a move",
      "capacity: { b3: { in: 30KB/s } }\nadmin: [{ at: 7s, reassign: orders-0, to: [1, 3] }]",
      'before "reassign orders-0 to 1,3" did',
    ],
  ])("leaves the conditions untested during %s", (_, plan, reason) => {
    const result = run(`${BUSY}\nduration: 10s\n${plan}`);
    expect(decided(result).exitCode).toBe(0);
    for (const condition of ["loss", "failed-send", "isr-shrinks>9", "known-bug"]) {
      const [untested] = decided(result, condition).untested;
      expect(untested.reason).toContain(reason);
      expect(untested.remedy).toMatch(/^Remove duration \(s.yaml:\d+\)/);
    }
    expect(JSON.stringify(result.outcome)).not.toContain("s.yaml");
    expect(decideTrial({ expected: { status: "passed" } }, result).exitCode).toBe(2);
    expect(decided(replay(result), "loss").exitCode).toBe(0);
  });

  test("gives no time for a move that only the end of the load let end", () => {
    const result = run(`${BUSY}\nduration: 12s\ncapacity: { b3: { in: 30KB/s } }
admin: [{ at: 8s, reassign: orders-0, to: [1, 3] }]`);
    const [{ to, duration, endedAfterLoad, progress }] = result.actions;
    expect([to, duration, endedAfterLoad > result.phases[1].to]).toEqual([null, 4 * SECOND, true]);
    expect(progress.left / 1000).toBeCloseTo(12 * 20 - 4 * 30, -2);
    expect(decided(result, "procedure>1h").exitCode).toBe(2);
    expect(decided(result, "procedure>3s").exitCode).toBe(1);
  });

  test("leaves a lag untested that still grows after a member is lost", () => {
    const result = run(`${QUIET}\nduration: 15s\nconsumers: [{ group: g }]
faults: [{ power-off: c1, at: 10s, for: ever }]`);
    expect(decided(result, "lag>30").exitCode).toBe(2);
  });

  test("tells what healing does as such", () => {
    const { narrative } = run(`${QUIET}\nduration: 10s
faults: [{ kill: b3, at: 1s, for: 2s }, { kill: b2, at: 5s, for: 1m }]`);
    const told = narrative
      .map(({ description }) => description)
      .filter((text) => /restarts/.test(text));
    expect(told).toEqual(["b3 restarts", "healing restarts b2"]);
  });
});

describe("a copy that keeps falling behind", () => {
  const MOVE = "admin: [{ at: 20s, reassign: orders-0, to: [1, 2, 3], throttle: 30KB/s }]";
  const RESTART = "faults: [{ stop: b2, at: 1s, for: 30s }]";
  const FOLLOWER = [
    { key: "follower.replication.throttled.rate", value: "10000" },
    { key: "follower.replication.throttled.replicas", value: "*" },
  ];

  test.each([
    // The leader's throttle also counts the follower that is in sync.
    ["admin[0].throttle", MOVE, [], 40_000],
    ["follower.replication.throttled.rate", RESTART, FOLLOWER, 20_000],
    [
      "capacity.b3.in",
      "capacity: { b3: { in: 12KB/s } }\nadmin: [{ at: 9s, reassign: orders-0, to: [1, 3] }]",
      [],
      20_000,
    ],
    [
      "capacity.b3.in",
      `capacity: { b3: { in: 12KB/s } }\nadmin: [{ at: 25s, reassign: orders-0, to: [1, 3] }]
faults: [{ kill: b2, at: 1s, for: ever }]`,
      [],
      20_000,
    ],
    // Each response has one batch, and as many bytes of the next one.
    [
      "capacity.b2.in",
      `capacity: { b2: { in: 30KB/s } }\n${RESTART}`,
      [{ key: "replica.fetch.max.bytes", value: "20000" }],
      40_000,
    ],
  ])("fails, and ends once %s is raised as the result says", (key, plan, overrides, rate) => {
    const result = run(`${BUSY}\n${plan}`, overrides);
    const { limit, needed } = result.outcome.endlessCopy.bottleneck;
    expect(limit).toBe(key);
    expect(needed / rate).toBeCloseTo(1, 0.6);
    expect(decided(result).failed[0].reason).toMatch(
      /^the (move|copy) of orders-0 .*never ends at this load/,
    );
    expect(decided(replay(result), "patience").exitCode).toBe(1);
    const raised = run(`${BUSY}\n${plan}`, [
      ...overrides,
      { key, value: `${Math.ceil(1.3 * needed)}` },
    ]);
    expect(decided(raised, "loss").exitCode).toBe(0);
    expect(raised.outcome.endlessCopy).toBeUndefined();
  });

  test("names the socket buffers if a window holds it back, and ends once they are raised", () => {
    const text = `${BUSY}\nzones: { names: [a, b, c, d], latency: 200ms }\n${RESTART}`;
    const buffers = (value) =>
      ["socket.send.buffer.bytes", "replica.socket.receive.buffer.bytes"].map((key) => ({
        key,
        value,
      }));
    const larger = { key: "replica.fetch.max.bytes", value: "63000" };
    const { outcome } = run(text, [...buffers("3000"), larger]);
    expect(outcome.endlessCopy.bottleneck).toMatchObject({
      kind: "window",
      limit: "socket.send.buffer.bytes and replica.socket.receive.buffer.bytes",
    });
    expect(decided(run(text, [...buffers("30000"), larger])).exitCode).toBe(0);
  });

  test.each([
    ["the scenario expects the throttle", `${RESTART}\nexpect: { outside: [throttled] }`],
    ["a fault is in force", "faults: [{ stop: b2, at: 1s, for: 30s }, { pause: b4, at: 1s }]"],
  ])("leaves a limit on its time untested if %s", (_, plan) => {
    const result = run(`${BUSY}\n${plan}`, FOLLOWER);
    const codes = [[], ["under-replicated>1h"]].map(
      (failOn) => decided(result, ...failOn).exitCode,
    );
    expect(codes).toEqual([0, 2]);
  });

  test("is not one that only waits for a consumer to read its backlog", () => {
    const result = run(`kafka: "4.4"
cluster: { controllers: 1, config: { replica.fetch.max.bytes: 21000 } }
topics: [{ name: orders, replicas: [[1]] }, { name: archive, replicas: [[1]], size: 2MB }]
producers: [{ topics: [orders], rate: 2, padding: 10KB }]
consumers: [{ topics: [archive], count: 3, behind: 1MB, config: { max.partition.fetch.bytes: 40000 } }]
capacity: { b1: { out: 50KB/s } }
admin: [{ at: 5s, reassign: orders-0, to: [2] }]`);
    expect(decided(result).exitCode).toBe(0);
    expect(result.actions[0].duration).toBeGreaterThan(80 * SECOND);
  });

  test("is not one whose load is a list of sends", () => {
    const sends = Array.from({ length: 80 }, (_, i) => ({ at: `${i / 2}s`, to: "orders-0" }));
    const producers = JSON.stringify([{ padding: "10KB", sends }]);
    const result = run(
      `${CLUSTER}\nproducers: ${producers}\nduration: 42s\n${MOVE.replace("20s", "9s")}`,
    );
    expect(result.outcome.endlessCopy).toBeUndefined();
  });

  test("is no pass if the load ends too soon to show it", () => {
    expect(decided(run(`${BUSY}\nduration: 34s\n${MOVE}`)).untested[0].reason).toContain(
      "too soon to show",
    );
  });

  test.each([
    ["the scenario expects it", `${MOVE}\nexpect: { outside: [throttled] }`],
    ["its throttle was generated", MOVE.replace("30KB/s", "{ pick: [29KB/s, 30KB/s] }")],
    ["a fault is in force", `${MOVE}\nfaults: [{ kill: b4, at: 1s }]`],
    [
      "a later action lifts the throttle",
      MOVE.replace(
        "}]",
        "}, { at: 100s, configure-broker: brokers, unset: [leader.replication.throttled.rate, follower.replication.throttled.rate] }]",
      ),
    ],
  ])("does not fail if %s", (_, plan) => {
    const { expected } = resolve(`${BUSY}\n${plan}`);
    expect(decideTrial({ expected }, run(`${BUSY}\n${plan}`)).exitCode).toBe(0);
  });

  test("is not said to catch up while it copies nothing", () => {
    const [{ waits }] = run(`${BUSY}\n${MOVE.replace("30KB", "10KB")}`).actions;
    expect(waits[0].description).toContain("b3, which is not copying");
  });
});

describe("an action that did not happen", () => {
  test.each([
    [
      "Kafka rejects it",
      "{ at: 2s, add-partitions: orders, count: 2 }, { at: 4s, add-partitions: orders, count: 2 }",
      "was rejected: INVALID_PARTITIONS",
    ],
    [
      "Kafka's tool would refuse it",
      "{ at: 2s, reassign: orders-0, to: [1, 3] }, { at: 2s, reassign: orders-0, to: [1, 4] }",
      "would reject a plan that has orders-0 twice",
    ],
  ])("is untested if %s, unless it may fail", (_, entries, reason) => {
    const text = `${QUIET}\nduration: 10s\nadmin: [${entries}]`;
    const untested = decided(run(text)).untested.at(-1);
    expect(untested).toMatchObject({ name: "admin[1]", isOnceEnough: true });
    expect(untested.reason).toContain(reason);
    expect(decided(replay(run(text))).exitCode).toBe(0);
    expect(decided(run(text.replaceAll("{ at:", "{ mayFail: true, at:"))).exitCode).toBe(0);
  });

  test("is untested if only a retry that Kafka's tool does not make succeeds", () => {
    const result = run(`cluster: { zookeeper: 1 }
duration: 10s
topics: [{ name: orders }]
producers: [{ rate: 1 }]
faults: [{ stop: b1, at: 1s, for: 5s }]
admin: [{ at: 3s, create-topic: more, replicationFactor: 3 }]`);
    expect(decided(result).untested[0].reason).toContain("INVALID_REPLICATION_FACTOR");
  });
});
