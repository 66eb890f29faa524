/** A temporary folder for the files of external processes. It does not outlive this program. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { signalChild } from "./signal.ts";

/** Removes the folder when its input closes, which also happens after `kill -9` of this program. */
export const CLEANUP_SCRIPT = 'read -r _; sleep 1; rm -rf "$0"';

export interface TemporaryFolder {
  readonly path: string;
  readonly remove: () => void;
}

/** `purpose` becomes part of the folder's name. Call `remove` when the world is closed. */
export function temporaryFolder(purpose = "kafka"): TemporaryFolder {
  return guardedFolder(join(tmpdir(), `trial-${purpose}-`));
}

/** Like `temporaryFolder`, for a folder elsewhere. Its path starts with `prefix`. */
export function guardedFolder(prefix: string): TemporaryFolder {
  const path = mkdtempSync(prefix);
  const guard = spawn("/bin/sh", ["-c", CLEANUP_SCRIPT, path], {
    // It must not receive the terminal's signals.
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  // Without a guard, only `remove` deletes the folder.
  guard.on("error", () => {}).unref();
  return {
    path,
    remove() {
      signalChild(guard, "SIGTERM");
      guard.stdin.destroy();
      rmSync(path, { recursive: true, force: true });
    },
  };
}
