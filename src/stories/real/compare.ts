/**
 * Runs a story on real Kafka, command by command, and reports where the output differs from the
 * model's.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { ClusterError } from "../../cluster/cluster.ts";
import { UnsupportedError } from "../../cluster/driver/types.ts";
import { refuseWithoutMemory } from "../../real-kafka/limits.ts";
import type { Settings } from "../../real-kafka/nodes/broker-settings.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { TIMEOUTS } from "../../scenario/timeouts.ts";
import { formatTime, MILLISECOND, type Micros, SECOND } from "../../sim/index.ts";
import { boot, readCluster } from "../commands/cluster.ts";
import { execute } from "../commands/index.ts";
import type { ScriptStep } from "../script.ts";
import { Session } from "../session.ts";
import type { ClusterPlan } from "./backend.ts";
import type { ControlPlane } from "./control-plane.ts";
import { RealDriver } from "./driver.ts";
import { KRaftPlane } from "./kraft-plane.ts";
import type { StoryCode } from "./story-code.ts";
import type { KafkaVersion } from "./versions.ts";
import { ZooKeeperPlane } from "./zookeeper-plane.ts";

export interface Script {
  readonly name: string;
  readonly steps: readonly ScriptStep[];
}

export interface Difference {
  readonly line: number;
  readonly command: string;
  readonly simulated: readonly string[];
  readonly real: readonly string[];
}

export interface Comparison {
  readonly story: string;
  readonly kafka: string;
  /** The ZooKeeper version, or null in KRaft mode. */
  readonly zooKeeper: string | null;
  /** The number of output lines that were compared. */
  readonly lines: number;
  readonly differences: readonly Difference[];
  /** The commands that only the model supports, with the reasons. */
  readonly modelOnly: readonly {
    readonly line: number;
    readonly command: string;
    readonly why: string;
  }[];
  /** The fingerprint of the real cluster's run, or null if no cluster was started. */
  readonly fingerprint: string | null;
  /** Wall-clock time. */
  readonly seconds: number;
}

export interface Options {
  readonly version: KafkaVersion;
  readonly code: StoryCode;
  /** Where to keep the processes' files, or null to delete them. */
  readonly logs: string | null;
  /** Receives progress messages. */
  readonly say: (text: string) => void;
}

/** The cluster runs in virtual time. No process outlives this call. */
export function compareStory(script: Script, options: Options): Comparison {
  const { version, code, logs, say } = options;
  const began = performance.now();
  const temporary = temporaryFolder();
  const folder = join(logs ?? temporary.path, script.name.replaceAll(/[^\w.-]/g, "_"));
  // Remove the files of an earlier run, or the servers would start with its data.
  rmSync(folder, { recursive: true, force: true });
  const environment = { folder, code, keepsLogs: logs !== null };
  try {
    const found = runSteps(
      script,
      (step) => new RealDriver(planOf(step, version), environment),
      say,
    );
    const seconds = Math.round((performance.now() - began) / 1000);
    const { zooKeeper } = code;
    return { story: script.name, kafka: version.name, zooKeeper, ...found, seconds };
  } finally {
    temporary.remove();
  }
}

function runSteps(
  { steps }: Script,
  makeDriver: (first: ScriptStep) => RealDriver,
  say: Options["say"],
): Pick<Comparison, "lines" | "differences" | "modelOnly" | "fingerprint"> {
  const differences: Difference[] = [];
  const modelOnly: { line: number; command: string; why: string }[] = [];
  let lines = 0;
  let session: Session | null = null;
  try {
    for (const step of steps) {
      const { line, text: command, printed } = step;
      try {
        if (step.modelOnly !== null) throw new UnsupportedError(step.modelOnly);
        session ??= new Session(makeDriver(step));
        say(`${formatTime(session.driver.world.now, 3)} > ${command}`);
        const real = executeWithRetries(session, step);
        lines += printed.length;
        if (normalize(printed) === normalize(real)) continue;
        const hasDisks =
          session.driver.cluster.controllers.length > 0 && SEVERAL_DISKS.test(steps[0]?.text ?? "");
        if (hasDisks && withoutPartitionEpochs(printed) === withoutPartitionEpochs(real)) {
          modelOnly.push({ line, command, why: EPOCHS_OF_DISKS });
        } else differences.push({ line, command, simulated: printed, real });
      } catch (error) {
        if (!(error instanceof UnsupportedError)) throw error;
        modelOnly.push({ line, command, why: error.message });
      }
      // The `cluster` command was not supported, so no other command can run.
      if (session === null) break;
    }
  } finally {
    session?.driver.world.close();
  }
  const fingerprint = session?.driver.world.fingerprint.toString() ?? null;
  return { lines, differences, modelOnly, fingerprint };
}

const SEVERAL_DISKS = / log\.dirs=\S+,/;
const EPOCHS_OF_DISKS =
  "the partition epoch, which Kafka bumps when it records a replica's log directory";

function withoutPartitionEpochs(lines: readonly string[]): string {
  return normalize(lines).replaceAll(/\/\d+ \[/g, " [");
}

/** Translates a `cluster` command into a plan for real Kafka. */
function planOf({ text }: ScriptStep, version: KafkaVersion): ClusterPlan {
  const { spec, seed, variant, kafka } = readCluster(text);
  if (kafka !== null && !version.release.startsWith(`${kafka}.`)) {
    throw new UnsupportedError(`the story is about Kafka ${kafka}`);
  }
  const { brokers, zookeeper, controllers = 0, combined, config } = spec.cluster;
  if (variant !== null && variant !== version.features["variant"]) {
    throw new UnsupportedError("variants exist only in the model");
  }
  if (brokers === 0) throw new UnsupportedError("the story is about ZooKeeper alone");
  if (combined || / (voters|spare)=/.test(text)) {
    throw new UnsupportedError("combined, voters and spare are not supported on real Kafka");
  }
  const preset = TIMEOUTS[spec.timeouts];
  const settings = realSettings({ ...preset.broker, ...config });
  refuseWithoutMemory(brokers + zookeeper + controllers + 1);
  const plane = planeOf(version, zookeeper + controllers, settings, preset.zookeeper.tickTime);
  const protocol = version.protocol && { "inter.broker.protocol.version": version.protocol };
  return { seed, spec, plane, settings: { ...settings, ...protocol } };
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

/** Drops the model's `feature.` switches. A real release has that behavior built in. */
function realSettings(settings: { [key: string]: unknown }): Settings {
  const entries = Object.entries(settings).filter(([key]) => !key.startsWith("feature."));
  return Object.fromEntries(entries.map(([key, value]) => [key, String(value)]));
}

const QUERIES = /^(show|fetch|epoch-end|list-offsets) /;
/** Long enough for two follower fetches, whose timing is arbitrary. */
const RETRY_LIMIT: Micros = SECOND;

/** Repeats a query until it matches the model, so that the phases of timers do not show as differences. */
function executeWithRetries(session: Session, step: ScriptStep): string[] {
  const { driver, statesShown } = session;
  const end = driver.world.now + RETRY_LIMIT;
  const shownBefore = [...statesShown];
  session.modelOutput = step.printed;
  if (step.text.startsWith("cluster")) return boot(session);
  for (;;) {
    const lines = outputOf(session, step.text);
    const isFinal = !QUERIES.test(step.text) || driver.world.now >= end;
    if (isFinal || normalize(lines) === normalize(step.printed)) return lines;
    driver.advance(50 * MILLISECOND);
    for (const [partition, count] of shownBefore) statesShown.set(partition, count);
  }
}

/** A command that fails on real Kafka prints its error, which then shows as a difference. */
function outputOf(session: Session, text: string): string[] {
  try {
    return execute(session, text);
  } catch (error) {
    if (error instanceof UnsupportedError || !(error instanceof ClusterError)) throw error;
    return [error.message];
  }
}

/**
 * Removes what may legitimately differ: column widths, the order of an ISR, and the high watermark
 * of a broker that cannot be queried.
 */
function normalize(lines: readonly string[]): string {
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
