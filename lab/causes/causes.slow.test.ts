import { expect, test } from "vitest";
import { formatSummary, summarize } from "../../src/analysis/summary/summary.ts";
import { findingsOf } from "../../src/trial/failure/findings.ts";
import { causesOf } from "../../src/trial/outcome/outages/outages.ts";
import { runTrial } from "../../src/trial/trial.ts";
import { withFresh } from "../../src/util/testing/samples.ts";
import { resolved } from "../recount/scenarios.ts";
import { sampleCases } from "./cases.ts";
import { gradeCauses } from "./oracle.ts";

function run(fields: string, kafka = "4.4") {
  const text = `name: causes\ndescription: A test.\nkafka: ${kafka}\n${fields}`;
  const result = runTrial({ scenario: resolved({ text, seed: "1" }), seed: "1" });
  const [screen, verbose] = [false, true].map((all) => formatSummary(summarize(result, all)));
  return { result, screen, verbose };
}

const SHORT = "timeouts: fast\nduration: 14s";

test("losses and outages name the fault without which they do not occur, and no other", () => {
  const grades = withFresh(sampleCases("model", 25, 1), (seed) =>
    sampleCases("model", 100, seed),
  ).flatMap(gradeCauses);
  expect(grades.filter(({ grade }) => grade !== "named")).toEqual([]);
  expect(grades.filter(({ harm }) => harm === "loss").length).toBeGreaterThan(2);
  expect(grades.length).toBeGreaterThan(15);
});

test("a broker that stops after it has answered is not blamed, and acks=0 leads to a stalled disk", () => {
  const cases = sampleCases("model", 42, 9).filter(({ seed }) => seed === "22" || seed === "42");
  const grades = cases.flatMap(gradeCauses).filter(({ harm }) => harm === "outage");
  expect(grades).toMatchObject([{ grade: "named" }, { grade: "named" }]);
});

test("a span neither blames a lossy link for a stalled disk, nor calls its cause unknown", () => {
  const cases = sampleCases("model", 94, 10).filter(({ seed }) =>
    ["25", "42", "94"].includes(seed),
  );
  const grades = cases.flatMap(gradeCauses).filter(({ harm }) => harm === "outage");
  expect(grades).toMatchObject(Array(3).fill({ grade: "named" }));
});

test("a span blames no light fault on the client's own link", () => {
  const base = `name: causes\ndescription: A test.\nkafka: 3.9\ntimeouts: fast\nduration: 9s
topics: [{ name: orders, replicas: [[1, 2]], config: { flush.messages: 1 } }]
producers: [{ rate: 10, config: { acks: 1 } }]
consumers: [{}]\n`;
  const suspect = { kind: "disk-stall", at: 3000, rest: "b1, for: 4s" };
  const grades = [
    { kind: "loss", at: 500, rest: "p1, rate: 3%" },
    { kind: "loss", at: 500, rest: "c1, rate: 3%" },
    { kind: "delay-messages", at: 500, rest: "b1, peers: p1, type: Produce.request, by: 150ms" },
  ].flatMap((other) => gradeCauses({ seed: "1", base, suspect, faults: [other, suspect] }));
  expect(grades.filter(({ grade }) => grade !== "named")).toEqual([]);
  expect(grades.length).toBeGreaterThan(1);
});

test.each([
  ["4.4", "kill: b1", "broker.session.timeout.ms", 3000, 60_000],
  ["3.9", "pause: b1", "zookeeper.session.timeout.ms", 4000, 60_000],
  ["4.4", "power-off: b2", "broker.session.timeout.ms", 3000, 60_000],
  ["3.9", "kill: b2", "zookeeper.session.timeout.ms", 4000, 60_000],
  ["4.4", "partition: b2, peers: b1", "replica.lag.time.max.ms", 2000, 6000],
  ["3.9", "pause: b2", "replica.lag.time.max.ms", 2000, 4000],
])("on %s, the wait after %s names %s, and follows it", (kafka, fault, setting, ms, lag) => {
  const waitWith = (value) => {
    const config = JSON.stringify({ "replica.lag.time.max.ms": lag, [setting]: value });
    const { outcome } = run(
      `duration: 25s
cluster: { config: ${config} }
topics: [{ name: orders, replicas: [[1, 2, 3]] }]
producers: [{ rate: 2 }]
faults: [{ ${fault}, at: 2s }]`,
      kafka,
    ).result;
    return outcome.outages
      .flatMap(({ spans }) => spans)
      .filter(({ description }) => description.endsWith(`(${setting})`))
      .reduce((sum, { from, to }) => sum + to - from, 0);
  };
  expect(waitWith(ms + 6000) - waitWith(ms)).toBeGreaterThan(3e6);
});

test.each(["kill: b2", "partition: p1", "disk-hang: b1"])(
  "under %s, failed sends and a failed condition have a state of their outage",
  (fault) => {
    const { result } = run(`${SHORT}
topics: [{ name: orders, replicas: [[1, 2]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 5, config: { request.timeout.ms: 1000, delivery.timeout.ms: 2000 } }]
faults: [{ ${fault}, at: 2s, for: 9s }]`);
    const states = result.outcome.outages.flatMap(({ spans }) =>
      spans.map((span) => span.description),
    );
    const failed = result.harmedRecords.filter(({ figure }) =>
      /refused|indeterminate/.test(figure),
    );
    expect(failed.length).toBeGreaterThan(0);
    for (const { cause } of [...failed, findingsOf(result, { failOn: ["unavailable"] })[0]])
      expect(states).toContain(cause.reason);
  },
);

const blamedKinds = ({ outcome }) => [
  ...new Set(
    outcome.outages
      .flatMap((outage) => causesOf(outage).flatMap(({ root }) => root?.faults ?? []))
      .map(({ kind }) => kind),
  ),
];

test("a controller's failover is not blamed while the only replica is still cut off", () => {
  const { result } = run(`${SHORT}
topics: [{ name: orders, replicas: [[1]] }]
producers: [{ rate: 5 }]
faults: [{ latency: b1, for: 5s, by: 1500ms, at: 4467ms }, { kill: controller, for: 3s, at: 7861ms }]`);
  expect(blamedKinds(result)).toEqual(["latency"]);
});

test("a weak fault on the client's link does not outweigh a follower that holds up the writes", () => {
  const base = `name: causes\ndescription: A test.\ntimeouts: fast\nduration: 8s
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { flush.messages: 1 } }]
producers: [{ rate: 5 }]
consumers: []\n`;
  const suspects = [
    { kind: "disk-stall", at: 2000, rest: "b2, for: 5s" },
    { kind: "latency", at: 2000, rest: "b2, peers: b1, by: 800ms, for: 5s" },
  ];
  const others = [
    { kind: "loss", at: 1000, rest: "p1, rate: 1%" },
    { kind: "delay-messages", at: 1000, rest: "b1, peers: p1, type: Produce.request, by: 300ms" },
  ];
  const grades = suspects.flatMap((suspect) =>
    others.flatMap((other) => gradeCauses({ seed: "1", base, suspect, faults: [other, suspect] })),
  );
  expect(grades.filter(({ grade }) => grade !== "named")).toEqual([]);
  expect(grades.length).toBeGreaterThan(2);
});

test.each([
  ["4.4", "controllers"],
  ["3.9", "zookeeper"],
])("on %s, stalled disks that delay a failover are named with the kill", (kafka, quorum) => {
  const fields = `${SHORT}
topics: [{ name: orders, replicas: [[1, 2, 3]] }]
producers: [{ rate: 5 }]
faults: [{ disk-stall: ${quorum}, at: 3s, for: 9s }, { kill: b1, at: 4s }]`;
  expect(blamedKinds(run(fields, kafka).result).sort()).toEqual(["disk-stall", "kill"]);
});

test("an open transaction leads to the fault that stopped its producer", () => {
  const { screen, result } = run(`${SHORT}
topics: [{ name: orders, replicas: [[1, 2, 3]] }]
transfers: { count: 2, rate: 3, config: { transaction.timeout.ms: 8000 } }
consumers: [{ config: { isolation.level: read_committed } }]
faults: [{ kill: t1, when: high-watermark(orders-0) reaches 13 }]`);
  expect(screen).toMatch(/a transaction of t1 is still open/);
  expect(blamedKinds(result)).toEqual(["kill"]);
});

test("a story counts only the records that its restart lost, and names a second one", () => {
  const fields = `${SHORT}
topics: [{ name: orders, replicas: [[1]] }]
producers: [{ rate: 10 }]
faults:
  - { bit-rot: b1, at: 3s, entries: 3 }
  - { power-off: b1, at: 6s, for: 1s, unsynced: kept, torn: never }`;
  const { story } = run(`${fields}\n  - { wipe-disk: b1, at: 9s, for: 1s }`, "3.9").result;
  expect(story.flatMap(({ lost }) => lost ?? [])).toEqual([run(fields, "3.9").result.outcome.lost]);
  expect(story.flatMap(({ faults }) => faults).map(({ kind }) => kind)).toContain("wipe-disk");
});

test("an outage leads from a full disk to the client's error", () => {
  const { result, screen, verbose } = run(`${SHORT}
topics: [{ name: orders, replicas: [[1, 2]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 5 }]
faults: [{ disk-full: b2, at: 1s }]`);
  const failed = result.history.filter(({ error }) => error === "TIMEOUT").length;
  expect(screen).toMatch(
    /Failed sends .*the ISR lacks b2.*Outage .*waits for b2, which is down.*disk-full b2/s,
  );
  expect(verbose).toMatch(/rejected .*\d+ Produce requests with NOT_ENOUGH_REPLICAS/);
  expect(verbose).toContain(`p1 failed ${failed} sends with TIMEOUT`);
  expect(result.story).toEqual([]);
});

test("an outage names the operation that caused it", () => {
  const { screen } = run(`${SHORT}
topics: [{ name: orders }]
producers: [{ rate: 5 }]
admin: [{ configure: orders, set: { max.message.bytes: 20 }, at: 2s }]`);
  expect(screen).toMatch(
    /Outage .*exceed max.message.bytes.*operator: configure orders: max.message.bytes=20/s,
  );
});

test("rejected requests for an internal topic are counted", () => {
  const { verbose } = run(
    `${SHORT}
topics: [{ name: orders, replicas: [[1]] }]
producers: [{ rate: 5 }]
consumers: [{ group: app }]
faults: [{ kill: "b2, b3", at: 0s }, { pause: c1, at: 0s, for: 4s }]
cluster: { brokers: 3, zookeeper: 1 }`,
    "3.9",
  );
  expect(verbose).toMatch(
    /\d+ FindCoordinator requests for __consumer_offsets with COORDINATOR_NOT/,
  );
});

test.each([10_000, 30_000])("no reads is the consumer's gap if the producer waits %i ms", (ms) => {
  const { result } = run(`duration: 45s
topics: [{ name: orders, replicas: [[1, 2, 3]] }]
producers: [{ rate: 5, maxOpen: 1000, config: { request.timeout.ms: ${ms} } }]
consumers: [{ group: app }]
faults: [{ power-off: b1, at: 8s }]`);
  // The consumer waits for its own request.timeout.ms.
  expect(result.outcome.downtime.reads / 1e6).toBeCloseTo(30, 0);
});

test("the story of a loss does not blame a harmless fault", () => {
  const { result, screen } = run(`${SHORT}
topics: [{ name: orders, replicas: [[1, 2]] }]
producers: [{ rate: 5, config: { acks: 1 } }]
faults: [{ slow-disk: b2, by: 1ms, at: 1s }, { partition: b1, peers: servers, at: 2s, for: 6s }]`);
  expect(result.story.map(({ description }) => description).join("\n")).toMatch(
    /^partition b1.*^b1 acknowledges.*^b2 is elected.*^b1 truncates/ms,
  );
  expect(result.story.flatMap(({ faults }) => faults)).toMatchObject([{ index: 1 }]);
  expect(result.story.map(({ at }) => at)).toContain(result.timeline[2].at);
  expect(screen.split("\n")[1]).toMatch(/Lost .*\(acks-1\)/);
  expect(screen).toMatch(/Not held.*Story .*the load starts/s);
});

test.each([
  ["power-off: b1", 1, "300ms"],
  ["power-off: brokers", "all", "80ms"],
  ["wipe-disk: b1", 1, "900ms"],
])("no broker acknowledges after %s in the story (acks=%s, latency %s)", (fault, acks, by) => {
  const { result } = run(`${SHORT}
topics: [{ name: orders, replicas: [[1]] }]
producers: [{ rate: 50, config: { acks: ${acks} } }]
faults: [{ latency: p1, by: ${by}, at: 1s, for: 5s }, { ${fault}, at: 4s, for: 1s }]`);
  const line = (pattern) => result.story.find(({ description }) => pattern.test(description));
  const [, until] = /until ([\d.]+)s/.exec(line(/acknowledges/).description);
  expect(until * 1e6).toBeLessThanOrEqual(line(/^(power|wipe)/).at + 1000);
});

test("a harmless fault is not blamed although it hits the same broker or client", () => {
  const base = `name: causes\ndescription: A test.\nkafka: 4.4\n${SHORT}
topics: [{ name: orders, replicas: [[1]], config: { flush.messages: 1 } }]
producers: [{ rate: 3 }]
consumers: []\n`;
  const suspects = [
    { kind: "wipe-disk", at: 6000, rest: "b1, for: 1s" },
    { kind: "disk-stall", at: 6000, rest: "b1, for: 2500ms" },
  ];
  const others = [
    ...["kill", "power-off"].map((kind) => ({ kind, at: 2000, rest: "b1, for: 1s" })),
    { kind: "latency", at: 1000, rest: "p1, by: 100ms" },
  ];
  const grades = suspects.flatMap((suspect) =>
    others.flatMap((other) => gradeCauses({ seed: "1", base, suspect, faults: [other, suspect] })),
  );
  expect(grades.filter(({ grade }) => grade !== "named")).toEqual([]);
  expect(grades.length).toBeGreaterThan(3);
});

test.each(["latency: b1, by: 1ms", "loss: c1, rate: 2%"])(
  "%s is not blamed for an outage that a setting causes",
  (fault) => {
    const { result } = run(`${SHORT}
topics: [{ name: orders, replicas: [[1]] }]
producers: [{ rate: 5 }]
consumers: [{ config: { fetch.min.bytes: 100000, fetch.max.wait.ms: 4000, request.timeout.ms: 10000 } }]
faults: [{ ${fault}, at: 1s }]`);
    const causes = result.outcome.outages.flatMap(causesOf);
    expect(causes.length).toBeGreaterThan(0);
    expect(causes.flatMap(({ root }) => root?.faults ?? [])).toEqual([]);
  },
);

test("rejected timestamps name the clock that was wrong", () => {
  const base = `name: causes\ndescription: A test.\nkafka: 4.4\ntimeouts: fast\nduration: 6s
topics: [{ name: orders, replicas: [[1]], config: { message.timestamp.after.max.ms: 1000 } }]
producers: [{ rate: 5 }]
consumers: []\n`;
  const other = { kind: "clock-offset", at: 500, rest: "p1, by: 20ms" };
  const grades = [
    { kind: "clock-offset", at: 2000, rest: "p1, by: 1h, for: 3s" },
    { kind: "clock-jump", at: 2000, rest: "p1, by: 5s" },
    { kind: "clock-offset", at: 2000, rest: "b1, by: -3s, for: 3s" },
    { kind: "clock-drift", at: 2000, rest: "p1, ppm: 900000" },
  ].flatMap((suspect) => gradeCauses({ seed: "1", base, suspect, faults: [other, suspect] }));
  expect(grades).toMatchObject(Array(4).fill({ grade: "named" }));
});

test.each(["", "{}", "{ group: app }"])(
  "unreadable records have a cause with consumers [%s]",
  (consumers) => {
    const { result, screen } = run(
      `timeouts: fast
duration: 4s
converge: 10s
topics: [{ name: orders, replicas: [[1]] }]
producers: [{ rate: 10 }]
consumers: [${consumers}]
faults: [{ bit-rot: b1, at: 3s, entries: 5 }]`,
      "3.9",
    );
    expect(result.outcome.unreadable).toBeGreaterThan(0);
    expect(screen).toMatch(/Unreadable +\d+ in orders-0 .*\(unreadable-batch\)/);
  },
);

test.each([
  ["kill", "pause"],
  ["power-off", "partition"],
])("each span names the faults of its own time: %s, then %s", (first, second) => {
  const { result } = run(`timeouts: fast\nduration: 20s
topics: [{ name: orders, replicas: [[1]] }]
producers: [{ rate: 5 }]
faults: [{ ${first}: b1, at: 2s, for: 3s }, { ${second}: b1, at: 13s, for: 3s }]`);
  const writes = result.outcome.outages.filter(({ of }) => of === "writes");
  expect(writes.map(({ spans }) => spans[0].faults.map(({ kind }) => kind))).toEqual([
    [first],
    [second],
  ]);
  for (const outage of writes) {
    expect(outage).not.toHaveProperty("causes");
    for (const { from, to, causes } of outage.spans)
      expect([...causes.map((cause) => cause.from), to]).toEqual([
        from,
        ...causes.map((cause) => cause.to),
      ]);
  }
});
