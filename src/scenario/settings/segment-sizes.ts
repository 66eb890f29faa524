/**
 * Kafka 4 rejects segments below 1 MiB (KIP-1030). A scenario may still ask for them, as Kafka's own tests
 * do, but a settings file describes a real cluster.
 */
import { SMALLEST_SEGMENT_SINCE_4 } from "../../model/kafka/topic-settings.ts";
import { isBefore, releaseOfScenario } from "../cluster/kafka-release.ts";
import { type Override, overrideAt } from "../overrides.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import { type Path, valueAt } from "../unapplied/unapplied.ts";
import { formatPlace, mistake, type SettingNote, warningNote } from "./read-settings.ts";

const OF_BROKERS = { key: "log.segment.bytes", since: "4.0", rejects: "a broker does not start" };
const OF_TOPICS = { key: "segment.bytes", since: "4.1", rejects: "a topic cannot be created" };

export function rejectedSegmentSizes(
  scenario: ParsedScenario,
  overrides: readonly Override[],
): SettingNote[] {
  const { cluster, topics, rollout } = scenario;
  // Its real brokers show at which step the size is rejected.
  if (rollout !== undefined) return [];
  const release = releaseOfScenario(scenario);
  const notes = new Map<Override, SettingNote>();
  const check = (rule: typeof OF_BROKERS, section: Path, topic?: string): void => {
    const { key, since, rejects } = rule;
    const path = [...section, key];
    const bytes = Number(valueAt(scenario, path) ?? Infinity);
    if (bytes >= SMALLEST_SEGMENT_SINCE_4 || isBefore(release, since)) return;
    const override = overrideAt(path, overrides, topic);
    if (override?.from === undefined) return;
    const warning = `since Kafka ${since}, ${rejects} with ${key}=${bytes}: expected at least ${SMALLEST_SEGMENT_SINCE_4}`;
    const place = formatPlace(override.from, override.line);
    notes.set(override, warningNote(key, warning, { ...mistake(`Raise ${key}`), place }));
  };
  check(OF_BROKERS, ["cluster", "config"]);
  for (const id of Object.keys(cluster.brokerConfig))
    check(OF_BROKERS, ["cluster", "brokerConfig", id]);
  for (const [i, { name }] of topics.entries()) check(OF_TOPICS, ["topics", i, "config"], name);
  return [...notes.values()];
}
