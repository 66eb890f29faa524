/** Runs the optional behaviors of the built-in clients, and looks at what the cluster sees of them. */
import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

function run(fields, kind, settings = "") {
  const text = `{ name: a, description: b, kafka: 4.4, timeouts: fast, duration: 6s, converge: 20s,
    cluster: { controllers: 1, config: { offsets.topic.num.partitions: 1, ${settings} } },
    topics: [{ name: orders, partitions: 3 }, { name: payments }], ${fields} }`;
  const scenario = resolveScenario(parseScenarioFile(text, "a.yaml"), "1");
  const seen = [];
  const result = runTrial({
    scenario,
    seed: "1",
    onWorld: ({ world }) => world.observers.on(kind, (o) => seen.push(o)),
  });
  expect(result.violations).toEqual([]);
  return seen;
}
const PRODUCER = "producers: [{ rate: 5 }]";

test.each([
  ["default", 1],
  ["round-robin", 3],
])("the %s partitioner sends one key to %i partitions", (name, count) => {
  const producer = `{ rate: 5, keys: 1, topics: [orders], partitioner: ${name} }`;
  const sent = run(`producers: [${producer}]`, "RecordAcknowledged").filter(
    ({ key }) => key === "k0",
  );
  expect(new Set(sent.map(({ partition }) => partition)).size).toBe(count);
});

test("the coordinator stores a regex, and assigns the topics that match it", () => {
  const member = "{ group: g, protocol: consumer, subscribe: regex, topics: [orders] }";
  const appends = run(`${PRODUCER}, consumers: [${member}]`, "LogAppended");
  expect(appends.some(({ batch }) => batch.records[0].key?.endsWith("^(orders)$"))).toBe(true);
});

test("a member that resubscribes gives up topics, and has all of them in the end", () => {
  const assigned = run(
    `${PRODUCER}, consumers: [{ group: g, resubscribeEvery: 500ms }]`,
    "GroupAssigned",
  );
  const counts = assigned.map(({ members }) => members[0].partitions.length);
  expect(Math.min(...counts)).toBeLessThan(4);
  expect(counts.at(-1)).toBe(4);
});

test("a member that seeks reads each record once without a reset policy, across a migration", () => {
  const member =
    "{ group: g, protocol: consumer, migrates: true, seeks: true, config: { auto.offset.reset: none } }";
  const fields = `${PRODUCER}, consumers: [${member}], faults: [{ stop: c1, at: 3s, for: 1s }]`;
  const read = run(fields, "RecordsProcessed").filter(({ topic }) => topic === "payments");
  expect(read.length).toBeGreaterThan(8);
  expect(read.map(({ firstOffset }) => firstOffset)).toEqual([
    0,
    ...read.slice(0, -1).map(({ lastOffset }) => lastOffset + 1),
  ]);
  const protocols = run(fields, "GroupAssigned").map(({ groupProtocol }) => groupProtocol);
  expect([...new Set(protocols)]).toEqual(["consumer", undefined]);
});

test("a static leader that has returned notices new partitions of another member's topic (KIP-814)", () => {
  const member = (topic) =>
    `{ group: g, static: true, topics: [${topic}], config: { metadata.max.age.ms: 500 } }`;
  const fields = `${PRODUCER}, consumers: [${member("payments")}, ${member("orders")}],
    faults: [{ kill: c2, at: 0s, for: 1s }, { kill: c1, at: 3s, for: 100ms }],
    admin: [{ at: 4s, add-partitions: orders, count: 4 }]`;
  expect(
    run(fields, "GroupAssigned")
      .at(-1)
      .members.flatMap(({ partitions }) => partitions),
  ).toHaveLength(5);
});

test("a commit has an unknown outcome if its transactional ID expires before the retry", () => {
  const fields = `transfers: { count: 1, rate: 2, aborts: 0 },
    faults: [{ drop-messages: t1, type: EndTxn.response, times: 1, at: 1s, for: 1s }]`;
  const settings = `transaction.state.log.num.partitions: 1, transactional.id.expiration.ms: 1000,
    transaction.remove.expired.transaction.cleanup.interval.ms: 500`;
  expect(run(fields, "TransferEnded", settings)).toContainEqual(
    expect.objectContaining({ how: "unknown", code: "INVALID_PRODUCER_ID_MAPPING" }),
  );
});

test("a static member goes on under its ID if the coordinator cannot store its replacement [GRP-33]", () => {
  const fields = `${PRODUCER}, consumers: [{ group: g, static: true }],
    faults: [{ duplicate-messages: brokers, type: JoinGroup.request, by: 3s, at: 0s, for: 1s },
      { stop: "followers(__consumer_offsets-0)", at: 2s, for: 3s }]`;
  const removed = run(fields, "MemberRemoved", "min.insync.replicas: 2");
  expect(removed.map(({ reason }) => reason)).toContain("replaced");
});
