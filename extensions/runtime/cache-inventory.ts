/** An inventory lists the files of a cache entry with their sizes, so that damage shows later. */
import {
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { threadId } from "node:worker_threads";
import { orElse } from "../../src/util/or-else.ts";

export type Inventory = readonly (readonly [name: string, size: number])[];

const FOLDER = -1;

function sizeOf(path: string): number {
  const status = lstatSync(path);
  return status.isDirectory() ? FOLDER : status.size;
}

/** An entry is a folder or a single file. Another entry may be under construction inside it. */
export function inventoryOf(entry: string, name = ""): Inventory {
  const size = sizeOf(join(entry, name));
  const names = size === FOLDER ? readdirSync(join(entry, name)) : [];
  const finished = names.filter((inner) => !inner.includes(".partial-"));
  return [[name, size], ...finished.flatMap((inner) => inventoryOf(entry, join(name, inner)))];
}

/** An inventory that cannot be written is taken again at the next use. */
export function saveInventory(file: string, inventory: Inventory): void {
  const partial = `${file}.${process.pid}-${threadId}`;
  orElse(() => {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(partial, JSON.stringify(inventory));
    renameSync(partial, file);
  }, undefined);
}

/** Files may have been added since. An inventory that is itself damaged matches nothing. */
export function matchesInventory(entry: string, file: string): boolean {
  return orElse(() => {
    const inventory: Inventory = JSON.parse(readFileSync(file, "utf8"));
    return inventory.every(([name, size]) => sizeOf(join(entry, name)) === size);
  }, false);
}
