/**
 * Turns a story into a script: the commands for one cluster, each with the model's output. `trial
 * compare` runs the script on real Kafka and compares the output.
 *
 * The comment `# only in the model: why` above a command skips that command on real Kafka.
 */
import { inKRaftTerms } from "../faults/kraft-terms.ts";
import { BROKER_DEFAULTS, type BrokerConfigKey } from "../model/kafka/config.ts";
import type { Mode } from "../scenario/cluster/mode.ts";
import { StoryError } from "./arguments.ts";
import { parseStory, type StoryCommand, splitCommand } from "./format.ts";
import { Interpreter } from "./story.ts";
import type { Features } from "./versions.ts";

export interface ScriptStep {
  /** 1-based line in the file. */
  readonly line: number;
  readonly text: string;
  readonly printed: readonly string[];
  readonly modelOnly: string | null;
  /** The checks that the model violated during this command. The last one includes the final checks. */
  readonly violated: readonly string[];
}

/** The Kafka version and the metadata mode to run a story with. */
export interface Setting {
  readonly features: Features;
  /** The feature switches of its producers. */
  readonly producer?: Features;
  readonly mode: Mode;
  /** The version on Maven Central. */
  readonly release?: string;
}

/** Commands that need ZooKeeper, or a controller that sends requests to brokers. */
const NEEDS_ZOOKEEPER = [
  /^(zk|session|leader-and-isr|stop-replica) /,
  /^(show|wait) (znode|zookeeper|controller|zk-leader|no-zk-leader)\b/,
  /\b(LeaderAndIsr|UpdateMetadata|StopReplica)\./,
];

/**
 * True if a story can run in a metadata mode. The comment `# only with ZooKeeper: why` excludes
 * KRaft for a story that would end differently there.
 */
export function supportsMode(text: string, mode: Mode): boolean {
  const commands = commandsOf(text).map((command) => splitCommand(command.text).command);
  const isKRaft = commands.some((command) => /^cluster\b.* controllers=[1-9]/.test(command));
  if (mode === "zookeeper") return !isKRaft;
  if (/^\s*# only with ZooKeeper: /m.test(text)) return false;
  return isKRaft || !commands.some((command) => NEEDS_ZOOKEEPER.some((one) => one.test(command)));
}

/** Commands that would behave differently with a single controller. */
const NEEDS_QUORUM = /\b(zk|ctl|controller\b)|^(kill|stop|pause|wipe|power-off) .*zookeeper/;
const MODEL_ONLY = /^\s*# only in the model: (.+)$/;

/**
 * Runs a story on the model of one Kafka version, with its feature switches and, as `variant`, its
 * known bug. A ZooKeeper story can be translated to KRaft. Of several clusters, only the one that
 * matches the version runs. Throws StoryError.
 */
export function runScript(text: string, setting: Setting): ScriptStep[] {
  const { features, producer = {}, mode, release = "" } = setting;
  const lines = text.split("\n");
  const commands = commandsOf(text);
  const selected = clusterOf(text, features);
  if (selected === null) {
    const planted = commands
      .filter(({ text }) => splitCommand(text).createsCluster)
      .map(({ text }) => / variant=(\S+)/.exec(text)?.[1]);
    throw new StoryError(
      planted.every((one) => one !== undefined && one !== features["variant"])
        ? `variant=${planted[0]} changes the model, and this Kafka version does not behave that way`
        : "none of its clusters matches this Kafka version",
    );
  }
  // Use one controller where possible, because a real one costs as much as a broker.
  const controllers = commands.some(({ text }) => NEEDS_QUORUM.test(text)) ? 3 : 1;
  const interpreter = new Interpreter();
  const steps: ScriptStep[] = [];
  const newViolations = (): string[] =>
    interpreter
      .violatedChecks()
      .filter((check) => !steps.some(({ violated }) => violated.includes(check)));
  for (const { line, text: written } of commands) {
    let { cluster, command, createsCluster } = splitCommand(written);
    // The declared findings are those of the story's own clusters. A comparison reports its own.
    if ((cluster !== "" && cluster !== selected) || command === "findings") continue;
    if (createsCluster) command = `${inMode(command, mode, controllers)}${optionsOf(features)}`;
    else if (mode === "kraft") command = inKRaftTerms(command).replace(/\bzk(?=\d)/g, "ctl");
    if (command.startsWith("producer ")) command += optionsOf(producer);
    if (command.startsWith("producer ") && release.startsWith("2."))
      command = withDefaultsOf3(command);
    // Only the model can narrate events.
    command = command.replace(/ telling \S+/, "");
    const printed = interpreter.run({ line, text: command });
    const modelOnly = MODEL_ONLY.exec(lines[line - 2] ?? "")?.[1] ?? null;
    steps.push({ line, text: command, printed, modelOnly, violated: newViolations() });
  }
  interpreter.finish();
  const last = steps.pop();
  if (last !== undefined) steps.push({ ...last, violated: [...last.violated, ...newViolations()] });
  return steps;
}

/** Stories rely on the producer's defaults since Kafka 3.0 (KIP-679), which an older one must be given. */
function withDefaultsOf3(command: string): string {
  const isDecided =
    / (enable\.idempotence=|acks=[01]|retries=0|max\.in\.flight\S+=([6-9]|\d\d))/.test(command);
  return (
    command +
    optionsOf({
      ...(!command.includes(" acks=") && { acks: "all" }),
      ...(!isDecided && { "enable.idempotence": true }),
    })
  );
}

function optionsOf(features: Features): string {
  return Object.entries(features)
    .map(([key, value]) => ` ${key}=${value}`)
    .join("");
}

/**
 * Translates `cluster` to KRaft, with one controller per ZooKeeper server that it names, or else
 * `controllers`.
 */
function inMode(options: string, mode: Mode, controllers: number): string {
  if (mode === "zookeeper" || / controllers=/.test(options)) return options;
  const servers = / zookeeper=(\d+)/.exec(options)?.[1] ?? controllers;
  return `${options.replace(/ zookeeper=\d+/, "")} controllers=${servers}`;
}

function commandsOf(text: string): StoryCommand[] {
  return parseStory(text).flatMap((part) => (part.kind === "prose" ? [] : part.commands));
}

/**
 * The name of the cluster whose switches match this version most specifically. It is empty if the
 * story has only one cluster, and null if none matches.
 */
export function clusterOf(story: string, features: Features): string | null {
  const clusters = commandsOf(story).flatMap(({ text }) => {
    const { cluster: name, command, createsCluster } = splitCommand(text);
    if (!createsCluster) return [];
    const own = [...command.matchAll(/(feature\.\w+|eligible\S+|variant)=(\S+)/g)];
    const fits = own.every(
      ([, key, value]) =>
        value === String(features[key as string] ?? BROKER_DEFAULTS[key as BrokerConfigKey]),
    );
    return [{ name, own: own.length, fits }];
  });
  const fitting = clusters.filter(({ fits }) => fits).sort((a, b) => b.own - a.own);
  return clusters.length === 0 ? "" : (fitting[0]?.name ?? null);
}
