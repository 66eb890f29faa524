/** What an operator or a monitoring system reads from a cluster, as Kafka's `--describe` tools do. */
import type { Admin } from "../model/clients/api.ts";
import type { Flow } from "../sim/index.ts";
import { type RealRelease, supports, whyTooOld } from "./older-releases.ts";

export const DESCRIBED = ["topics", "groups", "transactions", "cluster"] as const;
export type Described = (typeof DESCRIBED)[number];

/**
 * Sends the requests and discards the results. The checks see what the brokers serve. Returns what the
 * release lacks, or null.
 */
export function* describe(
  admin: Admin,
  what: Described,
  topics: readonly string[],
  release: RealRelease,
): Flow<string | null> {
  const tooOld = whyTooOld(release, what);
  if (tooOld !== null) return tooOld;
  switch (what) {
    case "topics":
      yield* describeTopics(admin, topics, release);
      return null;
    case "groups":
      for (const { group } of yield* admin.groups.list()) {
        yield* admin.groups.describe(group);
        yield* admin.groups.committed(group);
      }
      return null;
    case "transactions":
      for (const { transactionalId } of yield* admin.transactions.list()) {
        const { partitions } = yield* admin.transactions.describe(transactionalId);
        for (const partition of partitions) yield* admin.transactions.producers(partition);
      }
      return null;
    case "cluster":
      yield* admin.describeCluster();
      return null;
  }
}

function* describeTopics(admin: Admin, names: readonly string[], release: RealRelease): Flow<void> {
  yield* admin.listPartitionReassignments();
  for (const { name: topic, partitions } of yield* admin.describeTopics(names)) {
    yield* admin.describeTopicConfig(topic);
    for (const { partition } of partitions) {
      const place = { topic, partition };
      for (const at of ["earliest", "latest"] as const) yield* admin.listOffset(place, at);
      if (!supports(release, "max-timestamp")) continue;
      const newest = yield* admin.listOffset(place, "max-timestamp");
      if (newest !== null) yield* admin.listOffset(place, Math.max(0, newest.timestamp - 1_000));
    }
  }
}
