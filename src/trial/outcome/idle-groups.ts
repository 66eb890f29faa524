/** Explains why a consumer group is not reading a partition. */
import { OFFSETS_TOPIC } from "../../model/protocol/internal-topics.ts";
import { type Micros, SECOND } from "../../sim/index.ts";
import type { ClusterWatch } from "./cluster-watch.ts";
import type { Claim } from "./group-readers.ts";

interface Place {
  /** Name of the group. */
  readonly client: string;
  readonly partition: string;
  /** Describes an active network fault that affects the node, or returns null. */
  readonly onTheWay: (machine: string) => string | null;
}

/** A member retries an offset fetch within this time. */
const ASKS_AGAIN: Micros = 1_100_000;

/** Returns the times at which the explanation may have changed. */
export function boundsOfGroup(
  { client, partition }: Omit<Place, "onTheWay">,
  watch: ClusterWatch,
): Micros[] {
  const { groups } = watch;
  const withheld = groups.claimsOf(client, partition).flatMap((one) => groups.withheldFrom(one));
  return [
    ...groups.rebalancesOf(client).flatMap(({ from, to }) => [from, to]),
    ...withheld.map(({ to }) => to + ASKS_AGAIN),
    ...watch.coordinatorChanges(OFFSETS_TOPIC, client),
  ];
}

/**
 * Explains why the partition is unassigned. `claim` is its last owner, or undefined if it never had
 * one.
 */
export function nobodyReads(
  place: Place,
  claim: Claim | undefined,
  at: Micros,
  watch: ClusterWatch,
): string {
  const { client: group } = place;
  const coordinator = watch.coordinatorTrouble(OFFSETS_TOPIC, group, at);
  if (coordinator !== null) return `${coordinator}, so ${group} could not rebalance`;
  if (claim === undefined) return `${called(place, at, watch)} (initial rebalance)`;
  const { member } = claim;
  const state = watch.machineAt(member, at);
  const removal = watch.groups.removalOf(group, claim);
  const hasLeft = removal?.reason === "left" && removal.at <= at && state === "down";
  // A member that gave up the partition but stayed in the group did so for a rebalance.
  if (!hasLeft && watch.machineAt(member, claim.at) === "running") {
    return called(place, at, watch);
  }
  if (removal?.reason === "session expired" && at < removal.at) {
    const how = state === "paused" ? "was paused" : "had died";
    return `its owner ${member} ${how}, and the session had to expire (session.timeout.ms)`;
  }
  if (state !== "running") {
    return `its owner ${member} was ${state === "paused" ? "paused" : "down"}`;
  }
  return "it was unassigned";
}

/** Explains what was delaying a rebalance. */
function called(
  { client: group, partition, onTheWay }: Place,
  at: Micros,
  watch: ClusterWatch,
): string {
  const { groups } = watch;
  const expired = groups.nextExpired(group, at);
  const next = groups.claimsOf(group, partition).find((one) => one.at > at);
  if (expired !== null && expired.at <= (next?.at ?? Number.POSITIVE_INFINITY)) {
    return `the group was rebalancing, and the session of ${expired.member} had to expire (session.timeout.ms)`;
  }
  const cut = onTheWay(watch.coordinatorAt(OFFSETS_TOPIC, group, at) ?? "");
  if (cut !== null) return `${cut}, the coordinator of ${group}, which was rebalancing`;
  const now = groups.rebalancesOf(group).findLast(({ from, to }) => from <= at && at < to);
  const last = now?.last ?? null;
  if (now === undefined || last === null || last.at - now.from < SECOND || at >= last.at) {
    return "the group was rebalancing";
  }
  return `the group was rebalancing and waited for ${last.member}, which was busy processing (max.poll.interval.ms)`;
}

/** Explains why the partition's owner cannot fetch its committed offsets, or returns null if it can. */
export function offsetsWithheld(claim: Claim, at: Micros, watch: ClusterWatch): string | null {
  const run = watch.groups.withheldFrom(claim).find(({ to }) => at < to + ASKS_AGAIN);
  if (run === undefined) return null;
  const id = watch.transactions.nameOf(run.producerId);
  return run.producerId < 0
    ? "a commit of its offsets was in flight"
    : `its offsets were held by an open transaction of ${id} (transaction.timeout.ms)`;
}
