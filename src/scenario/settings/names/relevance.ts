/**
 * Separates the settings that are not simulated into those that cannot change a result and those
 * that could. A Kafka setting counts as relevant unless it is listed here.
 */
import { isOfFramework } from "../clients/frameworks.ts";
import type { SettingNote } from "../read-settings.ts";
import { isSimulated, meaningOf, settingOf } from "./spelling.ts";

/** Parts of names that concern addresses, security, encoding, monitoring or performance tuning. */
const IRRELEVANT_PARTS = `
  listeners listener.name listener.names advertised host port bootstrap brokers broker.list dns
  address broker.id node.id client.id group.id consumer.id zookeeper.connect connector topic$
  ssl sasl security jaas auth authorizer acl super.users principal delegation password https
  serializer deserializer serde schema schemas json specific compression compressed crcs
  metric metrics jmx telemetry statistics stats debug log.level cb health devservices confluent.support
  threads buffer socket index purgatory preallocate config.providers api.version share
  application.id observation destination content.type group$ binder$ default.binder subject.name
  confluent.license confluent.metadata metadata.log.dir state.dir enable.metrics.push definition
  function.bindings use.native
`;
const IRRELEVANT = new RegExp(
  `(^|\\.)(${IRRELEVANT_PARTS.trim().replaceAll(".", "\\.").replace(/\s+/g, "|")})(\\.|$)`,
);

const PLACES = ["broker", "topic", "producer", "consumer"] as const;

/** True if an application's own name ends with a setting that could change a result, as `APP_KAFKA_ACKS` does. */
export function isRelevantName(name: string): boolean {
  const parts = settingOf(name.replace(/([a-z])([A-Z])/g, "$1.$2")).split(".");
  const endings = parts.map((_, i) => parts.slice(i).join("."));
  return endings.some(
    (ending) =>
      /^(replication\.factor|min\.insync\.replicas)$/.test(ending) ||
      (!IRRELEVANT.test(ending) &&
        (isSimulated(ending, "producer") || isSimulated(ending, "consumer"))),
  );
}

function isRelevant({ name, key, why, warning }: SettingNote): boolean {
  if (key !== null || why !== undefined || warning !== undefined) return false;
  // Only the production profile is read.
  if (/^%(?!prod\.)/.test(name)) return false;
  const meanings = PLACES.flatMap((place) => meaningOf(name, place) ?? []);
  const isKnown = isOfFramework(name) || meanings.length > 0;
  if (!isKnown && /kafka.*\./i.test(name)) return isRelevantName(name);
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
