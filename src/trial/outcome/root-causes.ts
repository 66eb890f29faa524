/** The faulty nodes and links at the end of a wait-for chain, and how to choose between several. */
import type { Micros } from "../../sim/index.ts";

/** The fault at the start of the chain that a client waited for. */
export interface RootCause {
  /** `machine` is a fault that leaves the process running, such as a slow disk. */
  readonly kind: "down" | "paused" | "machine" | "network" | "quorum" | "setting";
  /** The faulty nodes. For the network, these are the targets of the fault. */
  readonly nodes: readonly string[];
  /** A clause such as `b2, b3 were down`. */
  readonly description: string;
  /** The fault had ended, but the wait that it caused had not. */
  readonly isOver?: true;
  /** When it ended, if it is over and the time is known. */
  readonly endedAt?: Micros;
  /** The fault slows things down but does not stop them. */
  readonly isMild?: true;
}

export function stoppedNodes(
  kind: "down" | "paused",
  nodes: readonly string[],
  isOver = false,
): RootCause {
  const verb = isOver ? "had been" : nodes.length > 1 ? "were" : "was";
  const description = `${nodes.join(", ")} ${verb} ${kind}`;
  return { kind, nodes, description, ...(isOver ? { isOver } : {}) };
}

/** Lower is more conclusive: a blocking fault in force, then a past one, then the mild ones. */
export function rankOf(root: RootCause | null): number {
  if (root === null) return 4;
  return (root.isMild === true ? 2 : 0) + (root.isOver === true ? 1 : 0);
}

/** Returns the first of the most conclusive roots, with any other nodes that stopped in the same way. */
export function joinRoots(roots: readonly (RootCause | null)[]): RootCause | null {
  const best = roots.reduce((a, b) => (rankOf(b) < rankOf(a) ? b : a), null);
  if (best?.kind !== "down" && best?.kind !== "paused") return best;
  const alike = roots.filter((one) => one?.kind === best.kind && one.isOver === best.isOver);
  const nodes = [...new Set(alike.flatMap((one) => one?.nodes ?? []))];
  nodes.sort((a, b) => a.length - b.length || (a < b ? -1 : 1));
  return { ...best, ...stoppedNodes(best.kind, nodes, best.isOver) };
}

/** Like `joinRoots`, for a recovery that needs every fault to be over. The last one to end held it up. */
export function latestRoot(roots: readonly (RootCause | null)[]): RootCause | null {
  // If they ended together, a restart takes longer to recover from than a link.
  const end = (root: RootCause | null): Micros =>
    root?.endedAt === undefined ? 0 : root.endedAt - (root.kind === "network" ? 1 : 0);
  return joinRoots(roots.toSorted((a, b) => end(b) - end(a)));
}

/** Returns the first of the chains with the most conclusive root, or null if there are none. */
export function bestChain<Chain extends { readonly root: RootCause | null }>(
  chains: Iterable<Chain>,
): Chain | null {
  let best: Chain | null = null;
  for (const chain of chains) {
    if (rankOf(chain.root) === 0) return chain;
    if (best === null || rankOf(chain.root) < rankOf(best.root)) best = chain;
  }
  return best;
}
