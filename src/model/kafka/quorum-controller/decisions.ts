/** What the active controller of KRaft decides, and brokers about the metadata that it writes. */
import { ErrorCode } from "../../../protocol/errors.ts";
import type { Micros } from "../../../sim/index.ts";

export const QUORUM_CONTROLLER = {
  /** Whether an answer waits until all that was decided before it is committed [QCT-2]. */
  awaitsCommit: (): boolean => true,

  // --- brokers ------------------------------------------------------------------------------------

  /** Whether a broker that registers keeps its broker epoch: only the same life does [BRK-4]. */
  keepsBrokerEpoch: (isSameLife: boolean): boolean => isSameLife,

  /**
   * Whether a broker's next life leaves the ISRs when it registers. In 3.9 it does so with eligible leader
   * replicas only: what it has lost since is not asked, be it all [BRK-11, BRK-16].
   */
  leavesIsrWhenRegistered: (keepsEligible: boolean): boolean => keepsEligible,

  /**
   * Whether a broker's next life may lack records: unless the former one ended in good order, and was the one
   * that the controller knows. Who lacks none stays eligible [ELR-6].
   */
  mayHaveLostRecords: (previousEpoch: number, knownEpoch: number): boolean =>
    previousEpoch !== knownEpoch,

  /** Whether a broker that was heard of has a session still, which keeps its next life out [BRK-3]. */
  keepsSession: (isFenced: boolean): boolean => !isFenced,

  /** Whether a registration begins a session, or only the first heartbeat after it [BRK-3]. */
  beginsSessionWhenRegistered: (): boolean => true,

  /**
   * Microseconds from one look at the sessions to the next; null: each is looked at when it ends, from the
   * first heartbeat on that a new controller gets. Without any nobody is fenced (known weakness) [BRK-11].
   */
  sessionCheckPeriod: (_timeout: Micros): Micros | null => null,

  /** Whether elections are looked for by the clock, or from the first partition that needs one [QCT-16]. */
  electsAllTheTime: (): boolean => false,

  /** Whether a heartbeat is a sign of life, be it that it waited for too long in the queue [QCT-6]. */
  countsHeartbeat: (_isExpired: boolean): boolean => true,

  /** The offset that a broker has to reach before it is unfenced: that of its registration [BRK-8]. */
  offsetToUnfence: (registeredAt: number, _committed: number): number => registeredAt,

  /** The offset that the others have to reach before a broker may stop: that of the decision [BRK-8]. */
  offsetToStop: (decidedAt: number, _newest: number): number => decidedAt,

  /** Of brokers whose sessions end together, how many are fenced by one decision [BRK-10]. */
  fencedAtOnce: (_expired: number): number => 1,

  // --- partitions ---------------------------------------------------------------------------------

  /** Whether a broker that is fenced leaves its ISRs [BRK-9]. */
  fencedLeavesIsr: (): boolean => true,

  /** Whether a leader that is fenced is replaced at once [BRK-9]. */
  replacesFencedLeader: (): boolean => true,

  /** Whether a replica may join an ISR [QCT-38]. */
  mayJoinIsr: (isActive: boolean, hasFetchedInPresentLife: boolean): boolean =>
    isActive && hasFetchedInPresentLife,

  /** The answer to a leader of a newer epoch than the controller knows: it is not the controller any more. */
  errorOfNewerLeader: (): number => ErrorCode.NOT_CONTROLLER,

  /** Who has to be in sync before a reassignment ends [QCT-40]. */
  awaitedByReassignment: (
    replicas: readonly number[],
    _adding: readonly number[],
    _removing: readonly number[],
  ) => replicas,

  /** Without others that are eligible the last member of the ISR stays, and nobody leads [QCT-32]. */
  isrMayBeEmpty: (keepsEligible: boolean): boolean => keepsEligible,

  /** Whether nobody outside the ISR is eligible as leader [ELR-3]. */
  needsNoEligible: (isr: number, minIsr: number): boolean => isr >= minIsr,

  /**
   * Whether one outside the ISR may lead when it is empty, be it a replica still or not (known weakness)
   * [ELR-3].
   */
  isEligible: (mayLackRecords: boolean, _isReplica: boolean): boolean => !mayLackRecords,

  /** Whether the last known leader is elected again, as the last resort [ELR-5]. */
  mayLeadAgain: (mayLead: boolean): boolean => mayLead,

  /** Whether the controller gives up when work of its own meets what cannot be, as it does for a request. */
  isDeposedByOwnFaults: (): boolean => true,

  /** Whether a new controller waits for a sign of life of those that its predecessor had [BRK-11]. */
  beginsSessionsAnew: (): boolean => true,

  /** Where the next block of producer ids starts after one is allocated [QCT-18]. */
  nextProducerIdBlock: (start: number, length: number): number => start + length,

  // --- brokers that follow the metadata -----------------------------------------------------------

  /** Whether a broker that starts removes logs of deleted topics before its replicas begin [MET-11]. */
  removesStraysFirst: (): boolean => true,

  /** Whether a broker gives up a replica that was taken off it [MET-5]. */
  givesUpReassigned: (): boolean => true,
};

export type QuorumControllerDecisions = typeof QUORUM_CONTROLLER;
