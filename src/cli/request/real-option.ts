/** Parses `--real`, the options that go with it, and `--kafka`. */
import { existsSync, readdirSync } from "node:fs";
import { resolve } from "node:path";
import { isFolder } from "../../campaign/files/paths.ts";
import { parseText, type ScenarioSource } from "../../campaign/library.ts";
import {
  changesOf,
  type JvmStart,
  type KafkaChanges,
  type RealKafka,
} from "../../cluster/backend.ts";
import { CannotRunKafka } from "../../cluster/errors.ts";
import { releaseNamed, zooKeeperNamed } from "../../cluster/real-releases.ts";
import { DEFAULT_KAFKA, findRelease, newestWith } from "../../scenario/cluster/kafka-release.ts";
import type { Override } from "../../scenario/overrides.ts";
import { releaseOfTrial, type Scenario } from "../../scenario/scenario.ts";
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
  { kafka = DEFAULT_KAFKA.name }: RealOptions,
  { cwd }: Pick<Io, "cwd">,
): string {
  if (real === true) return fixable(() => releaseNamed(kafka));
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

/** How many seeds show whether a scenario leaves its release to the seed. */
const SAMPLED_SEEDS = 32;

const NO_SCENARIO: ScenarioSource = { argument: "", file: "", text: "{}" };

/**
 * Returns the release that `--real` runs, which is the model's unless jars or a patch have their own.
 * `given` has the overrides of all flags. Throws UsageError or ScenarioError.
 */
export function realRelease(
  options: RealOptions & SettingsOptions & { readonly seed?: string },
  sources: readonly ScenarioSource[],
  given: readonly Override[],
  { cwd }: Pick<Io, "cwd">,
): string {
  const { kafka, real, patch, mode, seed } = withSetRelease(options);
  if (kafka !== undefined) return kafka;
  // A patch, or a build of trunk, is for the newest release.
  const newest = newestWith(mode === "zookeeper" ? mode : "kraft").name;
  if (typeof real === "string") return releaseOfJars(resolve(cwd, real)) ?? newest;
  if (patch !== undefined) return newest;
  const seeds =
    seed === undefined ? Array.from({ length: SAMPLED_SEEDS }, (_, i) => `${i + 1}`) : [seed];
  const overrides = [...given, { key: "fit", value: "real" }];
  const names = (sources.length === 0 ? [NO_SCENARIO] : sources).flatMap((source) => {
    const file = { ...parseText(source), isShipped: source.isShipped };
    return seeds.map((one) => releaseOfTrial(file, one, overrides).name);
  });
  const [name = DEFAULT_KAFKA.name, other] = new Set(names);
  if (other === undefined) return name;
  throw new UsageError(
    `these trials run on Kafka ${name} and on ${other}, but real Kafka runs one release at a time. Choose it with --kafka`,
  );
}

function releaseOfJars(folder: string): string | undefined {
  const versions = orElse(() => readdirSync(folder), []).flatMap(
    (name) => /^kafka_[\d.]+-(\d+\.\d+\.\d+)/.exec(name)?.[1] ?? [],
  );
  return findRelease(versions[0] ?? "")?.name;
}

/** True if the flags select a release on which trials run only with ZooKeeper. */
export function needsZooKeeper(options: Pick<SettingsOptions, "kafka" | "set">): boolean {
  return findRelease(withSetRelease(options).kafka ?? "")?.modes.includes("kraft") === false;
}

/** Adds the flags that `--real` implies. A release with both control planes leaves the choice to the scenario. */
export function forRealCode(given: SettingsOptions & { readonly kafka: string }): SettingsOptions {
  const [only, other] = findRelease(given.kafka)?.modes ?? [];
  const mode = only !== undefined && other === undefined && { mode: only };
  return { ...mode, ...given, set: ["fit=real", ...(given.set ?? [])] };
}

/** Returns the `--mode` and `--kafka` that select a recorded trial's cluster. */
export function clusterOptionsOf({ cluster, kafka }: Scenario): { mode: string; kafka: string } {
  const mode = cluster.zookeeper > 0 ? "zookeeper" : "kraft";
  return {
    mode,
    kafka: (typeof kafka === "object" ? kafka.version : kafka) ?? DEFAULT_KAFKA.name,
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
