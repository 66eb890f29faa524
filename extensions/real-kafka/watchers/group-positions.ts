/** Reports the offsets that built-in clients commit and fetch, so that waivers can trace a position. */
import type { PositionExchanged } from "../../../src/model/kafka/coordinator/steps.ts";
import type { RequestFrame } from "../../../src/model/protocol/frame.ts";
import type { ApiName, ResponseBody } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";

export function positionStepsOf(
  request: RequestFrame,
  response: ResponseBody[ApiName],
): PositionExchanged[] {
  const { api } = request;
  if (api !== "OffsetCommit" && api !== "TxnOffsetCommit" && api !== "OffsetFetch") return [];
  const { topics } = response as ResponseBody[typeof api];
  const withOffsets =
    api === "OffsetFetch" ? (response as ResponseBody[typeof api]).topics : request.body.topics;
  const about = {
    kind: "PositionExchanged",
    client: request.clientId,
    producerId: api === "TxnOffsetCommit" ? request.body.producerId : null,
    group: request.body.groupId,
    isCommit: api !== "OffsetFetch",
  } as const;
  return withOffsets.flatMap(({ name: topic, partitions }) => {
    const results = topics.find(({ name }) => name === topic)?.partitions ?? [];
    return partitions.flatMap(({ partitionIndex: partition, committedOffset: offset }) => {
      const result = results.find(({ partitionIndex }) => partitionIndex === partition);
      return result?.errorCode === ErrorCode.NONE ? { ...about, topic, partition, offset } : [];
    });
  });
}
