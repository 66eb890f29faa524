/** Sends signals to child processes. */
import type { ChildProcess } from "node:child_process";

/**
 * Does nothing if the child could not be started. Until Node has reported that failure, `child.kill` would
 * signal process 0, which is this program's whole process group.
 */
export function signalChild(child: ChildProcess, signal: NodeJS.Signals): void {
  if (child.pid !== undefined) child.kill(signal);
}
