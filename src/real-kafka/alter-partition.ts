/**
 * Decodes AlterPartition requests and responses. They are the only evidence of when a real leader
 * proposes an ISR and when it learns the result.
 */
import { Reader } from "../protocol/reader.ts";
import { array, int8, int16, int32, int64, struct, uuid } from "../protocol/schema.ts";
import { bodyOfRequest } from "./controller-requests.ts";

/** An ISR that a leader proposes, or that it receives in a response. */
export interface IsrUpdate {
  readonly topicId: string;
  readonly partition: number;
  readonly isr: readonly number[];
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
}

export interface Proposal extends IsrUpdate {
  /** The members that the proposal lists with broker epoch -1. */
  readonly withoutEpoch: readonly number[];
}

/** The version that all releases from 3.5 on use. */
const VERSION = { number: 3, flexible: true };
const LENGTH = 4;
const RESPONSE_HEADER = LENGTH + 4;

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

const response = struct({
  throttleTimeMs: int32,
  errorCode: int16,
  topics: array(
    struct({
      topicId: uuid,
      partitions: array(
        struct({
          partition: int32,
          errorCode: int16,
          leaderId: int32,
          leaderEpoch: int32,
          isr: array(int32),
          leaderRecoveryState: int8,
          partitionEpoch: int32,
        }),
      ),
    }),
  ),
});

/** `bytes` is the message with its length prefix. */
export function proposedIsrs(bytes: Uint8Array): Proposal[] {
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

/** The accepted ISRs in a response. Rejected partitions are left out. */
export function acceptedIsrs(bytes: Uint8Array): IsrUpdate[] {
  const reader = new Reader(bytes, RESPONSE_HEADER);
  reader.varuint();
  return response.codec
    .read(reader, VERSION)
    .topics.flatMap(({ topicId, partitions }) =>
      partitions
        .filter(({ errorCode }) => errorCode === 0)
        .map((partition) => ({ topicId, ...partition })),
    );
}
