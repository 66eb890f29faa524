/** The stored results of comparisons with real Kafka, by version and story. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { writeOutput } from "../../campaign/files/output-file.ts";
import { OWN_FILE } from "../../campaign/files/output-kinds.ts";

export interface Compared {
  readonly lines: number;
  /** The number of commands whose output differed. */
  readonly differing: number;
  /** The checks that real Kafka violated and the model did not. Absent if there were none. */
  readonly violated?: readonly string[];
  /** Why some commands ran only in the model. Empty if all ran on both. */
  readonly modelOnly: string;
}

/** By Kafka version, then by story. */
export interface AllCompared {
  readonly [kafka: string]: { readonly [story: string]: Compared };
}

/** `root` is the package root. */
export const comparedPath = (root: string): string => join(root, "claims", "compared.json");

export function readCompared(root: string): AllCompared {
  return JSON.parse(readFileSync(comparedPath(root), "utf8"));
}

export function writeCompared(root: string, all: AllCompared): void {
  writeOutput(comparedPath(root), `${JSON.stringify(all, null, 2)}\n`, OWN_FILE);
}
