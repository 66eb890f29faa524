/**
 * Finds settings that are valid individually but conflict, so that a producer, broker or ZooKeeper
 * server would fail to start or a topic could not be created. Values from the timeout preset count
 * too. The rules follow Kafka 3.9's broker and log validation.
 */

import { KafkaClientError } from "../../model/clients/api.ts";
import type { ProducerConfig } from "../../model/clients/config.ts";
import { resolveProducerConfig } from "../../model/clients/producer/producer-config.ts";
import { type BrokerConfig, brokerConfig, topicConfig } from "../../model/kafka/config.ts";
import { ASSIGNORS, assignorNames } from "../../model/kafka/coordinator/consumer/assignors.ts";
import { zooKeeperConfig } from "../../model/zookeeper/config.ts";
import { clientDefaults, findRelease, isBefore } from "../cluster/kafka-release.ts";
import { TIMEOUTS } from "../cluster/timeouts.ts";
import { stringify } from "../facts.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";
import type { Complaint } from "../schema/schema-message.ts";

/** Returns all conflicts among a scenario's settings. */
export function settingConflicts(scenario: Scenario): Complaint[] {
  const { cluster, topics, producers, admin, timeouts } = scenario;
  const common = { ...TIMEOUTS[timeouts].broker, ...cluster.config } as Partial<BrokerConfig>;
  const ofBroker = (id: string, more: object = {}) =>
    brokerConflict(brokerConfig({ ...common, ...cluster.brokerConfig[id], ...more }));
  const found: [path: PropertyKey[], message: string | null][] = [
    [["cluster", "config"], brokerConflict(brokerConfig(common))],
    [["cluster", "zookeeperConfig"], zooKeeperConflict(scenario)],
  ];
  for (const id of Object.keys(cluster.brokerConfig)) {
    found.push([["cluster", "brokerConfig", id], ofBroker(id)]);
  }
  const ofTopic = (config: object) => compactionLagConflict(brokerConfig(common), config);
  topics.forEach(({ config }, i) => {
    found.push([["topics", i, "config"], ofTopic(config)]);
  });
  producers.forEach(({ config }, i) => {
    found.push([["producers", i, "config"], producerConflict(config, scenario)]);
  });
  if (scenario.transfers !== undefined) {
    const config = { ...clientDefaults(scenario, true).producer, ...scenario.transfers.config };
    const id = scenario.clients === undefined && { "transactional.id": "t1" };
    found.push([["transfers", "config"], producerConflict({ ...config, ...id }, scenario)]);
  }
  admin.forEach(({ reconfigure, set, config }, i) => {
    if (config !== undefined) found.push([["admin", i, "config"], ofTopic(config)]);
    if (reconfigure !== undefined) {
      found.push([["admin", i, "set"], ofBroker(reconfigure.slice(1), set)]);
    }
  });
  return found.flatMap(([path, message]) => (message === null ? [] : [{ path, message }]));
}

/** Finds conflicts such as explicit idempotence with acks=1. */
function producerConflict(config: object, { timeouts, clients }: Scenario): string | null {
  const settings: Partial<ProducerConfig> = {
    ...javaDefaults(clients),
    ...TIMEOUTS[timeouts].producer,
    ...config,
  };
  const { "delivery.timeout.ms": _, ...common } = settings;
  try {
    // Only Java requires the delivery timeout to cover a request. Other libraries check their own rules.
    resolveProducerConfig(clients === undefined || clients.library === "java" ? settings : common);
    return null;
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error;
    return error.message;
  }
}

/** The scenario does not list the defaults of the real Java client, which has its own release. */
export function javaDefaults(clients: Scenario["clients"]): object {
  const release = clients?.library === "java" ? findRelease(clients.version ?? "") : undefined;
  // The scenario already has what older releases imply for idempotence.
  return release === undefined || isBefore(release, "4.0") ? {} : release.producer;
}

function brokerConflict(config: BrokerConfig): string | null {
  if (config["log.retention.ms"] === 0) {
    return "log.retention.ms must be at least 1, or -1 for no limit";
  }
  if (config["eligible.leader.replicas.enable"] && !config["feature.hwGatedByMinIsr"]) {
    return "eligible.leader.replicas.enable needs feature.hwGatedByMinIsr to be true";
  }
  return (
    consumerGroupsConflict(config) ??
    atLeast(config, "replica.socket.timeout.ms", "replica.fetch.wait.max.ms") ??
    atLeast(config, "replica.lag.time.max.ms", "replica.fetch.wait.max.ms") ??
    atLeast(config, "log.cleaner.max.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms")
  );
}

function consumerGroupsConflict(config: BrokerConfig): string | null {
  if (config["group.version"] < 1) return null;
  if (!config["feature.coordinatorRuntime"]) return "group.version=1 needs Kafka 4.0 or later";
  const custom = assignorNames(config["group.consumer.assignors"]).find(
    (one) => !ASSIGNORS.has(one),
  );
  if (custom !== undefined) {
    return `group.consumer.assignors has ${custom}, but only uniform and range are simulated`;
  }
  const session = "group.consumer.session.timeout.ms";
  const heartbeat = "group.consumer.heartbeat.interval.ms";
  if (config[heartbeat] >= config[session]) {
    return `${heartbeat} (${config[heartbeat]}) must be below ${session} (${config[session]})`;
  }
  return (
    atLeast(config, session, "group.consumer.min.session.timeout.ms") ??
    atLeast(config, "group.consumer.max.session.timeout.ms", session) ??
    atLeast(config, heartbeat, "group.consumer.min.heartbeat.interval.ms") ??
    atLeast(config, "group.consumer.max.heartbeat.interval.ms", heartbeat)
  );
}

function compactionLagConflict(broker: BrokerConfig, own: object): string | null {
  const config = topicConfig(broker, stringify(own));
  return atLeast(config, "max.compaction.lag.ms", "min.compaction.lag.ms");
}

function zooKeeperConflict({ timeouts, cluster }: Scenario): string | null {
  const config = zooKeeperConfig({ ...TIMEOUTS[timeouts].zookeeper, ...cluster.zookeeperConfig });
  return atLeast(config, "maxSessionTimeoutTicks", "minSessionTimeoutTicks");
}

function atLeast<Config>(
  config: Config,
  high: keyof Config & string,
  low: keyof Config & string,
): string | null {
  if (config[high] >= config[low]) return null;
  return `${high} (${config[high]}) must be at least ${low} (${config[low]})`;
}
