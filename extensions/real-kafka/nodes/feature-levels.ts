/** Reads and changes the feature levels in the bootstrap checkpoint of a formatted log directory. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { bytesToText } from "../../../src/protocol/bytes.ts";
import { newBatch } from "../../../src/protocol/records.ts";
import { int16, string, struct } from "../../../src/protocol/schema.ts";
import { Writer } from "../../../src/protocol/writer.ts";
import { readMetadataRecord } from "../decode/metadata-records.ts";
import { readStoredBatches } from "../decode/stored-batches.ts";
import { writeCheckpoint } from "./first-voters.ts";
import type { Installation } from "./kafka-jvm.ts";

export type FeatureLevels = { readonly [feature: string]: number };

/** The frame version, the record type and the record version. */
const HEADER = [1, 12, 0];
const FEATURE_LEVEL = struct({ name: string, featureLevel: int16 });

function checkpointsIn(directory: string): string[] {
  return (readdirSync(directory, { recursive: true }) as string[])
    .filter((name) => name.endsWith(".checkpoint"))
    .map((name) => join(directory, name));
}

function levelsIn(file: string): [string, number][] {
  return readStoredBatches(readFileSync(file))
    .batches.flatMap(({ isControl, records }) => (isControl ? [] : records.map(readMetadataRecord)))
    .filter((record) => record.type === "FeatureLevel")
    .map(({ name, featureLevel }) => [name, featureLevel]);
}

/** The levels that `kafka-features.sh upgrade --release-version` asks for. */
export function releaseFeatures({ formatted, version }: Installation): Map<string, number> {
  const levels = new Map(checkpointsIn(join(formatted, "controller")).flatMap(levelsIn));
  // No checkpoint has this level, and a running quorum can raise it only since 4.1.
  return /^(3|4\.0)\./.test(version) ? levels : levels.set("kraft.version", 1);
}

/** Has the effect of `kafka-storage.sh format --feature`. */
export function writeFeatureLevels(directory: string, levels: FeatureLevels): void {
  for (const file of checkpointsIn(directory)) {
    const all = [...new Map([...levelsIn(file), ...Object.entries(levels)])];
    const records = all
      .filter(([, level]) => level > 0)
      .map(([name, featureLevel]) => {
        const value = new Writer();
        for (const field of HEADER) value.varuint(field);
        FEATURE_LEVEL.codec.write(value, { name, featureLevel }, { number: 0, flexible: true });
        return { timestamp: 0, key: null, value: bytesToText(value.written()), headers: [] };
      });
    const control = readStoredBatches(readFileSync(file)).batches.filter((one) => one.isControl);
    writeCheckpoint(file, [...control.slice(0, -1), newBatch({ records }), ...control.slice(-1)]);
  }
}
