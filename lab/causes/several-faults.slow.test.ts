/** With two or three harmful faults, each cause stands next to its amount, and no kind of harm is left out. */

import { expect, test } from "vitest";
import { isWaived, lossesOf } from "../../src/trial/judge/losses.ts";
import { causesOf } from "../../src/trial/outcome/outages/outages.ts";
import { withFresh } from "../../src/util/testing/samples.ts";
import { compareHealth } from "../recount/health.ts";
import { resolved } from "../recount/scenarios.ts";
import { prolongingFaults, runCase, screenOf, screenProblems } from "./screen-oracle.ts";
import { sampleSeveralFaults, textOf } from "./several-faults.ts";

const TRIALS = withFresh(sampleSeveralFaults(30, 1), (seed) => sampleSeveralFaults(200, seed));

test("screens agree with their outcomes, and health with a recount", () => {
  const figures = new Set();
  let prolonging = 0;
  for (const trial of TRIALS) {
    const text = textOf(trial);
    const { seed } = trial;
    const { result, differences } = compareHealth({ scenario: resolved({ text, seed }), seed });
    expect([...differences, ...screenProblems(result)], text).toEqual([]);
    const faults = prolongingFaults(trial, result);
    expect(
      faults.filter(({ isNamed }) => !isNamed),
      text,
    ).toEqual([]);
    prolonging += faults.length;
    for (const { figure } of result.harmedRecords) figures.add(figure);
  }
  expect([...figures]).toEqual(
    expect.arrayContaining(["lost", "duplicated", "skipped", "reprocessed"]),
  );
  expect(prolonging).toBeGreaterThan(5);
}, 600_000);

const TWO_CAUSES = {
  seed: "1",
  base: `name: two-causes
description: A loss with two causes.
kafka: 4.4
timeouts: fast
duration: 10s
cluster: { brokers: 3, controllers: 1 }
topics: [{ name: orders, config: { min.insync.replicas: 1, unclean.leader.election.enable: true } }]
producers: [{ rate: 5, config: { acks: 1, enable.idempotence: false } }]
consumers: [{}]
`,
  faults: [
    { kind: "wipe-disk", rest: "followers(orders-0)", at: 2622, lasts: 2000 },
    { kind: "power-off", rest: "leader(orders-0), unsynced: lost", at: 3301, lasts: 3000 },
  ],
};

test.each([[[]], [["loss"]], [["reorder"]]])(
  "under --fail-on %j, a loss shows both causes",
  (failOn) => {
    expect(screenOf(runCase(TWO_CAUSES), failOn).rows.get("Lost")).toMatch(
      /^ 13 in orders-0 .*\(unclean-election\) 4 in orders-0 .*\(acks-1\)/,
    );
  },
);

test("the oracle notices a cause that is next to another amount", () => {
  const result = runCase(TWO_CAUSES);
  const [first, second, ...others] = result.harmedRecords;
  const harmedRecords = [
    { ...first, cause: second.cause },
    { ...second, cause: first.cause },
    ...others,
  ];
  expect(screenProblems(result)).toEqual([]);
  expect(screenProblems(result, { ...result, harmedRecords })[0]).toMatch(/^Lost lacks/);
});

const ORDERS = `name: needed
description: Each fault is needed for the outage.
timeouts: fast
duration: 16s
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 5 }]
`;

test.each([
  ["3.9", "partition: zk1, peers: zookeeper", "partition: zk2, peers: zookeeper", "kill: b1"],
  ["4.4", "partition: ctl3, peers: controllers", "partition: ctl2, peers: controllers", "kill: b1"],
  ["3.9", "partition: b2, peers: zookeeper", "partition: b3, peers: zookeeper", "kill: b1"],
  ["3.9", "partition: zookeeper, peers: brokers", "kill: b2"],
  ["4.4", "partition: controllers, peers: brokers", "kill: b3"],
  ["3.9", "pause: b1", "pause: b2"],
])("on Kafka %s, an outage names each of %s and %s", (kafka, ...written) => {
  const faults = written.map((text, i) => {
    const [kind, ...rest] = text.split(": ");
    return { kind, rest: rest.join(": "), at: 2000 + 500 * i, lasts: 8000 };
  });
  const result = runCase({ seed: "1", base: `${ORDERS}kafka: ${kafka}\n`, faults });
  const blamed = result.outcome.outages.flatMap((outage) =>
    causesOf(outage).flatMap(({ root }) => root?.faults ?? []),
  );
  for (const { at } of faults)
    expect(blamed.map((fault) => fault.at)).toContain(result.phases[0].to + at * 1000);
});

test.each([
  ["power-off", "brokers, unsynced: lost"],
  ["wipe-disk", "brokers"],
])(
  "what %s destroys on every replica is not blamed on the unclean election that follows",
  (kind, rest) => {
    const base = `${ORDERS.replace("min.insync.replicas: 2", "unclean.leader.election.enable: true")}kafka: 4.4\n`;
    const losses = lossesOf(
      runCase({ seed: "1", base, faults: [{ kind, rest, at: 5000, lasts: 2000 }] }),
    );
    expect(losses.length).toBeGreaterThan(0);
    expect(losses.map(({ cause }) => cause)).not.toContain("unclean-election");
  },
);

test.each([
  ["partition", "b1, peers: clients"],
  ["clog", "p1"],
])("an outage names a second %s that takes over from the first", (kind, rest) => {
  const faults = [2000, 4000].map((at) => ({ kind, rest, at, lasts: 2200 }));
  const result = runCase({ seed: "1", base: ORDERS, faults });
  const named = causesOf(result.outcome.outages[0]).flatMap(({ root }) => root?.faults ?? []);
  expect(new Set(named.map(({ index }) => index))).toEqual(new Set([0, 1]));
});

test("a skip is divided between retention and the reset that passed over the rest", () => {
  const skipped = (reset) => {
    const base = `name: overtaken
description: Retention overtakes a paused group.
timeouts: fast
duration: 20s
cluster:
  config:
    { log.retention.ms: 3000, log.retention.check.interval.ms: 500, log.initial.task.delay.ms: 500, log.segment.bytes: 1000 }
topics: [{ name: orders }]
producers: [{ rate: 20, start: 3s }]
consumers: [{ group: app, commit: after, config: { auto.offset.reset: ${reset} } }]
`;
    const faults = [{ kind: "pause", rest: "c1", at: 6000, lasts: 10_000 }];
    return lossesOf(runCase({ seed: "1", base, faults }), "skipped").filter(isWaived);
  };
  const [deleted] = skipped("earliest");
  expect(skipped("latest")).toMatchObject([deleted, { cause: "skipped-by-reset" }]);
});

test.each([
  ['kill: "c1, c2"', "{}", "stopped"],
  ['pause: "c1, c2"', "{}", "was removed (session expired)"],
  ["latency: b3, by: 1ms", "{ max.poll.interval.ms: 1000 }", "exceeded max.poll.interval.ms"],
])("after %s with %s, reprocessed records are those whose reader %s", (fault, config, how) => {
  const base = `${ORDERS}consumers: [{ group: app, count: 2, commit: auto, processing: 400ms, config: ${config} }]\n`;
  const [kind, ...rest] = fault.split(": ");
  const faults = [{ kind, rest: rest.join(": "), at: 7300, lasts: 6000 }];
  const row = screenOf(runCase({ seed: "1", base, faults })).rows.get("Reprocessed");
  expect(row).toContain(`before their reader ${how}`);
  expect(row).not.toContain("joined");
});
