/** Fits dense faults to a scenario: its layers, and the settings and work that the faults disturb. */
import {
  LAYER_NAMES,
  type Layer,
  type LayerName,
  messageTypesOf,
} from "../../faults/dense-layers.ts";
import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { type BrokerConfig, brokerConfig, TOPIC_KEYS } from "../../model/kafka/config.ts";
import { zooKeeperConfig } from "../../model/zookeeper/config.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { formatDuration, MILLISECOND, type Micros, type RandomStream } from "../../sim/index.ts";
import { brokerIds } from "../cluster/broker-ids.ts";
import { TIMEOUTS } from "../cluster/timeouts.ts";
import type { AdminEntry } from "../schema/admin-schema.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";

/** Chooses among the layers that the scenario has. */
export function drawLayer(scenario: ParsedScenario, random: RandomStream): LayerName {
  if (scenario.cluster.brokers === 0) return "quorum";
  const hasCoordinators = coordinatorsOf(scenario).length > 0;
  return random.pick(LAYER_NAMES.filter((name) => name !== "coordinators" || hasCoordinators));
}

/** `clients` are the clients that faults may hit. */
export function layerOf(
  name: LayerName,
  scenario: ParsedScenario,
  clients: readonly string[],
): Layer {
  const { cluster, topics } = scenario;
  const isKRaft = cluster.controllers !== undefined;
  const quorum = isKRaft ? "controllers" : "zookeeper";
  const brokers = brokerIds(cluster).map(brokerName);
  const common = {
    messageTypes: messageTypesOf(name, isKRaft),
    timeouts: timeoutsOf(name, scenario).map((millis) => millis * MILLISECOND),
  };
  if (name === "quorum") {
    const length = cluster.controllers ?? cluster.zookeeper;
    const servers = Array.from({ length }, (_, i) => `${isKRaft ? "ctl" : "zk"}${i + 1}`);
    const leader = isKRaft ? "controller-leader" : "zk-leader";
    const neighbors = [...brokers, ...clients];
    return { ...common, members: [leader, ...servers], neighbors, groups: [quorum], whole: quorum };
  }
  const leaders = topics.slice(0, 1).map((topic) => `leader(${topic.name}-0)`);
  const coordinators = coordinatorsOf(scenario);
  const isPartition = name === "partition" || coordinators.length === 0;
  return {
    ...common,
    members: isPartition ? [...leaders, ...brokers] : [...coordinators, ...clients],
    neighbors: isPartition ? ["controller", ...clients] : brokers,
    groups: ["brokers", "servers", quorum, "clients"],
    whole: "brokers",
  };
}

export function coordinatorsOf({ consumers, transfers, streams }: ParsedScenario): string[] {
  const groups = consumers.flatMap(({ group, count }) =>
    group && count > 0 ? `coordinator(${group})` : [],
  );
  // The hash of each transactional ID selects its coordinator.
  return [...new Set(groups), ...((transfers ?? streams) ? ["any(brokers)"] : [])];
}

/** In milliseconds. */
function timeoutsOf(name: LayerName, scenario: ParsedScenario): number[] {
  const { cluster, producers, consumers, transfers } = scenario;
  const preset = TIMEOUTS[scenario.timeouts];
  const broker = brokerConfig({ ...preset.broker, ...cluster.config } as Partial<BrokerConfig>);
  const isKRaft = cluster.controllers !== undefined;
  const session = broker[isKRaft ? "broker.session.timeout.ms" : "zookeeper.session.timeout.ms"];
  if (name === "quorum" && isKRaft)
    return [
      session,
      broker["controller.quorum.election.timeout.ms"],
      broker["controller.quorum.fetch.timeout.ms"],
    ];
  if (name === "quorum") {
    const { tickTime, syncLimit, initLimit } = zooKeeperConfig({
      ...preset.zookeeper,
      ...cluster.zookeeperConfig,
    });
    return [session, tickTime * syncLimit, tickTime * initLimit];
  }
  const producer = {
    ...PRODUCER_DEFAULTS,
    ...preset.producer,
    ...(transfers ?? producers[0])?.config,
  };
  const common = [session, broker["replica.lag.time.max.ms"], producer["request.timeout.ms"]];
  if (name === "partition") return [...common, producer["delivery.timeout.ms"]];
  const consumer = {
    ...CONSUMER_DEFAULTS,
    ...preset.consumer,
    ...consumers.find(({ group }) => group)?.config,
  };
  return [...common, consumer["session.timeout.ms"], producer["transaction.timeout.ms"]];
}

/** A trial of a few seconds never reaches the default thresholds. None of them affects a guarantee. */
const LOW_THRESHOLDS: readonly Partial<BrokerConfig>[] = [
  { "log.roll.ms": 500 },
  { "log.flush.offset.checkpoint.interval.ms": 500, "log.initial.task.delay.ms": 200 },
  { "replica.fetch.max.bytes": 200 },
  { "leader.imbalance.check.interval.seconds": 1 },
];

export interface Thresholds {
  readonly broker: Partial<BrokerConfig>;
  readonly zookeeper: { readonly snapCount?: number };
}

/** Lowers each threshold in half of the trials. */
export function drawThresholds(random: RandomStream, isKRaft: boolean): Thresholds {
  const broker = Object.assign({}, ...LOW_THRESHOLDS.filter(() => random.chance(1, 2)));
  if (random.chance(1, 2)) return { broker, zookeeper: {} };
  if (!isKRaft) return { broker, zookeeper: { snapCount: 10 } };
  return {
    broker: { ...broker, "metadata.log.max.record.bytes.between.snapshots": 1_000 },
    zookeeper: {},
  };
}

/** Records per second. Most of a trial's cost is its load, which a quorum hardly notices. */
export function denseRates(layer: LayerName): readonly number[] {
  return layer === "quorum" ? [2] : [3, 10];
}

const ENSEMBLE_WRITES = 20;

/**
 * Healthy brokers write nothing to ZooKeeper, so its servers would have nothing to disagree on. These
 * operations keep it busy under znodes of their own. A KRaft quorum appends records even when it is idle.
 */
export function drawEnsembleWrites(random: RandomStream, end: Micros): AdminEntry[] {
  const times = Array.from({ length: ENSEMBLE_WRITES }, () =>
    random.below(Math.ceil(end / MILLISECOND)),
  );
  return times
    .sort((a, b) => a - b)
    .map((millis) => ({ at: formatDuration(millis * MILLISECOND), probe: "znodes" }));
}

const SETTING_CHANGES = 30;
/** This setting has no effect on a trial while it is years long. */
const IDLE_SETTING = "max.compaction.lag.ms";
const YEARS_MS = 999_000_000_000;

/**
 * An operator keeps changing a topic's setting, so the quorum always has a write that a client has just seen
 * acknowledged. Returns nothing if the scenario has no topic, or uses that setting itself.
 */
export function settingChanges({ topics, cluster }: ParsedScenario, end: Micros): AdminEntry[] {
  const [topic] = topics;
  if (topic === undefined || IDLE_SETTING in topic.config) return [];
  if (TOPIC_KEYS[IDLE_SETTING] in cluster.config) return [];
  const period = Math.ceil(end / (SETTING_CHANGES + 1) / MILLISECOND) * MILLISECOND;
  return Array.from({ length: SETTING_CHANGES }, (_, i) => ({
    at: formatDuration((i + 1) * period),
    configure: topic.name,
    set: { [IDLE_SETTING]: YEARS_MS + i },
  }));
}
