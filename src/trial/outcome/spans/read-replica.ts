/** The blocking states of a consumer that its leader has sent to a follower (KIP-392). */

import { LATE_FROM } from "../traffic/connection-log.ts";
import {
  absenceOf,
  cutOf,
  linkTroubleOf,
  machineTroubleOf,
  stopOf,
  throttleOf,
} from "./conditions.ts";
import { syncOf } from "./disks.ts";
import type { Blockage, Instant } from "./instant.ts";
import type { PartitionAt } from "./partition.ts";

/** Returns null if the consumer reads from the leader. A visit that only sends it back does not count. */
export function readReplicaOf(
  now: Instant,
  consumer: string,
  partition: PartitionAt,
): string | null {
  const routes = now.watch.traffic.routesOf(consumer, partition.name);
  const route = now.latest(routes);
  if (route === undefined) return null;
  const next = routes[routes.lastIndexOf(route) + 1];
  const { broker, isPreferred } =
    !route.isPreferred && next && next.at - route.at < LATE_FROM ? next : route;
  return isPreferred && broker !== partition.leader ? broker : null;
}

/** Returns null unless the follower has stopped, or is cut off from the consumer or the leader. */
export function failedReadReplica(
  now: Instant,
  consumer: string,
  follower: string,
  partition: PartitionAt,
): Blockage | null {
  const { leader } = partition;
  const failure =
    stopOf(now, follower) ??
    cutOf(now, follower, consumer) ??
    (leader && cutOf(now, follower, leader));
  return readsFrom(consumer, follower, failure, partition);
}

/** Returns what else keeps the follower from serving records that the leader has committed. */
export function slowReadReplica(
  now: Instant,
  consumer: string,
  follower: string,
  partition: PartitionAt,
): Blockage | null {
  const { leader, name } = partition;
  const link = linkTroubleOf(now, consumer, follower);
  if (link !== null) return partition.blocked("network", `${consumer} ${link}`);
  if (leader === null) return null;
  const trouble =
    linkTroubleOf(now, follower, leader) ??
    throttleOf(now, follower, name) ??
    syncOf(now, follower, ["follow", "roll"], name) ??
    machineTroubleOf(now, follower) ??
    absenceOf(now, follower) ??
    (now.isDuring(now.watch.backoffs.of(follower, name))
      ? "is backing off (replica.fetch.backoff.ms)"
      : null);
  return (
    readsFrom(consumer, follower, trouble, partition) ??
    partition.saturated(follower, [consumer, leader]) ??
    readsFrom(consumer, follower, partition.isInSync(follower) ? null : "is out of sync", partition)
  );
}

function readsFrom(
  consumer: string,
  follower: string,
  condition: string | null,
  partition: PartitionAt,
): Blockage | null {
  if (condition === null) return null;
  return partition.blocked(
    "read-replica",
    `${consumer} reads from the follower ${follower}, which ${condition}`,
  );
}
