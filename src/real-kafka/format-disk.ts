/**
 * The disk of a machine before its first start: formatted as Kafka's tool does it, but with ids from the
 * seed.
 */
import { cpSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { NO_UUID, wholeUuid } from "../protocol/schema.ts";
import type { RandomStream } from "../sim/index.ts";

const LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

/** As Kafka writes ids: 22 characters, the last of them with two bits. */
export function drawUuid(random: RandomStream): string {
  const drawn = Array.from(NO_UUID, () => LETTERS[random.below(LETTERS.length)]);
  return wholeUuid(drawn.join(""));
}

interface Formatted {
  readonly nodeId: number;
  readonly clusterId: string;
  /** What the disk of such a machine has besides. */
  readonly template: string;
  /** As in `log.dirs`. */
  readonly directories: readonly string[];
  readonly random: RandomStream;
}

export function formatDisk(disk: string, formatted: Formatted): void {
  const { nodeId, clusterId, template, directories, random } = formatted;
  for (const [i, directory] of directories.entries()) {
    const path = join(disk, directory);
    mkdirSync(path, { recursive: true });
    if (i === 0 && existsSync(template)) cpSync(template, path, { recursive: true });
    writeFileSync(
      join(path, "meta.properties"),
      `version=1\nnode.id=${nodeId}\ncluster.id=${clusterId}\ndirectory.id=${drawUuid(random)}\n`,
    );
  }
}
