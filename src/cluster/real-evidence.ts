/** What real Kafka adds to the result of a trial. */
import type { Micros } from "../sim/index.ts";

/** What a trial on real Kafka adds to its result. */
export interface RealEvidence {
  /** The kinds of error that the nodes logged, with unexpected exceptions first. */
  readonly serverErrors: readonly ServerError[];
  /** The changed code, and which of its probes ran. Absent without a patch or a base. */
  readonly executed?: { readonly code: ChangedCode; readonly probes: readonly number[] };
  /** Why the seed is another trial than without the changed classes, even where they behave the same. */
  readonly otherTrial?: string;
}

/** The changed classes that the nodes run. A Java client of the same release runs them too. */
export interface InstrumentedKafka {
  /** A release, or the folder of its jars. */
  readonly release: string;
  readonly patch: string | undefined;
  /** The path of a jar with those classes and their probes. */
  readonly jar: string;
  probed(probe: number): void;
}

/** The first occurrence of an error in a node's log. */
export interface ServerError {
  readonly at: Micros;
  readonly node: string;
  /** Absent for an error. */
  readonly level?: "WARN";
  /** The simple name of the class that logged it, or "" if the JVM printed it. */
  readonly logger: string;
  readonly message: string;
  /** The root cause, or "" if no exception was logged. */
  readonly exception: string;
  /** The exception's first Kafka frames. */
  readonly frames: readonly string[];
  /** The node's preceding log entries. */
  readonly before: readonly string[];
  /** How often any node logged this kind of error. */
  readonly count: number;
  /** False unless it has an exception that faults do not normally cause. */
  readonly isUnexpected: boolean;
}

/** How the code that the nodes run differs from its base. */
export interface ChangedCode {
  /** Digests can be compared only if this is the same. It is absent in older journals. */
  readonly launcherVersion?: number;
  /** Identifies this version of the code, to which the numbers of the probes belong. */
  readonly digest: string;
  /** Depends only on the classes of the patch. Absent without one. */
  readonly patchDigest?: string;
  /** Includes the classes in which only fields or declarations changed. */
  readonly classes: readonly string[];
  readonly methods: readonly ChangedMethod[];
}

/** A method that differs from the base, with its lines and branches. */
export interface ChangedMethod {
  readonly class: string;
  readonly name: string;
  readonly descriptor: string;
  /** The probe at the method's start. The probes of `lines` and then those of `branches` follow it. */
  readonly probe: number;
  /** The source lines with new or changed code, or next to removed code. */
  readonly lines: readonly number[];
  /** The line of each branch on those lines. A condition has two. Older journals have none. */
  readonly branches?: readonly number[];
  /** The source file, such as `kafka/cluster/Partition.scala`. Older journals lack it. */
  readonly file?: string;
  /** True if a static initializer runs it, which on a warm JVM may have happened before the trial. */
  readonly isInInitializer: boolean;
}
