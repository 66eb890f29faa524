/** Describes the values of `--set` and `--config` that reach fewer nodes than their names suggest. */

import { missingPart, type Override, overrideAt, settled } from "../overrides.ts";
import { formatPath } from "../scenario-error.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import { FOLLOWED, isSimulated } from "../settings/names/spelling.ts";
import { topicKeyOf } from "../settings/precedence.ts";
import {
  type Consequence,
  harmless,
  mistake,
  remark,
  type SettingNote,
  selectorWarning,
  warningNote,
} from "../settings/read-settings.ts";
import { type Path, valueAt } from "./unapplied.ts";

/** The fields of a topic that have a default among the brokers' settings. */
export const TOPIC_FIELDS: { readonly [key: string]: string } = {
  "num.partitions": "partitions",
  "default.replication.factor": "replicationFactor",
};

export function* unappliedFlags(
  scenario: ParsedScenario,
  overrides: readonly Override[],
): Iterable<SettingNote> {
  for (const override of overrides.filter(({ isDefault }) => !isDefault)) {
    const { path, value } = settled(override);
    const [section, key] = [String(path[0]), String(path.at(-1))];
    const missed = missedClients(scenario, override, section, key)
      .filter((place) => overrideAt([...place, "config", key], overrides) === null)
      .map(([name]) => name);
    const missing = missingPart(scenario, path);
    const source = override.from ?? `--set ${override.key}`;
    if (missing !== null) {
      const part =
        missing !== section
          ? "topics that the scenario lacks"
          : `${missing}, but the scenario has none`;
      const text = `${source} has ${override.from === undefined ? "a value" : "settings"} for ${part}`;
      const consequence = missed.length > 0 ? inOwnConfig(missed) : harmless("outside");
      const isFlag = override.from === undefined;
      yield warningNote("scenario", text, { ...consequence, ...(isFlag && mistake("Remove it")) });
    } else if (missed.length > 0) {
      const reached = section === "cluster" ? "brokers" : section;
      const text = `${source} applies to the ${reached}, but not to the ${missed.join(" or ")}, which have their own config`;
      if (override.from !== undefined) yield warningNote("scenario", text, inOwnConfig(missed));
      else
        yield warningNote(
          "scenario",
          text,
          section === "cluster" ? ambiguity(key) : harmless("chosen"),
        );
    }
    // `hiddenSettings` reports the rest for a settings file.
    if (override.from !== undefined) continue;
    const isForRealKafka = path.includes("properties") || path.includes("brokerProperties");
    const unusable = isForRealKafka ? null : selectorWarning(key, value);
    if (unusable) yield warningNote(key, unusable);
    if (overrideAt(["cluster", "config", key], overrides) !== override) continue;
    const hiding = narrowerPlaces(scenario, key).filter(
      (place) =>
        (valueAt(scenario, place) ?? value) !== value && overrideAt(place, overrides) === null,
    );
    if (hiding.length > 0) {
      const places = hiding.map(formatPath).join(", ");
      yield remark("scenario", `--set ${override.key} is overridden by ${places}`, "as-in-kafka");
    }
  }
}

function inOwnConfig(workloads: readonly unknown[]): Consequence {
  const sections = workloads.map((name) => `${name}.config`).join(" and ");
  return { remedy: `Move these settings from the file to ${sections}` };
}

/** A bare name that Kafka's brokers and clients both have could mean either. */
function ambiguity(key: string): Consequence {
  if (!FOLLOWED.producer.includes(key) && !FOLLOWED.consumer.includes(key))
    return harmless("outside");
  return mistake(`Give its path, as in cluster.config.${key} or producers[*].config.${key}`);
}

/** Returns the other workloads that have a setting, if the user did not say whose setting it is. */
function missedClients(
  scenario: ParsedScenario,
  { key: written, from }: Override,
  section: string,
  key: string,
): Path[] {
  const isBare = from === undefined && !written.startsWith(section);
  if (!isBare && (from === undefined || !["producers", "consumers"].includes(section))) return [];
  const isOf = (owner: "producer" | "consumer"): boolean =>
    (isBare || section === `${owner}s`) && isSimulated(key, owner);
  const places: Path[] = [
    ...(isOf("producer") ? [["producers", 0], ["transfers"]] : []),
    ...(isOf("consumer") ? [["consumers", 0]] : []),
    ...(isOf("producer") || isOf("consumer") ? [["streams"]] : []),
  ];
  return places.filter((place) => place[0] !== section && valueAt(scenario, place) !== undefined);
}

/** Returns the places whose values take precedence over a setting of all brokers. */
function narrowerPlaces({ topics, cluster }: ParsedScenario, key: string): Path[] {
  const [topicKey, field] = [topicKeyOf(key), TOPIC_FIELDS[key]];
  return [
    ...Object.keys(cluster.brokerConfig).map((id) => ["cluster", "brokerConfig", id, key]),
    ...(topicKey === undefined ? [] : topics.map((_, i) => ["topics", i, "config", topicKey])),
    ...(field === undefined ? [] : topics.map((_, i) => ["topics", i, field])),
  ];
}
