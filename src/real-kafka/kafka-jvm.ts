/** Starts a JVM with Kafka's jars on a simulated node, for trials and comparisons. */
import { hostsOf, Jvm, type JvmOptions } from "../apps/jvm/index.ts";
import { MILLISECOND, type Micros, type World } from "../sim/index.ts";
import { archiveOptions, type Classes, HEAP } from "./class-archive.ts";
import type { RealDisk } from "./real-disk.ts";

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

export interface Code extends Classes {
  /** The JVM options that configure logging. */
  readonly logging: readonly string[];
}

/** `words` is the command line: JVM options, the main class and its arguments. */
type Options = Omit<JvmOptions, "hosts" | "startsIn"> & {
  readonly disk: RealDisk;
  /** Extra startup time. */
  readonly delay?: Micros;
};

export function kafkaJvm(world: World, code: Code, options: Options): Jvm {
  const { context, disk, folder, words, delay = 0 } = options;
  disk.begin(context);
  return new Jvm({
    ...options,
    words: [
      ...archiveOptions(code, folder),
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
