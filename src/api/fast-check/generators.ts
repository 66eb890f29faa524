/** Generates a scenario's cluster and settings. */
import * as fc from "fast-check";
import type { ConsumerConfig, ProducerConfig } from "../../model/clients/config.ts";
import type { BrokerConfig, ThrottledReplicasKey, TOPIC_KEYS } from "../../model/kafka/config.ts";
import { releaseNamed } from "../../scenario/cluster/kafka-release.ts";
import { MODES, type Mode } from "../../scenario/cluster/mode.ts";
import { TIMEOUT_NAMES, type TimeoutName } from "../../scenario/cluster/timeouts.ts";
import { type Choice, choose } from "./choices.ts";
import { extrasOf } from "./extras.ts";
import { checkNames, checkOptions, isArbitrary } from "./options.ts";
import { variations } from "./origins.ts";
import { clientSettingsOf, type Workload } from "./workloads.ts";

/** A cluster with one topic, `orders`. */
export interface ClusterShape {
  /** A Kafka release, such as `"4.4"`. */
  readonly kafka: string;
  /** Whether the cluster uses KRaft or ZooKeeper. */
  readonly mode: Mode;
  /** The number of brokers. With 0, ZooKeeper runs alone, and there is no topic. */
  readonly brokers: number;
  /** The number of KRaft controllers or ZooKeeper servers. */
  readonly quorum: number;
  /** The number of partitions of the topic `orders`. */
  readonly partitions: number;
  /** The number of replicas of each partition. */
  readonly replicationFactor: number;
  /**
   * The timeouts of servers and clients. `"default"` selects Kafka's own, which a claim about time needs. If
   * omitted, the preset is `"fast"`, whose timeouts are about a tenth as long.
   */
  readonly timeouts?: TimeoutName;
  /** Puts the brokers and the consumers into racks, so that consumers read from followers (KIP-392). */
  readonly fetchFromFollowers?: boolean;
  /** The names of further features of Kafka, as in a scenario's `extras`. The trial's seed chooses their details. */
  readonly extras?: readonly string[];
}

/** The options of `clusters`: a choice for any field of the cluster. */
export type ClusterChoices = {
  readonly [Field in Exclude<keyof ClusterShape, "extras">]?: Choice<
    NonNullable<ClusterShape[Field]>
  >;
} & {
  /**
   * With `true`, each cluster gets a few of the extras that lose and reorder no write, such as fetching
   * from followers and throttles. One of them is retention, which can make a consumer skip records. With a
   * list of names, it gets each of those in half of the runs.
   */
  readonly extras?: boolean | readonly string[];
};

const CLUSTERS: Required<Omit<ClusterChoices, "timeouts" | "fetchFromFollowers" | "extras">> = {
  kafka: ["4.4", "3.9"],
  mode: ["zookeeper", "kraft"],
  brokers: [3, 4],
  quorum: [3, 3, 5],
  partitions: [1, 2, 3],
  replicationFactor: 3,
};

/**
 * Generates clusters. By default, half of them run Kafka 3.9 with ZooKeeper, and the others 4.4 or 3.9 with
 * KRaft. They have a quorum of 3 or 5 servers, 3 or 4 brokers, and 1 to 3 partitions with 3 replicas.
 * If you choose only `brokers` or only `replicationFactor`, the other one adapts to it.
 *
 * @throws If a release is unknown or supports none of the requested modes, or if brokers are too few.
 * @example
 * clusters({ kafka: ["3.9", "4.4"], brokers: [3, 5] });
 */
export function clusters(choices: ClusterChoices = {}): fc.Arbitrary<ClusterShape> {
  checkOptions("clusters option", choices, [
    ...Object.keys(CLUSTERS),
    "timeouts",
    "fetchFromFollowers",
    "extras",
  ]);
  const { timeouts, fetchFromFollowers, extras = false } = choices;
  const presets = [timeouts ?? []].flat().filter((preset) => !isArbitrary(preset));
  checkNames("timeout preset", presets.map(String), TIMEOUT_NAMES);
  if ([choices.brokers].flat().includes(0)) return ensembles(choices);
  const isZooKeeperOnly = [choices.mode].flat().every((mode) => mode === "zookeeper");
  const all = { ...CLUSTERS, ...(isZooKeeperOnly && { kafka: "3.9" }), ...choices };
  const modes = [all.mode].flat().filter((mode) => typeof mode === "string");
  checkNames("mode", modes, MODES);
  for (const name of [all.kafka].flat().filter((name) => typeof name !== "object")) {
    const supported = releaseNamed(String(name), "kafka").modes;
    if (modes.length > 0 && !modes.some((mode) => supported.includes(mode))) {
      throw new RangeError(`Kafka ${name} does not support the mode ${modes.join(" or ")}`);
    }
  }
  const numbersIn = (choice: unknown) => [choice].flat().filter((one) => typeof one === "number");
  checkReplicas(
    Math.min(...numbersIn(choices.brokers)),
    Math.max(...numbersIn(choices.replicationFactor)),
  );
  return fc
    .record({
      kafka: choose(all.kafka).map(String),
      mode: choose(all.mode),
      brokers: choose(all.brokers),
      quorum: choose(all.quorum),
      partitions: choose(all.partitions),
      replicationFactor: choose(all.replicationFactor),
      // The faults are timed for the preset, so a counterexample keeps it.
      ...(timeouts !== undefined && { timeouts: fc.noShrink(choose(timeouts)) }),
      ...(fetchFromFollowers !== undefined && { fetchFromFollowers: choose(fetchFromFollowers) }),
      ...(extras !== false && { extras: extrasOf(extras, fetchFromFollowers !== undefined) }),
    })
    .map((cluster) => {
      const { brokers, replicationFactor } = cluster;
      if (replicationFactor <= brokers) return cluster;
      if (choices.brokers === undefined) return { ...cluster, brokers: replicationFactor };
      if (choices.replicationFactor !== undefined) checkReplicas(brokers, replicationFactor);
      return { ...cluster, replicationFactor: brokers };
    })
    .map((cluster) => {
      const supported = releaseNamed(cluster.kafka, "kafka").modes;
      if (supported.includes(cluster.mode)) return cluster;
      if (choices.kafka === undefined && cluster.mode === "zookeeper")
        return { ...cluster, kafka: "3.9" };
      const mode = supported[0] as Mode;
      if (modes.length === 0 || modes.includes(mode)) return { ...cluster, mode };
      throw new RangeError(`Kafka ${cluster.kafka} does not support the mode ${cluster.mode}`);
    });
}

const ENSEMBLES = new WeakSet<object>();

function ensembles({ brokers, ...choices }: ClusterChoices): fc.Arbitrary<ClusterShape> {
  if ([brokers].flat().length > 1)
    throw new RangeError("brokers: 0 cannot be one of several choices");
  checkOptions("option of a cluster without brokers", choices, ["quorum", "timeouts", "mode"]);
  checkNames("mode of a cluster without brokers", [choices.mode ?? []].flat().map(String), [
    "zookeeper",
  ]);
  const generator = clusters({ ...choices, mode: "zookeeper", brokers: 1, partitions: 1 }).map(
    (cluster) => ({ ...cluster, brokers: 0 }),
  );
  ENSEMBLES.add(generator);
  return generator;
}

/** True for a cluster, or a result of `clusters`, that has no brokers. */
export function isEnsemble(
  cluster: ClusterShape | fc.Arbitrary<ClusterShape> | undefined,
): boolean {
  return isArbitrary(cluster) ? ENSEMBLES.has(cluster) : cluster?.brokers === 0;
}

function checkReplicas(brokers: number, replicationFactor: number): void {
  if (replicationFactor <= brokers) return;
  throw new RangeError(
    `replicationFactor: ${replicationFactor} replicas need as many brokers, but brokers can be ${brokers}`,
  );
}

type TopicConfig = { [Key in keyof typeof TOPIC_KEYS]: BrokerConfig[(typeof TOPIC_KEYS)[Key]] };
type ThrottledReplicas = Record<ThrottledReplicasKey, string>;
type AllSettings = BrokerConfig &
  TopicConfig &
  ThrottledReplicas &
  Omit<ProducerConfig, "acks"> &
  ConsumerConfig;

/** Broker, topic, producer and consumer settings by their Kafka names. Each is applied where it belongs. */
export type KafkaSettings = Partial<AllSettings & { acks: "all" | "1" | "0" | -1 | 1 | 0 }>;

/** The options of `settings`: a choice for any of Kafka's settings. */
export type SettingChoices = {
  readonly [Name in keyof KafkaSettings]?: Choice<NonNullable<KafkaSettings[Name]>>;
};

/** Settings that change batching and timing, but no guarantee. `undefined` keeps Kafka's default. */
const TUNING = {
  "linger.ms": [undefined, 0, 50],
  "batch.size": [undefined, 200],
  "max.in.flight.requests.per.connection": [undefined, 1],
};

/**
 * Generates Kafka settings: the given ones, plus variations of the producer's batching that shrink away
 * if they do not matter. Names and values are validated like those of `--set` when the trial runs.
 *
 * @example
 * settings({ acks: "all", "min.insync.replicas": [2, 3] });
 */
export function settings(choices: SettingChoices = {}): fc.Arbitrary<KafkaSettings> {
  checkOptions("settings", choices);
  const entries = Object.entries({ ...TUNING, ...choices }).map(([name, choice]) =>
    choose<unknown>(choice).map((value) => (value === undefined ? {} : { [name]: value })),
  );
  const varied = Object.keys(TUNING).filter((name) => !(name in choices));
  return fc.tuple(...entries).map((parts) => {
    const generated: KafkaSettings = Object.assign({}, ...parts);
    variations.set(generated, varied);
    return generated;
  });
}

/** Adds settings that the user did not ask for. */
export function withVariations(
  generated: KafkaSettings,
  added: readonly (readonly [string, unknown])[],
): KafkaSettings {
  if (added.length === 0) return generated;
  const all = { ...generated, ...Object.fromEntries(added) };
  variations.set(all, [...(variations.get(generated) ?? []), ...added.map(([name]) => name)]);
  return all;
}

/**
 * Leaves out the variations that would override a setting of the workload's own clients, or that a client
 * library may lack.
 */
export function yieldingTo(
  workload: Workload,
  generated: KafkaSettings,
  hasLibrary: boolean,
): KafkaSettings {
  const own = clientSettingsOf(workload).map(([name]) => name);
  if (hasLibrary) own.push("max.in.flight.requests.per.connection");
  const overriding = variations.get(generated)?.filter((name) => own.includes(name)) ?? [];
  if (overriding.length === 0) return generated;
  return Object.fromEntries(
    Object.entries(generated).filter(([name]) => !overriding.includes(name)),
  );
}
