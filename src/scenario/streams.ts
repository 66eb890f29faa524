/** What follows from `streams:` for the rest of a scenario: names, and the topic of the changelog. */
import { MILLISECOND, parseDuration } from "../sim/index.ts";
import { suggestion } from "../util/nearest.ts";
import type { ParsedScenario as Scenario } from "./scenario-schema.ts";

/** `application.id` of the stream application, and so the name of its group. */
export const APPLICATION = "streams";
/** As Kafka Streams names it: application, store, `changelog`. */
const CHANGELOG = `${APPLICATION}-counts-changelog`;
/** `windowstore.changelog.additional.retention.ms`. */
const KEPT_LONGER = 86_400_000;
const REPLICAS = 3;

/** Where the counts are kept; null: `streams:` keeps none. */
export function changelogOf({ streams }: Pick<Scenario, "streams">): string | null {
  return streams?.window === undefined ? null : CHANGELOG;
}

/**
 * The changelog is a topic like all others, with as many partitions as what is counted. A scenario that
 * names it itself may give it other settings.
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
  const config = { "cleanup.policy": "compact,delete", "retention.ms": retention };
  const replicationFactor = Math.min(REPLICAS, cluster.brokers);
  const changelog = { name, partitions: counted.partitions, replicationFactor, config };
  return { ...scenario, topics: [...topics, changelog] };
}

/** What is wrong with `streams:`, by field. */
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
  if (from === to) found.push(["to", "another topic than `from`: it would read its own results"]);
  if (window === undefined) {
    if (parseDuration(grace) !== 0) found.push(["grace", "counts only with a `window`"]);
    return found;
  }
  if ((parseDuration(window) as number) < MILLISECOND) {
    found.push(["window", "expected at least 1ms: the time of a record is in milliseconds"]);
  }
  const changelog = topics.find(({ name }) => name === changelogOf(scenario));
  const counted = topics.find(({ name }) => name === from);
  if (changelog !== undefined && counted !== undefined) {
    const [has, needs] = [changelog.partitions, counted.partitions];
    const message = `${changelog.name} has ${has} partitions, and needs ${needs} as ${from} has`;
    if (has !== needs) found.push(["window", message]);
  }
  return found;
}
