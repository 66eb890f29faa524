/**
 * Keeps secrets out of the simulated brokers, whose records appear in histories and reports. A record is
 * masked when an application produces it, and is restored when an application fetches it.
 */
import type { RecordFilter } from "../../../src/cluster/wire/bridge.ts";
import type { Bytes, RecordBatch } from "../../../src/protocol/records.ts";
import type { Secrets } from "./secrets.ts";

/** The size and the checksum stay those of the real batch. */
function mapBytes<Batch extends RecordBatch>(batch: Batch, change: (bytes: Bytes) => Bytes): Batch {
  let hasChanged = false;
  const noted = (bytes: Bytes): Bytes => {
    const changed = change(bytes);
    hasChanged ||= changed !== bytes;
    return changed;
  };
  const records = batch.records.map((record) => ({
    ...record,
    key: record.key && noted(record.key),
    value: record.value && noted(record.value),
    headers: record.headers.map(([name, value]) => [noted(name), value && noted(value)] as const),
  }));
  return hasChanged ? { ...batch, records } : batch;
}

export function maskedRecords({ records }: Secrets): RecordFilter {
  return {
    produced: (batch) => mapBytes(batch, (bytes) => records.mask(bytes)),
    fetched: (batch) => mapBytes(batch, (bytes) => records.restore(bytes)),
  };
}
