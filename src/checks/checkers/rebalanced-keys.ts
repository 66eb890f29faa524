/**
 * Finds the keys that were rebalanced during an op. Their positions may have jumped, so their poll
 * order is not checked.
 */

import type { IndexedHistory } from "./indexed-history.ts";

/** Returns null if there were none, which is the usual case. */
export function rebalancedKeys(
  history: IndexedHistory,
  position: number,
): ReadonlySet<number> | null {
  const rebalanceLog = history.ops.extrasAt(position)?.rebalanceLog;
  if (rebalanceLog === undefined || rebalanceLog.length === 0) return null;
  const rebalanced = new Set<number>();
  for (const keys of rebalanceLog) {
    for (const key of keys) {
      const id = history.keyIds.get(key);
      if (id !== undefined) rebalanced.add(id);
    }
  }
  return rebalanced;
}
