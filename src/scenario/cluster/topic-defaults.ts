/**
 * Defaults a topic's partition count and replication factor from its lists of replicas or sizes, or
 * else from the broker settings. Without either, a topic has one partition and three replicas, which
 * reflects common practice and not Kafka's default.
 */
import { isFields } from "../fields.ts";
import { DEFAULT_BROKERS } from "../schema/scenario-schema.ts";

/** Operates on the file's contents before validation. */
export function withTopicDefaults(scenario: unknown): unknown {
  if (!isFields(scenario) || !Array.isArray(scenario["topics"])) return scenario;
  const cluster = isFields(scenario["cluster"]) ? scenario["cluster"] : {};
  const config = isFields(cluster["config"]) ? cluster["config"] : {};
  const withDefaults = (topic: unknown): unknown => {
    if (!isFields(topic)) return topic;
    const replicas = Array.isArray(topic["replicas"]) ? topic["replicas"] : null;
    const sizes = Array.isArray(topic["size"]) ? topic["size"] : null;
    const first: unknown = replicas?.[0];
    const partitions = replicas?.length ?? sizes?.length ?? config["num.partitions"];
    const factor = Array.isArray(first) ? first.length : config["default.replication.factor"];
    return {
      ...(partitions === undefined ? {} : { partitions }),
      ...(factor === undefined ? {} : { replicationFactor: factor }),
      ...topic,
    };
  };
  const { topics, admin } = scenario;
  // A default that exceeds the cluster must not make the file invalid.
  const fits = !(
    Number(config["default.replication.factor"]) > Number(cluster["brokers"] ?? DEFAULT_BROKERS)
  );
  const ofAction = (entry: unknown): unknown =>
    fits && isFields(entry) && "create-topic" in entry ? withDefaults(entry) : entry;
  return {
    ...scenario,
    topics: topics.map(withDefaults),
    ...(Array.isArray(admin) && { admin: admin.map(ofAction) }),
  };
}
