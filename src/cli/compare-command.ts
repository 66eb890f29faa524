/** `trial compare`: stories in the simulator and on a real Kafka, and where the two differ. */
import { join, resolve } from "node:path";
import { NoJava } from "../apps/jvm/index.ts";
import { packageRoot } from "../campaign/library.ts";
import { CannotCompare } from "../real-kafka/java-helpers.ts";
import { CannotRunKafka } from "../real-kafka/limits.ts";
import { modeOf } from "../scenario/mode.ts";
import { StoryError } from "../stories/arguments.ts";
import { type Comparison, compareStory, type Script } from "../stories/real/compare.ts";
import { readCompared, withComparison, writeCompared } from "../stories/real/compared.ts";
import { installStoryCode } from "../stories/real/story-code.ts";
import {
  findVersion,
  type KafkaVersion,
  PROTOCOLS,
  RELEASE_NAMES,
  VERSIONS,
  type WantedVersion,
} from "../stories/real/versions.ts";
import { clusterOf, isToldIn, rehearse } from "../stories/script.ts";
import { paint } from "../ui/report/terminal/text.ts";
import { UsageError } from "../util/usage-error.ts";
import { ExitCode } from "./exit-code.ts";
import type { Io } from "./io.ts";
import { findStory, type StoryFile, shippedStories } from "./story-files.ts";

export interface CompareOptions {
  readonly kafka?: string;
  readonly protocol?: string;
  readonly mode?: string;
  readonly logs?: string;
  readonly write?: boolean;
  readonly json?: boolean;
}

export async function compareCommandLine(
  names: readonly string[],
  options: CompareOptions,
  io: Io,
): Promise<ExitCode> {
  const comparisons: Comparison[] = [];
  for (const plan of plans(names, options, io)) {
    comparisons.push(...(await compareOn(plan, options, io)));
  }
  if (options.json === true) io.out(`${JSON.stringify({ comparisons })}\n`);
  const differ = comparisons.some(({ differences }) => differences.length > 0);
  return differ ? ExitCode.VIOLATED : ExitCode.HELD;
}

/** What runs on one version. */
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
    return isToldIn(text, version.mode) && clusterOf(text, version.features) !== null;
  });
  return [{ version, scripts: reported.map((story) => scriptOf(story, version)) }];
}

/**
 * All stories run on the newest version, their clusters of older generations each on the first like it; and
 * on every version in KRaft mode.
 */
function allPlans(stories: readonly StoryFile[]): Plan[] {
  const known = new Set<string>();
  return VERSIONS.map((version) => {
    const chosen = stories.filter(({ name, text }) => {
      const cluster = clusterOf(text, version.features);
      const like = `${name} ${cluster} ${version.mode === "kraft" ? version.name : ""}`;
      const isNew = !known.has(like);
      known.add(like);
      return isNew && cluster !== null && isToldIn(text, version.mode);
    });
    return { version, scripts: chosen.map((story) => scriptOf(story, version)) };
  });
}

/** Ctrl-C ends this program at once, and its JVMs and their files with it. */
async function compareOn(
  { version, scripts }: Plan,
  options: CompareOptions,
  io: Io,
): Promise<Comparison[]> {
  if (scripts.length === 0) return [];
  const say = (text: string) => io.err(`${text}\n`);
  const print = options.json === true ? io.err : io.out;
  const logs = options.logs === undefined ? null : resolve(io.cwd, options.logs);
  try {
    const code = await installStoryCode(version, join(packageRoot(), "dist", "java"), say);
    return scripts.map((script) => {
      const comparison = compareStory(script, { version, code, logs, say });
      if (options.write === true) keep(comparison);
      print(format(comparison, io.colour));
      return comparison;
    });
  } catch (error) {
    const isFixable = [CannotCompare, CannotRunKafka, NoJava].some((kind) => error instanceof kind);
    throw isFixable ? new UsageError((error as Error).message) : error;
  }
}

function wantedOf({ kafka = "3.9.2", protocol, mode }: CompareOptions): WantedVersion {
  const asked = modeOf(mode === undefined ? [] : [{ key: "mode", value: mode }]);
  return { release: kafka, protocol: protocol ?? null, mode: asked.mode };
}

/** A story of KRaft runs in that mode by itself. */
function versionFor({ name, text }: StoryFile, wanted: WantedVersion): KafkaVersion {
  const isKRaft = !isToldIn(text, "zookeeper");
  const version = versionOf(
    isKRaft && wanted.mode === null ? { ...wanted, mode: "kraft" } : wanted,
  );
  if (isToldIn(text, version.mode)) return version;
  const needed = isKRaft ? "controllers of KRaft" : "ZooKeeper";
  throw new UsageError(`${name} is about ${needed}, which Kafka ${version.name} has not`);
}

function versionOf(wanted: WantedVersion): KafkaVersion {
  const { release, protocol, mode } = wanted;
  const version = findVersion(wanted);
  if (version !== undefined) return version;
  if (findVersion({ release, protocol: null, mode: null }) === undefined) {
    const known = RELEASE_NAMES.join(", ");
    throw new UsageError(`--kafka ${release}: no such version here. Known: ${known}.`);
  }
  if (findVersion({ release, protocol: null, mode }) === undefined) {
    throw new UsageError(
      `--kafka ${release}: it is compared in the other mode only, not in ${mode}`,
    );
  }
  const known = PROTOCOLS.map(({ name }) => name).join(", ");
  throw new UsageError(
    mode === "kraft" || findVersion({ release, protocol: null, mode: "zookeeper" }) === undefined
      ? `--protocol ${protocol}: only brokers of a cluster with ZooKeeper speak older protocols`
      : `--protocol ${protocol}: no such protocol here. Known: ${known}.`,
  );
}

/** Each story as soon as it is compared: all of them take long. */
function keep(comparison: Comparison): void {
  const root = packageRoot();
  writeCompared(root, withComparison(readCompared(root), comparison));
}

function scriptOf({ name, text }: StoryFile, version: KafkaVersion): Script {
  try {
    return { name, steps: rehearse(text, version) };
  } catch (error) {
    if (error instanceof StoryError) throw new UsageError(`${name}: ${error.message}`);
    throw error;
  }
}

function format(comparison: Comparison, colour: boolean): string {
  const { story, kafka, lines, differences, modelOnly, seconds } = comparison;
  const colours = paint(colour);
  const text: string[] = [];
  for (const { line, command, simulated, real } of differences) {
    text.push(`  line ${line}: ${command}`);
    for (const one of simulated) text.push(colours.red(`    simulated  ${one}`));
    for (const one of real) text.push(colours.green(`    real       ${one}`));
  }
  for (const { line, command, why } of modelOnly) {
    text.push(`  line ${line}: ${command}`, `    only in the model: ${why}`);
  }
  const differ = `${differences.length} of the commands differ`;
  const result = lines === 0 ? "not run" : differences.length === 0 ? "the same" : differ;
  text.push(`${story}  Kafka ${kafka}  ${lines} lines, ${result}  ${seconds} s`);
  return `${text.join("\n")}\n`;
}
