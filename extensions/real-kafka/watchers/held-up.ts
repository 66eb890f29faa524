/** Tells whether a real server is idle at the end of a turn, or is being kept from its work. */
import type { SimNode } from "../../../src/sim/index.ts";
import type { RealDisk } from "../nodes/real-disk.ts";

/**
 * A thread that waits for a sync or is stalled may be halfway through a change, and may hold locks.
 * Meanwhile, its server's deadlines do not run, and its log state is not compared with its files.
 */
export function isHeldUp({ disk, process }: SimNode): boolean {
  return (disk as RealDisk).isSyncing || process?.hasStalledThread === true;
}
