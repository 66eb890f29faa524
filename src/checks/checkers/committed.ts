/**
 * Determines which sends must have committed.
 *
 * An `ok` send did, and a `fail` send did not. An `info` send is unknown by itself. If ops are
 * atomic, though, one of its values being polled by an `ok` op proves that all of its sends
 * committed.
 */

import { INFO, type IndexedHistory, OK } from "./indexed-history.ts";

/**
 * Returns one flag per row of `sends`. If `atomicOps` is false, each record is considered
 * separately.
 */
export function mustHaveCommitted(history: IndexedHistory, atomicOps: boolean): Uint8Array {
  const { ops, outcome, sends, firstOkRead, firstCommittedRead } = history;
  const committed = new Uint8Array(sends.op.length);
  for (let position = 0; position < ops.length; position++) {
    const from = sends.start[position]!;
    const to = sends.start[position + 1]!;
    if (outcome[position] === OK) {
      committed.fill(1, from, to);
    } else if (outcome[position] === INFO) {
      let proven = false;
      // A read_uncommitted poll does not prove that a transaction committed.
      const reads = atomicOps ? firstCommittedRead : firstOkRead;
      for (let row = from; row < to; row++) {
        if (reads[sends.value[row]!]! < 0) continue;
        proven = true;
        committed[row] = 1;
      }
      if (proven && atomicOps) committed.fill(1, from, to);
    }
  }
  return committed;
}
