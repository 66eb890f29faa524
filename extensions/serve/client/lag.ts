/** Computes consumer group lag. */
import type { KafkaClient } from "./client.ts";
import { committedOffsets, type GroupDescription, type GroupMemberDescription } from "./groups.ts";
import { inOrder, LATEST, listOffsets, nameOf, type TopicPartition } from "./partitions.ts";

export interface PartitionLag extends TopicPartition {
  /** The committed offset, or null if there is none. */
  readonly current: number | null;
  /** The log end offset, or null if unknown. */
  readonly end: number | null;
  readonly lag: number | null;
  /** The member that currently owns the partition. */
  readonly member: GroupMemberDescription | null;
}

/** Returns assigned partitions first, then unassigned ones with committed offsets. */
export async function groupLag(
  client: KafkaClient,
  { groupId, members }: GroupDescription,
): Promise<PartitionLag[]> {
  const committed = new Map(
    (await committedOffsets(client, groupId)).map((one) => [nameOf(one), one]),
  );
  const read = [...members]
    .sort((a, b) => b.partitions.length - a.partitions.length)
    .flatMap((member) =>
      [...member.partitions].sort(inOrder).map((partition) => ({ ...partition, member })),
    );
  const names = new Set(read.map(nameOf));
  const idle = [...committed.values()]
    .filter((one) => !names.has(nameOf(one)))
    .sort(inOrder)
    .map(({ topic, partition }) => ({ topic, partition, member: null }));
  const all = [...read, ...idle];
  const ends =
    all.length === 0
      ? new Map<string, number>()
      : await listOffsets(
          client,
          all.map(({ topic, partition }) => ({ topic, partition, timestamp: LATEST })),
        );
  return all.map((one) => {
    const current = committed.get(nameOf(one))?.offset ?? null;
    const end = ends.get(nameOf(one)) ?? null;
    return { ...one, current, end, lag: current === null || end === null ? null : end - current };
  });
}
