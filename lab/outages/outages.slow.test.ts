/** The spans of outages are true, and a second failure or harm never hides the first from a condition. */
import { expect, test } from "vitest";
import { formatAvailability } from "../../src/analysis/summary/format-outcome.ts";
import { SECOND } from "../../src/sim/index.ts";
import { unmetDemands } from "../../src/trial/failure/requirements.ts";
import { formatShrink } from "../../src/trial/story/partition-sentences.ts";
import { runTrial } from "../../src/trial/trial.ts";
import { seeds, subset } from "../../src/util/testing/samples.ts";
import { screenOf } from "../causes/screen-oracle.ts";
import { resolved } from "../recount/scenarios.ts";
import { opaqueSpans, overlookedObstacles, spanProblems } from "./confirm.ts";
import { healthProblems } from "./plain-health.ts";
import { outageScenario } from "./scenarios.ts";

const optionsOf = (text, seed = "1") => ({
  scenario: resolved({ text, seed }),
  seed,
  invariants: false,
});
const meets = (result, condition) => unmetDemands({ failOn: [condition] }, result).length > 0;

/** `#` starts the name of a voter. Each fault starts a second after the one before it. */
function run(
  kafka,
  faults,
  {
    acks = "all",
    producer = `{ rate: 2, config: { acks: ${acks} } }`,
    more = "",
    replicas = "[1, 2, 3]",
  } = {},
) {
  const timed = faults.map((fault, i) => `{ ${fault}, at: ${2 + i}s, for: 12s }`).join(", ");
  return runTrial(
    optionsOf(`name: gates
description: Several failures.
kafka: ${kafka}
timeouts: fast
duration: 18s
cluster: { config: { log.dirs: "d1,d2" } }
topics: [{ name: orders, replicas: [${replicas}], config: { min.insync.replicas: 2 } }]
producers: [${producer}]
consumers: [{}]
faults: [${timed.replaceAll("#", kafka < 4 ? "zk" : "ctl")}]
${more}`),
  );
}

test("each span, and each figure of health, agrees with the plain facts", () => {
  const times = new Map();
  for (const seed of seeds(25, 300)) {
    const text = outageScenario(String(seed));
    const options = optionsOf(text, String(seed));
    const result = runTrial(options);
    const { outages } = result.outcome;
    expect(spanProblems(options, outages), text).toEqual([]);
    expect(overlookedObstacles(options, outages), text).toEqual([]);
    expect(opaqueSpans(outages), text).toEqual([]);
    expect(healthProblems(options, result), text).toEqual([]);
    // A backoff that goes on and on is only a symptom.
    const backoffs = outages
      .flatMap(({ spans }) => spans)
      .filter(({ state }) => state === "client-backoff");
    expect(
      backoffs.filter(({ from, to }) => to - from > 5 * SECOND),
      text,
    ).toEqual([]);
    for (const { state, from, to } of outages.flatMap(({ spans }) => spans))
      for (const key of [state, "all"]) times.set(key, (times.get(key) ?? 0) + to - from);
  }
  expect(times.size).toBeGreaterThan(10);
  expect(times.get("unknown") / times.get("all")).toBeLessThan(0.02);
}, 600_000);

test.each([3.9, 4.4])(
  "on Kafka %s, a lost quorum is named if it keeps a failed leader in place",
  (kafka) => {
    for (const failure of [
      "kill: b1",
      "pause: b1",
      "partition: b1",
      "clog: b1",
      'partition: "b1, #3"',
      "io-error: b1, directory: d1",
    ]) {
      const { outages } = run(kafka, ['kill: "#1, #2"', failure]).outcome;
      const [longest] = outages
        .flatMap(({ spans }) => spans)
        .sort((a, b) => b.to - b.from - (a.to - a.from));
      expect(longest.state, failure).toBe("no-quorum");
    }
  },
);

test.each(
  [3.9, 4.4].flatMap((kafka) => [
    ...["b1", "b2", "b3"].map((broker) => [kafka, [`partition: ${broker}, peers: brokers`]]),
    ...["b2", "b3", "brokers", "clients"].map((peer) => [
      kafka,
      ['kill: "#1, #2"', `partition: b1, peers: "#3, ${peer}"`],
    ]),
  ]),
)("on Kafka %s, the plain facts bear out the result of the partial cut %j", (kafka, faults) => {
  const result = run(kafka, faults);
  const options = {
    scenario: { scenario: result.scenario, drawn: [] },
    seed: "1",
    invariants: false,
  };
  expect(overlookedObstacles(options, result.outcome.outages)).toEqual([]);
  expect(healthProblems(options, result)).toEqual([]);
});

test.each([
  ["4.4", "power-off"],
  ["4.0", "pause"],
  ["3.9", "partition"],
])(
  "on Kafka %s, a batch that a leader holds after a %s explains the later ones' wait",
  (kafka, kind) => {
    const text = JSON.stringify({
      kafka,
      duration: "45s",
      topics: [
        { name: "orders", replicas: [[1, 2, 3]] },
        { name: "other", replicas: [[2, 3, 1]] },
      ],
      producers: [{ rate: 2 }],
      // The second fault makes the producer refresh its metadata while b1 still holds a request.
      faults: [
        { [kind]: "b1", at: "2s" },
        { stop: "b2", at: "4s", for: "1s" },
      ],
    });
    const options = optionsOf(text);
    const { outages } = runTrial(options).outcome;
    const unknown = outages
      .flatMap(({ spans }) => spans)
      .filter(({ state, partition }) => state === "unknown" && partition === "orders-0");
    expect(unknown.filter(({ from, to }) => to - from > SECOND)).toEqual([]);
    expect(spanProblems(options, outages)).toEqual([]);
  },
);

test.each([3, 5])(
  "of %i ZooKeeper servers, a deposed leader takes no followers back",
  (zookeeper) => {
    for (let at = 1000; at < 3000; at += 250) {
      const text = JSON.stringify({
        duration: "20s",
        cluster: { zookeeper },
        topics: [{ name: "orders" }],
        producers: [{ rate: 1 }],
        faults: [{ partition: "zk-leader", at: `${at}ms`, for: "7s" }],
      });
      const options = optionsOf(text);
      const result = runTrial(options);
      expect(result.outcome.absentVoters.length, text).toBeLessThanOrEqual(1);
      expect(healthProblems(options, result), text).toEqual([]);
    }
  },
);

test("a shrink that removes several replicas at once tells the return of each", () => {
  const isrs = [[1, 2, 3], [1, 3], [1], [1, 2], [1, 2, 3]];
  const states = [0, 5, 5, 7, 8].map((at, i) => ({
    at: at * SECOND,
    isr: isrs[i],
    replicas: isrs[0],
  }));
  const watch = { statesOf: () => states, machineAt: () => "down" };
  const recorded = { watch, facts: { patience: { grace: SECOND } }, faults: [] };
  expect(formatShrink("orders-0", 2, recorded)).toBe(
    "shrinks to b1 (b2 back at 7.000s; b3 back at 8.000s)",
  );
});

test("the witness notices a state that is stretched beyond its end", () => {
  const { scenario, outcome } = run(3.9, ["kill: b1", "kill: b2"]);
  const [outage] = outcome.outages;
  const spans = [{ ...outage.spans[0], to: outage.to }];
  const options = { scenario: { scenario, drawn: [] }, seed: "1", invariants: false };
  expect(spanProblems(options, [{ ...outage, spans }]).join()).toMatch(/false at .* b1 is down/);
});

const RELEASES = [3.9, 4.4];
const BLINDING = ['kill: "#1, #2"', 'pause: "#2, #3"', 'partition: "#1, #2, #3", peers: brokers'];
const FAILURES = [
  ["kill: b2", "under-replicated>8s"],
  ["partition: b3, peers: brokers", "under-replicated>8s"],
  ['pause: "b2, b3"', "under-min-isr>8s"],
  ["power-off: brokers", "under-min-isr>8s"],
  ["kill: b1", "offline>8s"],
  ["partition: b1", "offline>8s"],
  ['partition: "b1, #3"', "offline>8s"],
  ['partition: "b1, b2"', "under-min-isr>8s"],
  ["io-error: b1, directory: d1", "offline>8s"],
  [["partition: b2", "partition: b3, peers: brokers"], "under-min-isr>8s"],
];

test.each(
  subset(
    RELEASES.flatMap((kafka) => BLINDING.map((fault) => [kafka, fault])),
    (_, i) => i % 2 === 0,
  ),
)("on Kafka %s, %s hides no other failure", (kafka, blinding) => {
  const missed = FAILURES.filter(
    ([failure, condition]) => !meets(run(kafka, [blinding, failure].flat()), condition),
  );
  expect(missed).toEqual([]);
});

test.each(RELEASES)(
  "on Kafka %s, an ordinary failover counts as it does in Kafka's metrics",
  (kafka) => {
    // The controller's broker leads a partition too.
    const replicas = "[1, 2, 3], [2, 3, 1], [3, 1, 2]";
    for (const kind of ["kill", "pause", "stop", "partition", "power-off"])
      for (const target of ["b1", "b2", "controller"])
        expect(
          run(kafka, [`${kind}: ${target}`], { replicas }).outcome.actualHealth,
          `${kind} ${target}`,
        ).toBeUndefined();
  },
);

test.each(RELEASES.flatMap((kafka) => [0, 1].map((acks) => [kafka, acks])))(
  "on Kafka %s with acks=%i, records that are lost later wait for their reader",
  (kafka, acks) => {
    const result = run(kafka, ["partition: b1, peers: servers"], { acks });
    const polls = result.history.filter(
      ({ type, value }) => type === "ok" && value.some(({ records }) => records?.length),
    );
    const gap = Math.max(...polls.slice(1).map(({ time }, i) => time - polls[i].time));
    expect(result.outcome.lost).toBeGreaterThan(5);
    expect(gap - result.outcome.longestOutage).toSatisfy((rest) => rest >= 0 && rest < 2 * SECOND);
  },
);

test.each([
  "kill: brokers",
  "pause: brokers",
  "disk-hang: b1",
  "partition: clients, peers: brokers",
])("a reader that has caught up cannot read under %s", (fault) => {
  for (const acks of ["all", 0])
    expect(formatAvailability(run(4.4, [fault], { acks }).outcome)).toMatch(/reads [23]\d[.%]/);
});

test.each([
  [3.9, "kill: zk1", /^ zk1 out of the quorum for 12.\ds$/],
  [4.4, "disk-stall: ctl2", /ctl2 out of the quorum for 1\d/],
  [3.9, 'pause: "zk1, zk3"', /; zk1, zk3 out of the quorum/],
  [3.9, "pause: zk1", /zk1 out of the quorum for 1\d.\ds$/],
  [4.4, "partition: ctl2", /ctl2 out of the quorum for 1\d.\ds$/],
  [3.9, "latency: zk1, peers: zookeeper, by: 3s", /zk1 out of the quorum for .* \(.*syncLimit/],
])("on Kafka %s, Health names the voter under %s", (kafka, fault, words) => {
  expect(screenOf(run(kafka, [fault])).rows.get("Health")).toMatch(words);
});

test.each(["partition: b1", "power-off: b1", "kill: b1"])(
  "under %s, a record that no broker took waits for no reader",
  (fault) => {
    const { lost, outages } = run(4.4, [fault], { acks: 0 }).outcome;
    expect(
      outages.filter(({ of, from, to }) => of === "reads" && to - from > 5 * SECOND),
      `${lost} lost`,
    ).toEqual([]);
  },
);

test.each(["kill: brokers", "pause: brokers"])(
  "a rare and impatient producer cannot write under %s",
  (fault) => {
    const producer =
      "{ rate: 0.15, config: { request.timeout.ms: 300, delivery.timeout.ms: 500, max.block.ms: 400 } }";
    const result = run(4.4, [fault], { producer });
    expect(formatAvailability(result.outcome)).toMatch(/writes [23]\d[.%]/);
    expect(screenOf(result).rows.get("Failed sends")).toMatch(/leader/);
  },
);

test("clients that a fenced leader goes on serving count as available", () => {
  const { health, actuallyAvailable } = run(4.4, [
    "partition: controllers, peers: brokers",
  ]).outcome;
  expect(health.offline).toBeGreaterThan(8 * SECOND);
  expect(Math.min(actuallyAvailable.writes, actuallyAvailable.reads)).toBeGreaterThan(0.8);
});

test("the story of many faults keeps those behind the outage, and counts the others", () => {
  const faults = Array.from({ length: 14 }, (_, i) => `latency: b1, by: ${i + 1}ms`);
  const story = screenOf(run(3.9, faults, { more: "nemesis: {}" })).rows.get("Story");
  expect(story).toMatch(/ kill .*events not shown, including \d\d faults/);
  expect(story).not.toContain("latency b1");
});
