/** Extends the load, to distinguish an outage that lasts from one that only outlasted the load. */
import { brokerConfigOf } from "../../cluster/backend.ts";
import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { clientDefaults } from "../../scenario/cluster/kafka-release.ts";
import { producerNames } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { MILLISECOND, type Micros, SECOND } from "../../sim/index.ts";
import { sizeOf } from "../../trial/assemble/size.ts";
import { longestTimeoutsOf } from "./timeouts.ts";
import { durationOf, endOf, thinned, timeOf, withDuration } from "./trial-size.ts";

/** The timers after which a broker or a client gives up on what it was waiting for, or tries again. */
const TIMERS: readonly string[] = [
  "zookeeper.session.timeout.ms",
  "broker.session.timeout.ms",
  "replica.lag.time.max.ms",
  "replica.socket.timeout.ms",
  "replica.fetch.backoff.ms",
  "group.consumer.session.timeout.ms",
  "request.timeout.ms",
  "metadata.max.age.ms",
  "transaction.timeout.ms",
  "session.timeout.ms",
  "max.poll.interval.ms",
  "reconnect.backoff.max.ms",
  "retry.backoff.ms",
  "linger.ms",
];

/** The events of a prolonged load, for each of its seconds and topics. */
const LOAD_EVENTS = 30;
/** A partition without writes has no outage, so each gets a record about every 20 seconds. */
const EVENTS_OF_A_PARTITION = 0.5;

/** The time after which a cluster has usually worked around a fault. */
export function recoveryTime(scenario: Scenario): Micros {
  const { session, lag, request } = longestTimeoutsOf(scenario);
  return session + lag + request;
}

/** An outage, as far as it decides which timers matter. */
export interface Waiting {
  readonly harm: string;
  /** The client that is blocked. */
  readonly client: string | undefined;
}

/** An outage that is longer than `time` waits for no timer. `timer` is the setting with the longest. */
export function patienceOf(
  scenario: Scenario,
  { harm, client }: Waiting,
): { time: Micros; timer: string } {
  const { producers, consumers, transfers, streams, cluster } = scenario;
  const { producer, consumer } = clientDefaults(scenario, false);
  const own = producers.filter((_, i) =>
    producerNames(scenario, i).some((name) => name === client),
  );
  // No write waits for a consumer or another producer, and a read waits only for transactions.
  const isOfReads = harm === "read-outage";
  const readers = [...(isOfReads ? consumers : []), ...(streams ? [streams] : [])];
  const writers = [...own, ...(transfers ? [transfers] : [])];
  const configs: readonly object[] = [
    brokerConfigOf(scenario),
    ...Object.values(cluster.brokerConfig),
    ...writers.map(({ config }) => ({ ...PRODUCER_DEFAULTS, ...producer, ...config })),
    ...readers.map(({ config }) => ({ ...CONSUMER_DEFAULTS, ...consumer, ...config })),
  ];
  const [timer, longest] = configs
    .flatMap((config) => Object.entries(config))
    .filter(([key]) => TIMERS.includes(key))
    .reduce((a, b) => (Number(b[1]) > Number(a[1]) ? b : a));
  return { time: Number(longest) * MILLISECOND + recoveryTime(scenario), timer };
}

/** Continues the load for `wait` after the last fault or operation. It is light unless `keepsLoad`. */
export function prolonged(scenario: Scenario, wait: Micros, keepsLoad = false): Scenario {
  const own = durationOf(scenario);
  const admin = scenario.admin.filter((action) => timeOf(action) <= own);
  const calm = Math.max(endOf(scenario.faults), ...admin.map(timeOf));
  const seconds = Math.ceil(Math.max(own, calm + wait) / SECOND);
  const longer = withDuration({ ...scenario, admin }, seconds * SECOND, SECOND, keepsLoad);
  if (keepsLoad) return longer;
  const perSecond = Math.max(
    LOAD_EVENTS * Math.max(1, scenario.topics.length),
    EVENTS_OF_A_PARTITION * sizeOf(scenario).partitions,
  );
  const light = thinned(longer, seconds * perSecond);
  // Without some of its listed records, it would be another trial.
  const producers = light.producers.map((producer, index) =>
    producer.sends ? (longer.producers[index] as typeof producer) : producer,
  );
  return { ...light, producers };
}
