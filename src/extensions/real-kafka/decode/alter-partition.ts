/** Decodes AlterPartition requests, in which a real leader proposes an ISR. */
import { Reader } from "../../../protocol/reader.ts";
import { array, int8, int32, int64, struct, uuid } from "../../../protocol/schema.ts";
import { bodyOfRequest } from "./controller-requests.ts";

export interface Proposal {
  readonly topicId: string;
  readonly partition: number;
  readonly isr: readonly number[];
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  /** The members that the proposal lists with broker epoch -1. */
  readonly withoutEpoch: readonly number[];
}

/** The version that all releases from 3.5 on use. */
const VERSION = { number: 3, flexible: true };

const request = struct({
  brokerId: int32,
  brokerEpoch: int64,
  topics: array(
    struct({
      topicId: uuid,
      partitions: array(
        struct({
          partition: int32,
          leaderEpoch: int32,
          isr: array(struct({ brokerId: int32, brokerEpoch: int64 })),
          leaderRecoveryState: int8,
          partitionEpoch: int32,
        }),
      ),
    }),
  ),
});

/** The offset of the version in a request with its length prefix. */
const VERSION_AT = 6;

/** `bytes` is the message with its length prefix. The proposals of Kafka 2.8 are not decoded. */
export function proposedIsrs(bytes: Uint8Array): Proposal[] {
  if (new Reader(bytes, VERSION_AT).int16() < VERSION.number) return [];
  return request.codec
    .read(bodyOfRequest(bytes), VERSION)
    .topics.flatMap(({ topicId, partitions }) =>
      partitions.map(({ isr, ...partition }) => {
        const ids = (members: typeof isr) => members.map(({ brokerId }) => brokerId);
        const withoutEpoch = ids(isr.filter(({ brokerEpoch }) => brokerEpoch === -1));
        return { topicId, ...partition, isr: ids(isr), withoutEpoch };
      }),
    );
}
