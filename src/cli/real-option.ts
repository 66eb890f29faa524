/** `--real` and `--kafka`: Kafka's own code in the place of the model, in words. */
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
  /** Kafka's own code; text: a folder of its jars. */
  readonly real?: string | true;
  /** The release of it. */
  readonly kafka?: string;
  readonly mode?: string;
}

/** The release or the folder that is asked for; null: the model. Throws UsageError. */
export function realCode(
  { real, kafka, mode }: RealOptions,
  { cwd }: Pick<Io, "cwd">,
): string | null {
  if (real === undefined) return null;
  if (real === true) return fixable(() => releaseNamed(kafka ?? defaultRelease(mode)));
  const folder = resolve(cwd, real);
  if (existsSync(folder)) return folder;
  throw new UsageError(`--real ${real}: there is no such folder. Without one it runs a release`);
}

/** The newest release that has the control plane. */
function defaultRelease(mode: string | undefined): string {
  return mode === "zookeeper" ? "3.9" : NEWEST_KAFKA.name;
}

/** In KRaft mode unless ZooKeeper is asked for; all controllers vote there, and go on voting. */
export function forRealCode<O extends SettingsOptions>(options: O): O {
  const { mode = "kraft", kafka = defaultRelease(mode) } = options;
  return { ...options, mode, kafka, set: ["kraft.version=0", ...(options.set ?? [])] };
}

/** Throws UsageError for what the user can fix. */
export function fixable<Result>(action: () => Result): Result {
  try {
    return action();
  } catch (error) {
    throw error instanceof CannotRunKafka ? new UsageError(error.message) : error;
  }
}

/** For commands to paste: `code` as of a result. */
export function realWords(code: string | null | undefined): Override[] {
  if (code === null || code === undefined) return [];
  return [{ key: "real", value: code.includes("/") ? code : "" }];
}
