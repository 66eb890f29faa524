/** Small disks, which may fill, and slow ones. */
import type { Extras, Host } from "./extra.ts";

/** On a slower disk, fetches of a megabyte time out, and followers never catch up. */
const RATE_FOR_FULL_FETCHES = 4_000_000;

/** An upper bound for KRaft's metadata log when the load starts. */
function bytesAtStart({ isKRaft, scenario: { cluster, topics } }: Host): number {
  const records = topics.reduce(
    (sum, { partitions, config }) => sum + 1 + partitions + Object.keys(config).length,
    40 + 3 * cluster.brokers,
  );
  return isKRaft ? 100 * records : 0;
}

function limitDisks(trial: Host): void {
  const { scenario } = trial;
  const [broker = "brokers"] = trial.oneIn(2) ? [`b${trial.pick(...trial.brokerIds)}`] : [];
  const size = trial.oneIn(3) ? undefined : bytesAtStart(trial) + trial.pick(1_000, 4_000, 20_000);
  const hasRate = size === undefined || trial.oneIn(2);
  const hasLargeRecords = scenario.producers.some(({ throughput }) => throughput !== undefined);
  const leastRate = hasLargeRecords ? RATE_FOR_FULL_FETCHES : 0;
  const speed = hasRate && {
    rate: Math.max(leastRate, trial.pick(5_000, 20_000)),
    cache: trial.pick(2_000, 20_000),
  };
  const disk = { ...(size && { size }), ...speed };
  scenario.capacity = { ...scenario.capacity, [broker]: { ...scenario.capacity?.[broker], disk } };
  if (hasRate) trial.setBrokers(trial.some({ "num.network.threads": [1, 8] }));
  if (hasRate && trial.oneIn(2)) {
    const bytesPerSecond = trial.pick(200, 2_000);
    const fault = { capacity: broker, of: "disk", bytesPerSecond, for: trial.span(500, 3_000) };
    trial.fault(trial.sometime(), fault);
  }
  if (size !== undefined && trial.oneIn(2))
    trial.operate(trial.sometime(), { "enlarge-disk": broker, size: 100_000_000 });
}

export const DISKS: Extras = {
  disks: {
    oneIn: 12,
    description:
      "Brokers with small or slow disks, which a fault may slow down and an operator may enlarge",
    // The data that a topic starts with would not fit.
    applies: ({ isOpenEnded, scenario }) =>
      isOpenEnded && !scenario.topics.some((topic) => "size" in topic),
    add: limitDisks,
  },
};
