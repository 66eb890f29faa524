/**
 * Completes the observations of the older versions that only stories run on. These functions change each
 * observation in place, so they must subscribe before anything else does.
 */
import { eachZnodeWrite } from "../../../observe/state/znodes.ts";
import type { Observers } from "../../../sim/index.ts";

/**
 * ZooKeeper 3.5, which Kafka 2.8 includes, logs the end of a session without the ephemeral znodes that
 * it deletes. This adds them from the earlier transactions.
 */
export function completeClosedSessions(observers: Observers): void {
  /** By server: the owning session of each ephemeral znode. */
  const servers = new Map<number, Map<string, number>>();
  observers.on("ZkApplied", ({ server, index, txn }) => {
    // A server that has restarted applies all transactions again.
    const owners = (index > 1 && servers.get(server)) || new Map<string, number>();
    servers.set(server, owners);
    if (txn.type === "closeSession" && txn.paths.length === 0) {
      const paths = [...owners.keys()].filter((path) => owners.get(path) === txn.session);
      Object.assign(txn, { paths });
    }
    eachZnodeWrite(txn, (write) => {
      if (write.op === "delete") owners.delete(write.path);
      else if (write.ephemeralOwner !== 0) owners.set(write.path, write.ephemeralOwner);
    });
  });
}

/**
 * A log file does not show why it was truncated. Before leader epochs (KIP-101), a follower cannot detect a
 * divergence and truncates to its own high watermark instead.
 */
export function attributeTruncationsToHighWatermark(observers: Observers): void {
  observers.on("LogTruncated", (truncation) => {
    if (truncation.reason === "divergence") Object.assign(truncation, { reason: "highWatermark" });
  });
}
