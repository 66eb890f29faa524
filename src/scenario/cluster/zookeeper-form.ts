/**
 * The shipped search and upgrade for real Kafka are written for KRaft. This translates them for a cluster
 * with ZooKeeper. A user's file is never translated, and gets an error for what its cluster lacks.
 */
import { type Fields, isFields } from "../fields.ts";
import { newestWith } from "./kafka-release.ts";

/** Brokers receive these in place of the messages that only KRaft has, or that it sends to controllers. */
const MESSAGES = new Map<unknown, string>([
  ["Vote.request", "LeaderAndIsr.request"],
  ["AlterPartition.request", "AlterPartition.request"],
  ["ConsumerGroupHeartbeat.request", "Heartbeat.request"],
]);

const KRAFT_SETTINGS = /^(metadata\.|group\.consumer\.|transaction\.version$)/;

/** Takes the file as it is written, before its random choices. */
export function inZooKeeperForm(file: Fields): Fields {
  const { cluster, consumers, faults, rollout } = file;
  if (!isFields(cluster) || cluster["controllers"] === undefined) return file;
  const settings = Object.entries(cluster["config"] ?? {}).filter(
    ([key]) => !KRAFT_SETTINGS.test(key),
  );
  return {
    ...file,
    cluster: { ...cluster, config: Object.fromEntries(settings) },
    ...(Array.isArray(consumers) && {
      consumers: consumers.map(({ protocol: _, ...classic }) => classic),
    }),
    ...(faults !== undefined && { faults: retargeted(faults, "zookeeper") }),
    ...(isFields(rollout) && { rollout: upgradeWithZooKeeper(rollout) }),
  };
}

/** `group` takes the place of the controllers. */
function retargeted(value: unknown, group: string): unknown {
  if (value === "controllers") return group;
  if (typeof value === "string") return MESSAGES.get(value) ?? value.replace(/^ctl(?=\d)/, "zk");
  if (Array.isArray(value)) return value.map((item) => retargeted(item, group));
  if (!isFields(value)) return value;
  const receivers = MESSAGES.has(value["type"]) ? "brokers" : group;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key, retargeted(item, receivers)]),
  );
}

/** The brokers keep their protocol while they change the release, and a second roll raises it. */
function upgradeWithZooKeeper(rollout: Fields): Fields {
  const steps = (rollout["steps"] as Fields[])
    .filter(({ roll }) => roll !== "controllers")
    .map(({ features, ...step }) => {
      if (features !== undefined) return { ...step, roll: "brokers", protocol: features };
      return "kafka" in step ? { ...step, protocol: "current" } : step;
    });
  return { ...rollout, target: newestWith("zookeeper").name, steps };
}
