/**
 * What a kind of fault does to a node, its links, its disk and its clock.
 *
 * Checks, waivers, generators and explanations read these effects, and never a kind's name. The effects
 * are looked up by kind, so they are in no observation and no file. A function reads an amount from the
 * fields of a fault of that kind.
 */
import type { Hindrance, Micros } from "../sim/index.ts";

/** `syncs` blocks only the work that waits for a sync, and `threads` can block any work. */
export type Stall = "syncs" | "threads";

interface HasKind {
  readonly kind: string;
}

type ProcessStop = "NodeKilled" | "NodePoweredOff" | "NodeExited" | "NodePaused";

interface EffectsOnNode<F> {
  /** The observations by which the fault can stop or freeze a process. An outage is blamed by them. */
  readonly stopsAs?: readonly ProcessStop[];
  /** How the fault ends a process. A graceful shutdown that takes too long still ends in a kill. */
  readonly shutdown?: "crash" | "graceful";
  /** The process stays down for as long as the fault lasts. */
  readonly keepsDown?: true;
  /** The process is meant to be back before its session has expired. */
  readonly restartsQuickly?: true;
  /** The time after which the process restarts, although the fault goes on. */
  downtime?(fault: F): Micros;
  /** The process dies only when it reaches the disk operation in the fields `step` and `nth`. */
  readonly diesAtDiskStep?: true;
  /** The process restarts at once, and loads its logs slowly for as long as the fault lasts. */
  readonly slowsRecovery?: true;
  /** What the fault blocks in a running process for as long as it lasts. */
  readonly stalls?: Stall;
  /** The CPU time that each event takes. */
  eventCost?(fault: F): Micros;
  /** A database or a mock responds to requests with errors. */
  readonly rejectsRequests?: true;
}

interface EffectsOnLinks<F> {
  /** What the network reports of a message that the fault hinders. */
  readonly hindrance?: Hindrance;
  /**
   * What a `blocked` link separates. `sides` cuts the targets, as one group, off from their peers.
   * `each-target` holds back each target's messages, and `quorum` cuts it off from the control plane.
   */
  readonly blocks?: "sides" | "each-target" | "quorum";
  /** The delay of every message: a fixed part, and the mean of a random one. */
  latency?(fault: F): { readonly fixed: Micros; readonly jitter: Micros };
  /** The delay of the messages of one type. */
  messageDelay?(fault: F): Micros;
  lostPerMille?(fault: F): number;
  /** The limit of each link, in bytes per second. */
  linkRate?(fault: F): number;
  /** The limit that all links of a node share, in bytes per second. */
  nodeRate?(fault: F): number;
}

interface EffectsOnDisk<F> {
  /** The time that is added to each sync. */
  syncDelay?(fault: F): Micros;
  /** The limit of each disk, in bytes per second. */
  rate?(fault: F): number;
  /** Reads and writes block. */
  readonly hangs?: true;
  /** Why writes fail. Kafka then keeps the log directory offline until it restarts. */
  readonly rejectsWrites?: "full" | "failing";
  /** A sync returns without making anything durable. */
  readonly ignoresSyncs?: true;
  /** Stored data is damaged, and healing does not repair it. */
  readonly corrupts?: true;
  /** What the disk loses when the fault starts. */
  readonly loses?: "unsynced" | "everything";
}

interface EffectsOnClock<F> {
  /** How far the wall clock moves. A negative value sets it back. */
  shift?(fault: F): Micros;
  /** The fault is instant, but the clock stays off until the heal phase. */
  readonly staysOff?: true;
  /** How much faster both clocks run, in parts per million. */
  driftPpm?(fault: F): number;
}

/** `F` is the type of the kind's faults. A part that the kind leaves alone is absent. */
export interface DeclaredEffects<F = HasKind> {
  readonly node?: EffectsOnNode<F>;
  readonly link?: EffectsOnLinks<F>;
  readonly disk?: EffectsOnDisk<F>;
  readonly clock?: EffectsOnClock<F>;
}

/** Returns the effects that a fault's kind declares. The checks are given this function by the cluster. */
export type EffectsOf = (fault: HasKind) => DeclaredEffects;

/** True if the process is frozen for as long as the fault lasts. */
export function pauses({ node }: DeclaredEffects): boolean {
  return node?.stopsAs?.includes("NodePaused") === true;
}

/** True if the process is shut down gracefully, and stays down for as long as the fault lasts. */
export function stopsGracefully({ node }: DeclaredEffects): boolean {
  return node?.shutdown === "graceful" && node.keepsDown === true;
}

/** True if the process crashes on an intact machine, and may stay down for any time. */
export function onlyKills({ node, disk }: DeclaredEffects): boolean {
  return node?.shutdown === "crash" && node.keepsDown === true && !node.restartsQuickly && !disk;
}

/** True if a sync takes longer, or does not complete while the fault lasts. */
export function slowsSyncs({ node, disk }: DeclaredEffects): boolean {
  return disk?.syncDelay !== undefined || node?.stalls === "syncs";
}

/** True if the node returns in a new pod. A process that only crashes is restarted in the same one. */
export function replacesPod(effects: DeclaredEffects, fault: HasKind): boolean {
  const { node, disk } = effects;
  if (node?.diesAtDiskStep) return "by" in fault && fault.by !== "kill";
  return node?.shutdown === "graceful" || disk?.loses === "unsynced";
}
