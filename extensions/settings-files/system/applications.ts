/** Finds the client settings that an application's build, code or deployment may decide instead of its own files. */

import { anyOf } from "../../../src/scenario/settings/names/patterns.ts";
import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { SPRING_FILE } from "../clients/profiles.ts";
import { baseName, folderOf } from "../contents.ts";
import type { Disk } from "../sources.ts";
import { unknownNote } from "../unknown.ts";
import { filesOf } from "./choice.ts";
import { type Searcher, searcherOf, textOf } from "./leftovers.ts";
import type { Reading } from "./readings.ts";
import { hasUnsafeReading, shortName } from "./unknowns.ts";

const ACKS = "producers[*].config.acks";
const IDEMPOTENCE = "producers[*].config.enable.idempotence";
const BUILD_FILE = /^(pom\.xml|build\.gradle(\.kts)?)$/;
const DEPLOYMENT_FILE = /\.(ya?ml|tf|sh)$|.\.env$|^Dockerfile/;
/** Kafka's producer has safe defaults since 3.0, which came with Spring Boot 2.6. */
const OLD_CLIENT = anyOf(
  String.raw`kafka-clients(:|</artifactId>\s*<version>)[0-2]\.
  spring-boot-(starter-parent|dependencies)(:|</artifactId>\s*<version>)(1|2\.[0-5])\.
  org\.springframework\.boot["')\s]+version["'(\s]+(1|2\.[0-5])\.`,
);
/** `prod` is the profile that is read by default. */
const SPRING_PROFILE = selectingOtherThan("prod");
const QUARKUS_PROFILE = selectingOtherThan("prod", "quarkus[._]profile");
const OUTGOING_CHANNEL = /@(?:Outgoing|Channel(?=[^;{]{0,200}Emitter<))\("([\w.-]+)"\)/g;

/** Matches the setting for the active profiles, unless its value is `profiles`. Both are patterns. */
export function selectingOtherThan(
  profiles: string,
  setting = "spring[._]profiles[._]active",
): RegExp {
  return new RegExp(String.raw`${setting}\b(?!\W+(value\W+)?${profiles}(?![\w,-]))`, "i");
}

/** Adds a note for each such setting. `paths` are all files of the audit. */
export function withOutsideSettings(
  readings: readonly Reading[],
  paths: readonly string[],
  disk: Disk,
): Reading[] {
  const mentioning = searcherOf(disk);
  const oldBuilds = mentioning(named(paths, BUILD_FILE), OLD_CLIENT);
  const deployments = deploymentsIn(paths);
  const producing = new Set(readings.filter(hasProducer).map(({ source }) => source));
  return readings.map((reading) => {
    const { source, notes } = reading;
    const mayProduce =
      hasProducer(reading) || (source.format === "application" && !producing.has(source));
    if (mayProduce) producing.add(source);
    const added = [
      ...(mayProduce ? oldClientNotes(reading, oldBuilds) : []),
      ...variableNotes(reading, deployments, mentioning, disk),
    ];
    return { ...reading, notes: [...notes, ...added] };
  });
}

/** Quarkus connects a channel to Kafka even if no file configures it, and SmallRye's default is `acks=1`. */
export function channelNotes(paths: readonly string[], disk: Disk): SettingNote[] {
  const mentioning = searcherOf(disk);
  return mentioning(named(paths, BUILD_FILE), /messaging-kafka/).flatMap((build) => {
    const own = paths.filter((path) => isBuiltBy(build, path) && !path.includes("src/test/"));
    const settings = named(own, SPRING_FILE);
    const isConfigured = (channel: string): boolean =>
      mentioning(settings, new RegExp(`outgoing(\\.|:[^]*\\s)"?${channel}"?[.:]`)).length > 0;
    return named(own, /\.(java|kt)$/).flatMap((from) =>
      [...textOf(from, disk).matchAll(OUTGOING_CHANNEL)]
        .filter(([, channel = ""]) => !isConfigured(channel))
        .map(([, channel]) =>
          unknownNote(
            { keys: [ACKS], from },
            `${from}: only the code names the channel ${channel}, so it is not read. Give its connector in the application's settings, or its acks with --set`,
          ),
        ),
    );
  });
}

/** The settings of any profile are unknown if something that deploys the application selects the profile. */
export function profileNotes(
  readings: readonly Reading[],
  paths: readonly string[],
  disk: Disk,
): SettingNote[] {
  const mentioning = searcherOf(disk);
  const deployments = deploymentsIn(paths);
  return readings.flatMap((reading) => {
    const keys = [...(reading.profileKeys ?? [])].filter(hasUnsafeReading);
    if (keys.length === 0) return [];
    const [setter] = [
      ...(disk.environment["SPRING_PROFILES_ACTIVE"]
        ? []
        : mentioning(deployments, SPRING_PROFILE)),
      ...mentioning([...deployments, ...filesOf(reading)], QUARKUS_PROFILE),
    ];
    if (setter === undefined) return [];
    const [{ file: from }] = reading.source.files;
    const warning = `${from}: ${setter} may select another profile. Give ${keys.map(shortName).join(" and ")} with --set`;
    return [unknownNote({ keys, from }, warning)];
  });
}

function deploymentsIn(paths: readonly string[]): string[] {
  return named(paths, DEPLOYMENT_FILE).filter((path) => !SPRING_FILE.test(baseName(path)));
}

function oldClientNotes({ source, overrides }: Reading, builds: readonly string[]): SettingNote[] {
  const [{ file }] = source.files;
  const build = builds.find((path) => isBuiltBy(path, file));
  const keys = [ACKS, IDEMPOTENCE].filter((wanted) => !overrides.some(({ key }) => key === wanted));
  if (build === undefined || keys.length === 0) return [];
  const warning = `${build} suggests a client older than Kafka 3.0, whose defaults are less safe. Set ${keys.map(shortName).join(" and ")} in ${file}`;
  return [unknownNote({ keys, unlessStated: true }, warning)];
}

/** A variable's default holds only if nothing that deploys the application sets the variable. */
function variableNotes(
  { source, overrides }: Reading,
  deployments: readonly string[],
  mentioning: Searcher,
  disk: Disk,
): SettingNote[] {
  if (source.format !== "application") return [];
  return overrides.flatMap(({ key, from, line }) => {
    if (!from || !line || !hasUnsafeReading(key)) return [];
    const written = source.files.find(({ file }) => file === from)?.text.split("\n")[line - 1];
    const variable = /\$\{([\w.-]+):/
      .exec(written ?? "")?.[1]
      ?.toUpperCase()
      .replace(/\W/g, "_");
    if (variable === undefined || disk.environment[variable] !== undefined) return [];
    const others = deployments.filter((path) => path !== from);
    const [setter] = mentioning(others, new RegExp(`\\b${variable}\\b`));
    if (setter === undefined) return [];
    const warning = `${from}:${line}: ${setter} may set ${variable}. Give its value in your shell`;
    return [unknownNote({ keys: [key], from, line }, warning)];
  });
}

function hasProducer({ overrides }: Reading): boolean {
  return overrides.some(({ key }) => key.startsWith("producers["));
}

function isBuiltBy(build: string, file: string): boolean {
  const folder = folderOf(build);
  return folder === "." || file.startsWith(`${folder}/`);
}

function named(paths: readonly string[], pattern: RegExp): string[] {
  return paths.filter((path) => pattern.test(baseName(path)));
}
