/** The deterministic simulator's interface to the layers above it. */
export { AssertionFailed } from "./assertion.ts";
export type { MessageWaited, SendLimits } from "./capacity.ts";
export { NodeClock, REALISTIC_DATE } from "./clock.ts";
export type {
  CloseReason,
  Connection,
  ConnectionHandler,
  ConnectionWatcher,
  Hindrance,
  MessageTap,
  Service,
  Transport,
} from "./connection.ts";
export { isControlPacket } from "./control-packets.ts";
export type { DiskStep, Tripwire } from "./crash-point.ts";
export {
  AppendFile,
  Cell,
  Disk,
  DiskError,
  type ExternalFile,
  type PowerLoss,
  type UnsyncedOutcome,
} from "./disk.ts";
export type { DiskQueue } from "./disk-queue.ts";
export type { DiskFilled, DiskLimits, Volume } from "./disk-volume.ts";
export { Volumes } from "./disk-volumes.ts";
export {
  awaitStartupSyncs,
  beginDiskWait,
  type DiskTask,
  reportBacklog,
} from "./disk-wait-steps.ts";
export {
  DiskThreads,
  type RecoveryReads,
  recoverFiles,
  scanDisk,
  startingFromDisk,
  whenDiskResponds,
} from "./disk-waits.ts";
export { EventQueue } from "./event-queue.ts";
export { Fingerprint } from "./fingerprint.ts";
export { Completion, type Flow, FlowRun } from "./flow.ts";
export { deepFreeze } from "./freeze.ts";
export { finish, hashPadded, hashString, mix, mixLong } from "./hash.ts";
export type { HeldMessage } from "./held-messages.ts";
export { drawLatency, type LatencyProfile } from "./latency.ts";
export { DEFAULT_LIMITS, LimitReached, type Limits } from "./limits.ts";
export { ActiveRule, type MessageRule } from "./message-rule.ts";
export { DATA_CENTRE_LATENCY, type StaleAddress } from "./network.ts";
export {
  type Observation,
  type ObservationKind,
  type ObservationListener,
  type ObservationOf,
  Observers,
  type StepKind,
} from "./observation.ts";
export type { PortDirection, SaturationChanged } from "./port.ts";
export {
  type Process,
  ProcessContext,
  type ProcessFactory,
  streamsOfProcesses,
} from "./process.ts";
export { RandomStream, RandomStreams } from "./random.ts";
export { tcpTimers } from "./retransmission.ts";
export { afterSyncs, awaitSyncs, SyncingThread } from "./syncing-thread.ts";
export {
  formatDuration,
  formatTime,
  MILLISECOND,
  type Micros,
  parseDuration,
  SECOND,
  seconds,
} from "./time.ts";
export { Timer } from "./timer.ts";
export {
  type NodeObservation,
  type NodeOptions,
  type RunOutcome,
  SimNode,
  World,
  type WorldOptions,
} from "./world.ts";
