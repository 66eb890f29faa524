/** How long an audit's faults last. All times are in seconds. */
import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../../src/model/clients/config.ts";
import { BROKER_DEFAULTS } from "../../src/model/kafka/config.ts";
import { zooKeeperConfig } from "../../src/model/zookeeper/config.ts";
import { TIMEOUTS } from "../../src/scenario/cluster/timeouts.ts";
import type { System } from "./system.ts";

/** By then the group has its positions, as it would in a system that has been running. */
export const LOAD_START = 10;
/** By then the group has committed offsets. */
export const FIRST_FAULT = LOAD_START + 12;

const SHORTEST = 15;
const LONGEST = 600;

export interface Timing {
  /** How long a machine is away. It outlasts every timeout, so a failover ends before the repair. */
  readonly away: number;
  /** The time in which a leader removes a follower that has stopped fetching. */
  readonly isrShrinks: number;
}

export function timingOf({
  timeouts,
  config,
  zookeeperConfig,
  producers,
  consumers,
}: System): Timing {
  const preset = TIMEOUTS[timeouts];
  const broker = { ...BROKER_DEFAULTS, ...preset.broker, ...config };
  // A leader checks its followers every half period.
  const lag = 1.5 * Number(broker["replica.lag.time.max.ms"]);
  const ensemble = zooKeeperConfig({ ...preset.zookeeper, ...zookeeperConfig });
  const waits = [
    ensemble.tickTime * Math.max(ensemble.minSessionTimeoutTicks, ensemble.syncLimit),
    lag,
    broker["broker.session.timeout.ms"],
    broker["zookeeper.session.timeout.ms"],
    ...producers.map(
      ({ fields }) =>
        ({ ...PRODUCER_DEFAULTS, ...preset.producer, ...fields.config })["request.timeout.ms"],
    ),
    ...consumers.flatMap(({ fields }) => {
      const own = { ...CONSUMER_DEFAULTS, ...preset.consumer, ...fields.config };
      return [own["request.timeout.ms"], own["session.timeout.ms"]];
    }),
  ];
  const seconds = (ms: number): number =>
    Math.min(Math.max(Math.ceil(ms / 1_000), SHORTEST), LONGEST);
  return {
    away: seconds(Math.max(...waits.map(Number)) * 2),
    isrShrinks: seconds(lag + 10_000),
  };
}
