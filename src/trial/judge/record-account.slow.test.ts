/** Each lost, skipped or duplicated record is blamed on what harmed it, and screens say so. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { formatSummary, summarize } from "../../analysis/summary/summary.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../trial.ts";
import { isWaived, lossesOf } from "./losses.ts";
import { knownBugsOf } from "./status-rules.ts";

function run(text: string, set = {}, seed = "1") {
  const overrides = Object.entries(set).map(([key, value]) => ({ key, value }));
  const scenario = resolveScenario(parseScenarioFile(text, "case.yaml"), seed, overrides);
  const result = runTrial({ scenario, seed });
  const lost = Object.fromEntries(lossesOf(result).map(({ cause, records }) => [cause, records]));
  return { result, lost, screen: formatSummary(summarize(result)) };
}

const HEAD = `name: case
description: A case.
kafka: 4.4
timeouts: fast
converge: 10s
`;
const SHRUNK = `${HEAD}duration: 16s
cluster: { controllers: 3 }
topics: [{ name: events, replicas: [[2, 3, 1], [1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 10 }]
`;
const REBUILT = `${SHRUNK}admin:
  - { at: 2s, reassign: events-1, to: [1] }
  - { at: 4s, reassign: events-1, to: [1, 2, 3] }
faults:
`;
const EMPTY_LEADER = `  - { latency: b1, peers: "b2, b3", by: 2s, at: 3900ms, for: 3s }
  - { stop: b1, at: 4500ms, for: 3s }
`;
const POWER_LOSS = "  - { power-off: brokers, unsynced: lost, at: 14s, for: 1s }\n";

test("a bug is not blamed for a later loss at the same offsets", () => {
  const byBug = run(REBUILT + EMPTY_LEADER).result.outcome.lost;
  const { result, lost, screen } = run(REBUILT + EMPTY_LEADER + POWER_LOSS);
  const rest = result.outcome.lost - byBug;
  expect(Math.min(byBug, rest)).toBeGreaterThan(0);
  expect(lost["former-replica-eligible"]).toBe(byBug);
  expect(screen).toMatch(new RegExp(`^.*\\(${byBug} because of former-replica-eligible\\)[;\n]`));
  expect(screen).toMatch(new RegExp(`Lost +${byBug} in events-1 .*: former-replica-eligible `));
});

test("a harmless bug leaves the headline to a loss", () => {
  const { result, lost, screen } = run(REBUILT + POWER_LOSS);
  expect(result.status).toBe("known-bug");
  expect(lost).not.toHaveProperty("former-replica-eligible");
  expect(screen).toMatch(
    /^KNOWN KAFKA BUG {2}\d+ of \d+ acknowledged records were lost as expected \(.*all-rep/,
  );
  expect(screen).toMatch(/Lost .* in events-\d.*\(all-replicas-lost-records\)/);
});

test("a bug that keeps a partition offline is not blamed for its wiped disk", () => {
  const text = `${SHRUNK}admin: [{ at: 2s, reassign: events-1, to: [2] }]
faults: [{ wipe-disk: b2, at: 5s, for: 1s }]
`;
  const { result, lost } = run(text);
  expect(knownBugsOf(result).map(({ name }) => name)).toContain("only-former-replicas-eligible");
  expect(lost).toEqual({ "only-copy-lost": result.outcome.lost });
  const losses = result.outside.filter(({ check }) => check === "NoAcknowledgedWriteLost");
  expect(losses.map(({ waiver }) => waiver)).toEqual(["only-copy-lost"]);
});

test.each(["{ group: audit, config: { session.timeout.ms: 10000 } }", "{ count: 1 }"])(
  "records that the consumer %s skips in a recreated topic are a known bug",
  (consumer) => {
    const { result, screen } = run(`${HEAD}duration: 8s
cluster: { controllers: 1, config: { auto.create.topics.enable: false } }
topics: [{ name: events }]
producers: [{ rate: 20 }]
consumers: [${consumer}]
admin:
  - { at: 2s, delete-topic: events }
  - { at: 2500ms, create-topic: events, partitions: 1, replicationFactor: 3 }
faults: [{ pause: c1, at: 1900ms, for: 5s }]
`);
    expect(result.outcome.skipped).toBeGreaterThan(0);
    expect(screen).toMatch(/^KNOWN KAFKA BUG .*\n {2}Skipped .*: position-of-deleted-topic /);
  },
);

test("an application that missed records is not said to have processed them exactly once", () => {
  const { result, screen } = run(readFileSync("docs/finds/position-of-deleted-topic.yaml", "utf8"));
  expect(result.streams.missed).toBeGreaterThan(0);
  expect(result.streams.missed).toBe(result.outcome.skipped);
  expect(result.streams.formerResults).toBe(result.outcome.skipped);
  expect(screen).toContain("configured for exactly once, which did not hold");
});

test.each([300, 900])(
  "a retry after producer.id.expiration.ms=%i is stored twice by design",
  (ms) => {
    const { result } = run(`${HEAD}duration: 6s
cluster:
  controllers: 1
  config: { producer.id.expiration.ms: ${ms}, producer.id.expiration.check.interval.ms: 100 }
topics: [{ name: events, replicas: [[1, 2, 3]] }]
producers: [{ rate: 30, config: { request.timeout.ms: 1500 } }]
faults: [{ partition: p1, peers: b1, direction: in, at: 2s, for: 2s }]
`);
    expect(result.outcome.duplicated).toBeGreaterThan(0);
    expect(result.status).toBe("expected");
    expect(new Set(result.outside.map(({ waiver }) => waiver))).toEqual(
      new Set(["producer-expired"]),
    );
  },
);

test("a bug is a suspicion on a release on which only the model has shown it", () => {
  const text = readFileSync("docs/finds/added-unnoticed.yaml", "utf8");
  expect(run(text, { kafka: "2.8" }).screen).toMatch(
    /^SUSPECTED KAFKA BUG .*\n.*\(Kafka 3\.9 and 4\.4; on 2\.8 seen only in the model\)/,
  );
});

test("a bug is not blamed for records whose only copy was wiped before it struck", () => {
  const { result, lost } =
    run(`${REBUILT}  - { latency: b1, peers: "b2, b3", by: 2s, at: 3900ms, for: 1s }
  - { wipe-disk: b1, at: 4100ms, for: 6s }
`);
  expect(knownBugsOf(result).map(({ name }) => name)).toContain("former-replica-eligible");
  expect(lost).toEqual({ "last-replica-lost-records": result.outcome.lost });
});

const RECREATED = `${HEAD}duration: 14s
cluster: { controllers: 1, config: { auto.create.topics.enable: false } }
topics: [{ name: events }]
producers: [{ rate: 20 }]
consumers: [{ count: 1 }]
admin:
  - { at: 2s, delete-topic: events }
  - { at: 2500ms, create-topic: events, partitions: 1, replicationFactor: 3 }
`;
const PAUSE = "{ pause: c1, at: 1900ms, for: 5s }";
const DELETION = "  - { at: 11s, delete-records: events-0 }\n";

test("a later deletion does not excuse what a bug made a consumer skip", () => {
  const byBug = run(`${RECREATED}faults: [${PAUSE}]`).result.outcome.skipped;
  const { result, screen } = run(
    `${RECREATED}${DELETION}faults: [${PAUSE}, { pause: c1, at: 9s, for: 3s }]`,
  );
  const { skipped } = result.outcome;
  expect(lossesOf(result, "skipped")).toMatchObject([
    { cause: "position-of-deleted-topic", records: byBug },
    { cause: "deleted-unread", records: skipped - byBug },
  ]);
  expect(screen).toContain(
    `KNOWN KAFKA BUG  ${skipped} records skipped by a consumer (${byBug} because of position-of-deleted-topic)`,
  );
});

test.each([
  [5, 12, 20],
  [9, 10, 30],
  [20, 25, 30],
])(
  "of deletions up to %i, %i and %i, the evidence cites the one that removed the record",
  (...offsets) => {
    const admin = offsets.map(
      (before, i) => `{ at: ${[3, 4, 7][i]}s, delete-records: events-0, before: ${before} }`,
    );
    const { result } = run(`${HEAD}duration: 8s
topics: [{ name: events }]
producers: [{ rate: 10 }]
consumers: [{ count: 1 }]
admin: [${admin}]
faults: [{ pause: c1, at: 100ms, for: 5s }]
`);
    const unread = result.outside.filter(({ check }) => check === "lost-write");
    expect(unread.length).toBeGreaterThan(0);
    for (const { offset, because } of unread)
      expect(because).toContain(`advanced to ${offsets.find((start) => start > offset)} at`);
  },
);

test("a producer without idempotence does not excuse the duplicates of another", () => {
  const text = (more) => `${HEAD}duration: 8s
cluster: { controllers: 1, brokers: 2 }
topics: [{ name: events, replicationFactor: 1, replicas: [[2]] }]
producers: [{ rate: 20, config: { request.timeout.ms: 1000 } }${more}]
faults:
  - { partition: p1, peers: b2, direction: in, at: 1s, for: 2s }
  - { stop: b2, at: 1500ms, for: 1s }
`;
  const { result } = run(text(", { rate: 5, start: 6s, config: { enable.idempotence: false } }"));
  expect(result.status).toBe("known-bug");
  expect(lossesOf(result, "duplicated").filter(isWaived)).toMatchObject([
    { cause: "producer-state-lost", records: run(text("")).result.outcome.duplicated },
  ]);
});

const HINT = readFileSync("docs/finds/hint-of-deleted-topic.yaml", "utf8");

test("brokers name the new leader only since 3.7", () => {
  const names = (kafka) => {
    const { result } = run(HINT, { kafka, mode: "zookeeper" }, "7");
    return knownBugsOf(result).map(({ name }) => name);
  };
  expect(names("3.6")).not.toContain("hint-of-deleted-topic");
  expect(run(HINT, {}, "7").screen).toMatch(
    /^KNOWN KAFKA BUG .*Stuck [^\n]*hint-of-deleted-topic/s,
  );
});

test("a form of a bug that only the model has shown is a suspicion", () => {
  const text = `${HEAD}duration: 8s
cluster: { controllers: 1, config: { auto.create.topics.enable: false } }
topics: [{ name: events, replicas: [[2, 3], [2, 3], [2, 3]] }]
producers: [{ rate: 30 }]
consumers: [{ count: 1 }]
admin:
${[0, 1, 2].map((i) => `  - { at: ${500 + 100 * i}ms, reassign: events-${i}, to: [3, 2] }`).join("\n")}
  - { at: 1500ms, elect: preferred }
  - { at: 3s, delete-topic: events }
  - { at: 3200ms, create-topic: events, partitions: 3, replicationFactor: 1 }
faults: [{ delay-messages: b2, type: FetchMetadata.response, by: 1500ms, at: 2900ms, for: 1s }]
`;
  const screens = Array.from({ length: 12 }, (_, i) => run(text, {}, `${i + 1}`).screen);
  const hit = screens.filter((screen) => screen.includes("hint-of-deleted-topic"));
  expect(hit.length).toBeGreaterThan(0);
  for (const screen of hit)
    expect(screen).toMatch(/^SUSPECTED KAFKA BUG .*\n.*not yet reproduced in this form/);
});

test("a partition that was revoked, and not added, is another form of added-unnoticed", () => {
  const { screen } = run(`${HEAD}duration: 12s
cluster: { controllers: 1, config: { offsets.topic.num.partitions: 1 } }
topics: [{ name: events, partitions: 4 }]
producers: [{ rate: 10 }]
consumers:
  - { count: 2, group: g, static: true, assignor: cooperative-sticky, config: { session.timeout.ms: 10000 } }
faults:
  - { kill: c2, at: 0s, for: 4s }
  - { delay-messages: c1, type: SyncGroup.response, by: 5s, at: 3500ms, for: 3s }
  - { kill: c1, at: 7s, for: 1s }
`);
  expect(screen).toMatch(/^SUSPECTED KAFKA BUG .*\n.*added-unnoticed .*not yet reproduced/);
});
