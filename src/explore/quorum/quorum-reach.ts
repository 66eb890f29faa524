/** What the answer for a quorum does not cover. */
import { MOST_SERVERS, type Quorum } from "../../scenario/steps/quorum-steps.ts";
import { bugsOfCluster } from "../engine/bugs-beyond.ts";
import { WRITE_OUTAGE } from "./outages/outage-system.ts";
import { type QuorumQuestion, SIZE_FIELDS } from "./quorum-question.ts";
import { KEPT_UNCOMMITTED } from "./small-zab.ts";

const LEFT_OUT: { readonly [Name in Quorum]: readonly string[] } = {
  zookeeper: [
    "lost disks, crashes in the middle of a file operation, and snapshots other than a new leader's",
    "elections that count an old vote, or in which two servers prefer each other",
    "synchronization from the leader's log files",
    "writes and lost connections after the last fault",
    "sessions, reads and watches",
  ],
  kraft: [
    "lost disks, and a leader that loses a record after a follower has fetched it",
    "epochs that no controller wins, and fetches that copy several records",
    "a follower's pre-vote before its own timeout, and a vote from a controller that knows a leader",
    "snapshots, observers and changes of the voters",
  ],
};

/** A change can be safe for one size of quorum, and unsafe for another. */
export function quorumLeftOut(quorum: Quorum, size: number): string[] {
  const other = size === MOST_SERVERS ? MOST_SERVERS - 1 : MOST_SERVERS;
  return [
    `other numbers of servers, such as --set ${SIZE_FIELDS[quorum]}=${other}`,
    ...LEFT_OUT[quorum],
  ];
}

const FAULTS_TO_KEEP_UNCOMMITTED = 2;

/**
 * The known bugs that do one of the harms, apart from the causes in `found`. No bug counts against a variant, so
 * its answer names only the one that the search could reach.
 */
export function quorumBugsBeyond(
  { quorum, scenario, variant }: QuorumQuestion,
  harms: readonly string[],
  exhausted: number,
  found: readonly (string | null)[],
): string[] {
  const isOfOutages = harms.includes(WRITE_OUTAGE);
  const isNear =
    quorum === "zookeeper" &&
    !isOfOutages &&
    exhausted < FAULTS_TO_KEEP_UNCOMMITTED &&
    !found.includes(KEPT_UNCOMMITTED);
  const all =
    scenario === null || variant !== null
      ? []
      : bugsOfCluster(scenario, [isOfOutages ? "quorum-outage" : "quorum"]);
  return [
    ...(isNear ? [`${KEPT_UNCOMMITTED} (two faults)`] : []),
    ...all.filter((name) => !found.includes(name) && !(isNear && name === KEPT_UNCOMMITTED)),
  ];
}
