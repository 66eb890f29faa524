/**
 * A story as one list of commands for one cluster, each with what the simulator prints: what another
 * cluster can be asked to do, and be measured by.
 *
 * A comment line `# only in the model: why` above a command says that a real cluster cannot do it.
 */
import { inKRaftWords } from "../faults/kraft-words.ts";
import { BROKER_DEFAULTS, type BrokerConfigKey } from "../model/kafka/config.ts";
import type { Mode } from "../scenario/mode.ts";
import { StoryError } from "./arguments.ts";
import { parseStory, type StoryCommand, splitCommand } from "./format.ts";
import { Interpreter } from "./story.ts";

export interface ScriptStep {
  /** 1-based line in the file. */
  readonly line: number;
  readonly text: string;
  readonly printed: readonly string[];
  readonly modelOnly: string | null;
}

type Features = { readonly [key: string]: boolean | string };

/** Which version of Kafka a story is to be about, and whether ZooKeeper or KRaft keeps its metadata. */
export interface Setting {
  readonly features: Features;
  /** The switches of its producers. */
  readonly producer?: Features;
  readonly mode: Mode;
}

/** What only ZooKeeper has, or a controller that sends brokers requests. */
const OF_ZOOKEEPER = [
  /^(zk|session|leader-and-isr|stop-replica) /,
  /^(show|wait) (znode|zookeeper|controller|zk-leader|no-zk-leader)\b/,
  /\b(LeaderAndIsr|UpdateMetadata|StopReplica)\./,
];

/**
 * Whether a story can be told with that control plane: one of KRaft has none of ZooKeeper's words. A line
 * `# only with ZooKeeper: why` says that it would end otherwise.
 */
export function isToldIn(text: string, mode: Mode): boolean {
  const commands = commandsOf(text).map((command) => splitCommand(command.text).command);
  const isKRaft = commands.some((command) => /^cluster\b.* controllers=[1-9]/.test(command));
  if (mode === "zookeeper") return !isKRaft;
  if (/^\s*# only with ZooKeeper: /m.test(text)) return false;
  return isKRaft || !commands.some((command) => OF_ZOOKEEPER.some((one) => one.test(command)));
}

/** What goes otherwise with a single controller. */
const OF_ONE_SERVER = /\b(zk|ctl|controller\b)|^(kill|stop|pause|wipe|power-off) .*zookeeper/;
const MODEL_ONLY = /^\s*# only in the model: (.+)$/;

/**
 * Runs a story in the simulator with the switches of one version of Kafka, and the bug that it has, as
 * `variant`; one of ZooKeeper also with controllers of KRaft. Of several clusters side by side it takes the one of this version. Throws StoryError,
 * with the line.
 */
export function rehearse(text: string, { features, producer = {}, mode }: Setting): ScriptStep[] {
  const lines = text.split("\n");
  const commands = commandsOf(text);
  const actor = clusterOf(text, features);
  if (actor === null) throw new StoryError("none of its clusters is of this version of Kafka");
  // Each real one costs as much as a broker.
  const controllers = commands.some(({ text }) => OF_ONE_SERVER.test(text)) ? 3 : 1;
  const interpreter = new Interpreter();
  const steps: ScriptStep[] = [];
  for (const { line, text: written } of commands) {
    let { cluster, command, createsCluster } = splitCommand(written);
    // The declared findings are those of the story's own clusters, and real Kafka reports none.
    if ((cluster !== "" && cluster !== actor) || command === "findings") continue;
    if (createsCluster) command = `${inMode(command, mode, controllers)}${optionsOf(features)}`;
    else if (mode === "kraft") command = inKRaftWords(command).replace(/\bzk(?=\d)/g, "ctl");
    if (command.startsWith("producer ")) command += optionsOf(producer);
    // What happens meanwhile only the simulator can tell.
    command = command.replace(/ telling \S+/, "");
    const printed = interpreter.run({ line, text: command });
    const modelOnly = MODEL_ONLY.exec(lines[line - 2] ?? "")?.[1] ?? null;
    steps.push({ line, text: command, printed, modelOnly });
  }
  return steps;
}

function optionsOf(features: Features): string {
  return Object.entries(features)
    .map(([key, value]) => ` ${key}=${value}`)
    .join("");
}

/** The options of `cluster`, with as many controllers as it names ZooKeeper servers, or else `controllers`. */
function inMode(options: string, mode: Mode, controllers: number): string {
  if (mode === "zookeeper" || / controllers=/.test(options)) return options;
  const servers = / zookeeper=(\d+)/.exec(options)?.[1] ?? controllers;
  return `${options.replace(/ zookeeper=\d+/, "")} controllers=${servers}`;
}

function commandsOf(text: string): StoryCommand[] {
  return parseStory(text).flatMap((part) => (part.kind === "prose" ? [] : part.commands));
}

/**
 * The name of the cluster whose own switches are nearest to this version's; empty for the only one, null where
 * none is of this version.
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
