/** What engineers ask of their Kafka, and the answer on the first lines. */
import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import type { TrialResult } from "../result.ts";
import { groupedOutages, outageWords } from "../summary/format-outcome.ts";
import { runTrial } from "../trial.ts";
import { headlineOf } from "./headline.ts";
import { brokenBy } from "./requirements.ts";

/** `first`: what stands on the first line; `answer` goes on with the outages. */
function ask(text: string): {
  readonly result: TrialResult;
  readonly first: string;
  readonly answer: string;
} {
  const file = parseScenarioFile(
    `name: case\ndescription: A case.\ntimeouts: fast\n${text}`,
    "case",
  );
  const result = runTrial({ scenario: resolveScenario(file, "1"), seed: "1" });
  const { text: first, more } = headlineOf(result);
  const outages = groupedOutages(result.outcome).map(outageWords);
  return { result, first, answer: [`${first}: ${more}`, ...outages].join("\n") };
}

test("two copies, both wanted, one broker away: which partitions refuse, and since when", () => {
  const { answer, first } = ask(`duration: 12s
cluster: { zookeeper: 1 }
topics:
  - name: orders
    replicas: [[1, 2], [2, 3], [3, 1]]
    config: { min.insync.replicas: 2 }
producers: [{ rate: 20, keys: 30 }]
faults: [{ kill: b1, at: 1s, for: 10s }]`);
  expect(first).toMatch(
    /^Nothing lost, but .*no writes for \d.* \(NOT_ENOUGH_REPLICAS: ISR 1 of 2/,
  );
  expect(answer).toMatch(/p1 could not write orders-0 .*NOT_ENOUGH_REPLICAS: ISR 1 of 2/);
  expect(answer).toMatch(/p1 could not write orders-2 .*NOT_ENOUGH_REPLICAS: ISR 1 of 2/);
  expect(answer).not.toContain("orders-1");
});

test("an older cluster wants more in sync than there are replicas: no write is accepted", () => {
  const { answer, result } = ask(`duration: 5s
cluster: { zookeeper: 1, config: { min.insync.replicas: 2, feature.effectiveMinIsrCapped: false } }
topics: [{ name: audit, replicationFactor: 1 }]
producers: [{ rate: 10 }]`);
  expect(result.verdict).toBe("unknown");
  expect(answer).toMatch(/^Nothing was written: no record was acknowledged/);
  expect(answer).toContain(
    "NOT_ENOUGH_REPLICAS: min.insync.replicas 2 exceeds the 1 replica of audit",
  );
});

test("more wanted in sync than there are replicas, today: all of them do", () => {
  const { answer } = ask(`duration: 3s
cluster: { zookeeper: 1, config: { min.insync.replicas: 4 } }
topics: [{ name: audit }]
producers: [{ rate: 10 }]`);
  expect(answer).toBe("Nothing lost: 30 acknowledged records, each there once and in order");
});

test("a leader that no longer hears of its deposition: the reason names who was elected", () => {
  const { answer, result } = ask(`duration: 12s
cluster: { zookeeper: 1 }
topics: [{ name: events, replicas: [[2, 3, 1]] }]
producers: [{ rate: 10, config: { acks: 1 } }]
faults: [{ partition: "b1, b2", peers: zookeeper, at: 2s, for: 6s }]`);
  expect(answer).toMatch(/^\d+ acknowledged records lost: Kafka allows it here \(C-4\)/);
  expect(result.outside[0]?.because).toContain("broker 3 was elected without it");
});

test("the only member of a group is back after a second: its partition waits for its old session", () => {
  const { answer, first, result } = ask(`duration: 25s
topics: [{ name: orders }]
producers: [{ rate: 10 }]
consumers: [{ group: billing, config: { session.timeout.ms: 10000 } }]
faults: [{ kill: c1, at: 8s, for: 1s }]`);
  expect(first).toMatch(
    /^Nothing lost, but no reads for \d.* \(c1, .* its session had to expire: session\./,
  );
  expect(answer).toMatch(/billing read nothing of orders-0 .*c1, .* had died, and its session had/);
  expect(brokenBy({ of: "unavailable", longerThan: 5e6 }, result.outcome)).toMatch(
    /^clients could/,
  );
  expect(result.outcome.available.reads).toBeLessThan(0.8);
  const { lag } = result.outcome;
  expect(lag).toMatchObject({ partition: "orders-0", client: "billing" });
  expect(lag?.records).toBeGreaterThan(70);
});

test("half of a stream application dies: its partitions have no reader until its session expires", () => {
  const { answer, first } = ask(`duration: 15s
topics: [{ name: in, partitions: 2 }, { name: out }]
producers: [{ rate: 20, topics: [in] }]
streams: { count: 2, from: in, to: out }
faults: [{ kill: s1, at: 6s, for: 8s }]`);
  expect(first).toMatch(/^Nothing lost, but no reads for \d.* \(s1, which had it, had died/);
  expect(answer).toMatch(/streams read nothing of in-\d for .*s1, which had it, had died/);
});

test.each(["kill", "power-off"])("%s: all spares who reads everything at the end", (fault) => {
  const { answer, result } = ask(`duration: 10s
mode: kraft
topics: [{ name: orders }]
producers: [{ rate: 20 }]
faults: [{ ${fault}: all, at: 3s, for: 2s }]`);
  const struck = JSON.stringify(result.plan.faults);
  expect(struck).toContain('"b1"');
  expect(struck).not.toMatch(/"(admin|final)"/);
  expect(result.outcome.unreadable).toBe(0);
  expect(answer).not.toContain("not readable");
});

test("work on one poll takes too long: who was out, by which setting, and that commits were refused", () => {
  const { answer, result } = ask(`duration: 20s
topics: [{ name: jobs }]
producers: [{ rate: 40 }]
consumers:
  - { group: workers, commit: after, processing: 100ms, config: { max.poll.interval.ms: 3000 } }`);
  expect(answer).toMatch(
    /c1 was out of its group .*for one poll, max\.poll\.interval\.ms is 3s; \d+ commits? refused/,
  );
  expect(brokenBy({ of: "reprocessed", moreThan: 0 }, result.outcome)).toMatch(
    /^records processed/,
  );
});

test("a member is stopped while its group rebalances: it leaves, and nobody waits for its session", () => {
  const { answer, result } = ask(`duration: 45s
topics: [{ name: orders, partitions: 6 }]
producers: [{ rate: 30 }]
consumers:
  - { group: billing, commit: after, config: { session.timeout.ms: 20000 } }
  - { group: billing, commit: after, processing: 500ms, config: { max.poll.records: 10 } }
  - { group: billing, commit: after }
faults:
  - { stop: c3, at: 10s, for: 2s }
  - { stop: c1, at: 12500ms, for: 30s }`);
  expect(answer).not.toContain("session.timeout.ms");
  expect(result.outcome.longestOutage).toBeLessThan(12e6);
});

test("a dead member of a stream application is waited for as its settings say", () => {
  const { answer } = ask(`duration: 14s
topics: [{ name: in, partitions: 2 }, { name: out }]
producers: [{ rate: 20, topics: [in] }]
streams:
  { count: 2, from: in, to: out, config: { transaction.timeout.ms: 60000, session.timeout.ms: 7000 } }
faults: [{ kill: s1, at: 5s }]`);
  expect(answer).toMatch(/streams read nothing of in-\d for [67]\.\ds, .*session\.timeout\.ms/);
});

test("a new group cannot begin, as its coordinator is down: the time before its first read counts", () => {
  const { answer, result } = ask(`duration: 16s
topics: [{ name: orders, replicas: [[1, 2]] }]
producers: [{ rate: 10 }]
consumers: [{ group: billing, commit: after }]
faults:
  - { partition: coordinator(billing), at: 250ms, for: 12s }`);
  expect(answer).toMatch(/^Nothing lost, but .*no reads for \d/);
  expect(answer).toMatch(/billing read nothing of orders-0 for \d.*billing/);
  expect(result.outcome.outages.find(({ of }) => of === "reads")?.from).toBeLessThan(3e6);
});

test("an application dies as it commits: who takes over waits for the offsets of its transaction", () => {
  const { answer } = ask(`duration: 20s
topics: [{ name: in, partitions: 2 }, { name: out }]
producers: [{ rate: 20, topics: [in] }]
streams:
  { count: 2, from: in, to: out, config: { transaction.timeout.ms: 9000, session.timeout.ms: 3000 } }
faults:
  - { drop-messages: brokers, peers: s1, type: EndTxn.request, at: 6s, for: 3s }
  - { kill: s1, at: 8s }`);
  expect(answer).toMatch(
    /streams read nothing of in-\d.* for \d.*UNSTABLE_OFFSET_COMMIT: the transaction of s1, .*transaction\.timeout\.ms/,
  );
});

test("two members with one group.instance.id shut each other out", () => {
  const { answer } = ask(`duration: 6s
topics: [{ name: orders }]
producers: [{ rate: 10 }]
consumers: [{ count: 2, group: billing, config: { group.instance.id: same } }]`);
  expect(answer).toMatch(
    /c1 and c2 have one group\.instance\.id \(same\), and fenced each other \d+ times/,
  );
});

test("a consumer stops for a deployment: for how long, and that it was down", () => {
  const { first } = ask(`duration: 20s
topics: [{ name: orders }]
producers: [{ rate: 10 }]
consumers: [{ group: billing, commit: after }]
faults: [{ stop: c1, at: 6s, for: 5s }]`);
  expect(first).toMatch(/^Nothing lost, but no reads for \d\.\ds \(c1, which had it, was down\)/);
});

test("a group is back after its offsets have expired: records are done again, and by which setting", () => {
  const { first } = ask(`duration: 3m
cluster: { config: { offsets.retention.minutes: 1, offsets.retention.check.interval.ms: 5000 } }
topics: [{ name: orders }]
producers: [{ rate: 5 }]
consumers: [{ group: billing, commit: after }]
faults: [{ stop: c1, at: 10s, for: 2m }]`);
  expect(first).toMatch(
    /records processed again \d+ times \(.* had expired: offsets\.retention\.minutes\)/,
  );
});

test("under a nemesis a loss is a loss, although everybody writes again after the last reads", () => {
  const { result } = ask(`duration: 6s
topics: [{ name: orders }]
producers: [{ rate: 20 }]
faults: [{ power-off: brokers, unsynced: lost, at: 5900ms }]
nemesis: { kinds: [latency], intensity: low }`);
  expect(result.outcome.lost).toBeGreaterThan(100);
  expect(result.outcome.unreadable).toBe(0);
});
