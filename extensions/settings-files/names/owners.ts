/**
 * Decides whether a file's entries configure a broker, topic, producer or consumer, from their
 * section or their names.
 */

import {
  CLIENTS,
  clientSetting,
  isOfFramework,
  sectionsOf,
} from "../../../src/scenario/settings/clients/frameworks.ts";
import type { SettingOwner } from "../../../src/scenario/settings/names/aliases.ts";
import { isSimulated, meaningOf } from "../../../src/scenario/settings/names/spelling.ts";
import type { Entry } from "../text/properties.ts";

export type SettingsPlace = Exclude<SettingOwner, "zookeeper">;

export interface Placed extends Entry {
  readonly place: SettingsPlace;
  /** The topic that the setting applies to. If absent, it applies to all. */
  readonly topic?: string | undefined;
  /** Set only for framework files. See `ClientSetting`. */
  readonly rank?: number;
  /** True if Kafka gets the name as it is written, so that any other spelling has no effect. */
  readonly isVerbatim?: boolean;
}

/** `place` is the owner that the user specified, or null to infer it from the names. */
export function ownedBy(entries: readonly Entry[], place: SettingsPlace | null): Placed[] {
  // In a file like `application.properties`, ignore the application's non-Kafka settings.
  if (place === null && isOfApplication(entries)) return ofApplication(entries);
  const bare = place === null ? entries.map(withoutPrefix) : entries;
  if (bare.some((entry, i) => entry !== entries[i])) return ownedBy(bare, place);
  // Connect, Streams and other servers prefix the settings of their clients.
  const prefixed = entries.flatMap((entry): Placed[] => {
    const [, client, name = ""] = /^(producer|consumer)\.(.+)$/.exec(entry.name) ?? [];
    const own = CLIENTS.find((one) => one === client && meaningOf(entry.name, one) === null);
    const isOwn = place === null && own !== undefined && meaningOf(entry.name, "broker") === null;
    return isOwn ? [{ ...entry, name, place: own }] : [];
  });
  const others = entries.filter(({ line }) => !prefixed.some((one) => one.line === line));
  if (prefixed.length > 0) return [...ownedBy(others, place), ...prefixed];
  const owner = place ?? (isOfServer(entries) ? "broker" : likeliest(entries));
  if (place !== null || owner === "broker" || owner === "topic") {
    return entries.map((entry) => ({ ...entry, place: owner }));
  }
  return ofClients(entries, owner);
}

/** A server ignores the settings of clients and topics, so no number of them outweighs its identity. */
function isOfServer(entries: readonly Entry[]): boolean {
  const has = (names: RegExp): boolean => entries.some(({ name }) => names.test(name));
  if (has(/^(broker\.id|process\.roles)$/)) return true;
  // Old clients and proxies also connect to ZooKeeper.
  return (
    has(/^zookeeper\.connect$/) && has(/^(listeners|log\.dirs)$/) && !has(/^bootstrap\.servers$/)
  );
}

/** Programs that embed a client put a prefix on its settings, as in `kafka.acks` or `sink.kafka.producer.acks`. */
function withoutPrefix(entry: Entry): Entry {
  const [, client = "", name] =
    /(?:^|\.)(?:rd)?kafka\.(?:topic\.|(producer\.|consumer\.))?(.+)$/.exec(entry.name) ?? [];
  const isKnown = (one: string) => CLIENTS.some((place) => meaningOf(one, place) !== null);
  if (
    name === undefined ||
    !isKnown(name) ||
    isKnown(entry.name) ||
    meaningOf(entry.name, "broker")
  )
    return entry;
  return { ...entry, name: client + name };
}

export function isOfApplication(entries: readonly Entry[]): boolean {
  return entries.some(({ name }) => isOfFramework(name));
}

/** Returns the settings that a framework passes to Kafka's clients. */
export function ofApplication(entries: readonly Entry[]): Placed[] {
  const sections = sectionsOf(entries.map(({ name }) => name));
  return entries.flatMap((entry) => {
    const setting = clientSetting(entry.name, sections);
    if (setting === null) return [];
    const { clients, ...rest } = setting;
    return clients.map((place) => ({ ...entry, ...rest, place }));
  });
}

/**
 * One file may configure both clients, as with librdkafka. Each client then gets the settings it
 * recognizes.
 */
function ofClients(entries: readonly Entry[], owner: SettingsPlace): Placed[] {
  const isKnown = ({ name }: Entry, place: SettingsPlace) => meaningOf(name, place) !== null;
  const other = CLIENTS.find((one) => one !== owner) as SettingsPlace;
  const isShared = entries.some(
    ({ name }) => !isSimulated(name, owner) && isSimulated(name, other),
  );
  return entries.flatMap((entry) => {
    const affected = CLIENTS.filter((place) => isSimulated(entry.name, place));
    const known = affected.length > 0 ? affected : CLIENTS.filter((place) => isKnown(entry, place));
    return (isShared && known.length > 0 ? known : [owner]).map((place) => ({ ...entry, place }));
  });
}

/**
 * Picks the owner that recognizes the most names. Ties go to the one with more simulated settings,
 * and then to the broker.
 */
function likeliest(entries: readonly Entry[]): SettingsPlace {
  const places: readonly SettingsPlace[] = ["broker", "producer", "consumer", "topic"];
  const known = (place: SettingsPlace) => {
    const meanings = entries.map(({ name }) => meaningOf(name, place));
    const inEffect = meanings.filter((one) => one !== null && "alias" in one).length;
    return meanings.filter((one) => one !== null).length + inEffect / (entries.length + 1);
  };
  return places.reduce((best, place) => (known(place) > known(best) ? place : best));
}
