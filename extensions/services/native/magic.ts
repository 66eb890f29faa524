/** Identifies the format of an executable. */
import { closeSync, openSync, readSync } from "node:fs";

/** Returns the first four bytes as hex digits. */
export function magicOf(executable: string): string {
  const magic = Buffer.alloc(4);
  try {
    const file = openSync(executable, "r");
    readSync(file, magic);
    closeSync(file);
  } catch {
    // The kernel reports a program that cannot be read.
  }
  return magic.toString("hex");
}
