/** A JVM with Kafka's jars on a simulated machine, as trials and comparisons start it. */
import { hostsOf, Jvm, type JvmOptions } from "../apps/jvm/index.ts";
import { MILLISECOND, type Micros, type World } from "../sim/index.ts";
import { archiveOptions, type Classes, HEAP } from "./class-archive.ts";
import type { RealDisk } from "./real-disk.ts";

/** Threads that only look whether something is to be done are most of an idle broker. */
const SLACK = 16 * MILLISECOND;
/** Virtual, from the start of the process on. */
const STARTS_IN = MILLISECOND;

const THRIFTY = [
  // Fresh pages cost more than the collections that spare them.
  ...["-Xmn12m", "-XX:ArchiveRelocationMode=0"],
  // A process lives for seconds: to compile it well takes longer than to run it.
  ...["-XX:-Inline", "-XX:-BytecodeVerificationRemote"],
];

export interface Code extends Classes {
  /** Options that say what is logged. */
  readonly logging: readonly string[];
}

/** `words`: the main class, with options before it and arguments behind. */
type Options = Omit<JvmOptions, "hosts" | "startsIn"> & {
  readonly disk: RealDisk;
  /** By so much its start takes longer. */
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
      ...THRIFTY,
      "-cp",
      code.jars,
      ...words,
    ],
    hosts: hostsOf(world),
    startsIn: STARTS_IN + delay,
    slack: SLACK,
  });
}
