/** Reads the files in which a log directory keeps one offset for each partition. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

const FILES = {
  highWatermark: "replication-offset-checkpoint",
  recoveryPoint: "recovery-point-offset-checkpoint",
  logStartOffset: "log-start-offset-checkpoint",
  firstDirtyOffset: "cleaner-offset-checkpoint",
} as const;

/** An offset is 0 if its file has no entry for the partition. */
export type Checkpoints = { readonly [Key in keyof typeof FILES]: number };

/** Reads the files at once. The result looks up a partition such as `orders-0`. */
export function checkpointsIn(directory: string): (name: string) => Checkpoints {
  const files = Object.entries(FILES).map(
    ([key, file]) => [key, offsetsIn(join(directory, file))] as const,
  );
  return (name) =>
    Object.fromEntries(files.map(([key, offsets]) => [key, offsets.get(name) ?? 0])) as Checkpoints;
}

function offsetsIn(path: string): Map<string, number> {
  const rows = (existsSync(path) ? readFileSync(path, "utf8") : "").matchAll(
    /^(\S+) (\d+) (\d+)$/gm,
  );
  return new Map(
    [...rows].map(([, topic, index, offset]) => [`${topic}-${index}`, Number(offset)]),
  );
}
