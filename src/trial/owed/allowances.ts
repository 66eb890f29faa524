/** Derives from a trial's settings and faults when its clients must expect trouble, and for how long. */

import { effectsOf } from "../../faults/plan.ts";
import {
  CONSUMER_DEFAULTS,
  type ConsumerConfig,
  PRODUCER_DEFAULTS,
  type ProducerConfig,
} from "../../model/clients/config.ts";
import type { BrokerConfig } from "../../model/kafka/config.ts";
import type { DeclaredEffects } from "../../observe/declared-effects.ts";
import type { Span } from "../../observe/spans.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import { brokerConfigs, producerNames } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { MILLISECOND, type Micros, parseDuration, SECOND } from "../../sim/index.ts";
import type { Evidence } from "./promise.ts";

export type Reader = Omit<Scenario["consumers"][number], "config"> & {
  readonly config: ConsumerConfig;
};

/** The settings of each built-in producer, by its name. */
export function producersOf(scenario: Scenario): Map<string, ProducerConfig> {
  const defaults = { ...PRODUCER_DEFAULTS, ...TIMEOUTS[scenario.timeouts].producer };
  return new Map(
    scenario.producers.flatMap(({ config }, i) =>
      producerNames(scenario, i).map((name) => [name, { ...defaults, ...config }] as const),
    ),
  );
}

/** Returns the members of the group with this name, or else the consumer with it. */
export function readersOf({ consumers, timeouts }: Scenario, name: string): Reader[] {
  const defaults = { ...CONSUMER_DEFAULTS, ...TIMEOUTS[timeouts].consumer };
  return consumers
    .flatMap((one) =>
      Array<Reader>(one.count).fill({ ...one, config: { ...defaults, ...one.config } }),
    )
    .filter(({ group }, i) => (group ?? `c${i + 1}`) === name);
}

/** The spans in which a fault or an operation was at work, each prolonged by `recovery`. */
export function disturbances(trial: Evidence, recovery: Micros): Span[] {
  const { faults, operations, phases, scenario, end } = trial;
  const healed = phases.find(({ name }) => name === "heal")?.to ?? end;
  const ofFaults = faults.map(({ fault, at, end: ended }): Span => {
    const { disk, clock } = effectsOf(fault);
    // Healing does not repair a batch, correct the deadlines that a wrong clock has set, or replace a node.
    if (disk?.corrupts || clock?.shift || fault.isPermanent) return { from: at, to: end };
    // Kafka keeps a failed log directory offline until the restart that healing makes.
    const to = disk?.rejectsWrites ? healed : (ended ?? healed);
    return { from: at, to: to + ("by" in fault && typeof fault.by === "number" ? fault.by : 0) };
  });
  const lasting = scenario.admin.flatMap((one): Span[] => {
    const from = loadStart(trial) + (parseDuration(one.at) as Micros);
    if (one["delete-topic"] !== undefined && isInUse(scenario, one["delete-topic"]))
      return [{ from, to: end }];
    return one.unregister === undefined ? [] : [{ from, to: healed }];
  });
  const instants = operations.map(({ at }) => ({ from: at, to: at }));
  return [...ofFaults, ...lasting, ...instants].map(({ from, to }) => ({
    from,
    to: to + recovery,
  }));
}

function isInUse({ topics }: Scenario, topic: string): boolean {
  return topics.some(({ name }) => name === topic);
}

export function loadStart({ phases }: Evidence): Micros {
  return phases.find(({ name }) => name === "chaos")?.from ?? 0;
}

function slowest({ scenario }: Evidence, key: keyof BrokerConfig): Micros {
  return Math.max(...brokerConfigs(scenario).map((config) => Number(config[key]))) * MILLISECOND;
}

/** True if every peer learns at once that its connection has ended. */
function isNoticed({ node, link }: DeclaredEffects): boolean {
  if (link !== undefined) return link.hindrance === "reset";
  return node?.keepsDown === true && !node.stopsAs?.includes("NodePoweredOff");
}

function hasSilentFault({ faults }: Evidence): boolean {
  return faults.some((fault) => !isNoticed(effectsOf(fault)));
}

/** The time until a partition has a leader that commits, and a client has found it. */
export function recoveryOf(trial: Evidence, client: ProducerConfig | ConsumerConfig): Micros {
  const { commit, election, silence } = trial.facts.patience;
  const backoffs = client["retry.backoff.max.ms"] + client["reconnect.backoff.max.ms"];
  const ownBackoffs = client["retry.backoff.ms"] + client["reconnect.backoff.ms"];
  const ofFollowers = slowest(trial, "replica.fetch.backoff.ms");
  const prompt = Math.max(commit, election) + ofFollowers + (backoffs + ownBackoffs) * MILLISECOND;
  if (!hasSilentFault(trial)) return prompt;
  // A server and then the client may each wait in vain on a dead connection.
  const ofServers = Math.max(
    silence,
    slowest(trial, "replica.socket.timeout.ms"),
    slowest(trial, "request.timeout.ms"),
    slowest(trial, "controller.socket.timeout.ms"),
  );
  const ofClient = client["request.timeout.ms"] + client["socket.connection.setup.timeout.max.ms"];
  return prompt + ofServers + ofClient * MILLISECOND;
}

/** The longest time from one poll to the next. */
export function roundOf({ processing, pollTimeout, config }: Reader): Micros {
  const work = (parseDuration(processing) as Micros) * config["max.poll.records"];
  return work + (parseDuration(pollTimeout) as Micros);
}

/** The client waits this much longer for a JoinGroup response than the rebalance may take. */
const JOIN_MARGIN = 5 * SECOND;

/** Adds what only a reader waits for: new partitions, open transactions and its group. */
export function readRecoveryOf(trial: Evidence, reader: Reader): Micros {
  const { scenario, facts } = trial;
  const { config, group } = reader;
  let total = recoveryOf(trial, config) + roundOf(reader);
  if (scenario.admin.some((one) => (one["add-partitions"] ?? one["create-topic"]) !== undefined))
    total += config["metadata.max.age.ms"] * MILLISECOND;
  if (facts.transactions && config["isolation.level"] === "read_committed") {
    const writer = {
      ...PRODUCER_DEFAULTS,
      ...scenario.streams?.config,
      ...scenario.transfers?.config,
    };
    total += Number(writer["transaction.timeout.ms"]) * MILLISECOND;
    total += slowest(trial, "transaction.abort.timed.out.transaction.cleanup.interval.ms");
  }
  if (group === undefined) return total;
  const session = Math.max(
    config["session.timeout.ms"] * MILLISECOND,
    config["group.protocol"] === "consumer"
      ? slowest(trial, "group.consumer.session.timeout.ms")
      : 0,
  );
  const lostJoin = config["max.poll.interval.ms"] * MILLISECOND + JOIN_MARGIN;
  return total + session + facts.patience.joining + (hasSilentFault(trial) ? lostJoin : 0);
}
