/**
 * Picks Kafka's settings out of a file that may belong to another program. Many programs have a `retries`, a
 * `batch_size` or a `client_id`, so such a name counts only in Kafka's part of a file.
 */
import { CLIENTS } from "../../src/scenario/settings/clients/frameworks.ts";
import { anyOf } from "../../src/scenario/settings/names/patterns.ts";
import { meaningOf, settingOf } from "../../src/scenario/settings/names/spelling.ts";
import { type Entry, readProperties } from "./text/properties.ts";

/** Matches the names that other programs are unlikely to have. */
export const DISTINCTIVE = anyOf(
  String.raw`bootstrap.?server broker.?list (^|[._]|required)acks$ idempoten linger.?ms auto.?offset max.?poll
  max.?in.?flight.?requests insync unclean zookeeper.connect ^broker.id process.roles advertised.listeners
  offsets.topic ^(Producer|Consumer)\.(Retry|Group|Offsets)\.`,
  "i",
);
const KAFKA = /kafka|sarama|kcat/i;
/** Kafka Connect, MirrorMaker and Confluent's servers configure their clients only under a prefix. */
const OF_TOOL = anyOf(
  String.raw`^(key|value)\.converter$ ^(offset|config|status)\.storage\. ^connector\.class ^clusters$
  ^kafkastore\. ^ksql\. ^confluent\.controlcenter\.`,
);
const PLACES = ["broker", "topic", ...CLIENTS] as const;

function isKnown({ name }: Entry): boolean {
  return PLACES.some((place) => meaningOf(name, place) !== null);
}

/** Returns the entries of a properties, INI or HOCON file, without the known names that are not Kafka's. */
export function kafkaEntries(text: string): Entry[] {
  if (/^\s*["\w][^#\n$]*\{\s*((#|\/\/).*)?$/m.test(text) && /^\s*\}/m.test(text))
    return ofBlocks(text);
  const entries = ofSections(readProperties(text));
  const isDistinctive = ({ name }: Entry): boolean => DISTINCTIVE.test(name) && !KAFKA.test(name);
  const isBroker = entries.some(({ name }) =>
    /^(broker\.id|process\.roles|zookeeper\.connect)$/.test(name),
  );
  if (!isBroker && entries.some(({ name }) => OF_TOOL.test(name)))
    return entries.filter(({ name }) => /^(producer|consumer)\./.test(name));
  const hasPrefixed = entries.some(({ name }) => KAFKA.test(name) && name.includes("."));
  const isMostlyKnown = !hasPrefixed && 2 * entries.filter(isKnown).length >= entries.length;
  if (isMostlyKnown || entries.some(isDistinctive)) return entries;
  // A dotted name of three parts or more is no coincidence.
  return entries.filter(
    (one) => KAFKA.test(one.name) || !isKnown(one) || one.name.split(".").length > 2,
  );
}

/** Keeps the sections of an INI file that are named after Kafka, or have a distinctive name in them. */
function ofSections(entries: readonly Entry[]): Entry[] {
  const sections: Entry[][] = [[]];
  for (const entry of entries) {
    if (entry.name.startsWith("[")) sections.push([]);
    sections.at(-1)?.push(entry);
  }
  if (sections.length === 1) return [...entries];
  const isAboutKafka = (own: readonly Entry[]): boolean =>
    own.some(({ name }) => DISTINCTIVE.test(name));
  const hasClient = isAboutKafka(entries);
  return sections
    .filter((own) => {
      const header = own[0]?.name ?? "";
      return (
        KAFKA.test(header) ||
        isAboutKafka(own) ||
        (hasClient && /^\[(produc|consum)er/i.test(header))
      );
    })
    .flatMap((own) => own.filter(({ name }) => !name.startsWith("[")));
}

/** Reads HOCON. Akka and Pekko pass only their `kafka-clients` blocks to the Java client. */
function ofBlocks(text: string): Entry[] {
  const all = leavesOfBlocks(text);
  return all.flatMap((entry) => {
    const [, owner = "", own] = /^(.*)\.kafka-clients\.(.+)$/.exec(entry.name) ?? [];
    const [, path = "", rest] =
      /^(?!akka\.|pekko\.)(.*?kafka\.(?:(?:produc|consum)er\.)?)(?:properties\.)?(.+)$/.exec(
        entry.name,
      ) ?? [];
    const name = own ?? rest;
    if (name === undefined || !isKnown({ ...entry, name })) return [];
    const client = /(produc|consum)er/i.exec(owner || path)?.[0].toLowerCase();
    // The JVM's programs have Java's client, however they spell its settings.
    return { ...entry, name: `${client ? `${client}.` : ""}${settingOf(name)}` };
  });
}

/** Returns each value with its full path. Values that refer to variables are left out. */
function leavesOfBlocks(text: string): Entry[] {
  const path: string[] = [];
  const entries: Entry[] = [];
  const token =
    /(?:#|\/\/).*|\}|((?:"[^"]*"|[\w.-])+)\s*(?:[=:]?\s*(\{)|[=:](?!>)\s*((?:"[^"]*"|\$\{[^}]*\}|[^,}#"])*))|\{/g;
  text.split("\n").forEach((row, i) => {
    for (const [whole, quoted = "", opens, value] of row.matchAll(token)) {
      const key = quoted.replaceAll('"', "");
      if (whole === "}") path.pop();
      else if (whole === "{" || opens !== undefined) path.push(key);
      else if (value !== undefined && !value.includes("${")) {
        const name = [...path, key].filter(Boolean).join(".");
        entries.push({
          name,
          value: value
            .replaceAll('"', "")
            .replace(/\s\/\/.*/, "")
            .trim(),
          line: i + 1,
        });
      }
    }
  });
  return entries;
}

/** Keeps the values of a YAML file that are in a section about Kafka. Their names are full paths. */
export function inKafkaSections<Item extends Entry>(
  leaves: readonly Item[],
  fileName: string,
): Item[] {
  if (KAFKA.test(fileName)) return [...leaves];
  const sections = leaves.flatMap(({ name }) => {
    const parts = name.split(".");
    const own = parts.findIndex((_, i) =>
      isKnown({ name: parts.slice(i).join("."), value: "", line: 0 }),
    );
    if (own < 0 || !DISTINCTIVE.test(name)) return [];
    return parts
      .slice(0, own)
      .join(".")
      .replace(/(^|\.)(produc|consum)er$/i, "")
      .replace(/.$/, "$&.");
  });
  return leaves.filter(
    ({ name }) => KAFKA.test(name) || sections.some((one) => name.startsWith(one)),
  );
}

/** True if the variables tell an application where Kafka is, and so do not configure a broker. */
export function areOfClient(variables: readonly Entry[]): boolean {
  const has = (pattern: RegExp): boolean => variables.some(({ name }) => pattern.test(name));
  return (
    has(
      /^KAFKA_+(\w*BOOTSTRAP_?SERVERS?|BROKERS?(_LIST|_URLS?)?|SERVERS|HOSTS?|URL|ADDRESS|GROUP_ID|TOPIC)$/,
    ) &&
    !has(
      /^KAFKA_\w*(LISTENERS|PROCESS_ROLES|ZOOKEEPER_CONNECT|(BROKER|NODE)_ID|OFFSETS_TOPIC\w+|QUORUM\w+)$/,
    )
  );
}
