/** The translation that OffsetCommit and TxnOffsetCommit share. */
import { ErrorCode } from "../../protocol/errors.ts";
import type { PartitionErrors } from "../../protocol/messages/groups.ts";
import type { Resolved } from "./topic-ids.ts";

interface Commit {
  readonly partitionIndex: number;
  readonly committedOffset: number;
  readonly committedLeaderEpoch: number;
  readonly committedMetadata: string | null;
}

/** Returns the topics for the model's request, and a function that translates its results. */
export function commitsOf(given: readonly Resolved<{ readonly partitions: readonly Commit[] }>[]) {
  const known = given.filter(({ isUnknown }) => !isUnknown);
  const topics = known.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map((one) => ({
      ...one,
      committedMetadata: one.committedMetadata ?? "",
    })),
  }));
  const results = (responses: readonly PartitionErrors[], translate = (code: number) => code) =>
    given.map((topic) => {
      const own = responses[known.indexOf(topic)]?.partitions;
      const partitions = topic.partitions.map(({ partitionIndex }, i) => ({
        partitionIndex,
        errorCode: translate(own?.[i]?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_ID),
      }));
      return { name: topic.name, topicId: topic.topicId, partitions };
    });
  return { topics, results };
}
