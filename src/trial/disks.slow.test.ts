/** Whole trials in which disks have a size or a rate. The load is 1 MB/s. */
import { describe, expect, it } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { SECOND } from "../sim/index.ts";
import { brokenBy, parseFailOn } from "./failure/conditions.ts";
import { untestedConditions } from "./gate/conditions.ts";
import { Trial } from "./trial.ts";

function resolved(fields: object) {
  const file = {
    timeouts: "fast",
    duration: "10s",
    converge: "20s",
    topics: [{ name: "orders", replicas: [[1, 2, 3]] }],
    producers: [{ rate: 5, padding: "200KB" }],
    ...fields,
  };
  return resolveScenario(parseScenarioFile(JSON.stringify(file, null, 1), "test.yaml"), "1");
}

const run = (fields: object) => new Trial({ scenario: resolved(fields), seed: "1" }).run();
const spansOf = ({ outcome }) =>
  outcome.outages.flatMap(({ spans }) => spans.map(({ description }) => description)).join("\n");
const waiversOf = ({ outside }) => [...new Set(outside.map(({ waiver }) => waiver))];

const SMALL = { capacity: { b1: { disk: { size: "3MB" } } } };
const RESTART = { faults: [{ kill: "b1", at: "7s", for: "100ms" }] };
const ENLARGE = { admin: [{ at: "6s", "enlarge-disk": "b1", size: "20MB" }] };

describe.each(["zookeeper", "kraft"])("a full disk with %s", (mode) => {
  it("keeps its broker down through a restart and the end of the load", () => {
    const result = run({ mode, ...SMALL, ...RESTART });
    expect([result.status, waiversOf(result)]).toEqual(["expected", ["full-disk"]]);
    expect(result.outside[0].observed).toMatch(/^b1 is/);
    expect(spansOf(result)).toContain("the leader b1 is down with a full disk");
  });

  it("is repaired by a larger disk and a restart", () => {
    expect(run({ mode, ...SMALL, ...RESTART, ...ENLARGE }).status).toBe("passed");
  });

  it("takes only its own directory offline, until that is enlarged", () => {
    const cluster = { config: { "log.dirs": "d1,d2" } };
    const topics = ["idle", "orders"].map((name) => ({ name, replicas: [[1, 2, 3]] }));
    const producers = [{ topics: ["orders"], rate: 5, padding: "200KB" }];
    const fields = { mode, cluster, topics, producers, ...SMALL };
    const result = run(fields);
    expect([result.status, waiversOf(result)]).toEqual(["expected", ["full-disk"]]);
    expect(result.outcome.disks.map(({ bytes, size }) => bytes === size)).toEqual([true, false]);
    expect(run({ ...fields, ...ENLARGE }).status).toBe("passed");
  });
});

it.each([1, 4])("lets the controller rest if %i partitions are offline on several brokers", (n) => {
  const result = run({
    mode: "zookeeper",
    cluster: { config: { "log.dirs": "d1,d2" } },
    topics: [{ name: "orders", partitions: n }],
    capacity: { brokers: { disk: { size: "2MB" } } },
    producers: [{ rate: 5, padding: "200KB", keys: 1 }],
  });
  expect([result.status, waiversOf(result)]).toEqual(["expected", ["full-disk"]]);
});

it("does not let a full disk excuse a stall elsewhere", () => {
  const topics = [
    { name: "orders", replicas: [[1, 2, 3]] },
    { name: "other", replicas: [[2, 3]] },
  ];
  const trial = new Trial({ scenario: resolved({ topics, ...SMALL }), seed: "1" });
  trial.run();
  const isWaived = (check, topic) =>
    trial.cluster.waivers.outside({ check, topic, partition: 0, at: trial.world.now }) !== null;
  expect(isWaived("Convergence", "orders")).toBe(true);
  expect(isWaived("Convergence", "other")).toBe(false);
  expect(isWaived("WritesProceed", "orders")).toBe(false);
});

describe("a disk with a size", () => {
  it("gets a segment's space back a minute after retention has deleted it", () => {
    const config = { "log.retention.check.interval.ms": 1_000, "log.initial.task.delay.ms": 0 };
    const { outcome, status } = run({
      duration: "90s",
      cluster: { config: { ...config, "log.segment.bytes": 1e6, "log.retention.bytes": 5e6 } },
      capacity: { brokers: { disk: { size: "100MB" } } },
    });
    expect(status).toBe("passed");
    // What retention keeps, a minute of writes, and at most a segment and an interval more.
    expect(outcome.disks[0].bytes).toBeGreaterThan(65e6);
    expect(outcome.disks[0].bytes).toBeLessThan(67.5e6);
  });

  it("meets a condition only above its share, and cannot be tested without a size", () => {
    const result = run({ capacity: { b2: { disk: { size: "20MB" } } } });
    expect(brokenBy(parseFailOn("disk>45%"), result)).toMatch(
      /^b2's disk reached 50\.\d% of 20 MB/,
    );
    expect(brokenBy(parseFailOn("disk>55%"), result)).toBeNull();
    expect(untestedConditions(["disk>55%"], result)).toEqual([]);
    expect(untestedConditions(["disk>55%"], run({}))[0].reason).toContain("no disk has a size");
    expect(["disk", "disk>85", "disk>100%", "orders:disk>85%"].filter(parseFailOn)).toEqual([]);
  });

  it.each([
    { admin: [{ at: "1s", reassign: "orders-0", to: [4, 2, 3], throttle: "100KB/s" }] },
    {
      cluster: { config: { "follower.replication.throttled.rate": 100_000 } },
      faults: [{ "wipe-disk": "b2", at: "1s", for: "1s" }],
    },
    {
      admin: [{ at: "9s", reassign: "orders-0", to: [4, 2, 3], throttle: "50MB/s" }],
      converge: "60s",
    },
  ])("leaves a condition untested while a throttled copy goes on (%j)", (fields) => {
    const config = { "follower.replication.throttled.replicas": "*" };
    const result = run({
      topics: [{ name: "orders", replicas: [[1, 2, 3]], size: "1GB", config }],
      producers: [{ rate: 5 }],
      capacity: { b2: { disk: { size: "5GB" } } },
      converge: "5s",
      ...fields,
      cluster: { brokers: 4, ...fields.cluster },
    });
    expect(untestedConditions(["disk>85%"], result)[0].reason).toContain("the load ended before");
  });

  it("does not pass with another delay for deletions", () => {
    const untested = (delay) =>
      run({
        duration: "1s",
        cluster: { config: { "log.segment.delete.delay.ms": delay } },
        ...SMALL,
      }).requirements.filter(({ state }) => state === "untested").length;
    expect([60_000, 600_000].map(untested)).toEqual([0, 1]);
  });

  it("must hold what it starts with", () => {
    expect(() => run({ mode: "kraft", capacity: { brokers: { disk: { size: 10 } } } })).toThrow(
      /^test.yaml:\d+: capacity.brokers.disk.size: b1's disk starts with .*, found 10 B/,
    );
  });
});

describe("a disk with a rate", () => {
  const capacity = { brokers: { disk: { rate: "4MB/s", cache: "5MB" } } };

  it("delays nobody while it keeps up", () => {
    const { outcome } = run({ capacity });
    expect([outcome.saturatedDisks, outcome.outages]).toEqual([undefined, []]);
    expect(outcome.load.p50).toBeLessThan(SECOND / 100);
  });

  it.each(["b1", "b2"])("is named with its fault if %s blocks the writes", (node) => {
    const fault = { capacity: node, of: "disk", bytesPerSecond: "20KB/s", at: "2s", for: "5s" };
    const result = run({ timeouts: "default", capacity, faults: [fault] });
    expect(result.status).toBe("passed");
    expect(result.outcome.saturatedDisks[0].node).toBe(node);
    expect(spansOf(result)).toMatch(new RegExp(`${node}(, which)? has a saturated disk`));
    const { root } = result.outcome.outages[0].spans.at(-1).causes[0];
    expect(root).toMatchObject({
      description: `${node}'s disk was saturated`,
      faults: [{ index: 0 }],
    });
  });

  it.each(["brokers", "b2"])("is not blamed for the wait for a copy if it limits %s", (node) => {
    const result = run({
      mode: "kraft",
      timeouts: "default",
      duration: "40s",
      topics: [{ name: "orders", replicas: [[1, 2, 3]], size: "400MB" }],
      producers: [{ rate: 5 }],
      capacity: { [node]: { disk: { rate: "10MB/s", cache: "20MB" } } },
      faults: [{ "wipe-disk": "b2", at: "2s", for: "2s" }],
    });
    const [longest] = result.outcome.outages
      .flatMap(({ spans }) => spans)
      .sort((a, b) => b.to - b.from - (a.to - a.from));
    expect(longest.description).toContain("b2 to catch up outside the ISR");
  });

  it("limits the load to its rate", () => {
    const { outcome } = run({
      timeouts: "default",
      duration: "20s",
      converge: "60s",
      capacity: { b1: { disk: { rate: "500KB/s", cache: "1MB" } } },
    });
    expect(outcome.load.achieved).toBeCloseTo(2.5, 0.5);
  });
});

it.each([
  [{ capacity: { zk1: { disk: { size: "1GB" } } } }, "capacity.zk1.disk: only a broker's"],
  [{ capacity: { b1: { disk: { size: "1G" } } } }, 'capacity.b1.disk.size: "1G" is ambiguous'],
  [{ capacity: { b1: { disk: { cache: "1GB" } } } }, "capacity.b1.disk.cache: the cache matters"],
  [
    { faults: [{ capacity: "b1", of: "disk", bytesPerSecond: 1, at: "1s" }] },
    "faults[0].of: no disk",
  ],
  [ENLARGE, "admin[0].enlarge-disk: the disk has no size"],
  [
    { capacity: { b1: { disk: { size: "1GB" } } }, ...ENLARGE },
    "admin[0].size: expected more than",
  ],
])("rejects %j", (fields, message) => {
  expect(() => resolved(fields)).toThrow(message);
});
