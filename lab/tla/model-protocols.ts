/**
 * Protocols that call the kafka-trial model's own broker and controller functions on the model
 * checker's states.
 *
 * This file alone fills in what the abstraction omits. A leader has the information that a fetch
 * in this state would carry, every follower has exceeded the lag time, and a log's leader
 * epoch cache is derived from its records.
 */
import { electPreferred } from "../../src/model/kafka/controller/elections.ts";
import {
  assignEpoch,
  type EpochEntry,
  endOffsetFor,
  truncateEpochsFromEnd,
} from "../../src/model/kafka/log/leader-epoch-cache.ts";
import { isNewerLeaderEpoch, leaderEpochError } from "../../src/model/kafka/replica/fencing.ts";
import { highWatermarkCandidate } from "../../src/model/kafka/replica/high-watermark.ts";
import {
  mayJoin,
  membersToRemove,
  newReplicaProgress,
  type ReplicaProgress,
} from "../../src/model/kafka/replica/isr.ts";
import { findDivergence, truncationPoint } from "../../src/model/kafka/replica/truncation.ts";
import { RECOVERED } from "../../src/protocol/constants.ts";
import { ErrorCode } from "../../src/protocol/errors.ts";
import { cutByTailMatch, hasReachedOwnEpoch, isCaughtUpToEpoch } from "./module-protocols.ts";
import { type Decision, NOT_NOW, type Protocol } from "./protocol.ts";
import type { State } from "./state.ts";

/** There is no time, so every follower counts as having exceeded the lag limit. */
const NOW = 1;
const LAG_TIME_MAX = 0;

// --- inputs to the decision functions -----------------------------------------------------------------

/** Derives a log's leader epoch cache from its records [EPO-1]. */
function epochsOf(state: State, replica: number): readonly EpochEntry[] {
  let entries: readonly EpochEntry[] = [];
  const end = state.logEnd(replica);
  for (let offset = 0; offset < end; offset++) {
    const epoch = state.recordEpoch(replica, offset);
    if (epoch !== entries[entries.length - 1]?.epoch) entries = assignEpoch(entries, epoch, offset);
  }
  return entries;
}

function latestEpoch(entries: readonly EpochEntry[]): number {
  return entries[entries.length - 1]?.epoch ?? -1;
}

/** Also includes the entry that a leader writes when it takes over [REP-20.5]. */
function epochsOfLeader(state: State, leader: number): readonly EpochEntry[] {
  const entries = epochsOf(state, leader);
  if (!state.presumesLeadership(leader)) return entries;
  const epoch = state.leaderEpoch(leader);
  if (epoch <= latestEpoch(entries)) return entries;
  return assignEpoch(entries, epoch, state.logEnd(leader));
}

/** The log end offset when this leader took over [REP-20.5]. */
function leaderEpochStart(state: State, leader: number): number {
  const end = state.logEnd(leader);
  for (let offset = 0; offset < end; offset++) {
    if (state.recordEpoch(leader, offset) === state.leaderEpoch(leader)) return offset;
  }
  return end;
}

/** A replica's log end offset as the leader knows it, or -1 if unknown. */
type Knowledge = (state: State, leader: number, follower: number) => number;

function progress(
  state: State,
  leader: number,
  follower: number,
  knowledge: Knowledge,
): ReplicaProgress {
  const replica = newReplicaProgress(follower);
  const member = (state.isr(leader) & (1 << follower)) !== 0;
  replica.logEndOffset = knowledge(state, leader, follower);
  replica.inIsr = member;
  replica.inMaximalIsr = member;
  return replica;
}

const isFollowing: Decision = (state, leader, follower) => state.leader(follower) === leader;

/** The follower's fetches carry the leader's current epoch [REP-10]. */
const passesFencing: Decision = (state, leader, follower) =>
  isFollowing(state, leader, follower) &&
  leaderEpochError(state.leaderEpoch(follower), state.leaderEpoch(leader)) === ErrorCode.NONE;

/** The leader finds that the follower's log is a prefix of its own [REP-64]. */
const continuesLog: Decision = (state, leader, follower) => {
  const epoch = latestEpoch(epochsOf(state, follower));
  if (epoch < 0) return true;
  const entries = epochsOfLeader(state, leader);
  const end = state.logEnd(leader);
  return findDivergence(entries, end, epoch, state.logEnd(follower)) === "consistent";
};

const fencedKnowledge: Knowledge = (state, leader, follower) =>
  passesFencing(state, leader, follower) ? state.logEnd(follower) : -1;

/** A fetch beyond the leader's log end is out of range, so it counts only up to that end. */
const unfencedKnowledge: Knowledge = (state, leader, follower) =>
  isFollowing(state, leader, follower)
    ? Math.min(state.logEnd(follower), state.logEnd(leader))
    : -1;

/** The first draft of KIP-320, which uses record epochs but not the leader's current epoch. */
const knowledgeByRecords: Knowledge = (state, leader, follower) => {
  let offset = Math.min(state.logEnd(follower), state.logEnd(leader));
  while (offset >= 0 && !isCaughtUpToEpoch(state, leader, follower, offset)) offset--;
  return offset;
};

// --- decisions ------------------------------------------------------------------------------------------

function mayAdvance(knowledge: Knowledge): Protocol["mayAdvance"] {
  return (state, leader) => {
    const replicas: ReplicaProgress[] = [];
    for (let replica = 0; replica < state.replicas; replica++) {
      if (replica !== leader) replicas.push(progress(state, leader, replica, knowledge));
    }
    const candidate = highWatermarkCandidate({
      leaderLogEndOffset: state.logEnd(leader),
      replicas,
      now: NOW,
      lagTimeMax: LAG_TIME_MAX,
      isEligible: () => false,
    });
    return candidate > state.highWatermark(leader);
  };
}

function mayShrink(knowledge: Knowledge): Decision {
  return (state, leader, follower) => {
    const replica = progress(state, leader, follower, knowledge);
    const leaderLogEndOffset = state.logEnd(leader);
    const view = { replicas: [replica], leaderLogEndOffset, lagTimeMax: LAG_TIME_MAX };
    return replica.inIsr && membersToRemove([follower], view, NOW).length > 0;
  };
}

/**
 * Kafka's rule: the follower has reached the high watermark and the start of the leader's epoch
 * [REP-53].
 */
function mayExpand(knowledge: Knowledge): Decision {
  return (state, leader, follower) => {
    const replica = progress(state, leader, follower, knowledge);
    return mayJoin(replica, state.highWatermark(leader), leaderEpochStart(state, leader));
  };
}

/** Before KAFKA-7128: the follower only has to reach the high watermark. */
function mayExpandEarly(knowledge: Knowledge): Decision {
  return (state, leader, follower) =>
    mayJoin(progress(state, leader, follower, knowledge), state.highWatermark(leader), 0);
}

/** The module's rule: in addition, the high watermark must have reached the leader's epoch. */
function mayExpandLate(expand: Decision): Decision {
  return (state, leader, follower) =>
    hasReachedOwnEpoch(state, leader) && expand(state, leader, follower);
}

/** Computes the truncation offset from the leader's response. */
type Lookup = (state: State, leader: number, follower: number) => number;

/**
 * Truncation for the case that the leader does not know the follower's epoch. Kafka falls back to the high
 * watermark. The modules know every record, which is like asking for the previous epoch.
 */
type WhenUnknown = "to the high watermark" | "ask for the epoch before";

/**
 * Whether a later record has an older epoch. Only unfenced followers of a zombie leader get such
 * logs.
 */
export function hasDecreasingEpochs(state: State, replica: number): boolean {
  for (let offset = 1; offset < state.logEnd(replica); offset++) {
    if (state.recordEpoch(replica, offset) < state.recordEpoch(replica, offset - 1)) return true;
  }
  return false;
}

/** A leader epoch cache cannot represent such a log, so use the module's own result there. */
function whereCachesCan(lookup: Lookup): Lookup {
  return (state, leader, follower) =>
    hasDecreasingEpochs(state, leader) || hasDecreasingEpochs(state, follower)
      ? cutByTailMatch(state, leader, follower)
      : lookup(state, leader, follower);
}

/** Looks up epoch and offset, in as many rounds as needed [REP-86]. */
function cutInRounds(whenUnknown: WhenUnknown): Lookup {
  return (state, leader, follower) => {
    const leaderEpochs = epochsOfLeader(state, leader);
    let entries = epochsOf(state, follower);
    let end = state.logEnd(follower);
    for (;;) {
      const last = entries[entries.length - 1];
      if (last === undefined) return end;
      const response = endOffsetFor(leaderEpochs, last.epoch, state.logEnd(leader));
      let complete = false;
      if (response === null && whenUnknown === "ask for the epoch before") end = last.startOffset;
      else {
        const known = response ?? { epoch: -1, endOffset: -1 };
        const point = truncationPoint(known, entries, end, state.highWatermark(follower));
        end = Math.min(end, point.offset);
        complete = point.complete;
      }
      if (complete) return end;
      entries = truncateEpochsFromEnd(entries, end);
    }
  };
}

/** Looks up only the offset, as in KIP-101. */
const cutByOffsetAlone: Lookup = (state, leader, follower) => {
  const entries = epochsOf(state, follower);
  const epoch = latestEpoch(entries);
  if (epoch < 0) return 0;
  const found = endOffsetFor(epochsOf(state, leader), epoch, state.logEnd(leader));
  // The module cannot truncate beyond the log end, so the replica does not become a follower.
  if (found !== null && found.endOffset > state.logEnd(follower)) return NOT_NOW;
  const response = { epoch: -1, endOffset: found?.endOffset ?? -1 };
  const watermark = state.highWatermark(follower);
  return truncationPoint(response, entries, state.logEnd(follower), watermark).offset;
};

/** The leader responds only in its current epoch [REP-10]. */
function fenced(lookup: Lookup): Protocol["cutWhenFollowing"] {
  return (state, leader, follower, epoch) => {
    const responses =
      state.presumesLeadership(leader) &&
      leaderEpochError(epoch, state.leaderEpoch(leader)) === ErrorCode.NONE;
    return responses ? lookup(state, leader, follower) : NOT_NOW;
  };
}

function members(set: number): number[] {
  const list: number[] = [];
  for (let replica = 0; set >> replica !== 0; replica++) {
    if (((set >> replica) & 1) !== 0) list.push(replica);
  }
  return list;
}

const DECIDED_ELSEWHERE: Pick<Protocol, "mayWriteIsr" | "cutWhenFetching" | "isNewer" | "elect"> = {
  mayWriteIsr: (state, leader) =>
    state.quorumLeader === leader &&
    leaderEpochError(state.leaderEpoch(leader), state.quorumEpoch) === ErrorCode.NONE,
  cutWhenFetching: null,
  isNewer: isNewerLeaderEpoch,
  elect: ({ quorumIsr }, candidate) => {
    const elected = electPreferred({
      assignment: [candidate],
      isr: members(quorumIsr),
      leaderRecoveryState: RECOVERED,
      isLive: () => true,
    });
    return elected === null ? null : elected.isr.reduce((set, id) => set | (1 << id), 0);
  },
};

const UNFENCED = {
  ...DECIDED_ELSEWHERE,
  mayFetch: isFollowing,
  mayAdvance: mayAdvance(unfencedKnowledge),
  mayShrink: mayShrink(unfencedKnowledge),
  mayExpand: mayExpandEarly(unfencedKnowledge),
};

const TAIL_MATCH = cutInRounds("ask for the epoch before");

/** Uses continuesLog wherever a leader epoch cache can represent the logs. */
const continuesRecords: Decision = (state, leader, follower) =>
  hasDecreasingEpochs(state, leader) || hasDecreasingEpochs(state, follower)
    ? isCaughtUpToEpoch(state, leader, follower, state.logEnd(follower))
    : continuesLog(state, leader, follower);

/** The model's actual behavior, with Kafka's own rule for joining the ISR. */
export const KAFKA: Protocol = {
  ...DECIDED_ELSEWHERE,
  mayFetch: (state, leader, follower) =>
    passesFencing(state, leader, follower) && continuesLog(state, leader, follower),
  mayAdvance: mayAdvance(fencedKnowledge),
  mayShrink: mayShrink(fencedKnowledge),
  mayExpand: mayExpand(fencedKnowledge),
  cutWhenFollowing: fenced(cutInRounds("to the high watermark")),
};

/** The modules, with each decision made by the model's functions. */
export const MODEL = {
  KafkaTruncateToHighWatermark: {
    ...UNFENCED,
    cutWhenFollowing: (state, _, follower) => state.highWatermark(follower),
  },
  Kip101: { ...UNFENCED, cutWhenFollowing: cutByOffsetAlone },
  Kip279: { ...UNFENCED, cutWhenFollowing: whereCachesCan(TAIL_MATCH) },
  Kip320FirstTry: {
    ...DECIDED_ELSEWHERE,
    mayFetch: (state, leader, follower) =>
      isFollowing(state, leader, follower) && continuesRecords(state, leader, follower),
    mayAdvance: mayAdvance(knowledgeByRecords),
    mayShrink: mayShrink(knowledgeByRecords),
    mayExpand: mayExpandLate(mayExpandEarly(knowledgeByRecords)),
    cutWhenFollowing: (state, _, follower) => state.logEnd(follower),
    cutWhenFetching: (state, leader, follower) => {
      if (!isFollowing(state, leader, follower) || continuesRecords(state, leader, follower)) {
        return NOT_NOW;
      }
      return whereCachesCan(TAIL_MATCH)(state, leader, follower);
    },
  },
  Kip320: { ...KAFKA, mayExpand: mayExpandLate(KAFKA.mayExpand) },
} as const satisfies { readonly [name: string]: Protocol };

/** Variants that use only what Kafka knows, where the modules know more. */
export const AS_KAFKA_HAS_IT = {
  /** Uses leader epoch caches even for logs whose epochs decrease. */
  Kip279WithCaches: { ...UNFENCED, cutWhenFollowing: TAIL_MATCH },
  /** Also falls back to the high watermark if the leader does not know the epoch. */
  Kip279WithFallback: { ...UNFENCED, cutWhenFollowing: cutInRounds("to the high watermark") },
  /** Replicas join the ISR by Kafka's own rule [REP-53]. */
  Kip320WithOwnRule: KAFKA,
} as const satisfies { readonly [name: string]: Protocol };
