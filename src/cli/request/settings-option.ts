/** Parses `--kafka`, `--mode`, `--clients`, `--config` and `--set`. */

import { readdirSync, statSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import type { Neighbors } from "../../../extensions/settings-files/contents.ts";
import { brokersOf } from "../../../extensions/settings-files/node-settings.ts";
import { withoutOtherPlane } from "../../../extensions/settings-files/other-plane.ts";
import { type Disk, readSource, sourcesOf } from "../../../extensions/settings-files/sources.ts";
import { placeOfFile, readText } from "../../campaign/library.ts";
import { runningLibrary } from "../../scenario/clients/library-overrides.ts";
import type { Override } from "../../scenario/overrides.ts";
import { withheldNotes } from "../../scenario/real/real-settings.ts";
import { whyWithheldFromFile } from "../../scenario/settings/names/withheld.ts";
import type { SettingNote } from "../../scenario/settings/read-settings.ts";
import { orElse } from "../../util/or-else.ts";
import { UsageError } from "../../util/usage-error.ts";
import { type RolloutRequest, readRolloutFile } from "../../../extensions/settings-files/cli/rollout-files.ts";

export interface SettingsOptions {
  readonly set?: readonly string[];
  readonly config?: readonly string[];
  /** A release, such as `4.4`. */
  readonly kafka?: string;
  /** `zookeeper` or `kraft`. */
  readonly mode?: string;
  /** A client library, such as `franz-go@1.18.1`, or the path of a driver. */
  readonly clients?: string;
  readonly patch?: string;
  readonly cold?: boolean;
}

export interface GivenSettings {
  /** Values from files come first, so that the command line takes precedence. */
  readonly overrides: readonly Override[];
  readonly notes: readonly SettingNote[];
  /** The broker ids that the files specify. */
  readonly brokerIds: readonly number[];
}

/** Throws UsageError or ScenarioError. */
export function readSettingsOptions(
  options: SettingsOptions,
  cwd: string,
  isReal = false,
  rollout: RolloutRequest | null = null,
): GivenSettings {
  const flags = flagOverrides(options);
  const disk = { ...diskAt(cwd), context: { library: runningLibrary(flags) } };
  const named = sourcesOf(options.config ?? [], disk).map((source, i) => ({
    ...(rollout === null
      ? readSource(source, disk, false)
      : readRolloutFile(source, i + 1, disk, rollout)),
    source,
  }));
  // A migration has both control planes.
  const isDecided = rollout !== null || options.mode !== undefined;
  const { kept: files, notes: leftOut } = isDecided
    ? { kept: named, notes: [] }
    : withoutOtherPlane(named);
  const properties = isReal ? files.flatMap(({ properties }) => properties) : [];
  const passed = properties
    .filter(({ setting, value }) => whyWithheldFromFile(setting, value) === null)
    .map(({ setting: _, ...override }) => override);
  const isOutdated = ({ name, key }: SettingNote): boolean =>
    key === null && properties.some((one) => one.name === name);
  return {
    overrides: [...files.flatMap(({ overrides }) => overrides), ...passed, ...flags],
    notes: [
      ...leftOut,
      ...files.flatMap(({ notes }) => notes).filter((note) => !isOutdated(note)),
      ...withheldNotes(
        properties.map(({ setting, value }) => [setting, value]),
        whyWithheldFromFile,
      ),
    ],
    brokerIds: brokersOf(files.flatMap(({ pools }) => pools)).flatMap(({ id }) => id ?? []),
  };
}

/** The overrides of all flags except `--config`. Throws UsageError. */
export function flagOverrides(options: SettingsOptions): Override[] {
  const named = (["kafka", "mode", "clients"] as const).flatMap((key) => {
    const value = options[key];
    return value === undefined ? [] : [{ key, value }];
  });
  return [
    ...named,
    ...(patchesClients(options) ? [{ key: "clients.patch", value: options.patch }] : []),
    ...(options.cold === true && hasJavaClients(options)
      ? [{ key: "clients.cold", value: "true" }]
      : []),
    ...readSets(options.set ?? []),
  ];
}

/** True if `--patch` applies to the Java client. With `--real`, it also applies to the brokers. */
export function patchesClients<O extends Pick<SettingsOptions, "clients" | "patch">>(
  options: O,
): options is O & { readonly patch: string } {
  return options.patch !== undefined && hasJavaClients(options);
}

export function hasJavaClients({ clients = "" }: Pick<SettingsOptions, "clients">): boolean {
  return /^java(@|$)/.test(clients);
}

export function diskAt(cwd: string): Disk {
  return {
    read: (file) => readText(placeOfFile(file, cwd), file, "settings file"),
    neighborsOf: (file) => neighborsOf(placeOfFile(file, cwd)),
    environment: process.env,
  };
}

/** A neighbor that cannot be read counts as missing. `.env`, for example, is often a Python environment. */
function neighborsOf(file: string): Neighbors {
  const attempt = <Result>(path: string, read: (path: string) => Result): Result | null =>
    orElse(() => read(resolve(dirname(file), path)), null);
  return {
    read: (path) =>
      attempt(path, (own) => (statSync(own).isFile() ? readText(own, path, "file") : null)),
    list: (folder) => attempt(folder, (own) => readdirSync(own).sort()) ?? [],
    folderName: basename(dirname(file)),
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
