/** The harms that the catalog's entries name, each with the questions that it bears on. */

/**
 * - `loss`, `reorder` and `duplicate` are the harms to records, as in `--fail-on`.
 * - An outage of groups, transactions or a migration needs a cluster that has one.
 * - `quorum` undoes a commit of ZooKeeper or KRaft, and `quorum-outage` keeps one from happening.
 */
export type HarmKind =
  | "loss"
  | "reorder"
  | "duplicate"
  | "outage"
  | "group-outage"
  | "transaction-outage"
  | "migration-outage"
  | "quorum"
  | "quorum-outage";

export const BUG_HARMS = {
  "loses acknowledged records": ["loss"],
  "loses a whole partition": ["loss"],
  "loses a key's latest committed record": ["loss"],
  "commits records with too few copies": ["loss"],
  "reuses offsets": ["loss"],
  "ignores a topic's settings, which can lose records": ["loss"],
  "exposes uncommitted records": ["loss"],
  "exposes uncommitted records; that it loses them is only suspected": ["loss"],
  "makes replicas diverge": ["loss"],
  "makes replicas diverge; that it loses records is only suspected": ["loss"],
  "corrupts a partition's state; that it loses records is only suspected": ["loss"],
  "leaves a partition offline, and loses records": ["loss", "outage"],
  "blocks read_committed consumers, and can lose committed records": ["loss", "transaction-outage"],
  "reorders records": ["reorder"],
  "duplicates records": ["duplicate"],
  "duplicates or reorders records": ["duplicate", "reorder"],

  "leaves a partition offline": ["outage"],
  "leaves a new partition offline": ["outage"],
  "leaves a replica offline": ["outage"],
  "makes a leader reject writes": ["outage"],
  "stalls consumers": ["outage"],
  "stops a producer's writes": ["outage"],
  "keeps a broker from registering": ["outage"],
  "keeps a broker from starting": ["outage"],
  "keeps a follower out of the ISR": ["outage"],
  "stops the quorum": ["outage", "quorum-outage"],
  "leaves partitions unread": ["group-outage"],
  "locks a member out": ["group-outage"],
  "fences a static member": ["group-outage"],
  "stops a consumer group": ["group-outage"],
  "stalls a group": ["group-outage"],
  "blocks a transactional ID": ["transaction-outage"],
  "blocks a transactional ID at its last epoch": ["transaction-outage"],
  "blocks read_committed consumers, and can break atomicity": ["transaction-outage"],
  "blocks read_committed consumers; that it breaks atomicity is only suspected": [
    "transaction-outage",
  ],
  "leaves partitions unusable": ["migration-outage"],
  "leaves partitions without a leader": ["migration-outage"],

  "loses committed metadata": ["quorum", "loss"],
  "loses ZooKeeper transactions": ["quorum"],
  "loses ZooKeeper transactions, and so acknowledged records": ["quorum", "loss"],
  "makes ZooKeeper servers diverge": ["quorum"],
  "makes ZooKeeper servers diverge; that it loses records is only suspected": ["quorum"],
  "keeps a ZooKeeper server down": ["quorum-outage"],

  "ignores a topic's settings": [],
  "undoes a reassignment": [],
  "blocks a reassignment": [],
  "blocks a topic's deletion": [],
  "blocks a migration": [],
  "breaks a transaction's atomicity": [],
  "exposes a transaction early": [],
  "breaks exactly-once processing": [],
  "fails a member's heartbeat": [],
  "gives a partition two owners": [],
  "skips records": [],
  "delays commits": [],
  "puts an offline replica in the ISR": [],
  "leaves a stray replica": [],
  "returns a wrong offset": [],
  "makes the controller resign repeatedly": [],
  "wastes a core": [],
} as const satisfies { readonly [phrase: string]: readonly HarmKind[] };

/** The worst consequence of a bug, as a short phrase that starts with a verb. */
export type BugHarm = keyof typeof BUG_HARMS;
