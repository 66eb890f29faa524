/** Partition reassignments and leader elections. */
import { PREFERRED_ELECTION, UNCLEAN_ELECTION } from "../../../src/protocol/constants.ts";
import type { KafkaClient } from "./client.ts";
import { check } from "./errors.ts";
import { byTopic, inOrder, type TopicPartition } from "./partitions.ts";

export interface Reassignment extends TopicPartition {
  readonly replicas: readonly number[];
  readonly adding: readonly number[];
  readonly removing: readonly number[];
}

/** The result for one partition. Error code 0 means success. */
export interface Outcome extends TopicPartition {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/** Lists the reassignments in progress, sorted. */
export function listReassignments(client: KafkaClient): Promise<Reassignment[]> {
  return client.retrying(async () => {
    const { errorCode, errorMessage, topics } = await client.controller(
      "ListPartitionReassignments",
      { topics: null },
    );
    check(errorCode, errorMessage);
    const found = topics.flatMap(({ name, partitions }) =>
      partitions.map((one) => ({
        topic: name,
        partition: one.partitionIndex,
        replicas: one.replicas,
        adding: one.addingReplicas,
        removing: one.removingReplicas,
      })),
    );
    return found.sort(inOrder);
  });
}

/** Starts reassignments. Null `replicas` cancels the one in progress. */
export function reassign(
  client: KafkaClient,
  targets: readonly (TopicPartition & { readonly replicas: readonly number[] | null })[],
): Promise<Outcome[]> {
  return client.retrying(async () => {
    const response = await client.controller("AlterPartitionReassignments", {
      topics: byTopic(targets).map(([name, own]) => ({
        name,
        partitions: own.map(({ partition, replicas }) => ({
          partitionIndex: partition,
          replicas,
        })),
      })),
    });
    check(response.errorCode, response.errorMessage);
    return response.responses.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, errorCode, errorMessage }) => ({
        topic: name,
        partition: partitionIndex,
        errorCode,
        errorMessage,
      })),
    );
  });
}

/** Triggers leader elections. Null means all partitions that need one. */
export function electLeaders(
  client: KafkaClient,
  type: "preferred" | "unclean",
  partitions: readonly TopicPartition[] | null,
): Promise<Outcome[]> {
  return client.retrying(async () => {
    const { errorCode, replicaElectionResults } = await client.controller("ElectLeaders", {
      electionType: type === "unclean" ? UNCLEAN_ELECTION : PREFERRED_ELECTION,
      topicPartitions:
        partitions === null
          ? null
          : byTopic(partitions).map(([topic, own]) => ({
              topic,
              partitions: own.map(({ partition }) => partition),
            })),
      timeoutMs: client.timeoutMs,
    });
    check(errorCode);
    const results = replicaElectionResults.flatMap(({ topic, partitionResult }) =>
      partitionResult.map((one) => ({
        topic,
        partition: one.partitionId,
        errorCode: one.errorCode,
        errorMessage: one.errorMessage,
      })),
    );
    return results.sort(inOrder);
  });
}
