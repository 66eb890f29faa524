/** Tests that a trial's summary answers the questions that engineers typically ask about Kafka. */
import { expect, test } from "vitest";
import { formatSummary, summarize } from "../../analysis/summary/summary.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { brokenBy } from "../failure/conditions.ts";
import type { TrialResult } from "../result.ts";
import { runTrial } from "../trial.ts";

/** `brief` is the default summary, and `answer` is the one for `--verbose`. */
function ask(text: string): {
  readonly result: TrialResult;
  readonly brief: string;
  readonly answer: string;
} {
  const file = parseScenarioFile(
    `name: case\ndescription: A case.\ntimeouts: fast\n${text}`,
    "case",
  );
  const result = runTrial({ scenario: resolveScenario(file, "1"), seed: "1" });
  const summary = (verbose: boolean) => formatSummary(summarize(result, verbose));
  return { result, brief: summary(false), answer: summary(true) };
}

test("with two replicas required and one broker down, only that broker's partitions reject writes", () => {
  const { answer, brief } = ask(`duration: 12s
cluster: { zookeeper: 1 }
topics:
  - name: orders
    replicas: [[1, 2], [2, 3], [3, 1]]
    config: { min.insync.replicas: 2 }
producers: [{ rate: 20, keys: 30 }]
faults: [{ kill: b1, at: 1s, for: 10s }]`);
  expect(brief).toMatch(
    /^PASSED .*none lost.*no writes for \d.*Outage .*b1 is down, .*the ISR lacks b1, and needs 2 replicas.*NOT_ENOUGH_REPLICAS/s,
  );
  expect(answer).toMatch(
    /p1 could not write orders-0 .*b1 is down, .*the ISR lacks b1, and needs 2 replicas/s,
  );
  expect(answer).toMatch(/p1 could not write orders-2 .*waits for b1, which is down/s);
  expect(answer.split("  Story ")[0]).not.toContain("orders-1");
});

test("an older release accepts no write if min.insync.replicas exceeds the replication factor", () => {
  const { answer, result } = ask(`duration: 5s
cluster: { zookeeper: 1, config: { min.insync.replicas: 2, feature.effectiveMinIsrCapped: false } }
topics: [{ name: audit, replicationFactor: 1 }]
producers: [{ rate: 10 }]`);
  expect(result.status).toBe("expected");
  expect(answer).toMatch(/^EXPECTED {2}.*min\.insync\.replicas/s);
  expect(answer).toContain("needs 2 replicas, but the partition has 1 (min.insync.replicas)");
});

test("a current release caps min.insync.replicas at the replication factor", () => {
  const { answer } = ask(`duration: 3s
cluster: { zookeeper: 1, config: { min.insync.replicas: 4 } }
topics: [{ name: audit }]
producers: [{ rate: 10 }]`);
  expect(answer).toMatch(
    /^PASSED {2}30 acknowledged records, none lost, duplicated or reordered\n/,
  );
});

test("a loss on a stale leader names the broker that was elected instead", () => {
  const { answer, result } = ask(`duration: 12s
cluster: { zookeeper: 1 }
topics: [{ name: events, replicas: [[2, 3, 1]] }]
producers: [{ rate: 10, config: { acks: 1 } }]
faults: [{ partition: "b1, b2", peers: zookeeper, at: 2s, for: 6s }]`);
  expect(answer).toMatch(
    /^EXPECTED {2}\d+ of \d+ acknowledged records were lost\n +Lost .*\(acks-1,[\s\S]*Story [\s\S]*b3 is elected/,
  );
  expect(result.outside[0]?.because).toContain("broker 3 was elected without it");
});

test("a restarted member's partition waits for its old session to expire", () => {
  const { answer, brief, result } = ask(`duration: 25s
topics: [{ name: orders }]
producers: [{ rate: 10 }]
consumers: [{ group: billing, config: { session.timeout.ms: 10000 } }]
faults: [{ kill: c1, at: 8s, for: 1s }]`);
  expect(brief).toMatch(/none .*lost.*Outage .* for \d.*session of c1 to expire \(session\./s);
  expect(answer).toMatch(
    /billing could not read orders-0 .*no member of billing is running.*waits for the session of c1/s,
  );
  expect(brokenBy({ of: "unavailable", longerThan: 5e6 }, result)).toMatch(
    /^\w+ could not (write|read) /,
  );
  expect(result.outcome.available.reads).toBeLessThan(0.8);
  const { lag } = result.outcome;
  expect(lag).toMatchObject({ partition: "orders-0", client: "billing" });
  expect(lag?.records).toBeGreaterThan(70);
});

test("a dead stream instance's partitions go unread until its session expires", () => {
  const { answer, brief } = ask(`duration: 15s
topics: [{ name: in, partitions: 2 }, { name: out }]
producers: [{ rate: 20, topics: [in] }]
streams: { count: 2, from: in, to: out }
faults: [{ kill: s1, at: 6s, for: 8s }]`);
  expect(brief).toMatch(/none .*lost.*Outage .* for .*waits for the session of s1/s);
  expect(answer).toMatch(/streams could not read in-\d for .*waits for the session of s1/s);
});

test.each(["kill", "power-off"])(
  "%s: the target all spares the clients that do the final reads",
  (fault) => {
    const { answer, result } = ask(`duration: 10s
mode: kraft
topics: [{ name: orders }]
producers: [{ rate: 20 }]
faults: [{ ${fault}: all, at: 3s, for: 2s }]`);
    const fired = JSON.stringify(result.plan.faults);
    expect(fired).toContain('"b1"');
    expect(fired).not.toMatch(/"(admin|final)"/);
    expect(result.outcome.unreadable).toBe(0);
    expect(answer).not.toContain("unreadable");
  },
);

test("a member that polls too slowly is named with the setting and its rejected commits", () => {
  const { answer, result } = ask(`duration: 20s
topics: [{ name: jobs }]
producers: [{ rate: 40 }]
consumers:
  - { group: workers, commit: after, processing: 100ms, config: { max.poll.interval.ms: 3000 } }`);
  expect(answer).toMatch(
    /c1 dropped out of its group.* between polls, but max\.poll\.interval\.ms is 3s; \d+ commits? rejected/,
  );
  expect(brokenBy({ of: "reprocessed", moreThan: 0 }, result)).toMatch(
    /^[\d,]+ records reprocessed/,
  );
});

test("a member that stops during a rebalance leaves without a session timeout", () => {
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

test("a dead stream instance is awaited for its session.timeout.ms", () => {
  const { answer } = ask(`duration: 14s
topics: [{ name: in, partitions: 2 }, { name: out }]
producers: [{ rate: 20, topics: [in] }]
streams:
  { count: 2, from: in, to: out, config: { transaction.timeout.ms: 60000, session.timeout.ms: 7000 } }
faults: [{ kill: s1, at: 5s }]`);
  expect(answer).toMatch(/streams could not read in-\d for [67]\.\ds\n.*session\.timeout\.ms/);
});

test("the time before a group's first read counts as an outage if its coordinator is unreachable", () => {
  const { answer, result } = ask(`duration: 16s
topics: [{ name: orders, replicas: [[1, 2]] }]
producers: [{ rate: 10 }]
consumers: [{ group: billing, commit: after }]
faults:
  - { partition: coordinator(billing), at: 250ms, for: 12s }`);
  expect(answer).toMatch(/^PASSED .*none lost.*no reads for \d/);
  expect(answer).toMatch(
    /billing could not read orders-0 for \d.*cut off from the coordinator b3.*a response from b3/s,
  );
  expect(result.outcome.outages.find(({ of }) => of === "reads")?.from).toBeLessThan(3e6);
});

test("a new owner waits for the offsets in a dead instance's open transaction", () => {
  const { answer } = ask(`duration: 20s
topics: [{ name: in, partitions: 2 }, { name: out }]
producers: [{ rate: 20, topics: [in] }]
streams:
  { count: 2, from: in, to: out, config: { transaction.timeout.ms: 9000, session.timeout.ms: 3000 } }
faults:
  - { drop-messages: brokers, peers: s1, type: EndTxn.request, at: 6s, for: 3s }
  - { kill: s1, at: 8s }`);
  expect(answer).toMatch(
    /streams could not read in-\d.* for \d.*open transaction of s1 holds the offsets.*UNSTABLE_OFFSET_COMMIT/s,
  );
});

test("two members with the same group.instance.id fence each other", () => {
  const { answer } = ask(`duration: 6s
topics: [{ name: orders }]
producers: [{ rate: 10 }]
consumers: [{ count: 2, group: billing, config: { group.instance.id: same } }]`);
  expect(answer).toMatch(
    /c1 and c2 share a group\.instance\.id \(same\), and fenced each other \d+ times/,
  );
});

test("a stopped consumer is reported with the duration and the cause", () => {
  const { brief } = ask(`duration: 20s
topics: [{ name: orders }]
producers: [{ rate: 10 }]
consumers: [{ group: billing, commit: after }]
faults: [{ stop: c1, at: 6s, for: 5s }]`);
  expect(brief).toMatch(
    /^PASSED .*none lost.*no reads for \d\.\ds\n.*no member of billing is running/s,
  );
});

test("a group whose offsets expired reprocesses records, and the setting is named", () => {
  const { brief } = ask(`duration: 3m
cluster: { config: { offsets.retention.minutes: 1, offsets.retention.check.interval.ms: 5000 } }
topics: [{ name: orders }]
producers: [{ rate: 5 }]
consumers: [{ group: billing, commit: after }]
faults: [{ stop: c1, at: 10s, for: 2m }]`);
  expect(brief).toMatch(
    /^EXPECTED {2}\d+ records reprocessed.* had expired \(offsets\.retention\.minutes\)/s,
  );
});

test("a loss under a nemesis still counts, although clients write again after the final reads", () => {
  const { result } = ask(`duration: 6s
topics: [{ name: orders }]
producers: [{ rate: 20 }]
faults: [{ power-off: brokers, unsynced: lost, at: 5900ms }]
nemesis: { kinds: [latency], intensity: low }`);
  expect(result.outcome.lost).toBeGreaterThan(100);
  expect(result.outcome.unreadable).toBe(0);
});
