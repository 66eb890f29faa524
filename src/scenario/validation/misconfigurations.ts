/**
 * Finds settings that Kafka accepts, but under which a client can never make progress.
 *
 * Such a scenario runs, so that the effect can be seen. These are the facts for the waiver `misconfigured`.
 */
import type {
  ConfiguredLimits,
  UnservedClients,
  WriteLimit,
} from "../../checks/causes/shared/limits.ts";
import {
  CONSUMER_DEFAULTS,
  PRODUCER_DEFAULTS,
  type ProducerConfig,
} from "../../model/clients/config.ts";
import type { BrokerConfig, TopicConfig } from "../../model/kafka/config.ts";
import { plural } from "../../util/numbers.ts";
import { clientDefaults } from "../cluster/kafka-release.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";

const MIN_ISR = "min.insync.replicas";
const OFFSETS_FACTOR = "offsets.topic.replication.factor";
const TRANSACTIONS_FACTOR = "transaction.state.log.replication.factor";

/** Returns the reason that the first broker gives, but only if every broker gives one. */
function onEvery<Config>(
  configs: readonly Config[],
  reasonOf: (config: Config) => string | null,
): string | null {
  const reasons = configs.map(reasonOf);
  return reasons.includes(null) ? null : (reasons[0] ?? null);
}

/** Since 3.7, a leader requires no more replicas in sync than the partition has. */
function belowMinIsr(
  broker: BrokerConfig,
  topic: string,
  [factorKey, factor]: readonly [string, number],
  [minIsrKey, minIsr]: readonly [string, number],
): string | null {
  if (factor >= minIsr || broker["feature.effectiveMinIsrCapped"]) return null;
  return `${topic} has ${factorKey}=${factor}, below ${minIsrKey}=${minIsr}, so before Kafka 3.7 it rejects every write with acks=all`;
}

function unwritableOffsets(broker: BrokerConfig): string | null {
  const factor = [OFFSETS_FACTOR, broker[OFFSETS_FACTOR]] as const;
  return belowMinIsr(broker, "__consumer_offsets", factor, [MIN_ISR, broker[MIN_ISR]]);
}

function unwritableTransactions(broker: BrokerConfig): string | null {
  const key = "transaction.state.log.min.isr";
  const factor = [TRANSACTIONS_FACTOR, broker[TRANSACTIONS_FACTOR]] as const;
  return belowMinIsr(broker, "__transaction_state", factor, [key, broker[key]]);
}

/** The clients that write to some topics with one configuration. */
export interface Writers {
  readonly names: readonly string[];
  /** Absent if they write to all topics. */
  readonly topics?: readonly string[] | undefined;
  readonly config: Partial<ProducerConfig>;
}

/** `brokers` has every configuration that a broker has during the trial. */
export function configuredLimits(
  scenario: Scenario,
  brokers: readonly BrokerConfig[],
  writers: readonly Writers[],
  configOf: (broker: BrokerConfig, topic: Scenario["topics"][number]) => TopicConfig,
): ConfiguredLimits {
  const { topics, admin, consumers } = scenario;
  const isChanged = (name: string) =>
    admin.some(
      (one) =>
        [one.configure, one["delete-topic"]].includes(name) || one.reassign?.startsWith(`${name}-`),
    );
  const writeLimits = topics.flatMap((topic) => {
    const { name, replicationFactor } = topic;
    if (isChanged(name)) return [];
    const each = brokers.map((broker) => ({ broker, config: configOf(broker, topic) }));
    const belowMinimum = onEvery(each, ({ broker, config }) =>
      belowMinIsr(
        broker,
        name,
        ["replicationFactor", replicationFactor],
        [MIN_ISR, config[MIN_ISR]],
      ),
    );
    const compacted = onEvery(each, ({ config: { "cleanup.policy": policy } }) =>
      policy.includes("compact")
        ? `${name} has cleanup.policy=${policy}, so it rejects records without a key`
        : null,
    );
    const maxBytes = Math.max(...each.map(({ config }) => config["max.message.bytes"]));
    return writers.flatMap(({ names: producers, topics: written = [name], config }) => {
      if (!written.includes(name)) return [];
      const own = { ...PRODUCER_DEFAULTS, ...config };
      const tooLarge = (holder: string, key: string, largerThan: number) =>
        [{ largerThan }, `${holder} has ${key}=${largerThan}, and the records are larger`] as const;
      const unallocatable = `the producer has buffer.memory=${own["buffer.memory"]}, below batch.size=${own["batch.size"]}, so it cannot allocate a batch`;
      const limits = [
        ["unbuffered", own["buffer.memory"] < own["batch.size"] ? unallocatable : null],
        ["all", ["all", "-1"].includes(String(own.acks)) ? belowMinimum : null],
        ["keyless", compacted],
        tooLarge("the producer", "max.request.size", own["max.request.size"]),
        tooLarge("the producer", "buffer.memory", own["buffer.memory"]),
        tooLarge(name, "max.message.bytes", maxBytes),
      ] as const;
      return limits.flatMap(([rejects, because]): WriteLimit[] =>
        because === null ? [] : [{ topic: name, producers, rejects, because }],
      );
    });
  });
  const hasGroups = consumers.some(({ group }) => group !== undefined);
  const groupLimit =
    hasGroups && !isChanged("__consumer_offsets") ? onEvery(brokers, unwritableOffsets) : null;
  const unserved = coordinatedClients(scenario).flatMap((clients) =>
    unservedClients(scenario, brokers, clients),
  );
  return { writeLimits, unserved, ...(groupLimit === null ? {} : { groupLimit }) };
}

/** The settings of a workload's clients that a coordinator must accept. */
interface CoordinatedClients {
  readonly field: "transfers" | "streams";
  /** Null if they use no transactions. */
  readonly transactionTimeoutMs: number | null;
  /** Null unless they are members of a classic group. */
  readonly sessionTimeoutMs: number | null;
}

function coordinatedClients(scenario: Scenario): CoordinatedClients[] {
  const { transfers, streams } = scenario;
  const defaults = clientDefaults(scenario, true);
  const [transaction, session] = ["transaction.timeout.ms", "session.timeout.ms"] as const;
  const clients: CoordinatedClients[] = [];
  if (transfers !== undefined) {
    const config = { ...PRODUCER_DEFAULTS, ...defaults.producer, ...transfers.config };
    const transactionTimeoutMs = Number(config[transaction]);
    clients.push({ field: "transfers", transactionTimeoutMs, sessionTimeoutMs: null });
  }
  if (streams !== undefined) {
    const { config } = streams;
    const isTransactional = config["processing.guarantee"] === "exactly_once_v2";
    clients.push({
      field: "streams",
      transactionTimeoutMs: isTransactional
        ? (config[transaction] ?? defaults.producer[transaction] ?? PRODUCER_DEFAULTS[transaction])
        : null,
      sessionTimeoutMs: config[session] ?? defaults.consumer[session] ?? CONSUMER_DEFAULTS[session],
    });
  }
  return clients;
}

/** Returns the reason why a coordinator would never serve these clients, if there is one. */
function unservedClients(
  { cluster }: Scenario,
  brokers: readonly BrokerConfig[],
  { field, transactionTimeoutMs, sessionTimeoutMs }: CoordinatedClients,
): UnservedClients[] {
  const tooFewBrokers =
    (key: typeof OFFSETS_FACTOR | typeof TRANSACTIONS_FACTOR) => (broker: BrokerConfig) =>
      broker[key] <= cluster.brokers
        ? null
        : `${key} is ${broker[key]}, but the cluster has only ${plural(cluster.brokers, "broker")}`;
  const transactionTimeout = ({ "transaction.max.timeout.ms": most }: BrokerConfig) =>
    (transactionTimeoutMs ?? 0) <= most
      ? null
      : `transaction.timeout.ms is ${transactionTimeoutMs}, but transaction.max.timeout.ms is ${most}`;
  const rules = [
    ...(transactionTimeoutMs === null
      ? []
      : [tooFewBrokers(TRANSACTIONS_FACTOR), unwritableTransactions, transactionTimeout]),
    ...(field === "streams" ? [tooFewBrokers(OFFSETS_FACTOR), unwritableOffsets] : []),
    ...(sessionTimeoutMs === null
      ? []
      : [(broker: BrokerConfig) => sessionOutOfBounds(sessionTimeoutMs, broker)]),
  ];
  const [because] = rules.flatMap((rule) => onEvery(brokers, rule) ?? []);
  return because === undefined ? [] : [{ workload: field, because }];
}

/** Describes a session timeout that the group coordinator rejects [GRP-30], or returns null. */
export function sessionOutOfBounds(session: number, broker: BrokerConfig): string | null {
  const least = broker["group.min.session.timeout.ms"];
  const most = broker["group.max.session.timeout.ms"];
  if (session >= least && session <= most) return null;
  const key = `group.${session < least ? "min" : "max"}.session.timeout.ms`;
  return `session.timeout.ms is ${session}; the coordinator accepts ${least} to ${most} (${key})`;
}
