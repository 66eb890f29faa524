/** Writes the first voters of a dynamic quorum, like `kafka-storage.sh format --initial-controllers`. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { bytesToText } from "../../../src/protocol/bytes.ts";
import { writeBatches } from "../../../src/protocol/record-batch.ts";
import {
  newBatch,
  type Record,
  type RecordBatch,
  stampBatch,
} from "../../../src/protocol/records.ts";
import { int16, int64, struct, type Type } from "../../../src/protocol/schema.ts";
import { Writer } from "../../../src/protocol/writer.ts";
import { ControlType, VOTERS_RECORD } from "../decode/metadata-records.ts";
import { readStoredBatches } from "../decode/stored-batches.ts";
import { controllerEndpoint, type Server } from "./broker-settings.ts";

export interface FirstVoter extends Server {
  readonly directoryId: string;
}

export const METADATA_LOG = "__cluster_metadata-0";
const CHECKPOINT = "00000000000000000000-0000000000.checkpoint";

const HEADER = struct({ version: int16, lastContainedLogTimestamp: int64 });
const KRAFT_VERSION = struct({ version: int16, kraftVersion: int16 });
const FOOTER = struct({ version: int16 });

/** `directory` is a formatted log directory. Since 4.4 it has a checkpoint already, with the feature levels. */
export function writeFirstVoters(directory: string, first: readonly FirstVoter[]): void {
  const file = join(directory, METADATA_LOG, CHECKPOINT);
  const { batches: existing } = readStoredBatches(
    existsSync(file) ? readFileSync(file) : new Uint8Array(0),
  );
  const voters = first.map(({ id, name, directoryId }) => ({
    voterId: id,
    voterDirectoryId: directoryId,
    endpoints: [controllerEndpoint(name)],
    kraftVersions: { min: 0, max: 1 },
  }));
  const header = controlBatch(
    control(ControlType.SNAPSHOT_HEADER, HEADER, { version: 0, lastContainedLogTimestamp: 0 }),
    control(ControlType.KRAFT_VERSION, KRAFT_VERSION, { version: 0, kraftVersion: 1 }),
    control(ControlType.VOTERS, VOTERS_RECORD, { version: 0, voters }),
  );
  const footer = controlBatch(control(ControlType.SNAPSHOT_FOOTER, FOOTER, { version: 0 }));
  mkdirSync(join(directory, METADATA_LOG), { recursive: true });
  writeCheckpoint(file, [header, ...existing.filter(({ isControl }) => !isControl), footer]);
}

/** Gives the batches consecutive offsets. */
export function writeCheckpoint(file: string, batches: readonly RecordBatch[]): void {
  let offset = 0;
  const stamped = batches.map((batch) => {
    offset += batch.records.length;
    return stampBatch(batch, offset - batch.records.length, 0);
  });
  writeFileSync(file, writeBatches(stamped));
}

function controlBatch(...records: Record[]): RecordBatch {
  return newBatch({ records, isControl: true });
}

function control<T>(type: number, { codec }: Type<T>, content: T): Record {
  const value = new Writer();
  codec.write(value, content, { number: 0, flexible: true });
  const key = bytesToText(Uint8Array.of(0, 0, 0, type));
  return { timestamp: 0, key, value: bytesToText(value.written()), headers: [] };
}
