/** Recovers a follower whose fetch offset is out of range on the leader [REP-88]. */

import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import { DiskError, type Flow } from "../../../sim/index.ts";
import type { TracedOffset } from "../../protocol/traced.ts";
import type { FollowerOperations, FollowerState } from "./follower-state.ts";
import { reportStep } from "./replica-steps.ts";

export function* findRangeAgain(
  fetcher: FollowerOperations,
  states: readonly FollowerState[],
): Flow<void> {
  for (const state of states) {
    if (!fetcher.follows(state)) continue;
    try {
      yield* findOne(fetcher, state);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      fetcher.fail(state, "storage");
      fetcher.options.logs.storageFailed(error);
    }
  }
}

function* findOne(fetcher: FollowerOperations, state: FollowerState): Flow<void> {
  const { log } = state.partition;
  const { decisions } = fetcher.options;
  if (decisions.dropsLogOutOfRange()) {
    fetcher.truncate(state, log.logStartOffset, "outOfRange");
    return;
  }
  const latest = yield* request(fetcher, state, LATEST_TIMESTAMP);
  if (latest === null) return;
  if (latest.offset < log.logEndOffset) {
    if (decisions.truncation() === "never") fetcher.delay(state);
    else fetcher.truncate(state, latest.offset, "outOfRange");
    return;
  }
  const earliest = yield* request(fetcher, state, EARLIEST_TIMESTAMP);
  if (earliest === null) return;
  if (earliest.offset > log.logEndOffset) {
    log.resetTo(earliest.offset, earliest.prefixHash, state.partition.leaderEpoch);
  }
  state.fetchOffset = log.logEndOffset;
  state.changed();
}

/** Queries the leader's offset. On an error, handles it and returns null. */
function* request(
  fetcher: FollowerOperations,
  state: FollowerState,
  timestamp: number,
): Flow<{ offset: number; prefixHash: number } | null> {
  const { partition, leaderEpoch } = state;
  const question = {
    partitionIndex: partition.index,
    currentLeaderEpoch: leaderEpoch,
    timestamp,
  };
  const response = yield* fetcher.request("ListOffsets", {
    replicaId: fetcher.options.brokerId,
    isolationLevel: 0,
    topics: [{ name: partition.topic, partitions: [question] }],
  });
  if (!fetcher.follows(state)) return null;
  const result = response?.topics[0]?.partitions[0];
  if (result === undefined || result.errorCode !== ErrorCode.NONE) {
    if (result?.errorCode === ErrorCode.FENCED_LEADER_EPOCH) fetcher.fenced(state);
    else fetcher.delay(state, result?.errorCode);
    return null;
  }
  const end = timestamp === LATEST_TIMESTAMP ? "latest" : "earliest";
  reportStep(partition.log, { kind: "LeaderRangeReceived", end, offset: result.offset });
  return { offset: result.offset, prefixHash: (result as TracedOffset).prefixHash ?? 0 };
}
