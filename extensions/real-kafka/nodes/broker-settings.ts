/** Turns a scenario's settings into `server.properties` for real brokers and controllers. */

import { IO_THREADS } from "../../../src/model/kafka/broker/request-handlers.ts";
import {
  BROKER_DEFAULTS,
  type BrokerConfig,
  isThrottledRate,
  NO_LIMIT,
} from "../../../src/model/kafka/config.ts";
import { SMALLEST_SEGMENT_SINCE_4 } from "../../../src/model/kafka/topic-settings.ts";
import { controllerId, controllerName } from "../../../src/observe/state/roles.ts";
import { TIMEOUTS } from "../../../src/scenario/cluster/timeouts.ts";
import { PROTOCOL_VERSION } from "../../../src/scenario/rollout/files.ts";
import type { NodeMode } from "../../../src/scenario/rollout/schema.ts";
import {
  controllerCount,
  firstMode,
  hasDynamicVoters,
} from "../../../src/scenario/rollout/steps.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { isBeforeKafka4 } from "../limits.ts";
import { MIGRATION_PROTOCOL } from "../runbook/guide.ts";
import { sharedSettings } from "../runbook/running-settings.ts";
import { logFoldersOf } from "./log-folders.ts";
import { connectString } from "./zookeeper-server.ts";

export type Settings = { readonly [key: string]: string | number | boolean };

export const CLIENT_PORT = 9092;
export const CONTROLLER_PORT = 9093;

/**
 * Keys that do not belong in `server.properties`: the model's switches, and features that are set
 * when formatting.
 */
const NOT_BROKER_SETTINGS =
  /^(feature\.|(kraft|group)\.version$|eligible\.leader\.replicas\.enable$)/;
const REMOVED_BY_MIGRATION = [PROTOCOL_VERSION, "log.message.format.version"];
const LONGEST = "9223372036854775807";

const SEGMENT_BYTES = "log.segment.bytes";

/**
 * The segment size to set on each new topic if this version rejects it as a broker setting, or else
 * null.
 */
export function smallSegments(version: string, config: BrokerConfig): number | null {
  const bytes = config[SEGMENT_BYTES];
  return isBeforeKafka4(version) || bytes >= SMALLEST_SEGMENT_SINCE_4 ? null : bytes;
}

/** The topic setting that accepts a small segment size. The public one has a minimum since 4.1. */
export function smallSegmentKey(version: string): string {
  return /^(2|3|4\.0)\./.test(version) ? "segment.bytes" : "internal.segment.bytes";
}

/** Translates a new topic's settings for a broker of this version. */
export function topicSettings(
  configs: readonly { readonly name: string; readonly value: string | null }[],
  version: string,
  segments: number | null,
): readonly { readonly name: string; readonly value: string | null }[] {
  if (isBeforeKafka4(version)) return configs;
  const own = configs.find(({ name }) => name === "segment.bytes");
  const bytes = own === undefined ? segments : Number(own.value);
  if (bytes === null || bytes >= SMALLEST_SEGMENT_SINCE_4) return configs;
  const small = { name: smallSegmentKey(version), value: String(bytes) };
  return [...configs.filter((one) => one !== own), small];
}

/** Idle threads slow down every start, and a broker in a trial has little load. */
export const FEW_THREADS: Settings = {
  "num.network.threads": 1,
  "num.io.threads": IO_THREADS,
  "background.threads": 1,
  "group.coordinator.threads": 1,
  "share.coordinator.threads": 1,
  "num.recovery.threads.per.data.dir": 1,
  "log.cleaner.dedupe.buffer.size": 8_388_608,
};

export interface Role {
  readonly id: number;
  readonly name: string;
  readonly rack: string | null;
  readonly roles: "broker" | "controller";
}

/** A ZooKeeper server or a KRaft controller. */
export type Server = Pick<Role, "id" | "name">;

/** Where the other nodes reach a controller. */
export function controllerEndpoint(host: string): { name: string; host: string; port: number } {
  return { name: "CONTROLLER", host, port: CONTROLLER_PORT };
}

/** `own` holds the overrides of this broker. */
export function serverProperties(
  scenario: Scenario,
  role: Role,
  servers: readonly Server[],
  own: Partial<BrokerConfig> = {},
  version = "",
  mode: NodeMode = firstMode(role.name, scenario),
): string {
  const { cluster, timeouts } = scenario;
  const { name, rack, roles } = role;
  const isBroker = roles === "broker";
  const listeners = isBroker
    ? `PLAINTEXT://${name}:${CLIENT_PORT}`
    : `CONTROLLER://${name}:${CONTROLLER_PORT}`;
  const all = {
    ...FEW_THREADS,
    ...(isBeforeKafka4(version) ? {} : groupSettings(scenario)),
    ...TIMEOUTS[timeouts].broker,
    ...sharedSettings(scenario, roles, mode),
    ...cluster.brokerProperties?.[role.id],
    ...own,
  };
  // A rollout must show that Kafka 4 rejects such a size.
  const segments = smallSegments(version, { ...BROKER_DEFAULTS, ...all } as BrokerConfig);
  if (segments !== null && scenario.rollout === undefined) {
    delete (all as { [key: string]: unknown })[SEGMENT_BYTES];
  }
  const isMigrated = cluster.zookeeper > 0 && (mode === "kraft" || !isBroker);
  const wanted = Object.entries({ "log.dirs": "logs", ...all }).filter(
    ([key]) =>
      !NOT_BROKER_SETTINGS.test(key) &&
      !(isThrottledRate(key) && (key in cluster.config || key in own)) &&
      (mode !== "kraft" || !key.startsWith("zookeeper.")) &&
      !(isMigrated && REMOVED_BY_MIGRATION.includes(key)),
  );
  const settings = {
    ...(mode === "migration" && isBroker && { [PROTOCOL_VERSION]: MIGRATION_PROTOCOL }),
    ...Object.fromEntries(wanted),
    "log.dirs": logFoldersOf(String((all as Settings)["log.dirs"] ?? "logs")).join(),
    ...inMode(mode, role, servers, scenario),
    listeners,
    ...(rack === null ? {} : { "broker.rack": rack }),
  };
  return propertiesOf(settings);
}

/** In share groups and streams groups, the broker sets the timeouts that classic consumers set themselves. */
function groupSettings({ cluster, timeouts }: Scenario): Settings {
  const settings: { [key: string]: number } = {};
  for (const key of ["session.timeout.ms", "heartbeat.interval.ms"] as const) {
    const ms = TIMEOUTS[timeouts].consumer[key];
    if (ms === undefined) continue;
    for (const kind of ["share", "streams"]) {
      settings[`group.${kind}.${key}`] = ms;
      settings[`group.${kind}.min.${key}`] = ms;
    }
  }
  const partitions = cluster.config["offsets.topic.num.partitions"];
  if (partitions === undefined) return settings;
  return { ...settings, "share.coordinator.state.topic.num.partitions": Number(partitions) };
}

/** The ZooKeeper servers and then the controllers. Only a migration has both. */
export function serversOf(scenario: Scenario): Server[] {
  const { zookeeper } = scenario.cluster;
  return Array.from({ length: zookeeper + controllerCount(scenario) }, (_, i) => {
    const id = i < zookeeper ? i + 1 : controllerId(i + 1 - zookeeper);
    return { id, name: i < zookeeper ? `zk${id}` : controllerName(id) };
  });
}

function inMode(
  mode: NodeMode,
  role: Role,
  servers: readonly Server[],
  scenario: Scenario,
): Settings {
  const { zookeeper } = scenario.cluster;
  const ofQuorum = inQuorum(role, servers.slice(zookeeper), hasDynamicVoters(scenario));
  if (mode === "kraft") return ofQuorum;
  const connect = connectString(servers.slice(0, zookeeper).map(({ name }) => name));
  if (mode === "zookeeper") return { "broker.id": role.id, "zookeeper.connect": connect };
  const { "node.id": _, "process.roles": __, ...voters } = ofQuorum;
  return {
    ...(role.roles === "controller"
      ? { ...ofQuorum, "inter.broker.listener.name": "PLAINTEXT" }
      : { ...voters, "broker.id": role.id }),
    "zookeeper.connect": connect,
    "zookeeper.metadata.migration.enable": true,
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
  };
}

function inQuorum(
  { id, roles }: Role,
  controllers: readonly Server[],
  isDynamic: boolean,
): Settings {
  const addresses = controllers.map(
    (one) => `${isDynamic ? "" : `${one.id}@`}${one.name}:${CONTROLLER_PORT}`,
  );
  return {
    "node.id": id,
    "process.roles": roles,
    [`controller.quorum.${isDynamic ? "bootstrap.servers" : "voters"}`]: addresses.join(","),
    "controller.listener.names": "CONTROLLER",
  };
}

export function propertiesOf(settings: object): string {
  return Object.entries(settings)
    .map(([key, value]) => `${key}=${value === NO_LIMIT ? LONGEST : value}\n`)
    .join("");
}

/**
 * How many milliseconds the first of several controllers starts ahead of the others, so that it is
 * already a candidate when they arrive. Without a leader, controllers poll each other continuously,
 * which costs real CPU time.
 */
export function headStartMs(
  controllers: number,
  settings: { readonly [key: string]: unknown },
): number {
  const key = "controller.quorum.election.timeout.ms";
  return controllers > 1 ? 2 * Number(settings[key] ?? BROKER_DEFAULTS[key]) : 0;
}
