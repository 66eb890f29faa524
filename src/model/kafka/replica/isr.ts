/**
 * The leader's view of the ISR: its states [REP-1, REP-2], the progress of remote replicas [REP-3],
 * and pure functions that decide on changes [REP-50..53].
 */

/** The leader's view of one remote replica. Offsets are -1 while unknown. */
export interface ReplicaProgress {
  readonly brokerId: number;
  /** Broker epoch of the last fetch, or -1 if unknown. */
  brokerEpoch: number;
  /** Fetch offset of the last fetch: the replica has appended everything below. */
  logEndOffset: number;
  logStartOffset: number;
  /** The leader's log end when the replica last fetched. */
  lastFetchLeaderLogEndOffset: number;
  lastFetchTime: number;
  /** When the replica last had everything that the leader had. */
  lastCaughtUpTime: number;
  /** Member of the committed ISR. */
  inIsr: boolean;
  /** Member of the ISR that the leader must assume while a change is pending [REP-2]. */
  inMaximalIsr: boolean;
}

/**
 * The leader later sets the caught-up time of ISR members to the current time. For others, 0 means
 * never [REP-20.5].
 */
export function newReplicaProgress(brokerId: number): ReplicaProgress {
  return {
    brokerId,
    brokerEpoch: -1,
    logEndOffset: -1,
    logStartOffset: -1,
    lastFetchLeaderLogEndOffset: -1,
    lastFetchTime: 0,
    lastCaughtUpTime: 0,
    inIsr: false,
    inMaximalIsr: false,
  };
}

/** Records a fetch at `fetchOffset` that arrived at `now` [REP-50]. */
export function noteFetch(
  replica: ReplicaProgress,
  fetchOffset: number,
  logStartOffset: number,
  leaderLogEndOffset: number,
  now: number,
): void {
  if (fetchOffset >= leaderLogEndOffset) {
    if (now > replica.lastCaughtUpTime) replica.lastCaughtUpTime = now;
  } else if (fetchOffset >= replica.lastFetchLeaderLogEndOffset) {
    const { lastFetchTime } = replica;
    if (lastFetchTime > replica.lastCaughtUpTime) replica.lastCaughtUpTime = lastFetchTime;
  }
  replica.logEndOffset = fetchOffset;
  replica.logStartOffset = logStartOffset;
  if (leaderLogEndOffset > replica.lastFetchLeaderLogEndOffset) {
    replica.lastFetchLeaderLogEndOffset = leaderLogEndOffset;
  }
  replica.lastFetchTime = now;
}

/**
 * Records fetches at the leader's log end, the last one at `time`. Equivalent to calling
 * `noteFetch` for each.
 */
export function noteFetchAtEnd(replica: ReplicaProgress, time: number): void {
  if (time > replica.lastCaughtUpTime) replica.lastCaughtUpTime = time;
  if (time > replica.lastFetchTime) replica.lastFetchTime = time;
}

/** All times must use the same unit [REP-51]. */
export function isCaughtUp(
  replica: Readonly<ReplicaProgress>,
  leaderLogEndOffset: number,
  now: number,
  lagTimeMax: number,
): boolean {
  return (
    replica.logEndOffset === leaderLogEndOffset ||
    (replica.lastCaughtUpTime > 0 && now - replica.lastCaughtUpTime <= lagTimeMax)
  );
}

/**
 * The followers to remove from the ISR in one proposal: those that lag, and those that are no
 * longer replicas [REP-52]. The latter remain if a controller failed between writing an assignment
 * and removing them [CTL-82, CTL-84].
 */
export function membersToRemove(
  members: readonly number[],
  leader: {
    readonly replicas: readonly Readonly<ReplicaProgress>[];
    readonly leaderLogEndOffset: number;
    readonly lagTimeMax: number;
  },
  now: number,
): number[] {
  const { replicas, leaderLogEndOffset, lagTimeMax } = leader;
  return members.filter((id) => {
    const replica = replicas.find(({ brokerId }) => brokerId === id);
    return replica === undefined || !isCaughtUp(replica, leaderLogEndOffset, now, lagTimeMax);
  });
}

/**
 * True if a replica outside the ISR has caught up enough to join. Does not check liveness [REP-53].
 *
 * Reaching the high watermark is not enough, because a new leader's may be lower than its
 * predecessor's:
 *
 * 1. Broker 1 leads with the ISR [1, 2], and commits offsets 0 to 9. Broker 2 has them all, but the
 *    last high watermark that it received is 7. Broker 3 is catching up, and its log ends at 8.
 * 2. Broker 1 dies. Broker 2 is elected, and its epoch starts at 10. Its high watermark stays at 7,
 *    because it is alone in the ISR and `min.insync.replicas` is 2.
 * 3. Broker 3 fetches at 8, which is above the high watermark.
 *
 * If it joined now and broker 2 died, it would be elected without offsets 8 and 9. Everything that
 * earlier leaders committed is below the start of this epoch, so the second condition prevents
 * that. The variant `expand-isr-without-epoch-start` leaves it out.
 */
export function mayJoin(
  replica: Readonly<ReplicaProgress>,
  highWatermark: number,
  leaderEpochStartOffset: number,
): boolean {
  return replica.logEndOffset >= highWatermark && replica.logEndOffset >= leaderEpochStartOffset;
}

/** How many in-sync replicas acks=all needs: never more than there are replicas [REP-32.2]. */
export function effectiveMinIsr(minIsr: number, replicas: number): number {
  return replicas < minIsr ? replicas : minIsr;
}
