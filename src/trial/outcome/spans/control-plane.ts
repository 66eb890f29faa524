/** The blocking states of ZooKeeper, the KRaft quorum and the controller. */

import { effectsOf } from "../../../faults/plan.ts";
import { pauses } from "../../../observe/declared-effects.ts";
import { OUTAGE_FROM } from "../../../observe/spans.ts";
import { ZOOKEEPER } from "../outages/outages.ts";
import { NO_ROOT } from "../outages/wait-for.ts";
import { LATE_FROM } from "../traffic/connection-log.ts";
import { cutsFromQuorum } from "../traffic/fault-effects.ts";
import {
  absenceOf,
  cutOf,
  cutsBetween,
  formatNodes,
  isCut,
  linkTroubleOf,
  machineTroubleOf,
  saturationOf,
  sessionSetting,
  stopOf,
  usesZooKeeper,
  withCondition,
} from "./conditions.ts";
import { disksInCommit, disksInElection, type VoterDisks } from "./disks.ts";
import { type Blockage, firstOf, type Instant } from "./instant.ts";

type Obstacle = Omit<Blockage, "partition">;

function quorumName(now: Instant): string {
  return usesZooKeeper(now) ? "ZooKeeper" : "KRaft";
}

function waitForDisks(now: Instant, { disk, voters }: VoterDisks): string {
  return `${quorumName(now)} waits for ${disk} on ${formatNodes(voters)}`;
}

export function lostQuorum(now: Instant): Obstacle | null {
  const description = whyNoQuorum(now);
  return description === null ? null : { state: "no-quorum", description };
}

function whyNoQuorum(now: Instant): string | null {
  const disks = disksInElection(now);
  if (disks !== null) return `${waitForDisks(now, disks)} to elect a leader`;
  const voters = now.watch.votersAt(now.at);
  const isMajority = (nodes: readonly string[]): boolean => 2 * nodes.length > voters.length;
  const stalls = now.faults.filter(({ fault }) => effectsOf(fault).node?.stalls === "syncs");
  const stalled = voters.filter((voter) => stalls.some(({ targets }) => targets.includes(voter)));
  const running = voters.filter((voter) => now.watch.machineAt(voter, now.at) === "running");
  const isStalled =
    stalled.length > 0 && !isMajority(running.filter((voter) => !stalled.includes(voter)));
  const isOfDisks = isStalled && isMajority(running) && stalls.some((fault) => now.mayBlame(fault));
  if (now.isDuring(now.evidence.noQuorum) && !isOfDisks)
    return `${quorumName(now)} has no quorum${isMajority(running) ? deadConnection(now, running) : ""}`;
  return isStalled ? waitForDisks(now, { disk: "a stalled disk", voters: stalled }) : null;
}

/** Says why a majority that is running elects no leader, if a connection within it has died silently. */
function deadConnection(now: Instant, running: readonly string[]): string {
  const isDead = (voter: string, peer: string): boolean =>
    now.isDuring(
      now.period.holdupsBetween(voter, peer).filter(({ hindrance }) => hindrance === "dead-path"),
    );
  const clause = firstOf(running, (voter) => {
    const peer = running.find((other) => isDead(voter, other));
    return peer === undefined ? null : `, and ${voter} has a half-open connection to ${peer}`;
  });
  return clause ?? "";
}

/** A working control plane ends the session of such a broker. */
export function isCutFromQuorum({ faults, watch, at }: Instant, broker: string): boolean {
  return cutsFromQuorum(faults, broker, watch.votersAt(at), watch.traffic);
}

function isCutFromZooKeeper(now: Instant, node: string): boolean {
  const running = now.watch.votersAt(now.at).filter((server) => stopOf(now, server) === null);
  return usesZooKeeper(now) && running.every((server) => isCut(now, node, server));
}

/** Returns null if a controller is active. With ZooKeeper, a dead one is replaced when its session ends. */
function vacancyOf(now: Instant): string | null {
  const { watch, at } = now;
  const [gap] = now.during(now.evidence.noController);
  if (gap === undefined) return null;
  const last = watch.controllersWithin({ from: at, to: at }).at(-1);
  const expiry =
    last !== undefined && usesZooKeeper(now)
      ? watch.sessionLostAt(last, { from: at, to: gap.to })
      : null;
  return expiry !== null && now.isBefore(expiry) && gap.to - expiry < OUTAGE_FROM
    ? `no controller is active until ${last}'s session expires (${sessionSetting(now)})`
    : "no controller is active";
}

/**
 * Returns what keeps the controller from acting for the broker `failed`, or from reaching all of `needed`.
 */
function lostController(
  now: Instant,
  failed: readonly string[],
  needed: readonly string[],
): string | null {
  const { watch, at } = now;
  const controller = watch.controllersWithin({ from: at, to: at }).at(-1);
  if (controller === undefined) return vacancyOf(now);
  // A cut between the controller and a broker ends by itself if either is about to lose its session.
  const endsBySessionExpiry = [controller, ...needed].some((node) => isCutFromZooKeeper(now, node));
  // Only ZooKeeper can end the session of a dead process, and until then a controller has nothing to do.
  const hasOldSession = (broker: string): boolean =>
    watch.isRegistered(Number(broker.slice(1)), at) &&
    ((broker === controller && endsBySessionExpiry) ||
      stopOf(now, broker) !== null ||
      watch.restartedAt(broker, at) !== null);
  if (usesZooKeeper(now) && failed.some(hasOldSession)) return null;
  const forAll = (isTrue: (broker: string) => boolean): boolean =>
    needed.length > 0 && needed.every(isTrue);
  const subject = `${formatNodes(needed)} ${needed.length > 1 ? "are" : "is"}`;
  const lacksSession = (broker: string): boolean =>
    !watch.isRegistered(Number(broker.slice(1)), at);
  if (forAll((broker) => lacksSession(broker) && isCutFromZooKeeper(now, broker)))
    return `${subject} cut off from ZooKeeper`;
  const vacancy = vacancyOf(now);
  if (vacancy !== null) return vacancy;
  if (isCutFromZooKeeper(now, controller))
    return `the controller ${controller} is cut off from ZooKeeper`;
  return forAll((broker) => isCut(now, broker, controller))
    ? `${subject} cut off from the controller ${controller}`
    : null;
}

/** True if the brokers are paused or cut off so briefly that no controller would have removed them. */
function isWaitedOut(now: Instant, failed: readonly string[], peers: readonly string[]): boolean {
  if (
    failed.some(
      (broker) => now.watch.machineAt(broker, now.at) === "down" || absenceOf(now, broker) !== null,
    )
  )
    return false;
  const behind = failed.flatMap((broker) => [
    ...now.faults.filter(
      ({ fault, targets }) => pauses(effectsOf(fault)) && targets.includes(broker),
    ),
    ...peers.flatMap((peer) => cutsBetween(now, broker, peer)),
  ]);
  const from = Math.min(...behind.map(({ at }) => at));
  return (
    behind.length > 0 &&
    behind.every(({ end }) => (end ?? Infinity) - from < now.evidence.facts.patience.grace)
  );
}

/**
 * Takes a state that the controller could end by working around the brokers `failed`, with the help of one of
 * `needed`. If it cannot, that is what prevents the recovery.
 */
export function unrepaired(
  now: Instant,
  blockage: Blockage,
  failed: readonly string[],
  needed: readonly string[],
): Blockage {
  const running = needed.filter((broker) => stopOf(now, broker) === null);
  if (running.length === 0 || isWaitedOut(now, failed, running)) return blockage;
  return withoutControlPlane(now, blockage, failed, running) ?? blockage;
}

/** Takes a state that only the controller can end. Returns null if nothing was seen to keep it from that. */
export function withoutControlPlane(
  now: Instant,
  blockage: Blockage,
  failed: readonly string[] = [],
  needed: readonly string[] = [],
): Blockage | null {
  const quorum = lostQuorum(now);
  const obstacle = quorum?.description ?? lostController(now, failed, needed);
  if (obstacle === null) {
    const disks = disksInCommit(now);
    return (
      disks && {
        ...blockage,
        state: "disk",
        description: `${waitForDisks(now, disks)}; ${blockage.description}`,
      }
    );
  }
  return {
    ...blockage,
    state: quorum?.state ?? "no-controller",
    description: `${obstacle}; ${blockage.description}`,
  };
}

/** The state of one of ZooKeeper's own clients. */
export function unservedSession(now: Instant, client: string): Blockage | null {
  const obstacle = lostQuorum(now) ?? lostServer(now, client);
  return obstacle && { ...obstacle, partition: ZOOKEEPER };
}

function lostServer(now: Instant, client: string): Obstacle | null {
  const { watch, period } = now;
  if (isCutFromZooKeeper(now, client))
    return { state: "network", description: `${client} is cut off from ZooKeeper` };
  const connections = watch.traffic.sessionsOf(client, period.span);
  const server = now.during(connections.filter(({ from, to }) => to - from >= LATE_FROM)).at(-1)
    ?.acceptor.name;
  if (server === undefined) {
    const isAhead = watch.lostCommits.some((at) => !now.isBefore(at));
    const description = `${client} is reconnecting to ZooKeeper${isAhead ? ", which has lost committed transactions" : ""}`;
    return { state: "client-backoff", description };
  }
  const link = linkTroubleOf(now, client, server);
  if (link !== null) return { state: "network", description: `${client} ${link}` };
  const voters = watch.votersAt(now.at);
  const troubled = withCondition(
    [server],
    () =>
      stopOf(now, server) ??
      firstOf(voters, (voter) => cutOf(now, server, voter)) ??
      machineTroubleOf(now, server) ??
      firstOf(voters, (voter) => linkTroubleOf(now, server, voter)),
  );
  const saturation = troubled === null ? saturationOf(now, server, [client, ...voters]) : null;
  if (saturation !== null) return { state: "saturated", description: saturation };
  return {
    state: troubled === null ? "unknown" : "no-response",
    description: `${client} waits for ${troubled ?? `${server} (${NO_ROOT})`}`,
  };
}
