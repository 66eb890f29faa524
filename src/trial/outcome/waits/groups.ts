/** The wait-for chain of a consumer group that is not reading a partition. */
import { OFFSETS_TOPIC } from "../../../model/protocol/internal-topics.ts";
import { type Micros, SECOND } from "../../../sim/index.ts";
import type { ClusterWatch } from "../health/cluster-watch.ts";
import type { Claim, Removal } from "../outages/group-readers.ts";
import { NOTICED_WITHIN, type PastState } from "../outages/past-state.ts";
import { allRoots, joinRoots, type RootCause, rankOf } from "../outages/root-causes.ts";
import {
  firstExplained,
  isExplained,
  rootOnly,
  type WaitChain,
  wait,
} from "../outages/wait-for.ts";
import { topicOfKey } from "../records/topic-incarnations.ts";
import { WaitingClient } from "./clients.ts";

export interface GroupPlace {
  readonly group: string;
  readonly partition: string;
  readonly members: readonly string[];
  /** The time within which every member refreshes its metadata. */
  readonly refreshTime: Micros;
}

/** An error response explains the time until the client's next retry. */
export const ASKS_AGAIN: Micros = 1_100_000;

/** Returns the times at which the chain may have changed. */
export function boundsOfGroup(
  { group, partition, refreshTime }: GroupPlace,
  watch: ClusterWatch,
): Micros[] {
  const { groups } = watch;
  const claims = groups.claimsOf(group, partition);
  const refreshed = addedAt(partition, watch) + refreshTime;
  return [
    ...claims.flatMap((one) => [one.at, groups.removalOf(group, one)?.at ?? one.at]),
    groups.firstAssignment(group),
    ...(refreshed < (claims[0]?.at ?? Infinity) ? [refreshed] : []),
    ...groups.holdingsOf(group, partition).map(({ at }) => at),
    ...groups.rebalancesOf(group).flatMap(({ from, to }) => [from, to]),
    ...claims
      .flatMap((one) => groups.withheldFrom(one.member))
      .flatMap(({ from, to }) => [from, to + ASKS_AGAIN]),
  ];
}

/** `claim` is the partition's last owner, or undefined if it never had one. */
export function unassignedChain(
  place: GroupPlace,
  claim: Claim | undefined,
  state: PastState,
): WaitChain {
  const { watch } = state.recorded;
  const { group, members } = place;
  const running = members.filter((node) => !state.isStopped(node));
  if (state.statesOf(watch.homeOf(OFFSETS_TOPIC, group) ?? "").length === 0) {
    // The topic is not created until a member looks for its coordinator.
    const empty = withoutMembers(
      running.length > 0 ? [] : members.map((node) => state.stopOf(node)),
    );
    return empty.root === null ? ordinary(`waited for ${OFFSETS_TOPIC} to be created`) : empty;
  }
  const own = membersChain(place, claim, state, watch);
  function* requestsSince(since?: Micros): Generator<WaitChain | null> {
    const clients = running.map((node) => new WaitingClient(state, node, since));
    for (const client of clients) yield* client.forCoordinators(group);
    // A stream application commits its writes before it rejoins.
    for (const client of clients) yield* client.forTransaction();
    if (own.root === null) for (const client of clients) yield* client.forMetadata();
  }
  const pending = firstExplained(requestsSince());
  if (pending !== null && isExplained(pending) && rankOf(pending.root) <= rankOf(own.root))
    return pending;
  if (own.root !== null || claim === undefined) return own;
  // The wait itself is Kafka's, so its cause is whatever made the owner give up the partition.
  const before = state.during(claim.at - NOTICED_WITHIN);
  const stopped = rootOnly(joinRoots(members.map((node) => before.nodeFault(node))));
  const trigger =
    own.isOrdinary || own.waits[0]?.nodes.length
      ? firstExplained([stopped, ...requestsSince(before.span.from)])
      : null;
  return { ...trigger, ...own, error: undefined, root: trigger?.root ?? null };
}

function membersChain(
  place: GroupPlace,
  claim: Claim | undefined,
  state: PastState,
  watch: ClusterWatch,
): WaitChain {
  if (claim === undefined && isUnnoticed(place, state.at, watch)) {
    const operation = watch.operator.last(
      addedAt(place.partition, watch),
      (action) => action.kind === "add-partitions" && action.topic === topicOfKey(place.partition),
    );
    return {
      ...ordinary("had not noticed the new partition (metadata.max.age.ms)"),
      ...(operation && { operation }),
    };
  }
  if (watch.groups.usesConsumerProtocol(place.group, state.at)) {
    return handoverChain(place, state, watch);
  }
  if (claim === undefined) {
    const isFirst = state.at < watch.groups.firstAssignment(place.group);
    return rebalanceChain(place, isFirst ? "its first rebalance" : "a rebalance", state, watch);
  }
  const { member } = claim;
  const now = watch.machineAt(member, state.at);
  const then = watch.machineAt(member, claim.at);
  const removal = watch.groups.removalOf(place.group, claim);
  const hasLeft = removal?.reason === "left" && removal.at <= state.at && now === "down";
  // A member that gave up the partition but stayed in the group did so for a rebalance.
  if (!hasLeft && then === "running") return rebalanceChain(place, "a rebalance", state, watch);
  const root = state.stopOf(member, now === "running" ? claim.at : state.at);
  if (
    removal?.reason === "session expired" &&
    state.at < removal.at &&
    hasSuccessor(place, removal, watch)
  )
    return expiry(member, root);
  if (now === "running") {
    const awaited = isReturnedWithoutRebalance(place, claim, watch)
      ? `${member} to rejoin`
      : "a rebalance";
    return rebalanceChain(place, awaited, state, watch);
  }
  const isEmpty = place.members.every((node) => state.isStopped(node));
  if (!isEmpty || removal === null || removal.at > state.at) return absentOwner(member, root);
  return withoutMembers(place.members.map((node) => state.stopOf(node)));
}

function withoutMembers(stops: readonly (RootCause | null)[]): WaitChain {
  const root = allRoots(stops);
  return { root, waits: [wait("group", root?.nodes ?? [], "had no running member")] };
}

/** A session delays nothing if every member is down when it expires. */
function hasSuccessor(
  { members }: Pick<GroupPlace, "members">,
  { at }: Removal,
  watch: ClusterWatch,
): boolean {
  return (
    members.length === 0 || members.some((member) => watch.machineAt(member, at) === "running")
  );
}

function absentOwner(member: string, root: RootCause | null): WaitChain {
  return { root, waits: [wait("group", [member], `waited for the partition's owner ${member}`)] };
}

/** A static member that restarts in time gets its partitions back without a rebalance. */
function isReturnedWithoutRebalance(
  { group, partition }: GroupPlace,
  { at }: Claim,
  { groups }: ClusterWatch,
): boolean {
  const next = groups.claimsOf(group, partition).find((one) => one.at > at && one.reads);
  return (
    next !== undefined &&
    !groups.rebalancesOf(group).some(({ from, to }) => from <= next.at && to > at)
  );
}

function addedAt(partition: string, watch: ClusterWatch): Micros {
  return watch.statesOf(partition)[0]?.at ?? 0;
}

/** True if the partition was added recently, after the group's last assignment, and no rebalance is under way. */
export function isUnnoticed(
  { group, partition, members, refreshTime }: GroupPlace,
  at: Micros,
  watch: ClusterWatch,
): boolean {
  const { groups } = watch;
  if (groups.usesConsumerProtocol(group, at) || at < groups.firstAssignment(group)) return false;
  if (at >= addedAt(partition, watch) + refreshTime) return false;
  // A member that returned without a rebalance may no longer watch for partitions, whatever its metadata's age.
  const last = groups.rebalancesOf(group).at(-1)?.from ?? 0;
  if (members.some((member) => watch.lastStop(member, last, at) === "down")) return false;
  const isRebalancing = groups.rebalancesOf(group).some(({ from, to }) => from <= at && at < to);
  return !isRebalancing && addedAt(partition, watch) > (groups.rebalancesOf(group)[0]?.from ?? 0);
}

/** With the consumer protocol, a partition waits only for its own last or next owner [CGP-3]. */
function handoverChain(
  { group, partition, members }: GroupPlace,
  state: PastState,
  watch: ClusterWatch,
): WaitChain {
  const holdings = watch.groups.holdingsOf(group, partition);
  const next = holdings.find((one) => one.at > state.at);
  const { member = null, at = 0 } = holdings.findLast((one) => one.at <= state.at) ?? {};
  const owner = member ?? next?.member ?? null;
  if (owner === null) return awaitedRebalance({ group, partition }, "a rebalance", state.at, watch);
  const leader = state.leaderOf(watch.homeOf(OFFSETS_TOPIC, group) ?? "") ?? "";
  const fault = watch.hasNode(owner) ? state.nodeFault(owner) : null;
  const root = joinRoots([fault, state.linkFault(owner, leader)]);
  const removal = watch.groups.removalOf(group, { member: owner, at, reads: true });
  if (member !== null && removal?.reason === "session expired" && removal.at === next?.at) {
    // The member may be running again, in a new process.
    const last = watch.groups.claimAt(group, partition, state.at);
    const then = last?.member === member ? watch.machineAt(member, last.at) : "running";
    const past = then === "running" ? null : state.stopOf(member, last?.at);
    const cause = exitOf(removal, state, watch) ?? root ?? past;
    return hasSuccessor({ members }, removal, watch)
      ? expiry(member, cause, "group.consumer.session.timeout.ms")
      : absentOwner(member, cause);
  }
  const description =
    member === null
      ? `waited for the next heartbeat of ${owner} (group.consumer.heartbeat.interval.ms)`
      : `waited for ${owner} to complete the handover in its next poll`;
  return root === null
    ? ordinary(description)
    : { root, waits: [wait("group", [owner], description)] };
}

function rebalanceChain(
  { group, partition }: GroupPlace,
  which: string,
  state: PastState,
  watch: ClusterWatch,
): WaitChain {
  const { groups } = watch;
  const { at } = state;
  const expired = groups.nextExpired(group, at);
  const next = groups.claimsOf(group, partition).find((one) => one.at > at);
  if (expired !== null && expired.at <= (next?.at ?? Number.POSITIVE_INFINITY)) {
    const { member } = expired;
    const leader = state.leaderOf(watch.homeOf(OFFSETS_TOPIC, group) ?? "") ?? "";
    const link = state.linkFault(member, leader);
    return expiry(
      member,
      exitOf(expired, state, watch) ??
        joinRoots([watch.hasNode(member) ? state.nodeFault(member) : null, link]),
    );
  }
  const now = groups.rebalancesOf(group).findLast(({ from, to }) => from <= at && at < to);
  const last = now?.last ?? null;
  if (now === undefined || last === null || last.at - now.from < SECOND || at >= last.at) {
    return awaitedRebalance({ group, partition }, which, at, watch);
  }
  // The member may have been processing records, or retrying its last commit.
  return ordinary(`was rebalancing and waited for ${last.member} to rejoin (max.poll.interval.ms)`);
}

/** A session outlives its process, and every new coordinator starts its timeout again. */
function exitOf(
  { member, joinedAt }: Removal,
  state: PastState,
  watch: ClusterWatch,
): RootCause | null {
  const exit = watch
    .stopsOf(member)
    .find((stop) => stop.state === "down" && stop.at > joinedAt && stop.at <= state.at);
  return exit === undefined ? null : state.stopOf(member, exit.at);
}

/** No rebalance is awaited if none is under way or follows, and the partition never gets an owner. */
function awaitedRebalance(
  { group, partition }: Pick<GroupPlace, "group" | "partition">,
  which: string,
  at: Micros,
  { groups }: ClusterWatch,
): WaitChain {
  const isAwaited =
    at < groups.firstAssignment(group) ||
    groups.rebalancesOf(group).some(({ to }) => to > at) ||
    groups.claimsOf(group, partition).some((one) => one.at > at);
  if (isAwaited) return ordinary(`waited for ${which}`);
  return { root: null, waits: [wait("group", [], "left the partition without an owner")] };
}

function expiry(member: string, root: RootCause | null, setting = "session.timeout.ms"): WaitChain {
  const description = `waited for the session of ${member} to expire (${setting})`;
  return { root, waits: [wait("group", [member], description)] };
}

function ordinary(description: string): WaitChain {
  return { root: null, waits: [wait("group", [], description)], isOrdinary: true };
}
