/** Formats a node's disk like Kafka's storage tool does, but with ids derived from the seed. */

import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { NO_UUID, wholeUuid } from "../../../src/protocol/schema.ts";
import type { RandomStream } from "../../../src/sim/index.ts";
import { type FeatureLevels, writeFeatureLevels } from "./feature-levels.ts";
import { type FirstVoter, writeFirstVoters } from "./first-voters.ts";

/** The cluster id of disks that belong to no trial. */
export const TEMPLATE_CLUSTER_ID = "a2Fma2EtdHJpYWwtMDAwMQ";

const LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

/** A Kafka UUID has 22 characters. The last one holds only two bits. */
export function randomUuid(random: RandomStream): string {
  const letters = Array.from(NO_UUID, () => LETTERS[random.below(LETTERS.length)]);
  return wholeUuid(letters.join(""));
}

interface Formatted {
  readonly nodeId: number;
  readonly clusterId: string;
  /** The folder with the other files that a formatted disk has for this role. */
  readonly template: string;
  /** The value of `log.dirs`. */
  readonly directories: readonly string[];
  readonly random: RandomStream;
  /** The levels that differ from the template's. */
  readonly features?: FeatureLevels | undefined;
  /** The first voters of a dynamic quorum. They only affect a node that is among them. */
  readonly firstVoters?: readonly FirstVoter[];
}

export function formatDisk(disk: string, formatted: Formatted): void {
  const { nodeId, clusterId, template, directories, random, firstVoters = [] } = formatted;
  for (const [i, directory] of directories.entries()) {
    const path = join(disk, directory);
    mkdirSync(path, { recursive: true });
    if (i === 0 && existsSync(template)) cpSync(template, path, { recursive: true });
    if (formatted.features !== undefined) writeFeatureLevels(path, formatted.features);
    const voter = i === 0 ? firstVoters.find(({ id }) => id === nodeId) : undefined;
    if (voter !== undefined) writeFirstVoters(path, firstVoters);
    const directoryId = voter?.directoryId ?? randomUuid(random);
    writeFileSync(
      join(path, "meta.properties"),
      `version=1\nnode.id=${nodeId}\ncluster.id=${clusterId}\ndirectory.id=${directoryId}\n`,
    );
  }
}

/** Returns an empty string if the log directory is not formatted. */
export function directoryIdOf(directory: string): string {
  const file = join(directory, "meta.properties");
  const text = existsSync(file) ? readFileSync(file, "utf8") : "";
  return /^directory\.id=(.*)$/m.exec(text)?.[1] ?? "";
}
