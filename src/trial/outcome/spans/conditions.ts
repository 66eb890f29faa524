/** What is wrong with a node or a link at one instant. A condition is a predicate, such as `is down`. */

import type { AppliedFault } from "../../../faults/injector.ts";
import { effectsOf, KINDS } from "../../../faults/plan.ts";
import { slowsSyncs } from "../../../observe/declared-effects.ts";
import type { Hindrance } from "../../../sim/index.ts";
import { isSlight } from "../outages/blame.ts";
import { diskBehindStop } from "../outages/failed-disk.ts";
import { LATE_FROM } from "../traffic/connection-log.ts";
import { cutsAmong, targetsBehind } from "../traffic/fault-effects.ts";
import { slowRestartOf } from "./disks.ts";
import { firstOf, type Instant } from "./instant.ts";

const OF_LINK: { readonly [Kind in Hindrance]: string } = {
  blocked: "is cut off from",
  "dead-path": "has a half-open connection to",
  slow: "has a slow link to",
  lost: "has a lossy link to",
  reset: "has its connections reset by",
  drop: "has a link that drops messages to",
  delay: "has a link that delays messages to",
  break: "has a link that breaks connections to",
  "old-address": "uses the old address of",
};

export function stopOf(now: Instant, node: string): string | null {
  const { watch, at } = now;
  const state = watch.machineAt(node, at);
  const stop = state === "down" ? now.latest(watch.stopsOf(node)) : undefined;
  const failed = stop && diskBehindStop(now.evidence, node, stop);
  if (failed) return `is down with a ${failed.state} ${failed.disk}`;
  if (state !== "running") return `is ${state}`;
  return now.during(watch.recoveries).some((recovery) => recovery.node === node)
    ? "is recovering its logs"
    : null;
}

/** For example `has a full disk data2`. */
export function fullDiskOf(now: Instant, node: string): string | null {
  const [full] = now.during(now.watch.traffic.fullDisks.of(node));
  return full === undefined ? null : `has a full ${full.disk}`;
}

/** Returns why a running broker is no member of the cluster. */
export function absenceOf(now: Instant, broker: string): string | null {
  const { watch, at } = now;
  const isRegistered = watch.isRegistered(Number(broker.slice(1)), at);
  const disk = slowRestartOf(now, broker);
  if (disk !== null)
    return isRegistered && watch.restartedAt(broker, at) !== null
      ? `${disk}, and waits for its old session to expire (${sessionSetting(now)})`
      : disk;
  if (watch.restartedAt(broker, at) !== null)
    return isRegistered
      ? `has restarted, and waits for its old session to expire (${sessionSetting(now)})`
      : "has restarted, and has not rejoined the cluster";
  if (isRegistered) return null;
  return usesZooKeeper(now) ? "has no ZooKeeper session" : "is fenced";
}

export function usesZooKeeper({ watch, at }: Instant): boolean {
  return watch.votersAt(at).some((voter) => voter.startsWith("zk"));
}

/** The setting after which a silent broker loses its session. */
export function sessionSetting(now: Instant): string {
  return usesZooKeeper(now) ? "zookeeper.session.timeout.ms" : "broker.session.timeout.ms";
}

export function machineTroubleOf(now: Instant, node: string): string | null {
  const [saturated] = now.during(now.watch.traffic.diskSaturationsOf(node));
  return (
    machineFaultOf(now, node) ??
    (saturated === undefined ? null : `has a saturated ${saturated.port.replace(`${node}'s `, "")}`)
  );
}

/** A disk's fault counts only if a sync was seen to wait. */
export function machineFaultOf(now: Instant, node: string): string | null {
  const { watch, period } = now;
  const isFelt = (fault: AppliedFault): boolean =>
    slowsSyncs(effectsOf(fault))
      ? watch.traffic.slowSyncsOf(node, period.span).length > 0
      : !KINDS[fault.kind].needsBroker || fault.note === null;
  const own = now.faults.filter(
    (fault) =>
      fault.targets.includes(node) && !isSlight(fault) && isFelt(fault) && now.mayBlame(fault),
  );
  return firstOf(own, ({ kind }) => KINDS[kind].obstacle?.condition ?? null);
}

/** For example `b1's outbound network is saturated`. Null unless that holds up the node's messages with a peer. */
export function saturationOf(now: Instant, node: string, peers: readonly string[]): string | null {
  return firstOf(peers, (peer) => {
    const [span] = now.during(now.watch.traffic.saturationsBetween(node, peer));
    return span === undefined ? null : `${span.port} is saturated`;
  });
}

export function throttleOf(now: Instant, follower: string, partition: string): string | null {
  return now.isDuring(now.watch.backoffs.throttlesOf(follower, partition))
    ? "is paused by its throttle (follower.replication.throttled.rate)"
    : null;
}

export function cutsBetween(
  { watch, faults }: Instant,
  node: string,
  peer: string,
): AppliedFault[] {
  return cutsAmong(faults, node, peer, watch.traffic);
}

export function isCut(now: Instant, node: string, peer: string): boolean {
  return cutsBetween(now, node, peer).length > 0;
}

export function cutOf(now: Instant, node: string, peer: string): string | null {
  return isCut(now, node, peer) ? `${OF_LINK.blocked} ${peer}` : null;
}

/** Returns what was seen to hinder the connections that a node opened to a peer. */
export function linkTroubleOf(now: Instant, node: string, peer: string): string | null {
  if (isCut(now, node, peer)) return cutOf(now, node, peer);
  const holdups = now.period
    .holdupsBetween(node, peer)
    .filter(({ delay }) => delay === 0 || delay >= LATE_FROM);
  // These two belong to one connection, and not to the link.
  const isOfConnection = (hindrance: Hindrance): boolean =>
    hindrance === "dead-path" || hindrance === "old-address";
  const lasting = holdups.find(
    (holdup) =>
      !isOfConnection(holdup.hindrance) &&
      now.faults.some((fault) => targetsBehind(holdup, fault).length > 0 && now.mayBlame(fault)),
  );
  if (lasting !== undefined) return `${OF_LINK[lasting.hindrance]} ${peer}`;
  const held = now.during(holdups).find((holdup) => {
    const behind = now.evidence.faults.filter((fault) => targetsBehind(holdup, fault).length > 0);
    return behind.length === 0 || behind.some((fault) => now.mayBlame(fault));
  });
  if (held === undefined) return null;
  const { hindrance } = held;
  if (isOfConnection(hindrance)) return `${OF_LINK[hindrance]} ${peer}`;
  if (hindrance === "drop") return `awaits a dropped message on its link to ${peer}`;
  const isResent = hindrance === "blocked" || hindrance === "lost";
  return `awaits ${isResent ? "a TCP retransmission" : "a delayed message"} on its link to ${peer}`;
}

/** For example `b1, b2 and b3`. */
export function formatNodes(nodes: readonly string[]): string {
  return nodes
    .toSorted()
    .join(", ")
    .replace(/, (?=\S+$)/, " and ");
}

/**
 * For example `b1, which is down`, or `b1 and b2, each of which is down`. Null if no node has a condition.
 */
export function withCondition(
  nodes: readonly string[],
  conditionOf: (node: string) => string | null,
): string | null {
  const condition = firstOf(nodes, conditionOf);
  if (condition === null) return null;
  const alike = nodes.filter((node) => conditionOf(node) === condition);
  return `${formatNodes(alike)}, ${alike.length > 1 ? "each of " : ""}which ${condition}`;
}
