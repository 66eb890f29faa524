/**
 * Recognizes a setting in any spelling: `KAFKA_MIN_INSYNC_REPLICAS`, `min-insync-replicas`,
 * `minInsyncReplicas`, `MIN.INSYNC.REPLICAS`, or another client's name for it.
 */
import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../../../model/clients/config.ts";
import { BROKER_DEFAULTS, REPLICA_SELECTOR, topicDefaults } from "../../../model/kafka/config.ts";
import { ZOOKEEPER_DEFAULTS } from "../../../model/zookeeper/config.ts";
import { ALIASES, type Alias, type SettingOwner } from "./aliases.ts";
import { FAMILIES, WITHOUT_EFFECT } from "./kafka-keys.ts";

/** The settings that are simulated. */
export const FOLLOWED: { readonly [place in SettingOwner]: readonly string[] } = {
  broker: Object.keys(BROKER_DEFAULTS),
  topic: Object.keys(topicDefaults(BROKER_DEFAULTS)),
  producer: Object.keys(PRODUCER_DEFAULTS),
  consumer: Object.keys(CONSUMER_DEFAULTS),
  zookeeper: Object.keys(ZOOKEEPER_DEFAULTS),
};

const UNFOLLOWED: { readonly [place in SettingOwner]: readonly string[] } = {
  ...WITHOUT_EFFECT,
  producer: WITHOUT_EFFECT.client,
  consumer: WITHOUT_EFFECT.client,
  zookeeper: [],
};

/** What a name refers to for a given owner, or null if Kafka does not know it. */
export type Meaning = { readonly alias: Alias } | { readonly withoutEffect: string } | null;

/** Reduces a name to lowercase letters and digits. */
export function squashed(name: string): string {
  return name.toLowerCase().replace(/[^a-z0-9]/g, "");
}

const TABLES = new Map<SettingOwner, Map<string, Meaning>>();

function tableOf(place: SettingOwner): Map<string, Meaning> {
  let table = TABLES.get(place);
  if (table === undefined) {
    table = new Map();
    for (const key of UNFOLLOWED[place]) table.set(squashed(key), { withoutEffect: key });
    for (const [name, alias] of Object.entries(ALIASES[place]))
      table.set(squashed(name), { alias });
    for (const key of FOLLOWED[place]) {
      const known = table.get(squashed(key));
      // Keep an alias under the setting's own name, because it lists alternative values.
      if (known === null || known === undefined || !("alias" in known) || known.alias.key !== key) {
        table.set(squashed(key), { alias: { key } });
      }
    }
    TABLES.set(place, table);
  }
  return table;
}

/** The variable prefixes used by the Apache, Confluent and Bitnami images. */
const ENVIRONMENT = /^KAFKA_(CFG_)?/;

export function isVariable(name: string): boolean {
  return /^[A-Z][A-Z0-9_]*$/.test(name);
}

/** Converts `KAFKA_NUM_PARTITIONS` or `num-partitions` to `num.partitions`. */
export function settingOf(name: string): string {
  return name.trim().replace(ENVIRONMENT, "").toLowerCase().replace(/[_-]/g, ".");
}

/** Returns the variable for a setting, with the same prefix as `like`. */
export function variableOf(setting: string, like: string): string {
  return `${ENVIRONMENT.exec(like)?.[0] ?? "KAFKA_"}${setting.toUpperCase().replace(/\./g, "_")}`;
}

export function meaningOf(name: string, place: SettingOwner): Meaning {
  const known = tableOf(place).get(squashed(name.trim().replace(ENVIRONMENT, "")));
  if (known !== undefined) return known;
  const dotted = settingOf(name);
  return FAMILIES.some((family) => dotted.startsWith(family)) ? { withoutEffect: dotted } : null;
}

/** Returns Kafka's name for a setting that the model has, and null for any other. */
export function modelKeyOf(name: string, place: SettingOwner): string | null {
  const meaning = meaningOf(name, place);
  return meaning !== null && "alias" in meaning ? meaning.alias.key : null;
}

/** The replica selector does not count, because the model has only one of the classes that it can name. */
export function isSimulated(name: string, place: SettingOwner): boolean {
  const key = modelKeyOf(name, place);
  return key !== null && key !== REPLICA_SELECTOR;
}

/** Returns Kafka's name for a simulated setting, if Kafka itself would not recognize the given one. */
export function properName(name: string, place: SettingOwner): string | null {
  const meaning = meaningOf(name, place);
  if (meaning === null || !("alias" in meaning)) return null;
  const given = isVariable(name) ? settingOf(name) : name;
  const isOtherUnit = /^log\.(dir|retention\.(hours|minutes)|roll\.hours)$/.test(given);
  return given === meaning.alias.key || isOtherUnit ? null : meaning.alias.key;
}

/** Returns all of an owner's setting names, for spelling suggestions. */
export function namesAt(place: SettingOwner): readonly string[] {
  return [...FOLLOWED[place], ...Object.keys(ALIASES[place]), ...UNFOLLOWED[place]];
}
