/** Derives steps from the ListOffsets requests of built-in clients. */
import { READ_COMMITTED } from "../../../src/model/kafka/replica/decisions.ts";
import type { OffsetListed } from "../../../src/model/kafka/steps.ts";
import type { RequestBody, ResponseBody } from "../../../src/protocol/apis.ts";
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from "../../../src/protocol/constants.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import type { ReplicaState } from "../decode/probe-reports.ts";

const ENDS = new Map<number, OffsetListed["wanted"]>([
  [EARLIEST_TIMESTAMP, "earliest"],
  [LATEST_TIMESTAMP, "latest"],
]);

/** `steadyState` returns the state of a replica that has not changed since the request arrived. */
export function* listedOffsets(
  broker: number,
  { topics, isolationLevel }: RequestBody["ListOffsets"],
  response: ResponseBody["ListOffsets"],
  steadyState: (name: string) => ReplicaState | undefined,
): Iterable<OffsetListed> {
  for (const [i, { name: topic, partitions }] of topics.entries()) {
    for (const { partitionIndex: partition, timestamp, currentLeaderEpoch } of partitions) {
      const result = response.topics[i]?.partitions.find((one) => one.partitionIndex === partition);
      const state = steadyState(`${topic}-${partition}`);
      if (state === undefined || result?.errorCode !== ErrorCode.NONE) continue;
      yield {
        kind: "OffsetListed",
        ...{ broker, topic, partition, timestamp, currentLeaderEpoch },
        reader: isolationLevel === READ_COMMITTED ? "committed" : "uncommitted",
        wanted: ENDS.get(timestamp) ?? "timestamp",
        offset: result.offset,
        lastStableOffset: state.lastStableOffset,
      };
    }
  }
}
