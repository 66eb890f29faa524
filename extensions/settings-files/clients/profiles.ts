/** Reads an application's configuration, which may have a document for each Spring profile. */

import { isAboutKafka } from "../../../src/scenario/settings/clients/frameworks.ts";
import { baseName, type FileContents } from "../contents.ts";
import { ofApplication } from "../names/owners.ts";
import type { Entry } from "../text/properties.ts";
import { fieldsOf, leavesOf, type Tree } from "../text/tree.ts";
import { interpolate, type Variables } from "../text/variables.ts";
import { ANYTHING, MORE_PARTS, unknownSetting } from "../unknown.ts";
import { entriesInUse } from "./channels.ts";

export const SPRING_FILE = /^(?:application|bootstrap)(?:-([\w-]+))?\.(?:ya?ml|properties)$/;
const CONDITION = /^spring\.(config\.activate\.on-?profile|profiles)$/i;
const ACTIVATION = /^spring\.config\.activate\./i;
const IMPORT =
  /^(spring\.(config\.import|cloud\.config\.uri|profiles\.include)|quarkus\.config\.locations)$/;
/** The profiles that are read if none is active. */
const PRODUCTION = ["default", "prod", "production"];

const ACTIVE = "spring.profiles.active";
const GROUP = /^spring\.profiles\.group\.([\w-]+)/;
const QUARKUS_PROFILE = /^%[\w,-]+\./;
const STREAMS = /^(spring\.(cloud\.stream\.)?kafka\.streams|(quarkus\.)?kafka-streams)\./;

/** Returns a YAML document's settings. Spring takes profiles and imports as a list, or separated by commas. */
export function applicationEntries(document: Tree): Entry[] {
  const lists = listsIn(document, "").filter(
    ({ name }) =>
      name === ACTIVE ||
      [CONDITION, ACTIVATION, IMPORT, GROUP].some((pattern) => pattern.test(name)),
  );
  return [...leavesOf(document), ...lists];
}

function listsIn(tree: Tree, prefix: string): Entry[] {
  return fieldsOf(tree).flatMap(([key, inner]) =>
    inner.items?.length
      ? { name: prefix + key, value: inner.items.map(({ text }) => text).join(), line: inner.line }
      : listsIn(inner, `${prefix}${key}.`),
  );
}

/** Activating a group of profiles activates its members, which may be groups themselves. */
function withMembers(profiles: readonly string[], entries: readonly Entry[]): string[] {
  const all = new Set(profiles);
  for (const profile of all)
    for (const { value } of entries.filter(({ name }) => GROUP.exec(name)?.[1] === profile))
      for (const member of value.match(/[\w-]+/g) ?? []) all.add(member);
  return [...all];
}

/** Returns the profiles that an application's common settings activate, or null if they leave that open. */
export function profilesIn(
  documents: readonly (readonly Entry[])[],
  variables: Variables,
): string[] | null {
  const entries = documents.filter((document) => conditionOf(document) === undefined).flat();
  const [stated] = [ACTIVE, "spring.profiles.default"]
    .flatMap((wanted) => entries.find(({ name }) => name === wanted) ?? [])
    .map(({ value }) => interpolate(value, variables, "spring"));
  const chosen =
    variables["SPRING_PROFILES_ACTIVE"] ?? (stated?.unset.length ? "" : stated?.text) ?? "";
  return /^[\w, -]+$/.test(chosen) ? withMembers(chosen.trim().split(/\s*,\s*/), entries) : null;
}

function conditionOf(document: readonly Entry[]): Entry | undefined {
  return document.find(({ name }) => CONDITION.test(name));
}

function profileOfFile([first]: readonly Entry[], contents: FileContents): string | undefined {
  return first && SPRING_FILE.exec(baseName(contents.locate(first.line).file))?.[1];
}

function addProfileKeys(document: readonly Entry[], contents: FileContents): void {
  const isOfProfile = (conditionOf(document) ?? profileOfFile(document, contents)) !== undefined;
  const lines = new Set(
    document.flatMap(({ name, line }) => (isOfProfile || QUARKUS_PROFILE.test(name) ? line : [])),
  );
  const plain = document.map((entry) => ({
    ...entry,
    name: entry.name.replace(QUARKUS_PROFILE, ""),
  }));
  for (const entry of ofApplication(plain).filter(({ line }) => lines.has(line)))
    for (const key of unknownSetting(entry.name, entry)?.keys ?? []) contents.profileKeys.add(key);
}

/** Only profiles are evaluated, so a document with any other condition is unknown if it matters. */
function unconditional(documents: readonly (readonly Entry[])[], contents: FileContents): Entry[] {
  const all = documents.flat();
  const hasClients = all.some(({ name }) => isAboutKafka(name));
  const matters = ({ name }: Entry): boolean =>
    isAboutKafka(name) || IMPORT.test(name) || all.some(({ value }) => value.includes(`{${name}`));
  return documents.flatMap((document) => {
    const condition = document.find(({ name }) => ACTIVATION.test(name) && !CONDITION.test(name));
    if (condition === undefined || !hasClients || !document.some(matters)) return document;
    const { name, line } = condition;
    for (const entry of document) contents.accounted.add(entry.line);
    const remedy = `audit a copy of ${contents.locate(line).file} with only the documents that apply, and without ${name}`;
    contents.unknown(
      { ...ANYTHING, remedy },
      line,
      `${name} is not evaluated, so its document is not applied`,
    );
    return [];
  });
}

/** Applies the documents of the active profiles in order, and warns about the others. */
export function addApplication(
  documents: readonly (readonly Entry[])[],
  contents: FileContents,
): void {
  const { variables } = contents;
  const named = documents.flat().find(({ name }) => name === ACTIVE)?.value ?? "";
  const stated = interpolate(named, variables, "spring").text;
  const statedProfiles: readonly string[] = stated.match(/[\w-]+/g) ?? [];
  // A profile's own file applies only if that profile is active.
  const ofFiles = documents.flatMap((document) => profileOfFile(document, contents) ?? []);
  const chosen =
    variables["SPRING_PROFILES_ACTIVE"] ??
    (ofFiles.every((profile) => statedProfiles.includes(profile)) ? stated : ofFiles.join());
  const relevant = documents.filter((document) => document.some(({ name }) => isAboutKafka(name)));
  for (const document of relevant) addProfileKeys(document, contents);
  const matches = (document: readonly Entry[], profiles: readonly string[]) => {
    const members = withMembers(profiles, documents.flat());
    const holds = (term: string) =>
      members.includes(term.replace("!", "")) !== term.startsWith("!");
    const options = conditionOf(document)
      ?.value.replace(/[\s()]/g, "")
      .split(/[,|]/);
    return options?.some((option) => option.split("&").every(holds)) ?? true;
  };
  let active = /^[\w, -]+$/.test(chosen) ? chosen.split(/\s*,\s*/) : PRODUCTION;
  // If only inactive profiles configure Kafka, the first of them is the best guess.
  if (!relevant.some((document) => matches(document, active))) {
    active = conditionOf(relevant[0] ?? [])?.value.match(/[\w-]+/g) ?? active;
  }
  const read = documents.filter((document) => matches(document, active));
  for (const document of relevant.filter((one) => !read.includes(one))) {
    const { value, line } = conditionOf(document) as Entry;
    for (const entry of document) contents.accounted.add(entry.line);
    const mayBeActive = /prod/.test(value) || (stated !== "" && matches(document, statedProfiles));
    contents.unknown(
      mayBeActive && !variables["SPRING_PROFILES_ACTIVE"] ? ANYTHING : undefined,
      line,
      `the profile ${value} is not applied. Select it with SPRING_PROFILES_ACTIVE`,
    );
  }
  const entries = entriesInUse(unconditional(read, contents), contents);
  const imported = entries.find(({ name }) => IMPORT.test(name));
  if (imported !== undefined && relevant.length > 0)
    contents.unknown(
      ANYTHING,
      imported.line,
      `the settings that ${imported.name} adds are not read`,
    );
  const streams = entries.find(({ name }) => STREAMS.test(name));
  if (streams !== undefined)
    contents.unknown(
      MORE_PARTS,
      streams.line,
      "the settings and defaults of Kafka Streams are not applied",
    );
  for (const { name, line } of entries) if (/^%(?!.*prod)/.test(name)) contents.accounted.add(line);
  contents.addValues(entries);
  contents.entries.push(...ofApplication(entries));
}
