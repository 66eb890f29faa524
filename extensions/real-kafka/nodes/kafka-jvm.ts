/** Starts a JVM with Kafka's jars on a simulated node, for trials and comparisons. */
import { dirname } from "node:path";
import type { JvmStart, KafkaChanges } from "../../../src/cluster/backend.ts";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import type { ChangedCode } from "../../../src/cluster/real-evidence.ts";
import { MILLISECOND, type Micros, type World } from "../../../src/sim/index.ts";
import { markUsed } from "../../runtime/jvm/cache.ts";
import { LAUNCHER } from "../../runtime/jvm/changed-classes.ts";
import { hostsOf, Jvm, type JvmImage, type JvmOptions } from "../../runtime/jvm/index.ts";
import type { RealDisk } from "./real-disk.ts";

/** Enough for what a trial writes, and small enough to run many JVMs on one machine. */
export const HEAP = "-Xmx256m";
/** Timers may be coalesced by this much. Polling threads are most of the work of an idle broker. */
const SLACK = 16 * MILLISECOND;
/** The virtual time that a JVM takes to start. */
const STARTS_IN = MILLISECOND;

/** Starts the agent's messages about a process that never ran Kafka. See runtime/jvm/agent/image.h. */
const RESTORE_FAILED = /cannot restore the JVM image: .*/;

const COLD_OPTIONS = [
  // Touching new pages costs more than the extra collections of a small young generation.
  ...["-Xmn12m", "-XX:ArchiveRelocationMode=0"],
  // A process runs for only seconds, so thorough compilation and verification do not pay off.
  ...["-XX:-Inline", "-XX:-BytecodeVerificationRemote"],
];

export interface Code {
  /** The class path. */
  readonly jars: string;
  /** The JVM options for class data sharing. They affect the fingerprint. */
  readonly sharing?: readonly string[];
  /** The JVM options that configure logging. */
  readonly logging: readonly string[];
  /** The image that JVMs are restored from. Without one, they start cold. It affects the fingerprint. */
  readonly image?: JvmImage;
  /** The part of `jars` that is not in the image. */
  readonly addedJar?: string;
  /** The user's JVM options, which override ours. An image already has them. */
  readonly jvmOptions?: readonly string[];
  /** The launcher and the changed classes with their probes. They are in `jars` or in the image. */
  readonly changedJar?: string;
  /** True if the image reports probes without the launcher. */
  readonly reportsProbes?: boolean;
  readonly probed?: JvmOptions["probed"];
}

export function jvmStartOf({ image }: Code): JvmStart {
  return image === undefined ? "cold" : "warm";
}

/** A Kafka release that is ready for trials. */
export interface Installation extends Code {
  /** The version on Maven Central, or the folder of the jars. */
  readonly release: string;
  /** The version in the name of the client jar, such as `4.4.0`. */
  readonly version: string;
  /**
   * Holds the folders `broker` and `controller`, with a formatted disk's files apart from the
   * node's ids.
   */
  readonly formatted: string;
  readonly changes?: KafkaChanges;
  /** What the ZooKeeper servers run, if that is not the release that comes with Kafka. */
  readonly zooKeeper?: Installation;
  readonly changedCode?: ChangedCode;
  /** Why the nodes start in another state than without the changed classes. */
  readonly otherTrial?: string;
}

/** `commandLine` is the command line: JVM options, the main class and its arguments. */
type Options = Omit<JvmOptions, "hosts" | "startsIn"> & {
  readonly disk: RealDisk;
  /** Extra startup time. */
  readonly delay?: Micros;
};

export function kafkaJvm(world: World, code: Code, options: Options): Jvm {
  const { context, disk, commandLine, delay = 0 } = options;
  const { image, sharing = [], logging, jars, addedJar, changedJar, probed } = code;
  disk.begin(context);
  if (image !== undefined) markUsed(image.folder);
  if (changedJar !== undefined) markUsed(dirname(changedJar));
  const jvmOptions =
    image === undefined
      ? [...sharing, ...logging, HEAP, ...COLD_OPTIONS, ...(code.jvmOptions ?? []), "-cp", jars]
      : [...logging, ...(addedJar === undefined ? [] : ["-cp", addedJar])];
  return new Jvm({
    ...options,
    image,
    probed,
    commandLine: [
      ...jvmOptions,
      ...(changedJar === undefined || code.reportsProbes ? commandLine : launched(commandLine)),
    ],
    exited(exitCode, reason) {
      const failure = RESTORE_FAILED.exec(reason ?? "")?.[0];
      if (failure !== undefined) throw new CannotRunKafka(`${failure}. Run the command again`);
      options.exited(exitCode, reason);
    },
    hosts: hostsOf(world),
    startsIn: STARTS_IN + delay,
    slack: SLACK,
  });
}

/** Puts the launcher between a command line's options and its main class. */
function launched(commandLine: readonly string[]): string[] {
  const main = commandLine.findIndex(
    (word, i) => !word.startsWith("-") && commandLine[i - 1] !== "-cp",
  );
  return commandLine.toSpliced(main, 0, LAUNCHER);
}
