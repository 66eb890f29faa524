/** Extracts the configuration that the checks need, because it determines which guarantees apply. */

import type { ConfiguredLimits } from "../checks/causes/shared/limits.ts";
import type { StreamFacts } from "../checks/invariants/facts.ts";
import type { ClusterFacts } from "../checks/invariants/index.ts";
import { PRODUCER_DEFAULTS, type ProducerConfig } from "../model/clients/config.ts";
import {
  type BrokerConfig,
  brokerConfig,
  topicConfig,
  verifiesTransactions,
} from "../model/kafka/config.ts";
import { MILLISECOND, parseDuration } from "../sim/index.ts";
import { nameOfModule } from "./applications/apps-schema.ts";
import { IN_FLIGHT } from "./clients/clients-schema.ts";
import { changelogOf } from "./clients/streams.ts";
import { brokerIds } from "./cluster/broker-ids.ts";
import { patienceOf } from "./cluster/patience.ts";
import { TIMEOUTS } from "./cluster/timeouts.ts";
import { controllerConfig } from "./rollout/files.ts";
import type { ParsedScenario as Scenario } from "./schema/scenario-schema.ts";
import { isControllerOnly } from "./settings/control-plane.ts";
import { configuredLimits, type Writers } from "./validation/misconfigurations.ts";

type Streams = NonNullable<Scenario["streams"]>;

export function clusterFacts(scenario: Scenario): ClusterFacts & ConfiguredLimits {
  const broker = brokerConfig(scenario.cluster.config as Partial<BrokerConfig>);
  const each = brokerConfigs(scenario);
  const producers: ClusterFacts["producers"][number][] = [];
  scenario.producers.forEach((group, i) => {
    const config = { ...PRODUCER_DEFAULTS, ...(group.config as Partial<ProducerConfig>) };
    const acks = config.acks === "all" ? -1 : (Number(config.acks) as 0 | 1);
    const idempotent = isIdempotent(config);
    const key = "max.in.flight.requests.per.connection";
    const isOwn = idempotent || key in group.config;
    const ofLibrary = isOwn ? undefined : IN_FLIGHT[scenario.clients?.library ?? "java"];
    for (const name of producerNames(scenario, i)) {
      producers.push({
        name,
        acks,
        idempotent,
        maxInFlight: ofLibrary ?? config[key],
        ...("retries" in group.config && { retries: config.retries }),
      });
    }
  });
  for (const name of [...transferNames(scenario), ...streamNames(scenario)]) {
    producers.push({ name, acks: -1, idempotent: true, maxInFlight: 5 });
  }
  return {
    topics: allTopics(scenario).map((topic) => weakest(topic, scenario, broker)),
    producers,
    ...(scenario.clients && { clientLibrary: scenario.clients.library ?? "own" }),
    ...transactionFacts(scenario),
    ...configuredLimits(scenario, each, writersOf(scenario), (one, { config }) =>
      topicConfig(one, stringify(config)),
    ),
    features: featuresOf(each, (scenario.cluster.controllers ?? 0) > 0),
    uncleanLeaderElection:
      requestsUncleanElection(scenario) ||
      each.some((config) => config["unclean.leader.election.enable"]),
    producerIdExpirationMs: Math.min(...each.map((config) => config["producer.id.expiration.ms"])),
    patience: patienceOf(scenario, each),
    minIsrs: minIsrsOf(each),
    brokers: scenario.cluster.brokers,
    brokerIds: brokerIds(scenario.cluster),
    zookeeperServers: Array.from({ length: scenario.cluster.zookeeper }, (_, i) => i + 1),
  };
}

/** What a cluster provides whose servers have these configurations. */
export function featuresOf(
  each: readonly BrokerConfig[],
  kraft: boolean,
): ClusterFacts["features"] {
  return {
    transactionsVerified: each.every(verifiesTransactions),
    // In a mixed-version cluster, only the weakest broker's guarantees apply.
    hwGatedByMinIsr: each.every((config) => config["feature.hwGatedByMinIsr"]),
    minIsrCapped: each.every((config) => config["feature.effectiveMinIsrCapped"]),
    reassignmentAwaitsAdded: each.some((config) => config["feature.reassignmentAwaitsAdded"]),
    skipsLeaderlessMarkers: each.some((config) => config["feature.skipsLeaderlessMarkers"]),
    rejoinAwaitsTarget: each.some((config) => config["feature.assignmentEpochs"]),
    fenceBumpsTwice: each.some((config) => !config["feature.fenceBumpsOnce"]),
    acceptsStaleFetches: each.some((config) => !config["feature.fetchAnswersFenced"]),
    truncation: each.some((config) => config["feature.truncation"] === "hw") ? "hw" : "epoch",
    kraft,
    coordinatorRuntime: each.every((config) => config["feature.coordinatorRuntime"]),
    transactionsV2: each.every((config) => config["transaction.version"] >= 2),
    eligibleLeaderReplicas: each.some((config) => config["eligible.leader.replicas.enable"]),
    registrationLeavesIsr: each.every((config) => config["feature.registrationLeavesIsr"]),
    onlyReplicasAreEligible: each.every((config) => config["feature.onlyReplicasAreEligible"]),
    missedElectionsCount: each.every((config) => config["feature.missedElectionsCount"]),
    knownStateIsNoNews: each.every((config) => config["feature.knownStateIsNoNews"]),
  };
}

/** Conflicting settings silently disable idempotence unless the user enabled it explicitly [PRD-10]. */
export function isIdempotent(config: ProducerConfig): boolean {
  return (
    config["enable.idempotence"] &&
    config.acks === "all" &&
    config.retries > 0 &&
    config["max.in.flight.requests.per.connection"] <= 5
  );
}

function writersOf(scenario: Scenario): Writers[] {
  const { producers, transfers, streams } = scenario;
  const ofStreams = [streams?.to ?? [], changelogOf(scenario) ?? []].flat();
  return [
    ...producers.map(({ topics, config }, i) => ({
      names: producerNames(scenario, i),
      topics,
      config: config as Partial<ProducerConfig>,
    })),
    {
      names: transferNames(scenario),
      config: (transfers?.config ?? {}) as Partial<ProducerConfig>,
    },
    { names: streamNames(scenario), topics: ofStreams, config: {} },
  ].filter(({ names }) => names.length > 0);
}

function transactionFacts(scenario: Scenario): Pick<ClusterFacts, "streams" | "transactions"> {
  const { transfers, streams } = scenario;
  const facts = streams === undefined ? {} : { streams: streamFacts(scenario, streams) };
  const isPlain = transfers === undefined && facts.streams?.exactlyOnce !== true;
  return isPlain ? facts : { ...facts, transactions: true };
}

function streamFacts(scenario: Scenario, { from, to, window, config }: Streams): StreamFacts {
  const size = window === undefined ? null : (parseDuration(window) as number) / MILLISECOND;
  const exactlyOnce = config["processing.guarantee"] === "exactly_once_v2";
  return { from, to, window: size, changelog: changelogOf(scenario), exactlyOnce };
}

export function zooKeeperClientNames({
  zookeeperClients,
}: Pick<Scenario, "zookeeperClients">): string[] {
  return Array.from({ length: zookeeperClients?.count ?? 0 }, (_, i) => `zkc${i + 1}`);
}

/** Returns the client names for `streams:`. */
export function streamNames({ streams }: Pick<Scenario, "streams">): string[] {
  return Array.from({ length: streams?.count ?? 0 }, (_, i) => `s${i + 1}`);
}

/** Returns the client names for `transfers:`. Each client has a separate transactional ID. */
export function transferNames({ transfers }: Pick<Scenario, "transfers">): string[] {
  return Array.from({ length: transfers?.count ?? 0 }, (_, i) => `t${i + 1}`);
}

/**
 * Returns an application's machine names. They are numbered from 1 across all applications that
 * share a name.
 */
export function applicationNames({ apps }: Pick<Scenario, "apps">, place: number): string[] {
  const nameAt = (i: number) => apps[i]?.name ?? nameOfModule(apps[i]?.module ?? "");
  let before = 0;
  for (let i = 0; i < place; i++) if (nameAt(i) === nameAt(place)) before += apps[i]?.count ?? 0;
  const count = apps[place]?.count ?? 0;
  return Array.from({ length: count }, (_, i) => `${nameAt(place)}${before + i + 1}`);
}

function minIsrsOf(brokers: readonly BrokerConfig[]): NonNullable<ClusterFacts["minIsrs"]> {
  return {
    byDefault: Math.min(...brokers.map((config) => config["min.insync.replicas"])),
    ofTransactions: Math.min(...brokers.map((config) => config["transaction.state.log.min.isr"])),
  };
}

/** An operator's election also covers the internal topics. */
function requestsUncleanElection({ admin }: Scenario): boolean {
  return admin.some(({ elect }) => elect === "unclean");
}

type Topic = Pick<
  Scenario["topics"][number],
  "name" | "partitions" | "replicationFactor" | "config"
>;

/** Includes the topics that the operator creates. */
function allTopics({ topics, admin }: Scenario): Topic[] {
  const all: Topic[] = [...topics];
  for (const {
    "create-topic": name,
    partitions = 1,
    replicationFactor = 3,
    config = {},
  } of admin) {
    if (name === undefined || all.some((one) => one.name === name)) continue;
    all.push({ name, partitions, replicationFactor, config });
  }
  return all;
}

/** Returns a topic with the weakest settings that it has at any point in the trial. */
function weakest(
  topic: Topic,
  scenario: Scenario,
  broker: BrokerConfig,
): ClusterFacts["topics"][number] {
  const { name } = topic;
  const factors = [topic.replicationFactor];
  const changes: { readonly [key: string]: unknown }[] = [topic.config];
  for (const entry of scenario.admin) {
    if (entry.reassign?.startsWith(`${name}-`)) factors.push(entry.to?.length ?? 0);
    if (entry["create-topic"] === name) {
      factors.push(entry.replicationFactor ?? 3);
      changes.push(entry.config ?? {});
    }
    if (entry["delete-topic"] === name && broker["auto.create.topics.enable"]) {
      factors.push(broker["default.replication.factor"]);
      changes.push({});
    }
    if (entry.configure === name) {
      const kept = Object.entries(topic.config).filter(([key]) => !entry.unset?.includes(key));
      changes.push({ ...Object.fromEntries(kept), ...entry.set });
    }
  }
  const unclean = "unclean.leader.election.enable";
  const defaults = controllerConfig(scenario)[unclean] ? { ...broker, [unclean]: true } : broker;
  const configs = changes.map((change) => topicConfig(defaults, stringify(change)));
  return {
    name,
    partitions: topic.partitions,
    replicationFactor: Math.min(...factors),
    minInsyncReplicas: Math.min(...configs.map((config) => config["min.insync.replicas"])),
    firstMinIsr: topicConfig(defaults, stringify(topic.config))["min.insync.replicas"],
    strictestMinIsr: Math.max(...configs.map((config) => config["min.insync.replicas"])),
    uncleanLeaderElection:
      requestsUncleanElection(scenario) ||
      configs.some((config) => config["unclean.leader.election.enable"]),
    flushMessages: Math.max(...configs.map((config) => config["flush.messages"])),
  };
}

/** Returns every broker's effective configuration, plus those of `reconfigure` and a controller's file. */
export function brokerConfigs(scenario: Scenario): BrokerConfig[] {
  const { brokerConfig: own } = scenario.cluster;
  const config = { ...TIMEOUTS[scenario.timeouts].broker, ...scenario.cluster.config };
  // Without brokers, the shared settings still provide the timeouts.
  if (scenario.cluster.brokers === 0) return [brokerConfig(config as Partial<BrokerConfig>)];
  const each = brokerIds(scenario.cluster).map((id) =>
    brokerConfig({ ...config, ...own[String(id)] } as Partial<BrokerConfig>),
  );
  const changed = scenario.admin.flatMap(({ reconfigure, set }) =>
    reconfigure === undefined
      ? []
      : [
          brokerConfig({
            ...config,
            ...own[reconfigure.slice(1)],
            ...set,
          } as Partial<BrokerConfig>),
        ],
  );
  const ofControllers = Object.entries(controllerConfig(scenario)).filter(
    ([key]) => isControllerOnly(key) || key.startsWith("controller.quorum."),
  );
  if (ofControllers.length === 0) return [...each, ...changed];
  return [...each, ...changed, brokerConfig({ ...config, ...Object.fromEntries(ofControllers) })];
}

/** Converts topic settings to strings, as Kafka stores them. */
export function stringify(config: object): { [key: string]: string } {
  const strings: { [key: string]: string } = {};
  for (const [key, value] of Object.entries(config)) {
    if (value !== undefined) strings[key] = String(value);
  }
  return strings;
}

/** Returns the names for one `producers:` entry. Numbering continues across entries. */
export function producerNames(scenario: Scenario, group: number): string[] {
  let before = 0;
  for (let i = 0; i < group; i++) before += scenario.producers[i]?.count ?? 0;
  const count = scenario.producers[group]?.count ?? 0;
  return Array.from({ length: count }, (_, i) => `p${before + i + 1}`);
}

/** The working directory of the scenario's first command, or null if it has none. */
export function commandFolder({ apps, clients }: Scenario): string | null {
  return [...apps, clients].find((one) => one?.command !== undefined)?.module ?? null;
}
