/** `explain --why` on trials whose causes are known from how they were built. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../cli/testing/captured.ts";
import { soakOnly } from "../util/testing/samples.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const BASE = {
  name: "why",
  description: "A trial with known causes.",
  timeouts: "fast",
  duration: "12s",
  cluster: { zookeeper: 1 },
  topics: [{ name: "orders", partitions: 1, replicationFactor: 1, replicas: [[2]] }],
  producers: [{ rate: 4 }],
  consumers: [],
};
const HARMLESS = { pause: "any(b1, b3)", at: "1s", for: "100ms" };

async function why(scenario, ...flags) {
  folder.write("why.yaml", JSON.stringify({ ...BASE, ...scenario }));
  const ran = await folder.trial(
    "explain",
    "why.yaml",
    "--seed",
    "1",
    "--json",
    "--workers",
    "0",
    "--why",
    ...flags,
  );
  return { ...ran, ...(ran.out && JSON.parse(ran.out).why) };
}

const roles = ({ leftOut }) => Object.fromEntries(leftOut.map(({ fault, role }) => [fault, role]));
const cures = ({ remedies }) =>
  remedies
    .filter(({ effect }) => effect === "prevents")
    .map(({ settings }) => settings.map(({ setting }) => setting).join());

test("an unclean election needs both faults, and either setting prevents it at a price", async () => {
  const config = { "min.insync.replicas": 1, "unclean.leader.election.enable": true };
  const found = await why({
    topics: [{ name: "orders", partitions: 1, config }],
    cluster: { zookeeper: 1, config: { "feature.alterPartition": false } },
    duration: "16s",
    faults: [
      HARMLESS,
      { partition: "leader(orders-0)", peers: "brokers", at: "2s", for: "6s" },
      { kill: "leader(orders-0)", at: "7s", for: "8s" },
    ],
  });
  expect(roles(found)).toEqual({ 1: "needed", 2: "needed" });
  expect(cures(found)).toEqual(["min.insync.replicas", "unclean.leader.election.enable"]);
  expect(found.remedies[1].prices.map(({ measure }) => measure)).toContain("noWrites");
  const [asPlanned, healed] = found.curves;
  expect(asPlanned.jumps).toEqual([]);
  expect(healed.points[0].harmed).toBe(0);
  expect(healed.jumps.at(-1).after.at).toBeGreaterThan(found.faults[2].at);
});

test("neither of two faults is needed if each is enough", async () => {
  const wipes = ["3s", "8s"].map((at) => ({ "wipe-disk": "b2", at, for: "1s" }));
  const found = await why({ faults: [HARMLESS, ...wipes] });
  expect(found.enough.map(({ faults }) => faults)).toEqual([[1], [2]]);
  expect(roles(found)).toEqual({ 1: "not-needed", 2: "not-needed" });
  expect(cures(found)).toEqual(["replicationFactor,replicas"]);
  const [{ before, after, events }] = found.curves[1].jumps;
  expect([before.at, after.at]).toEqual([found.faults[1].at, found.faults[1].at + 1]);
  expect(events[0].description).toContain("wipe-disk b2");
});

test("an outage is blamed on its own fault, not on that of a shorter one", async () => {
  const faults = [
    { pause: "b2", at: "1s", for: "1200ms" },
    { kill: "b2", at: "5s", for: "5s" },
  ];
  const found = await why({ faults });
  expect(found.harm.kind).toBe("outage");
  expect(roles(found)).toEqual({ 1: "needed" });
  expect(found.err.replace(/\s+/g, " ")).toMatch(/could not write orders-0 for .* Cause .*b2/);
  // Half of the outage is certain some time into the fault, although no event marks that time.
  const { before, after } = found.curves[1].jumps.at(-1);
  expect(after.at - before.at).toBeLessThan(1_500_000);
});

test.each([7, ...soakOnly(0)])(
  "more replicas are tried if the brokers are numbered from %i",
  async (firstBroker) => {
    const found = await why({
      duration: "2s",
      cluster: { zookeeper: 1, firstBroker },
      topics: [{ name: "orders", replicas: [[firstBroker]] }],
      faults: [{ "wipe-disk": `b${firstBroker}`, at: "1s", for: "3s" }],
    });
    expect(cures(found)).toContain("replicationFactor,replicas");
  },
);

test.each([
  ["controllers,brokers", { brokers: 2, controllers: 2, combined: true }, "b1"],
  ...soakOnly(["controllers", { controllers: 1 }, "ctl1"], ["zookeeper", { zookeeper: 2 }, "zk2"]),
])("a lost quorum is answered with more %s", async (counts, cluster, voter) => {
  const { remedies } = await why({
    duration: "8s",
    cluster,
    topics: [{ name: "orders", replicas: [[1, 2]] }],
    faults: [...new Set([voter, "b1"])].map((kill) => ({ kill, at: "1s", for: "7s" })),
  });
  const [best] = remedies.toSorted((a, b) => a.harm.after - b.harm.after);
  expect(best.settings.map(({ setting }) => setting).join()).toContain(counts);
  expect(best.effect).toBe("reduces");
  expect(remedies[0].settings.map(({ setting }) => setting).join()).toBe(counts);
});

test.each([[{ zookeeper: 3 }, "zookeeper"], ...soakOnly([{ controllers: 3 }, "controllers"])])(
  "more voters than %j are no remedy for the loss of a majority",
  async (cluster, voters) => {
    const { remedies } = await why({
      duration: "6s",
      cluster,
      topics: [{ name: "orders" }],
      faults: [
        { kill: `majority(${voters})`, at: "1s", for: "4s" },
        { kill: "leader(orders-0)", at: "1500ms", for: "4s" },
      ],
    });
    const { harm } = remedies.find(({ settings }) => settings[0].setting === voters);
    expect(harm.after).toBeGreaterThan(harm.before / 2);
  },
);

test("a bug that Kafka has fixed is answered with a newer release", async () => {
  const ran = await folder.trial(
    ..."explain kip-101-data-loss --seed 1 --json --workers 0 --why".split(" "),
  );
  expect(cures(JSON.parse(ran.out).why)).toContainEqual(expect.stringMatching(/^kafka,feature/));
});

test("a change that ends an outage at the price of records is not recommended, and says why", async () => {
  const { remedies, err } = await why(
    {
      duration: "9s",
      cluster: { zookeeper: 1, brokers: 2 },
      topics: [{ name: "orders", replicas: [[2, 1]], config: { "min.insync.replicas": 2 } }],
      faults: [
        { kill: "b1", at: "500ms", for: "6s" },
        { "wipe-disk": "b2", at: "6s", for: "200ms" },
      ],
    },
    "outage",
  );
  const lowered = remedies.find(({ settings }) => settings[0].setting === "min.insync.replicas");
  expect(lowered).toMatchObject({ effect: "fails", objection: "loses-records" });
  expect(err).toMatch(/but\s+it\s+loses\s+more\s+acknowledged\s+records/);
});

test("a longer session only outlasts a pause, and the last command prevents the loss", async () => {
  const { remedies, err } = await why({
    duration: "8s",
    cluster: { zookeeper: 1, brokers: 2 },
    topics: [{ name: "orders", replicas: [[1, 2]] }],
    producers: [
      { config: { acks: 1 }, sends: ["4s", "5s", "5s"].map((at) => ({ at, to: "orders-0" })) },
    ],
    faults: [{ pause: "b1", at: "5s", for: "2s" }],
  });
  const outlasting = remedies.filter(({ longerFaults }) => longerFaults?.isHarmBack);
  expect(cures({ remedies: outlasting })).toEqual([expect.stringContaining("session.timeout")]);
  const [, command] = /Try A +npx --no -- trial (.*)/.exec(err);
  const { out } = await folder.trial(...command.replace(/["']/g, "").split(" "), "--json");
  expect(JSON.parse(out).outcome.lost).toBe(0);
});

test("a budget that runs out gives no conclusion", async () => {
  const found = await why(
    { faults: [{ "wipe-disk": "b2", at: "3s", for: "1s" }] },
    "--budget",
    "1ms",
  );
  expect(found).toMatchObject({
    code: 2,
    leftOut: [],
    unfinished: ["faults", "remedies", "curves"],
  });
});

test("a trial without the harm is rejected", async () => {
  expect(await why({ faults: [HARMLESS] }, "loss")).toMatchObject({
    code: 64,
    err: expect.stringContaining("has no loss"),
  });
});

test("a flush prevents a loss to a power failure, under the brokers' name for that setting", async () => {
  const faults = [{ "power-off": "brokers", at: "2s", for: "500ms", unsynced: "lost" }];
  expect(cures(await why({ duration: "4s", faults }))).toEqual(["log.flush.interval.messages"]);
});

test.each([
  [
    "fetch.min.bytes",
    { consumers: [{ config: { "fetch.min.bytes": 1e5, "fetch.max.wait.ms": 2500 } }] },
  ],
  ...soakOnly([
    "max.request.size",
    { producers: [{ rate: 4, config: { "max.request.size": 20 } }] },
  ]),
  ["max.message.bytes", { topics: [{ ...BASE.topics[0], config: { "max.message.bytes": 20 } }] }],
  ...soakOnly([
    "message.max.bytes",
    { cluster: { zookeeper: 1, config: { "message.max.bytes": 20 } } },
  ]),
])("an outage that %s causes is prevented by its default", async (setting, fields) => {
  expect(cures(await why({ ...fields, duration: "6s" }, "outage"))).toContain(setting);
});

test.each([
  [
    "static",
    "outage",
    { consumers: [{ count: 2, group: "app" }], faults: [{ kill: "c1", at: "2s", for: "200ms" }] },
  ],
  [
    "auto.offset.reset",
    "skip",
    {
      producers: [
        {
          rate: 10,
          keys: 0,
          partitioner: "round-robin",
          start: "2s",
          config: { "metadata.max.age.ms": 500 },
        },
      ],
      consumers: [
        { group: "app", config: { "auto.offset.reset": "latest", "metadata.max.age.ms": 4_000 } },
      ],
      admin: [{ at: "3s", "add-partitions": "orders", count: 3 }],
    },
  ],
])("%s is recommended against a group's %s", async (setting, harm, fields) => {
  const { remedies } = await why({ ...fields, duration: "7s" }, harm);
  expect(cures({ remedies })).toContain(setting);
  expect(JSON.stringify(remedies)).not.toContain('"default"');
});

test("the screen gives the value that a default stands for", async () => {
  const consumers = [{ config: { "fetch.min.bytes": 1e5, "fetch.max.wait.ms": 2500 } }];
  const { err } = await why({ consumers, duration: "6s" }, "outage");
  expect(err).toContain("fetch.min.bytes=1 (consumer)");
});

test.each(["disk-stall", ...soakOnly("pause", "clog")])(
  "ending a %s early ends its outage",
  async (kind) => {
    const topics = [{ ...BASE.topics[0], config: { "flush.messages": 1 } }];
    const found = await why({
      kafka: "3.9",
      duration: "5s",
      topics,
      faults: [{ [kind]: "b2", at: "1s", for: "3s" }],
    });
    const harmed = found.curves[1].points.filter(({ harmed }) => harmed > 0);
    expect(harmed[0].at - found.faults[0].at).toBeGreaterThan(1_000_000);
    const resets = found.remedies
      .flatMap(({ settings }) => settings)
      .filter(({ value }) => value === "default");
    expect(resets.filter(({ setting }) => setting !== "flush.messages")).toEqual([]);
  },
);

test("ZooKeeper's limit is tried if it keeps a broker from getting its session timeout", async () => {
  const { remedies, err } = await why({
    duration: "6s",
    cluster: { zookeeper: 1, zookeeperConfig: { tickTime: 2_000 } },
    topics: [{ name: "orders", replicas: [[2, 1, 3]] }],
    faults: [{ "power-off": "b2", at: "1s", for: "8s" }],
  });
  const { effect, harm } = remedies.find(({ settings }) =>
    settings[0].setting.includes("zookeeperConfig"),
  );
  expect(effect).toBe("reduces");
  expect(harm.after).toBeGreaterThan(0);
  expect(err).toMatch(
    /Recommended +\w: tickTime=750 \(zookeeper\).*outage, worst rerun +[\d.]+s +[\d.]+s/s,
  );
});

test.each([
  { rate: 4, config: { "delivery.timeout.ms": 3_500 } },
  ...soakOnly({ rate: 8, config: { "delivery.timeout.ms": 3_200, "enable.idempotence": false } }),
])(
  "a change that makes sends fail with %j is recommended with a producer that waits",
  async (producer) => {
    const found = await why({
      duration: "8s",
      cluster: { zookeeper: 1, brokers: 2 },
      topics: [
        { name: "orders", replicas: [[2, 1]], config: { "unclean.leader.election.enable": true } },
      ],
      producers: [producer],
      faults: [
        { kill: "b1", at: "500ms", for: "3s" },
        { kill: "b2", at: "3s", for: "12s" },
      ],
    });
    expect(cures(found)).toContainEqual(
      expect.stringMatching(/^(min|unclean).*,delivery.timeout.ms$/),
    );
  },
);

test("a large load is cut down for most reruns, and gives the same answers", async () => {
  const found = await why({
    duration: "8s",
    topics: [{ name: "orders", replicas: [[1, 2, 3], ...Array(7).fill([2, 3, 1])] }],
    producers: [{ rate: 260, keys: 0, config: { acks: 1, "linger.ms": 50 } }],
    faults: [
      { pause: "b3", at: "200ms", for: "50ms" },
      { partition: "b1", peers: "brokers", at: "1s", for: "1s" },
      { kill: "b1", at: "1500ms", for: "5s" },
    ],
  });
  expect(found.onlyPartitions).toEqual(["orders-0"]);
  expect(roles(found)).toEqual({ 1: "needed", 2: "needed" });
  expect(found.curves[1].jumps).toHaveLength(1);
  expect(cures(found)).toContain("acks");
});
