/** `npm run bench -- recount` runs thousands of the generated trials. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { headlineOf } from "../../src/analysis/summary/headline.ts";
import { causesOf } from "../../src/trial/outcome/outages/outages.ts";
import { sized } from "../../src/util/testing/samples.ts";
import { compareWithRecount } from "./compare.ts";
import { resolved, SCENARIOS } from "./scenarios.ts";

test("the figures and reasons of generated trials survive a recount", () => {
  const agrees = fc.property(SCENARIOS, (generated) => {
    expect(compareWithRecount(resolved(generated), generated.seed).differences).toEqual([]);
  });
  fc.assert(agrees, { numRuns: sized(8, 200), endOnFailure: true });
});

/** Runs a scenario, which must agree with the recount. */
function recounted(fields) {
  const text = `name: case\ndescription: A case.\nkafka: ${fields.includes("zookeeper") ? 3.9 : 4.4}\ntimeouts: fast\n${fields}`;
  const { result, differences } = compareWithRecount(resolved({ text, seed: "1" }), "1");
  expect(differences).toEqual([]);
  return result;
}

const UNCLEAN_ELECTION = `
  - { drop-messages: leader(orders-0), peers: brokers, type: Fetch.request, at: 2s, for: 6s }
  - { kill: leader(orders-0), at: 7900ms, for: 5s }`;

describe("records", () => {
  test("new records at the offsets of lost ones are not reprocessed", () => {
    const { outcome, findings } = recounted(`duration: 18s
topics: [{ name: orders, config: { unclean.leader.election.enable: true } }]
producers: [{ rate: 10 }]
consumers: [{ group: billing, commit: after, config: { session.timeout.ms: 20000 } }]
faults: ${UNCLEAN_ELECTION}`);
    expect(outcome.lost).toBeGreaterThan(10);
    expect(outcome.reprocessed).toBe(0);
    expect(Object.keys(findings)).toContain("OffsetImmutability");
  });

  test("an offset is reused even if a retry stores its first record again", () => {
    const { outcome, findings } = recounted(`duration: 14s
topics: [{ name: orders, config: { unclean.leader.election.enable: true } }]
producers:
  - { sends: [{ at: 2500ms, to: orders-0 }], config: { enable.idempotence: false } }
  - { sends: [{ at: 8s, to: orders-0 }] }
consumers: [{}]
faults: ${UNCLEAN_ELECTION}
  - { drop-messages: p1, peers: brokers, type: Produce.response, at: 2s, for: 6s }
  - { pause: p1, at: 3s, for: 10s }`);
    expect(outcome).toMatchObject({ lost: 0, duplicated: 1 });
    expect(Object.keys(findings)).toContain("OffsetImmutability");
  });

  test("an operator's unclean election explains a loss in an internal topic", () => {
    const { status, outside } = recounted(`duration: 11s
cluster: { zookeeper: 1, config: { offsets.topic.num.partitions: 1 } }
topics: [{ name: orders }]
producers: [{ rate: 5 }]
consumers: [{ group: billing }]
faults:
  - { drop-messages: brokers, peers: brokers, type: Fetch.request, at: 2s, for: 5s }
  - { kill: coordinator(billing), at: 6900ms, for: 10s }
admin: [{ at: 10s, elect: unclean }]`);
    expect(status).toBe("expected");
    expect(JSON.stringify(outside)).toContain("elected leader of __consumer_offsets-0");
  });

  test("lost records stay lost when retention later passes their offsets", () => {
    const { outcome } = recounted(`duration: 30s
cluster: { config: { log.initial.task.delay.ms: 20000, log.retention.check.interval.ms: 1000 } }
topics: [{ name: orders, config: { unclean.leader.election.enable: true, retention.ms: 2000, segment.ms: 500 } }]
producers: [{ rate: 10 }]
faults: ${UNCLEAN_ELECTION}`);
    expect(outcome.deleted).toBeGreaterThan(100);
    expect(outcome.lost).toBeGreaterThan(10);
  });

  test("a reset to the latest offset skips records, even if none follows them", () => {
    const { outcome, groups } = recounted(`duration: 6s
topics: [{ name: orders }]
producers: [{ sends: [{ at: 0s, to: orders-0 }, { at: 0s, to: orders-0 }] }]
consumers: [{ group: billing, commit: after, config: { auto.offset.reset: latest } }]
faults: [{ pause: c1, at: 0s, for: 3s }]`);
    expect(outcome.skipped).toBe(2);
    expect(groups?.[0]?.gaps[0]?.description).toBe(
      "c1 was reset to the latest offset, 2: nothing was committed",
    );
  });

  test("producers with a later start let a consumer at the latest offset see everything", () => {
    const { outcome, history } = recounted(`duration: 6s
topics: [{ name: orders }]
producers: [{ rate: 10, start: 4s }]
consumers: [{ group: billing, config: { auto.offset.reset: latest } }]`);
    expect(outcome).toMatchObject({ acknowledged: 20, skipped: 0 });
    const commit = history.findLast(({ f, type }) => f === "commit-offsets" && type === "ok");
    expect(commit).toMatchObject({ group: "billing", offsets: [{ key: "orders-0" }] });
  });
});

describe("keys", () => {
  test("a key that moves to an added partition is read out of order, as expected", () => {
    const { status, outside, outcome } = recounted(`duration: 8s
topics: [{ name: orders }]
producers: [{ rate: 40, keys: 4, config: { metadata.max.age.ms: 500 } }]
consumers: [{ count: 2, group: billing, processing: 60ms, config: { metadata.max.age.ms: 500, max.poll.records: 5 } }]
admin: [{ at: 3s, add-partitions: orders, count: 2 }]`);
    expect(outcome.outOfOrder).toBeGreaterThan(0);
    expect(status).toBe("expected");
    expect(outside).toContainEqual(
      expect.objectContaining({ check: "OrderPerKey", clause: "C-41" }),
    );
  });

  test("two producers that partition differently reorder a key", () => {
    const { outcome } = recounted(`duration: 6s
topics: [{ name: orders, replicas: [[1], [2]], partitions: 2, replicationFactor: 1 }]
producers:
  - sends: [{ at: 2s, to: orders-0, key: a }]
  - sends: [{ at: 3s, to: orders-1, key: a }]
consumers: [{}]
faults: [{ clog: b1, peers: c1, at: 1s, for: 3s }]`);
    expect(outcome.outOfOrder).toBe(1);
  });

  test("the order of a key that moves to an unread partition is not evaluated", () => {
    const { coverage } = recounted(`duration: 8s
topics: [{ name: orders }]
producers: [{ rate: 20, keys: 3, config: { metadata.max.age.ms: 500 } }]
consumers: [{}]
admin: [{ at: 1s, add-partitions: orders, count: 4 }]`);
    expect(coverage.partial).toEqual([
      { check: "OrderPerKey", except: expect.stringContaining("read them all") },
    ]);
  });

  test("without keys, their order is not evaluated", () => {
    const { coverage } = recounted(
      "duration: 1s\ntopics: [{ name: orders }]\nproducers: [{ keys: 0 }]",
    );
    expect(coverage.partial).toEqual([
      { check: "OrderPerKey", except: expect.stringContaining("no record had one") },
    ]);
  });
});

describe("outages", () => {
  test("a member that is blocked in a commit does not read", () => {
    const { outcome } = recounted(`duration: 12s
cluster: { config: { offsets.topic.replication.factor: 1 } }
topics: [{ name: orders, partitions: 3 }]
producers: [{ rate: 10 }]
consumers: [{ group: billing, commit: after }]
faults: [{ stop: coordinator(billing), at: 3s, for: 5s }]`);
    expect(outcome.longestOutage).toBeGreaterThan(4_500_000);
    expect(causesOf(outcome.outages[0])[0]?.reason).toContain("coordinator");
  });

  test("a stream application is not behind while it waits for its commit interval", () => {
    const { outcome } = recounted(`duration: 8s
topics: [{ name: clicks }, { name: counts }]
producers: [{ rate: 5, topics: [clicks], start: 2s }]
streams: { count: 1, from: clicks, to: counts, config: { commit.interval.ms: 4000 } }`);
    expect(outcome.outages).toEqual([]);
    expect(outcome.lag?.records ?? 0).toBeLessThan(3);
  });

  test("a group that never reads does not pass", () => {
    const result = recounted(`duration: 5s
topics: [{ name: orders }]
producers: [{ rate: 10 }]
consumers: [{ group: billing, config: { auto.offset.reset: none } }]`);
    expect(result.status).toBe("expected");
    expect(headlineOf(result)).toMatch(/^billing read none of its 50 records/);
    expect(causesOf(result.outcome.outages[0])[0]?.error).toBe("NO_OFFSET_FOR_PARTITION");
  });

  test("a producer's outage counts although the producer dies during it", () => {
    const { outcome } = recounted(`duration: 10s
topics: [{ name: orders }]
producers: [{ rate: 10 }]
faults: [{ clog: p1, at: 2s, for: 4s }, { kill: p1, at: 5s, for: 2s }]`);
    expect(outcome.downtime?.writes).toBeCloseTo(3e6, -6);
  });
});

describe("settings", () => {
  const ORDERS = "duration: 5s\ntopics: [{ name: orders, partitions: 2 }]\n";

  test.each([
    [
      "partition.assignment.strategy",
      "consumers: [{ group: g, assignor: range }, { group: g, assignor: sticky }]",
    ],
    [
      "group.max.size",
      "cluster: { config: { group.max.size: 2 } }\nconsumers: [{ group: g, count: 3 }]",
    ],
  ])("a member that %s keeps out of its group is expected", (setting, fields) => {
    const result = recounted(`${ORDERS}producers: [{ rate: 5 }]\n${fields}`);
    expect(result.status).toBe("expected");
    expect(headlineOf(result)).toMatch(new RegExp(`^c\\d could not join g, because .*${setting}`));
  });

  test("one producer's rejected records do not explain another's wait", () => {
    const { outcome } = recounted(`duration: 6s
topics: [{ name: orders, config: { max.message.bytes: 1000 } }]
producers: [{ rate: 5, padding: 2000 }, { rate: 5, config: { linger.ms: 2500 } }]`);
    const reasons = outcome.outages.flatMap(({ client, spans }) =>
      causesOf({ spans }).map(({ reason }) => `${client}: ${reason}`),
    );
    expect([...new Set(reasons)].sort()).toEqual([
      expect.stringMatching(/^p1: .*max.message.bytes/),
      expect.stringMatching(/^p2: .*linger.ms/),
    ]);
  });

  // A producer that chooses its partitions would follow the topic that it has recreated.
  const TO_SECOND = `[${[2, 3, 4, 5].map((at) => `{ at: ${at}s, to: orders-1 }`)}]`;

  test.each([
    [
      "created again without this partition",
      `producers: [{ sends: ${TO_SECOND}, config: { max.block.ms: 1000 } }]\nadmin: [{ at: 1s, delete-topic: orders }]`,
    ],
    ["linger.ms=2500", "producers: [{ rate: 5, config: { linger.ms: 2500 } }]"],
    ["max.request.size", "producers: [{ rate: 5, config: { max.request.size: 10 } }]"],
    [
      "fetch.max.wait.ms=2000",
      "producers: [{ rate: 5 }]\nconsumers: [{ config: { fetch.min.bytes: 99999, fetch.max.wait.ms: 2000 } }]",
    ],
    [
      "the topic had been deleted",
      "cluster: { config: { auto.create.topics.enable: false } }\nproducers: [{ rate: 1, keys: 0 }]\nadmin: [{ at: 2s, delete-topic: orders }]",
    ],
    [
      "the topic had been deleted",
      `cluster: { zookeeper: 1 }\nproducers: [{ sends: ${TO_SECOND} }]\nadmin: [{ at: 1s, delete-topic: orders }]`,
    ],
  ])("an outage without a fault names its cause: %s", (cause, fields) => {
    const reasons = recounted(ORDERS + fields)
      .outcome.outages.filter(({ partition }) => partition === "orders-1")
      .flatMap(causesOf);
    expect(reasons).not.toEqual([]);
    for (const { reason } of reasons) expect(reason).toContain(cause);
  });
});
