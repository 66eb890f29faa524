/** Derives the group name and the changelog topic from `streams:`, and validates that section. */
import { MILLISECOND, parseDuration } from "../../sim/index.ts";
import { suggestion } from "../../util/nearest.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";
import { CLASSIC_ONLY } from "./group-protocol.ts";

/** The `application.id`, which is also the consumer group's name. */
export const APPLICATION = "streams";
/** Named as in Kafka Streams: application, store, `changelog`. */
const CHANGELOG = `${APPLICATION}-counts-changelog`;
/** `windowstore.changelog.additional.retention.ms`. */
const KEPT_LONGER = 86_400_000;
const REPLICAS = 3;

/** Returns the changelog topic's name, or null if the application is stateless. */
export function changelogOf({ streams }: Pick<Scenario, "streams">): string | null {
  return streams?.window === undefined ? null : CHANGELOG;
}

/**
 * Adds the changelog as an ordinary topic, with as many partitions as the input. A scenario can
 * define it explicitly to change its settings.
 */
export function withChangelog(scenario: Scenario): Scenario {
  const { streams, topics, cluster } = scenario;
  const name = changelogOf(scenario);
  const counted = topics.find((topic) => topic.name === streams?.from);
  if (name === null || counted === undefined || topics.some((topic) => topic.name === name)) {
    return scenario;
  }
  const lasting = [streams?.window, streams?.grace].map((text) => parseDuration(text ?? "") ?? 0);
  const retention = lasting.reduce((sum, time) => sum + time / MILLISECOND, KEPT_LONGER);
  // In the schema's order, which is the one that a failure file is read back in.
  const config = { "retention.ms": retention, "cleanup.policy": "compact,delete" };
  const replicationFactor = Math.min(REPLICAS, cluster.brokers);
  const changelog = { name, partitions: counted.partitions, replicationFactor, config };
  return { ...scenario, topics: [...topics, changelog] };
}

/** Returns the problems with `streams:`, by field. */
export function impossibleStreams(scenario: Scenario): readonly [field: string, message: string][] {
  const { streams, topics } = scenario;
  if (streams === undefined) return [];
  const found: [field: string, message: string][] = [];
  const names = topics.map(({ name }) => name);
  const { from, to, window, grace } = streams;
  for (const [field, topic] of Object.entries({ from, to })) {
    if (names.includes(topic)) continue;
    found.push([field, `no topic "${topic}".${suggestion(topic, names)}`]);
  }
  if (from === to)
    found.push(["to", "must differ from `from`, or the application would read its own results"]);
  if (streams.protocol === "consumer") {
    if (scenario.cluster.config["group.version"] !== 1) {
      found.push(["protocol", "consumer needs Kafka 4.0 or later, with group.version=1"]);
    }
    const key = CLASSIC_ONLY.find((one) => one in streams.config);
    if (key !== undefined) found.push(["config", `${key} cannot be set with protocol: consumer`]);
  }
  if (window === undefined) {
    if (parseDuration(grace) !== 0) found.push(["grace", "applies only with a `window`"]);
    return found;
  }
  if ((parseDuration(window) as number) < MILLISECOND) {
    found.push(["window", "expected at least 1ms, because record timestamps are in milliseconds"]);
  }
  const changelog = topics.find(({ name }) => name === changelogOf(scenario));
  const counted = topics.find(({ name }) => name === from);
  if (changelog !== undefined && counted !== undefined) {
    const [has, needs] = [changelog.partitions, counted.partitions];
    const message = `${changelog.name} has ${has} partitions, but needs ${needs} to match ${from}`;
    if (has !== needs) found.push(["window", message]);
  }
  return found;
}
