/** Passes the broker and topic settings that the model does not know on to real Kafka, in `properties`. */

import { REPLICA_SELECTOR } from "../../model/kafka/config.ts";
import { groupBy } from "../../util/group-by.ts";
import { type Fields, isFields } from "../fields.ts";
import type { Override } from "../overrides.ts";
import { authorizerSettings, withoutSecrets } from "../rollout/files.ts";
import { controllerCount } from "../rollout/steps.ts";
import { ScenarioError } from "../scenario-error.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import { bearingOf } from "../settings/names/bearing.ts";
import { isSimulated, meaningOf, modelKeyOf } from "../settings/names/spelling.ts";
import { whyWithheld } from "../settings/names/withheld.ts";
import { type SettingNote, warningNote } from "../settings/read-settings.ts";

type Owner = "broker" | "topic";

const OWNERS = ["broker", "topic", "producer", "consumer"] as const;

/** Kafka's name for a setting that the model does not know, or else null. */
export function propertyOf(name: string, owner: Owner): string | null {
  const meaning = meaningOf(name, owner);
  // The model knows only one of the classes that real Kafka can load.
  if (modelKeyOf(name, owner) === REPLICA_SELECTOR) return REPLICA_SELECTOR;
  return meaning !== null && "withoutEffect" in meaning ? meaning.withoutEffect : null;
}

/** Names the settings that real Kafka does not get, with one note for each reason and bearing. */
export function withheldNotes(
  settings: readonly (readonly [string, unknown])[],
  why: typeof whyWithheld = whyWithheld,
): SettingNote[] {
  const withheld = settings.flatMap(([key, value]) => {
    const reason = why(key, value);
    return reason === null ? [] : { key, reason, bearsOn: bearingOf(key, value) };
  });
  const alike = groupBy(withheld, ({ reason, bearsOn }) => `${reason} ${bearsOn}`);
  return [...alike.values()].map((some) => {
    const [{ reason, bearsOn }] = some;
    const keys = [...new Set(some.map(({ key }) => key))].join(", ");
    const remedy = `Remove ${keys}, to test the system without that`;
    const text = `not passed to real Kafka: ${keys} (${reason})`;
    return warningNote("properties", text, { bearsOn, remedy });
  });
}

/** Moves these settings out of a file's `config` and `brokerConfig` sections. */
export function withProperties(written: Fields, notes: SettingNote[]): Fields {
  const file = withWithheldAsFile(written);
  const { cluster, topics } = file;
  const inTopic = (topic: unknown): unknown => {
    if (!isFields(topic)) return topic;
    const [config, properties] = split(topic["config"], topic["properties"], "topic", notes);
    return config === topic["config"] ? topic : { ...topic, config, properties };
  };
  return {
    ...file,
    ...(isFields(cluster) && { cluster: inCluster(cluster, notes) }),
    ...(Array.isArray(topics) && { topics: topics.map(inTopic) }),
  };
}

/** A rollout validates the withheld settings in `cluster.config` like those of a broker's file. */
function withWithheldAsFile(file: Fields): Fields {
  const { cluster, rollout } = file;
  if (!isFields(rollout) || !isFields(cluster) || !isFields(cluster["config"])) return file;
  const entries = Object.entries(cluster["config"]);
  const withheld = Object.fromEntries(
    entries.flatMap(([name, value]) => {
      const key = propertyOf(name, "broker");
      return key === null || whyWithheld(key, value) === null ? [] : [[key, value]];
    }),
  );
  if (Object.keys(withheld).length === 0) return file;
  // The limits on an ID decide whether Kafka accepts it.
  const limits = entries.filter(([name]) => /^(reserved\.broker|broker\.id)\./.test(name));
  const properties = withoutSecrets({ ...withheld, ...Object.fromEntries(limits) });
  const files = { 0: { name: "cluster.config", properties }, ...(rollout["files"] as Fields) };
  const rest = entries.filter(([name]) => !authorizerSettings(withheld).includes(name));
  return {
    ...file,
    cluster: { ...cluster, config: Object.fromEntries(rest) },
    rollout: { ...rollout, files },
  };
}

function split(
  config: unknown,
  explicit: unknown,
  owner: Owner,
  notes: SettingNote[],
): [rest: unknown, properties: unknown] {
  const entries = Object.entries(isFields(config) ? config : {});
  const own = entries.flatMap(([name, value]) => {
    const key = propertyOf(name, owner);
    return key === null
      ? []
      : [[key, Array.isArray(value) ? value.join() : (value ?? "")] as const];
  });
  if (own.length === 0) return [config, explicit];
  notes.push(...withheldNotes(own));
  const passed = own.filter(([key, value]) => whyWithheld(key, value) === null);
  const rest = entries.filter(([name]) => propertyOf(name, owner) === null);
  return [Object.fromEntries(rest), { ...Object.fromEntries(passed), ...(explicit as Fields) }];
}

function inCluster(cluster: Fields, notes: SettingNote[]): Fields {
  const [config, properties] = split(cluster["config"], cluster["properties"], "broker", notes);
  const moved: { [field: string]: unknown } = { ...cluster };
  if (config !== cluster["config"]) Object.assign(moved, { config, properties });
  for (const [id, own] of Object.entries(
    isFields(cluster["brokerConfig"]) ? cluster["brokerConfig"] : {},
  )) {
    const explicit = moved["brokerProperties"] as Fields | undefined;
    const [rest, ofBroker] = split(own, explicit?.[id], "broker", notes);
    if (rest === own) continue;
    moved["brokerConfig"] = { ...(moved["brokerConfig"] as Fields), [id]: rest };
    moved["brokerProperties"] = { ...explicit, [id]: ofBroker };
  }
  return moved;
}

/** Redirects `--set` of such a setting. Throws ScenarioError if real Kafka cannot take it. */
export function asProperty(override: Override): Override {
  const [, section, broker, topic, name = ""] =
    /^(cluster\.(?:config|brokerConfig\.(\d+))\.|(topics\[[^\]]+\])\.config\.)?(.*)$/.exec(
      override.key,
    ) ?? [];
  const isOfTopic = section ? topic !== undefined : propertyOf(name, "broker") === null;
  const key = propertyOf(name, isOfTopic ? "topic" : "broker");
  if (key === null || (!section && OWNERS.some((owner) => isSimulated(name, owner))))
    return override;
  const reason = whyWithheld(key, override.value);
  if (reason !== null)
    throw new ScenarioError("--set", null, name, `not passed to real Kafka: ${reason}`);
  if (isOfTopic) return { ...override, key: `${topic ?? "topics[*]"}.properties.${key}` };
  return {
    ...override,
    key: `cluster.${broker ? `brokerProperties.${broker}` : "properties"}.${key}`,
  };
}

/** Rejects what must not be written into these fields directly. */
export function checkProperties(
  scenario: ParsedScenario,
  fail: (path: readonly PropertyKey[], message: string) => void,
): void {
  const { cluster } = scenario;
  const check = (path: readonly PropertyKey[], properties: Fields = {}): void => {
    for (const [key, value] of Object.entries(properties)) {
      const reason = whyWithheld(key, value);
      if (isSimulated(key, path[0] === "topics" ? "topic" : "broker"))
        fail([...path, key], "the checks depend on this setting: move it to config");
      else if (reason !== null) fail([...path, key], `not passed to real Kafka: ${reason}`);
    }
  };
  if (cluster.features !== undefined && controllerCount(scenario) === 0)
    fail(["cluster", "features"], "feature levels need KRaft controllers");
  if (cluster.features?.["kraft.version"] !== undefined)
    fail(["cluster", "features", "kraft.version"], "set this level in cluster.config");
  check(["cluster", "properties"], cluster.properties);
  for (const [id, own] of Object.entries(cluster.brokerProperties ?? {}))
    check(["cluster", "brokerProperties", id], own);
  for (const [i, { properties }] of scenario.topics.entries())
    check(["topics", i, "properties"], properties);
}

/** The names of the settings that only real brokers apply. */
export function propertyNames({
  properties = {},
  brokerProperties = {},
}: ParsedScenario["cluster"]): string[] {
  return [...new Set([properties, ...Object.values(brokerProperties)].flatMap(Object.keys))];
}
