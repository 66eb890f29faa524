/** Parses `--real`, the options that go with it, and `--kafka`. */
import { existsSync, readdirSync } from "node:fs";
import { resolve } from "node:path";
import type { ImpliedCluster } from "../../campaign/extension.ts";
import { isFolder } from "../../campaign/files/paths.ts";
import {
  changesOf,
  type JvmStart,
  type KafkaChanges,
  type RealKafka,
} from "../../cluster/backend.ts";
import { CannotRunKafka } from "../../cluster/errors.ts";
import { releaseNamed, zooKeeperNamed } from "../../cluster/real-releases.ts";
import { findRelease, newestWith } from "../../scenario/cluster/kafka-release.ts";
import type { Override } from "../../scenario/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { orElse } from "../../util/or-else.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { Io } from "../io.ts";
import { hasJavaClients, patchesClients, type SettingsOptions } from "./settings-option.ts";

export interface RealOptions {
  /** True to run a Kafka release, or the path of a folder of jars. */
  readonly real?: string | true;
  /** Start fresh JVMs instead of restoring a warm one. */
  readonly cold?: boolean;
  /** A jar or folder whose classes replace Kafka's. */
  readonly patch?: string;
  /** The release or folder of jars to measure changed code against. */
  readonly base?: string;
  readonly assertions?: boolean;
  readonly jvmOption?: readonly string[];
  /** The ZooKeeper release. */
  readonly zookeeper?: string;
  /** The Kafka release. */
  readonly kafka?: string;
  readonly mode?: string;
  readonly clients?: string;
}

/** Returns the requested real Kafka, or null for the model. Throws UsageError. */
export function wantedKafka(options: RealOptions, io: Pick<Io, "cwd">): RealKafka | null {
  const { real, cold } = options;
  if (real !== undefined) {
    const changes = readChanges(options, io);
    return {
      real: codeOf(real, withSetRelease(options), io),
      jvmStart: readJvmStart(options),
      ...changes,
    };
  }
  const { patch: _patch, ...ofBrokers } = options;
  rejectChanges(
    patchesClients(options) ? ofBrokers : options,
    "needs --real, because the model has no JVMs",
  );
  if (cold === true && !hasJavaClients(options))
    throw new UsageError("--cold: needs --real, because the model has no JVMs");
  return null;
}

export function readChanges(options: RealOptions, { cwd }: Pick<Io, "cwd">): KafkaChanges {
  const { patch, base, assertions, jvmOption: jvmOptions, zookeeper } = options;
  if (patch === "") throw new UsageError("--patch: expected a folder of class files, or a jar");
  return changesOf({
    patch: patch && resolve(cwd, patch),
    base: base === undefined ? base : readBase(base, cwd),
    sameStart: patch !== undefined || base !== undefined,
    assertions,
    jvmOptions,
    zookeeper: zookeeper === undefined ? zookeeper : fixable(() => zooKeeperNamed(zookeeper)),
  });
}

/** Any version on Maven Central can be a base, because it does not have to run. */
function readBase(base: string, cwd: string): string {
  if (/^\d+\.\d+\.\d+$/.test(base)) return base;
  if (/^\d+\.\d+$/.test(base))
    return findRelease(base)?.modes.includes("kraft") ? releaseNamed(base) : `${base}.0`;
  if (base !== "" && existsSync(resolve(cwd, base))) return resolve(cwd, base);
  throw new UsageError(`--base ${base}: expected a release such as 4.4.0, or a folder of jars`);
}

/** Throws UsageError with this reason if an option changes real Kafka. */
export function rejectChanges(options: RealOptions, reason: string): void {
  const [first] = changeOverrides({ ...options, jvmOptions: options.jvmOption ?? [] });
  if (first !== undefined) throw new UsageError(`--${first.key}: ${reason}`);
}

export function readJvmStart({ cold }: Pick<RealOptions, "cold">): JvmStart {
  return cold === true ? "cold" : "warm";
}

function codeOf(
  real: string | true,
  { kafka, mode }: RealOptions,
  { cwd }: Pick<Io, "cwd">,
): string {
  if (real === true) return fixable(() => releaseNamed(kafka ?? defaultRelease(mode)));
  const folder = resolve(cwd, real);
  if (isFolder(folder)) return folder;
  throw new UsageError(
    `--real ${real}: no such folder. Omit the folder to run a Kafka release, and put the flag after the inputs`,
  );
}

/** Printed commands write `--set kafka=4.1` as `--kafka 4.1`, so both must select the same jars. */
function withSetRelease<O extends Pick<SettingsOptions, "kafka" | "set">>(options: O): O {
  const kafka = options.set?.findLast((one) => one.startsWith("kafka="))?.split("=")[1];
  return kafka !== undefined && findRelease(kafka) !== undefined ? { ...options, kafka } : options;
}

/** Returns the newest release that supports the metadata mode. */
function defaultRelease(mode: string | undefined): string {
  return newestWith(mode === "zookeeper" ? mode : "kraft").name;
}

/** True if the flags select a release on which trials run only with ZooKeeper. */
export function needsZooKeeper(options: Pick<SettingsOptions, "kafka" | "set">): boolean {
  return findRelease(withSetRelease(options).kafka ?? "")?.modes.includes("kraft") === false;
}

/** False if the user's jars lack ZooKeeper, or if a patch is for the default release. */
export function canRunZooKeeper({ real, patch }: RealKafka, options: RealOptions): boolean {
  if (typeof options.real !== "string")
    return patch === undefined || withSetRelease(options).kafka !== undefined;
  return orElse(() => readdirSync(real), []).some((name) => /^zookeeper-\d/.test(name));
}

/** Real Kafka defaults to KRaft, if its release has that. */
export function forRealCode(
  given: SettingsOptions & RealOptions,
): SettingsOptions & { readonly implied: ImpliedCluster } {
  const options = withSetRelease(given);
  const { mode = needsZooKeeper(options) ? "zookeeper" : "kraft", kafka = defaultRelease(mode) } =
    options;
  const implied = {
    ...(options.kafka === undefined && typeof options.real !== "string" && { kafka }),
    ...(options.mode === undefined && mode === "kraft" && { mode }),
  };
  return { ...options, mode, kafka, implied, set: ["fit=real", ...(options.set ?? [])] };
}

/** Returns the `--mode` and `--kafka` that select a recorded trial's cluster. */
export function clusterOptionsOf({ cluster, kafka }: Scenario): { mode: string; kafka: string } {
  const mode = cluster.zookeeper > 0 ? "zookeeper" : "kraft";
  return {
    mode,
    kafka: (typeof kafka === "object" ? kafka.version : kafka) ?? defaultRelease(mode),
  };
}

/** Converts setup errors that the user can fix into UsageError. */
export function fixable<Result>(action: () => Result): Result {
  try {
    return action();
  } catch (error) {
    throw error instanceof CannotRunKafka ? new UsageError(error.message) : error;
  }
}

/** Returns the overrides that put `--real` and its options into printed commands. */
export function realOverrides(kafka: RealKafka | null): Override[] {
  if (kafka === null) return [];
  const real = { key: "real", value: kafka.real.includes("/") ? kafka.real : "" };
  const cold = kafka.jvmStart === "cold" ? [{ key: "cold", value: "" }] : [];
  return [real, ...cold, ...changeOverrides(kafka)];
}

export function changeOverrides(changes: KafkaChanges): Override[] {
  const { patch, base, assertions, jvmOptions = [], zookeeper } = changes;
  return [
    ...(zookeeper === undefined ? [] : [{ key: "zookeeper", value: zookeeper }]),
    ...(patch === undefined ? [] : [{ key: "patch", value: patch }]),
    ...(base === undefined ? [] : [{ key: "base", value: base }]),
    ...(assertions === true ? [{ key: "assertions", value: "" }] : []),
    ...jvmOptions.map((value) => ({ key: "jvm-option", value })),
  ];
}
