/**
 * Runs a story on real Kafka, command by command, and reports where the output differs from the
 * model's and which checks were violated.
 */
import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { OutputError } from "../../../src/campaign/files/output-place.ts";
import { isFolder } from "../../../src/campaign/files/paths.ts";
import type { KnownBug } from "../../../src/checks/bugs/catalog.ts";
import type { PublicFinding } from "../../../src/checks/finding.ts";
import { ClusterError } from "../../../src/cluster/cluster.ts";
import type { ClusterDriver } from "../../../src/cluster/driver/driver.ts";
import { type DriverFinding, UnsupportedError } from "../../../src/cluster/driver/types.ts";
import { formatTime, MILLISECOND, type Micros, SECOND } from "../../../src/sim/index.ts";
import { boot, readCluster } from "../../../src/stories/commands/cluster.ts";
import { execute } from "../../../src/stories/commands/index.ts";
import type { ScriptStep } from "../../../src/stories/script.ts";
import { Session } from "../../../src/stories/session.ts";
import type { KafkaVersion } from "../../../src/stories/versions.ts";
import { type Coverage, CoverageRecorder, NO_EXPOSURE } from "../../../src/trial/judge/coverage.ts";
import { isBeforeKafka4, requireMemory } from "../../real-kafka/limits.ts";
import { RealDriver } from "./driver.ts";
import type { StoryCode } from "./story-code.ts";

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

/** A check that failed on real Kafka, and that no waiver covers. */
export interface Violation extends Pick<PublicFinding, "check" | "at" | "observed"> {
  /** True if the story violates this check on the model too, as a story about a known bug does. */
  readonly alsoInModel: boolean;
}

export interface BugSeen extends KnownBug, Pick<PublicFinding, "check" | "at" | "observed"> {
  /** What opened the bug's waiver in this run. */
  readonly because: string;
}

export interface Comparison {
  readonly story: string;
  readonly kafka: string;
  /** The ZooKeeper version, or null in KRaft mode. */
  readonly zooKeeper: string | null;
  /** The number of output lines that were compared. */
  readonly lines: number;
  readonly differences: readonly Difference[];
  readonly violations: readonly Violation[];
  /** The checks that the story violates on the model, but not on real Kafka. */
  readonly violatedOnlyInModel: readonly string[];
  /** The findings on real Kafka that a known bug explains: the first one for each bug. */
  readonly knownBugs: readonly BugSeen[];
  /** The checks that were evaluated on real Kafka. */
  readonly evaluated: readonly string[];
  /** Those of them whose rule real Kafka shows only in part. */
  readonly partial: NonNullable<Coverage["partial"]>;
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

/** The files of two runs must not be mixed. Throws OutputError if the folder has no server's disk. */
function removeEarlierLogs(logs: string): void {
  const names = isFolder(logs) ? readdirSync(logs) : null;
  const isOurs = names?.length === 0 || names?.some((name) => existsSync(join(logs, name, "disk")));
  if (!isOurs) throw new OutputError(logs, "it exists and is not a folder of servers' files");
  rmSync(logs, { recursive: true });
}

/** The cluster runs in virtual time. No process outlives this call. */
export function compareStory(script: Script, options: Options): Comparison {
  const { version, code, say } = options;
  const began = performance.now();
  const logs = options.logs && join(options.logs, script.name.replaceAll(/[^\w.-]/g, "_"));
  if (logs !== null && existsSync(logs)) removeEarlierLogs(logs);
  const found = runSteps(script, (step) => driverOf(step, options, logs), say);
  const seconds = Math.round((performance.now() - began) / 1000);
  return { story: script.name, kafka: version.name, zooKeeper: code.zooKeeper, ...found, seconds };
}

/** True if real Kafka printed something else than the model, or violated a check that the model kept. */
export function hasFailed({ differences, violations }: Comparison): boolean {
  return differences.length > 0 || violations.some(({ alsoInModel }) => !alsoInModel);
}

function runSteps(
  script: Script,
  makeDriver: (first: ScriptStep) => RealDriver,
  say: Options["say"],
): Omit<Comparison, "story" | "kafka" | "zooKeeper" | "seconds"> {
  const { steps } = script;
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
    session?.driver.finish();
  } finally {
    session?.driver.world.close();
  }
  const fingerprint = session?.driver.world.fingerprint.toString() ?? null;
  const violations = violationsOf(session?.driver.findings ?? [], script);
  const { evaluated = [], partial = [] } = session === null ? {} : coverageOf(session.driver);
  const violatedOnlyInModel = steps
    .flatMap(({ violated }) => violated)
    .filter((check) => !violations.some((one) => one.check === check));
  return {
    lines,
    differences,
    violations,
    violatedOnlyInModel,
    knownBugs: bugsOf(session?.driver.findings ?? []),
    evaluated,
    partial,
    modelOnly,
    fingerprint,
  };
}

const SEVERAL_DISKS = / log\.dirs=\S+,/;
const EPOCHS_OF_DISKS =
  "the partition epoch, which Kafka bumps when it records a replica's log directory";

function withoutPartitionEpochs(lines: readonly string[]): string {
  return normalize(lines).replaceAll(/\/\d+ \[/g, " [");
}

/** Creates the real cluster that a `cluster` command describes. */
function driverOf(
  { text }: ScriptStep,
  { version, code }: Options,
  logs: string | null,
): RealDriver {
  const { spec, seed, variant, kafka } = readCluster(text);
  if (kafka !== null && !version.release.startsWith(`${kafka}.`)) {
    throw new UnsupportedError(`the story is about Kafka ${kafka}`);
  }
  const { brokers, zookeeper, controllers = 0, combined } = spec.cluster;
  if (variant !== null && variant !== version.features["variant"]) {
    throw new UnsupportedError("variants exist only in the model");
  }
  if (brokers === 0) throw new UnsupportedError("the story is about ZooKeeper alone");
  if (combined || / (voters|spare)=/.test(text)) {
    throw new UnsupportedError("combined, voters and spare are not supported on real Kafka");
  }
  const hasDynamicVoters = / kraft\.version=1\b/.test(text);
  if (hasDynamicVoters && isBeforeKafka4(version.release)) {
    throw new UnsupportedError("kraft.version=1 needs Kafka 4.1 or later on real Kafka");
  }
  // The clients need a JVM too.
  requireMemory(brokers + zookeeper + controllers + 1);
  const protocol = version.protocol && { "inter.broker.protocol.version": version.protocol };
  // The driver upgrades a static quorum, after it has seen which controller is elected.
  const config = { ...spec.cluster.config, ...protocol, "kraft.version": 0 };
  const cluster = { ...spec.cluster, config };
  return new RealDriver({ ...spec, cluster }, { seed, code, logs, hasDynamicVoters });
}

/** The first violation of each check. A finding that a waiver covers is not a violation. */
function violationsOf(findings: readonly DriverFinding[], { steps }: Script): Violation[] {
  const inModel = new Set(steps.flatMap(({ violated }) => violated));
  return findings
    .filter(({ waiver }) => waiver === null)
    .filter((finding, i, all) => all.findIndex(({ check }) => check === finding.check) === i)
    .map(({ check, at, observed }) => ({ check, at, observed, alsoInModel: inModel.has(check) }));
}

function bugsOf(findings: readonly DriverFinding[]): BugSeen[] {
  return findings
    .flatMap(({ waiver, check, at, observed }) =>
      waiver?.bug === undefined
        ? []
        : { ...waiver.bug, check, at, observed, because: waiver.because },
    )
    .filter((bug, i, all) => all.findIndex(({ name }) => name === bug.name) === i);
}

function coverageOf({ cluster }: ClusterDriver): Coverage {
  const recorder = new CoverageRecorder();
  recorder.recordInvariants(cluster.invariants, true);
  for (const [check, reason] of cluster.backendChecks?.coverage ?? []) recorder.add(check, reason);
  for (const [check, reason] of cluster.unjudged ?? []) recorder.record(check, reason);
  return recorder.coverage(NO_EXPOSURE);
}

const QUERIES = /^(show|fetch|epoch-end|list-offsets|metadata) /;
/** Long enough for a follower to back off once and then fetch twice. That timing is arbitrary. */
const RETRY_LIMIT: Micros = 2 * SECOND;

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
