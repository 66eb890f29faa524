/** The format of a partition's trail: the observations from which `RecordTracer` follows an offset. */
import type { PackedTable } from "./table.ts";

/** The fields that the tracer reads of each change to a log. */
export const LOG_FIELDS = {
  LogAppended: ["batch", "kept", "asLeader", "leaderEpoch"],
  LogTruncated: ["from", "to", "reason", "leaderEpoch"],
  LogLoaded: ["logEndOffset", "holes", "unseen"],
  LogStartMoved: ["logStartOffset"],
  LogCleaned: ["removed"],
  ReplicaStopped: ["deleted"],
  EmptyRestart: ["kind"],
} as const;

/** The same for every kind of observation that it reads. */
export const FIELDS: { readonly [kind: string]: readonly string[] } = {
  ...LOG_FIELDS,
  HighWatermarkMoved: ["isLeader", "to", "leaderEpoch"],
  BecameLeader: ["highWatermark", "leaderEpoch"],
  FetchServed: ["fetchOffset", "lastOffset", "leaderEpoch", "highWatermark"],
  RecordSent: ["value", "attempt"],
  ApplicationSent: ["value", "attempt"],
  RecordAcknowledged: ["value", "acks", "offset"],
  ApplicationAcknowledged: ["value", "acks", "offset"],
  RecordFailed: ["value", "definite", "code"],
  RecordsPolled: ["offset", "value"],
  RecordsProcessed: ["firstOffset", "lastOffset", "group", "generation", "consumer"],
  ResultMade: ["offset", "member", "count"],
  RecordTooLate: ["offset", "member", "key", "window", "streamTime"],
  OffsetCommitAnswered: ["errorCode", "group", "offset", "client"],
};

export interface RecordedTrail {
  /** The `kind`, `node` and `at` of each observation, in the order in which they were made. */
  readonly order: PackedTable;
  /** By kind, the other fields. A batch is its row in `batches`, and a poll has a row for each record. */
  readonly kinds: { readonly [kind: string]: PackedTable };
  readonly batches: PackedTable;
  /** The records of all batches, each with what the end of the trial showed about it. */
  readonly records: PackedTable;
  readonly leader: string | null;
}
