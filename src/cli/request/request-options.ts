/** Reads the flags that every command with a scenario shares. */
import type { TrialRequest } from "../../campaign/trial-request.ts";
import type { RealKafka } from "../../cluster/backend.ts";
import type { Override } from "../../scenario/overrides.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { Io } from "../io.ts";
import { readVariant } from "../options.ts";
import { forRealCode, type RealOptions, wantedKafka } from "./real-option.ts";
import { flagOverrides, readSettingsOptions, type SettingsOptions } from "./settings-option.ts";

export interface RequestOptions extends SettingsOptions, RealOptions {
  readonly variant?: string;
}

/** A request that only lacks its scenario. */
export interface RequestFlags extends Required<Omit<TrialRequest, "source" | "isServed">> {
  /** Null for the model. */
  readonly kafka: RealKafka | null;
  /** The overrides without those that `--real` implies. */
  readonly given: readonly Override[];
}

/** Throws UsageError or ScenarioError. */
export function readRequest(options: RequestOptions, io: Pick<Io, "cwd">): RequestFlags {
  const kafka = wantedKafka(options, io);
  const files = readSettingsOptions({ config: options.config ?? [] }, io.cwd);
  const given = [...files.overrides, ...flagOverrides(options)];
  const variant = readVariant(options.variant);
  if (kafka !== null && variant !== null) {
    throw new UsageError(`--variant ${variant}: changes the model, so it cannot run on real Kafka`);
  }
  const real = kafka === null ? null : forRealCode(options);
  const overrides = real === null ? given : [...files.overrides, ...flagOverrides(real)];
  return { variant, overrides, notes: files.notes, implied: real?.implied ?? {}, kafka, given };
}
