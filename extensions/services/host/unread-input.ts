/** Finds the partitions that an application stopped reading before their end. */
import type { UnreadInput } from "../../../src/trial/participant.ts";
import type { ApplicationActivity } from "./application-activity.ts";

/** A consumer that has caught up fetches from the end, or has committed it. `ends` is by partition name. */
export function unreadInput(
  { name: client, kafka }: ApplicationActivity,
  ends: ReadonlyMap<string, number>,
): UnreadInput[] {
  return [...kafka.positions]
    .filter(
      ([key, { next }]) => Math.max(next, kafka.committed.get(key) ?? 0) < (ends.get(key) ?? 0),
    )
    .map(([, { topic, partition, next }]) => ({
      client,
      offset: next,
      place: { topic, partition },
    }));
}
