/** Parses `--kafka`, `--mode`, `--config` and `--set`. */
import { readdirSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { placeOfFile, readText } from "../campaign/library.ts";
import type { Override } from "../scenario/overrides.ts";
import { canOverride, isCompose, overrideFileOf } from "../scenario/settings/compose-file.ts";
import type { NamedText, Neighbors } from "../scenario/settings/contents.ts";
import type { Deployment } from "../scenario/settings/deployment.ts";
import { withEnvFile } from "../scenario/settings/env-file.ts";
import { type SettingNote, warningNote } from "../scenario/settings/read-settings.ts";
import {
  combineFiles,
  type ReadOptions,
  readSettingsFile,
  type SettingsFile,
  type SettingsPlace,
} from "../scenario/settings/settings-file.ts";
import { at, fieldsOf, yamlTrees } from "../scenario/settings/tree.ts";
import { UsageError } from "../util/usage-error.ts";

export interface SettingsOptions {
  readonly set?: readonly string[];
  readonly config?: readonly string[];
  /** A release, such as `4.4`. */
  readonly kafka?: string;
  /** `zookeeper` or `kraft`. */
  readonly mode?: string;
}

export interface GivenSettings {
  /** Values from files come first, so that the command line takes precedence. */
  readonly overrides: readonly Override[];
  readonly notes: readonly SettingNote[];
  /** The broker ids that the files specify. */
  readonly brokerIds: readonly number[];
  /** What each file says about the deployment. */
  readonly deployments: readonly Deployment[];
}

const OWNERS: readonly SettingsPlace[] = ["broker", "topic", "producer", "consumer"];

/** See `ReadOptions` for `isDeployed`. Throws UsageError or ScenarioError. */
export function readSettingsOptions(
  options: SettingsOptions,
  cwd: string,
  isDeployed = false,
): GivenSettings {
  const given = options.config ?? [];
  const ofValues = given.filter((file) => file.endsWith(".tfvars"));
  if (ofValues.length > 0 && !given.some((file) => file.endsWith(".tf"))) {
    throw new UsageError(`${ofValues[0]}: also list the .tf file that uses these values`);
  }
  const valueFiles = ofValues.map((file) =>
    readText(placeOfFile(file, cwd), file, "settings file"),
  );
  const others = given.filter((file) => !ofValues.includes(file));
  const [main, ...overrideFiles] = composeFilesIn(others, cwd);
  const files = combineFiles(
    others.flatMap((file, i) => {
      if (i === main?.index) return readConfig(file, cwd, { overrideFiles, isDeployed });
      const isMerged = overrideFiles.some(({ index }) => index === i);
      return isMerged ? [] : readConfig(file, cwd, { valueFiles, isDeployed });
    }),
  );
  const notes = [...files.notes, ...(main ? unnamedOverride(main.file, others, cwd) : [])];
  const named = (["kafka", "mode"] as const).flatMap((key) => {
    const value = options[key];
    return value === undefined ? [] : [{ key, value }];
  });
  return {
    ...files,
    notes,
    overrides: [...files.overrides, ...named, ...readSets(options.set ?? [])],
  };
}

/**
 * Picks the Compose files that form one project with the first. A file in another folder is a project of its
 * own, unless it shares a service with them. `index` is the position in `files`.
 */
function composeFilesIn(files: readonly string[], cwd: string): (NamedText & { index: number })[] {
  const found: (NamedText & { index: number })[] = [];
  const services = new Set<string>();
  const folderOf = (file: string): string => dirname(placeOfFile(file, cwd));
  for (const [index, file] of files.entries()) {
    if (!/\.(ya?ml|json)$/i.test(file) || OWNERS.some((one) => file.startsWith(`${one}=`)))
      continue;
    const text = readText(placeOfFile(file, cwd), file, "settings file").replace(/\r\n?/g, "\n");
    const [main] = found;
    const trees = yamlTrees(text, file).filter(main === undefined ? isCompose : canOverride);
    const names = trees.flatMap((tree) => fieldsOf(at(tree, "services")).map(([name]) => name));
    const isRelated =
      folderOf(main?.file ?? file) === folderOf(file) || names.some((name) => services.has(name));
    if (trees.length === 0 || !isRelated) continue;
    found.push({ file, text, index });
    for (const name of names) services.add(name);
  }
  return found;
}

/** As with Compose's `-f`, an override file applies only if it is named, which is easy to forget. */
function unnamedOverride(main: string, files: readonly string[], cwd: string): SettingNote[] {
  const path = placeOfFile(main, cwd);
  const name = overrideFileOf(basename(path), (one) => neighborsOf(path).read(one) !== null);
  if (name === undefined) return [];
  if (files.some((one) => placeOfFile(one, cwd) === resolve(dirname(path), name))) return [];
  const text = `${join(dirname(main), name)} is not applied. To apply it, name it after ${main}`;
  return [warningNote("file", text)];
}

/**
 * Reads `server.properties`, or `producer=client.properties` if the keys alone do not identify the
 * component.
 */
function readConfig(argument: string, cwd: string, options: ReadOptions): SettingsFile {
  const owner = OWNERS.find((one) => argument.startsWith(`${one}=`)) ?? null;
  const file = owner === null ? argument : argument.slice(owner.length + 1);
  const path = placeOfFile(file, cwd);
  const text = readText(path, file, "settings file");
  const neighbors = neighborsOf(path);
  // Like Compose, read `.env` from the file's folder. The process environment takes precedence.
  const variables = withEnvFile(neighbors.read(".env") ?? "", process.env);
  const read = readSettingsFile(text, file, owner, variables, { ...options, neighbors });
  if (owner === null) return read;
  return { ...read, overrides: read.overrides.map((one) => ({ ...one, from: argument })) };
}

/** A neighbor that cannot be read counts as missing. `.env`, for example, is often a Python environment. */
function neighborsOf(file: string): Neighbors {
  const attempt = <Result>(path: string, read: (path: string) => Result): Result | null => {
    try {
      return read(resolve(dirname(file), path));
    } catch {
      return null;
    }
  };
  return {
    read: (path) =>
      attempt(path, (own) => (statSync(own).isFile() ? readText(own, path, "file") : null)),
    list: (folder) => attempt(folder, (own) => readdirSync(own).sort()) ?? [],
  };
}

function readSets(values: readonly string[]): Override[] {
  return values.map((text) => {
    const equals = text.indexOf("=");
    if (equals <= 0) {
      throw new UsageError(`--set ${text}: expected key=value, as in min.insync.replicas=2`);
    }
    return { key: text.slice(0, equals).trim(), value: text.slice(equals + 1).trim() };
  });
}
