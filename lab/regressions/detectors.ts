/** Recognizes the situations that the files in trials/ must reach. */
import type { LogCleaned } from "../../src/model/kafka/observations.ts";
import { epochOf } from "../../src/model/zookeeper/txn.ts";
import type { ClusterView } from "../../src/observe/state/cluster-view.ts";
import type { Observers } from "../../src/sim/index.ts";
import { getOrCreate } from "../../src/util/maps.ts";

/** The situation is reached once a listener returns true. */
export interface Detector extends Pick<Observers, "on" | "onStep"> {
  readonly view: ClusterView;
}

type Place = { readonly topic: string; readonly partition: number };
const nameOf = ({ topic, partition }: Place): string => `${topic}-${partition}`;
const currentEpoch = (view: ClusterView, { topic, partition }: Place): number =>
  view.partition(topic, partition).state?.leaderEpoch ?? -1;

/** A coordinator changes a transaction although another broker has loaded it since. */
export function reelectedWithoutLoad({ on, view }: Detector): void {
  let loadedIn = -1;
  on("TransactionsLoaded", ({ leaderEpoch }) => {
    loadedIn = leaderEpoch;
  });
  on("TransactionChanged", ({ broker, home, coordinatorEpoch }) => {
    const leader = view.partition("__transaction_state", home).state?.leader;
    return leader === broker && coordinatorEpoch < loadedIn;
  });
}

/** A consumer without a position is reset to below the offset that it was last served. */
export function rewindOverridesCommit({ on }: Detector): void {
  const served = new Map<string, number>();
  on("OffsetsServed", (o) => void served.set(`${o.client} ${nameOf(o)}`, o.offset));
  on("ConsumerReset", (o) => o.from < 0 && o.to < (served.get(`${o.consumer} ${nameOf(o)}`) ?? -1));
}

/** A controller that is not a voter starts as a resigned leader. */
export function removedLeaderRestarts({ on, onStep }: Detector): void {
  let isResignedObserver = false;
  on("QuorumRoleChanged", ({ role, isObserver }) => {
    isResignedObserver = role === "resigned" && isObserver === true;
  });
  onStep("ElectionStateLoaded", () => isResignedObserver);
}

export function zooKeeperClientSpins({ on }: Detector): void {
  let responses = 0;
  on("ZkClientAnswer", () => ++responses > 5_000);
}

/** A leader fails a write of an earlier epoch although its high watermark has passed the offset. */
export function failedAfterReelection({ on, view }: Detector): void {
  on("ProduceAnswered", (response) => {
    const { topic, partition, broker, errorCode, lastOffset, highWatermark } = response;
    const isLeader = view.partition(topic, partition).state?.leader === broker;
    return isLeader && errorCode !== 0 && lastOffset >= 0 && lastOffset < highWatermark;
  });
}

/** A controller keeps appending metadata after its clock has been set back. */
export function appendsAfterSetBack({ on }: Detector): void {
  let frozen = -1;
  let appends = 0;
  on("QuorumClockSetBack", (_, node) => {
    frozen = node;
  });
  on("MetadataAppended", (_, node) => node === frozen && ++appends > 1);
}

/** One incarnation of a broker is registered with two epochs. */
export function registersTwice({ on }: Detector): void {
  const epochs = new Map<string, number>();
  on("MetadataCommitted", ({ batches }) =>
    batches
      .flatMap(({ records }) => records)
      .some((record) => {
        if (record.type !== "RegisterBroker") return false;
        const { incarnationId, brokerEpoch } = record;
        return getOrCreate(epochs, incarnationId, () => brokerEpoch) !== brokerEpoch;
      }),
  );
}

/** A restarted broker is eligible to lead while its last registration is a delayed one from before. */
export function eligibleAfterDelayedRegistration({ on, view }: Detector): void {
  const starts = new Map<number, number>();
  const running = new Map<number, string>();
  const delayed = new Set<number>();
  on("NodeStarted", ({ incarnation }, node) => starts.set(node, incarnation));
  on("BrokerStarting", ({ broker }, node) => running.set(broker, `b${broker}-${starts.get(node)}`));
  on("MetadataCommitted", ({ batches }) => {
    for (const record of batches.flatMap(({ records }) => records)) {
      if (record.type !== "RegisterBroker") continue;
      if (record.incarnationId === running.get(record.brokerId)) delayed.delete(record.brokerId);
      else delayed.add(record.brokerId);
    }
  });
  on("BecameLeader", ({ topic, partition }) =>
    view.partition(topic, partition).state?.eligible?.some((id) => delayed.has(id)),
  );
}

/** A commit is acknowledged after its own coordinator, and then a former one, have removed the offset. */
export function commitOutlastsTwoRemovals({ on }: Detector): void {
  const epochs: number[] = [];
  on("OffsetsRemoved", ({ coordinatorEpoch }) => epochs.push(coordinatorEpoch));
  on("OffsetCommitAnswered", ({ errorCode, coordinatorEpoch }) => {
    const [first, second = Infinity] = epochs;
    return errorCode === 0 && first === coordinatorEpoch && second < coordinatorEpoch;
  });
}

/** A reassignment starts while a broker outside the assignment still has a role. */
export function reassignedBesideStray({ on, view }: Detector): void {
  on("ReassignmentStarted", ({ topic, partition, replicas }) =>
    view
      .partition(topic, partition)
      .replicas.some(
        (one) => one !== undefined && one.role !== "none" && !replicas.includes(one.broker),
      ),
  );
}

/** A leader finds the offset of a broker outside its assignment out of range. */
export function unassignedFetchOutOfRange({ onStep }: Detector): void {
  const assignments = new Map<number, readonly number[]>();
  onStep("AssignmentApplied", ({ broker, replicas }) => assignments.set(broker, replicas));
  onStep(
    "FetchRead",
    ({ broker, replicaId, isOutOfRange }) =>
      isOutOfRange && assignments.get(broker)?.includes(replicaId) === false,
  );
}

/** A replica appends a classic group's record, although it still has members of a consumer group. */
export function classicRecordAfterMembers({ on }: Detector): void {
  const members = new Map<string, Set<string>>();
  on("LogAppended", (o) => {
    const own = getOrCreate(members, `${o.broker} ${nameOf(o)}`, () => new Set<string>());
    return o.batch.records.some((record) => {
      const key = record?.key ?? "";
      if (record?.value === null) own.delete(key);
      else if (key.startsWith("\0\x05")) own.add(key);
      return key.startsWith("\0\x02") && own.size > 0;
    });
  });
}

/** A replica truncates after its log start has advanced, and a restart then moves that start back. */
export function logStartMovesBack({ on }: Detector): void {
  const [starts, truncatedAt] = [new Map<number, number>(), new Map<number, number>()];
  on("LogStartMoved", (o) => starts.set(o.broker, o.logStartOffset));
  on("LogTruncated", (o) => truncatedAt.set(o.broker, starts.get(o.broker) ?? 0));
  on("LogLoaded", (o) => o.logStartOffset < (truncatedAt.get(o.broker) ?? 0));
}

export function loadsGap({ on }: Detector): void {
  on("LogLoaded", (o) => o.holes !== undefined);
}

export function restoresUnsyncedRecoveryPoint({ onStep }: Detector): void {
  onStep("RecoveryPointSet", (step) => step.recoveryPoint > step.syncedEnd);
}

export function fencedTwice({ view, on }: Detector): void {
  const fenced = new Set<number>();
  let isRepeated = false;
  view.quorum.onCommitted(({ records }) => {
    for (const record of records) {
      if (record.type !== "BrokerRegistrationChange" || record.fenced === undefined) continue;
      isRepeated ||= record.fenced === true && fenced.has(record.brokerEpoch);
      fenced[record.fenced ? "add" : "delete"](record.brokerEpoch);
    }
  });
  on("MetadataCommitted", () => isRepeated);
}

export function failsUnsent({ on }: Detector): void {
  on("RecordFailed", (o) => o.code === "TIMEOUT" && o.definite);
}

export function shrinksIsr({ on }: Detector): void {
  on("IsrProposed", (o) => o.proposed.length < o.isr.length);
}

export function stopsTwice({ on }: Detector): void {
  const stopped = new Set<number>();
  on("ShutdownDelayed", ({ broker }) => stopped.has(broker) || stopped.add(broker));
}

export function lostAfterHole({ on }: Detector): void {
  const holeEnds = new Map<string, number>();
  const committed = new Map<string, number>();
  on("LogLoaded", (o) => o.holes?.[0] && holeEnds.set(nameOf(o), o.holes[0].to));
  on("HighWatermarkMoved", (o) => o.isLeader && committed.set(nameOf(o), o.to));
  on("BecameLeader", (o) => {
    const end = committed.get(nameOf(o)) ?? 0;
    return (holeEnds.get(nameOf(o)) ?? end) < end && o.logEndOffset < end;
  });
}

export function resetToEmptyLog({ on, view }: Detector): void {
  on("ConsumerReset", ({ topic, partition, from, to }) => {
    return (
      from >= 0 && from < to && to === view.partition(topic, partition).newestLeader?.logEndOffset
    );
  });
}

export function olderMarkerReplicated({ on }: Detector): void {
  const epochs = new Map<string, number>();
  on("LogAppended", (o) => {
    const { producerId, producerEpoch, isControl } = o.batch;
    const key = `${o.broker} ${nameOf(o)} ${producerId}`;
    const isOlder = producerEpoch < (epochs.get(key) ?? 0);
    epochs.set(key, producerEpoch);
    return !o.asLeader && isControl && isOlder;
  });
}

export function staleLeaderReportsTruncation({ on, view }: Detector): void {
  on("TruncationDetected", (o) =>
    view
      .partition(o.topic, o.partition)
      .replicas.some((one) => one?.role === "leader" && one.leaderEpoch < currentEpoch(view, o)),
  );
}

export function truncatedForStaleLeader({ on, view }: Detector): void {
  on("LogTruncated", (o) => o.to < o.from && o.leaderEpoch < currentEpoch(view, o));
}

export function isrLeftToOfflineBroker({ on, view }: Detector): void {
  on("ReassignmentStarted", ({ topic, partition, replaces }) => {
    const { state } = view.partition(topic, partition);
    return replaces && state?.isr.every((id) => !view.liveBrokers.has(id)) === true;
  });
}

export function markerInRecreatedTopic({ on }: Detector): void {
  const deleted = new Set<string>();
  on("TopicDeleted", ({ topic }) => deleted.add(topic));
  on("LogAppended", ({ topic, batch }) => batch.isControl && deleted.has(topic));
}

export function droppedAfterFailedCommit({ on }: Detector): void {
  const unprocessed = new Set<string>();
  on("RecordsPolled", ({ consumer }) => unprocessed.add(consumer));
  on("RecordsProcessed", ({ consumer }) => void unprocessed.delete(consumer));
  on(
    "OffsetsCommitted",
    (o) => o.by === "manual" && o.error !== null && unprocessed.has(o.consumer),
  );
}

export function followerDeletedMore({ on, view }: Detector): void {
  on("LogStartMoved", ({ topic, partition, logStartOffset }) => {
    const leader = view.partition(topic, partition).newestLeader;
    return leader !== null && logStartOffset > leader.logStartOffset;
  });
}

export function partitionedControllerReplaced({ on, view }: Detector): void {
  let partitioned: number | null = null;
  on("FaultStarted", ({ fault, targets }) => {
    const { controller } = view;
    if (fault.kind === "partition" && targets.includes(`b${controller}`)) partitioned = controller;
  });
  on("ControllerElected", ({ broker }) => partitioned !== null && broker !== partitioned);
}

export function restartWithUnreplicatedMarker({ on }: Detector): void {
  const markers = new Map<string, number>();
  const keyOf = (o: Place & { readonly broker: number }): string => `${o.broker} ${nameOf(o)}`;
  on("LogAppended", (o) => o.batch.isControl && markers.set(keyOf(o), o.batch.baseOffset));
  on("LogLoaded", (o) => {
    const marker = markers.get(keyOf(o)) ?? -1;
    return o.highWatermark <= marker && marker < o.logEndOffset;
  });
}

export function leavesBeforeSync({ on }: Detector): void {
  const syncing = new Set<string>();
  on("GenerationBegan", ({ group }) => syncing.add(group));
  on("GroupAssigned", ({ group }) => void syncing.delete(group));
  on("MemberRemoved", ({ group, reason }) => reason === "left" && syncing.has(group));
}

export function topicRecreated({ on }: Detector): void {
  const deleted = new Set<string>();
  on("TopicDeleted", ({ topic }) => deleted.add(topic));
  on("BecameLeader", ({ topic, leaderEpoch }) => leaderEpoch === 0 && deleted.has(topic));
}

export function staleLeaderReplicatesMarker({ on, view }: Detector): void {
  on(
    "LogAppended",
    (o) => !o.asLeader && o.batch.isControl && o.leaderEpoch < currentEpoch(view, o),
  );
}

export function offlineWithCandidate({ onStep }: Detector): void {
  onStep(
    "BrokerChangeHandled",
    ({ hasSession, offline }) =>
      hasSession && offline.some(({ candidates }) => candidates.length > 0),
  );
}

export function electionWithoutSession({ onStep }: Detector): void {
  onStep(
    "BrokerChangeHandled",
    ({ hasSession, offline }) =>
      !hasSession && offline.some(({ candidates }) => candidates.length > 0),
  );
}

export function formerLeaderAppendsOlderEpoch({ on }: Detector): void {
  const ledIn = new Map<string, number>();
  on("BecameLeader", (o) => ledIn.set(`${o.broker} ${nameOf(o)}`, o.leaderEpoch));
  on(
    "LogAppended",
    (o) => o.batch.partitionLeaderEpoch < (ledIn.get(`${o.broker} ${nameOf(o)}`) ?? 0),
  );
}

export function supersededLeaderServes({ on, view }: Detector): void {
  on("ZkLeaderServing", ({ epoch }) => epoch < epochOf(view.ensemble.lastCommitted));
}

export function commitInsideSnapshot({ on, onStep, view }: Detector): void {
  const applied = new Set<number>();
  on("ZkApplied", ({ zxid }) => applied.add(zxid));
  onStep("ZkHistoryCommitted", () => view.ensemble.zxids.some((zxid) => !applied.has(zxid)));
}

export function compactedProducerForgotten({ on, onStep }: Detector): void {
  const compacted = new Set<number>();
  const known = new Set<number>();
  on("LogCleaned", ({ removed }) => {
    for (const { batch, whole } of removed) if (whole) compacted.add(batch.producerId);
  });
  onStep("LogInspected", ({ producers }) => {
    known.clear();
    for (const { producerId } of producers) known.add(producerId);
  });
  on("LogAppended", ({ asLeader, batch: { producerId, baseSequence } }) => {
    const isUnknown = !known.has(producerId);
    known.add(producerId);
    return asLeader && isUnknown && baseSequence > 0 && compacted.has(producerId);
  });
}

export function deposedCoordinatorCompletes({ on }: Detector): void {
  let loadedIn = -1;
  on("TransactionsLoaded", ({ leaderEpoch }) => (loadedIn = leaderEpoch));
  on("TransactionChanged", (o) => o.to === "CompleteCommit" && o.coordinatorEpoch < loadedIn);
}

export function resetToEarlierOffset({ on }: Detector): void {
  on("ConsumerReset", ({ from, to }) => to < from);
}

export function lateUpdateMetadata({ onStep }: Detector): void {
  onStep("LateUpdateMetadata", () => true);
}

export function staleTransactionLeader({ on, view }: Detector): void {
  on(
    "BecameLeader",
    (o) => o.topic === "__transaction_state" && o.leaderEpoch < currentEpoch(view, o),
  );
}

export function heartbeatWhileJoining({ on, onStep }: Detector): void {
  const joining = new Set<string>();
  onStep(
    "RequestHandled",
    ({ frame }) => frame.api === "JoinGroup" && joining.add(frame.body.memberId),
  );
  on("GenerationBegan", () => joining.clear());
  onStep(
    "MemberRequestAccepted",
    ({ api, memberId }) => api === "Heartbeat" && joining.has(memberId),
  );
}

export function wholeBatchCleaned({ on }: Detector): void {
  on("LogCleaned", ({ removed }) =>
    removed.some(({ whole, batch }) => whole && batch.records.length > 20),
  );
}

export function unregisteredLeaderCommits({ on, view }: Detector): void {
  let isDeleted = false;
  on("TopicDeleted", () => {
    isDeleted = true;
  });
  on("HighWatermarkMoved", (o) => isDeleted && o.isLeader && !view.brokers[o.broker]?.registered);
}

/** The cleaner removes such records from below the log start offset. */
export function cleansDeleted(isSought: (removed: LogCleaned["removed"][number]) => boolean) {
  return ({ on, view }: Detector): void => {
    on("LogCleaned", ({ topic, partition, broker, removed }) => {
      const { logStartOffset } = view.partition(topic, partition).replica(broker);
      return removed.some((one) => one.batch.baseOffset < logStartOffset && isSought(one));
    });
  };
}

export function stoppedBeforeStartup({ on, onStep }: Detector): void {
  const starting = new Set<number>();
  on("NodeStarted", ({ incarnation }, node) => void (incarnation > 1 && starting.add(node)));
  onStep("BrokerConfigured", (_, node) => void starting.delete(node));
  on("NodeStopping", (_, node) => starting.has(node));
}

export function startsWithFailedDirectory({ on, view }: Detector): void {
  on("LogDirectoryFailed", () => view.partition("orders", 1).state?.partitionEpoch === 0);
}

export function followsFormerEpoch({ on, view }: Detector): void {
  on("BecameFollower", (o) => {
    const { state } = view.partition(o.topic, o.partition);
    return state?.leader === o.broker && o.leaderEpoch < state.leaderEpoch;
  });
}

/** A commit is acknowledged after a later coordinator has removed the offset. */
export function commitOutlastsSuccessorsRemoval({ on }: Detector): void {
  const removedIn = new Map<string, number>();
  on("OffsetsRemoved", (o) => void removedIn.set(nameOf(o), o.coordinatorEpoch));
  on(
    "OffsetCommitAnswered",
    (o) => o.errorCode === 0 && o.coordinatorEpoch < (removedIn.get(nameOf(o)) ?? -1),
  );
}

/** A broker restarts with a high watermark below the one that it had before a pause. */
export function checkpointMissedInPause({ on }: Detector): void {
  const highWatermarks = new Map<number, number>();
  const beforePause = new Map<number, number>();
  on("HighWatermarkMoved", ({ to }, node) => void highWatermarks.set(node, to));
  on("NodePaused", (_, node) => void beforePause.set(node, highWatermarks.get(node) ?? 0));
  on("LogLoaded", ({ highWatermark }, node) => highWatermark < (beforePause.get(node) ?? 0));
}
