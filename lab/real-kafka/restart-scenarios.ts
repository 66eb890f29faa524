/** Generates restarts of a broker, with slow disks and a quiet topic beside a busy one, and reads their times. */
import { RandomStreams } from "../../src/sim/index.ts";
import type { Micros } from "../../src/sim/time.ts";
import type { Outcome } from "../../src/trial/outcome/outcome.ts";

const CLUSTERS = [
  { kafka: "3.9", mode: "zookeeper", servers: { zookeeper: 1 } },
  { kafka: "4.4", mode: "kraft", servers: { controllers: 1 } },
  { kafka: "3.9", mode: "zookeeper", servers: { zookeeper: 1 } },
  { kafka: "3.9", mode: "kraft", servers: { controllers: 1 } },
] as const;

/** Seconds of load after the restart. Most old sessions expire and most copies end within them. */
const TAIL = { medium: 25, default: 45 } as const;

/** Consecutive numbers take the clusters in turn. */
export function restartScenario(number: number): object {
  const random = new RandomStreams(`${number}`).stream("restarts");
  const { kafka, mode, servers } = CLUSTERS[number % CLUSTERS.length] ?? CLUSTERS[0];
  const timeouts = random.pick(["medium", "default"] as const);
  const kind = random.pick(["stop", "stop", "kill"]);
  const down = random.between(3, 12);
  const duration = 3 + down + TAIL[timeouts];
  const [rate, padding] = [10, random.between(4, 12) * 1_000];
  const slowDisk = {
    "slow-disk": random.pick(["b2", "b2", "b2", "b3", "brokers"]),
    by: `${random.between(2, 20) * 10}ms`,
    at: "2s",
    for: `${duration - 3}s`,
  };
  return {
    kafka,
    mode,
    timeouts,
    duration: `${duration}s`,
    cluster: {
      ...servers,
      config: { "num.recovery.threads.per.data.dir": random.pick([1, 1, 2, 4]) },
    },
    capacity: { b2: { in: random.between(3, 6) * rate * padding } },
    topics: [
      { name: "busy", partitions: 3 * random.between(1, 5) },
      { name: "quiet", partitions: 3 },
    ],
    producers: [
      { topics: ["busy"], rate, padding, keys: 1_000 },
      { topics: ["quiet"], rate: 3, keys: 1_000 },
    ],
    consumers: [],
    faults: [slowDisk, { [kind]: "b2", at: "3s", for: `${down}s` }],
  };
}

export interface RestartTimes {
  readonly writeOutage: Micros;
  readonly resync: Micros;
}

export function restartTimes({ outages, resync }: Outcome): RestartTimes {
  if (resync?.state !== "in-sync") throw new Error("the broker was never in sync");
  const lengths = outages.filter(({ of }) => of === "writes").map(({ from, to }) => to - from);
  return { writeOutage: Math.max(0, ...lengths), resync: resync.time };
}
