/**
 * Separates the settings that are not simulated into those that cannot change a result and those
 * that could. A Kafka setting counts as relevant unless it is listed here.
 */
import { isOfFramework } from "./frameworks.ts";
import type { SettingNote } from "./read-settings.ts";
import { meaningOf, settingOf } from "./spelling.ts";

/** Parts of names that concern addresses, security, encoding, monitoring or performance tuning. */
const IRRELEVANT_PARTS = `
  listeners listener.name listener.names advertised host port bootstrap brokers broker.list dns
  address broker.id node.id client.id group.id consumer.id zookeeper.connect connector topic$
  ssl sasl security jaas auth authorizer acl super.users principal delegation password https
  serializer deserializer serde schema schemas json specific compression compressed crcs
  metric metrics jmx telemetry statistics stats debug log.level cb health devservices confluent.support
  threads buffer socket index purgatory preallocate config.providers api.version share
`;
const IRRELEVANT = new RegExp(
  `(^|\\.)(${IRRELEVANT_PARTS.trim().replaceAll(".", "\\.").replace(/\s+/g, "|")})(\\.|$)`,
);

const PLACES = ["broker", "topic", "producer", "consumer"] as const;

function isRelevant({ name, key, why, warning }: SettingNote): boolean {
  if (key !== null || why !== undefined || warning !== undefined) return false;
  // Only the production profile is read.
  if (/^%(?!prod\.)/.test(name)) return false;
  const meanings = PLACES.flatMap((place) => meaningOf(name, place) ?? []);
  const isKnown = isOfFramework(name) || meanings.length > 0;
  // A name that is simulated elsewhere was given to a component that Kafka does not apply it to.
  if (!isKnown || meanings.some((one) => "alias" in one)) return false;
  return !IRRELEVANT.test(settingOf(name.replace(/([a-z])([A-Z])/g, "$1.$2")));
}

/** True if the note limits what a result shows. */
export function isWarning(note: SettingNote): boolean {
  return note.warning !== undefined || isRelevant(note);
}

/** Describes the ways in which a trial differs from the system that the settings describe. */
export function settingWarnings(notes: readonly SettingNote[]): string[] {
  const warnings = new Set(notes.flatMap(({ warning }) => warning ?? []));
  const names = new Set(notes.filter(isRelevant).map(({ name }) => name));
  if (names.size > 0) warnings.add(`not simulated, but could matter: ${[...names].join(", ")}`);
  return [...warnings];
}
