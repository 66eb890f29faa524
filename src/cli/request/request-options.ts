/** Reads the flags that every command with a scenario shares. */

import type { Ambiguity, RolloutRequest } from "../../campaign/given-settings.ts";
import { parseText, type ScenarioSource } from "../../campaign/library.ts";
import { readSettingsFiles } from "../../campaign/settings-files.ts";
import { shellWord } from "../../campaign/shell-word.ts";
import type { TrialRequest } from "../../campaign/trial-request.ts";
import type { RealKafka } from "../../cluster/backend.ts";
import { ZOOKEEPER_ALONE } from "../../cluster/backend.ts";
import { ZOOKEEPER_RELEASE } from "../../model/zookeeper/config.ts";
import { isFields } from "../../scenario/fields.ts";
import type { Override } from "../../scenario/overrides.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import { UsageError } from "../../util/usage-error.ts";
import { isOlder } from "../../util/versions.ts";
import type { Io } from "../io.ts";
import { readVariant } from "../options.ts";
import {
  forRealCode,
  needsZooKeeper,
  type RealOptions,
  realRelease,
  wantedKafka,
} from "./real-option.ts";
import { flagOverrides, type SettingsOptions } from "./settings-option.ts";

export interface RequestOptions extends SettingsOptions, RealOptions {
  readonly variant?: string;
}

/** A request that only lacks its scenario. */
export interface RequestFlags extends Required<Omit<TrialRequest, "source" | "isServed">> {
  /** Null for the model. */
  readonly kafka: RealKafka | null;
  /** The overrides without those that `--real` implies. */
  readonly given: readonly Override[];
  /** Absent on real Kafka, which runs one release. */
  readonly ambiguity?: Ambiguity | undefined;
}

/**
 * Pass the scenarios, because they decide the release of `--real`, and a rollout reads `--config` in its own
 * way. Without any, only the files describe the cluster. Throws UsageError or ScenarioError.
 */
export function readRequest(
  written: RequestOptions,
  io: Pick<Io, "cwd" | "extensions">,
  sources: readonly ScenarioSource[] = [],
): RequestFlags {
  const options = written.zookeeper === undefined ? written : { mode: "zookeeper", ...written };
  const isReal = wantedKafka(options, io) !== null;
  const { config = [] } = options;
  const rollout = config.length === 0 ? null : rolloutRequest(sources, options);
  const flags = flagOverrides(options);
  const request = { config, cwd: io.cwd, flags, hasScenario: sources.length > 0, isReal, rollout };
  const { overrides: given, notes, ambiguity } = readSettingsFiles(request, io.extensions);
  const variant = readVariant(options.variant, io.cwd);
  if (isReal && variant !== null) {
    throw new UsageError(`--variant ${variant}: changes the model, so it cannot run on real Kafka`);
  }
  if (!isReal) return { variant, overrides: given, notes, kafka: null, given, ambiguity };
  const real = { ...options, kafka: realRelease(options, sources, given, io) };
  const ofFiles = given.filter((override) => !flags.includes(override));
  const overrides = [...ofFiles, ...flagOverrides(forRealCode(real))];
  return { variant, overrides, notes, kafka: wantedKafka(real, io), given };
}

function rolloutRequest(
  sources: readonly ScenarioSource[],
  options: RequestOptions,
): RolloutRequest | null {
  const plans = sources.map((source) => parseText(source).value["rollout"]).filter(isFields);
  if (plans.length === 0) return null;
  return {
    isMigration: plans.every((plan) => "controllers" in plan),
    sets: flagOverrides(options),
  };
}

/**
 * A rollout starts in the mode and on the release of its file, also with jars or a patch.
 * Returns the flags for these scenarios. Throws UsageError.
 */
export function forScenarios(
  flags: RequestFlags,
  sources: readonly ScenarioSource[],
  options: RequestOptions,
  io: Pick<Io, "cwd" | "extensions">,
): RequestFlags {
  const rollout = sources.find((source) => "rollout" in parseText(source).value);
  if (rollout === undefined) return forEnsembles(flags, sources, options, io);
  if (options.real === undefined) {
    throw new UsageError(
      `the model cannot migrate or upgrade a cluster. Add --real, as in: ${TRIAL_COMMAND} run ${shellWord(rollout.argument)} --real`,
    );
  }
  const start = startOf(rollout);
  const other = sources.find((source) => JSON.stringify(startOf(source)) !== JSON.stringify(start));
  if (other !== undefined) {
    throw new UsageError(
      `${rollout.argument} and ${other.argument} start on different clusters, so each needs its own campaign`,
    );
  }
  const { variant: _, ...others } = options;
  const mode = needsZooKeeper(options) && { mode: "zookeeper" };
  const { overrides, kafka } = readRequest({ ...start, ...mode, ...others }, io, sources);
  return { ...flags, overrides, kafka };
}

/** ZooKeeper's clients imply that mode, and an ensemble without brokers needs no Kafka. */
function forEnsembles(
  flags: RequestFlags,
  sources: readonly ScenarioSource[],
  options: RequestOptions,
  io: Pick<Io, "cwd" | "extensions">,
): RequestFlags {
  const files = flags.kafka === null ? [] : sources.map((source) => parseText(source).value);
  if (files.length === 0 || !files.every((file) => "zookeeperClients" in file)) return flags;
  const request = readRequest({ mode: "zookeeper", ...options }, io, sources);
  const { overrides, kafka } = request;
  const hasBrokers =
    files.some(({ cluster }) => !isFields(cluster) || cluster["brokers"] !== 0) ||
    overrides.some(({ key }) => key.endsWith("brokers"));
  // The user's own jars and classes may be ZooKeeper's.
  const isOwnCode = options.real !== true || (kafka?.patch ?? kafka?.base) !== undefined;
  if (kafka === null || hasBrokers || isOwnCode) return request;
  return {
    ...request,
    kafka: { zookeeper: ZOOKEEPER_RELEASE, ...kafka, real: ZOOKEEPER_ALONE },
  };
}

function startOf(source: ScenarioSource): Pick<RequestOptions, "mode" | "kafka"> {
  const { kafka = "3.9", mode, cluster } = parseText(source).value;
  const version = String(isFields(kafka) ? kafka["version"] : kafka);
  const isKRaft = !isOlder(version, "4.0") || (isFields(cluster) && "controllers" in cluster);
  return { kafka: version, mode: String(mode ?? (isKRaft ? "kraft" : "zookeeper")) };
}
