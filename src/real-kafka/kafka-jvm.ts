/** Starts a JVM with Kafka's jars on a simulated node, for trials and comparisons. */
import { hostsOf, Jvm, type JvmOptions } from "../apps/jvm/index.ts";
import { MILLISECOND, type Micros, type World } from "../sim/index.ts";
import type { RealDisk } from "./real-disk.ts";

/** Enough for what a trial writes, and small enough to run many JVMs on one machine. */
export const HEAP = "-Xmx256m";
/** Timers may be coalesced by this much. Polling threads are most of the work of an idle broker. */
const SLACK = 16 * MILLISECOND;
/** The virtual time that a JVM takes to start. */
const STARTS_IN = MILLISECOND;

const LOW_COST_OPTIONS = [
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
}

/** `words` is the command line: JVM options, the main class and its arguments. */
type Options = Omit<JvmOptions, "hosts" | "startsIn"> & {
  readonly disk: RealDisk;
  /** Extra startup time. */
  readonly delay?: Micros;
};

export function kafkaJvm(world: World, code: Code, options: Options): Jvm {
  const { context, disk, words, delay = 0 } = options;
  disk.begin(context);
  return new Jvm({
    ...options,
    words: [
      ...(code.sharing ?? []),
      ...code.logging,
      HEAP,
      ...LOW_COST_OPTIONS,
      "-cp",
      code.jars,
      ...words,
    ],
    hosts: hostsOf(world),
    startsIn: STARTS_IN + delay,
    slack: SLACK,
  });
}
