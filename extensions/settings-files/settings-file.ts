/**
 * Converts a settings file into scenario overrides. It supports `server.properties`, client and
 * Spring properties, `.env` files, several kinds of YAML (`yaml-settings.ts`), Terraform, and the
 * output of `kafka-topics --describe` and `kafka-log-dirs --describe`.
 */

import { distance } from "fastest-levenshtein";
import { isThrottledRate, TOPIC_KEYS } from "../../src/model/kafka/config.ts";
import type { Override } from "../../src/scenario/overrides.ts";
import { propertyOf } from "../../src/scenario/real/real-settings.ts";
import { type Problem, ScenarioError } from "../../src/scenario/scenario-error.ts";
import {
  frameworkOptions,
  misplacedInSpring,
} from "../../src/scenario/settings/clients/frameworks.ts";
import { splitLibrarySettings } from "../../src/scenario/settings/clients/library-settings.ts";
import { isWarning } from "../../src/scenario/settings/names/relevance.ts";
import {
  isSimulated,
  isVariable,
  meaningOf,
  modelKeyOf,
  namesAt,
  properName,
  settingOf,
  variableOf,
} from "../../src/scenario/settings/names/spelling.ts";
import {
  formatPlace,
  readSettings,
  remark,
  type SettingNote,
  unsimulatedSetting,
} from "../../src/scenario/settings/read-settings.ts";
import { distinctBy } from "../../src/util/group-by.ts";
import { misspelt, nearest } from "../../src/util/nearest.ts";
import { retractTemplated } from "./accounting/expressions.ts";
import { accountedParts, closeAccount } from "./accounting/parts.ts";
import { addInventory } from "./ansible/ansible.ts";
import {
  addLibraryDefaults,
  type LibraryMatch,
  withShortMessageTimeout,
} from "./clients/client-libraries.ts";
import { addApplication, applicationEntries } from "./clients/profiles.ts";
import {
  type AccountedPart,
  type ClientPart,
  type Context,
  FileContents,
  type NamedText,
  type Neighbors,
  NO_NEIGHBORS,
  type NodeOrigins,
  type Part,
} from "./contents.ts";
import { controlPlane, zooKeeperSigns } from "./control-plane.ts";
import type { Deployment } from "./deployment.ts";
import { ignoredSpelling, rejectsNumber, rejectsUnsimulated } from "./exact-reading.ts";
import { formatOf, isYaml } from "./formats.ts";
import { addressesIn, addressOfNode } from "./hosts.ts";
import { asJavaReads, isOfKafka } from "./java-readings.ts";
import { addUnreadMentions, isOfOtherServer } from "./mentions.ts";
import { kafkaEntries } from "./mixed-files.ts";
import { ownedBy, type Placed, type SettingsPlace } from "./names/owners.ts";
import { identityOf } from "./node-settings.ts";
import type { Pool } from "./pools.ts";
import { contactOf } from "./quorum-contact.ts";
import { releaseOf } from "./release.ts";
import { isSnapshot } from "./snapshot/snapshot.ts";
import { addSnapshot } from "./snapshot/snapshot-settings.ts";
import { addTerraform } from "./terraform/terraform.ts";
import { type Entry, readProperties } from "./text/properties.ts";
import type { Syntaxes } from "./text/syntax.ts";
import { interpolate, providersIn, type Variables } from "./text/variables.ts";
import { addLogDirsDescription, isLogDirsDescription } from "./topics/log-dirs.ts";
import { addTopicDescription } from "./topics/topic-description.ts";
import { sectionOf, unknownSetting } from "./unknown.ts";
import { addYaml, treesOf } from "./yaml-settings.ts";
import { addZooKeeperConfig, doubtTemporaryData, requireWholeNumbers } from "./zookeeper-config.ts";

export type { SettingsPlace } from "./names/owners.ts";

export interface SettingsFile {
  readonly overrides: readonly Override[];
  /** Settings that have no effect or were read under another name. */
  readonly notes: readonly SettingNote[];
  /** The broker and topic settings that only real Kafka knows. */
  readonly properties: readonly Property[];
  readonly deployment: Deployment;
  /** The nodes that the file describes. */
  readonly pools: readonly Pool[];
  readonly nodeOrigins: FileContents["nodeOrigins"];
  /** The client library that the file seems to be written for. */
  readonly library: LibraryMatch | undefined;
  readonly assignments: FileContents["assignments"];
  readonly syntax: Syntaxes;
  /** The clients that `Context.client` can select. Without it, their settings are merged. */
  readonly clients?: readonly ClientPart[];
  readonly parts?: readonly AccountedPart[];
  readonly profileKeys?: FileContents["profileKeys"];
}

/** Thrown for a file that is not about Kafka. */
export class UnrelatedFileError extends ScenarioError {}

export interface ReadOptions {
  readonly neighbors?: Neighbors;
  readonly context?: Context;
  /** The files that its tool reads together with this one, in order. See `sources.ts`. */
  readonly companions?: readonly NamedText[];
  /** The texts of the `.tfvars` files that go with a Terraform file. */
  readonly valueFiles?: readonly string[];
  /**
   * True if the file is in use as it is. A name that Kafka ignores then gets a warning, and is not
   * an error, unless the context is strict.
   */
  readonly isDeployed?: boolean;
}

/** A value that a template or a build fills in, such as `{{ acks }}`, `@acks@` or `<ACKS>`. */
const PLACEHOLDER = /[$#%]?[{(<].*[})>]|^(@|%|__).+\1$/;

/** These change when the quorum grows. */
const MEMBERSHIP =
  /^(process\.roles|controller\.quorum\.(voters|bootstrap\.servers)|zookeeper\.connect)$/;

const PLACES: readonly SettingsPlace[] = ["broker", "topic", "producer", "consumer"];

/**
 * `place` is the owner of a properties file's settings, or null to infer it from their names.
 * `variables` is the environment for references such as `${MIN_ISR:-2}`. Throws ScenarioError.
 */
export function readSettingsFile(
  text: string,
  file: string,
  place: SettingsPlace | null = null,
  variables: Variables = {},
  options: ReadOptions = {},
): SettingsFile {
  const contents = new FileContents(
    file,
    variables,
    options.neighbors ?? NO_NEIGHBORS,
    options.context,
  );
  contents.rejectsMistakes = options.isDeployed !== true || contents.context.isStrict === true;
  addFiles({ file, text }, place, options, contents);
  // A running cluster's own description has nothing to evaluate.
  const isDescription =
    isSnapshot(text) || isLogDirsDescription(text) || contents.assignments.size > 0;
  const isAccounted = options.isDeployed === true && !isDescription;
  if (isAccounted && !file.endsWith(".tf")) retractTemplated(contents);
  if (isAccounted) closeAccount(contents);
  const { entries: written, shape, values, notes } = contents;
  notes.push(...frameworkOptions(Object.keys(values)).map((name) => optionNote(name, contents)));
  if (
    written.length + shape.length + contents.defaults.length + notes.length === 0 &&
    !contents.context.client
  ) {
    throw new UnrelatedFileError(file, null, "", "found no Kafka settings in this file");
  }

  const known = knownVariables(contents);
  const loaded = asJavaReads(written, contents, isOfKafka);
  const meant = recognized(loaded, contents)
    .flatMap((entry) => withVariables(entry, known, options.isDeployed === true, contents))
    .filter((entry) => !rejectsNumber(entry, contents))
    .filter((entry, i, all) => !rejectsUnsimulated(entry, all.slice(i + 1), contents));
  const hasVariables = file.endsWith(".tf") || contents.deployment.unit === "host";
  const unread =
    isAccounted && !contents.context.client ? addUnreadMentions(contents, hasVariables) : [];
  const parts = isAccounted ? accountedParts(contents, unread) : [];
  const isOwnFile = !isYaml({ file, text });
  return { ...settingsFileOf(meant, isOwnFile, contents), ...(parts.length > 0 && { parts }) };
}

function settingsFileOf(
  meant: readonly Placed[],
  isOwnFile: boolean,
  contents: FileContents,
): SettingsFile {
  const { file, shape, notes } = contents;
  const { overrides, counted } = overridesOf(meant, contents);
  const library = addLibraryDefaults(meant, contents);
  const defaults = contents.defaults.filter(
    ({ key }) => ![...overrides, ...shape].some((one) => one.key === key),
  );
  for (const { key, value, name = "" } of defaults.filter((one) => one.key !== "kafka")) {
    notes.push({ name, key: `${key.replace(/^(.*\.config|cluster)\./, "")}=${value}` });
  }
  const isNative = contents.context.library === "librdkafka";
  const all = [
    ...(isNative ? overrides : withShortMessageTimeout(overrides, library?.name)),
    ...defaults,
    ...shape,
  ];
  all.push(...releaseOf(contents.version, all, file, notes));
  // Do not report a setting as ineffective if it applies to one of the two clients, or is a rack.
  const hasRacks = shape.some(({ key }) => key === "cluster.racks");
  const hasEffect = (name: string) =>
    counted.has(name) || (hasRacks && settingOf(name) === "broker.rack");
  const told = notes.filter(({ name, key }) => key !== null || !hasEffect(name));
  const node = nodeIn(meant, contents, isOwnFile);
  const pools = contents.pools.length > 0 ? contents.pools : node.pools;
  return {
    overrides: all.map((one) => (one.line === undefined ? one : located(one, one.line, contents))),
    notes: told,
    properties: propertiesOf(meant, contents),
    deployment: { ...node.deployment, ...contents.deployment },
    pools: pools.map((one) => located(one, one.line, contents)),
    nodeOrigins: contents.pools.length > 0 ? contents.nodeOrigins : node.origins,
    library,
    assignments: contents.assignments,
    syntax: contents.syntax,
    ...(contents.clients.length > 0 && { clients: contents.clients }),
    ...(contents.profileKeys.size > 0 && { profileKeys: contents.profileKeys }),
  };
}

/** `setting` is Kafka's name, with which the key ends. */
type Property = Override & { readonly setting: string };

function propertiesOf(meant: readonly Placed[], contents: FileContents): Property[] {
  return meant.flatMap(({ name, value, place, line, topic = "*" }) => {
    const setting = place === "broker" || place === "topic" ? propertyOf(name, place) : null;
    const key = `${place === "topic" ? `topics[${topic}]` : "cluster"}.properties.${setting}`;
    return setting === null ? [] : located({ key, setting, value, name }, line, contents);
  });
}

/** Converts the entries to Kafka's names and units. `counted` has the names that took effect. */
function overridesOf(meant: readonly Placed[], contents: FileContents) {
  const { file, notes } = contents;
  const overrides: Override[] = [];
  const counted = new Set<string>();
  for (const [path, all] of byPath(meant)) {
    const own = winners(all, contents);
    const given = Object.fromEntries(own.map(({ name, value }) => [name, value]));
    const owner = (own[0] as Placed).place;
    const [ofLibrary, others] = contents.context.library
      ? splitLibrarySettings(given, owner)
      : [{}, given];
    const read = readSettings(others, owner);
    for (const note of read.notes) {
      const where = contents.locate(own.findLast(({ name }) => name === note.name)?.line ?? 0);
      notes.push(isWarning(note) ? { ...note, place: formatPlace(where.file, where.line) } : note);
    }
    if (owner === "broker") overrides.push(...controlPlane(given, contents));
    for (const [key, value] of Object.entries({ ...read.config, ...ofLibrary })) {
      const name = read.names.get(key) ?? key;
      counted.add(name);
      const line = own.findLast((entry) => entry.name === name)?.line;
      overrides.push({ key: `${path}.${key}`, value: String(value), from: file, line, name });
    }
  }
  return { overrides, counted };
}

/** Replaces a line of the merged files with the file that it is in, and its number there. */
function located<Item>(item: Item, line: number, contents: FileContents): Item {
  const place = contents.locate(line);
  return { ...item, from: place.file, line: place.line || undefined };
}

/**
 * Returns the entries that Kafka would recognize, and notes the others. Kafka ignores unknown names, but
 * likely typos are rejected or get a warning, because the user meant them to take effect.
 */
function recognized(entries: readonly Placed[], contents: FileContents): Placed[] {
  const unknown = new Set(entries.filter(({ name, place }) => meaningOf(name, place) === null));
  const isUnrelated =
    entries.length > 0 &&
    unknown.size === entries.length &&
    contents.shape.length === 0 &&
    !contents.notes.some((note) => note.unknown);
  const isWrong = (entry: Placed) =>
    (isUnrelated && !isVariable(entry.name) && entry.rank === undefined) ||
    (contents.rejectsMistakes && nearestOf(entry) !== null);
  const wrong = [...unknown].filter(isWrong);
  const problems = wrong.map((one) => ({ ...problemOf(one), ...contents.locate(one.line) }));
  const [first, ...others] = problems;
  if (first !== undefined && isUnrelated) {
    throw new UnrelatedFileError(first.file, first.line, first.field, first.message, others);
  }
  if (first !== undefined) throw ScenarioError.of(contents.file, problems);
  // Thousands of topics may have the same unknown setting.
  const suggestions = new Map<string, string | null>();
  const suggestionFor = (entry: Placed): string | null => {
    const key = `${entry.place} ${entry.name}`;
    if (!suggestions.has(key)) suggestions.set(key, nearMissOf(entry));
    return suggestions.get(key) ?? null;
  };
  return entries.filter((entry) => {
    const { name, place, line, isVerbatim } = entry;
    const ignored = ignoredSpelling(entry, contents);
    if (ignored !== null) {
      contents.reject(line, ignored, name);
      return false;
    }
    // Only consumers without a group, and those before Kafka 0.9, have this name.
    const proper = isVerbatim || name === "auto.commit.enable" ? properName(name, place) : null;
    if (proper === null && !unknown.has(entry)) return true;
    const near =
      proper === null ? suggestionFor(entry) : isVariable(name) ? variableOf(proper, name) : proper;
    if (near !== null && isSimulated(near, place)) {
      contents.remark(
        line,
        `Kafka ignores ${name}, and so does this trial. Did you mean ${near}?`,
        "as-in-kafka",
        name,
      );
    } else if (/repl.*factor|insync|min.isr|diskless/i.test(name) && !isOfOtherServer(name)) {
      contents.warn(
        line,
        `${name} is not a ${place} setting of Apache Kafka, so it is not applied`,
        name,
      );
    } else
      contents.notes.push({
        name,
        key: null,
        ...(!isVariable(name) && { why: "unknown to Kafka" }),
      });
    return false;
  });
}

/** Returns what a broker's or controller's own file says about that node and its quorum. */
function nodeIn(
  entries: readonly Placed[],
  contents: FileContents,
  isOwnFile: boolean,
): { pools: Pool[]; origins: NodeOrigins[]; deployment: Deployment } {
  const from = contents.file;
  const own = entries.filter(({ place }) => place === "broker");
  const find = (setting: string) => own.findLast(({ name }) => settingOf(name) === setting);
  const identity = identityOf((setting) => find(setting)?.value);
  const roles = find("process.roles")?.value.match(/broker|controller/g) ?? ["broker"];
  const { line = 1 } = find("node.id") ?? find("broker.id") ?? {};
  const connect = addressesIn(find("zookeeper.connect")?.value);
  const hosts = distinctBy(connect, (one) => (one.host ? `${one.host}:${one.port}` : one));
  const voters = addressesIn(
    (find("controller.quorum.voters") ?? find("controller.quorum.bootstrap.servers"))?.value,
  );
  const address = isOwnFile ? addressOfNode((setting) => find(setting)?.value) : undefined;
  const contact = isOwnFile
    ? contactOf((setting) => find(setting)?.value, contents.values)
    : undefined;
  const isNode = Object.keys(identity).length > 0;
  const logs = find("log.dirs") ?? find("log.dir");
  const storageDoubt = `${from}:${logs?.line}: the logs are in ${logs?.value}, which many systems empty at a reboot, but trials keep them`;
  const origins = own
    .filter(({ name }) => MEMBERSHIP.test(settingOf(name)))
    .map(({ name, value, line: row }) =>
      located({ key: `cluster.config.${settingOf(name)}`, value, name }, row, contents),
    );
  const isWhole = isNode && isOwnFile && contents.shape.length === 0;
  return {
    pools: isNode
      ? [{ name: from, replicas: 1, roles, from, line, ...identity, address, contact }]
      : [],
    origins: isWhole ? [{ file: from, hasBrokers: roles.includes("broker"), origins }] : [],
    deployment: {
      ...(isWhole && { unit: "file", zookeeperUnit: "file" }),
      ...zooKeeperSigns(Object.fromEntries(own.map(({ name, value }) => [name, value]))),
      ...(hosts.length > 0 && { zookeeperHosts: hosts.map(({ host = "" }) => host) }),
      ...(isOwnFile && voters.length > 0 && { controllerHosts: voters.map(({ host }) => host) }),
      ...(isOwnFile &&
        /(^|,)\s*\/tmp\//.test(logs?.value ?? "") && { storageDoubt, isStorageTemporary: true }),
    },
  };
}

function optionNote(name: string, contents: FileContents): SettingNote {
  const path = misplacedInSpring(name);
  if (path !== null)
    return remark(
      name,
      `Spring Boot ignores ${name}, and so does this trial. Use ${path}`,
      "as-in-kafka",
    );
  const note = unsimulatedSetting(name, contents.values[name]);
  if (!isWarning(note)) return note;
  const { file, line } = contents.locate(contents.lines.get(name) ?? 0);
  return { ...note, place: formatPlace(file, line) };
}

function addContents(
  parts: readonly [Part, ...Part[]],
  place: SettingsPlace | null,
  options: ReadOptions,
  contents: FileContents,
): void {
  const [first] = parts;
  const format = parts.length === 1 && isYaml(first) ? "yaml" : formatOf(first);
  if (isSnapshot(first.text)) addSnapshot(first.text, options.isDeployed === true, contents);
  else if (isLogDirsDescription(first.text)) addLogDirsDescription(first.text, contents);
  else if (format === "application" && place === null) {
    addApplication(parts.flatMap(documentsOf), contents);
  } else if (isYaml(first)) addYaml(parts, place, contents);
  else if (format === "topic description")
    addTopicDescription(first.text, options.isDeployed === true, contents);
  else if (format === "terraform")
    addTerraform(parts, options.valueFiles ?? [], options.isDeployed === true, contents);
  else if (format === "ansible") addInventory(first.text, contents);
  else if (format === "zookeeper" && place === null) {
    const entries = readProperties(first.text);
    if (contents.rejectsMistakes) requireWholeNumbers(entries, contents);
    addZooKeeperConfig(entries, contents);
    doubtTemporaryData(entries, contents);
    contents.set("mode", "zookeeper", "ZooKeeper's configuration");
  } else addProperties(first.text, place, options.isDeployed === true, contents);
}

/** Returns the documents in an application's file. Spring separates those of a properties file with `#---`. */
export function documentsOf(part: Part): Entry[][] {
  const { text, before } = part;
  if (isYaml(part)) return treesOf(part).map(applicationEntries);
  const entries = readProperties(text, before + 1);
  const starts = text
    .split("\n")
    .flatMap((row, i) => (/^[#!]---\s*$/.test(row) ? before + i + 1 : []));
  return [0, ...starts].map((start, i) =>
    entries.filter(({ line }) => line > start && line < (starts[i] ?? Number.POSITIVE_INFINITY)),
  );
}

function addProperties(
  text: string,
  place: SettingsPlace | null,
  isDeployed: boolean,
  contents: FileContents,
): void {
  const entries = isDeployed && place === null ? kafkaEntries(text) : readProperties(text);
  contents.hasProperties = true;
  contents.addValues(entries);
  for (const entry of ownedBy(entries, place)) {
    contents.entries.push({
      ...entry,
      isVerbatim: isDeployed && entry.place === "broker" && !isVariable(entry.name),
    });
  }
}

/**
 * Groups entries by scenario path: brokers first, and per-topic settings after those for all
 * topics.
 */
function byPath(entries: readonly Placed[]): Map<string, Placed[]> {
  const groups = new Map<string, Placed[]>();
  for (const place of PLACES) {
    const own = entries.filter((one) => one.place === place);
    const ofAll = own.filter(({ topic }) => topic === undefined);
    if (ofAll.length > 0) groups.set(sectionOf({ place }), ofAll);
    for (const entry of own) {
      if (entry.topic === undefined) continue;
      const path = sectionOf(entry);
      groups.set(path, [...(groups.get(path) ?? []), entry]);
    }
  }
  return groups;
}

/**
 * Picks one value for a setting that differs between a file's brokers, profiles or channels. The
 * most specific wins, then the last. The others are added to `notes`.
 */
function winners(entries: readonly Placed[], contents: FileContents): Placed[] {
  const ordered = entries.toSorted((a, b) => (a.rank ?? 0) - (b.rank ?? 0) || a.line - b.line);
  const last = new Map(ordered.map((entry) => [followedAs(entry), entry]));
  return entries.filter((entry) => {
    const setting = followedAs(entry);
    const winner = last.get(setting) as Placed;
    if (setting === null || winner === entry) return true;
    if (winner.value !== entry.value) {
      const why = `overridden by line ${contents.locate(winner.line).line}`;
      contents.notes.push({ name: `${entry.name}=${entry.value}`, key: null, why });
    }
    return false;
  });
}

/** Returns a key shared by all names for one setting and rank, or null if it is not simulated. */
function followedAs({ name, place }: Placed): string | null {
  const meaning = meaningOf(name, place);
  if (meaning === null || !("alias" in meaning)) return null;
  return `${meaning.alias.key} ${meaning.alias.rank ?? 0}`;
}

/** Returns nothing if the value comes from an environment or a template that is not known. */
function withVariables(
  entry: Placed,
  variables: Variables,
  isDeployed: boolean,
  contents: FileContents,
): Placed[] {
  const { name, line, place, rank } = entry;
  const syntax = rank === undefined ? "compose" : "spring";
  const declared = contents.values["config.providers"]?.split(/\s*,\s*/) ?? [];
  const isProvided = providersIn(entry.value).some(
    (provider) => entry.isVerbatim || declared.includes(provider),
  );
  const { text: value, unset } = isProvided
    ? { text: entry.value, unset: [entry.value] }
    : interpolate(entry.value, variables, syntax);
  const [missing = isDeployed ? PLACEHOLDER.exec(value)?.[0] : undefined] = unset;
  const key = modelKeyOf(name, place);
  if (key !== null && isThrottledRate(key)) {
    contents.warn(line, `${name} is not applied, because it is a dynamic setting. Use --set`, name);
    return [];
  }
  if (missing === undefined || key === null) return [{ ...entry, value }];
  // Any name or folder behaves like any other.
  if (/(^|\.)(id|dirs?)$/.test(settingOf(name).replace(/groupid$/, "id")))
    return [{ ...entry, value: value || missing }];
  if (syntax === "spring" || isDeployed || isProvided) {
    const why = isProvided ? "a config provider has its value" : `${missing} is not set`;
    contents.unknown(
      unknownSetting(name, entry),
      line,
      `${name} is not applied, because ${why}`,
      name,
      {
        remedy: isProvided
          ? `Write the value of ${name} into the file`
          : `Set the variable ${missing}`,
      },
    );
    return [];
  }
  const message = `the variable ${missing} is not set. Set it, or give it a default, as in \${${missing}:-2}`;
  const where = contents.locate(line);
  throw new ScenarioError(where.file, where.line, name, message);
}

function problemOf(entry: Placed): Problem {
  const { name, line, place } = entry;
  const near = nearestOf(entry);
  const message =
    near === null ? `not a ${place} setting` : `unknown setting. Did you mean "${near}"?`;
  return { line, field: name, message };
}

/** Suggests the intended name, in the same spelling style as the given one. */
function nearestOf({ name, place }: Placed): string | null {
  const other = counterpartOf(settingOf(name), place);
  const names = namesAt(place);
  if (!isVariable(name)) return other ?? nearest(name, names);
  const near = other ?? misspelt(settingOf(name), names);
  return near === null ? null : variableOf(near, name);
}

/** A file that is in use may configure plugins, so only a slip of a few letters gets a suggestion. */
function nearMissOf(entry: Placed): string | null {
  const near = nearestOf(entry);
  if (near === null || counterpartOf(settingOf(entry.name), entry.place) !== null) return near;
  const [given, meant] = [settingOf(entry.name), settingOf(near)];
  return distance(given, meant) <= (given.length < 10 ? 1 : 3) ? near : null;
}

/** Maps between the broker and topic names of a setting, such as `log.roll.ms` and `segment.ms`. */
function counterpartOf(setting: string, place: SettingsPlace): string | null {
  for (const [ofTopic, ofBroker] of Object.entries(TOPIC_KEYS)) {
    if (place === "broker" && [ofTopic, `log.${ofTopic}`].includes(setting)) return ofBroker;
    if (place === "topic" && [ofBroker, `log.${ofTopic}`].includes(setting)) return ofTopic;
  }
  return null;
}

function knownVariables({ values, variables }: FileContents): Variables {
  // The environment takes precedence over values defined in the file.
  const resolved = Object.entries(values).flatMap(([name, value]) => {
    const { text, unset } = interpolate(value, variables, "spring");
    return unset.length > 0 ? [] : [[name, text]];
  });
  return { ...Object.fromEntries(resolved), ...variables };
}

function addFiles(
  { file, text }: NamedText,
  place: SettingsPlace | null,
  options: ReadOptions,
  contents: FileContents,
): void {
  const partOf = (one: NamedText): Part => {
    const lines = one.text.replace(/\r\n?/g, "\n");
    return { file: one.file, text: lines, before: contents.append(one.file, lines) };
  };
  const { companions = [] } = options;
  addContents([partOf({ file, text }), ...companions.map(partOf)], place, options, contents);
}
