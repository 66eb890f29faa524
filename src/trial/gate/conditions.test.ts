import { describe, expect, it } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { brokenBy, parseFailOn, whyInvalid } from "../failure/conditions.ts";
import { findingsOf } from "../failure/findings.ts";
import { runTrial } from "../trial.ts";
import { whyUntestable } from "./before-run.ts";
import { aspectsOf, untestedConditions } from "./conditions.ts";

function resolve(fields) {
  const base = {
    timeouts: "fast",
    duration: "8s",
    topics: [{ name: "orders" }],
    producers: [{ rate: 2 }],
  };
  return resolveScenario(parseScenarioFile(JSON.stringify({ ...base, ...fields }), "t.yaml"), "1");
}
const run = (fields) => runTrial({ scenario: resolve(fields), seed: "1" });
const reasons = (requirements) => requirements.flatMap(({ reason }) => reason ?? []).join("; ");
const broken = (text, result) => brokenBy(parseFailOn(text), result);

const KILL = { kill: "b1", at: "2s", for: "3s" };
const TWO_TOPICS = {
  topics: [{ name: "orders" }, { name: "pay" }],
  producers: [
    { rate: 2, topics: ["orders"] },
    { rate: 2, topics: ["pay"] },
  ],
};

describe("a written fault or action", () => {
  const open = { duration: undefined, converge: "20s", producers: [{ rate: 0.5 }] };

  it.each([
    [{ faults: [{ kill: "b1", at: "65s", for: "2s" }] }],
    [{ faults: [{ "rolling-restart": "brokers", at: "55s", for: "1s", by: "4s" }] }],
    [{ admin: [{ at: "62s", elect: "preferred" }] }],
  ])("extends a load without a duration, and replays: %j", (input) => {
    const scenario = resolve({ ...open, ...input });
    const { requirements, plan, fingerprint, scenario: ran } = runTrial({ scenario, seed: "1" });
    expect(requirements.map(({ state }) => state)).toEqual(["met"]);
    expect(ran.duration).not.toBe("60s");
    expect(runTrial({ scenario, seed: "1", plan }).fingerprint).toBe(fingerprint);
    const stored = { scenario: { scenario: ran, drawn: [] }, plan: { faults: plan.faults } };
    expect(runTrial({ ...stored, seed: "1" }).fingerprint).toBe(fingerprint);
  });

  it.each([
    ["500ms", "untested"],
    ["1001ms", "met"],
  ])("without an answer, if the operator is cut off at %s, is %s", (at, state) => {
    const admin = [{ at: "1s", configure: "orders", set: { "retention.ms": 600000 } }];
    const { requirements } = run({
      ...open,
      duration: "65s",
      admin,
      faults: [{ partition: "operator", at }],
    });
    expect(requirements.at(-1)).toMatchObject({ name: "admin[0]", state });
  });

  it("extends the load for a fault that healing would cut short", () => {
    const { scenario, requirements } = run({ ...open, faults: [{ ...KILL, at: "59s" }] });
    expect([scenario.duration, requirements[0].state]).toEqual(["63s", "met"]);
  });

  it.each([
    [{ faults: [{ ...KILL, at: "8s" }] }, "faults[0]"],
    [{ admin: [{ at: "9s", elect: "preferred" }] }, "admin[0]"],
  ])("is untested if it is due after the load: %j", (input, name) => {
    const [before] = whyUntestable([], resolve(input));
    expect(before.name).toBe(name);
    expect(run(input).requirements).toMatchObject([
      { name, state: "untested", isOnceEnough: true },
    ]);
    const duration = /to (\d+s)/.exec(before.remedy)[1];
    expect(run({ ...input, duration }).requirements).toMatchObject([{ state: "met" }]);
  });
});

describe("a condition on outages or latency", () => {
  const gate = ["unavailable>30s", "p99>20s"];

  it.each([
    [{ faults: [KILL] }],
    [{ faults: [{ kill: "b1", at: "2s" }], producers: [{ rate: 0.5 }] }],
    [{ producers: [{ rate: 2, count: 2 }], faults: [{ ...KILL, kill: "p2" }] }],
    [{ consumers: [{ group: "g", count: 2 }], faults: [{ ...KILL, kill: "c1" }] }],
  ])("is tested by %j", (input) => {
    expect(untestedConditions(gate, run(input))).toEqual([]);
  });

  it.each([
    [{ faults: [{ pause: "p1", at: "1s", for: "5s" }] }, "no producer of orders was alive"],
    [{ ...TWO_TOPICS, faults: [{ ...KILL, kill: "b1, p2" }] }, "no producer of pay was alive"],
    [{ producers: [{ sends: [{ at: "1s", to: "orders-0" }] }], faults: [KILL] }, "had records"],
    [{ healAfter: "5s", faults: [{ kill: "b1", at: "2s" }] }, "had records"],
    [{ ...TWO_TOPICS, faults: [{ ...KILL, kill: "p2" }] }, "no producer of pay was alive"],
    [
      {
        producers: [{ rate: 2 }, { rate: 2, start: "6s" }],
        faults: [{ partition: "p2", at: "1s", for: "3s" }],
      },
      "p2 had no records",
    ],
    [
      {
        ...TWO_TOPICS,
        producers: [TWO_TOPICS.producers[0], { topics: ["pay"], start: "6s" }],
        faults: [KILL],
      },
      "no producer of pay had",
    ],
    [
      {
        consumers: [{ group: "g", count: 2 }],
        faults: [
          { kill: "c2", at: "1s" },
          { partition: "c2", at: "3s" },
        ],
      },
      "c2 was down",
    ],
  ])("is not tested by %j", (input, reason) => {
    const untested = untestedConditions(gate, run(input));
    expect(untested).toMatchObject(gate.map(() => ({ reason: expect.stringContaining(reason) })));
    expect(untested.some(({ isOnceEnough }) => isOnceEnough)).toBe(false);
  });

  it.each([
    ["unavailable>1s", "3s"],
    ["p99>100ms", "1500ms"],
  ])("%s is not measured by sends that miss a pause of %s", (condition, length) => {
    const input = { duration: "12s", faults: [{ pause: "b1", at: "5500ms", for: length }] };
    const sends = ["1s", "5s", "11s"].map((at) => ({ at, to: "orders-0" }));
    const sparse = run({ ...input, producers: [{ sends }] });
    expect(untestedConditions(gate, sparse)).toEqual([]);
    const [{ remedy }] = untestedConditions([condition], sparse);
    const producers = [{ sends }, { rate: Number(/at least (\d+)/.exec(remedy)[1]) }];
    expect(untestedConditions([condition], run({ ...input, producers }))).toEqual([]);
  });

  it("is measured at a rate of 1, however strict it is", () => {
    const result = run({ producers: [{ rate: 1 }], faults: [KILL] });
    expect(untestedConditions(["unavailable", "p99>50ms"], result)).toEqual([]);
  });

  it.each([
    [{ faults: [{ pause: "b1", at: "7800ms", for: "5s" }] }, "200ms into { pause"],
    [{ faults: [{ kill: "b1, b2, b3", at: "3s", for: "9s" }] }, "5.0s into { kill"],
    [{ healAfter: "9s", faults: [{ ...KILL, at: "10s" }] }, "ended before { kill"],
    [{ healAfter: "9s", faults: [{ kill: "b2", at: "10s" }] }, "had records"],
  ])("has a remedy that works if the load ends too soon: %j", (input, reason) => {
    const [lack] = untestedConditions(gate, run(input));
    expect(lack.reason).toContain(reason);
    const duration = /^Remove duration/.test(lack.remedy)
      ? undefined
      : /duration to (\d+s)/.exec(lack.remedy)[1];
    const healAfter = /remove healAfter/i.test(lack.remedy) ? undefined : input.healAfter;
    expect(untestedConditions(gate, run({ ...input, duration, healAfter }))).toEqual([]);
  });

  it.each([{ pause: "b1, b2, b3" }, { partition: "p1" }])(
    "is untested if %j holds up more than a socket takes",
    (fault) => {
      const conditions = ["p99>20s", "failed-send"];
      const faults = [{ ...fault, at: "2s", for: "3s" }];
      const lacks = (padding, acks) =>
        untestedConditions(
          conditions,
          run({ faults, producers: [{ rate: 10, padding, config: { acks } }] }),
        );
      expect(lacks("80KB", 0)).toMatchObject(
        conditions.map(() => ({ remedy: "Set acks to 1 for p1" })),
      );
      expect([...lacks("1KB", 0), ...lacks("80KB", 1)]).toEqual([]);
    },
  );
});

it.each([
  ["skip", {}, "no consumer"],
  ["pay:lag>5", { ...TWO_TOPICS, consumers: [{ topics: ["orders"] }] }, "no consumer for pay"],
  ["ordrs:loss", {}, "no topic ordrs"],
  ["g:loss", { consumers: [{ group: "g" }] }, "g is a group"],
])("%s is untestable before the run", (condition, input, reason) => {
  expect(reasons(whyUntestable([condition], resolve(input)))).toContain(reason);
});

it("limits a condition to a topic, and holds a limit on latency for each", () => {
  const result = run({
    cluster: { brokers: 4 },
    topics: [
      { name: "orders", replicas: [[1, 2]] },
      { name: "pay", replicas: [[3, 4]], config: { "min.insync.replicas": 2 } },
    ],
    producers: [
      { rate: 30, topics: ["orders"] },
      { rate: 1, topics: ["pay"] },
    ],
    faults: [{ stop: "b4", at: "1s", for: "6s" }],
  });
  for (const condition of ["p50>500ms", "unavailable>2s", "under-min-isr"]) {
    expect(broken(condition, result), condition).toContain(
      condition === "under-min-isr" ? "ISR" : "pay",
    );
    expect(broken(`pay:${condition}`, result), condition).toContain("in pay");
    expect(broken(`orders:${condition}`, result), condition).toBeNull();
  }
  expect(findingsOf(result, { failOn: ["pay:unavailable"] })[0].topic).toBe("pay");
  expect(untestedConditions(["orders:skip"], result)).toMatchObject([{ isOnceEnough: true }]);
  expect(parseFailOn("pay:no-quorum")).toBeNull();
  expect(whyInvalid("pay:no-quorum")).toContain("whole cluster");
  expect(aspectsOf(["pay:p99>1s,unavailable", "offline"])).toEqual(["latency", "outage", "health"]);
});

it("measures a send with acks=0 until its bytes have left", () => {
  const producers = [{ rate: 5, padding: "10KB", config: { acks: 0 } }];
  const limited = (out) => run({ duration: "4s", producers, capacity: { p1: { out } } });
  expect(broken("p99>1s", limited("20KB/s"))).not.toBeNull();
  expect(broken("p99>1s", limited("1MB/s"))).toBeNull();
});

describe("a fault that the end of the load heals", () => {
  const topics = [{ name: "orders", config: { "min.insync.replicas": 2 } }];

  it.each([
    ["unavailable>5s", { partition: "leader(orders-0)", peers: "zookeeper", at: "4s" }, "default"],
    ["under-min-isr>20s", { kill: "followers(orders-0)", at: "1s" }],
    ["no-quorum>20s", { kill: "zookeeper", at: "5s" }],
  ])("leaves %s untested", (condition, fault, timeouts = "fast") => {
    const untested = untestedConditions([condition], run({ topics, timeouts, faults: [fault] }));
    expect(reasons(untested)).toContain("before its harm was over");
  });

  it("tests a limit on a state that has ended by itself", () => {
    const result = run({ topics, faults: [{ kill: "leader(orders-0)", at: "1s" }] });
    expect(untestedConditions(["offline>20s", "under-min-isr>20s"], result)).toEqual([]);
  });
});

it.each([
  [{ transfers: { count: 1, rate: 2, topic: "pay" } }],
  [{ streams: { from: "orders", to: "pay" } }],
])("a limit on latency is untested for the topic that only %j writes to", (writer) => {
  const result = run({
    topics: TWO_TOPICS.topics,
    producers: [TWO_TOPICS.producers[0]],
    ...writer,
  });
  expect(reasons(untestedConditions(["p99>5s"], result))).toContain("none of them writes to pay");
  expect(untestedConditions(["orders:p99>5s"], result)).toEqual([]);
});

describe("a member of a group", () => {
  it.each(["auto", "async"])("has an outage while it cannot commit (%s)", (commit) => {
    const result = run({
      duration: "30s",
      cluster: { brokers: 4, config: { "offsets.topic.num.partitions": 1 } },
      topics: [
        { name: "orders", replicas: [[1]] },
        { name: "__consumer_offsets", replicas: [[3, 4]], config: { "min.insync.replicas": 2 } },
      ],
      consumers: [{ group: "g", commit }],
      faults: [{ stop: "b4", at: "8s", for: "18s" }],
    });
    expect(result.outcome.memberOutages[0]).toMatchObject({ of: "commits", client: "c1" });
    expect(broken("g:unavailable>10s", result)).not.toBeNull();
    expect(broken("g:unavailable>30s", result)).toBeNull();
  });

  it("has an outage while it cannot join", () => {
    const faults = [{ partition: "c2", peers: "brokers", at: "0s", for: "15s" }];
    const result = run({ duration: "20s", consumers: [{ group: "g", count: 2 }], faults });
    expect(broken("unavailable>10s", result)).toContain("c2 could not join g");
  });

  it.each(["classic", "consumer"])("has none if it is idle (%s)", (protocol) => {
    const consumers = [{ group: "g", count: 3, config: { "group.protocol": protocol } }];
    const { outcome } = run({ kafka: "4.4", duration: "20s", consumers });
    expect(outcome.memberOutages).toBeUndefined();
  });
});

it.each([
  [{ kill: "b2", at: "1s" }, /giving it a "for"/],
  [{ kill: "b2", at: "1s", for: "10s" }, /Remove duration/],
])("resync asks for a longer load only if that ends the fault: %j", (fault, remedy) => {
  const result = run({ duration: "3s", faults: [fault] });
  expect(untestedConditions(["resync>1m"], result)).toMatchObject([
    { remedy: expect.stringMatching(remedy) },
  ]);
});

describe("each topic that had sends", () => {
  const rejected = { name: "pay", config: { "max.message.bytes": 1000 } };
  const producers = [TWO_TOPICS.producers[0], { rate: 2, topics: ["pay"], padding: "2KB" }];

  it.each([
    ["another topic", { topics: [{ name: "orders" }, rejected], producers }],
    ["its existing data", { topics: [{ ...rejected, size: "1MB" }], producers: [producers[1]] }],
    [
      "ZooKeeper's writes",
      { topics: [rejected], producers: [producers[1]], zookeeperClients: { count: 1 } },
    ],
  ])("needs an acknowledgment, in spite of %s", (_, input) => {
    const conditions = ["loss", "duplicate", "reorder", "pay:loss"];
    expect(untestedConditions(conditions, run(input))).toMatchObject(
      conditions.map(() => ({ reason: expect.stringContaining("no record was acknowledged") })),
    );
  });

  it("matters to a condition on readers only if it has one", () => {
    const lacks = (topics) =>
      untestedConditions(
        ["skip", "lag>5"],
        run({ topics: [{ name: "orders" }, rejected], producers, consumers: [{ topics }] }),
      );
    expect(lacks(["orders"])).toEqual([]);
    expect(reasons(lacks(["orders", "pay"]))).toMatch(/(acknowledged in pay.*){2}/);
  });

  it("leaves a topic without sends out of it", () => {
    const topics = [{ name: "orders" }, { name: "idle" }, { name: "archive", size: "1MB" }];
    const input = { topics, producers: [producers[0]] };
    const conditions = ["loss", "duplicate", "archive:loss", "unavailable"];
    expect(whyUntestable(conditions, resolve(input))).toEqual([]);
    expect(untestedConditions(conditions, run(input))).toEqual([]);
  });

  it("needs a producer that gets responses, for a limit on outages", () => {
    const blind = { rate: 2, topics: ["pay"], config: { acks: 0 } };
    const lacks = (condition, ...more) =>
      untestedConditions(
        [condition],
        run({ ...TWO_TOPICS, producers: [producers[0], blind, ...more], faults: [KILL] }),
      );
    expect(reasons(lacks("unavailable>30s"))).toContain("every producer of pay has acks=0");
    expect(lacks("orders:unavailable>30s")).toEqual([]);
    expect(lacks("unavailable>30s", { topics: ["pay"] })).toEqual([]);
    expect(reasons(lacks("unavailable>30s", { topics: ["pay"], start: "6s" }))).toContain(
      "no producer of pay had records",
    );
  });
});

describe("a condition that needs a working client", () => {
  const gate = ["unavailable>30s", "p99>20s", "failed-send", "lag>1000"];

  it.each([
    [{ admin: [{ at: "1s", configure: "orders", set: { "min.insync.replicas": 2 } }] }],
    [{ admin: [{ at: "2s", reassign: "orders-0", to: [3] }] }],
    [{ faults: [KILL] }],
  ])("needs it during %j", (input) => {
    const lacks = (start) =>
      untestedConditions(gate, run({ ...input, producers: [{ rate: 2, start }], consumers: [{}] }));
    expect(lacks("0s")).toEqual([]);
    expect(lacks("6s")).toMatchObject(
      gate.map(() => ({ reason: expect.stringContaining("had records to send") })),
    );
  });

  it("has no failed send or lag at risk while only its producer is down", () => {
    const result = run({ consumers: [{}], faults: [{ ...KILL, kill: "p1" }] });
    expect(untestedConditions(["failed-send", "lag>1000"], result)).toEqual([]);
  });
});

it.each(["Generated by a property-based test.", "A replay."])(
  "the description %j changes no requirement",
  (description) => {
    const input = { description, faults: [{ ...KILL, at: "60s" }] };
    expect(whyUntestable([], resolve(input))).toMatchObject([{ name: "faults[0]" }]);
  },
);
