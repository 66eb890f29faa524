/** Names the setting that keeps a check from being evaluated. */
import type { CheckName } from "../checks/catalogue.ts";
import type { ClusterFacts } from "../checks/invariants/index.ts";
import { ZNODE_CHECKS } from "../checks/znodes/guarantees.ts";
import { clusterFacts } from "../scenario/facts.ts";
import type { Scenario } from "../scenario/scenario.ts";

interface Premise {
  readonly checks: readonly CheckName[];
  /** Completes the sentence "it needs ...", or returns null if the scenario meets the premise. */
  readonly unmet: (scenario: Scenario, facts: ClusterFacts) => string | null;
}

function acksOf({ producers }: ClusterFacts): string {
  return [...new Set(producers.map(({ acks }) => `acks=${acks}`))].join(" and ");
}

/** The setting that turns idempotence off, explicitly or by conflicting with it. */
function againstIdempotence({ producers }: ClusterFacts): string | undefined {
  const producer = producers.find(({ idempotent }) => !idempotent);
  if (producer === undefined) return undefined;
  const { acks, retries, maxInFlight } = producer;
  if (acks !== -1) return `acks=${acks}`;
  if (retries === 0) return "retries=0";
  if (maxInFlight > 5) return `max.in.flight.requests.per.connection=${maxInFlight}`;
  return "enable.idempotence=false";
}

const hasGroup = ({ consumers, streams }: Scenario): boolean =>
  streams !== undefined || consumers.some(({ group, count }) => group !== undefined && count > 0);

// biome-ignore format: a table
const OF_ZOOKEEPER: readonly CheckName[] = [
  "ControllerFencing", "ZabPrefixConsistency", "ZabTotalOrder", "ZabSingleLeaderPerEpoch",
  "ZabLeaderLogCompleteness", "ZabCommittedLogDurability", "ZabServersAgree", "ZabMonotonicReads",
  "EphemeralLifetime", "SessionLifetime", "ZabDurableBeforeAck", "ZabQuorumAtEachPhase",
  "ZabFollowerKeepsUp", "ZabSilentLeaderLeft", "ZabVotesForNewestHistory", "ZnodeWritesSerialize",
  "WatchesFireBeforeReads", "ControllerSendsCurrentState", "ControllerTracksLiveBrokers",
  "DeadLeadersReplaced", "StateWritesConditional", "ControlRequestsFenced", "RegistrationOwnedBySession",
  "ControllerFollowsWatches",
];

// biome-ignore format: a table
const OF_KRAFT: readonly CheckName[] = [
  "QuorumLeaderPerEpoch", "QuorumVotesOnce", "QuorumKeepsCommitted", "BrokersApplyCommitted",
  "BrokerEpochsRise", "FencedBrokersLeadNothing", "QuorumEpochsRise", "OnlyVotersStand",
  "MetadataOnMajority", "ControllersFlushFirst", "QuorumLeadersAreHeard", "ControllersLeadTheQuorum",
  "ControllersAnswerCommitted", "BrokersComeAndGo", "UncleanRestartsNotEligible", "BrokersTakeTheirRoles",
  "JoinsInPresentLife", "QuorumElectionsValid", "MetadataFollowsLeader", "OnlyActiveBrokersChosen",
  "FencedLeadersReplaced", "VotersLeaveSilentLeader", "ElectionsRepeated", "BrokersKeepHeartbeating",
  "SilentBrokersFenced",
];

// biome-ignore format: a table
const OF_GROUPS: readonly CheckName[] = [
  "OneOwnerPerPartition", "OneCoordinatorPerEpoch", "CommittedOffsetsKept", "CommitsFenced",
  "CommitsFollowReading", "GroupSteps", "GroupRequestsFenced", "GroupRequestsApplied", "AssignmentsValid",
  "CommitsAtPosition", "PartitionChangesRebalance", "SilentMembersRemoved", "RebalancesEnd",
  "MembersKeepHeartbeating", "CoordinatorWritesReplicated", "CoordinatorLoadsWholeLog",
  "CoordinatorsFollowLeaders",
];

// biome-ignore format: a table
const OF_TRANSACTIONS: readonly CheckName[] = [
  "OpenTransactionsHidden", "AbortedNotRead", "DecisionsCarriedOut", "NoHangingTransactions",
  "TransactionSteps", "SumKept", "TransactionsFenced", "MarkersSent", "TransactionTimeoutsWatched",
];

const PREMISES: readonly Premise[] = [
  {
    checks: ["NoAcknowledgedWriteLost"],
    unmet: (_, facts) =>
      facts.producers.length === 0 || facts.producers.some(({ acks }) => acks === -1)
        ? null
        : `acks=all, but the producers have ${acksOf(facts)}`,
  },
  {
    checks: ["OrderPerKey"],
    unmet: ({ producers }, facts) => {
      if (producers.length === 0) return null;
      if (facts.producers.every(({ acks }) => acks === 0))
        return "acks=1 or acks=all, but the producers have acks=0";
      return producers.every(({ keys }) => keys === 0)
        ? "records with keys, but the producers have keys: 0"
        : null;
    },
  },
  {
    checks: [
      "SequenceContinuity",
      "SequencesBeginAtZero",
      "ProducerIdsUnique",
      "duplicate",
      "nonmonotonic-send",
    ],
    unmet: (_, facts) => {
      const setting = againstIdempotence(facts);
      return setting === undefined ? null : `idempotence, but a producer has ${setting}`;
    },
  },
  {
    checks: OF_ZOOKEEPER,
    unmet: (_, { features }) =>
      features.kraft ? "mode: zookeeper, but the cluster has mode: kraft" : null,
  },
  {
    checks: OF_KRAFT,
    unmet: (_, { features }) =>
      features.kraft ? null : "mode: kraft, but the cluster has mode: zookeeper",
  },
  {
    checks: ["UncleanRestartsNotEligible"],
    unmet: (_, { features }) =>
      features.eligibleLeaderReplicas
        ? null
        : "eligible.leader.replicas.enable=true, which is off in this cluster",
  },
  {
    checks: OF_GROUPS,
    unmet: (scenario) =>
      hasGroup(scenario) ? null : "a consumer group, but no consumer has a group",
  },
  {
    checks: OF_TRANSACTIONS,
    unmet: (_, { transactions }) =>
      transactions ? null : "transactions, but the workload has no transfers",
  },
  {
    checks: ["OpenTransactionsHidden", "AbortedNotRead"],
    unmet: ({ consumers }) =>
      consumers.some(({ config }) => config["isolation.level"] === "read_committed")
        ? null
        : "a consumer with isolation.level=read_committed",
  },
  {
    checks: Object.keys(ZNODE_CHECKS) as CheckName[],
    unmet: ({ zookeeperClients }) =>
      zookeeperClients === undefined ? "a workload with zookeeperClients" : null,
  },
];

/** Returns null if no setting is known to rule the check out. The trial may still not have exercised it. */
export function unmetPremise(check: string, scenario: Scenario): string | null {
  // Users' programs have settings that the scenario does not show.
  if (scenario.apps.length > 0) return null;
  const facts = clusterFacts(scenario);
  const [needs] = PREMISES.filter(({ checks }) => checks.includes(check as CheckName)).flatMap(
    ({ unmet }) => unmet(scenario, facts) ?? [],
  );
  return needs === undefined ? null : `it needs ${needs}`;
}
