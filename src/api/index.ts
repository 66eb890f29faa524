/** The exports of `kafka-trial`, without the extensions. The core's tests import this instead. */
import type { VariantEntry } from "../model/variants/entry.ts";
import { VARIANTS as ENTRIES, type VariantId } from "../model/variants/registry.ts";

export {
  type FailureFile,
  failureFile,
  formatFailureFile,
  parseFailureFile,
  type ToolVersion,
} from "../analysis/replay/failure-file.ts";
export { type Difference, type Verification, verifyTrial } from "../analysis/replay/verify.ts";
export {
  NotReproduced,
  type ShrinkDifference,
  Shrinker,
  type ShrinkProgress,
  type ShrinkRequest,
  type ShrinkResult,
  type ShrinkTarget,
  shrink,
} from "../analysis/shrink/shrink.ts";
export type { KnownBug } from "../checks/bugs/catalog.ts";
export { CATALOGUE, type CatalogueEntry, catalogueEntry } from "../checks/catalogue.ts";
export { checkHistory } from "../checks/checkers/index.ts";
export type { PublicFinding as Finding } from "../checks/finding.ts";
export type { Fault, FaultKind, FaultPlan } from "../faults/plan.ts";
export { planFromJson, planToJson } from "../faults/schema.ts";
export { formatFault, type WrittenFault } from "../faults/written.ts";
export type {
  ActiveProducer,
  Admin,
  ClusterAddresses,
  ClusterDescription,
  Consumer,
  ConsumerRecord,
  Deserializer,
  ElectionResult,
  GroupAdmin,
  GroupDescription,
  GroupListing,
  GroupMetadata,
  KafkaClientError,
  ListedOffset,
  NewTopic,
  OffsetAndMetadata,
  PartitionReassignment,
  Producer,
  ProducerRecord,
  QuorumDescription,
  QuorumVoter,
  RebalanceListener,
  RecordMetadata,
  Serializer,
  TopicDescription,
  TopicPartition,
  TransactionAdmin,
  TransactionDescription,
  TransactionListing,
} from "../model/clients/api.ts";
export type {
  AssignmentChanged,
  ClientObservation,
  ConsumerReset,
  ConsumerSought,
  InstanceFenced,
  MembershipFailed,
  OffsetsCommitted,
  PollIntervalExceeded,
  ProducerIdAssigned,
  RecordAcknowledged,
  RecordFailed,
  RecordSent,
  RecordsPolled,
  RecordsProcessed,
  RecordTooLate,
  ResponseOverdue,
  ResultMade,
  TaskBegan,
  TaskEnded,
  TimeWindow,
  TransactionCalled,
  TransferBegan,
  TransferEnded,
  TruncationDetected,
} from "../model/clients/observations.ts";
export type {
  BecameFollower,
  BecameLeader,
  ControlledShutdownServed,
  DeleteRecordsAnswered,
  FetchRefused,
  FetchServed,
  FirstElectionFailed,
  FollowerFailed,
  HighWatermarkMoved,
  IsrCommitted,
  IsrProposed,
  KafkaObservation,
  LeaderTakenForDead,
  LogAppended,
  LogCleaned,
  LogDirectoryFailed,
  LogHole,
  LogLoaded,
  LogStartMoved,
  LogTruncated,
  PartitionLeaderElected,
  ProduceAnswered,
  ReassignmentCompleted,
  ReassignmentStarted,
  ReplicaStopped,
  StrayReplica,
  TopicConfigApplied,
  TopicConfigUnseen,
  TopicDeleted,
  TopicDeletionIneligible,
  TopicDeletionStarted,
  TopicSetBack,
} from "../model/kafka/observations.ts";
export type {
  AdmissionInput,
  AppendInput,
  Decision,
  DivergenceInput,
  ElectionInput,
  EpochEnd,
  FetchEpochInput,
  FetchedInput,
  FetchPositionInput,
  KRaftCommitInput,
  KRaftVoteInput,
  LeaderInput,
  LogInput,
  MembershipInput,
  PendingWriteInput,
  ReadInput,
  ReplicaState,
  RestartInput,
  RoleInput,
  SequencedBatch,
  SequenceInput,
  VariantDecisions,
  WriteInput,
  ZabCommitInput,
  ZabVote,
  ZabVoteInput,
} from "../model/variants/custom/decisions.ts";
export type { VariantId } from "../model/variants/registry.ts";
export type { DiskUse, NamedDisk, SaturatedDisk } from "../observe/disk-use.ts";
export { writeEdnHistory } from "../observe/history/edn.ts";
export type { Op } from "../observe/history/history.ts";
export { writeHistory } from "../observe/history/history.ts";
export { readHistory } from "../observe/history/reader.ts";
export type {
  EndlessState,
  Health,
  PartitionHealth,
  TopicHealth,
} from "../observe/state/health.ts";
export type { AbsentVoter } from "../observe/state/quorum-health.ts";
export type { Roles } from "../observe/state/roles.ts";
export type { Override } from "../scenario/overrides.ts";
export {
  type ResolvedScenario,
  resolveScenario,
  type Scenario,
} from "../scenario/scenario.ts";
export { ScenarioError } from "../scenario/scenario-error.ts";
export { parseScenarioFile, type ScenarioFile } from "../scenario/scenario-file.ts";
export { scenarioJsonSchema } from "../scenario/schema/scenario-schema.ts";
export type {
  Completion,
  Flow,
  NodeObservation,
  ProcessContext,
  SimNode,
  World,
} from "../sim/index.ts";
export type { Coverage, PartialCheck, SkippedCheck } from "../trial/judge/coverage.ts";
export type { CheckObservers as Observers, KnownObservation } from "../trial/observation-kinds.ts";
export type {
  ActionResult,
  ActionWait,
  MoveCounts,
  ProcedureTime,
} from "../trial/outcome/actions/action-result.ts";
export type {
  ExistingBytes,
  ExistingLoss,
  ExistingOutcome,
  ExistingSkip,
} from "../trial/outcome/existing-outcome.ts";
export type { Load, SaturatedNetwork } from "../trial/outcome/health/load.ts";
export type {
  BlockingState,
  Cause,
  Latency,
  MemberOutage,
  Outage,
  OutageSpan,
  Outcome,
  PartitionOutcome,
  ReaderOutcome,
  ScopeOutcome,
  TopicOutcome,
  UncleanElection,
} from "../trial/outcome/outcome.ts";
export type {
  CheckFail,
  OwnCheck,
  OwnFault,
  OwnParts,
  OwnWorkload,
  WorkloadClient,
} from "../trial/own-parts.ts";
export type { Bottleneck } from "../trial/progress/bottleneck.ts";
export type { CopyProgress } from "../trial/progress/copies.ts";
export type { EndlessCopy } from "../trial/progress/endless-copies.ts";
export type {
  OutsideFinding,
  TrialPhase,
  TrialResult,
  Verdict,
} from "../trial/result.ts";
export { STATUSES, type Status } from "../trial/status.ts";
export { runTrial, Trial, type TrialOptions } from "../trial/trial.ts";
export type { VariantReport } from "../trial/variant/report.ts";
export { defineVariant, type Variant } from "../trial/variant/variant.ts";
export type { Volume, Volumes } from "../trial/volume.ts";

/** The known-wrong behaviors that can be planted in the model, by id. */
export const VARIANTS: { readonly [Id in VariantId]: VariantEntry } = ENTRIES;
export type {
  ClientWork,
  FaultInForce,
  UnusedPartitions,
  WriterWork,
} from "../trial/outcome/work.ts";
