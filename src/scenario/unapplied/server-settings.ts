/** Finds the settings of brokers, topics and ZooKeeper that no server applies as written. */

import { BROKER_DEFAULTS, type BrokerConfig, brokerConfig } from "../../model/kafka/config.ts";
import { zooKeeperConfig } from "../../model/zookeeper/config.ts";
import { MILLISECOND, parseDuration } from "../../sim/index.ts";
import { brokerIds } from "../cluster/broker-ids.ts";
import { releaseOfScenario } from "../cluster/kafka-release.ts";
import { TIMEOUTS } from "../cluster/timeouts.ts";
import type { Fields } from "../fields.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import { isControllerOnly } from "../settings/control-plane.ts";
import { bearingOf, TIMING } from "../settings/names/bearing.ts";
import { FOLLOWED } from "../settings/names/spelling.ts";
import { mistake } from "../settings/read-settings.ts";
import { controlPlaneReason } from "./conversions.ts";
import { missingInRelease } from "./releases.ts";
import { AS_IN_KAFKA, type Path, type UnappliedSetting } from "./unapplied.ts";

const MIN_ISR = "min.insync.replicas";
const ELR = "eligible.leader.replicas.enable";

// The entries of these lists are names, or prefixes of names.
const ZOOKEEPER_ONLY: readonly string[] = [
  "zookeeper.",
  "controlled.shutdown.max.retries",
  "controlled.shutdown.retry.backoff.ms",
  "leader.imbalance.per.broker.percentage",
];
const KRAFT_ONLY: readonly string[] = [
  "controller.quorum.",
  "metadata.",
  "kraft.version",
  "broker.heartbeat.interval.ms",
  "broker.session.timeout.ms",
  "initial.broker.registration.timeout.ms",
  "unclean.leader.election.interval.ms",
  "log.dir.failure.timeout.ms",
  ELR,
];
const FEATURE_LEVELS: readonly string[] = ["kraft.version", "transaction.version", "group.version"];

interface Section {
  readonly path: Path;
  readonly owner: "broker" | "topic";
  readonly config: Fields;
  /** The ID of the only broker that gets these settings. */
  readonly broker?: string;
}

function* sectionsOf({ cluster, topics, admin }: ParsedScenario): Iterable<Section> {
  yield { path: ["cluster", "config"], owner: "broker", config: cluster.config };
  for (const [broker, config] of Object.entries(cluster.brokerConfig)) {
    yield { path: ["cluster", "brokerConfig", broker], owner: "broker", config, broker };
  }
  for (const [i, { config }] of topics.entries()) {
    yield { path: ["topics", i, "config"], owner: "topic", config };
  }
  for (const [i, { reconfigure, set, config = set ?? {}, ...entry }] of admin.entries()) {
    if ("configure-broker" in entry) continue;
    const path = ["admin", i, set === undefined ? "config" : "set"];
    if (reconfigure === undefined) yield { path, owner: "topic", config };
    else yield { path, owner: "broker", config, broker: String(Number(reconfigure.slice(1))) };
  }
}

export function* unappliedServerSettings(
  scenario: ParsedScenario,
  fitsReal: boolean,
): Iterable<UnappliedSetting> {
  const { cluster, timeouts } = scenario;
  const common = brokerConfig({ ...TIMEOUTS[timeouts].broker, ...cluster.config });
  const release = releaseOfScenario(scenario);
  for (const section of sectionsOf(scenario)) {
    for (const [key, value] of Object.entries(section.config)) {
      const path = [...section.path, key];
      if (!fitsReal && !FOLLOWED[section.owner].includes(key)) {
        const consequence = { bearsOn: bearingOf(key, value), remedy: "Add --real" };
        yield { path, reason: "the model does not simulate it. Use --real", consequence };
      }
      if (key === "zookeeper.session.timeout.ms") yield* negotiated(scenario, path, Number(value));
      const inherited: Fields = section.broker === undefined ? BROKER_DEFAULTS : common;
      if (value === inherited[key]) continue;
      const unused =
        section.owner === "broker" ? unusedByBroker(scenario, common, section, key) : null;
      if (unused !== null) yield { path, ...unused };
      else
        yield* missingInRelease(release, path, value, fitsReal || scenario.rollout !== undefined);
    }
  }
  const session = parseDuration(scenario.zookeeperClients?.sessionTimeout ?? "");
  if (session !== null)
    yield* negotiated(scenario, ["zookeeperClients", "sessionTimeout"], session / MILLISECOND);
  yield* overflowingTicks(scenario);
  if (!fitsReal && cluster.scheduler === "seeded")
    yield {
      path: ["cluster", "scheduler"],
      reason: "the model has no threads",
      consequence: mistake("Add --real"),
    };
  if (common["feature.effectiveMinIsrCapped"]) yield* cappedMinIsr(scenario);
  for (const key of cluster.zookeeper === 0 ? Object.keys(cluster.zookeeperConfig) : []) {
    const reason = controlPlaneReason(scenario);
    yield {
      path: ["cluster", "zookeeperConfig", key],
      reason,
      isConversion: true,
      consequence: mistake("Remove it"),
    };
  }
}

function unusedByBroker(
  scenario: ParsedScenario,
  common: BrokerConfig,
  { broker, path }: Section,
  key: string,
): Omit<UnappliedSetting, "path"> | null {
  const { controllers, combined } = scenario.cluster;
  const isAmong = (names: readonly string[]): boolean => names.some((name) => key.startsWith(name));
  const hasBothPlanes = scenario.rollout?.controllers !== undefined;
  if (!hasBothPlanes && isAmong(controllers === undefined ? KRAFT_ONLY : ZOOKEEPER_ONLY)) {
    return { reason: controlPlaneReason(scenario), isConversion: true, consequence: AS_IN_KAFKA };
  }
  if (key.startsWith("group.consumer.") && common["group.version"] < 1) {
    const reason = "the consumer protocol needs Kafka 4.0 or later, with group.version=1";
    return { reason, isConversion: true, consequence: AS_IN_KAFKA };
  }
  if (broker === undefined) return null;
  const position = brokerIds(scenario.cluster).map(String).indexOf(broker);
  if (position < 0)
    return {
      reason: `write the broker's ID as ${Number(broker)}`,
      consequence: mistake("Correct it"),
    };
  if (isAmong(FEATURE_LEVELS)) {
    const reason = "in Kafka, it applies to the whole cluster";
    return {
      outcome: "is a feature level",
      reason,
      consequence: mistake("Set it in cluster.config"),
    };
  }
  if (controllers === undefined || (combined && position < controllers && key !== MIN_ISR))
    return null;
  if (isControllerOnly(key)) {
    return {
      reason: `b${broker} is not a KRaft controller. Use cluster.config`,
      consequence: AS_IN_KAFKA,
    };
  }
  // `ignoredReconfigurations` reports the same of an operator's action.
  if (key !== MIN_ISR || !common[ELR] || path[0] === "admin") return null;
  const reason =
    "with eligible leader replicas, all brokers use the first active controller's value";
  return { outcome: "is overridden", reason, consequence: AS_IN_KAFKA };
}

/** ZooKeeper keeps a session's timeout within limits that it counts in ticks. */
function negotiated(
  { cluster, timeouts }: ParsedScenario,
  path: Path,
  wanted: number,
): UnappliedSetting[] {
  const config = zooKeeperConfig({ ...TIMEOUTS[timeouts].zookeeper, ...cluster.zookeeperConfig });
  const { tickTime, minSessionTimeoutTicks: least, maxSessionTimeoutTicks: most } = config;
  const granted = Math.min(Math.max(wanted, least * tickTime), most * tickTime);
  if (granted === wanted || cluster.zookeeper === 0) return [];
  const reason = `ZooKeeper allows ${least} to ${most} ticks of ${tickTime} ms. Change cluster.zookeeperConfig.tickTime`;
  const outcome = `is ${granted < wanted ? "lowered" : "raised"} to ${granted}`;
  // With its own ticks, the user's ZooKeeper does the same. Shortened timeouts replace every default.
  const isAsOnKafka =
    timeouts === "default" ||
    "tickTime" in cluster.zookeeperConfig ||
    wanted === BROKER_DEFAULTS["zookeeper.session.timeout.ms"];
  const consequence = isAsOnKafka
    ? AS_IN_KAFKA
    : { bearsOn: TIMING, remedy: "Set timeouts: default" };
  return [{ path, outcome, reason, consequence }];
}

function* overflowingTicks({ cluster, timeouts }: ParsedScenario): Iterable<UnappliedSetting> {
  const config = zooKeeperConfig({ ...TIMEOUTS[timeouts].zookeeper, ...cluster.zookeeperConfig });
  for (const key of ["initLimit", "syncLimit", "maxSessionTimeoutTicks"] as const) {
    if (config[key] * config.tickTime < 2 ** 31) continue;
    yield {
      path: ["cluster", "zookeeperConfig", key in cluster.zookeeperConfig ? key : "tickTime"],
      outcome: "works only on the model",
      reason: `on real ZooKeeper, ${key} times tickTime overflows a 32-bit integer`,
      consequence: { remedy: `Lower ${key}` },
    };
  }
}

function* cappedMinIsr({ topics, cluster }: ParsedScenario): Iterable<UnappliedSetting> {
  for (const [i, { config, replicationFactor }] of topics.entries()) {
    if (Number(config[MIN_ISR] ?? cluster.config[MIN_ISR] ?? 1) <= replicationFactor) continue;
    yield {
      path: [...(MIN_ISR in config ? ["topics", i] : ["cluster"]), "config", MIN_ISR],
      outcome: `counts as ${replicationFactor} for a topic with that replication factor`,
      reason: "since 3.7, Kafka caps it at the number of replicas",
      consequence: AS_IN_KAFKA,
    };
  }
}
