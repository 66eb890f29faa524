/** Parses `--kafka`, `--mode`, `--config` and `--set`. */
import { readdirSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { placeOfFile, readText } from "../campaign/library.ts";
import type { Override } from "../scenario/overrides.ts";
import type { Neighbors } from "../scenario/settings/contents.ts";
import type { Deployment } from "../scenario/settings/deployment.ts";
import { withEnvFile } from "../scenario/settings/env-file.ts";
import type { SettingNote } from "../scenario/settings/read-settings.ts";
import {
  combineFiles,
  type ReadOptions,
  readSettingsFile,
  type SettingsFile,
  type SettingsPlace,
} from "../scenario/settings/settings-file.ts";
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
  const files = combineFiles(
    given
      .filter((file) => !ofValues.includes(file))
      .map((file) => readConfig(file, cwd, { valueFiles, isDeployed })),
  );
  const named = (["kafka", "mode"] as const).flatMap((key) => {
    const value = options[key];
    return value === undefined ? [] : [{ key, value }];
  });
  return { ...files, overrides: [...files.overrides, ...named, ...readSets(options.set ?? [])] };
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
