/** The guarantees of ZooKeeper's Programmer's Guide, which are checked on the history of `zookeeperClients`. */
import type { Guarantee } from "../catalogue-entry.ts";
import type { Check } from "../invariants/invariant.ts";
import { SERVERS_SYNCED } from "../invariants/premises.ts";

function guarantee(section: string, description: string): Guarantee {
  return {
    description,
    source: `ZooKeeper Programmer's Guide, ${section}`,
    promisedWhen: `the scenario has \`zookeeperClients\`; ${SERVERS_SYNCED}`,
    clauses: [],
  };
}

export const ZNODE_CHECKS = {
  ZnodeWritesPersist: guarantee(
    "Reliability",
    "A write that ZooKeeper has acknowledged has taken effect, and is never rolled back.",
  ),
  ZnodeWritesInOrder: guarantee(
    "Sequential Consistency",
    "A session's writes take effect, and its replies arrive, in the order in which it sent them.",
  ),
  ZnodeWritesAtomic: guarantee(
    "Atomicity",
    "A write or a multi takes effect once and as a whole, or not at all, and never if it was rejected.",
  ),
  ZnodeVersionsHonored: guarantee(
    "Version numbers",
    "A write succeeds exactly if the znodes and their versions allow it at a moment while it is in flight.",
  ),
  ZnodeReadsCommitted: guarantee(
    "Reliability",
    "A read returns a state that the committed writes produce, in which no ephemeral znode outlives its session.",
  ),
  SingleSystemImage: guarantee(
    "Single System Image",
    "A session never reads an older state than one that it has read, written or been notified of.",
  ),
  ZnodeReadsTimely: guarantee(
    "Timeliness",
    "A read is never stale by more than the session timeout, `initLimit` and twice `syncLimit`.",
  ),
  SyncCatchesUp: guarantee(
    "Consistency Guarantees",
    "A read after `sync` sees every write that was acknowledged before the `sync` was sent.",
  ),
  WatchesFireInOrder: guarantee(
    "Watches",
    "A watch fires once, only for a change, in the order of the changes, and before its session sees the new state. Changes that a disconnected client has missed may come in any order.",
  ),
  SequentialNamesRise: guarantee(
    "Sequence Nodes",
    "Each sequential znode gets a higher number than all earlier ones of its parent.",
  ),
  AbandonedSessionsEnd: guarantee(
    "Sessions",
    "A session ends once its client has closed it or has gone.",
  ),
};

export type ZnodeCheck = keyof typeof ZNODE_CHECKS;
export const ZNODE_CHECK_NAMES = Object.keys(ZNODE_CHECKS) as readonly ZnodeCheck[];
export type ZnodeChecks = { readonly [Name in ZnodeCheck]: Check };
