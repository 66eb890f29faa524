/** Tests the wait-for chains, lags and counts of outages whose real cause is known. */

import fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { groupedOutages } from "../../../analysis/summary/format-outages.ts";
import { formatCause } from "../../../analysis/summary/format-outcome.ts";
import { formatSummary, summarize } from "../../../analysis/summary/summary.ts";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { parseScenarioFile } from "../../../scenario/scenario-file.ts";
import { SECOND } from "../../../sim/index.ts";
import { sized } from "../../../util/testing/samples.ts";
import { brokenBy } from "../../failure/conditions.ts";
import { runTrial } from "../../trial.ts";
import { Tally } from "../tally.ts";
import { causesOf } from "./outages.ts";
import { formatChain } from "./wait-for.ts";

function trial(text: string) {
  const file = parseScenarioFile(`name: case\ndescription: A case.\n${text}`, "case");
  const result = runTrial({ scenario: resolveScenario(file, "1"), seed: "1" });
  const screen = formatSummary(summarize(result));
  const [longest] = groupedOutages(result.outcome);
  const outage = (longest ? causesOf(longest) : []).map(formatCause).join("\n");
  const spans = (longest?.spans ?? []).map(({ description }) => description).join("\n");
  return { result, screen, outage, spans };
}

const ORDERS =
  "topics: [{ name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]";

describe("the chain", () => {
  test.each([
    ["0s", true],
    ["2s", false],
  ])(
    "of a transactional client that is cut off at %s names initTransactions: %s",
    (at, isNamed) => {
      const actions = vi.spyOn(Tally.prototype, "actions");
      const { result } = trial(`timeouts: fast
duration: 8s
${ORDERS}
producers: []
transfers: { count: 1 }
admin: [{ at: 1s, elect: preferred }]
faults: [{ partition: t1, at: ${at}, for: 5s }]`);
      expect(result.actions).toHaveLength(1);
      const [tally] = actions.mock.contexts;
      actions.mockRestore();
      const from = result.plan.faults[0].at + SECOND;
      const stall = {
        of: "writes",
        client: "t1",
        partition: "__transaction_state-0",
        from,
        to: from,
      };
      const chain = tally.waitDuring(stall, from);
      expect(chain.root.faults[0].kind).toBe("partition");
      expect(formatChain(chain.subject, chain).includes("initTransactions")).toBe(isNamed);
    },
  );

  test.each([
    ["partition: b1", "the network was cut at b1"],
    ["power-off: b1", "b1 was down"],
    ["pause: b1", "b1 was paused"],
  ])("after %s names the former leader that the producer still waits for", (fault, root) => {
    const { outage } = trial(`kafka: 4.1
duration: 45s
${ORDERS}
producers: [{ rate: 10 }]
faults: [{ ${fault}, at: 5s, for: 35s }]`);
    expect(outage.split("\n").slice(0, 2)).toEqual([
      `${root}, so the producer waited for the leader b1`,
      `${root}, so the producer still waited for the former leader b1 (request.timeout.ms)`,
    ]);
  });

  test("shows that a group's owner waits for a former leader, and is not just busy", () => {
    const { result } = trial(`kafka: 4.1
duration: 50s
topics: [{ name: orders, replicas: [[2, 1, 3]] }]
producers: [{ rate: 10, config: { request.timeout.ms: 2000 } }]
consumers: [{ group: billing }]
faults: [{ power-off: b2, at: 8s, for: 40s }]`);
    const reads = result.outcome.outages.find(({ of }) => of === "reads");
    expect(causesOf(reads).at(-1)?.reason).toMatch(/^b2 was down, so the consumer .*waited .* b2/);
  });

  test.each([
    ["duplicate-messages", "{ group: billing }"],
    ["reorder-messages", "{ count: 1 }"],
  ])("follows a record that %s holds after its acks=0 send has succeeded", (kind, consumer) => {
    const { outage, screen } = trial(`duration: 20s
${ORDERS}
producers: [{ rate: 0.5, config: { acks: 0 } }]
consumers: [${consumer}]
faults: [{ ${kind}: b1, type: Produce.request, by: 6s, at: 6s, for: 8s }]`);
    expect(outage).toContain("waited for records that p1 had sent to b1 with acks=0");
    expect(screen).not.toMatch(/acknowledged record|cause unknown/i);
    expect(screen).toMatch(/Unproven .*no acknowledged write lost/);
  });

  test.each(["pause", "power-off"])(
    "says that a wait outlasted the election after a %s",
    (kind) => {
      const { outage } = trial(`duration: 35s
${ORDERS}
producers: [{ rate: 2 }]
faults: [{ ${kind}: b1, at: 2s, for: 26s }]`);
      expect(outage).toMatch(/the leader b1\n.*still waited for the former leader b1/);
    },
  );

  test("blames min.insync.replicas for reads that stop while acks=1 still writes", () => {
    const { result } = trial(`kafka: 4.4
timeouts: fast
duration: 14s
${ORDERS}
producers: [{ rate: 10, config: { acks: 1 } }]
consumers: [{ count: 1 }]
faults: [{ partition: b1, peers: "b2, b3", at: 2s, for: 11s }]`);
    const reads = result.outcome.outages.find(({ of }) => of === "reads");
    expect(causesOf(reads).at(-1)?.reason).toMatch(/b1, which had 1 replica in sync, 2 required$/);
  });

  test.each([
    ["replica.fetch.min.bytes: 100000", "disk-stall: b1", /^replica.fetch.min.bytes was not/],
    ["replica.fetch.min.bytes: 100000", "slow: b2, by: 1ms", /^replica.fetch.min.bytes was not/],
    ["log.flush.interval.messages: 1", "disk-stall: b1", /^the disk was stalled at b1/],
  ])("with %s blames %s only if that held up the writes", (setting, fault, cause) => {
    const { result } = trial(`kafka: 4.4
duration: 8s
cluster: { controllers: 1, config: { replica.fetch.wait.max.ms: 1500, ${setting} } }
${ORDERS}
producers: [{ rate: 5 }]
faults: [{ ${fault}, at: 3s, for: 4s }]`);
    const causes = result.outcome.outages.flatMap(causesOf);
    expect(causes.find(({ to }) => to > 5_500_000).reason).toMatch(cause);
  });

  test("does not name a fault before it began", () => {
    const { result } = trial(`kafka: 4.4
duration: 45s
${ORDERS}
producers: [{ rate: 10 }]
faults: [{ pause: b2, at: 4s, for: 1s }, { pause: b1, at: 5s, for: 35s }]`);
    const [outage] = result.outcome.outages;
    const [first, second] = causesOf(outage);
    expect([first.root.nodes, second.root.nodes]).toEqual([["b2"], ["b1"]]);
    expect(second.from - first.from).toBeGreaterThan(800_000);
  });

  test("names a replica outside the ISR that holds back the high watermark", () => {
    const { outage } = trial(`kafka: 4.4
duration: 12s
cluster: { brokers: 4, controllers: 1, config: { replica.lag.time.max.ms: 4000, replica.socket.timeout.ms: 30000 } }
${ORDERS}
producers: [{ rate: 20, padding: 500 }]
admin: [{ at: 2s, reassign: orders-0, to: [1, 2, 4] }]
faults: [{ bandwidth: b4, peers: b1, direction: in, at: 1s, for: 11s, bytesPerSecond: 8000 }]`);
    expect(outage).toMatch(
      /^bandwidth was limited between b4 and b1.*leader b1, which waited for b4 to catch up/,
    );
  });

  test.each([
    ["controllers", 'kill: "ctl1, ctl2"', "ctl1, ctl2 were down, so the controllers had no quorum"],
    ["zookeeper", 'kill: "zk1, zk2"', "zk1, zk2 were down, so ZooKeeper had no quorum"],
    [
      "controllers",
      'pause: "ctl2, ctl3"',
      "ctl2, ctl3 were paused, so the controllers had no quorum",
    ],
  ])("with %s leads through the ISR to a lost quorum (%s)", (kind, fault, root) => {
    const { outage } = trial(`duration: 50s
cluster: { ${kind}: 3 }
${ORDERS}
producers: [{ rate: 10 }]
faults: [{ ${fault}, at: 2s, for: 45s }, { kill: b2, at: 6s, for: 5s }]`);
    expect(outage).toContain(
      `${root}, and the producer waited for the leader b1, which waited for b2 in the ISR, and b2 could not be removed`,
    );
  });

  test("blames a lost quorum only if the outage is shorter without it", () => {
    const cases = fc.record({
      mode: fc.constantFrom("zookeeper", "controllers"),
      fault: fc.constantFrom(
        "pause: b1",
        "pause: b3",
        "partition: b2, peers: brokers",
        "partition: b1",
      ),
      seconds: fc.constantFrom(3, 5, 50),
    });
    // The quorum's loss prolongs only the first of these outages.
    const examples = [
      [{ mode: "controllers", fault: "pause: b1", seconds: 50 }],
      [{ mode: "zookeeper", fault: "pause: b3", seconds: 3 }],
    ];
    const property = fc.property(cases, ({ mode, fault, seconds }) => {
      const [alone, both] = ["", `, { kill: majority(${mode}), at: 4s, for: 55s }`].map((quorum) =>
        trial(`duration: 60s
cluster: { ${mode}: 3 }
${ORDERS}
producers: [{ rate: 2 }]
faults: [{ ${fault}, at: 5s, for: ${seconds}s }${quorum}]`),
      );
      const added = both.result.outcome.longestOutage - alone.result.outcome.longestOutage;
      for (const text of [both.outage, both.spans]) {
        if (added < 1e6) expect(text).not.toContain("no quorum");
        else if (fault.startsWith("pause")) expect(text).toContain("no quorum");
      }
    });
    fc.assert(property, { seed: 1, numRuns: examples.length + sized(0, 16), examples });
  });

  test.each([1500, 4000])("counts each of the outages that linger.ms=%i causes in a row", (ms) => {
    const { result, screen } = trial(`duration: 20s
${ORDERS}
producers: [{ rate: 4, config: { linger.ms: ${ms} } }]
consumers: []`);
    expect(screen).toContain(`the longest of ${result.outcome.outages.length} outages`);
  });

  test.each([1, 5])(
    "calls no record unreadable without a read, after %i servers were wiped",
    (count) => {
      const { result } = trial(`timeouts: fast
duration: 4s
cluster: { zookeeper: ${count} }
${ORDERS}
producers: [{ rate: 2 }]
faults: [{ wipe-disk: zookeeper, at: 2s, for: 1s }]`);
      expect(result.history.some(({ final }) => final)).toBe(true);
      expect(brokenBy({ of: "loss" }, result)).toBeNull();
    },
  );

  test("does not blame a faulty node that the partition does not depend on", () => {
    const { result } = trial(`timeouts: fast
duration: 12s
cluster: { brokers: 4, controllers: 3 }
${ORDERS}
producers: [{ rate: 10 }]
faults: [{ kill: b4, at: 1s }, { latency: p1, by: 2ms, at: 1s }, { pause: b2, at: 6s, for: 4s }]`);
    const roots = result.outcome.outages.flatMap((outage) =>
      causesOf(outage).map(({ root }) => root?.nodes),
    );
    expect(new Set(roots.flat())).toEqual(new Set(["b2"]));
  });

  test("explains a cluster that does not converge", () => {
    const { result } = trial(`timeouts: fast
duration: 3s
converge: 10ms
cluster: { controllers: 1 }
${ORDERS}
producers: [{ rate: 10 }]
faults: [{ kill: brokers, at: 2s }]`);
    const [finding] = [...result.violations, ...result.outside].filter(
      ({ check }) => check === "Convergence",
    );
    expect(finding?.observed).toMatch(
      /; b1 had been down, so writes to orders-0 waited for the leader b1/,
    );
  });
});

describe("a fault that has ended", () => {
  const causes = (text: string) =>
    trial(`kafka: 4.4\ntimeouts: fast\n${text}`).result.outcome.outages.flatMap(causesOf);
  const reasonAt = (seconds: number, text: string) =>
    causes(text).find(({ from, to }) => from <= seconds * 1e6 && seconds * 1e6 < to)?.reason;

  test("is not blamed for a broker whose clock was set back", () => {
    const reason = reasonAt(
      25,
      `duration: 30s
cluster: { controllers: 3 }
topics: [{ name: orders, replicas: [[2, 3]] }]
producers: [{ rate: 2 }]
faults: [{ session-expiry: b3, at: 1s, for: 1s }, { clock-jump: b3, by: -35s, at: 1500ms }, { kill: b2, at: 3s }]`,
    );
    expect(reason).toMatch(/^the clock of b3 was set back/);
  });

  test("is not blamed for a later restart", () => {
    const reason = reasonAt(
      4,
      `duration: 7s
cluster: { controllers: 1 }
topics: [{ name: orders, replicas: [[3]] }]
producers: [{ rate: 2 }]
faults: [{ kill: ctl1, at: 2s, for: 100ms }, { kill: b3, at: 3s, for: 100ms }]`,
    );
    expect(reason).toMatch(/^b3.* had been down/);
  });

  test.each([1, 2].flatMap((count) => [1, 7].map((down) => [count, down])))(
    "with %i members and %is of downtime, the session is blamed only if it delays a running member",
    (count, down) => {
      const reasons = causes(`duration: 12s
topics: [{ name: orders, partitions: 2 }]
producers: [{ rate: 4 }]
consumers: [{ count: ${count}, group: g, config: { session.timeout.ms: 4000, heartbeat.interval.ms: 300 } }]
faults: [{ kill: c1, at: 3s, for: ${down}s }]`).map(({ reason }) => reason);
      expect(reasons).not.toEqual([]);
      expect(reasons.join().includes("session.timeout.ms")).toBe(count > 1 || down < 4);
    },
  );

  test("is blamed for the session that a member left behind", () => {
    const reasons = causes(`duration: 16s
topics: [{ name: orders, partitions: 2 }]
producers: [{ rate: 4, start: 8s }]
consumers: [{ count: 2, group: g, config: { session.timeout.ms: 10000 } }]
faults: [{ kill: c2, at: 3s, for: 100ms }]`).map(({ reason }) => reason);
    expect([...new Set(reasons)]).toEqual([
      "c2 had been down, so the group waited for the session of c2 to expire (session.timeout.ms)",
    ]);
  });

  test("blames a delayed refresh, and metadata.max.age.ms only for as long as it lasts", () => {
    const all = causes(`duration: 14s
topics: [{ name: orders }]
producers: [{ rate: 4, config: { metadata.max.age.ms: 500 } }]
consumers: [{ group: g, config: { metadata.max.age.ms: 3000, request.timeout.ms: 20000 } }]
faults: [{ delay-messages: c1, type: Metadata.response, by: 9s, times: 1, at: 2s, for: 4s }]
admin: [{ add-partitions: orders, count: 2, at: 2s }]`);
    const blamed = all.filter(({ reason }) => reason.includes("metadata.max.age.ms"));
    expect(all.some(({ reason }) => /delayed at c1.*waited for a response/.test(reason))).toBe(
      true,
    );
    // The refresh itself may take a retry.
    for (const { from, to } of blamed) expect(to - from).toBeLessThan(4_500_000);
  });

  test("does not explain a partition that is never assigned", () => {
    const reason = reasonAt(
      10,
      `duration: 7s
converge: 10s
topics: [{ name: orders }]
producers: [{ rate: 4, config: { metadata.max.age.ms: 1000 } }]
consumers: [{ group: g, protocol: consumer, static: true, migrates: true }]
faults: [{ stop: c1, at: 3s, for: 100ms }]
admin: [{ add-partitions: orders, count: 2, at: 5s }]`,
    );
    expect(reason).toBe("cause unknown: the group left the partition without an owner");
  });
});

describe("min.insync.replicas in the brokers' files", () => {
  const stricter = (release: string) =>
    trial(`kafka: "${release}"
timeouts: fast
duration: 30s
cluster: { brokers: 3, controllers: 1 }
topics: [{ name: orders }]
producers: [{ rate: 5 }]
admin:
${[1, 2, 3].map((id) => `  - { at: 1s, reconfigure: b${id}, set: { min.insync.replicas: 3 } }`).join("\n")}
faults: [{ rolling-restart: brokers, at: 2s, for: 1s, by: 3s }, { stop: b3, at: 20s, for: 8s }]`);

  test("has no effect with eligible leader replicas", () => {
    expect(stricter("4.4").screen).not.toContain("3 required");
  });

  test("makes the leader reject writes without them", () => {
    const { outage, screen } = stricter("4.0");
    expect(outage).toMatch(
      /^b3 was down, .*2 replicas in sync, 3 required \(NOT_ENOUGH_REPLICAS\)$/m,
    );
    expect(screen).not.toContain("Warning");
  });
});

describe("the numbers", () => {
  test("the first line says that a group fell behind", () => {
    const { screen } = trial(`duration: 60s
topics: [{ name: jobs, partitions: 2 }]
producers: [{ rate: 10 }]
consumers: [{ group: workers, commit: after, processing: 200ms, config: { max.poll.records: 20 } }]`);
    expect(screen).toMatch(
      /^PASSED .*workers fell [23]\d\d records behind\n +Held .*\n +Load .*\n +Lag +workers was/,
    );
  });

  test("a group that was away shows how long it took to catch up", () => {
    const { result } = trial(`duration: 45s
topics: [{ name: jobs }]
producers: [{ rate: 10 }]
consumers: [{ group: workers, commit: after, processing: 50ms, config: { max.poll.records: 1 } }]
faults: [{ stop: c1, at: 10s, for: 7s }]`);
    const [{ records = 0, at = 0, caughtUpAt = null } = {}] = result.outcome.backlogs ?? [];
    // The member gains 10 records a second on the producer.
    expect(records).toBeGreaterThan(69);
    expect(((caughtUpAt ?? 0) - at) / 1e6 / (records / 10)).toBeCloseTo(1, 0);
  });

  test("every record that was due is acknowledged, failed or counted as never sent", () => {
    const { result } = trial(`kafka: 4.1
duration: 60s
${ORDERS}
producers: [{ rate: 50, maxOpen: 100, config: { delivery.timeout.ms: 35000 } }]
faults: [{ stop: "b1, b2", at: 5s, for: 50s }]`);
    const { acknowledged, refused, indeterminate, unsent = 0 } = result.outcome;
    expect(acknowledged + refused + indeterminate + unsent).toBe(3000);
    expect(formatSummary(summarize(result, true))).toMatch(
      /Load +50 records\/s offered.*\n +2,\d\d\d records due but never sent/,
    );
  });

  test("an outage includes the records that retention deleted before they were read", () => {
    const { result } = trial(`duration: 4m
cluster: { config: { log.retention.check.interval.ms: 5000 } }
topics: [{ name: wal, config: { retention.ms: 20000, segment.ms: 5000 } }]
producers: [{ rate: 1 }]
consumers: [{ group: mirror, commit: after }]
faults: [{ stop: c1, at: 30s, for: 3m }]`);
    expect(brokenBy({ of: "unavailable", longerThan: 178e6 }, result)).not.toBeNull();
  });

  test.each(["0ms", "1ms"])("a group counts records, not markers (processing %s)", (processing) => {
    const { result } = trial(`timeouts: fast
duration: 12s
topics: [{ name: accounts }]
transfers: { count: 2, aborts: 30 }
consumers: [{ group: audit, commit: after, processing: ${processing}, config: { isolation.level: read_committed } }]
faults: [{ stop: c1, at: 5s, for: 2s }]`);
    const [group] = result.groups ?? [];
    expect(group).toMatchObject({ skipped: 0, again: 0, gaps: [] });
    expect(group?.processed).toBeLessThanOrEqual(result.outcome.acknowledged);
    expect(result.outcome.lag?.records).toBeLessThan(result.outcome.acknowledged / 3);
  });

  test("a group's unprocessed records are counted in a recreated topic", () => {
    const { result } = trial(`timeouts: fast
duration: 40s
topics: [{ name: orders }]
producers: [{ rate: 20 }]
consumers: [{ group: billing, commit: before, processing: 100ms, config: { max.poll.records: 30 } }]
admin: [{ at: 4s, delete-topic: orders }, { at: 6s, create-topic: orders }]
faults: [{ kill: c1, at: 25s, for: 1s }]`);
    const [group] = result.groups ?? [];
    expect(group?.gaps[0]).toMatchObject({ incarnation: 2 });
    expect(result.outcome.skipped).toBe(group?.skipped);
  });
});
