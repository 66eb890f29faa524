/** Finds the lines that Kafka would ignore or reject, although a scenario could write them that way. */

import { ALIASES } from "../../src/scenario/settings/names/aliases.ts";
import {
  FOLLOWED,
  isVariable,
  meaningOf,
  settingOf,
  squashed,
  variableOf,
} from "../../src/scenario/settings/names/spelling.ts";
import { expectedInstead } from "../../src/scenario/settings/names/unsimulated-values.ts";
import { readSettings } from "../../src/scenario/settings/read-settings.ts";
import { formatRejection } from "../../src/scenario/settings/rejected-values.ts";
import { libraryOf } from "./clients/client-libraries.ts";
import type { FileContents } from "./contents.ts";
import { JAVA_FILE } from "./java-readings.ts";
import type { Placed, SettingsPlace } from "./names/owners.ts";
import { unknownSetting } from "./unknown.ts";

/** True if Kafka itself gets the line. A framework, an image or another library may translate others. */
function isReadByKafka(
  { name, line, place, rank, isVerbatim }: Placed,
  contents: FileContents,
): boolean {
  if (isVerbatim || rank !== undefined) return isVerbatim === true;
  const { file } = contents.locate(line);
  if (place === "broker" && contents.hasProperties && !isVariable(name)) return true;
  return JAVA_FILE.test(file) && (place === "broker" || !isOfOtherLibrary(contents));
}

/** A library with its own spelling, such as kafka-python, is named, or has its own key for the brokers. */
function isOfOtherLibrary({ file, context, values }: FileContents): boolean {
  const named = context.library ?? libraryOf([], file) ?? "librdkafka";
  return named !== "librdkafka" || "bootstrap_servers" in values || "brokers" in values;
}

/** Returns the simulated setting that equals `name` apart from case and separators, if there is one. */
export function simulatedName(name: string, place: Placed["place"]): string | undefined {
  const units =
    place === "broker" ? Object.keys(ALIASES.broker).filter((one) => one.startsWith("log.")) : [];
  return [...FOLLOWED[place], ...units].find((one) => squashed(one) === squashed(settingOf(name)));
}

/** Returns why Kafka ignores a name that differs from a simulated one only in case or separators, or null. */
export function ignoredSpelling(entry: Placed, contents: FileContents): string | null {
  const { name, place, isVerbatim } = entry;
  const meaning = meaningOf(name, place);
  if (meaning === null || !("alias" in meaning) || !isReadByKafka(entry, contents)) return null;
  // A container's image turns a variable into a name.
  const given = isVerbatim && isVariable(name) ? settingOf(name) : name;
  const isOfServer = place === "broker" || place === "topic";
  const proper = simulatedName(name, place) ?? (isOfServer ? meaning.alias.key : given);
  // Other client libraries have names of their own, such as `maxInFlightRequests`.
  if (given === proper || (!isOfServer && !isVerbatim && name in ALIASES[place])) return null;
  const meant = given === name ? proper : variableOf(proper, name);
  return formatMisspelling(name, meant, !contents.rejectsMistakes);
}

export function formatMisspelling(name: string, meant: string, isDeployed = false): string {
  const trial = isDeployed
    ? "and so does this trial"
    : "because a name's case and separators must match";
  return `Kafka ignores ${name}, ${trial}. Did you mean ${meant}?`;
}

/** Rejects an invalid value of a setting that is not simulated, unless one of `later` replaces it. Throws ScenarioError. */
export function rejectsUnsimulated(
  entry: Placed,
  later: readonly Placed[],
  contents: FileContents,
): boolean {
  const { name, place, line, topic, isVerbatim } = entry;
  const value = entry.value.trim();
  // A template or a configuration provider may still supply the value.
  if (!isReadByKafka(entry, contents) || /^$|[$%{<@]/.test(value)) return false;
  const setting = isVerbatim && isVariable(name) ? settingOf(name) : name;
  const expected = expectedInstead(setting, value, place);
  if (expected === null) return false;
  // A file's owner is inferred from its names, which may fit another owner that takes this value.
  const mayBeOf = (owner: SettingsPlace): boolean =>
    Object.keys(contents.values).every((one) => meaningOf(one, owner) !== null) &&
    expectedInstead(setting, value, owner) === null;
  if (setting === "compression.type" && (mayBeOf("producer") || mayBeOf("broker"))) return false;
  if (later.some((one) => one.name === name && one.place === place && one.topic === topic))
    return false;
  contents.reject(line, formatRejection(name, value, expected), name);
  return true;
}

/** Rejects a number in a form that Kafka cannot parse, such as `1GB` or `1_000`. Throws ScenarioError. */
export function rejectsNumber(entry: Placed, contents: FileContents): boolean {
  const { name, value, place, line } = entry;
  if (!isReadByKafka(entry, contents) || /^[+-]?\d+$/.test(value.trim())) return false;
  const [key = "", read] = Object.entries(readSettings({ [name]: value }, place).config)[0] ?? [];
  if (typeof read !== "number" || (key.endsWith(".ratio") && Number(value) === read)) return false;
  // Sarama's fields take Go's durations.
  if (place !== "broker" && key !== name && !isVariable(name)) return false;
  const text = `Kafka rejects ${name}=${value}, because it expects a plain number`;
  contents.reject(line, text, name, unknownSetting(name, entry));
  return true;
}
