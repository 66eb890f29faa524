/** A sample of `npm run bench -- outages`, and the outages that once had a false or unknown cause. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { damagePhrases } from "../../src/analysis/summary/format-outcome.ts";
import { causesOf } from "../../src/trial/outcome/outages/outages.ts";
import { runTrial } from "../../src/trial/trial.ts";
import { seeds, soakOnly } from "../../src/util/testing/samples.ts";
import { resolved } from "../recount/scenarios.ts";
import { gradeOutages } from "./single-fault-oracle.ts";
import { singleFaultScenario } from "./single-faults.ts";

function run(fields: string, options = {}) {
  const text = `name: outages\ndescription: A test.\ntimeouts: fast\nduration: 12s\n${fields}`;
  return runTrial({ scenario: resolved({ text, seed: "1" }), seed: "1", ...options });
}

const longestCauses = ({ outcome }) =>
  outcome.outages.flatMap(causesOf).sort((a, b) => b.to - b.from - (a.to - a.from));

const ORDERS =
  "topics: [{ name: orders, replicas: [[2, 3, 1]], config: { min.insync.replicas: 2 } }]";

test("with one fault or operation, every outage has a true cause", () => {
  const sample = seeds(
    Array.from({ length: 30 }, (_, i) => i + 348),
    300,
  ).map(String);
  const grades = sample.map((seed) => gradeOutages(singleFaultScenario(seed), seed));
  expect(grades.flatMap(({ problems }) => problems)).toEqual([]);
  const disturbed = sample.filter((_, i) => grades[i].outages > 0).map(singleFaultScenario);
  expect(disturbed.length).toBeGreaterThan(6);
  for (const part of ['"loss"', '"zookeeper":3', '"controllers"', '"transfers"', '"group"'])
    expect(disturbed.join()).toContain(part);
});

test.each([
  ["came late", "50073"],
  ["was lost", "50290"],
])("a transaction's errors lead to the earlier write that %s", (_, seed) => {
  const { problems, causes } = gradeOutages(singleFaultScenario(seed), seed);
  expect(problems).toEqual([]);
  expect(causes.map(({ error }) => error).join()).toMatch(/OUT_OF_ORDER|ABORTABLE/);
});

test.each([
  ["3.9", "zookeeper", "had lost its ZooKeeper session"],
  ["4.4", "controllers", "had been fenced"],
])(
  "on %s, a consumer's fetches lead to the leader that is cut off from %s",
  (kafka, quorum, state) => {
    const result = run(`kafka: ${kafka}\n${ORDERS}\nproducers: [{ rate: 3 }]\nconsumers: [{}]
faults: [{ partition: b2, peers: ${quorum}, at: 1s }]`);
    const [longest] = longestCauses(result);
    expect(longest.reason).toContain(
      `the consumer still fetched from the former leader b2, which ${state}`,
    );
    expect(longest.root.faults).toMatchObject([{ kind: "partition", target: "b2" }]);
  },
);

test.each(["3.9", "4.4"])("on %s, an outage is followed into the transaction log", (kafka) => {
  const [longest] = longestCauses(
    run(`kafka: ${kafka}\n${ORDERS}\ntransfers: { count: 1, rate: 2 }
cluster: { config: { transaction.state.log.min.isr: 3 } }\nfaults: [{ stop: b1, at: 3s }]`),
  );
  expect(longest.reason).toMatch(
    /^b1 was down.* 2 replicas of __transaction_state-\d+ in sync, 3 required/,
  );
});

test("the transaction that holds a reader's offsets decides both the status and the cause", () => {
  const text = readFileSync(new URL("hanging-offsets.yaml", import.meta.url), "utf8");
  const seed = "9900276";
  const result = runTrial({ scenario: resolved({ text, seed }), seed });
  expect(result.status).toBe("known-bug");
  expect(result.outcome.stuck).toMatchObject([
    { reason: expect.stringContaining("do not verify") },
  ]);
  expect(longestCauses(result)[0]).toMatchObject({
    root: null,
    reason: expect.stringMatching(/was hanging.*do not verify/),
  });
});

test.each([
  ["partition: b1, peers: b3", true],
  ["loss: b1, peers: b3, rate: 50%", true],
  ["disk-stall: b3", true],
  ["partition: b2, peers: b3", false],
  ["loss: b2, peers: b3, rate: 50%", false],
  ["disk-stall: controller", false],
])("%s delays nothing: %s", (fault, isIdle) => {
  const kafka = fault === "disk-stall: b3" ? "3.9" : "4.4";
  // No periodic checkpoint, which a stalled disk would delay, falls into the trial.
  const cluster = "cluster: { config: { replica.high.watermark.checkpoint.interval.ms: 60000 } }";
  const { faultEffects } = run(
    `kafka: ${kafka}\n${cluster}\n${ORDERS}\nproducers: [{ rate: 5 }]\nfaults: [{ ${fault}, at: 3s, for: 1s }]`,
  );
  expect(faultEffects).toMatchObject([{ index: 0, isIdle }]);
  expect(faultEffects[0].longestDelay > 0).toBe(!isIdle);
});

test.each([
  [[3, 11], []],
  [[3, 5, 11], [2]],
  [[3, 7, 11], [8]],
])("sends that fail at %j seconds show outages of %j seconds", (times, lengths) => {
  const sends = [0, ...times].map((at) => ({ at: `${at}s`, to: "orders-0" }));
  const { outcome } =
    run(`topics: [{ name: orders, replicas: [[1, 2]], config: { min.insync.replicas: 2 } }]
producers: [{ config: { enable.idempotence: false, retries: 0 }, sends: ${JSON.stringify(sends)} }]
faults: [{ stop: b2, at: 2s }]`);
  expect(outcome.outages.map(({ from, to }) => Math.round((to - from) / 1e6))).toEqual(lengths);
});

test.each(["classic", "consumer"])(
  "a %s group that keeps exceeding its poll interval is told so",
  (protocol) => {
    const config = { "max.poll.interval.ms": 2000, "group.protocol": protocol };
    const { outcome, groups, narrative } = run(`kafka: 4.4\n${ORDERS}\nproducers: [{ rate: 5 }]
consumers: [{ group: g, count: 2, processing: 1s, config: ${JSON.stringify(config)} }]`);
    // With KIP-848, this group makes no commit that could be rejected.
    if (protocol === "classic") expect(outcome.stuck[0].reason).toContain("max.poll.interval.ms");
    expect(groups[0].unread.to - groups[0].unread.from).toBeGreaterThan(5e6);
    expect(narrative.map(({ description }) => description).join()).toContain(
      "max.poll.interval.ms",
    );
  },
);

test.each([
  ["group: g, commit: before, processing: 300ms", "faults: [{ kill: c1, at: 6s, for: 1s }]", "g"],
  [
    "",
    "faults: [{ pause: c1, at: 2s, for: 5s }]\nadmin: [{ at: 6s, delete-records: orders-0, before: 25 }]",
    "c1",
  ],
])("a skip happens when the reader moves on: %s", (consumer, events, client) => {
  const { harmedRecords, phases } = run(
    `${ORDERS}\nproducers: [{ rate: 5 }]\nconsumers: [{ ${consumer} }]\n${events}`,
  );
  expect(new Set(harmedRecords.map(({ figure }) => figure))).toEqual(new Set(["skipped"]));
  const [first] = harmedRecords.map((part) => part.first).sort((a, b) => a.at - b.at);
  expect(first.client).toBe(client);
  expect(first.at).toBeGreaterThan(phases[0].to + 7e6);
});

test("records that a trial never read back are not called unreadable", () => {
  const { outcome } = run(`${ORDERS}\nproducers: [{ rate: 50 }]`, { limits: { maxEvents: 4000 } });
  expect(damagePhrases(outcome)).toEqual([expect.stringContaining("not checked")]);
});

const EXTREMES = [
  "clock-drift: TARGET, ppm: 3000000",
  "clock-drift: TARGET, ppm: 9000000",
  "slow: TARGET, by: 1500ms",
];

test.each(
  ["p1", "c1", "zk-leader"].flatMap((target) =>
    EXTREMES.map((fault) => fault.replace("TARGET", target)),
  ),
)("the outages under { %s } have a known cause", (fault) => {
  const result = run(
    `${ORDERS}\nproducers: [{ rate: 5 }]\nconsumers: [{}]\nfaults: [{ ${fault}, at: 2s, for: 8s }]`,
  );
  expect(longestCauses(result).filter(({ reason }) => reason.startsWith("cause unknown"))).toEqual(
    [],
  );
});

test.each([
  "slow-disk: zookeeper, by: 600ms, for: 12s",
  "latency: b3, peers: zookeeper, by: 300ms, for: 12s",
  "partition: zookeeper, peers: zookeeper, for: 6s",
  ...soakOnly("slow-disk: zookeeper, by: 900ms, for: 12s"),
])("{ %s } is blamed for the time that it adds to a failover", (fault) => {
  const failover = (others) =>
    run(`topics: [{ name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 10 }]\nconsumers: [{ count: 2, group: g }]\nfaults: [${others}{ kill: b1, at: 2s }]`)
      .outcome;
  const { outages, longestOutage } = failover(`{ ${fault}, at: 1s }, `);
  const added = longestOutage - failover("").longestOutage;
  const blamed = causesOf(outages.find(({ from, to }) => to - from === longestOutage))
    .filter(({ root }) => root?.faults.some(({ kind }) => kind !== "kill"))
    .reduce((sum, { from, to }) => sum + to - from, 0);
  expect(added).toBeGreaterThan(1e6);
  expect(blamed).toBeGreaterThan(added / 2);
});

test.each([
  ["3.9", "auto"],
  ["4.4", "before"],
])(
  "on %s with commit: %s, a member that follows no new leader waits for its coordinator",
  (kafka, commit) => {
    const [longest] = longestCauses(
      run(`kafka: ${kafka}\ntopics: [{ name: orders, replicas: [[1, 2], [2, 3], [3, 1]] }]\nproducers: [{ rate: 9 }]
cluster: { config: { offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1 } }
consumers: [{ group: app, commit: ${commit} }]\nfaults: [{ kill: coordinator(app), at: 4s }]`),
    );
    expect(longest.reason).toContain("waited for a coordinator");
  },
);
