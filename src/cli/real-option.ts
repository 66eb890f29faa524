/** Parses `--real` and `--kafka`. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { CannotRunKafka } from "../real-kafka/limits.ts";
import { releaseNamed } from "../real-kafka/releases.ts";
import { NEWEST_KAFKA } from "../scenario/kafka-release.ts";
import type { Override } from "../scenario/overrides.ts";
import { UsageError } from "../util/usage-error.ts";
import type { Io } from "./io.ts";
import type { SettingsOptions } from "./settings-option.ts";

export interface RealOptions {
  /** True to run a Kafka release, or the path of a folder of jars. */
  readonly real?: string | true;
  /** The Kafka release. */
  readonly kafka?: string;
  readonly mode?: string;
}

/** Returns the requested release or folder, or null for the model. Throws UsageError. */
export function realCode(
  { real, kafka, mode }: RealOptions,
  { cwd }: Pick<Io, "cwd">,
): string | null {
  if (real === undefined) return null;
  if (real === true) return fixable(() => releaseNamed(kafka ?? defaultRelease(mode)));
  const folder = resolve(cwd, real);
  if (existsSync(folder)) return folder;
  throw new UsageError(`--real ${real}: no such folder. Omit the folder to run a Kafka release`);
}

/** Returns the newest release that supports the metadata mode. */
function defaultRelease(mode: string | undefined): string {
  return mode === "zookeeper" ? "3.9" : NEWEST_KAFKA.name;
}

/** Real Kafka defaults to KRaft, with a static quorum. */
export function forRealCode<O extends SettingsOptions>(options: O): O {
  const { mode = "kraft", kafka = defaultRelease(mode) } = options;
  return { ...options, mode, kafka, set: ["kraft.version=0", ...(options.set ?? [])] };
}

/** Converts setup errors that the user can fix into UsageError. */
export function fixable<Result>(action: () => Result): Result {
  try {
    return action();
  } catch (error) {
    throw error instanceof CannotRunKafka ? new UsageError(error.message) : error;
  }
}

/** Returns the override that puts `--real` into printed commands. */
export function realOverrides(code: string | null | undefined): Override[] {
  if (code === null || code === undefined) return [];
  return [{ key: "real", value: code.includes("/") ? code : "" }];
}
