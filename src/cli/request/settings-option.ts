/** Parses `--kafka`, `--mode`, `--clients`, `--config` and `--set`. */

import { missingExtension } from "../../campaign/extension.ts";
import type { Override } from "../../scenario/overrides.ts";
import type { SettingNote } from "../../scenario/settings/read-settings.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { Io } from "../io.ts";
import type { GivenSettings, RolloutRequest } from "./extension.ts";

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

/** Throws UsageError or ScenarioError. */
export function readSettingsOptions(
  options: SettingsOptions,
  { cwd, extensions }: Pick<Io, "cwd" | "extensions">,
  isReal = false,
  rollout: RolloutRequest | null = null,
): GivenSettings {
  const flags = flagOverrides(options);
  const { config = [], mode } = options;
  if (config.length === 0) return { overrides: flags, notes: [], brokerIds: [] };
  const request = { config, cwd, flags, hasMode: mode !== undefined, isReal, rollout };
  const reader = extensions.find((extension) => extension.readSettingsFiles);
  const files = reader?.readSettingsFiles?.(request) ?? missingExtension("--config");
  const notes = withoutSettled(files.notes, flags);
  return { ...files, notes, overrides: [...files.overrides, ...flags] };
}

/** Leaves out the notes about unknown values that these flags state, by their path or as a broker's setting. */
export function withoutSettled(
  notes: readonly SettingNote[],
  flags: readonly Override[],
): SettingNote[] {
  const isStated = (path: string): boolean =>
    flags.some(({ key }) => path === key || path === `cluster.config.${key}`);
  return notes.filter(({ unknown }) => !unknown?.keys.length || !unknown.keys.every(isStated));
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

function readSets(values: readonly string[]): Override[] {
  return values.map((text) => {
    const equals = text.indexOf("=");
    if (equals <= 0) {
      throw new UsageError(`--set ${text}: expected key=value, as in min.insync.replicas=2`);
    }
    return { key: text.slice(0, equals).trim(), value: text.slice(equals + 1).trim() };
  });
}
