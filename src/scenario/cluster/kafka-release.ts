/**
 * The Kafka releases that a scenario can select, as in `kafka: 4.4`. A release determines the
 * control plane, the feature levels, and the defaults for brokers, controllers and clients. The
 * scenario's own settings take precedence.
 *
 * The model's built-in defaults are those of 3.9. Feature levels are set when a cluster is
 * formatted, so an upgraded cluster keeps those of its original release until they are raised.
 */
import type { ConsumerConfig, ProducerConfig } from "../../model/clients/config.ts";
import type { BrokerConfig } from "../../model/kafka/config.ts";
import type { RandomStreams } from "../../sim/index.ts";
import { suggestion } from "../../util/nearest.ts";
import { isOlder, minorOf } from "../../util/versions.ts";
import { type Fields, isFields } from "../fields.ts";
import type { Override } from "../overrides.ts";
import { type Drawn, drawValues, isPick } from "../random/draw.ts";
import { ScenarioError } from "../scenario-error.ts";
import type { Mode } from "./mode.ts";
import { TIMEOUTS, type TimeoutName } from "./timeouts.ts";

export interface KafkaRelease {
  /** The minor version, such as `4.4`. */
  readonly name: string;
  /** The full version, as published on Maven Central. */
  readonly patch: string;
  /** If the model lacks this release, the one that it imitates, with this release's switches. */
  readonly imitates?: string;
  readonly modes: readonly Mode[];
  /** The feature levels of a cluster formatted by this release. */
  readonly levels: Partial<BrokerConfig>;
  /** Broker and controller behavior, regardless of which release formatted the cluster. */
  readonly broker: Partial<BrokerConfig>;
  readonly producer: Partial<ProducerConfig>;
  readonly consumer: Partial<ConsumerConfig>;
}

const ZOOKEEPER: readonly Mode[] = ["zookeeper"];
const KRAFT: readonly Mode[] = ["kraft"];

const BEFORE_3_9 = {
  levels: {},
  broker: { "feature.fetchAnswersFenced": false },
  producer: { "feature.roundRobinSkipsNone": false },
  consumer: {},
} as const;

const BEFORE_3_8 = {
  ...BEFORE_3_9,
  broker: {
    ...BEFORE_3_9.broker,
    "feature.fetchBeyondEndReturns": false,
    "feature.quotaKeepsOverlap": false,
    "feature.epochsSyncLater": false,
  },
} as const;

const BEFORE_3_7 = {
  levels: {},
  broker: {
    ...BEFORE_3_8.broker,
    "feature.oldEpochsFirst": false,
    "feature.hwGatedByMinIsr": false,
    "feature.effectiveMinIsrCapped": false,
    "feature.leaderHints": false,
    "feature.snapshotSyncsLater": false,
  },
  // Backoff was constant before KIP-580.
  producer: { ...BEFORE_3_8.producer, "retry.backoff.max.ms": 100 },
  consumer: { "retry.backoff.max.ms": 100 },
} as const;

const BEFORE_3_6 = {
  ...BEFORE_3_7,
  broker: {
    ...BEFORE_3_7.broker,
    "feature.verifiesTransactions": false,
    "feature.rejectsFetchDuringSync": false,
  },
} as const;

const BEFORE_3_3 = {
  ...BEFORE_3_6,
  broker: {
    ...BEFORE_3_6.broker,
    "feature.isrEligibilityByLiveness": false,
    "feature.nonAssignedFetchRejected": false,
  },
  producer: { ...BEFORE_3_6.producer, "feature.sticksByBytes": false },
} as const;

const BEFORE_3_2 = {
  ...BEFORE_3_3,
  broker: { ...BEFORE_3_3.broker, "feature.flushesIdleLogs": false },
} as const;

const REBOOTSTRAP = {
  "metadata.recovery.strategy": "rebootstrap",
  "metadata.recovery.rebootstrap.trigger.ms": 300_000,
} as const;

const SINCE_4_0 = {
  levels: { "kraft.version": 1, "transaction.version": 2, "group.version": 1 },
  broker: {
    "feature.preVote": true,
    "feature.registrationLeavesIsr": true,
    "feature.sessionsEndByTime": true,
    "feature.periodicTasks": true,
    "feature.coordinatorRuntime": true,
    // KIP-1030
    "log.message.timestamp.after.max.ms": 3_600_000,
    "num.recovery.threads.per.data.dir": 2,
  },
  producer: { "linger.ms": 5, "feature.rejectsManyInFlight": true, ...REBOOTSTRAP },
  consumer: REBOOTSTRAP,
} as const;

const UNTIL_4_1 = { "feature.droppedPatternRebalances": false } as const;
const IN_4_0 = { ...SINCE_4_0, broker: { ...SINCE_4_0.broker, ...UNTIL_4_1 } } as const;

/** With the bugs that 4.0.1 and 4.1.0 have fixed. */
const IN_4_0_0 = {
  ...IN_4_0,
  broker: {
    ...IN_4_0.broker,
    "feature.fenceBumpsOnce": false,
    "feature.fetchAnswersFenced": false,
  },
} as const;

const SINCE_4_1 = {
  ...SINCE_4_0,
  levels: { ...SINCE_4_0.levels, "eligible.leader.replicas.enable": true },
  broker: { ...SINCE_4_0.broker, "feature.tellsCommitted": true, "feature.verifiesByEpoch": true },
} as const;

const IN_4_1 = { ...SINCE_4_1, broker: { ...SINCE_4_1.broker, ...UNTIL_4_1 } } as const;

const SINCE_4_2 = {
  ...SINCE_4_1,
  broker: { ...SINCE_4_1.broker, "feature.rejoinWithEpochZero": true },
  producer: { ...SINCE_4_1.producer, "feature.halvesBatches": true },
} as const;

const SINCE_4_3 = {
  ...SINCE_4_2,
  broker: {
    ...SINCE_4_2.broker,
    "group.consumer.assignment.interval.ms": 1_000,
    "feature.assignmentEpochs": true,
    "feature.reassignmentAwaitsAdded": true,
    "feature.skipsLeaderlessMarkers": true,
    "feature.announcesToSilent": true,
    "feature.observersKeepLeader": true,
  },
} as const;

const SINCE_4_4 = {
  ...SINCE_4_3,
  broker: { ...SINCE_4_3.broker, "feature.syncsIndexFiles": true },
} as const;

/** The releases that the model has, newest first. */
export const KAFKA_RELEASES: readonly KafkaRelease[] = [
  { name: "4.4", patch: "4.4.0", modes: KRAFT, ...SINCE_4_4 },
  { name: "4.3", patch: "4.3.1", modes: KRAFT, ...SINCE_4_3 },
  { name: "4.2", patch: "4.2.0", modes: KRAFT, ...SINCE_4_2 },
  { name: "4.1", patch: "4.1.0", modes: KRAFT, ...IN_4_1 },
  { name: "4.0", patch: "4.0.0", modes: KRAFT, ...IN_4_0_0 },
  {
    name: "3.9",
    patch: "3.9.2",
    modes: ["zookeeper", "kraft"],
    levels: {},
    broker: {},
    producer: {},
    consumer: {},
  },
  { name: "3.6", patch: "3.6.2", modes: ZOOKEEPER, ...BEFORE_3_7 },
  {
    name: "2.8",
    patch: "2.8.2",
    modes: ZOOKEEPER,
    levels: {},
    broker: BEFORE_3_2.broker,
    producer: { ...BEFORE_3_3.producer, acks: "1", "enable.idempotence": false },
    consumer: {
      ...BEFORE_3_7.consumer,
      "session.timeout.ms": 10_000,
      "partition.assignment.strategy": "range",
    },
  },
];

/** The releases in between. The checks of real Kafka need their switches too. */
const IMITATED_RELEASES: readonly KafkaRelease[] = [
  { name: "3.8", patch: "3.8.1", imitates: "3.9", modes: ZOOKEEPER, ...BEFORE_3_9 },
  { name: "3.7", patch: "3.7.2", imitates: "3.9", modes: ZOOKEEPER, ...BEFORE_3_8 },
  { name: "3.5", patch: "3.5.2", imitates: "3.6", modes: ZOOKEEPER, ...BEFORE_3_6 },
  { name: "3.4", patch: "3.4.1", imitates: "3.6", modes: ZOOKEEPER, ...BEFORE_3_6 },
  { name: "3.3", patch: "3.3.2", imitates: "3.6", modes: ZOOKEEPER, ...BEFORE_3_6 },
  { name: "3.2", patch: "3.2.3", imitates: "2.8", modes: ZOOKEEPER, ...BEFORE_3_3 },
  { name: "3.1", patch: "3.1.2", imitates: "2.8", modes: ZOOKEEPER, ...BEFORE_3_2 },
  { name: "3.0", patch: "3.0.2", imitates: "2.8", modes: ZOOKEEPER, ...BEFORE_3_2 },
];

/** Every minor release that a trial can run on. */
export const ALL_RELEASES: readonly KafkaRelease[] = [...KAFKA_RELEASES, ...IMITATED_RELEASES];

export const OLDEST_KAFKA = KAFKA_RELEASES.at(-1) as KafkaRelease;
export const NEWEST_KAFKA = KAFKA_RELEASES[0] as KafkaRelease;
/** The release of a scenario that names none. */
export const DEFAULT_KAFKA = KAFKA_RELEASES.find(({ name }) => name === "3.9") as KafkaRelease;

/**
 * Accepts `4.4`, `4.4.0`, or `4` (which is how YAML reads 4.0). Returns undefined for an unknown
 * release. A patch release behaves like the one that is listed, except that 4.0.1 has fixed two bugs.
 */
export function findRelease(word: string): KafkaRelease | undefined {
  if (/^4\.0\.[1-9]\d*$/.test(word)) return { name: word, patch: word, modes: KRAFT, ...IN_4_0 };
  const name = /^\d+$/.test(word) ? `${word}.0` : word;
  return ALL_RELEASES.find((release) => `${name}.`.startsWith(`${release.name}.`));
}

/** Returns the newest release that has a control plane. */
export function newestWith(mode: Mode): KafkaRelease {
  return KAFKA_RELEASES.find(({ modes }) => modes.includes(mode)) as KafkaRelease;
}

/** Returns the release of a resolved scenario. */
export function releaseOfScenario({
  kafka,
}: {
  readonly kafka?: KafkaField | undefined;
}): KafkaRelease {
  return findRelease((typeof kafka === "string" ? kafka : kafka?.version) ?? "") ?? DEFAULT_KAFKA;
}

/** True if a release belongs to an older minor version than the named one. */
export function isBefore(release: KafkaRelease, name: string): boolean {
  return isOlder(release.name, minorOf(name));
}

/** The release that a scenario runs on. */
export interface ChosenKafka {
  readonly release: KafkaRelease;
  /** For an upgraded cluster, the release that formatted it. */
  readonly from: KafkaRelease | null;
}

/**
 * Selects the release from the last `kafka` override, or else from the file. Also returns the file
 * and the overrides without that key. With `keepsFrom`, an override replaces only the file's version.
 * Throws ScenarioError for an unknown release.
 */
export function kafkaOf(
  file: Fields,
  overrides: readonly Override[],
  draw: { readonly streams: RandomStreams; readonly drawn: Drawn[] },
  keepsFrom = false,
): { readonly kafka: ChosenKafka | null; readonly file: Fields; readonly others: Override[] } {
  // Ignore a settings file's release if it lacks the requested mode.
  const mode = overrides.findLast(({ key }) => key === "mode")?.value;
  const candidates = overrides.filter(({ key, value, from }) => {
    if (key !== "kafka") return false;
    if (from === undefined || mode === undefined) return true;
    return findRelease(value)?.modes.some((one) => one === mode);
  });
  const requested = candidates.findLast(({ isDefault }) => isDefault !== true) ?? candidates.at(-1);
  const others = overrides.filter(({ key }) => !/^kafka(\.version|\.from)?$/.test(key));
  const [setVersion, setFrom] = ["kafka.version", "kafka.from"].map((field) => {
    const value = overrides.findLast(({ key }) => key === field)?.value;
    return value === undefined ? null : releaseNamed(value, "--set");
  });
  const { kafka: written, ...rest } = file;
  rejectOtherFields(written);
  if (requested !== undefined) {
    const release = setVersion ?? releaseRequestedBy(requested);
    const own = keepsFrom && isFields(written) ? written["from"] : undefined;
    const former =
      own === undefined
        ? null
        : releaseNamed(
            String(drawValues(own, draw.streams, draw.drawn, "kafka.from")),
            "kafka.from",
          );
    const from = setFrom ?? (former && isBefore(former, release.name) ? former : null);
    return { kafka: { release, from }, file: withoutGenerations(rest), others };
  }
  if (written === undefined && !setVersion && !setFrom) return { kafka: null, file, others };
  const value = drawValues(
    written === undefined ? DEFAULT_KAFKA.name : written,
    draw.streams,
    draw.drawn,
    "kafka",
  );
  const { version, from } = isFields(value) ? value : { version: value, from: undefined };
  const release = releaseNamed(String(version), "kafka");
  const former = from === undefined ? null : releaseNamed(String(from), "kafka.from");
  return { kafka: { release: setVersion ?? release, from: setFrom ?? former }, file: rest, others };
}

/** If a file's release is simulated as another, its clients still have its defaults for Kafka's settings. */
function releaseRequestedBy({ value, from = "--kafka", named = "" }: Override): KafkaRelease {
  const release = releaseNamed(value, from);
  const own = findRelease(named);
  if (own === undefined) return release;
  const settingsOf = (defaults: object): Fields =>
    Object.fromEntries(Object.entries(defaults).filter(([key]) => !key.startsWith("feature.")));
  return {
    ...release,
    producer: { ...release.producer, ...settingsOf(own.producer) },
    consumer: { ...release.consumer, ...settingsOf(own.consumer) },
  };
}

function rejectOtherFields(kafka: unknown): void {
  if (!isFields(kafka) || isPick(kafka)) return;
  const fields = ["version", "from"];
  const other = Object.keys(kafka).find((field) => !fields.includes(field));
  if (other === undefined) return;
  throw new ScenarioError("kafka", null, other, "unknown field. Expected version or from");
}

/**
 * Removes randomized feature flags, because an explicit release already determines them.
 * `kraft.version` stays randomized: fixing it at 1 would make operators change the voters in every
 * trial.
 */
function withoutGenerations(file: Fields): Fields {
  const { cluster } = file;
  if (!isFields(cluster) || !isFields(cluster["config"])) return file;
  const kept = Object.entries(cluster["config"]).filter(([key, value]) => {
    const isGeneration = key.startsWith("feature.") || key === "eligible.leader.replicas.enable";
    return !(isGeneration && isPick(value));
  });
  return { ...file, cluster: { ...cluster, config: Object.fromEntries(kept) } };
}

/** Looks up a release. Throws a ScenarioError that points at `where` if it is unknown. */
export function releaseNamed(word: string, where: string): KafkaRelease {
  const release = findRelease(word);
  if (release !== undefined) return release;
  const names = KAFKA_RELEASES.map(({ name }) => name);
  throw new ScenarioError(where, null, word, `unknown Kafka release.${suggestion(word, names)}`);
}

/** Returns the requested or required control plane, or null if the file decides. */
export function modeOfRelease(chosen: ChosenKafka | null, requested: Mode | null): Mode | null {
  if (chosen === null) return requested;
  const { name, modes } = chosen.release;
  if (requested !== null && !modes.includes(requested)) {
    const message =
      requested === "kraft"
        ? `Kafka ${name} is simulated in ZooKeeper mode only. KRaft needs 3.9 or later`
        : `Kafka ${name} is simulated in KRaft mode only`;
    throw new ScenarioError("--mode", null, requested, message);
  }
  return requested ?? (modes.length === 1 ? (modes[0] as Mode) : null);
}

/** Returns the release's defaults for brokers and controllers. */
export function brokerDefaultsOf({ release, from }: ChosenKafka): Partial<BrokerConfig> {
  return { ...(from ?? release).levels, ...release.broker };
}

/** Merges a client's settings over its release's defaults, some of which follow from those settings. */
export function withClientDefaults(defaults: Fields, own: Fields, assignor?: unknown): Fields {
  const implied: Fields = {
    // Before 3.7, the backoff is constant.
    "retry.backoff.max.ms": own["retry.backoff.ms"],
    ...((own["enable.idempotence"] === true || Boolean(own["transactional.id"])) && {
      acks: "all",
      "enable.idempotence": true,
    }),
    "partition.assignment.strategy": assignor,
  };
  const entries = Object.entries(defaults).map(([key, value]) => [key, implied[key] ?? value]);
  return { ...Object.fromEntries(entries), ...own };
}

/** Applies the release's defaults wherever the scenario sets no value. */
export function withReleaseDefaults(scenario: unknown, chosen: ChosenKafka | null): unknown {
  if (chosen === null || !isFields(scenario)) return scenario;
  const { release, from } = chosen;
  const timeouts = TIMEOUTS[(scenario["timeouts"] ?? "default") as TimeoutName] ?? TIMEOUTS.default;
  const below = (defaults: object, quicker: object, holder: unknown): unknown => {
    if (!isFields(holder)) return holder;
    const own = isFields(holder["config"]) ? holder["config"] : {};
    // Keep the values from the timeout preset, so that their proportions are preserved.
    const kept = Object.entries(defaults).filter(([key]) => !(key in quicker));
    const config = withClientDefaults(Object.fromEntries(kept), own, holder["assignor"]);
    return { ...holder, config };
  };
  const each = (defaults: object, quicker: object, groups: unknown) =>
    Array.isArray(groups) ? groups.map((one) => below(defaults, quicker, one)) : groups;
  const { cluster = {} } = scenario;
  // A real client library has its own defaults.
  const { producers, consumers }: Fields = scenario["clients"] === undefined ? scenario : {};
  return {
    ...scenario,
    kafka: from === null ? release.name : { version: release.name, from: from.name },
    cluster: below(brokerDefaultsOf(chosen), timeouts.broker, cluster),
    ...(producers === undefined
      ? {}
      : { producers: each(release.producer, timeouts.producer, producers) }),
    ...(consumers === undefined
      ? {}
      : { consumers: each(release.consumer, timeouts.consumer, consumers) }),
  };
}

/** Applies the defaults of the release that a resolved scenario names, as loading it from a file would. */
export function withOwnRelease<T extends { readonly kafka?: KafkaField | undefined }>(
  scenario: T,
): T {
  const { kafka } = scenario;
  if (kafka === undefined) return scenario;
  const { version, from } = typeof kafka === "string" ? { version: kafka, from: null } : kafka;
  const release = releaseNamed(version, "kafka");
  const former = from === null ? null : releaseNamed(from, "kafka.from");
  return withReleaseDefaults(scenario, { release, from: former }) as T;
}

/** Returns the release's defaults for the clients of `transfers:` and `streams:`. */
export function clientDefaults(
  { kafka, timeouts }: { readonly kafka?: KafkaField | undefined; readonly timeouts: TimeoutName },
  isTransactional: boolean,
): Pick<KafkaRelease, "producer" | "consumer"> {
  const release = releaseOfScenario({ kafka });
  const { producer, consumer } = TIMEOUTS[timeouts];
  // In every release, a transactional.id implies these settings.
  const implied = isTransactional && ({ acks: "all", "enable.idempotence": true } as const);
  return {
    producer: { ...release.producer, ...implied, ...producer },
    consumer: { ...release.consumer, ...consumer },
  };
}

/** Formats a release as `Kafka 4.4` or `Kafka 4.4, upgraded from 3.9`. The default is 3.9. */
export function formatKafkaRelease(kafka: KafkaField | undefined): string {
  if (kafka === undefined) return "Kafka 3.9";
  if (typeof kafka === "string") return `Kafka ${kafka}`;
  return `Kafka ${kafka.version}, upgraded from ${kafka.from}`;
}

/** The `kafka` field of a resolved scenario. */
export type KafkaField = string | { readonly version: string; readonly from: string };
