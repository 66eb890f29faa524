/** Parses `--kafka`, `--mode`, `--clients`, `--config` and `--set`. */

import type { GivenSettings } from "../../campaign/given-settings.ts";
import { readSettingsFiles } from "../../campaign/settings-files.ts";
import type { Override } from "../../scenario/overrides.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { Io } from "../io.ts";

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
): GivenSettings {
  const { config = [] } = options;
  const flags = flagOverrides(options);
  return readSettingsFiles({ config, cwd, flags, hasScenario: true, isReal }, extensions);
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
