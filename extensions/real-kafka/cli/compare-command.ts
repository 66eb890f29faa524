/** `trial compare` runs stories on the model and on real Kafka, and reports the differences. */

import { resolve } from "node:path";
import { packageRoot } from "../../../src/campaign/library.ts";
import { ExitCode } from "../../../src/cli/exit-code.ts";
import type { Io } from "../../../src/cli/io.ts";
import { progressLog } from "../../../src/cli/progress-line.ts";
import { readJvmStart } from "../../../src/cli/request/real-option.ts";
import {
  findStory,
  type StoryFile,
  shippedStories,
} from "../../../src/cli/validate/story-files.ts";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import { modeOf } from "../../../src/scenario/cluster/mode.ts";
import { formatTime } from "../../../src/sim/index.ts";
import { StoryError } from "../../../src/stories/arguments.ts";
import { clusterOf, runScript, supportsMode } from "../../../src/stories/script.ts";
import {
  findVersion,
  type KafkaVersion,
  PROTOCOLS,
  RELEASE_NAMES,
  VERSIONS,
  type WantedVersion,
} from "../../../src/stories/versions.ts";
import { paint } from "../../../src/ui/report/terminal/text.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { readCompared, writeCompared } from "../../../src/validate/claims/compared.ts";
import { NoJava } from "../../runtime/jvm/index.ts";
import { platformObstacle } from "../../runtime/platform.ts";
import { type Comparison, compareStory, hasFailed, type Script } from "../stories/compare.ts";
import { withComparison } from "../stories/compared.ts";
import { installStoryCode } from "../stories/story-code.ts";
import { installOptions } from "./real-setup.ts";

export interface CompareOptions {
  readonly kafka?: string;
  readonly protocol?: string;
  readonly mode?: string;
  readonly logs?: string;
  readonly cold?: boolean;
  readonly write?: boolean;
  readonly json?: boolean;
}

export async function compareCommandLine(
  names: readonly string[],
  options: CompareOptions,
  io: Io,
): Promise<ExitCode> {
  // Planning runs the stories on the model, which takes a while.
  const obstacle = platformObstacle("real Kafka");
  if (obstacle !== null) throw new UsageError(obstacle);
  const comparisons: Comparison[] = [];
  for (const plan of plans(names, options, io)) {
    comparisons.push(...(await compareOn(plan, options, io)));
  }
  if (options.json === true) io.out(`${JSON.stringify({ comparisons })}\n`);
  return comparisons.some(hasFailed) ? ExitCode.VIOLATED : ExitCode.HELD;
}

/** The stories to run on one Kafka version. */
interface Plan {
  readonly version: KafkaVersion;
  readonly scripts: readonly Script[];
}

function plans(names: readonly string[], options: CompareOptions, io: Io): Plan[] {
  const wanted = wantedOf(options);
  if (names.length > 0) {
    const scripts = new Map<KafkaVersion, Script[]>();
    for (const name of names) {
      const story = findStory(name, io.cwd);
      const version = versionFor(story, wanted);
      scripts.set(version, [...(scripts.get(version) ?? []), scriptOf(story, version)]);
    }
    return [...scripts].map(([version, chosen]) => ({ version, scripts: chosen }));
  }
  const stories = shippedStories();
  const { kafka, protocol, mode } = options;
  if ((kafka ?? protocol ?? mode) === undefined) return allPlans(stories);
  const version = versionOf(wanted);
  const reported = stories.filter(({ text }) => {
    return supportsMode(text, version.mode) && clusterOf(text, version.features) !== null;
  });
  return [{ version, scripts: reported.map((story) => scriptOf(story, version)) }];
}

/**
 * With ZooKeeper, each cluster of a story runs on the newest version that matches its feature
 * switches. In KRaft mode, it runs on every version.
 */
function allPlans(stories: readonly StoryFile[]): Plan[] {
  const known = new Set<string>();
  return VERSIONS.map((version) => {
    const chosen = stories.filter(({ name, text }) => {
      const cluster = clusterOf(text, version.features);
      const like = `${name} ${cluster} ${version.mode === "kraft" ? version.name : ""}`;
      const isNew = !known.has(like);
      known.add(like);
      return isNew && cluster !== null && supportsMode(text, version.mode);
    });
    return { version, scripts: chosen.map((story) => scriptOf(story, version)) };
  });
}

/** Ctrl-C ends this process immediately. Its JVMs are killed and their files removed. */
async function compareOn(
  { version, scripts }: Plan,
  options: CompareOptions,
  io: Io,
): Promise<Comparison[]> {
  if (scripts.length === 0) return [];
  const say = progressLog(io);
  const print = options.json === true ? io.err : io.out;
  const logs = options.logs === undefined ? null : resolve(io.cwd, options.logs);
  try {
    const installing = installOptions(readJvmStart(options), io);
    const code = await installStoryCode(version, installing);
    return scripts.map((script) => {
      const comparison = compareStory(script, { version, code, logs, say });
      if (options.write === true) io.outputs.attempt(() => keep(comparison));
      print(format(comparison, io.color));
      return comparison;
    });
  } catch (error) {
    const isFixable = [CannotRunKafka, NoJava].some((kind) => error instanceof kind);
    throw isFixable ? new UsageError((error as Error).message) : error;
  }
}

function wantedOf({ kafka = "3.9.2", protocol, mode }: CompareOptions): WantedVersion {
  const wanted = modeOf(mode === undefined ? [] : [{ key: "mode", value: mode }]);
  return { release: kafka, protocol: protocol ?? null, mode: wanted.mode };
}

/** A KRaft story selects KRaft mode automatically. */
function versionFor({ name, text }: StoryFile, wanted: WantedVersion): KafkaVersion {
  const isKRaft = !supportsMode(text, "zookeeper");
  const version = versionOf(
    isKRaft && wanted.mode === null ? { ...wanted, mode: "kraft" } : wanted,
  );
  if (supportsMode(text, version.mode)) return version;
  const needed = isKRaft ? "KRaft" : "ZooKeeper";
  throw new UsageError(`${name} needs ${needed}, which Kafka ${version.name} does not use`);
}

function versionOf(wanted: WantedVersion): KafkaVersion {
  const { release, protocol, mode } = wanted;
  const version = findVersion(wanted);
  if (version !== undefined) return version;
  if (findVersion({ release, protocol: null, mode: null }) === undefined) {
    const known = RELEASE_NAMES.join(", ");
    throw new UsageError(`--kafka ${release}: unsupported version. Supported: ${known}.`);
  }
  if (findVersion({ release, protocol: null, mode }) === undefined) {
    throw new UsageError(`--kafka ${release}: this version cannot be compared in ${mode} mode`);
  }
  const known = PROTOCOLS.map(({ name }) => name).join(", ");
  throw new UsageError(
    mode === "kraft" || findVersion({ release, protocol: null, mode: "zookeeper" }) === undefined
      ? `--protocol ${protocol}: older inter-broker protocols need ZooKeeper mode`
      : `--protocol ${protocol}: unsupported protocol. Supported: ${known}.`,
  );
}

/** Saves each result immediately, because a full comparison takes a long time. */
function keep(comparison: Comparison): void {
  const root = packageRoot();
  writeCompared(root, withComparison(readCompared(root), comparison));
}

function scriptOf({ name, text }: StoryFile, version: KafkaVersion): Script {
  try {
    return { name, steps: runScript(text, version) };
  } catch (error) {
    if (error instanceof StoryError) throw new UsageError(`${name}: ${error.message}`);
    throw error;
  }
}

export function format(comparison: Comparison, color: boolean): string {
  const { story, kafka, lines, differences, violations, evaluated, modelOnly, seconds } =
    comparison;
  const colors = paint(color);
  const text: string[] = [];
  for (const { line, command, simulated, real } of differences) {
    text.push(`  line ${line}: ${command}`);
    for (const one of simulated) text.push(colors.red(`    simulated  ${one}`));
    for (const one of real) text.push(colors.green(`    real       ${one}`));
  }
  for (const { check, at, observed, alsoInModel } of violations) {
    const heading = `  ${check} was violated at ${formatTime(at, 3)}`;
    text.push(alsoInModel ? `${heading}, as in the model` : colors.red(heading), `    ${observed}`);
  }
  for (const { name, evidence, check, at, observed, because } of comparison.knownBugs) {
    const kind = evidence === "model" ? "suspected" : "known";
    const heading = `  ${kind} Kafka bug ${name} made ${check} fail at ${formatTime(at, 3)}`;
    text.push(colors.yellow(heading), `    ${observed}`, `    ${because}`);
  }
  for (const check of comparison.violatedOnlyInModel) {
    const onReal = evaluated.includes(check) ? "not" : "was not evaluated";
    text.push(colors.red(`  ${check} was violated in the model, but ${onReal} on real Kafka`));
  }
  for (const { line, command, why } of modelOnly) {
    text.push(`  line ${line}: ${command}`, `    only in the model: ${why}`);
  }
  const differ = `${differences.length} ${differences.length === 1 ? "command differs" : "commands differ"}`;
  const result = lines === 0 ? "not run" : differences.length === 0 ? "identical" : differ;
  const inPart = comparison.partial.length === 0 ? "" : ` (${comparison.partial.length} in part)`;
  const checked = `, ${evaluated.length} checks evaluated${inPart}, ${violations.length} violated`;
  const { length } = comparison.violatedOnlyInModel;
  const inModel = length === 0 ? "" : `, ${length} violated only in the model`;
  const summary = `${lines} lines, ${result}${evaluated.length === 0 ? "" : checked}${inModel}`;
  text.push(`${story}  Kafka ${kafka}  ${summary}  ${seconds} s`);
  return `${text.join("\n")}\n`;
}
