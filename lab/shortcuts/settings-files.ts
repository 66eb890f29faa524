/** Settings files and the output of Kafka's tools, against a scenario that says the same. */
import {
  logDirsOutput,
  type StoredTopic,
  topicsOutput,
} from "../../extensions/settings-files/cli/testing/tool-output.ts";
import type { RandomStream } from "../../src/sim/index.ts";
import { sum } from "../../src/util/numbers.ts";
import type { Pair, Shortcut } from "./shortcut.ts";

const NUMBERINGS = [
  [1, 2, 3, 4],
  [1, 3, 4, 7],
  [0, 1, 2, 3],
  [101, 102, 201, 202],
];

export const SETTINGS_FILES: Shortcut = {
  name: "settings files",
  inGate: { 3: ["under-replicated", "disk"] },
  generate(random) {
    const ids = random.pick(NUMBERINGS).slice(0, random.between(3, 4));
    const racks = random.shuffle(["a", "b", "c", "a"].slice(0, ids.length));
    const orders = topicOn(ids, "orders", random);
    const offsets = random.chance(1, 3) ? [topicOn(ids, "__consumer_offsets", random)] : [];
    const topics = [orders, ...offsets];
    const hasLeaders = random.chance(2, 3);
    const config = {
      "min.insync.replicas": Math.min(random.between(1, 2), orders.replicas[0]?.length ?? 1),
      "default.replication.factor": 3,
      "replica.lag.time.max.ms": random.pick([1_000, 3_000]),
    };
    const producer = { acks: random.pick(["all", "1"]), "linger.ms": random.pick([0, 400]) };
    const serverFile = (id: number, i: number): [string, string] => [
      `server-${id}.properties`,
      propertiesOf({
        "broker.id": id,
        "broker.rack": racks[i],
        "zookeeper.connect": "zk:2181",
        ...config,
      }),
    ];
    const files = {
      ...Object.fromEntries(ids.map(serverFile)),
      ...(hasLeaders && { "topics.txt": topicsOutput(topics) }),
      "log-dirs.txt": logDirsOutput(ids, topics),
      "producer.properties": propertiesOf({ "bootstrap.servers": "kafka:9092", ...producer }),
    };
    const victim = random.pick(orders.replicas.flat());
    const times = { at: "2s", for: `${random.between(3, 5)}s` };
    const spare = ids.filter((id) => id !== orders.replicas[0]?.[0]);
    const incident = random.pick([
      { faults: [{ "wipe-disk": `b${victim}`, ...times }] },
      { faults: [{ kill: `rack(${racks[ids.indexOf(victim)]})`, ...times }] },
      { faults: [{ stop: `b${victim}`, ...times }] },
      { admin: [{ reassign: "orders-0", to: spare.slice(-2), at: "2s" }] },
    ]);
    const total = sum(topics.flatMap(({ size }) => size));
    const shared = {
      timeouts: "fast",
      duration: "20s",
      capacity: { brokers: { in: "8MB/s", out: "8MB/s", disk: { size: 2 * total } } },
      consumers: [{}],
      ...incident,
    };
    const stated = topics.map(({ replicas, ...topic }) => ({
      ...topic,
      replicas: hasLeaders ? replicas : { pick: [0, 1, 2].map((turn) => turned(replicas, turn)) },
    }));
    if (random.between(1, 10) === 10) return otherTopic(ids, random);
    const isSearched = offsets.length > 0 && random.chance(1, 4);
    return {
      withShortcut: {
        ...(isSearched && { command: ["explore", "--faults", "0"], statesCondition: true }),
        scenario: { ...shared, topics: [{ name: "orders" }], producers: [{ rate: 10 }] },
        files,
      },
      without: {
        ...shared,
        cluster: { brokerIds: ids, racks, config },
        topics: stated,
        producers: [{ rate: 10, config: producer }],
      },
    };
  },
};

/** The files have a topic that a shipped scenario lacks. */
function otherTopic(ids: readonly number[], random: RandomStream): Pair {
  const topics = [
    { name: "orders", replicas: [ids.slice(0, 3)], size: [0] },
    topicOn(ids, "other", random),
  ];
  const size = 2 * sum(topics.flatMap((topic) => topic.size));
  return {
    withShortcut: {
      scenario: "leader-crash",
      command: ["run", "--seed", "1", "--set", `capacity.brokers.disk.size=${size}`],
      files: { "log-dirs.txt": logDirsOutput(ids, topics) },
    },
    without: {
      duration: "1s",
      cluster: { brokerIds: ids },
      capacity: { brokers: { disk: { size } } },
      topics,
      producers: [{ rate: 5 }],
    },
  };
}

/** One partition has most of the data. */
function topicOn(ids: readonly number[], name: string, random: RandomStream): StoredTopic {
  const [partitions, factor] = [random.between(2, 4), random.between(1, 3)];
  const replicas = Array.from({ length: partitions }, () => random.sample(ids, factor));
  const sizes = replicas.map((_, i) => (i === 0 ? random.between(20, 30) : random.between(0, 3)));
  return { name, replicas, size: random.shuffle(sizes).map((megabytes) => megabytes * 1e6) };
}

function turned(replicas: StoredTopic["replicas"], turn: number): number[][] {
  return replicas.map((ids) => ids.map((_, i) => ids[(i + turn) % ids.length] as number));
}

function propertiesOf(settings: object): string {
  return Object.entries(settings)
    .map(([name, value]) => `${name}=${value}\n`)
    .join("");
}
