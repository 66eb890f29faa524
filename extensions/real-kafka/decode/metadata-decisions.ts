/** Finds where a controller's decisions start and end within one batch of a real metadata log. */

import type { MetadataRecord } from "../../../src/model/protocol/metadata-records.ts";

export function splitDecisions(
  records: readonly MetadataRecord[],
  baseOffset: number,
): MetadataRecord[][] {
  const registrations = registrationStarts(records, baseOffset);
  const decisions: MetadataRecord[][] = [];
  let isOver = true;
  for (const [index, record] of records.entries()) {
    const isFirst = registrations.includes(index) || begins(record);
    if (isOver || isFirst || changesAgain(record, decisions.at(-1))) decisions.push([]);
    decisions.at(-1)?.push(record);
    isOver = fences(record);
  }
  return decisions;
}

/**
 * A registration follows the changes that remove the previous incarnation from its partitions. A new broker
 * epoch is the offset of the first of them. An amended registration keeps its epoch, and stands alone.
 */
function registrationStarts(records: readonly MetadataRecord[], baseOffset: number): number[] {
  return records.flatMap((record, index) => {
    if (record.type !== "RegisterBroker") return [];
    const start = record.brokerEpoch - baseOffset;
    const changes = start < 0 ? [] : records.slice(start, index);
    const areOwn = changes.length > 0 && changes.every(({ type }) => type === "PartitionChange");
    return areOwn ? start : index;
  });
}

/** A single decision changes each partition at most once. */
function changesAgain(record: MetadataRecord, decision: readonly MetadataRecord[] = []): boolean {
  if (record.type !== "PartitionChange") return false;
  const { topicId, partitionId } = record;
  return decision.some((one) => {
    return one.type === record.type && one.topicId === topicId && one.partitionId === partitionId;
  });
}

/** Unfencing starts a decision, because a broker is unfenced before it is given partitions. */
function begins(record: MetadataRecord): boolean {
  const unfences = record.type === "BrokerRegistrationChange" && record.fenced === false;
  return unfences || record.type === "Topic";
}

/** Fencing ends a decision, because a broker is fenced after its partitions are taken away. */
function fences(record: MetadataRecord): boolean {
  if (record.type === "RegisterBroker" || record.type === "UnregisterBroker") return true;
  return record.type === "BrokerRegistrationChange" && record.fenced === true;
}
