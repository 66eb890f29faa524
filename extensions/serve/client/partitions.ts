/** Partition helpers, and requests that must go to partition leaders. */
import { ErrorCode } from "../../../src/protocol/errors.ts";
import type { KafkaClient } from "./client.ts";
import { check, KafkaError } from "./errors.ts";

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/** Special ListOffsets timestamps. */
export const LATEST = -1;
export const EARLIEST = -2;

/** Formats a partition as `orders-0`. */
export function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

export function inOrder(a: TopicPartition, b: TopicPartition): number {
  return a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1;
}

/** Groups partitions by topic, as requests require. */
export function byTopic<P extends TopicPartition>(partitions: readonly P[]): [string, P[]][] {
  const topics = new Map<string, P[]>();
  for (const one of partitions) {
    const known = topics.get(one.topic);
    if (known === undefined) topics.set(one.topic, [one]);
    else known.push(one);
  }
  return [...topics];
}

/** Groups partitions by leader. Throws KafkaError if one has no leader. */
export async function byLeader<P extends TopicPartition>(
  client: KafkaClient,
  partitions: readonly P[],
): Promise<Map<number, P[]>> {
  const topics = [...new Set(partitions.map(({ topic }) => topic))];
  const leaders = new Map<string, number>();
  for (const { name, errorCode, partitions: places } of await client.recentTopics(topics)) {
    if (places.length === 0) check(errorCode, `Topic '${name}' does not exist`);
    for (const { partitionIndex, leaderId } of places) {
      leaders.set(`${name}-${partitionIndex}`, leaderId);
    }
  }
  const found = new Map<number, P[]>();
  for (const one of partitions) {
    const leader = leaders.get(nameOf(one));
    if (leader === undefined) {
      throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `no partition ${nameOf(one)}`);
    }
    if (leader < 0) {
      throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, `${nameOf(one)} has no leader`);
    }
    const known = found.get(leader);
    if (known === undefined) found.set(leader, [one]);
    else known.push(one);
  }
  return found;
}

/**
 * Returns, by partition name, the offset for a timestamp, `EARLIEST` or `LATEST`, or -1 if no
 * record is that recent.
 */
export function listOffsets(
  client: KafkaClient,
  partitions: readonly (TopicPartition & { readonly timestamp: number })[],
): Promise<Map<string, number>> {
  return client.retrying(async () => {
    const offsets = new Map<string, number>();
    for (const [leader, own] of await byLeader(client, partitions)) {
      const { topics } = await client.broker(leader, "ListOffsets", {
        replicaId: -1,
        topics: byTopic(own).map(([name, numbers]) => ({
          name,
          partitions: numbers.map(({ partition, timestamp }) => ({
            partitionIndex: partition,
            timestamp,
          })),
        })),
      });
      for (const { name, partitions: results } of topics) {
        for (const { partitionIndex, errorCode, offset } of results) {
          check(errorCode);
          offsets.set(`${name}-${partitionIndex}`, offset);
        }
      }
    }
    return offsets;
  });
}
