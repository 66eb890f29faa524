/**
 * Checks that every setting that we claim to simulate changes some trial. `setting-effects.txt` names a
 * scenario and a value for each. A new setting needs a line there.
 */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { FOLLOWED } from "../scenario/settings/names/spelling.ts";
import { parseDuration, SECOND } from "../sim/index.ts";
import { UNUSED_BY_PRODUCERS } from "./judge/warnings.ts";
import { Trial } from "./trial.ts";

const common = (mode: string) => `timeouts: fast
duration: 14s
${mode}
producers: [{ rate: 30, keys: 3, padding: 200 }, { rate: 5, topics: [orders], config: { enable.idempotence: false } }]
consumers: [{ count: 2, group: billing, processing: 1ms }, { count: 1 }]`;
const SCENARIOS: { readonly [name: string]: string } = {
  zookeeper: `${common("cluster: { zookeeper: 3, config: { log.initial.task.delay.ms: 500, log.retention.check.interval.ms: 1000, log.cleaner.backoff.ms: 500, log.segment.bytes: 4000 } }")}
topics: [{ name: orders, partitions: 2 }, { name: latest, config: { cleanup.policy: compact } }]
faults:
  - { power-off: leader(orders-0), at: 3s, for: 3s }
  - { stop: b2, at: 8s, for: 2s }
  - { kill: "c1, zk-leader", at: 10s, for: 1s }`,
  kraft: `${common("kafka: 4.4\ncluster: { controllers: 3 }")}
topics: [{ name: orders, partitions: 2 }, { name: accounts }]
transfers: { topic: accounts, count: 1 }
faults:
  - { power-off: "leader(orders-0), controller", at: 3s, for: 3s }
  - { stop: b2, at: 8s, for: 2s }
  - { kill: t1, at: 10s }`,
  outages: `timeouts: fast
duration: 30s
cluster: { zookeeper: 1, config: { leader.imbalance.check.interval.seconds: 2, controlled.shutdown.retry.backoff.ms: 500, producer.id.expiration.check.interval.ms: 500 } }
topics: [{ name: orders, replicas: [[1, 2]] }, { name: old }]
producers: [{ rate: 5, topics: [orders] }]
consumers: [{ group: billing, commit: after, topics: [orders] }]
admin: [{ at: 1s, delete-topic: old }]
faults:
  - { kill: b2, at: 2s, for: 6s }
  - { kill: b1, at: 7s, for: 5s }
  - { pause: zk1, at: 19s, for: 2s }
  - { kill: brokers, at: 22s, for: 3s }
  - { partition: b3, at: 14s, for: 8s }
  - { stop: b3, at: 14s, for: 8s }`,
  members: `timeouts: fast
duration: 20s
kafka: 4.4
cluster: { controllers: 3, config: { log.dirs: "a,b", metadata.log.max.record.bytes.between.snapshots: 1000, transaction.remove.expired.transaction.cleanup.interval.ms: 500 } }
topics: [{ name: orders, partitions: 4 }, { name: accounts }]
producers: [{ rate: 5, topics: [orders] }]
transfers: { topic: accounts, count: 1, rate: 1 }
consumers:
  - { count: 2, group: billing, config: { group.protocol: consumer } }
  - { group: billing }
faults:
  - { kill: "c1, t1", at: 4s }
  - { io-error: b1, directory: a, at: 6s }
  - { io-error: b2, directory: b, at: 6s }
  - { kill: "ctl1, ctl2", at: 6s, for: 6s }
  - { kill: ctl3, at: 16s, for: 1s }`,
  skew: `timeouts: fast
duration: 6s
cluster: { zookeeper: 1 }
topics: [{ name: orders }]
producers: [{ rate: 1 }]
faults: [{ clock-jump: p1, by: 5s, at: 1s }]`,
  ensemble: `timeouts: fast
duration: 12s
topics: [{ name: orders }]
admin: [{ at: 7s, create-topic: wide, partitions: 300, replicationFactor: 1 }]
faults:
  - { latency: zookeeper, by: 2ms, at: 0s, for: 6s }
  - { power-off: "zk1, zk2", at: 1s, for: 3s }
  - { kill: any(zk-followers), at: 6500ms, for: 3s }`,
  quorum: `timeouts: fast
duration: 70s
cluster: { controllers: 3, brokers: 1, config: { metadata.log.max.record.bytes.between.snapshots: 200 } }
topics: [{ name: orders, replicationFactor: 1 }]
faults:
  - { stop: controller, at: 1s, for: 3s }
  - { kill: ctl3, at: 8s, for: 59s }
  - { stop: b1, at: 10s, for: 2s }`,
  archive: `timeouts: fast
duration: 3s
cluster: { zookeeper: 1 }
capacity: { b1: { disk: { rate: 2MB/s } } }
topics: [{ name: archive, replicas: [[1]], size: 3MB }, { name: orders, replicas: [[1]] }]
producers: [{ rate: 5, topics: [orders] }]
admin: [{ at: 500ms, reassign: archive-0, to: [1, 2] }]`,
  retry: `timeouts: fast
duration: 8s
cluster: { zookeeper: 1, config: { producer.id.expiration.check.interval.ms: 200 } }
topics: [{ name: orders }]
producers: [{ rate: 1, config: { max.in.flight.requests.per.connection: 1 } }]
faults: [{ drop-messages: p1, type: Produce.response, times: 1, at: 2s, for: 2s }]`,
};

const PATHS: { readonly [owner: string]: string } = {
  broker: "cluster.config",
  topic: "topics[*].config",
  producer: "producers[*].config",
  consumer: "consumers[*].config",
  zookeeper: "cluster.zookeeperConfig",
};

/** Limits on other settings. Kafka rejects a value outside them, and so does the scenario. */
const LIMITS = {
  "group.version": 0,
  "group.min.session.timeout.ms": 50_000,
  "group.max.session.timeout.ms": 1_500,
  "group.consumer.min.session.timeout.ms": 50_000,
  "group.consumer.max.session.timeout.ms": 1_500,
  "group.consumer.min.heartbeat.interval.ms": 1_500,
  "group.consumer.max.heartbeat.interval.ms": 100,
};

/** The model implements these, but they concern things that a scenario's own clients never do. */
const OUT_OF_REACH: { readonly [setting: string]: string } = {
  "producer receive.buffer.bytes": "its responses fit the smallest buffer",
  "consumer send.buffer.bytes": "its requests fit the smallest buffer",
  "broker offset.metadata.max.bytes": "no commit has metadata",
  "broker group.consumer.regex.refresh.interval.ms": "no member subscribes with a pattern",
  ...Object.fromEntries(UNUSED_BY_PRODUCERS.map((key) => [`producer ${key}`, "it gets a warning"])),
};

const CASES = readFileSync(new URL("setting-effects.txt", import.meta.url), "utf8")
  .split("\n")
  .filter((line) => /^\w/.test(line))
  .map((line) => {
    const [owner = "", key = "", scenario = "", value = "", ...shared] = line.split(" ");
    return { owner, key, scenario, value, shared };
  });

function resolved(name: string, sets: readonly string[]) {
  const own = SCENARIOS[name];
  const text =
    own === undefined
      ? readFileSync(new URL(`../../scenarios/${name}.yaml`, import.meta.url), "utf8")
      : `name: ${name}\ndescription: A case.\n${own}`;
  const overrides = sets
    .map((set) => set.split("="))
    .map(([key = "", value = ""]) => ({ key, value }));
  return resolveScenario(parseScenarioFile(text, name), "1", overrides);
}

/** Returns a function that gives the fingerprint after some seconds of load, or null after the end. */
function fingerprints(name: string, sets: readonly string[]): (second: number) => string | null {
  const trial = new Trial({ scenario: resolved(name, sets), seed: "1", invariants: false });
  const { world, scenario } = trial;
  trial.start();
  const start = world.now;
  const seen = [world.fingerprint.toString()];
  return (second) => {
    if (second * SECOND > (parseDuration(scenario.duration) ?? 0)) return null;
    while (seen.length <= second) {
      trial.advance(start + seen.length * SECOND);
      seen.push(world.fingerprint.toString());
    }
    return seen[second] ?? null;
  };
}

const unchanged = new Map<string, ReturnType<typeof fingerprints>>();

test.each(CASES)("$owner $key changes a trial", ({ owner, key, scenario, value, shared }) => {
  const id = `${scenario} ${shared}`;
  const before = unchanged.get(id) ?? fingerprints(scenario, shared);
  unchanged.set(id, before);
  const after = fingerprints(scenario, [...shared, `${PATHS[owner]}.${key}=${value}`]);
  let second = 0;
  while (before(second) !== null && before(second) === after(second)) second++;
  expect(after(second)).not.toBe(before(second));
});

test.each(Object.entries(LIMITS))("%s limits another setting", (key, value) => {
  expect(() => resolved("members", [`${key}=${value}`])).toThrow(
    /timeout.ms|interval.ms|group.version/,
  );
});

test("a producer with a transactional.id runs without transactions, and the result says so", () => {
  const scenario = resolved("skew", ["transactional.id=shop"]);
  const { outcome, requirements } = new Trial({ scenario, seed: "1" }).run();
  expect(outcome.acknowledged).toBeGreaterThan(0);
  expect(requirements).toContainEqual(
    expect.objectContaining({
      state: "untested",
      remedy: expect.stringContaining("transactional.id"),
    }),
  );
});

test("every simulated setting has a case", () => {
  const covered = [
    ...CASES.map(({ owner, key }) => `${owner} ${key}`),
    ...Object.keys(LIMITS).map((key) => `broker ${key}`),
    ...Object.keys(OUT_OF_REACH),
  ];
  // The `feature.*` flags are not Kafka's settings. The stories of each release cover them.
  const claimed = Object.entries(FOLLOWED).flatMap(([owner, keys]) =>
    keys.filter((key) => !key.startsWith("feature.")).map((key) => `${owner} ${key}`),
  );
  expect(claimed.filter((setting) => !covered.includes(setting))).toEqual([]);
});
