/**
 * Verifies the segments of a partition's replicas. It reads only the files, so it does not depend on
 * what was observed while they were written.
 */
import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { isIntact, readBatchHeader, splitBatches } from "../../../src/protocol/record-batch.ts";
import { segmentPath, segmentsIn } from "../decode/log-file.ts";
import { isAsWritten } from "../decode/stored-batches.ts";
import { type IndexedBatch, offsetIndexProblem, timeIndexProblem } from "./segment-indexes.ts";

export interface StoredReplica {
  readonly broker: number;
  readonly folder: string;
  readonly isInSync: boolean;
}

export interface StoredPartition {
  readonly name: string;
  readonly replicas: readonly StoredReplica[];
  readonly highWatermark: number;
  readonly mayBeCompacted: boolean;
  /** True if a disk has lost records. Kafka does not repair the resulting gaps, and copies them. */
  readonly hasLostData: boolean;
}

export interface FileProblem {
  readonly observed: string;
  readonly offset: number;
  readonly brokers: readonly number[];
}

interface Batch extends IndexedBatch {
  readonly epoch: number;
  /** Null if the cleaner has rewritten the batch. */
  readonly crc: number | null;
}

interface Log extends StoredReplica {
  readonly batches: Batch[];
  /** The contents of `partition.metadata`, which tell a deleted topic from its successor. */
  readonly topic: string;
  problem: FileProblem | null;
}

/** Returns the first problem of each replica, and the number of batches that were verified. */
export function verifyFiles(partition: StoredPartition): {
  problems: FileProblem[];
  batches: number;
} {
  const logs = partition.replicas.map((replica) => readLog(replica, partition));
  const [first, ...others] = logs.filter(({ isInSync, problem }) => isInSync && problem === null);
  if (first !== undefined && !partition.hasLostData) {
    // Replicas start at different offsets, so agreement with one does not imply agreement with all.
    const compared = [first];
    for (const log of others) {
      for (const other of compared) log.problem ??= difference(log, other, partition);
      if (log.problem === null) compared.push(log);
    }
  }
  return {
    problems: logs.flatMap(({ problem }) => problem ?? []),
    batches: logs.reduce((sum, { batches }) => sum + batches.length, 0),
  };
}

function readLog(replica: StoredReplica, partition: StoredPartition): Log {
  const { broker, folder } = replica;
  const metadata = join(folder, "partition.metadata");
  const topic = existsSync(metadata) ? readFileSync(metadata, "utf8") : "";
  const log: Log = { ...replica, topic, batches: [], problem: null };
  const mayHaveGaps = partition.mayBeCompacted || partition.hasLostData;
  const bases = segmentsIn(folder);
  for (const base of bases) {
    const earlier = log.batches.length;
    const path = segmentPath(folder, base);
    const bytes = readFileSync(path);
    let position = 0;
    const end = () => log.batches.at(-1)?.to ?? base;
    const failed = (what: string, place = `at byte ${position} of`): Log => {
      const where = `${place} ${partition.name}/${basename(path)}`;
      const observed = `broker ${broker} has ${what} ${where}`;
      return { ...log, problem: { observed, offset: end(), brokers: [broker] } };
    };
    for (const stored of splitBatches(bytes)) {
      if (!isIntact(stored)) return failed("a batch with a wrong checksum");
      const batch = batchOf(stored, position);
      if (log.batches.length > 0 && batch.from < end()) {
        return failed(`offset ${batch.from} after offset ${end() - 1}`);
      }
      if (batch.from > end() && !mayHaveGaps) {
        return failed(`a gap from offset ${end()} to ${batch.from - 1}`);
      }
      log.batches.push(batch);
      position += stored.length;
    }
    if (position < bytes.length) return failed("bytes that are not a complete batch");
    const own = log.batches.slice(earlier);
    if (base === bases.at(-1) || own.length === 0 || partition.hasLostData) continue;
    const problem =
      offsetIndexProblem(path, base, own) ??
      (own.some(({ crc }) => crc === null) ? null : timeIndexProblem(path, base, own));
    if (problem !== null) return failed(problem, "in");
  }
  return log;
}

function batchOf(bytes: Uint8Array, position: number): Batch {
  const header = readBatchHeader(bytes);
  const { baseOffset: from, lastOffsetDelta, partitionLeaderEpoch: epoch, crc } = header.fields;
  return {
    position,
    maxTimestamp: header.fields.maxTimestamp,
    from,
    to: from + lastOffsetDelta + 1,
    epoch,
    crc: isAsWritten(header) ? crc : null,
  };
}

/** Compares the committed offsets that both replicas still have. */
function difference(log: Log, other: Log, partition: StoredPartition): FileProblem | null {
  if (log.topic !== other.topic) return null;
  let next = 0;
  for (const batch of log.batches) {
    if (batch.from >= partition.highWatermark) break;
    while ((other.batches[next]?.to ?? Number.POSITIVE_INFINITY) <= batch.from) next++;
    const theirs = other.batches[next];
    if (theirs === undefined || theirs.from >= batch.to || isSame(batch, theirs)) continue;
    const offset = Math.max(batch.from, theirs.from);
    const observed =
      `the in-sync replicas on brokers ${log.broker} and ${other.broker} have different batches ` +
      `at offset ${offset} of ${partition.name}, from leader epochs ${batch.epoch} and ${theirs.epoch}`;
    return { observed, offset, brokers: [log.broker, other.broker] };
  }
  return null;
}

function isSame(one: Batch, other: Batch): boolean {
  const hasSameRecords = one.crc === null || other.crc === null || one.crc === other.crc;
  return (
    one.from === other.from && one.to === other.to && one.epoch === other.epoch && hasSameRecords
  );
}
