/** The faulty nodes and links at the end of a wait-for chain, and how to choose between several. */
import type { FaultKind } from "../../../faults/plan.ts";
import { OUTAGE_FROM } from "../../../observe/spans.ts";
import type { Micros } from "../../../sim/index.ts";

/** An injected fault that a result holds responsible. */
export interface BlamedFault {
  /** Its position in the result's `plan.faults`. */
  readonly index: number;
  readonly kind: FaultKind;
  /** The names of its nodes, separated by commas. */
  readonly target: string;
  /** When it was injected. */
  readonly at: Micros;
}

/** The fault at the start of the chain that a client waited for. */
export interface RootCause {
  /** `machine` is a fault that leaves the process running, such as a slow disk. */
  readonly kind: "down" | "paused" | "machine" | "network" | "quorum" | "setting";
  /** The faulty nodes. For the network, these are the targets of the fault. */
  readonly nodes: readonly string[];
  /** A clause such as `b2, b3 were down`. */
  readonly description: string;
  /** The injected faults behind it. Absent or empty if there are none, as for a process that crashed. */
  readonly faults?: readonly BlamedFault[];
  /** Why the nodes exited by themselves, such as `the disk was full`. */
  readonly exitReason?: string;
  /** The brokers were running, but served nothing because they were recovering their logs. */
  readonly isRecovering?: true;
  /** The fault had ended, but the wait that it caused had not. */
  readonly isOver?: true;
  /** The description tells of a time before the wait, as if the fault were still in force. */
  readonly isEarlier?: true;
  /** When it ended, if it is over and the time is known. */
  readonly endedAt?: Micros;
  /** The fault slows things down but does not stop them. */
  readonly isMild?: true;
  /** For a mild fault, an estimate of how long it holds up one request. */
  readonly delay?: Micros;
}

/** Returns the clause with which an explanation starts. */
export function formatRoot({ description, isEarlier }: RootCause): string {
  return isEarlier ? `earlier, ${description}` : description;
}

export function stoppedNodes(
  kind: "down" | "paused",
  nodes: readonly string[],
  isOver = false,
  exitReason?: string,
): RootCause {
  const verb = isOver ? "had been" : nodes.length > 1 ? "were" : "was";
  const state = exitReason === undefined ? `${verb} ${kind}` : `had exited because ${exitReason}`;
  const description = `${nodes.join(", ")} ${state}`;
  return { kind, nodes, description, ...(isOver && { isOver }), ...(exitReason && { exitReason }) };
}

export function recoveringNodes(nodes: readonly string[], isOver = false): RootCause {
  const down = stoppedNodes("down", nodes, isOver);
  const purpose = `to recover ${nodes.length > 1 ? "their" : "its"} logs`;
  return { ...down, description: `${down.description} ${purpose}`, isRecovering: true };
}

/** Returns each fault of these roots once, in the order of injection. */
export function faultsOf(roots: readonly (RootCause | null | undefined)[]): BlamedFault[] {
  const faults = roots.flatMap((root) => root?.faults ?? []).sort((a, b) => a.index - b.index);
  return faults.filter(({ index }, i) => index !== faults[i - 1]?.index);
}

/** True if the root delays a request by less than an outage. */
export function isWeak(root: RootCause | null | undefined): boolean {
  return (root?.delay ?? OUTAGE_FROM) < OUTAGE_FROM;
}

/**
 * Lower is more conclusive: a blocking fault in force, then a past one, then the mild ones, and the weak
 * ones last. Among equals, a setting or else the longer delay wins.
 */
export function rankOf(root: RootCause | null): number {
  if (root === null) return 6;
  const age = root.isOver === true ? 1 : 0;
  if (root.isMild !== true) return age;
  const brevity = root.kind === "setting" ? 0 : 1 / (2 + (root.delay ?? OUTAGE_FROM));
  return (isWeak(root) ? 4 : 2) + age + brevity;
}

/** Returns the first of the most conclusive roots, with any other nodes that stopped in the same way. */
export function joinRoots(roots: readonly (RootCause | null)[]): RootCause | null {
  const best = roots.reduce((a, b) => (rankOf(b) < rankOf(a) ? b : a), null);
  if (best?.kind !== "down" && best?.kind !== "paused") return best;
  const alike = roots.filter((one) => one?.kind === best.kind && one.isOver === best.isOver);
  const nodes = [...new Set(alike.flatMap((one) => one?.nodes ?? []))];
  nodes.sort((a, b) => a.length - b.length || (a < b ? -1 : 1));
  const { exitReason, isRecovering: _isRecovering, isEarlier: _isEarlier, ...rest } = best;
  const shared = alike.every((one) => one?.exitReason === exitReason) ? exitReason : undefined;
  return {
    ...rest,
    ...(alike.every((one) => one?.isRecovering)
      ? recoveringNodes(nodes, best.isOver)
      : stoppedNodes(best.kind, nodes, best.isOver, shared)),
    faults: faultsOf(alike),
  };
}

/** Like `joinRoots`, but also names the other faults in force, each of which keeps the wait going too. */
export function allRoots(roots: readonly (RootCause | null)[]): RootCause | null {
  const best = joinRoots(roots);
  if (best === null) return null;
  const isOther = (root: RootCause | null): boolean =>
    inForce(root) !== null &&
    !isWeak(root) &&
    root?.faults?.some(({ index }) => !best.faults?.some((own) => own.index === index)) === true;
  const others = allRoots(roots.filter(isOther));
  if (others === null) return best;
  const [first, last] = best.kind === "quorum" ? [others, best] : [best, others];
  const description = [...new Set([first, last].map(formatRoot))].join(" and ");
  const { isEarlier: _, ...rest } = best;
  return { ...rest, description, faults: faultsOf([best, others]) };
}

/** A fault that is over only began a wait, if one that is in force keeps the node from recovering. */
export function keptGoing(
  begun: RootCause | null,
  obstacle: RootCause | null | undefined,
): RootCause | null {
  if (!begun?.isOver || !obstacle || rankOf(obstacle) > 0) return begun;
  // The failure of the active controller alone is repaired by an election.
  if (obstacle.kind === "down" || obstacle.kind === "paused") return begun;
  return { ...obstacle, faults: faultsOf([begun, obstacle]) };
}

/** Like `joinRoots`, for a recovery that needs every fault to be over. The last one to end held it up. */
export function latestRoot(roots: readonly (RootCause | null)[]): RootCause | null {
  // If they ended together, a restart takes longer to recover from than a link.
  const end = (root: RootCause | null): Micros =>
    root?.endedAt === undefined ? 0 : root.endedAt - (root.kind === "network" ? 1 : 0);
  return joinRoots(roots.toSorted((a, b) => end(b) - end(a)));
}

/** Returns the root only if the fault is still in force. */
export function inForce(root: RootCause | null): RootCause | null {
  return root?.isOver === true ? null : root;
}
