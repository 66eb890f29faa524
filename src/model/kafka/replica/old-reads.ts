/**
 * Finds the records of a fetch response that are not in the page cache, which the disks must read first.
 *
 * Kafka's response only refers to a range of a file, which is read while it is sent. The follower's progress
 * is therefore recorded at once, and only the response waits.
 */
import type { DiskQueue, ProcessContext } from "../../../sim/index.ts";
import type { FetchRespond, OldReads } from "./delayed-fetch.ts";
import type { FetchSession, SessionPartition } from "./fetch-session.ts";

/** A step of a broker that serves a partition's records from a disk with a rate, and not from its cache. */
export interface OldRecordsRead {
  readonly kind: "OldRecordsRead";
  readonly topic: string;
  readonly partition: number;
  /** The base offset of the last batch. */
  readonly offset: number;
}

/** Call it after the session's due partitions were read. Returns `respond` itself if nothing is old. */
export function afterOldReads(
  context: ProcessContext,
  session: FetchSession,
  respond: FetchRespond,
): FetchRespond {
  const reads = context.disk.volumes === null ? null : oldBytesOf(context, session);
  return reads === null ? respond : (response) => respond(response, reads);
}

/** A read counts as old if its first batch is. */
function oldBytesOf(context: ProcessContext, { due, dueCount }: FetchSession): OldReads | null {
  let reads: Map<DiskQueue, number> | null = null;
  for (let i = 0; i < dueCount; i++) {
    const { partition, records, bytes } = due[i] as SessionPartition;
    const offset = records[0]?.baseOffset;
    if (partition === undefined || offset === undefined) continue;
    const segment = partition.log.segmentAt(offset);
    const queue = segment.file.volume?.queue;
    if (!queue || segment.file.isCached(segment.indexAtOrAfter(offset))) continue;
    context.observeStep<OldRecordsRead>({
      kind: "OldRecordsRead",
      topic: partition.log.topic,
      partition: partition.log.partition,
      offset: records.at(-1)?.baseOffset ?? offset,
    });
    reads ??= new Map();
    reads.set(queue, (reads.get(queue) ?? 0) + segment.file.readOld(offset, bytes));
  }
  return reads;
}
