/** A folder for the files of a world's machines that does not outlive this program. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Empties its folder once nobody holds its other end any more, also after `kill -9`. */
const WHEN_ALONE = 'read -r _; sleep 1; rm -rf "$0"';

/** Call `remove` when the world is closed. */
export function temporaryFolder(): { readonly path: string; readonly remove: () => void } {
  const path = mkdtempSync(join(tmpdir(), "trial-kafka-"));
  const guard = spawn("sh", ["-c", WHEN_ALONE, path], {
    // Signals of the terminal are not for it.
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
