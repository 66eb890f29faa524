/**
 * Files in which people keep Kafka's settings, as changes of a scenario: `server.properties`, a
 * client's properties, Spring's, `.env`, YAML of many kinds (`yaml-settings.ts`) and Terraform's topics.
 */
import { TOPIC_KEYS } from "../../model/kafka/config.ts";
import { misspelt, nearest } from "../../util/nearest.ts";
import { NEWEST_KAFKA } from "../kafka-release.ts";
import type { Override } from "../overrides.ts";
import { type Problem, ScenarioError } from "../scenario-error.ts";
import { kraftSettings } from "./control-plane.ts";
import { frameworkOptions } from "./frameworks.ts";
import { ownedBy, type Placed, type SettingsPlace } from "./owners.ts";
import { readProperties } from "./properties.ts";
import { readSettings, type SettingNote } from "./read-settings.ts";
import { isVariable, meaningOf, namesAt, settingOf, variableOf } from "./spelling.ts";
import { fromTerraform } from "./terraform.ts";
import { interpolate, type Variables } from "./variables.ts";
import { fromYaml, type YamlSettings } from "./yaml-settings.ts";

export type { SettingsPlace } from "./owners.ts";

export interface SettingsFile {
  readonly overrides: readonly Override[];
  /** What has no effect here, and what is read under another name. */
  readonly notes: readonly SettingNote[];
  readonly brokerIds: readonly number[];
}

const PATHS: { readonly [place in SettingsPlace]: string } = {
  broker: "cluster.config",
  topic: "topics[*].config",
  producer: "producers[*].config",
  consumer: "consumers[*].config",
};

/**
 * `place` is whose settings a file of properties has; null: told by its names. `variables` are those of the
 * environment, for `${MIN_ISR:-2}`. Throws ScenarioError.
 */
export function readSettingsFile(
  text: string,
  file: string,
  place: SettingsPlace | null = null,
  variables: Variables = {},
): SettingsFile {
  const { entries: written, shape, values } = entriesOf(text, file, place);
  const options = frameworkOptions(Object.keys(values));
  if (written.length + shape.length + options.length === 0) {
    throw new ScenarioError(file, null, "", "expected settings of Kafka, found none");
  }
  // What the environment says counts more than what the file says of the same name.
  const plain = Object.entries(values).filter(([, value]) => !value?.includes("$"));
  const known = { ...Object.fromEntries(plain), ...variables };
  const entries = written.map((entry) => withVariables(entry, known, file));
  const unknown = entries.filter(({ name, place: owner }) => meaningOf(name, owner) === null);
  // Kafka starts with names that it does not know. A misspelt one is refused all the same: it was meant.
  const isForeign = (entry: Placed) =>
    nearestOf(entry) === null &&
    (isVariable(entry.name) || entry.rank !== undefined || unknown.length < entries.length);
  const wrong = unknown.filter((entry) => !isForeign(entry));
  if (wrong.length > 0) throw ScenarioError.of(file, wrong.map(problemOf));
  const notes: SettingNote[] = unknown.map(({ name }) => {
    return isVariable(name) ? { name, key: null } : { name, key: null, why: "unknown to Kafka" };
  });
  notes.push(...options.map((name) => ({ name, key: null })));
  const meant = entries.filter((entry) => !unknown.includes(entry));
  const overrides: Override[] = [];
  const counted = new Set<string>();
  for (const [path, all] of byPath(meant)) {
    const own = winners(all, notes);
    const given = Object.fromEntries(own.map(({ name, value }) => [name, value]));
    const owner = (own[0] as Placed).place;
    const read = readSettings(given, owner);
    notes.push(...read.notes);
    if (owner === "broker") overrides.push(...controlPlane(given, file));
    for (const [key, value] of Object.entries(read.config)) {
      const name = read.names.get(key) ?? key;
      counted.add(name);
      const line = own.findLast((entry) => entry.name === name)?.line;
      overrides.push({ key: `${path}.${key}`, value: String(value), from: file, line, name });
    }
  }
  const brokerIds = meant
    .filter(
      ({ name, place: owner }) => owner === "broker" && /^(broker|node)\.id$/.test(settingOf(name)),
    )
    .flatMap(({ value }) => (/^\d+$/.test(value) ? [Number(value)] : []));
  // A name may mean nothing to producers and much to consumers.
  const told = notes.filter(({ name, key }) => key !== null || !counted.has(name));
  return { overrides: [...overrides, ...shape], notes: told, brokerIds };
}

function entriesOf(text: string, file: string, place: SettingsPlace | null): YamlSettings {
  if (/\.(ya?ml|json)$/i.test(file)) return fromYaml(text, file, place);
  if (/\.tf$/i.test(file)) return fromTerraform(text, file);
  return fromProperties(text, place);
}

function fromProperties(text: string, place: SettingsPlace | null): YamlSettings {
  const entries = readProperties(text);
  const values = Object.fromEntries(entries.map(({ name, value }) => [name, value]));
  return { entries: ownedBy(entries, place), shape: [], values };
}

/** Where the entries go in a scenario: brokers first, single topics after what is for each. */
function byPath(entries: readonly Placed[]): Map<string, Placed[]> {
  const groups = new Map<string, Placed[]>();
  for (const place of Object.keys(PATHS) as SettingsPlace[]) {
    const own = entries.filter((one) => one.place === place);
    const ofAll = own.filter(({ topic }) => topic === undefined);
    if (ofAll.length > 0) groups.set(PATHS[place], ofAll);
    for (const entry of own) {
      if (entry.topic === undefined) continue;
      const path = `topics[${entry.topic}].config`;
      groups.set(path, [...(groups.get(path) ?? []), entry]);
    }
  }
  return groups;
}

/**
 * Brokers, profiles and channels of one file may differ in a setting, of which a scenario has one value.
 * The most specific wins, then the last; other values are told in `notes`.
 */
function winners(entries: readonly Placed[], notes: SettingNote[]): Placed[] {
  const ordered = entries.toSorted((a, b) => (a.rank ?? 0) - (b.rank ?? 0) || a.line - b.line);
  const last = new Map(ordered.map((entry) => [followedAs(entry), entry]));
  return entries.filter((entry) => {
    const setting = followedAs(entry);
    const winner = last.get(setting) as Placed;
    if (setting === null || winner === entry) return true;
    if (winner.value !== entry.value) {
      const why = `overridden by line ${winner.line}`;
      notes.push({ name: `${entry.name}=${entry.value}`, key: null, why });
    }
    return false;
  });
}

/** The same for all names of one setting in one unit; null: the simulation does not follow it. */
function followedAs({ name, place }: Placed): string | null {
  const meaning = meaningOf(name, place);
  if (meaning === null || !("alias" in meaning)) return null;
  return `${meaning.alias.key} ${meaning.alias.times ?? 1}`;
}

function withVariables(entry: Placed, variables: Variables, file: string): Placed {
  const syntax = entry.rank === undefined ? "compose" : "spring";
  const { text: value, unset } = interpolate(entry.value, variables, syntax);
  const [missing] = unset;
  const meaning = meaningOf(entry.name, entry.place);
  if (missing !== undefined && meaning !== null && "alias" in meaning) {
    const example = `\${${missing}${syntax === "spring" ? ":" : ":-"}2}`;
    const message = `the variable ${missing} is not set. Set it, or give it a default, as in ${example}`;
    throw new ScenarioError(file, entry.line, entry.name, message);
  }
  return { ...entry, value };
}

/** A cluster in KRaft mode is run as one. */
function controlPlane(settings: { readonly [name: string]: string }, from: string): Override[] {
  const kraft = kraftSettings(settings);
  if (kraft === null) return [];
  const { controllers, combined } = kraft;
  // Settings of Kafka 4 unless they tell an older release.
  const release = /^[23]\./.test(settings["inter.broker.protocol.version"] ?? "") ? "3.9" : null;
  return [
    { key: "kafka", value: release ?? NEWEST_KAFKA.name, from },
    { key: "mode", value: "kraft", from },
    ...(controllers === null
      ? []
      : [{ key: "cluster.controllers", value: `${controllers}`, from }]),
    ...(combined ? [{ key: "cluster.combined", value: "true", from }] : []),
  ];
}

function problemOf(entry: Placed): Problem {
  const { name, line, place } = entry;
  const near = nearestOf(entry);
  const message =
    near === null ? `no setting of a ${place}` : `unknown setting. Did you mean "${near}"?`;
  return { line, field: name, message };
}

/** The name that was meant, in the spelling of the one that stands there. */
function nearestOf({ name, place }: Placed): string | null {
  const other = counterpartOf(settingOf(name), place);
  if (!isVariable(name)) return other ?? nearest(name, namesAt(place));
  const near = other ?? misspelt(settingOf(name), namesAt(place));
  return near === null ? null : variableOf(near);
}

/** Brokers and topics have names of their own for one setting: `log.roll.ms` is `segment.ms` of a topic. */
function counterpartOf(setting: string, place: SettingsPlace): string | null {
  for (const [ofTopic, ofBroker] of Object.entries(TOPIC_KEYS)) {
    if (place === "broker" && [ofTopic, `log.${ofTopic}`].includes(setting)) return ofBroker;
    if (place === "topic" && [ofBroker, `log.${ofTopic}`].includes(setting)) return ofTopic;
  }
  return null;
}
