/** Runs stories on a real Kafka, command by command, and tells where the simulator prints something else. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { BROKER_DEFAULTS } from "../../model/kafka/config.ts";
import type { Settings } from "../../real-kafka/broker-settings.ts";
import { archiveClasses } from "../../real-kafka/class-archive.ts";
import { refuseWithoutMemory } from "../../real-kafka/limits.ts";
import { temporaryFolder } from "../../real-kafka/temporary-folder.ts";
import { TIMEOUTS, type TimeoutName } from "../../scenario/timeouts.ts";
import { formatTime } from "../../sim/index.ts";
import { alterCommand, unregisterCommand } from "./administration.ts";
import {
  consumerCommand,
  outcomesCommand,
  pollCommand,
  producerCommand,
  sendCommand,
  transactionCommand,
} from "./clients.ts";
import { Cluster, type ClusterPlan } from "./cluster.ts";
import type { ControlPlane } from "./control-plane.ts";
import { cutCommand, healCommand, messageCommand, nodeCommand, powerOffCommand } from "./faults.ts";
import { KRaftPlane } from "./kraft-plane.ts";
import { runCommand, showCommand, waitCommand } from "./look.ts";
import { deleteGroupCommand, memberCommand, newsCommand, resetOffsetsCommand } from "./members.ts";
import {
  answersCommand,
  deleteTopicCommand,
  electCommand,
  epochEndCommand,
  fetchCommand,
  leaderAndIsrCommand,
  listOffsetsCommand,
  produceCommand,
  reassignCommand,
  stopReplicaCommand,
  topicCommand,
} from "./requests.ts";
import { Stage } from "./stage.ts";
import type { StoryCode } from "./story-code.ts";
import type { KafkaVersion } from "./versions.ts";
import { NotHere, type Script, type Step, type Words } from "./words.ts";
import { ZooKeeperPlane } from "./zookeeper-plane.ts";

type Command = (stage: Stage, words: Words, simulated: readonly string[]) => string[];

const COMMANDS: { readonly [name: string]: Command } = {
  topic: topicCommand,
  "delete-topic": deleteTopicCommand,
  produce: produceCommand,
  answers: answersCommand,
  fetch: fetchCommand,
  "epoch-end": epochEndCommand,
  "list-offsets": listOffsetsCommand,
  "stop-replica": stopReplicaCommand,
  "leader-and-isr": leaderAndIsrCommand,
  alter: alterCommand,
  unregister: unregisterCommand,
  elect: electCommand,
  reassign: reassignCommand,
  run: runCommand,
  wait: waitCommand,
  show: showCommand,
  kill: nodeCommand,
  start: nodeCommand,
  stop: nodeCommand,
  pause: nodeCommand,
  resume: nodeCommand,
  wipe: nodeCommand,
  "write-back": nodeCommand,
  "power-off": powerOffCommand,
  cut: cutCommand,
  clog: cutCommand,
  drop: messageCommand,
  delay: messageCommand,
  duplicate: messageCommand,
  heal: healCommand,
  producer: producerCommand,
  send: sendCommand,
  transaction: transactionCommand,
  outcomes: outcomesCommand,
  consumer: consumerCommand,
  poll: pollCommand,
  member: memberCommand,
  news: newsCommand,
  "delete-group": deleteGroupCommand,
  "reset-offsets": resetOffsetsCommand,
};

export interface Difference {
  readonly line: number;
  readonly command: string;
  readonly simulated: readonly string[];
  readonly real: readonly string[];
}

export interface Comparison {
  readonly story: string;
  readonly kafka: string;
  /** Its version; null in KRaft mode. */
  readonly zooKeeper: string | null;
  /** Lines that the simulator printed and the real cluster was asked for. */
  readonly lines: number;
  readonly differences: readonly Difference[];
  /** Commands that only the model can carry out, and why. */
  readonly modelOnly: readonly {
    readonly line: number;
    readonly command: string;
    readonly why: string;
  }[];
  /** Of all that happened on the real cluster: the same in each run. null: there was none. */
  readonly fingerprint: string | null;
  /** Of real time. */
  readonly seconds: number;
}

export interface Options {
  readonly version: KafkaVersion;
  readonly code: StoryCode;
  /** Keeps the files of the processes there; null: they go with the processes. */
  readonly logs: string | null;
  /** Tells what is being done. */
  readonly say: (text: string) => void;
}

/** In virtual time. No process outlives it, or this program. */
export function compareStory(script: Script, options: Options): Comparison {
  const { version, code, logs, say } = options;
  const began = performance.now();
  const temporary = temporaryFolder();
  const folder = join(logs ?? temporary.path, script.name.replaceAll(/[^\w.-]/g, "_"));
  // Of an earlier run: servers would go on with its data.
  rmSync(folder, { recursive: true, force: true });
  const ground = { folder, code, keepsLogs: logs !== null };
  try {
    const found = runSteps(script, (step) => new Cluster(planOf(step, version), ground), say);
    const seconds = Math.round((performance.now() - began) / 1000);
    if (found.fingerprint !== null) archiveClasses(code, folder, say);
    const { zooKeeper } = code;
    return { story: script.name, kafka: version.name, zooKeeper, ...found, seconds };
  } finally {
    temporary.remove();
  }
}

function runSteps(
  { steps }: Script,
  makeCluster: (first: Step) => Cluster,
  say: Options["say"],
): Pick<Comparison, "lines" | "differences" | "modelOnly" | "fingerprint"> {
  const differences: Difference[] = [];
  const modelOnly: { line: number; command: string; why: string }[] = [];
  let lines = 0;
  let stage: Stage | null = null;
  try {
    for (const step of steps) {
      const { line, text: command, printed } = step;
      try {
        if (step.modelOnly !== null) throw new NotHere(step.modelOnly);
        stage ??= new Stage(makeCluster(step));
        say(`${formatTime(stage.cluster.world.now, 3)} > ${command}`);
        const real = carryOutPatiently(stage, step);
        lines += printed.length;
        if (plain(printed) === plain(real)) continue;
        const hasDisks = stage.cluster.isKRaft && SEVERAL_DISKS.test(steps[0]?.text ?? "");
        if (hasDisks && withoutPartitionEpochs(printed) === withoutPartitionEpochs(real)) {
          modelOnly.push({ line, command, why: EPOCHS_OF_DISKS });
        } else differences.push({ line, command, simulated: printed, real });
      } catch (error) {
        if (!(error instanceof NotHere)) throw error;
        modelOnly.push({ line, command, why: error.message });
      }
      // Without a cluster there is nothing to go on with.
      if (stage === null) break;
    }
  } finally {
    stage?.cluster.world.close();
  }
  const fingerprint = stage?.cluster.world.fingerprint.toString() ?? null;
  return { lines, differences, modelOnly, fingerprint };
}

const SEVERAL_DISKS = / log\.dirs=\S+,/;
const EPOCHS_OF_DISKS =
  "the partition epoch: Kafka raises it when it writes down on which disk a replica lies";

function withoutPartitionEpochs(lines: readonly string[]): string {
  return plain(lines).replaceAll(/\/\d+ \[/g, " [");
}

/** What a story's `cluster` asks for. */
function planOf(step: Step, version: KafkaVersion): ClusterPlan {
  const { features, protocol, mode } = version;
  const words = step.words();
  const seed = words.option("seed") ?? "1";
  const variant = words.option("variant");
  if (variant !== null && variant !== features["variant"]) {
    throw new NotHere("a variant is wrong on purpose");
  }
  const preset = TIMEOUTS[(words.option("timeouts") ?? "default") as TimeoutName];
  const brokers = words.number("brokers", 3);
  if (brokers === 0) throw new NotHere("it is about ZooKeeper alone");
  if (words.option("combined") === "true" || words.option("voters") !== null) {
    throw new NotHere("real controllers are processes of their own here, and each has a vote");
  }
  const servers = words.number(mode === "kraft" ? "controllers" : "zookeeper", 3);
  const settings = realSettings({ ...preset.broker, ...words.configuration(BROKER_DEFAULTS) });
  refuseWithoutMemory(brokers + servers + 1);
  const plane = planeOf(version, servers, settings, preset.zookeeper.tickTime);
  if (protocol === null) return { seed, brokers, plane, settings };
  return {
    seed,
    brokers,
    plane,
    settings: { ...settings, "inter.broker.protocol.version": protocol },
  };
}

const ELIGIBLE_LEADERS = "eligible.leader.replicas";

function planeOf(
  { mode, formatted }: KafkaVersion,
  servers: number,
  settings: Settings,
  tickTime = 2000,
): ControlPlane {
  if (mode === "zookeeper") return new ZooKeeperPlane(servers, tickTime);
  const isOn = settings[`${ELIGIBLE_LEADERS}.enable`] === "true";
  const features = formatted ? [`${ELIGIBLE_LEADERS}.version=${isOn ? 1 : 0}`] : [];
  return new KRaftPlane(servers, settings, features);
}

/** The model's own switches say what a version does; the version itself needs no telling. */
function realSettings(settings: { [key: string]: unknown }): Settings {
  const entries = Object.entries(settings).filter(([key]) => !key.startsWith("feature."));
  return Object.fromEntries(entries.map(([key, value]) => [key, String(value)]));
}

/** Commands that only look. */
const LOOKS: readonly string[] = ["show", "fetch", "epoch-end", "list-offsets"];
/** Two fetches of a follower: when they fall is chance. */
const PATIENCE_MS = 1000;

/** Looks again until it is as in the simulator: the phases of timers are not to decide what differs. */
function carryOutPatiently(stage: Stage, step: Step): string[] {
  const end = stage.cluster.nowMs + PATIENCE_MS;
  const before = [...stage.reported];
  let reported = carryOut(stage, step);
  while (
    LOOKS.includes(step.words().command) &&
    plain(reported) !== plain(step.printed) &&
    stage.cluster.nowMs < end
  ) {
    stage.cluster.pass(50);
    for (const [partition, states] of before) stage.reported.set(partition, states);
    reported = carryOut(stage, step);
  }
  return reported;
}

function carryOut(stage: Stage, { words: split, printed }: Step): string[] {
  const words = split();
  if (words.command === "cluster") {
    const { cluster } = stage;
    cluster.boot();
    const brokers = count(cluster.brokers.length, "broker");
    const { servers } = cluster;
    const controller = cluster.controller() ?? "nobody";
    const place = servers.indexOf(controller) + 1;
    return place > 0
      ? [`${brokers}, ${count(servers.length, "controller")}, ctl${place} leads them`]
      : [`${brokers}, ${count(servers.length, "ZooKeeper server")}, controller ${controller}`];
  }
  const command = COMMANDS[words.command];
  if (command === undefined) throw new NotHere(`no way to do "${words.command}" here`);
  try {
    return command(stage, words, printed);
  } catch (error) {
    if (error instanceof NotHere) throw error;
    return [error instanceof Error ? error.message : String(error)];
  }
}

function count(number: number, what: string): string {
  return `${number} ${what}${number === 1 ? "" : "s"}`;
}

/**
 * Without the width of columns, the order of an ISR, which is a set, and the high watermark of a process that
 * does not answer.
 */
function plain(lines: readonly string[]): string {
  return lines
    .map((line) => {
      const text = line
        .replaceAll(/\s+/g, " ")
        .replace(/\[(\d[\d,]*)\]$/, (_, isr: string) => `[${isr.split(",").sort().join(",")}]`)
        .trim();
      return /^b\d+ (down|paused) /.test(text)
        ? text.replace(/ HW \S+/, "").replace(" |", "")
        : text;
    })
    .join("\n");
}
