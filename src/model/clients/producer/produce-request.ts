/** Turns drained batches into one Produce request, grouped by topic. */

import type {
  ProducePartitionResponse,
  ProduceRequest,
  ProduceResponse,
  ProduceTopicResponse,
} from "../../../protocol/messages/data.ts";
import type { Record, RecordBatch } from "../../../protocol/records.ts";
import type { ProcessContext } from "../../../sim/index.ts";
import { observe } from "../observe.ts";
import type { ProducerBatch } from "./partition-queue.ts";

interface TopicDraft {
  readonly name: string;
  readonly partitionData: { readonly index: number; readonly records: RecordBatch }[];
}

/** The producer's transaction settings. */
export interface ProducedIn {
  /** Null for a non-transactional producer. */
  readonly transactionalId: string | null;
  readonly transactionVersion: number;
}

export const NO_TRANSACTIONS: ProducedIn = { transactionalId: null, transactionVersion: 0 };

export function produceRequest(
  batches: readonly ProducerBatch[],
  acks: number,
  timeoutMs: number,
  { transactionalId, transactionVersion }: ProducedIn,
): ProduceRequest {
  // Fast path: most requests at moderate load have a single batch.
  if (batches.length === 1) {
    const batch = batches[0] as ProducerBatch;
    const { topic, partition } = batch.partition;
    const partitionData = [{ index: partition, records: batch.build() }];
    const topicData = [{ name: topic, partitionData }];
    return { transactionalId, acks, timeoutMs, transactionVersion, topicData };
  }
  const topicData: TopicDraft[] = [];
  for (let i = 0; i < batches.length; i++) {
    const batch = batches[i] as ProducerBatch;
    const { topic, partition } = batch.partition;
    let draft = topicData[topicData.length - 1];
    if (draft === undefined || draft.name !== topic) {
      draft = topicData.find((other) => other.name === topic);
      if (draft === undefined) {
        draft = { name: topic, partitionData: [] };
        topicData.push(draft);
      }
    }
    draft.partitionData.push({ index: partition, records: batch.build() });
  }
  return { transactionalId, acks, timeoutMs, transactionVersion, topicData };
}

/** Calls `settle` for each batch with its partition response. */
export function forEachResponse(
  { responses }: ProduceResponse,
  batches: readonly ProducerBatch[],
  settle: (batch: ProducerBatch, response: ProducePartitionResponse) => void,
): void {
  let place = 0;
  for (let t = 0; t < responses.length; t++) {
    const { name, partitionResponses } = responses[t] as ProduceTopicResponse;
    for (let p = 0; p < partitionResponses.length; p++) {
      const response = partitionResponses[p] as ProducePartitionResponse;
      let batch = batches[place++];
      if (batch?.partition.partition !== response.index || batch.partition.topic !== name) {
        batch = batches.find(
          ({ partition }) => partition.partition === response.index && partition.topic === name,
        );
      }
      if (batch === undefined) throw new Error(`unexpected response for ${name}-${response.index}`);
      settle(batch, response);
    }
  }
}

/** Emits `RecordSent` for each record of the batch. */
export function observeSent(context: ProcessContext, producer: string, batch: ProducerBatch): void {
  const { records, producerId, producerEpoch, baseSequence, sends: attempt } = batch;
  const { topic, partition } = batch.partition;
  for (let i = 0; i < records.length; i++) {
    const { key, value } = records[i] as Record;
    observe(context, {
      kind: "RecordSent",
      producer,
      topic,
      partition,
      key,
      value,
      producerId,
      producerEpoch,
      sequence: baseSequence < 0 ? -1 : (baseSequence + i) & 0x7fffffff,
      attempt,
    });
  }
}
