/** Situations that the premises of several kinds of client share. */

import { markerBatch } from "../../../model/protocol/transaction-marker.ts";
import { newBatch, stampBatch } from "../../../protocol/records.ts";
import type { ClusterFacts, ProducerFacts } from "../../invariants/facts.ts";
import { Stream } from "../../testing/stream.ts";
import { crash, emit } from "./premises.ts";

const PRODUCER = { name: "p1", acks: 1, idempotent: false, maxInFlight: 5 } as const;
export const producing = (settings: Partial<ProducerFacts> = {}, clientLibrary?: string): Stream =>
  new Stream({ producers: [{ ...PRODUCER, ...settings }], clientLibrary }).committed("a");
export const cluster = (features: Partial<ClusterFacts["features"]> = {}): Stream =>
  new Stream({ features }).committed("a");
export const X = { record: "x", offset: 1 };
export const OFFSETS = { topic: "__consumer_offsets", partition: 0 };
export const recordsOf = (value: string) => [{ timestamp: 0, key: "k", value, headers: [] }];
export const batchAt = (offset: number, value: string, isTransactional = false) =>
  stampBatch(
    newBatch({ records: recordsOf(value), producerId: 5, producerEpoch: 0, isTransactional }),
    offset,
    0,
  );
export const transactional = (stream: Stream): Stream =>
  stream.append(1, batchAt(1, "x", true), true);
export const ended = (stream: Stream, committed: boolean): Stream => {
  const marker = markerBatch(
    { producerId: 5, producerEpoch: 0, committed, coordinatorEpoch: 0 },
    0,
  );
  return stream.append(1, stampBatch(marker, 2, 0), true);
};
export const leads = (stream: Stream, place: object, broker: number, leaderEpoch: number): Stream =>
  emit(stream, "BecameLeader", {
    ...place,
    broker,
    leaderEpoch,
    topicId: "id",
    isr: [broker],
    logEndOffset: 0,
    highWatermark: 0,
  });

/** Broker 1, alone in the ISR, restarts without its last record and leads again. */
export function lastRecordLost(stream: Stream, losesPower: boolean): Stream {
  stream.fetch(2, 1).commit(1, 2).isr(1, 1, [1]).lead(1, 1, [1]);
  return crash(stream, 1, losesPower).restart(1, 1).isr(1, 2, [1]).lead(1, 2, [1]);
}

/** Broker 2 takes over an internal partition without its only record. Retention may explain that. */
export function internalRecordLost(
  stream: Stream,
  place: object,
  key: string,
  isWaived: boolean,
  // Zeros decode as an empty group.
  value: string | null = "\0".repeat(24),
): Stream {
  const at = { ...place, broker: 1, leaderEpoch: 0 };
  const batch = stampBatch(
    newBatch({ records: [{ timestamp: 0, key, value, headers: [] }] }),
    0,
    0,
  );
  emit(leads(stream, place, 1, 0), "LogAppended", { ...at, asLeader: true, batch });
  emit(stream, "HighWatermarkMoved", { ...at, from: 0, to: 1, isLeader: true, logEndOffset: 1 });
  for (const [logStartOffset, reason] of [
    [isWaived ? 2 : 0, "retention"],
    [1, "truncation"],
    [0, "leader"],
  ]) {
    emit(stream, "LogStartMoved", { ...place, broker: 2, logStartOffset, reason });
  }
  emit(stream, "BecameFollower", {
    ...place,
    broker: 1,
    leader: 2,
    leaderEpoch: 1,
    logEndOffset: 1,
  });
  return leads(stream, place, 2, 1);
}
