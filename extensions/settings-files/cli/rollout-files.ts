/** Reads `--config` for a rollout, which also needs each server's file as it is written. */

import type { RolloutRequest } from "../../../src/campaign/given-settings.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import {
  authorizerSettings,
  PROTOCOL_VERSION,
  type Properties,
  REFERENCE,
  roleOf,
  withoutSecrets,
} from "../../../src/scenario/rollout/files.ts";
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import {
  isSimulated,
  isVariable,
  meaningOf,
  properName,
} from "../../../src/scenario/settings/names/spelling.ts";
import { isAssigned, whyWithheld } from "../../../src/scenario/settings/names/withheld.ts";
import { remark } from "../../../src/scenario/settings/read-settings.ts";
import { formatMisspelling, simulatedName } from "../exact-reading.ts";
import { encodingOf } from "../java-readings.ts";
import { ownedBy } from "../names/owners.ts";
import type { SettingsFile } from "../settings-file.ts";
import { type Disk, readSource, type Source } from "../sources.ts";
import { type Entry, readJavaProperties } from "../text/properties.ts";

const BROKER_PATH = /^cluster\.(config|properties)\./;

/** `number` is the file's position on the command line. Throws ScenarioError. */
export function readRolloutFile(
  source: Source,
  number: number,
  disk: Disk,
  request: RolloutRequest,
): SettingsFile {
  const [{ file }] = source.files;
  const entries = serverEntries(source);
  if (entries !== null) rejectMisspellings(entries, file, disk);
  const strays = entries?.filter(isStray).map(({ line }) => line) ?? [];
  const whole =
    entries &&
    Object.fromEntries(
      entries.filter((entry) => !isStray(entry)).map(({ name, value }) => [name, value]),
    );
  const read = readSource(
    entries === null ? source : asKafkaReads(source, entries),
    disk,
    whole !== null,
  );
  const settings = whole ?? extractedSettings(read);
  if (Object.keys(settings).length === 0) return read;
  const from = source.owner === undefined ? file : `${source.owner}=${file}`;
  const path = `rollout.files.${number}`;
  const stored = Object.entries(withoutSecrets(withSets(settings, request.sets)));
  const isController = roleOf(settings) === "controller";
  const partly = `the listeners, IDs and roles in ${file} were not validated. Pass a node's server.properties to include them`;
  return {
    ...read,
    overrides: [
      ...(isController ? quorumSize(read, request) : read.overrides),
      ...quorumKind(settings, from),
      { key: `${path}.name`, value: file, from },
      ...stored.map(([name, value]) => ({ key: `${path}.properties.${name}`, value, from })),
    ],
    // Of a controller's settings, the caller only has to name those that are withheld.
    properties: withReferences(read, settings).filter(
      ({ setting, value }) =>
        !authorizerSettings(settings).includes(setting) &&
        (!isController || whyWithheld(setting, value) !== null),
    ),
    notes:
      whole === null
        ? [...read.notes, remark("file", partly, "not-stated")]
        : [
            ...read.notes.filter(({ warning }) => warning !== undefined),
            ...strays.map((line) =>
              remark("file", `${file}:${line}: Kafka ignores this line`, "as-in-kafka"),
            ),
          ],
  };
}

/** Restores the references that our reader has expanded, so that Kafka gets no value that we made up. */
function withReferences(
  { properties }: SettingsFile,
  written: Properties,
): SettingsFile["properties"] {
  return properties.map((property) => {
    const value = written[property.setting];
    return value?.match(REFERENCE) ? { ...property, value } : property;
  });
}

/** Returns null unless Kafka itself would read this file. */
function serverEntries({ format, owner, files: [{ text }] }: Source): Entry[] | null {
  if (format !== "properties") return null;
  const entries = readJavaProperties(text).filter(({ name }) => name !== "");
  if (entries.every(({ name }) => isVariable(name))) return null;
  if (!ownedBy(entries, owner ?? null).some(({ place }) => place === "broker")) return null;
  return entries;
}

/** Throws ScenarioError if Kafka would ignore a line that was meant to set a simulated setting. */
function rejectMisspellings(entries: readonly Entry[], file: string, disk: Disk): void {
  const bytes = disk.neighborsOf(file).bytesOf?.(file);
  const hasMark = bytes && encodingOf(bytes) === "UTF-8 with a byte order mark";
  for (const { name, line } of entries) {
    const meant = simulatedName(name, "broker");
    if (meant === undefined) continue;
    if (meant !== name) throw new ScenarioError(file, line, "", formatMisspelling(name, meant));
    if (hasMark && line === 1) {
      const cause = `Kafka ignores ${name}, because it follows a byte order mark. Save the file without one`;
      throw new ScenarioError(file, line, "", cause);
    }
  }
}

/** A line that sets nothing may be the rest of a key or a password, so its text is never shown. */
function isStray({ name, value }: Entry): boolean {
  if (meaningOf(name, "broker") !== null || isAssigned(name)) return false;
  return /^=*$/.test(value) || !/^[\w-]+(\.[\w-]+)+$/.test(name);
}

/** Blanks the lines that Kafka ignores, because our own reader would correct their spelling. */
function asKafkaReads(source: Source, entries: readonly Entry[]): Source {
  const [written] = source.files;
  const isRead = (entry: Entry): boolean => {
    const meaning = meaningOf(entry.name, "broker");
    // These prefixes configure the trial's clients.
    if (meaning === null) return /^(producer|consumer)\./.test(entry.name);
    if (isVariable(entry.name)) return false;
    return "alias" in meaning
      ? properName(entry.name, "broker") === null
      : meaning.withoutEffect === entry.name;
  };
  if (!entries.some(isRead)) return source;
  const lines = written.text.split(/\r\n?|\n/);
  for (const [i, entry] of entries.entries())
    if (!isRead(entry)) lines.fill("", entry.line - 1, (entries[i + 1]?.line ?? Infinity) - 1);
  return { ...source, files: [{ ...written, text: lines.join("\n") }] };
}

/** In other formats, an image or an operator completes the addresses, and they differ between nodes. */
function extractedSettings({ overrides, properties }: SettingsFile): Properties {
  const entries = [...overrides, ...properties]
    .filter(({ key, isDefault }) => BROKER_PATH.test(key) && isDefault !== true)
    .map(({ key, value }) => [key.replace(BROKER_PATH, ""), value] as const);
  // The simulated settings have the model's values by now, and the running brokers validate them.
  return Object.fromEntries(
    entries.filter(([name]) => !isAssigned(name) && !isSimulated(name, "broker")),
  );
}

function withSets(settings: Properties, sets: readonly Override[]): Properties {
  const changes = sets.map(({ key, value }) => [key.replace(BROKER_PATH, ""), value] as const);
  // The steps edit the protocol, so they have to know it even if the file leaves it out.
  const applies = (name: string): boolean =>
    name in settings || (name === PROTOCOL_VERSION && roleOf(settings) === "broker");
  return { ...settings, ...Object.fromEntries(changes.filter(([name]) => applies(name))) };
}

function quorumSize({ overrides }: SettingsFile, { isMigration }: RolloutRequest): Override[] {
  return overrides
    .filter(({ key }) => key === "cluster.controllers")
    .map((size) => (isMigration ? { ...size, key: "rollout.controllers" } : size));
}

/** Like Kafka's storage tool, takes a list of voters to mean a static quorum. */
function quorumKind(settings: Properties, from: string): Override[] {
  const key = "cluster.config.kraft.version";
  if ("kraft.version" in settings) return [];
  if (settings["controller.quorum.voters"]) return [{ key, value: "0", from }];
  return settings["controller.quorum.bootstrap.servers"] ? [{ key, value: "1", from }] : [];
}
