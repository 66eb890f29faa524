/** What the answer for a quorum does not cover. */
import { knownBug } from "../../../checks/bugs/catalog.ts";
import type { Quorum } from "../../../scenario/steps/quorum-steps.ts";
import { KEPT_UNCOMMITTED } from "./small-zab.ts";

export const QUORUM_LEFT_OUT: { readonly [Name in Quorum]: readonly string[] } = {
  zookeeper: [
    "lost disks, crashes in the middle of a file operation, and snapshots other than a new leader's",
    "elections that count an old vote, or in which two servers prefer each other",
    "synchronization from the leader's log files",
    "writes and lost connections after the last fault",
    "sessions, reads and watches",
  ],
  kraft: [
    "lost disks, and a leader that loses a record after a follower has fetched it",
    "epochs that no controller wins",
    "a follower's pre-vote before its own timeout, and a vote from a controller that knows a leader",
    "snapshots, observers and changes of the voters",
  ],
};

/** The known bugs that a deeper search of the same quorum would find. */
export function quorumBugsBeyond(quorum: Quorum, found: readonly (string | null)[]): string[] {
  if (quorum === "kraft" || found.includes(KEPT_UNCOMMITTED)) return [];
  return [`${knownBug(KEPT_UNCOMMITTED).name} (two faults)`];
}
