/** A temporary folder for the nodes' files. It does not outlive this program. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Removes the folder when its input closes, which also happens after `kill -9` of this program. */
const CLEANUP_SCRIPT = 'read -r _; sleep 1; rm -rf "$0"';

/** Call `remove` when the world is closed. */
export function temporaryFolder(): { readonly path: string; readonly remove: () => void } {
  const path = mkdtempSync(join(tmpdir(), "trial-kafka-"));
  const guard = spawn("sh", ["-c", CLEANUP_SCRIPT, path], {
    // It must not receive the terminal's signals.
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  return {
    path,
    remove() {
      guard.kill();
      rmSync(path, { recursive: true, force: true });
    },
  };
}
