/** Whole trials whose topics have existing data. The expected bytes follow from the sizes, rates and times. */
import { describe, expect, it } from "vitest";
import { headlineOf } from "../analysis/summary/headline.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { RandomStreams } from "../sim/index.ts";
import { seeds } from "../util/testing/samples.ts";
import { workOf } from "./failure/amounts.ts";
import { brokenBy, parseFailOn } from "./failure/conditions.ts";
import { Trial } from "./trial.ts";

const MB = 1_000_000;
const LINKS = { brokers: { in: "20MB/s", out: "20MB/s" } };
const EAGER_RETENTION = {
  "log.initial.task.delay.ms": 200,
  "log.retention.check.interval.ms": 500,
};

function trialOf(topic: object, fields: object = {}, seed = "1", variant = null): Trial {
  const file = {
    timeouts: "fast",
    duration: "6s",
    topics: [{ name: "orders", size: "100MB", ...topic }],
    producers: [{ rate: 5 }],
    ...fields,
  };
  const scenario = resolveScenario(parseScenarioFile(JSON.stringify(file), "test.yaml"), seed);
  return new Trial({ scenario, seed, variant });
}

/** The segment files of `orders` on a broker. */
function segmentsOn({ cluster }: Trial, broker: number) {
  const { disk } = cluster.brokers[broker - 1];
  const paths = disk.list("").filter((path) => /orders-\d+\/\d+\.log$/.test(path));
  return paths.map((path) => disk.appendFile(path));
}

/** Counts from the files, and not from observations. */
function existingOn(trial: Trial, broker: number): number {
  return segmentsOn(trial, broker)
    .flatMap((file) => Array.from({ length: file.length }, (_, i) => file.get(i)))
    .reduce((sum, batch) => sum + (batch.existing ? batch.sizeInBytes : 0), 0);
}

/** Runs the trial, and returns how many offsets below `end` were served to consumers. */
function runAndCountReads(trial: Trial, end: number) {
  let served = 0;
  trial.world.observers.on("FetchServed", ({ fetchOffset, lastOffset }) => {
    served += Math.max(0, Math.min(end, lastOffset + 1) - fetchOffset);
  });
  return { result: trial.run(), served };
}

describe("a topic's size", () => {
  it("is on every replica and synced when the load starts", () => {
    const trial = trialOf({ partitions: 3, size: 10_000_000_001 });
    trial.start();
    expect([1, 2, 3].map((broker) => existingOn(trial, broker))).toEqual(
      Array(3).fill(10_000_000_001),
    );
    const files = segmentsOn(trial, 1);
    // 3.3 GB take four segments of 1 GiB.
    expect(files).toHaveLength(12);
    expect(files.every((file) => file.durableLength === file.length)).toBe(true);
  });

  it("survives a power loss of all brokers", () => {
    const faults = [{ "power-off": "brokers", unsynced: "lost", at: "0s", for: "1s" }];
    expect(trialOf({}, { faults }).run().outcome.existing).toMatchObject({
      lost: 0,
      unreadable: 0,
    });
  });

  it("is copied to a new disk, in a few entries for each segment", () => {
    const faults = [
      { "wipe-disk": "b2", at: "1s", for: "1s" },
      { "power-off": "b2", at: "5s", for: "200ms" },
    ];
    const topic = { size: "400MB", replicas: [[1, 2, 3]], config: { "segment.bytes": 100 * MB } };
    const trial = trialOf(topic, { faults, capacity: LINKS, converge: "5s" });
    expect(trial.run().status).toBe("passed");
    expect(existingOn(trial, 2)).toBe(400 * MB);
    expect(
      Math.max(
        ...segmentsOn(trial, 2)
          .slice(0, 3)
          .map(({ length }) => length),
      ),
    ).toBeLessThan(9);
  });

  it.each([{ "segment.bytes": 8 * 2 ** 20 }, { "segment.ms": 3.5 * 86_400_000 }])(
    "has a half-full active segment on a new disk too (%j)",
    (config) => {
      const faults = [{ "wipe-disk": "b2", at: "1s", for: "1s" }];
      const trial = trialOf({ size: "16MiB", replicas: [[1, 2, 3]], config }, { faults });
      expect(trial.run().status).toBe("passed");
      const active = [1, 2].map((broker) => segmentsOn(trial, broker).at(-1).bytes / 2 ** 20);
      expect(active.map(Math.round)).toEqual([4, 4]);
    },
  );

  it("makes a trial inconclusive if the copy outlasts every wait", () => {
    const faults = [{ "wipe-disk": "b2", at: "1s", for: "1s" }];
    const fields = { faults, timeouts: "default", capacity: { b2: { in: "200KB/s" } } };
    const { status, why } = trialOf({ size: "1TB", replicas: [[1, 2, 3]] }, fields).run();
    expect(status).toBe("inconclusive");
    expect(why).toContain("converge");
  });

  it("is deleted by retention.bytes, down to the limit and at most one segment more", () => {
    const config = { "retention.bytes": 35 * MB, "segment.bytes": 10 * MB };
    const trial = trialOf({ config }, { cluster: { config: EAGER_RETENTION } });
    const { status, outcome } = trial.run();
    expect(status).toBe("passed");
    expect(existingOn(trial, 1)).toBeGreaterThanOrEqual(35 * MB);
    expect(existingOn(trial, 1)).toBeLessThan(45 * MB);
    expect(outcome.existing).toMatchObject({ lost: 0, deleted: 100 * MB - existingOn(trial, 1) });
  });

  it("is deleted by retention.ms at the rate at which it was written", () => {
    const config = { "retention.ms": 20_000, "segment.bytes": MB };
    const trial = trialOf({ config }, { cluster: { config: EAGER_RETENTION } });
    let createdAt = 0;
    trial.view.onAssigned(({ topic }, _before, { at }) => {
      if (topic === "orders") createdAt ||= at;
    });
    const { outcome, virtualMicros } = trial.run();
    // 100 MB in 20 seconds are 5 bytes in each microsecond. A check and a segment may be outstanding.
    const due = 5 * (virtualMicros - createdAt);
    expect(outcome.existing.deleted).toBeLessThanOrEqual(due);
    expect(outcome.existing.deleted).toBeGreaterThan(due - 3.6 * MB);
  });

  it.each([
    ["its leader", [], { lost: 0, deleted: 0 }],
    [
      "nobody",
      [{ "wipe-disk": "brokers", at: "5s", for: "500ms" }],
      { lost: 100 * MB, deleted: 0 },
    ],
  ])("is not deleted by a follower's retention if %s keeps it", (_, faults, expected) => {
    const brokerConfig = { 2: { ...EAGER_RETENTION, "log.retention.bytes": 20 * MB } };
    const config = { "log.initial.task.delay.ms": 3_600_000 };
    const topic = { replicas: [[1, 2, 3]], config: { "segment.bytes": 10 * MB } };
    const trial = trialOf(topic, { cluster: { config, brokerConfig }, faults });
    expect(trial.run().outcome.existing).toMatchObject(expected);
    expect(existingOn(trial, 2)).toBeLessThan(31 * MB);
  });

  it("yields only to --set if the scenario states it", () => {
    const file = parseScenarioFile("topics: [{ name: a, size: 5GB }, { name: b }]", "test.yaml");
    const sizesWith = (from?: string) => {
      const overrides = ["a", "b"].map((name) => ({
        key: `topics[${name}].size`,
        value: "7",
        from,
      }));
      return resolveScenario(file, "1", overrides).scenario.topics.map(({ size }) => size);
    };
    expect([sizesWith("log-dirs.txt"), sizesWith()]).toEqual([
      [5e9, 7],
      [7, 7],
    ]);
  });

  it("is kept by the cleaner", () => {
    const config = { "cleanup.policy": "compact", "segment.ms": 500, "max.compaction.lag.ms": 500 };
    const cluster = { config: { "log.cleaner.backoff.ms": 300 } };
    const trial = trialOf({ size: "1MB", config }, { cluster, producers: [{ rate: 20, keys: 2 }] });
    expect(trial.run().outcome.deleted).toBeGreaterThan(0);
    expect(existingOn(trial, 1)).toBe(MB);
  });

  it("does not come back with a topic of the same name", () => {
    const admin = [
      { at: "1s", "delete-topic": "orders" },
      { at: "3s", "create-topic": "orders" },
    ];
    const trial = trialOf({}, { admin });
    expect(trial.run().outcome.existing).toMatchObject({ lost: 0, deleted: 100 * MB });
    expect(existingOn(trial, 1)).toBe(0);
  });
});

describe("a loss of existing data", () => {
  it("has the cause of lost records, and meets the condition loss without any", () => {
    const faults = [{ "wipe-disk": "b1", at: "0s", for: "1s" }];
    const fields = { faults, producers: [{ rate: 5, start: "3s" }] };
    const result = trialOf({ replicationFactor: 1, replicas: [[1]] }, fields).run();
    expect(result.status).toBe("expected");
    const lost = { records: Math.ceil((100 * MB) / 16_384), bytes: 100 * MB };
    expect(result.outcome).toMatchObject({
      lost: lost.records,
      volumes: { lost: { ...lost, existing: lost } },
      partitions: [{ partition: "orders-0", lost: lost.records }],
    });
    expect(result.harmedRecords).toMatchObject([{ figure: "lost", records: lost.records }]);
    expect(workOf(result).written).toBe(result.outcome.acknowledged);
    expect(result.outcome.existing.losses).toMatchObject([
      { bytes: 100 * MB, cause: { name: "only-copy-lost" } },
    ]);
    expect(headlineOf(result)).toContain("100 MB of existing data was lost");
    expect(brokenBy(parseFailOn("loss"), result)).toBe("100 MB of existing data was lost");
    expect(brokenBy(parseFailOn("orders:loss"), result)).toContain("in orders, 100 MB");
  });

  it("is what a replica had not copied when an unclean election chose it", () => {
    const topic = {
      size: "200MB",
      replicationFactor: 2,
      replicas: [[1, 2]],
      config: { "unclean.leader.election.enable": true },
    };
    const faults = [
      { "wipe-disk": "b2", at: "0s", for: "3s" },
      { kill: "b1", at: "7s", for: "5s" },
    ];
    const trial = trialOf(topic, { faults, capacity: LINKS, duration: "14s" });
    const { existing } = trial.run().outcome;
    expect(existingOn(trial, 2)).toBeGreaterThan(20 * MB);
    expect(existingOn(trial, 1)).toBe(existingOn(trial, 2));
    expect(existing.losses).toMatchObject([
      { bytes: 200 * MB - existingOn(trial, 2), cause: { name: "unclean-election" } },
    ]);
  });

  it.each(seeds([3, 19], 60))(
    "agrees with the final leader's files under random faults (seed %i)",
    (seed) => {
      const random = new RandomStreams(String(seed)).stream("faults");
      const faults = Array.from({ length: random.between(1, 4) }, () => ({
        [random.pick(["wipe-disk", "wipe-disk", "power-off", "kill"])]: random.pick([
          "b1",
          "b2",
          "leader(orders-0)",
        ]),
        at: `${random.between(200, 5_000)}ms`,
        for: `${random.between(100, 3_000)}ms`,
      }));
      const config = {
        "unclean.leader.election.enable": true,
        "segment.bytes": random.pick([3, 1_000]) * MB,
      };
      const fields = {
        faults,
        capacity: LINKS,
        kafka: random.pick(["3.9", "4.1"]),
        consumers: [{ behind: "30MB" }],
      };
      const trial = trialOf(
        { replicationFactor: 2, replicas: [[1, 2]], config },
        fields,
        `${seed}`,
      );
      const { violations, outcome } = trial.run();
      expect(violations).toEqual([]);
      const { leader } = trial.view.partition("orders", 0).state;
      if (leader >= 0 && outcome.existing.unreadable === 0)
        expect(outcome.existing.lost).toBe(100 * MB - existingOn(trial, leader));
    },
  );

  it.each([
    ["zookeeper", [[1]], "b1"],
    ["kraft", [[1]], "b1"],
    ["kraft", [[1, 2, 3]], "brokers"],
  ])("keeps its cause if the topic is deleted later (%s, %j)", (mode, replicas, wiped) => {
    const topic = { replicationFactor: replicas[0].length, replicas };
    const faults = [{ "wipe-disk": wiped, at: "1s", for: "500ms" }];
    const lossesWith = (admin) => {
      const { status, outcome } = trialOf(topic, { mode, faults, admin, duration: "8s" }).run();
      return [status, outcome.existing.losses.map(({ bytes, cause }) => [bytes, cause.name])];
    };
    expect(lossesWith([{ at: "7s", "delete-topic": "orders" }])).toEqual(lossesWith([]));
  });

  it("is a violation if nothing that Kafka documents explains it", () => {
    const trial = trialOf(
      { replicationFactor: 1, replicas: [[1]] },
      { faults: [{ kill: "b1", at: "1s", for: "1s" }] },
    );
    trial.world.observers.on("NodeKilled", () => {
      for (const { path } of segmentsOn(trial, 1)) trial.cluster.brokers[0].disk.remove(path);
    });
    const { status, outcome } = trial.run();
    expect(status).toBe("violated");
    expect(outcome.existing.losses).toMatchObject([
      { bytes: 100 * MB, cause: { status: "violated" } },
    ]);
  });
});

describe("a reader", () => {
  /** 8,192 batches of 16 KiB. */
  const TOPIC = { size: "128MiB" };

  it("starts after the existing data, as the final read does", () => {
    const { result, served } = runAndCountReads(
      trialOf(TOPIC, { consumers: [{}, { group: "g" }] }),
      8_192,
    );
    expect([result.status, served]).toEqual(["passed", 0]);
  });

  it.each([{}, { group: "g" }, { config: { "auto.offset.reset": "latest" } }])(
    "fetches what it is behind, which is lag and no outage (%j)",
    (consumer) => {
      const fields = { consumers: [{ behind: "64MiB", ...consumer }], capacity: LINKS };
      const { result, served } = runAndCountReads(trialOf(TOPIC, fields), 8_192);
      expect([result.status, served, result.outcome.outages]).toEqual(["passed", 4_096, []]);
      // The 67 MB take over three seconds, in which 5 records a second pile up.
      expect(result.outcome.lag.records).toBeGreaterThan(14);
    },
  );

  it.each(seeds(3, 30))("either fetches or skips what it is behind (seed %i)", (seed) => {
    const random = new RandomStreams(String(seed)).stream("skips");
    const reset = random.pick(["earliest", "latest"]);
    const group = seed % 2 === 0 ? { group: "g" } : {};
    const consumers = [{ behind: "128MiB", ...group, config: { "auto.offset.reset": reset } }];
    const admin = [
      { at: "4s", "delete-records": "orders-0", before: random.between(7_000, 8_192) },
    ];
    const { result, served } = runAndCountReads(
      trialOf(TOPIC, { consumers, admin, capacity: LINKS }),
      8_192,
    );
    const [{ client, bytes }] = result.outcome.existing.skips;
    expect([client, bytes]).toEqual([group.group ?? "c1", (8_192 - served) * 16_384]);
    expect(brokenBy(parseFailOn("orders:skip"), result)).toContain("of existing data");
    expect(result.outcome.volumes.skipped.existing).toEqual({ records: 8_192 - served, bytes });
  });

  it("shares the count of a batch with another reader that skipped it", () => {
    const consumers = ["g", "h"].map((group) => ({ behind: "128MiB", group }));
    const admin = [{ at: "5s", "delete-records": "orders-0", before: 8_000 }];
    const result = trialOf(TOPIC, { consumers, admin, capacity: LINKS }).run();
    const { skipped, readers, existing } = result.outcome;
    expect(readers.map((reader) => reader.skipped * 16_384)).toEqual(
      readers.map(({ client }) => existing.skips.find((skip) => skip.client === client).bytes),
    );
    expect(skipped).toBe(Math.max(...readers.map((reader) => reader.skipped)));
    expect(brokenBy(parseFailOn("h:skip"), result)).toContain("in h, ");
    expect(result.status).toBe("expected");
  });

  it("commits its progress, and resumes there after a crash", () => {
    const consumers = [{ behind: "128MiB", group: "g", commit: "after" }];
    const faults = [{ kill: "c1", at: "5s", for: "100ms" }];
    const { served } = runAndCountReads(
      trialOf(TOPIC, { consumers, faults, capacity: LINKS }),
      8_192,
    );
    expect(served).toBeGreaterThanOrEqual(8_192);
    expect(served).toBeLessThan(8_192 + 1_000);
  });
});
