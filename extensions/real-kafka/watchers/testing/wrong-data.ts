/**
 * The proof that each check can fail on real servers. A case plays the same script twice. With `isWrong`, a
 * server has the `flaw`, and all of its `checks` must fail. Without it, none of them may.
 */

import { ANOMALIES } from "../../../../src/checks/checkers/anomaly.ts";
import { LIBRARY_CHECKS } from "../../../../src/checks/library-polls.ts";
import { ZNODE_CHECK_NAMES } from "../../../../src/checks/znodes/guarantees.ts";
import { ENSEMBLE_CASES } from "./ensemble-cases.ts";
import { GROUP_CASES } from "./group-cases.ts";
import { LOG_CASES } from "./log-cases.ts";
import { METADATA_CASES } from "./metadata-cases.ts";
import { QUORUM_CASES } from "./quorum-cases.ts";
import { REPLICATION_CASES } from "./replication-cases.ts";
import { TRANSACTION_CASES } from "./transaction-cases.ts";
import { ZOOKEEPER_MODE_CASES } from "./zookeeper-mode-cases.ts";

export const CASES = [
  ...REPLICATION_CASES,
  ...LOG_CASES,
  ...QUORUM_CASES,
  ...METADATA_CASES,
  ...TRANSACTION_CASES,
  ...GROUP_CASES,
  ...ZOOKEEPER_MODE_CASES,
  ...ENSEMBLE_CASES,
];

/** These compare only what clients did and saw, which passes through no watcher. */
const OF_CLIENTS = [
  ...Object.keys(ANOMALIES),
  ...Object.keys(LIBRARY_CHECKS),
  ...ZNODE_CHECK_NAMES,
  "ClientsKeepNewestEpoch",
  "CommitsAtPosition",
  "CommitsFollowReading",
  "EverybodyGoesOn",
  "MembersKeepHeartbeating",
  "OwedOutcome",
  "PartitionChangesRebalance",
  "RequestsValidated",
  "SendsComplete",
  "SequencesBeginAtZero",
  "TruncationIsNoticed",
];

/** `lab/real-kafka/rollouts/rollouts.slow.test.ts` makes these fail on real servers. */
const OF_ROLLOUTS = ["MigrationKeepsMetadata", "DualWriteKeepsUp", "RolloutCompletes"];

/** Returns those of the checks that need a case and have none. */
export function withoutCase(checks) {
  const covered = new Set([
    ...OF_CLIENTS,
    ...OF_ROLLOUTS,
    ...CASES.flatMap((entry) => entry.checks),
  ]);
  return checks.filter((check) => !covered.has(check));
}
