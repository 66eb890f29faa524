/** Connects the hindered messages and the slow syncs with the faults that were injected. */

import type { AppliedFault } from "../../../faults/injector.ts";
import { effectsOf } from "../../../faults/plan.ts";
import { slowsSyncs } from "../../../observe/declared-effects.ts";
import type { Hindrance, Micros, SimNode } from "../../../sim/index.ts";
import { blame, isActive } from "../outages/blame.ts";
import type { BlamedFault } from "../outages/root-causes.ts";
import type { Holdup } from "./connection-log.ts";
import type { Traffic } from "./traffic.ts";

/** What a fault of the network, or one that slows down a disk's syncs, was seen to do. */
export interface FaultEffect extends BlamedFault {
  /** What the fault acts on. */
  readonly on: "messages" | "syncs";
  /** True if it delayed no message or sync, and broke no connection. */
  readonly isIdle: boolean;
  /** The longest time for which one of them waited. Overlapping faults of one kind share their delays. */
  readonly longestDelay: Micros;
}

function hindranceOf(fault: AppliedFault): Hindrance | undefined {
  return effectsOf(fault).link?.hindrance;
}

export function isCutting(fault: AppliedFault): boolean {
  return hindranceOf(fault) === "blocked";
}

/** Returns the earliest time at which a fault can have caused the holdup. */
function onsetOf({ hindrance, connection, from }: Holdup): Micros {
  // A connection stays half open, and may be used only much later.
  return hindrance === "dead-path" ? connection.from : from;
}

/** Leaves out the faults that cannot be behind any of the holdups, because of their kind or time. */
export function suspectsOf(
  holdups: readonly Holdup[],
  faults: readonly AppliedFault[],
): AppliedFault[] {
  const hindrances = new Set<Hindrance | undefined>();
  let [from, to] = [Infinity, 0];
  for (const holdup of holdups) {
    hindrances.add(holdup.hindrance);
    from = Math.min(from, onsetOf(holdup));
    to = Math.max(to, holdup.lastAt);
  }
  return faults.filter((fault) => isActive(fault, from, to) && hindrances.has(hindranceOf(fault)));
}

/** Returns the fault's targets at which it caused the holdup. The list is empty if it did not. */
export function targetsBehind(holdup: Holdup, applied: AppliedFault): string[] {
  const { hindrance, connection, isFromOpener, lastAt } = holdup;
  if (!isActive(applied, onsetOf(holdup), lastAt) || hindranceOf(applied) !== hindrance) return [];
  const sender = isFromOpener ? connection.opener : connection.acceptor;
  const receiver = isFromOpener ? connection.acceptor : connection.opener;
  return targetsBetween(sender, receiver, applied);
}

/** Returns the faults that let nothing pass between two nodes, in at least one direction. */
export function cutsAmong(
  faults: readonly AppliedFault[],
  node: string,
  peer: string,
  traffic: Traffic,
): AppliedFault[] {
  const [one, other] = [traffic.nodeNamed(node), traffic.nodeNamed(peer)];
  if (one === undefined || other === undefined || one === other) return [];
  return faults.filter(
    (fault) =>
      isCutting(fault) &&
      targetsBetween(one, other, fault).length + targetsBetween(other, one, fault).length > 0,
  );
}

/** True if the faults keep a broker from a majority of the voters, even by way of one of them. */
export function cutsFromQuorum(
  faults: readonly AppliedFault[],
  broker: string,
  voters: readonly string[],
  traffic: Traffic,
): boolean {
  const reachedBy = (node: string): string[] =>
    voters.filter((voter) => cutsAmong(faults, node, voter, traffic).length === 0);
  return (
    voters.length > 0 && 2 * new Set(reachedBy(broker).flatMap(reachedBy)).size <= voters.length
  );
}

function targetsBetween(sender: SimNode, receiver: SimNode, applied: AppliedFault): string[] {
  const { fault } = applied;
  const isInbound = "type" in fault || hindranceOf(applied) === "old-address";
  const direction = "direction" in fault ? fault.direction : isInbound ? "in" : "both";
  return [
    ...(direction !== "in" && separates(applied, sender, receiver) ? [sender.name] : []),
    ...(direction !== "out" && separates(applied, receiver, sender) ? [receiver.name] : []),
  ].sort();
}

function separates({ targets, fault }: AppliedFault, target: SimNode, peer: SimNode): boolean {
  if (!targets.includes(target.name)) return false;
  const blocks = effectsOf(fault).link?.blocks;
  if (blocks === "quorum")
    return [peer.group, peer.also?.group].some(
      (group) => group === "zookeeper" || group === "controller",
    );
  if ("peers" in fault && fault.peers !== null)
    return fault.peers.split(/,\s*/).includes(peer.name);
  // The targets of a partition can still reach each other.
  return blocks !== "sides" || !targets.includes(peer.name);
}

/** Leaves out the faults whose effects are not measured here, such as those that stop a process. */
export function faultEffectsOf(faults: readonly AppliedFault[], traffic: Traffic): FaultEffect[] {
  return faults.flatMap((fault): FaultEffect[] => {
    const delays = delaysOf(fault, traffic);
    if (delays === null) return [];
    const on = slowsSyncs(effectsOf(fault)) ? "syncs" : "messages";
    const longestDelay = delays.reduce((longest, delay) => Math.max(longest, delay), 0);
    return [{ ...blame(fault, faults), on, isIdle: delays.length === 0, longestDelay }];
  });
}

function delaysOf(fault: AppliedFault, traffic: Traffic): Micros[] | null {
  const { at, end, targets } = fault;
  const hindrance = hindranceOf(fault);
  const span = { from: at, to: hindrance === "dead-path" ? Infinity : (end ?? Infinity) };
  if (slowsSyncs(effectsOf(fault))) {
    const syncs = targets.flatMap((node) => traffic.slowSyncsOf(node, span));
    return syncs
      .filter(({ from }) => from >= at)
      .map(({ from, to }) => Math.min(to, traffic.now) - from);
  }
  // A broker restarts to get its new address.
  if (hindrance === undefined || hindrance === "old-address") return null;
  return traffic
    .allHoldups(span)
    .filter((holdup) => targetsBehind(holdup, fault).length > 0)
    .map(({ from, delay }) => Math.min(delay, traffic.now - from));
}
