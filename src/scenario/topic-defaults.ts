/**
 * Defaults a topic's partition count and replication factor from its explicit assignment, or else
 * from the broker settings. Without either, a topic has one partition and three replicas, which
 * reflects common practice and not Kafka's default.
 */
import { isFields } from "./fields.ts";

/** Operates on the file's contents before validation. */
export function withTopicDefaults(scenario: unknown): unknown {
  if (!isFields(scenario) || !Array.isArray(scenario["topics"])) return scenario;
  const cluster = isFields(scenario["cluster"]) ? scenario["cluster"] : {};
  const config = isFields(cluster["config"]) ? cluster["config"] : {};
  const topics = scenario["topics"].map((topic: unknown) => {
    if (!isFields(topic)) return topic;
    const replicas = Array.isArray(topic["replicas"]) ? topic["replicas"] : null;
    const first: unknown = replicas?.[0];
    const partitions = replicas?.length ?? config["num.partitions"];
    const factor = Array.isArray(first) ? first.length : config["default.replication.factor"];
    return {
      ...(partitions === undefined ? {} : { partitions }),
      ...(factor === undefined ? {} : { replicationFactor: factor }),
      ...topic,
    };
  });
  return { ...scenario, topics };
}
