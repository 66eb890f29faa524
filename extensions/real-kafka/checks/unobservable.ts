/** The invariants that real Kafka does not give enough data for, each with the reason. */

import type { CheckName } from "../../../src/checks/catalogue.ts";
import type { InvariantName } from "../../../src/checks/invariants/index.ts";
import { CLIENT_METADATA_STEPS } from "../../../src/checks/invariants/steps/client-metadata.ts";
import { CONSUMER_STEPS } from "../../../src/checks/invariants/steps/consumer.ts";
import { FOLLOWER_STEPS } from "../../../src/checks/invariants/steps/follower.ts";
import { STEP_RULES } from "../../../src/checks/invariants/steps/index.ts";
import { LOG_STATE } from "../../../src/checks/invariants/steps/log-state.ts";
import { propertyNames } from "../../../src/scenario/real/real-settings.ts";
import { hasDynamicVoters } from "../../../src/scenario/rollout/steps.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { isOlder } from "../../../src/util/versions.ts";

/** Invariants that would run on real Kafka, but on data that cannot show a violation or is incomplete. */
export const UNOBSERVABLE: ReadonlyMap<string, string> = new Map([
  ["TornBatchesCut", "a torn batch cannot be told from other damage in a real log"],
  ["OneOwnerPerPartition", "a real coordinator does not show which members are in a generation"],
  ["SessionLifetime", "a real ZooKeeper leader does not show when it last heard from a session"],
  ["ZabMonotonicReads", "a real client does not show the zxids of its replies"],
]);

/** Before inter-broker protocol 2.8, followers may truncate without a Fetch response. */
export function seesFollowers({ cluster, rollout }: Scenario): boolean {
  const sections = [
    cluster.config,
    cluster.properties,
    ...Object.values(cluster.brokerProperties ?? {}),
  ];
  const protocols = [
    ...sections.flatMap((one) => one?.["inter.broker.protocol.version"] ?? []),
    ...(rollout?.steps ?? []).flatMap((step) => ("protocol" in step ? (step.protocol ?? []) : [])),
  ];
  return !protocols.some((protocol) => isOlder(String(protocol), "2.8"));
}

const FROM_GROUP_LOGS = ["GroupRequestsApplied", "SilentMembersRemoved"];

/** Older coordinators write other records, and one that lingers is ahead of its log. */
export function seesGroups({ cluster }: Scenario, version: string): boolean {
  const isOld = /^([23]\.|4\.[0-3]\.)/.test(version);
  const names = [...Object.keys(cluster.config), ...propertyNames(cluster)];
  return !isOld && !names.includes("group.coordinator.append.linger.ms");
}

export function unobservableIn(scenario: Scenario, version: string): ReadonlyMap<string, string> {
  const skipped = new Map(UNOBSERVABLE);
  if (!hasDynamicVoters(scenario))
    skipped.set("OnlyVotersStand", "in a static quorum, all controllers are voters");
  for (const check of seesGroups(scenario, version) ? [] : FROM_GROUP_LOGS)
    skipped.set(check, "a group's state is derived only since Kafka 4.4, without an append linger");
  if (seesFollowers(scenario)) return skipped;
  const reason =
    "the responses that a follower applies are derived only since inter-broker protocol 2.8";
  const ofFollowers = Object.keys(FOLLOWER_STEPS.guarantees).map((one) => [one, reason] as const);
  return new Map([...skipped, ...ofFollowers]);
}

export const CONTROLLER_DUTIES: readonly string[] = [
  "SilentBrokersFenced",
  "VotersLeaveSilentLeader",
] satisfies InvariantName[];

/** The step rules that the probe, the files and the wire give enough data for. */
const OBSERVED_STEPS = [
  ...[CLIENT_METADATA_STEPS, CONSUMER_STEPS, FOLLOWER_STEPS, LOG_STATE].flatMap(({ guarantees }) =>
    Object.keys(guarantees),
  ),
  ...["IsrChangesAuthorized", "BrokersUseCommittedState", "ProducerIdsUnique"],
  ...[
    "QuorumElectionsValid",
    "MetadataFollowsLeader",
    "ServedOffsetsMatchLog",
    "GroupRequestsFenced",
  ],
  ...["OnlyActiveBrokersChosen", "FencedLeadersReplaced", "RecoveryPointSynced"],
  ...["RetentionAsConfigured", "TransactionsFenced", "OverdueTransactionsAborted"],
  ...["HighWatermarkFromFetches", "WritesNeedLeaderAndIsr", "LaggingFollowersLeave"],
  ...["RequestsFencedByEpoch", "OffsetsWaitForCommitMarker"],
  ...[...FROM_GROUP_LOGS, ...CONTROLLER_DUTIES, "AssignmentsValid"],
  "QuorumStateRestored",
  "HighWatermarkFollowsIsr",
  "ControllerTracksLiveBrokers",
  "ControlRequestsFenced",
];

type Skipped = readonly [check: string, reason: string][];

/** Invariants that no scenario exercises on real Kafka, because only the model reports what they need. */
export const MODEL_ONLY: Skipped = STEP_RULES.flatMap(({ guarantees }) => Object.keys(guarantees))
  .filter((check) => !OBSERVED_STEPS.includes(check) && !UNOBSERVABLE.has(check))
  .map((check) => [check, "only the model reports each protocol step"]);

export const WITHOUT_REPLICATED_TRANSACTIONS: Skipped = [
  "DecisionsCarriedOut",
  "TransactionSteps",
].map((check) => [
  check,
  "with transaction.state.log.min.isr=1, a real coordinator's transitions are too quick to observe",
]);

export const WITHOUT_DIRECTORY_SYNCS = [
  "RecoveryPointSynced",
  "for a new segment's directory, which Kafka syncs only since 3.0",
] as const;

const NOT_COMPARED = "for SCRAM credentials and delegation tokens";
const BEFORE_KRAFT = "while ZooKeeper is in charge, and on brokers in ZooKeeper mode";

/** The parts of checks that a migration suspends. */
export const IN_MIGRATION: readonly (readonly [CheckName, string])[] = [
  ["MigrationKeepsMetadata", NOT_COMPARED],
  ["DualWriteKeepsUp", NOT_COMPARED],
  ["ControllerFencing", "for the epoch in partition states while KRaft is in charge"],
  ["ControllerEpochMonotonic", "for how far ZooKeeper's epoch rises while KRaft is in charge"],
  ["ControllersAnswerCommitted", "for registrations while ZooKeeper is in charge"],
  ["SilentBrokersFenced", "while ZooKeeper is in charge"],
  ["BackgroundWorkDone", BEFORE_KRAFT],
  ["ChangesHaveCauses", "on brokers in ZooKeeper mode"],
];
