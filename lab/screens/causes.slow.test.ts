/** A screen keeps the causes and the symptoms of an incident, whatever else it has to leave out. */
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { covered } from "../../src/observe/spans.ts";
import { formatTime, SECOND } from "../../src/sim/index.ts";
import { runTrial } from "../../src/trial/trial.ts";
import { sized } from "../../src/util/testing/samples.ts";
import { resolved } from "../recount/scenarios.ts";
import { recordTrace } from "./evidence.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const BASE = {
  timeouts: "fast",
  duration: "14s",
  cluster: { config: { "offsets.topic.num.partitions": 1 } },
  topics: [{ name: "orders", partitions: 2, config: { "min.insync.replicas": 2 } }],
  producers: [{ rate: 6 }],
};

const oneLine = (text) => text.replace(/\s+/g, " ");
const rowOf = (label, screen) =>
  oneLine(new RegExp(`^ {2}${label} .*(\\n {3}.*)*`, "m").exec(screen)?.[0] ?? "");

async function screenOf(fields, ...flags) {
  folder.write("s.yaml", JSON.stringify({ ...BASE, ...fields }));
  const { out, err } = await folder.trial("run", "s.yaml", "--seed", "1", ...flags);
  expect(out, err).not.toBe("");
  return out;
}

function trialOf(fields, trace) {
  const scenario = resolved({ text: JSON.stringify({ ...BASE, ...fields }), seed: "1" });
  const onWorld = ({ world }) => recordTrace(world, trace);
  return runTrial({ scenario, seed: "1", onWorld, invariants: false });
}

const KINDS = {
  kill: {},
  pause: {},
  stop: {},
  "power-off": {},
  partition: {},
  "disk-full": {},
  loss: { rate: "60%" },
  latency: { by: "5ms" },
};

/** Each fault has its own time, by which a screen shows it. */
function scenarios() {
  const fault = fc.record({
    kind: fc.constantFrom(...Object.keys(KINDS)),
    target: fc.constantFrom("b1", "b2", "b3", "quorum", "c1"),
    at: fc.integer({ min: 5, max: 90 }),
    lasts: fc.constantFrom("300ms", "2s", "5s"),
  });
  return fc
    .record({
      kafka: fc.constantFrom("3.9", "4.4"),
      acks: fc.constantFrom("all", 1),
      faults: fc.uniqueArray(fault, {
        minLength: 1,
        maxLength: 5,
        size: "max",
        selector: (f) => f.at,
      }),
    })
    .map(({ kafka, acks, faults }) => ({
      kafka,
      producers: [{ rate: 6, config: { acks } }],
      consumers: [{ group: "app", count: 2 }],
      faults: faults.map(({ kind, target, at, lasts }, i) => ({
        [target === "c1" && kind === "disk-full" ? "kill" : kind]:
          target === "quorum" ? `${kafka === "3.9" ? "zk" : "ctl"}${(i % 3) + 1}` : target,
        at: `${at}00ms`,
        for: lasts,
        ...KINDS[kind],
      })),
    }));
}

const timeOf = ({ at }, { phases }) => phases[0].to + 1000 * Number.parseInt(at, 10);

test("up to five written faults are all in the story, with the new controller and the worst state", async () => {
  const property = fc.asyncProperty(scenarios(), async (fields) => {
    const [screen, trace] = [await screenOf(fields), []];
    const result = trialOf(fields, trace);
    const story = rowOf("Story", screen);
    for (const fault of fields.faults) {
      const [kind, target] = Object.entries(fault)[0];
      const time = formatTime(timeOf(fault, result));
      expect(story, screen).toMatch(new RegExp(`${time} [^.]*?(${kind}[^.]*?${target})`));
    }
    const [first, second] = trace.filter(({ kind }) => kind === "ControllerElected");
    const kill = fields.faults.find((fault) => fault.kill === first.node && fault.for === "5s");
    if (kill && second && fields.faults.length === 1)
      expect(story, screen).toContain(`${second.node} becomes the controller`);
    const { offline, underMinIsr } = result.outcome.topicHealth.user;
    const worst = offline >= SECOND ? "offline" : underMinIsr >= SECOND ? "under min ISR" : "";
    expect(rowOf("Health", screen), screen).toContain(worst);
  });
  await fc.assert(property, { numRuns: sized(4, 200), endOnFailure: true });
}, 1_800_000);

test.each([
  ["3.9", "pause", "controller", /pause b\d .*b\d becomes the controller/],
  ["4.4", "kill", "controller", /kill ctl\d .*ctl\d becomes the controller/],
  ["3.9", "power-off", "zk-leader", /power-off zk\d .*ZooKeeper elects zk\d/],
  ["4.4", "kill", "leader(orders-1)", /kill b\d.* b\d is elected leader of orders/],
])("on Kafka %s, a %s of the %s keeps its election on a full screen", async (...row) => {
  const [kafka, kind, target, election] = row;
  const others = [9, 10, 11, 12].map((at) => ({ kill: "p1", at: `${at}s`, for: "100ms" }));
  const screen = await screenOf({
    kafka,
    producers: [{ rate: 6, config: { "enable.idempotence": false } }],
    faults: [{ [kind]: target, at: "1s", for: "6s" }, ...others],
  });
  expect(rowOf("Story", screen), screen).toMatch(election);
  expect(rowOf("Story", screen).match(/kill p1/g)).toHaveLength(4);
});

const NOISE = [1, 2, 3, 4, 5].map((at) => ({ latency: "p1", by: "1ms", at: `${at}s`, for: "1s" }));

test("a dead connection between voters is blamed among many faults", async () => {
  const screen = await screenOf({
    cluster: { brokers: 0, zookeeper: 3 },
    topics: [],
    producers: [],
    zookeeperClients: { count: 1, rate: 1 },
    faults: [
      ...NOISE.map((fault) => ({ ...fault, latency: "zkc1" })),
      { "half-open": "zk-followers", peers: "zk-followers", at: "2500ms" },
      { kill: "zk-leader", at: "6s", for: "7s" },
    ],
  });
  expect(rowOf("Outage", screen), screen).toMatch(/no quorum, and zk\d has a half-open connection/);
  expect(rowOf("Story", screen), screen).toMatch(/half-open zk.*kill zk/);
});

test("a procedure's steps share a sentence, and a zone's failure names its clients", async () => {
  const screen = await screenOf({
    cluster: { brokers: 6, racks: ["a", "b"] },
    zones: { names: ["a", "b"], nodes: { p1: "a", c1: "a" } },
    consumers: [{ group: "app" }],
    faults: [
      { "rolling-restart": "brokers", at: "1s", for: "200ms", by: "1s" },
      { kill: "zone(a)", at: "10s", for: "1s" },
    ],
  });
  expect(rowOf("Story", screen), screen).toMatch(/stop b1.*5 more follow on b2, b3 and 3 more/);
  expect(rowOf("Story", screen), screen).toMatch(/kill .*b1, b3, b5, the clients [cp]1, [cp]1/);
});

test.each([
  [{ "disk-full": "b1" }, /b1 exits: the disk is full/, /b1.* is down with a full disk/],
  [{ "io-error": "b1" }, /b1 exits: the disk is failing/, /b1.* is down with a failing disk/],
])("a broker that exits under %j says why", async (fault, exit, wait) => {
  const topics = [{ name: "orders", replicas: [[1]] }];
  const screen = await screenOf({ topics, faults: [...NOISE, { ...fault, at: "6s", for: "6s" }] });
  expect(rowOf("Story", screen), screen).toMatch(exit);
  expect(rowOf("Outage", screen), screen).toMatch(wait);
});

test("each of two brokers whose disks fill up says so", async () => {
  const screen = await screenOf({
    converge: "5s",
    capacity: { b1: { disk: { size: "1MB" } }, b3: { disk: { size: "2MB" } } },
    producers: [{ rate: 10, padding: "50KB" }],
    faults: NOISE,
  });
  expect(rowOf("Story", screen), screen).toMatch(/b1 exits: the disk is full.*b3 exits: the disk/);
});

test("up to five actions of the operator are all in the story", async () => {
  const screen = await screenOf({
    faults: NOISE,
    admin: [
      { at: "1s", elect: "preferred" },
      ...[2, 3, 4].map((at) => ({
        at: `${at}s`,
        configure: "orders",
        set: { "retention.ms": at * 1e6 },
      })),
      { at: "6s", "create-topic": "orders" },
    ],
  });
  expect(rowOf("Story", screen).match(/operator: /g), screen).toHaveLength(5);
  expect(rowOf("Story", screen), screen).toContain("TOPIC_ALREADY_EXISTS");
});

test("an ISR does not wait for a full disk if another replica would do", async () => {
  const screen = await screenOf({
    faults: [
      { "disk-full": "b1", at: "1s", for: "12s" },
      { stop: "b3", at: "5s", for: "6s" },
    ],
  });
  expect(rowOf("Outage", screen), screen).toContain("the ISR lacks b1 and b3");
  expect(screen).not.toContain("it waits for b1");
});

test("no session is blamed while no quorum could end it", async () => {
  const screen = await screenOf({
    kafka: "4.4",
    cluster: { brokers: 3, controllers: 3, combined: true },
    faults: [{ "power-off": "brokers", at: "2s", for: "8s" }],
  });
  expect(rowOf("Outage", screen), screen).toMatch(/[78]\.\ds the leader b\d is down, and no other/);
});

test("a producer that blocks on a deleted partition does not blame its backoff", async () => {
  const sends = [
    { at: "1s", to: "orders-1" },
    { at: "4s", to: "orders-0" },
    { at: "5s", to: "orders-1" },
    { at: "5100ms", to: "orders-0" },
  ];
  const screen = await screenOf(
    {
      converge: "10s",
      producers: [{ sends, config: { "max.block.ms": 4000 } }],
      admin: [{ at: "2s", "delete-topic": "orders" }],
    },
    "--verbose",
  );
  expect(oneLine(screen)).toContain("p1 also needs orders-1; orders-1 has been deleted");
});

test("a cluster that never recovers is unhealthy for as long as its outage lasts", async () => {
  const { outcome } = trialOf(
    {
      converge: "10s",
      capacity: { b1: { disk: { size: "1MB" } } },
      topics: [{ name: "orders", replicas: [[1, 2]], config: { "min.insync.replicas": 2 } }],
      producers: [{ rate: 10, padding: "50KB" }],
    },
    [],
  );
  const spans = outcome.outages.flatMap((outage) => outage.spans);
  const blocked = spans.filter(({ state }) => state === "under-min-isr");
  expect(covered(blocked)).toBeGreaterThan(20 * SECOND);
  expect(outcome.health.underMinIsr).toBeGreaterThanOrEqual(covered(blocked));
});

test("among many faults, both of those behind the headline's second outage are told", async () => {
  const screen = await screenOf({
    cluster: { brokers: 4, config: { "offsets.topic.num.partitions": 1 } },
    topics: [
      { name: "orders", replicas: [[1, 2, 3]], config: { "min.insync.replicas": 2 } },
      { name: "mail", replicas: [[4]] },
    ],
    producers: [{ rate: 6 }],
    consumers: [{ group: "app", topics: ["mail"], commit: "after" }],
    faults: [
      ...NOISE,
      { stop: "b1", at: "500ms", for: "12s" },
      { kill: "c1", at: "2s", for: "11s" },
      { kill: "b2", at: "4s", for: "7s" },
    ],
  });
  expect(rowOf("Story", screen), screen).toMatch(/stop b1.*kill c1.*kill b2/);
});

test("a coordinator that moves is blamed for a dead member's longer session", async () => {
  const run = (...faults) =>
    screenOf({
      consumers: [{ group: "app", count: 2, config: { "session.timeout.ms": 6000 } }],
      faults: [{ kill: "c2", at: "3s", for: "11s" }, ...faults],
    });
  const moved = await run({ stop: "coordinator(app)", at: "6s", for: "7s" });
  expect(rowOf("Outage", moved), moved).toContain("a new coordinator restarts that timer");
  expect(await run()).not.toContain("a new coordinator");
});

test("a shutdown that hangs, and a partition in a failed directory, say so", async () => {
  const hung = await screenOf({
    kafka: "4.4",
    faults: [
      { kill: "ctl1, ctl2", at: "1s", for: "10s" },
      { stop: "b1", at: "3s", for: "3s" },
    ],
  });
  expect(rowOf("Story", hung), hung).toContain("b1 is killed before its shutdown has finished");
  const failed = await screenOf({
    cluster: { config: { "log.dirs": "/a,/b" } },
    topics: [{ name: "orders", replicas: [[2], [2]] }],
    faults: [{ "io-error": "b2", directory: "/b", at: "2s", for: "8s" }],
  });
  expect(rowOf("Outage", failed), failed).toContain("b2, which has an offline log directory");
});

test.each([
  ["3.9", "p1"],
  ["4.4", "p2"],
])(
  "on Kafka %s, the old leader acknowledged what %s lost behind a partition",
  async (kafka, cut) => {
    const screen = await screenOf({
      kafka,
      topics: [{ name: "orders", replicas: [[1, 2, 3]] }],
      producers: [6, 5].map((rate) => ({ rate, config: { acks: 1 } })),
      faults: [{ partition: `b1, ${cut}`, at: "1s", for: "12s" }],
    });
    expect(rowOf("Story", screen), screen).toMatch(/b1 acknowledges/);
    expect(rowOf("Story", screen), screen).not.toMatch(/b[23] (still )?acknowledges/);
  },
);

test("an outage has the min.insync.replicas of its time, and not a lower one from later", async () => {
  const screen = await screenOf({
    faults: [{ stop: "b2, b3", at: "1s", for: "12s" }],
    admin: [{ configure: "orders", set: { "min.insync.replicas": 1 }, at: "8s" }],
  });
  expect(rowOf("Outage", screen), screen).toContain("needs 2 replicas");
  expect(rowOf("Health", screen), screen).toContain("under min ISR");
});

test.each([
  ["8s", /when its transaction.timeout.ms expired.*aborts t1's transaction/],
  ["500ms", /when t1 reinitialized(?!.*aborts t1's)/],
])(
  "the transaction of a producer that is down for %s ends for the right reason",
  async (lasts, end) => {
    const screen = await screenOf({
      cluster: { config: { "transaction.abort.timed.out.transaction.cleanup.interval.ms": 500 } },
      producers: [],
      transfers: { count: 1, rate: 4, aborts: 0, config: { "transaction.timeout.ms": 4000 } },
      faults: [{ kill: "t1", when: "transaction(t1) grows", at: "2s", for: lasts }],
    });
    expect(oneLine(screen)).toMatch(end);
  },
);

test("among many faults, the story has the one that moved the leader to where records were lost", async () => {
  const screen = await screenOf({
    cluster: { config: { "auto.leader.rebalance.enable": false } },
    topics: [{ name: "orders", replicas: [[1, 2, 3]] }],
    producers: [{ rate: 6, config: { acks: 1 } }],
    faults: [
      ...NOISE,
      { stop: "b1", at: "500ms", for: "1s" },
      { partition: "b2", peers: "b1, b3", at: "7s", for: "2s" },
      { kill: "b2", at: "8s", for: "5s" },
    ],
  });
  expect(rowOf("Story", screen), screen).toMatch(/stop b1.*b2 is elected.*partition b2.*kill b2/);
});

test("a group that never settles has its rebalances after the load counted too", async () => {
  const config = { "max.poll.interval.ms": 1000, "max.poll.records": 20 };
  const consumers = [{ group: "app", count: 2, processing: "200ms", commit: "after", config }];
  const screen = await screenOf({
    duration: "8s",
    converge: "10s",
    producers: [{ rate: 20 }],
    consumers,
  });
  const [, until] = /rebalances \d+ times, until ([\d.]+)s/.exec(rowOf("Story", screen)) ?? [];
  expect(Number(until), screen).toBeGreaterThan(15);
});

test("a broker that finds another cluster in ZooKeeper says so", async () => {
  const faults = [
    { "wipe-disk": "zookeeper", at: "2s", for: "1s" },
    { kill: "brokers", at: "2s", for: "3s" },
  ];
  expect(rowOf("Story", await screenOf({ converge: "5s", faults }))).toMatch(
    /exits?: the cluster ID/,
  );
});

test("the error that clients kept getting, and a group that kept rebalancing, stay on a full screen", async () => {
  const screen = await screenOf({
    duration: "25s",
    consumers: [{ group: "app", count: 2 }],
    faults: [
      ...[1, 6, 11].map((at) => ({ stop: "c1", at: `${at}s`, for: "2s" })),
      { stop: "b2", at: "16s", for: "8s" },
      { stop: "b3", at: "17s", for: "7s" },
    ],
  });
  expect(rowOf("Story", screen), screen).toMatch(/group app rebalances \d+ times/);
  expect(rowOf("Story", screen), screen).toMatch(/writes to orders-\d: NOT_ENOUGH_REPLICAS/);
});

test.each([2, 7])(
  "%i topics whose latencies differ get a table without an outage",
  async (count) => {
    const names = Array.from({ length: count }, (_, i) => `t${i}`);
    const run = (linger) =>
      screenOf({
        duration: "4s",
        topics: names.map((name) => ({ name })),
        producers: [
          { topics: names.slice(0, -1), rate: 4 * count },
          { topics: names.slice(-1), rate: 4, config: { "linger.ms": linger } },
        ],
      });
    expect(await run(500)).toMatch(new RegExp(`\\n {2}t${count - 1} .* 50\\dms\\n`));
    expect(await run(0)).not.toContain("Topic");
  },
);

test("a screen is the same whether a setting is in the scenario, in a file or in a flag", async () => {
  const faults = [
    { partition: "leader(orders-0)", peers: "brokers", at: "2s", for: "2s" },
    { kill: "leader(orders-0)", at: "3s", for: "8s" },
  ];
  const withoutCommands = (screen) => screen.replace(/\n.*npx.*/g, "");
  folder.write("producer.properties", "acks=1\nclient.id=checkout\n");
  const screens = [
    await screenOf({ faults, producers: [{ rate: 6, config: { acks: 1 } }] }),
    await screenOf({ faults }, "--config", "producer.properties"),
    await screenOf({ faults }, "--set", "producers[0].config.acks=1"),
  ].map(withoutCommands);
  expect(screens[0]).toContain("acks-1");
  expect(screens).toEqual([screens[0], screens[0], screens[0]]);
});

test.each(["unavailable>1500ms", "under-replicated"])(
  "under --fail-on %s, a campaign counts each trial once",
  async (condition) => {
    const producers = [{ rate: 6, config: { acks: 1 } }];
    const nemesis = { kinds: ["kill", "partition"] };
    folder.write("c.yaml", JSON.stringify({ ...BASE, duration: "8s", producers, nemesis }));
    const flags = ["--seeds", "1..5", "--workers", "0", "--fail-on", condition];
    const { out } = await folder.trial("campaign", "c.yaml", ...flags);
    const counts = rowOf("Trials", out);
    expect(
      counts.match(/\d+/g).reduce((sum, count) => sum + Number(count), 0),
      out,
    ).toBe(5);
    const failed = /^FAILED +(\d) of 5/.exec(out)?.[1] ?? "1";
    expect(counts, out).toContain(`${failed} failed`);
  },
);
