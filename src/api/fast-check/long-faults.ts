/** Derives the faults that outlast the timeouts of a trial's clients, from their effective settings. */
import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { brokerConfig } from "../../model/kafka/config.ts";
import { clientDefaults } from "../../scenario/cluster/kafka-release.ts";
import { scaleOf, TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { MILLISECOND, SECOND } from "../../sim/index.ts";
import type { LongFault } from "./pace.ts";

/** A longer timeout is usually meant never to expire, and would take too long to simulate. */
const LONGEST_TIMEOUT_MS = 900_000;

type Timeout = Omit<LongFault, "duration"> & { readonly milliseconds: number };

/** Returns one fault for each timeout that applies to one of the scenario's clients. */
export function longFaultsOf(scenario: Scenario): LongFault[] {
  const margin = scaleOf(scenario.timeouts) * SECOND;
  return [...producerTimeouts(scenario), ...consumerTimeouts(scenario)]
    .filter(({ milliseconds }) => milliseconds <= LONGEST_TIMEOUT_MS)
    .map(({ milliseconds, ...fault }) => ({
      ...fault,
      // A timeout starts with the client's next call, and some are checked only periodically.
      duration: 1.25 * milliseconds * MILLISECOND + margin,
    }));
}

function* producerTimeouts(scenario: Scenario): Iterable<Timeout> {
  const { producers, transfers } = scenario;
  const client = "producer";
  for (const entry of [...producers, transfers]) {
    if (!entry?.count) continue;
    const { producer } = clientDefaults(scenario, entry === transfers);
    const config = { ...PRODUCER_DEFAULTS, ...producer, ...entry.config };
    for (const key of ["request.timeout.ms", "delivery.timeout.ms", "max.block.ms"] as const) {
      yield { client, detectsClient: false, milliseconds: config[key] };
    }
    if (entry === transfers) {
      yield { client, detectsClient: true, milliseconds: config["transaction.timeout.ms"] };
    }
  }
}

function* consumerTimeouts(scenario: Scenario): Iterable<Timeout> {
  const { consumer } = clientDefaults(scenario, false);
  const broker = brokerConfig({
    ...TIMEOUTS[scenario.timeouts].broker,
    ...scenario.cluster.config,
  });
  const client = "consumer";
  for (const entry of scenario.consumers.filter(({ count }) => count > 0)) {
    const config = { ...CONSUMER_DEFAULTS, ...consumer, ...entry.config };
    yield { client, detectsClient: false, milliseconds: config["request.timeout.ms"] };
    if (entry.group === undefined) continue;
    const session = [entry.protocol, config["group.protocol"]].includes("consumer")
      ? broker["group.consumer.session.timeout.ms"]
      : config["session.timeout.ms"];
    yield { client, detectsClient: true, milliseconds: session };
    yield { client, detectsClient: true, milliseconds: config["max.poll.interval.ms"] };
  }
}
