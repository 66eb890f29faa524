/**
 * Records offset commits in the history. An automatic commit overlaps the member's other ops, so each
 * client's commits have their own process number.
 */
import type { TopicPartition } from "../model/clients/api.ts";
import type { NextOffset } from "../observe/history/history.ts";
import type { Micros, Observers } from "../sim/index.ts";
import { type HistoryRecorder, partitionName } from "./history-recorder.ts";

interface OffsetCommit {
  readonly group: string;
  readonly offsets: readonly NextOffset[];
  /** Null on success. */
  readonly error: string | null;
}

/** Records the commits of the built-in clients. */
export function recordOffsetCommits(observers: Observers, recorder: HistoryRecorder): void {
  observers.onStep("CommitWaited", ({ consumer: client, since: from }, _node, to) => {
    recorder.memberWaits.push({ of: "commits", client, from, to, isResolved: false });
  });
  observers.on("OffsetsCommitted", ({ consumer, group, offsets, error }, _node, at) => {
    const client = recorder.clients.find(({ name }) => name === consumer);
    if (client === undefined) return;
    const process = client.first + client.count - 1;
    recordOffsetCommit(recorder, process, at, { group, offsets: nextOffsets(offsets), error });
  });
}

/** A failed commit is `info`, because an earlier attempt may have been stored. */
export function recordOffsetCommit(
  recorder: HistoryRecorder,
  process: number,
  at: Micros,
  { group, offsets, error }: OffsetCommit,
): void {
  const client = recorder.clients.find(
    ({ first, count }) => process >= first && process < first + count,
  )?.name;
  if (client !== undefined)
    recorder.memberWaits.push({
      of: "commits",
      client,
      from: at,
      to: at,
      isResolved: error === null,
    });
  recorder.record(process, "invoke", "commit-offsets", at, [], { group, offsets });
  if (error === null) recorder.record(process, "ok", "commit-offsets", at, [], { group, offsets });
  else recorder.record(process, "info", "commit-offsets", at, [], { group, offsets, error });
}

export function nextOffsets(
  offsets: readonly (TopicPartition & { readonly offset: number })[],
): NextOffset[] {
  return offsets.map(({ topic, partition, offset }) => ({
    key: partitionName(topic, partition),
    offset,
  }));
}
