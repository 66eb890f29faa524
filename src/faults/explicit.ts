/**
 * Makes a planned fault explicit, by resolving its targets and peers to node names and making its
 * random choices.
 *
 * An explicit fault resolves to itself and consumes no randomness, so a recorded plan replays
 * exactly.
 */

import type { Roles } from "../observe/state/roles.ts";
import type { RandomStream, SimNode, World } from "../sim/index.ts";
import { type Fault, KINDS } from "./plan.ts";
import { namesOf, parseTarget, resolveTarget } from "./targets.ts";

/** An explicit fault with its nodes. If there are none, `note` says why. */
export interface ExplicitFault {
  readonly fault: Fault;
  readonly targets: readonly SimNode[];
  /** null means every other node. */
  readonly peers: readonly SimNode[] | null;
  readonly note: string | null;
}

export interface Finder {
  readonly world: World;
  readonly roles: Roles;
  readonly random: RandomStream;
  /** Is told if a target matches fewer nodes than it asks for. */
  readonly onTooFew?: (reason: string) => void;
}

/**
 * Resolves `fault` against the current cluster. Returns at least one entry, without targets if no
 * node matches.
 */
export function makeExplicit(fault: Fault, finder: Finder): ExplicitFault[] {
  const targets = find(fault.target, finder);
  if (targets.length === 0) return [missing(fault, `no node matches ${fault.target} now`)];
  const kind = KINDS[fault.kind];
  if (kind.strike !== undefined) {
    return targets.map((node) => ({
      fault: { ...fault, target: node.name },
      targets: [node],
      peers: null,
      note: null,
    }));
  }
  const split = kind.split?.(fault, targets, finder.random) ?? null;
  if (typeof split === "string") return [missing(fault, split)];
  if (split !== null)
    return split.map((one) => withSides(one.fault as Fault, one.targets, one.peers));
  const text = (fault as { readonly peers?: string | null }).peers ?? null;
  const peers = text === null ? null : find(text, finder);
  if (peers !== null && !peers.some((peer) => targets.length > 1 || peer !== targets[0])) {
    return [missing(fault, `no other node matches ${text} now`)];
  }
  return [withSides(fault, targets, peers)];
}

/** The individual faults of a series, with targets by name, or null if the fault is not a series. */
export function expandSeries(fault: Fault, finder: Finder): readonly Fault[] | null {
  const kind = KINDS[fault.kind];
  if (kind.expand === undefined) return null;
  return kind.expand(fault, find(fault.target, finder), finder.random) as readonly Fault[];
}

/** Resolves only the target, so that the fault can wait and still hit the same nodes. */
export function withNamedTargets(
  fault: Fault,
  finder: Finder,
): { readonly fault: Fault; readonly targets: readonly string[] } {
  const nodes = find(fault.target, finder);
  const target = nodes.length === 0 ? fault.target : namesOf(nodes);
  return { fault: { ...fault, target }, targets: nodes.map(({ name }) => name) };
}

function find(text: string, { world, roles, random, onTooFew }: Finder): SimNode[] {
  return resolveTarget(parseTarget(text), world, roles, random, onTooFew);
}

function missing(fault: Fault, note: string): ExplicitFault {
  return { fault: { ...fault, target: "none" }, targets: [], peers: null, note };
}

function withSides(
  fault: Fault,
  targets: readonly SimNode[],
  peers: readonly SimNode[] | null,
): ExplicitFault {
  const sides = { target: namesOf(targets), peers: peers === null ? null : namesOf(peers) };
  return { fault: { ...fault, ...sides } as Fault, targets, peers, note: null };
}
