/** ListOffsets and OffsetForLeaderEpoch [REP-70, REP-71]. */

import {
  EARLIEST_TIMESTAMP,
  LATEST_TIMESTAMP,
  MAX_TIMESTAMP,
} from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type {
  ListOffsetsRequest,
  ListOffsetsResponse,
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from "../../../protocol/messages/data.ts";
import type { TracedOffset } from "../../protocol/traced.ts";
import type { Log } from "../log/log.ts";
import { firstWithTimestamp, latestTimestamp } from "../log/time-search.ts";
import type { ReplicaDecisions } from "./decisions.ts";
import type { Partition } from "./partition.ts";
import type { PartitionTable } from "./partition-table.ts";
import { reportStep } from "./replica-steps.ts";

const WANTED = new Map<number, "earliest" | "latest">([
  [EARLIEST_TIMESTAMP, "earliest"],
  [LATEST_TIMESTAMP, "latest"],
]);

export class OffsetQueries {
  readonly #table: PartitionTable;
  readonly #decisions: ReplicaDecisions;

  constructor(table: PartitionTable, decisions: ReplicaDecisions) {
    this.#table = table;
    this.#decisions = decisions;
  }

  /** Returns the partition if this broker leads it, otherwise an error code [REP-10]. */
  #led(topic: string, index: number, currentLeaderEpoch: number): Partition | number {
    const partition = this.#table.get(topic, index);
    if (partition === undefined) return this.#table.missing(topic, index);
    if (partition.offline) return ErrorCode.KAFKA_STORAGE_ERROR;
    const rejected = this.#decisions.refuseOffsetQuery(partition, currentLeaderEpoch);
    return rejected === ErrorCode.NONE ? partition : rejected;
  }

  listOffsets(request: ListOffsetsRequest): ListOffsetsResponse {
    const { replicaId, isolationLevel, topics } = request;
    const reader = replicaId >= 0 ? "follower" : isolationLevel === 1 ? "committed" : "uncommitted";
    return {
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex, currentLeaderEpoch, timestamp }) => {
          const partition = this.#led(name, partitionIndex, currentLeaderEpoch);
          const response =
            typeof partition === "number"
              ? failure(partition)
              : listOffset(partition, timestamp, reader);
          if (typeof partition !== "number" && response.errorCode === ErrorCode.NONE) {
            const { log } = partition;
            const wanted = WANTED.get(timestamp) ?? "timestamp";
            const listed = { currentLeaderEpoch, reader, wanted, offset: response.offset } as const;
            reportStep(log, {
              kind: "OffsetListed",
              ...listed,
              timestamp,
              lastStableOffset: log.lastStableOffset,
            });
          }
          return { partitionIndex, ...response };
        }),
      })),
    };
  }

  offsetForLeaderEpoch(request: OffsetForLeaderEpochRequest): OffsetForLeaderEpochResponse {
    return {
      topics: request.topics.map(({ topic, partitions }) => ({
        topic,
        partitions: partitions.map(({ partition: index, currentLeaderEpoch, leaderEpoch }) => {
          const partition = this.#led(topic, index, currentLeaderEpoch);
          if (typeof partition === "number") {
            return { partition: index, errorCode: partition, leaderEpoch: -1, endOffset: -1 };
          }
          const { log } = partition;
          const end = log.epochs.endOffsetFor(leaderEpoch, log.logEndOffset);
          const response = end ?? { epoch: -1, endOffset: -1 };
          const served = { currentLeaderEpoch, requestedEpoch: leaderEpoch, response };
          reportStep(log, { kind: "EpochEndServed", ...served, epochs: log.epochs.entries });
          return {
            partition: index,
            errorCode: ErrorCode.NONE,
            leaderEpoch: response.epoch,
            endOffset: response.endOffset,
          };
        }),
      })),
    };
  }
}

interface OffsetResponse extends TracedOffset {
  readonly errorCode: number;
  readonly timestamp: number;
  readonly offset: number;
  readonly leaderEpoch: number;
}

function failure(errorCode: number): OffsetResponse {
  return { errorCode, timestamp: -1, offset: -1, leaderEpoch: -1 };
}

/** Followers see the whole log. Consumers are limited by their isolation level [CON-11]. */
type Reader = "follower" | "uncommitted" | "committed";

function listOffset(partition: Partition, timestamp: number, reader: Reader): OffsetResponse {
  const { log } = partition;
  const fromFollower = reader === "follower";
  // End offsets must not go backward while a new leader's high watermark is unconfirmed.
  const unconfirmed = !fromFollower && log.highWatermark < partition.leaderEpochStartOffset;
  const visible = reader === "committed" ? log.lastStableOffset : log.highWatermark;
  const end = fromFollower ? log.logEndOffset : visible;
  if (timestamp === EARLIEST_TIMESTAMP) {
    const leaderEpoch = log.epochs.epochAt(log.logStartOffset);
    return offsetResponse(log, log.logStartOffset, -1, leaderEpoch, fromFollower);
  }
  if (timestamp === LATEST_TIMESTAMP) {
    if (unconfirmed) return failure(ErrorCode.OFFSET_NOT_AVAILABLE);
    return offsetResponse(log, end, -1, partition.leaderEpoch, fromFollower);
  }
  const found =
    timestamp === MAX_TIMESTAMP ? latestTimestamp(log) : firstWithTimestamp(log, timestamp);
  if (found === null || found.offset >= end) {
    return failure(unconfirmed ? ErrorCode.OFFSET_NOT_AVAILABLE : ErrorCode.NONE);
  }
  return { errorCode: ErrorCode.NONE, ...found };
}

function offsetResponse(
  log: Log,
  offset: number,
  timestamp: number,
  leaderEpoch: number,
  hashed: boolean,
): OffsetResponse {
  const response = { errorCode: ErrorCode.NONE, timestamp, offset, leaderEpoch };
  return hashed ? { ...response, prefixHash: log.prefixHashAt(offset) } : response;
}
