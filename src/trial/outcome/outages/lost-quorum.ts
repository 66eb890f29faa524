/** Finds the faults that left ZooKeeper or the KRaft controllers without a quorum. */
import { effectsOf } from "../../../faults/plan.ts";
import { allRoots, faultsOf, inForce, joinRoots, type RootCause, rankOf } from "./root-causes.ts";

interface Quorum {
  readonly voters: readonly string[];
  readonly isKRaft: boolean;
  nodeFault(node: string): RootCause | null;
  linkFault(node: string, peer: string): RootCause | null;
}

function isStalled(root: RootCause | null): boolean {
  return inForce(root)?.faults?.some((fault) => effectsOf(fault).node?.stalls === "syncs") === true;
}

/** Returns the faults in force that leave no voter connected to a majority, or null if one is. */
export function lostQuorum(state: Quorum): RootCause | null {
  const { voters, isKRaft } = state;
  const blocking = (root: RootCause | null) => (rankOf(root) === 0 ? root : null);
  const own = voters.map((voter) => {
    const root = state.nodeFault(voter);
    // The controller of a combined node does not wait for the broker's logs.
    if (root?.isRecovering) return null;
    // A voter acknowledges nothing that it has not synced.
    return isStalled(root) ? root : blocking(root);
  });
  const up = voters.filter((_, i) => own[i] === null);
  const cuts: (RootCause | null)[] = [];
  for (const one of up.length * 2 > voters.length ? up : []) {
    const row = up.map((other) => blocking(state.linkFault(one, other)));
    if (row.filter((cut) => cut === null).length * 2 > voters.length) return null;
    cuts.push(...row);
  }
  const ofKind = (kind: RootCause["kind"]) => joinRoots(own.filter((one) => one?.kind === kind));
  const roots = [ofKind("down"), ofKind("paused"), stalledDisks(own), allRoots(cuts)].filter(
    (one) => one !== null,
  );
  if (roots.length === 0) return null;
  const faults = roots.map(({ description }) => description).join(" and ");
  // Servers whose disks hang still answer each other, so they keep their leader.
  const effect = stalledDisks(own) === null ? "had no quorum" : "could not commit";
  return {
    kind: "quorum",
    faults: faultsOf(roots),
    nodes: roots.flatMap(({ nodes }) => nodes),
    description: `${faults}, so ${isKRaft ? "the controllers" : "ZooKeeper"} ${effect}`,
  };
}

/** Takes the disks or connections that an election waits for, and adds the voters that have stopped. */
export function slowElection(state: Quorum, obstacle: RootCause): RootCause {
  const stopped = state.voters
    .map((voter) => inForce(state.nodeFault(voter)))
    .filter((root) => root?.kind === "down" || root?.kind === "paused");
  const roots = [joinRoots(stopped), obstacle].filter((root) => root !== null);
  const faults = roots.map(({ description }) => description).join(" and ");
  return {
    kind: "quorum",
    faults: faultsOf(roots),
    nodes: roots.flatMap(({ nodes }) => nodes),
    description: `${faults}, so ${state.isKRaft ? "the controllers" : "ZooKeeper"} could not finish an election`,
  };
}

function stalledDisks(roots: readonly (RootCause | null)[]): RootCause | null {
  const stalled = roots.filter((one) => one?.kind === "machine");
  const nodes = stalled.flatMap((one) => one?.nodes ?? []);
  const description = `the disk was stalled at ${nodes.join(", ")}`;
  return nodes.length === 0
    ? null
    : { kind: "machine", nodes, description, faults: faultsOf(stalled) };
}
