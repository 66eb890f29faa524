/** Reads what the cells have to know about the cluster from the user's settings. */

import { CONSUMER_DEFAULTS } from "../../model/clients/config.ts";
import { BROKER_DEFAULTS, TOPIC_KEYS } from "../../model/kafka/config.ts";
import { javaHash } from "../../model/protocol/internal-topics.ts";
import { controlPlaneOf } from "../../model/variants/registry.ts";
import { brokerIds } from "../cluster/broker-ids.ts";
import { findRelease, NEWEST_KAFKA } from "../cluster/kafka-release.ts";
import { MODES, modeOf } from "../cluster/mode.ts";
import { TIMEOUT_NAMES, TIMEOUTS } from "../cluster/timeouts.ts";
import { type Override, overrideAt, settled } from "../overrides.ts";
import { isFitReal } from "../real/fit.ts";
import { idsBehindNames } from "../settings/file-brokers.ts";
import type { Site } from "./operation.ts";

/** Values that the schema will reject count as absent. Throws ScenarioError for an unknown key. */
export function siteOf(overrides: readonly Override[], variant: string | null): Site {
  const last = (...keys: string[]): string | undefined =>
    overrides.findLast(({ key }) => keys.includes(key))?.value;
  const given = (...path: PropertyKey[]): unknown => {
    const override = overrideAt(path, overrides, "orders");
    return override === null ? null : settled(override).value;
  };
  const count = (...path: PropertyKey[]): number | null => {
    const value = given(...path);
    return typeof value === "number" && Number.isInteger(value) && value >= 0 ? value : null;
  };
  const release = findRelease(last("kafka", "kafka.version") ?? "");
  const modes = release?.modes ?? MODES;
  const wanted =
    modeOf(overrides, modes).mode ?? (variant === null ? null : controlPlaneOf(variant));
  const isKRaft = modes.includes("kraft") && (wanted !== "zookeeper" || !modes.includes(wanted));
  const brokers = count("cluster", "brokers");
  const factor =
    count("topics", 0, "replicationFactor") ??
    count("cluster", "config", "default.replication.factor") ??
    Math.min(3, brokers ?? 3);
  const session = isKRaft ? "broker.session.timeout.ms" : "zookeeper.session.timeout.ms";
  const preset = TIMEOUTS[TIMEOUT_NAMES.find((name) => name === last("timeouts")) ?? "fast"];
  const assignment = given("topics", 0, "replicas");
  const { first, named } = namesOf(overrides, count("cluster", "firstBroker") ?? 1);
  const replicas: number[] = Array.isArray(assignment)
    ? assignment[0].map(named)
    : first(Math.min(factor, MOST));
  const candidates = first(Math.min(brokers ?? MOST, replicas.length + 1));
  const isSet = (key: "flush.messages" | "flush.ms"): boolean =>
    (given("topics", 0, "config", key) ?? given("cluster", "config", TOPIC_KEYS[key])) !== null;
  const home = (id: string, key: string): number =>
    javaHash(id) % (count("cluster", "config", key) || 1);
  const protocol =
    given("consumers", 0, "config", "group.protocol") ?? given("consumers", 0, "protocol");
  return {
    isKRaft,
    release: release?.name ?? (isKRaft ? NEWEST_KAFKA.name : "3.9"),
    isReal: overrides.some(isFitReal),
    replicas,
    topicConfig: Object.fromEntries(
      Object.keys(TOPIC_KEYS)
        .map((key) => [key, given("topics", 0, "config", key)])
        .filter(([, value]) => value !== null),
    ),
    flushes: isSet("flush.messages") || isSet("flush.ms"),
    groupProtocol: typeof protocol === "string" ? protocol : null,
    homes: {
      __consumer_offsets: home("billing", "offsets.topic.num.partitions"),
      __transaction_state: home("t1", "transaction.state.log.num.partitions"),
    },
    partitions: Math.min(count("topics", 0, "partitions") ?? 1, MOST),
    spare: candidates.find((id) => !replicas.includes(id)) ?? null,
    quorum: count("cluster", isKRaft ? "controllers" : "zookeeper"),
    memberSessionMs:
      count("consumers", 0, "config", "session.timeout.ms") ??
      preset.consumer["session.timeout.ms"] ??
      CONSUMER_DEFAULTS["session.timeout.ms"],
    sessionMs:
      count("cluster", "config", session) ?? preset.broker[session] ?? BROKER_DEFAULTS[session],
  };
}

/** No valid scenario has more replicas or partitions. */
const MOST = 10_000;

/** A cell keeps the names of its brokers, so the IDs in a file's replicas are translated. */
function namesOf(
  overrides: readonly Override[],
  firstBroker: number,
): { first(count: number): number[]; named(id: number): number } {
  const flag = overrideAt(["cluster", "brokerIds"], overrides);
  const listed =
    flag === null || flag.from !== undefined ? undefined : (settled(flag).value as number[]);
  const first = (brokers: number): number[] =>
    brokerIds({ brokers, firstBroker, brokerIds: listed });
  const isOfFile = overrideAt(["topics", 0, "replicas"], overrides, "orders")?.from !== undefined;
  const position = (id: number): number => idsBehindNames(overrides).indexOf(id) + 1;
  return { first, named: (id) => (isOfFile ? (first(position(id)).at(-1) as number) : id) };
}
