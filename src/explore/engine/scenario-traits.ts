/** Decides which of the traits that known bugs need a scenario has. */
import type { Trait } from "../../checks/bugs/preconditions.ts";
import type { ClusterFacts } from "../../checks/invariants/facts.ts";
import { PRODUCER_DEFAULTS, type ProducerConfig } from "../../model/clients/config.ts";
import {
  type BrokerConfig,
  brokerConfig,
  isCompacted,
  type TopicConfig,
  topicConfig,
} from "../../model/kafka/config.ts";
import { clientDefaults } from "../../scenario/cluster/kafka-release.ts";
import { brokerConfigs, isIdempotent, stringify } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { quorumOf } from "../../scenario/steps/quorum-step-complaints.ts";
import { groupBy } from "../../util/group-by.ts";

type Member = Scenario["consumers"][number];

/** The size in bytes of a batch with a transaction's marker. */
const MARKER_SIZE = 78;
const DEFAULT_TOPIC = topicConfig(brokerConfig(), {});

export function traitsOf(scenario: Scenario, facts: ClusterFacts): Record<Trait, boolean> {
  const { cluster, admin, rollout } = scenario;
  const brokers = brokerConfigs(scenario);
  const voters = cluster.voters ?? quorumOf(scenario).size;
  const steps = rollout?.steps ?? [];
  const migrates = steps.some(({ mode }) => mode === "migration");
  const topics = topicConfigsOf(scenario, brokers);
  const limits = (key: keyof TopicConfig): boolean => topics.some((topic) => isLower(topic, key));
  const producers = producerConfigsOf(scenario);
  return {
    "several-voters": voters > 1,
    "sole-voter": voters === 1,
    "dynamic-voters": brokers.some((broker) => broker["kraft.version"] > 0),
    "log-directories": brokers.some((broker) => broker["log.dirs"].includes(",")),
    migration: migrates,
    "reverted-migration": migrates && steps.some((step) => step["delete-znode"] === "/controller"),
    "min-isr-above-one": topics.some((topic) => topic["min.insync.replicas"] > 1),
    "changed-min-isr": admin.some(({ set = {}, unset = [] }) =>
      [...Object.keys(set), ...unset].includes("min.insync.replicas"),
    ),
    "unclean-elections": [facts, ...facts.topics].some((one) => one.uncleanLeaderElection),
    compaction: topics.some(isCompacted),
    // With the default retention, a log starts far below the offsets at which replicas can differ.
    "deleted-records":
      admin.some((action) => action["delete-records"] !== undefined) ||
      limits("retention.ms") ||
      topics.some((topic) => topic["retention.bytes"] >= 0),
    "flushed-writes": limits("flush.messages"),
    "timestamp-limit": limits("message.timestamp.before.max.ms"),
    "tiny-batches": topics.some((topic) => topic["max.message.bytes"] < MARKER_SIZE),
    "pipelined-idempotence": producers.some(
      (config) => isIdempotent(config) && config["max.in.flight.requests.per.connection"] > 1,
    ),
    "no-retries": producers.some(({ retries }) => retries === 0),
    "few-retries": producers.some(
      (config) => isIdempotent(config) && config.retries < PRODUCER_DEFAULTS.retries,
    ),
    // An application may use Kafka's clients in any way.
    transactions: facts.transactions === true || scenario.apps.length > 0,
    "no-downgrades": brokers.some((broker) =>
      /^(upgrade|disabled)$/i.test(broker["group.consumer.migration.policy"]),
    ),
    ...groupTraitsOf(scenario),
  };
}

/** A negative value is no limit. */
function isLower(topic: TopicConfig, key: keyof TopicConfig): boolean {
  return Number(topic[key]) >= 0 && topic[key] < DEFAULT_TOPIC[key];
}

/** The settings that some topic has on some broker at some time. */
function topicConfigsOf({ topics, admin }: Scenario, brokers: BrokerConfig[]): TopicConfig[] {
  const overrides = [
    ...topics.map(({ config }) => config),
    ...admin.filter((action) => action["create-topic"]).map(({ config = {} }) => config),
    ...admin.filter(({ configure }) => configure).map(({ set = {} }) => set),
  ];
  return overrides.flatMap((own) => brokers.map((broker) => topicConfig(broker, stringify(own))));
}

/** A scenario without producers is searched with the default one of its release. */
function producerConfigsOf(scenario: Scenario): ProducerConfig[] {
  const { producer } = clientDefaults(scenario, false);
  const own = scenario.producers.map(({ config }) => config);
  return (own.length > 0 ? own : [{}]).map(
    (config) => ({ ...PRODUCER_DEFAULTS, ...producer, ...config }) as ProducerConfig,
  );
}

function groupTraitsOf({ consumers, streams, apps }: Scenario) {
  const members = consumers.filter(({ group }) => group !== undefined);
  const groups = [...groupBy(members, ({ group }) => group).values()];
  const differIn = (read: (member: Member) => string | string[]): boolean =>
    groups.some((group) => new Set(group.flatMap(read)).size > 1);
  const protocols = [...members.flatMap(protocolsOf), streams && (streams.protocol ?? "classic")];
  const hasApps = apps.length > 0;
  return {
    groups: hasApps || members.length > 0 || streams !== undefined,
    "static-members": hasApps || members.some((member) => member.static),
    "classic-members": hasApps || protocols.includes("classic"),
    "consumer-protocol": hasApps || protocols.includes("consumer"),
    "mixed-protocols": hasApps || differIn(protocolsOf),
    "mixed-assignors": hasApps || differIn(assignorsOf),
    "sticky-assignors":
      hasApps || members.some((member) => /^[^,]*sticky/i.test(assignorsOf(member))),
  };
}

function protocolsOf({ protocol, migrates, config }: Member): string[] {
  if (migrates || protocol === "mixed") return ["classic", "consumer"];
  return [String(protocol ?? config["group.protocol"] ?? "classic")];
}

/** In the order of the member's preference. */
function assignorsOf({ assignor, config }: Member): string {
  return String(assignor ?? config["partition.assignment.strategy"] ?? "");
}
