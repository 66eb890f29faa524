/** Decodes AlterPartition requests, in which a real leader proposes an ISR. */
import { Reader } from "../../../src/protocol/reader.ts";
import { array, int8, int32, int64, string, struct, uuid } from "../../../src/protocol/schema.ts";
import { bodyOfRequest } from "./controller-requests.ts";

export interface Proposal {
  /** The topic's name before version 2, or its id from then on. The other is absent. */
  readonly topic?: string;
  readonly topicId?: string;
  readonly partition: number;
  readonly isr: readonly number[];
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  /** The members that the proposal lists with broker epoch -1. */
  readonly withoutEpoch: readonly number[];
}

/** The version that all releases from 3.5 on use. */
const NEWEST = 3;
const WITH_TOPIC_IDS = 2;

const request = struct({
  brokerId: int32,
  brokerEpoch: int64,
  topics: array(
    struct({
      topic: string.until(WITH_TOPIC_IDS - 1),
      topicId: uuid.since(WITH_TOPIC_IDS),
      partitions: array(
        struct({
          partition: int32,
          leaderEpoch: int32,
          ids: array(int32).until(NEWEST - 1),
          members: array(struct({ brokerId: int32, brokerEpoch: int64 })).since(NEWEST),
          leaderRecoveryState: int8.since(1),
          partitionEpoch: int32,
        }),
      ),
    }),
  ),
});

/** The offset of the version in a request with its length prefix. */
const VERSION_AT = 6;

/** `bytes` is the message with its length prefix. */
export function proposedIsrs(bytes: Uint8Array): Proposal[] {
  const number = Math.min(new Reader(bytes, VERSION_AT).int16(), NEWEST);
  const { topics } = request.codec.read(bodyOfRequest(bytes), { number, flexible: true });
  return topics.flatMap(({ topic, topicId, partitions }) =>
    partitions.map(({ ids, members, ...partition }) => ({
      ...(number < WITH_TOPIC_IDS ? { topic } : { topicId }),
      ...partition,
      isr: number < NEWEST ? ids : members.map(({ brokerId }) => brokerId),
      withoutEpoch: members
        .filter(({ brokerEpoch }) => brokerEpoch === -1)
        .map(({ brokerId }) => brokerId),
    })),
  );
}
