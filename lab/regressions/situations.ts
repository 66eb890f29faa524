/** The seed of each file in trials/, and what shows that the trial has reached its situation. */
import type { LogCleaned } from "../../src/model/kafka/observations.ts";
import { epochOf } from "../../src/model/zookeeper/txn.ts";
import type { ClusterView } from "../../src/observe/state/cluster-view.ts";
import type { Observers } from "../../src/sim/index.ts";
import { getOrCreate } from "../../src/util/maps.ts";

/** The situation is reached once a listener returns true. */
interface Detector extends Pick<Observers, "on" | "onStep"> {
  readonly view: ClusterView;
}

interface Situation {
  readonly seed: string;
  readonly detect?: (detector: Detector) => void;
  /** A waiver that must have been used. */
  readonly waiver?: string;
  /** Set if the trial has no clients, which makes it inconclusive. */
  readonly isIdle?: true;
}

type Place = { readonly topic: string; readonly partition: number };
const nameOf = ({ topic, partition }: Place): string => `${topic}-${partition}`;
const currentEpoch = (view: ClusterView, { topic, partition }: Place): number =>
  view.partition(topic, partition).state?.leaderEpoch ?? -1;

/** A coordinator changes a transaction although another broker has loaded it since. */
function reelectedWithoutLoad({ on, view }: Detector): void {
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
function rewindOverridesCommit({ on }: Detector): void {
  const served = new Map<string, number>();
  on("OffsetsServed", (o) => void served.set(`${o.client} ${nameOf(o)}`, o.offset));
  on("ConsumerReset", (o) => o.from < 0 && o.to < (served.get(`${o.consumer} ${nameOf(o)}`) ?? -1));
}

/** A controller that is not a voter starts as a resigned leader. */
function removedLeaderRestarts({ on, onStep }: Detector): void {
  let isResignedObserver = false;
  on("QuorumRoleChanged", ({ role, isObserver }) => {
    isResignedObserver = role === "resigned" && isObserver === true;
  });
  onStep("ElectionStateLoaded", () => isResignedObserver);
}

function zooKeeperClientSpins({ on }: Detector): void {
  let responses = 0;
  on("ZkClientAnswer", () => ++responses > 5_000);
}

/** A leader fails a write of an earlier epoch although its high watermark has passed the offset. */
function failedAfterReelection({ on, view }: Detector): void {
  on("ProduceAnswered", (response) => {
    const { topic, partition, broker, errorCode, lastOffset, highWatermark } = response;
    const isLeader = view.partition(topic, partition).state?.leader === broker;
    return isLeader && errorCode !== 0 && lastOffset >= 0 && lastOffset < highWatermark;
  });
}

/** A controller keeps appending metadata after its clock has been set back. */
function appendsAfterSetBack({ on }: Detector): void {
  let frozen = -1;
  let appends = 0;
  on("QuorumClockSetBack", (_, node) => {
    frozen = node;
  });
  on("MetadataAppended", (_, node) => node === frozen && ++appends > 1);
}

/** One incarnation of a broker is registered with two epochs. */
function registersTwice({ on }: Detector): void {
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
function eligibleAfterDelayedRegistration({ on, view }: Detector): void {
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
function commitOutlastsTwoRemovals({ on }: Detector): void {
  const epochs: number[] = [];
  on("OffsetsRemoved", ({ coordinatorEpoch }) => epochs.push(coordinatorEpoch));
  on("OffsetCommitAnswered", ({ errorCode, coordinatorEpoch }) => {
    const [first, second = Infinity] = epochs;
    return errorCode === 0 && first === coordinatorEpoch && second < coordinatorEpoch;
  });
}

/** A reassignment starts while a broker outside the assignment still has a role. */
function reassignedBesideStray({ on, view }: Detector): void {
  on("ReassignmentStarted", ({ topic, partition, replicas }) =>
    view
      .partition(topic, partition)
      .replicas.some(
        (one) => one !== undefined && one.role !== "none" && !replicas.includes(one.broker),
      ),
  );
}

/** A leader finds the offset of a broker outside its assignment out of range. */
function unassignedFetchOutOfRange({ onStep }: Detector): void {
  const assignments = new Map<number, readonly number[]>();
  onStep("AssignmentApplied", ({ broker, replicas }) => assignments.set(broker, replicas));
  onStep(
    "FetchRead",
    ({ broker, replicaId, isOutOfRange }) =>
      isOutOfRange && assignments.get(broker)?.includes(replicaId) === false,
  );
}

/** A replica appends a classic group's record, although it still has members of a consumer group. */
function classicRecordAfterMembers({ on }: Detector): void {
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
function logStartMovesBack({ on }: Detector): void {
  const [starts, truncatedAt] = [new Map<number, number>(), new Map<number, number>()];
  on("LogStartMoved", (o) => starts.set(o.broker, o.logStartOffset));
  on("LogTruncated", (o) => truncatedAt.set(o.broker, starts.get(o.broker) ?? 0));
  on("LogLoaded", (o) => o.logStartOffset < (truncatedAt.get(o.broker) ?? 0));
}

function loadsGap({ on }: Detector): void {
  on("LogLoaded", (o) => o.holes !== undefined);
}

function restoresUnsyncedRecoveryPoint({ onStep }: Detector): void {
  onStep("RecoveryPointSet", (step) => step.recoveryPoint > step.syncedEnd);
}

function fencedTwice({ view, on }: Detector): void {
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

function failsUnsent({ on }: Detector): void {
  on("RecordFailed", (o) => o.code === "TIMEOUT" && o.definite);
}

function shrinksIsr({ on }: Detector): void {
  on("IsrProposed", (o) => o.proposed.length < o.isr.length);
}

function stopsTwice({ on }: Detector): void {
  const stopped = new Set<number>();
  on("ShutdownDelayed", ({ broker }) => stopped.has(broker) || stopped.add(broker));
}

function lostAfterHole({ on }: Detector): void {
  const holeEnds = new Map<string, number>();
  const committed = new Map<string, number>();
  on("LogLoaded", (o) => o.holes?.[0] && holeEnds.set(nameOf(o), o.holes[0].to));
  on("HighWatermarkMoved", (o) => o.isLeader && committed.set(nameOf(o), o.to));
  on("BecameLeader", (o) => {
    const end = committed.get(nameOf(o)) ?? 0;
    return (holeEnds.get(nameOf(o)) ?? end) < end && o.logEndOffset < end;
  });
}

function resetToEmptyLog({ on, view }: Detector): void {
  on("ConsumerReset", ({ topic, partition, from, to }) => {
    return (
      from >= 0 && from < to && to === view.partition(topic, partition).newestLeader?.logEndOffset
    );
  });
}

function olderMarkerReplicated({ on }: Detector): void {
  const epochs = new Map<string, number>();
  on("LogAppended", (o) => {
    const { producerId, producerEpoch, isControl } = o.batch;
    const key = `${o.broker} ${nameOf(o)} ${producerId}`;
    const isOlder = producerEpoch < (epochs.get(key) ?? 0);
    epochs.set(key, producerEpoch);
    return !o.asLeader && isControl && isOlder;
  });
}

function staleLeaderReportsTruncation({ on, view }: Detector): void {
  on("TruncationDetected", (o) =>
    view
      .partition(o.topic, o.partition)
      .replicas.some((one) => one?.role === "leader" && one.leaderEpoch < currentEpoch(view, o)),
  );
}

function truncatedForStaleLeader({ on, view }: Detector): void {
  on("LogTruncated", (o) => o.to < o.from && o.leaderEpoch < currentEpoch(view, o));
}

function isrLeftToOfflineBroker({ on, view }: Detector): void {
  on("ReassignmentStarted", ({ topic, partition, replaces }) => {
    const { state } = view.partition(topic, partition);
    return replaces && state?.isr.every((id) => !view.liveBrokers.has(id)) === true;
  });
}

function markerInRecreatedTopic({ on }: Detector): void {
  const deleted = new Set<string>();
  on("TopicDeleted", ({ topic }) => deleted.add(topic));
  on("LogAppended", ({ topic, batch }) => batch.isControl && deleted.has(topic));
}

function droppedAfterFailedCommit({ on }: Detector): void {
  const unprocessed = new Set<string>();
  on("RecordsPolled", ({ consumer }) => unprocessed.add(consumer));
  on("RecordsProcessed", ({ consumer }) => void unprocessed.delete(consumer));
  on(
    "OffsetsCommitted",
    (o) => o.by === "manual" && o.error !== null && unprocessed.has(o.consumer),
  );
}

function followerDeletedMore({ on, view }: Detector): void {
  on("LogStartMoved", ({ topic, partition, logStartOffset }) => {
    const leader = view.partition(topic, partition).newestLeader;
    return leader !== null && logStartOffset > leader.logStartOffset;
  });
}

function partitionedControllerReplaced({ on, view }: Detector): void {
  let partitioned: number | null = null;
  on("FaultStarted", ({ fault, targets }) => {
    const { controller } = view;
    if (fault.kind === "partition" && targets.includes(`b${controller}`)) partitioned = controller;
  });
  on("ControllerElected", ({ broker }) => partitioned !== null && broker !== partitioned);
}

function restartWithUnreplicatedMarker({ on }: Detector): void {
  const markers = new Map<string, number>();
  const keyOf = (o: Place & { readonly broker: number }): string => `${o.broker} ${nameOf(o)}`;
  on("LogAppended", (o) => o.batch.isControl && markers.set(keyOf(o), o.batch.baseOffset));
  on("LogLoaded", (o) => {
    const marker = markers.get(keyOf(o)) ?? -1;
    return o.highWatermark <= marker && marker < o.logEndOffset;
  });
}

function leavesBeforeSync({ on }: Detector): void {
  const syncing = new Set<string>();
  on("GenerationBegan", ({ group }) => syncing.add(group));
  on("GroupAssigned", ({ group }) => void syncing.delete(group));
  on("MemberRemoved", ({ group, reason }) => reason === "left" && syncing.has(group));
}

function topicRecreated({ on }: Detector): void {
  const deleted = new Set<string>();
  on("TopicDeleted", ({ topic }) => deleted.add(topic));
  on("BecameLeader", ({ topic, leaderEpoch }) => leaderEpoch === 0 && deleted.has(topic));
}

function staleLeaderReplicatesMarker({ on, view }: Detector): void {
  on(
    "LogAppended",
    (o) => !o.asLeader && o.batch.isControl && o.leaderEpoch < currentEpoch(view, o),
  );
}

function offlineWithCandidate({ onStep }: Detector): void {
  onStep(
    "BrokerChangeHandled",
    ({ hasSession, offline }) =>
      hasSession && offline.some(({ candidates }) => candidates.length > 0),
  );
}

function electionWithoutSession({ onStep }: Detector): void {
  onStep(
    "BrokerChangeHandled",
    ({ hasSession, offline }) =>
      !hasSession && offline.some(({ candidates }) => candidates.length > 0),
  );
}

function formerLeaderAppendsOlderEpoch({ on }: Detector): void {
  const ledIn = new Map<string, number>();
  on("BecameLeader", (o) => ledIn.set(`${o.broker} ${nameOf(o)}`, o.leaderEpoch));
  on(
    "LogAppended",
    (o) => o.batch.partitionLeaderEpoch < (ledIn.get(`${o.broker} ${nameOf(o)}`) ?? 0),
  );
}

function supersededLeaderServes({ on, view }: Detector): void {
  on("ZkLeaderServing", ({ epoch }) => epoch < epochOf(view.ensemble.lastCommitted));
}

function commitInsideSnapshot({ on, onStep, view }: Detector): void {
  const applied = new Set<number>();
  on("ZkApplied", ({ zxid }) => applied.add(zxid));
  onStep("ZkHistoryCommitted", () => view.ensemble.zxids.some((zxid) => !applied.has(zxid)));
}

function compactedProducerForgotten({ on, onStep }: Detector): void {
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

function deposedCoordinatorCompletes({ on }: Detector): void {
  let loadedIn = -1;
  on("TransactionsLoaded", ({ leaderEpoch }) => (loadedIn = leaderEpoch));
  on("TransactionChanged", (o) => o.to === "CompleteCommit" && o.coordinatorEpoch < loadedIn);
}

function resetToEarlierOffset({ on }: Detector): void {
  on("ConsumerReset", ({ from, to }) => to < from);
}

function lateUpdateMetadata({ onStep }: Detector): void {
  onStep("LateUpdateMetadata", () => true);
}

function staleTransactionLeader({ on, view }: Detector): void {
  on(
    "BecameLeader",
    (o) => o.topic === "__transaction_state" && o.leaderEpoch < currentEpoch(view, o),
  );
}

function heartbeatWhileJoining({ on, onStep }: Detector): void {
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

function wholeBatchCleaned({ on }: Detector): void {
  on("LogCleaned", ({ removed }) =>
    removed.some(({ whole, batch }) => whole && batch.records.length > 20),
  );
}

function unregisteredLeaderCommits({ on, view }: Detector): void {
  let isDeleted = false;
  on("TopicDeleted", () => {
    isDeleted = true;
  });
  on("HighWatermarkMoved", (o) => isDeleted && o.isLeader && !view.brokers[o.broker]?.registered);
}

/** The cleaner removes such records from below the log start offset. */
function cleansDeleted(isSought: (removed: LogCleaned["removed"][number]) => boolean) {
  return ({ on, view }: Detector): void => {
    on("LogCleaned", ({ topic, partition, broker, removed }) => {
      const { logStartOffset } = view.partition(topic, partition).replica(broker);
      return removed.some((one) => one.batch.baseOffset < logStartOffset && isSought(one));
    });
  };
}

function stoppedBeforeStartup({ on, onStep }: Detector): void {
  const starting = new Set<number>();
  on("NodeStarted", ({ incarnation }, node) => void (incarnation > 1 && starting.add(node)));
  onStep("BrokerConfigured", (_, node) => void starting.delete(node));
  on("NodeStopping", (_, node) => starting.has(node));
}

function startsWithFailedDirectory({ on, view }: Detector): void {
  on("LogDirectoryFailed", () => view.partition("orders", 1).state?.partitionEpoch === 0);
}

function followsFormerEpoch({ on, view }: Detector): void {
  on("BecameFollower", (o) => {
    const { state } = view.partition(o.topic, o.partition);
    return state?.leader === o.broker && o.leaderEpoch < state.leaderEpoch;
  });
}

export const SITUATIONS: { readonly [trial: string]: Situation } = {
  "aborted-below-log-start": {
    seed: "82014750",
    detect: cleansDeleted(({ batch }) => batch.isControl),
  },
  "added-after-cancellation": { seed: "84248999", waiver: "nobody-left-to-elect" },
  "added-after-completion": { seed: "1", waiver: "nobody-left-to-elect" },
  "cancellation-cut-short": { seed: "83010027", waiver: "nobody-left-to-elect" },
  "cleaner-before-settings": { seed: "83004253" },
  "commit-after-abort-marker": { seed: "82004413", waiver: "unreplicated-decision" },
  "commit-compacted-before-marker": { seed: "84203460", detect: topicRecreated },
  "commit-for-deleted-topic": { seed: "5232" },
  "commit-forgotten-by-truncation": { seed: "83002177", waiver: "transaction-reopened" },
  "compacted-fetch-not-padded": { seed: "1", detect: ({ on }) => on("LogCleaned", () => true) },
  "controller-gives-up-session": { seed: "27", detect: electionWithoutSession },
  "controller-replaced": { seed: "25776", detect: partitionedControllerReplaced },
  "controller-session-expired": { seed: "930256", detect: electionWithoutSession },
  "crash-while-loading": { seed: "3" },
  "cut-before-isr-expands": { seed: "2", waiver: "cut-to-high-watermark" },
  "cut-in-recreated-topic": { seed: "5", waiver: "cut-to-high-watermark" },
  "deleted-by-partial-replica": { seed: "13500165", waiver: "last-known-leader" },
  "deleted-during-config-read": { seed: "82021197", detect: topicRecreated },
  "deleted-during-flush": { seed: "710203" },
  "deleted-topic-cached-again": { seed: "1", waiver: "live-leader-taken-for-dead" },
  "deleted-topic-hint": { seed: "7", waiver: "hint-of-deleted-topic" },
  "deleted-topic-led-again": { seed: "82011165", detect: unregisteredLeaderCommits },
  "deletion-inside-snapshot": { seed: "2", detect: commitInsideSnapshot },
  "deposed-before-registration": { seed: "82003050", detect: staleTransactionLeader },
  "deposed-coordinator-completes": { seed: "13100097", detect: deposedCoordinatorCompletes },
  "directory-fails-on-isr-change": { seed: "83025462" },
  "drift-outlasts-healing": {
    seed: "1",
    detect: ({ on }) => on("RecordFailed", ({ code }) => code === "INVALID_TIMESTAMP"),
  },
  "dropped-after-failed-commit": { seed: "9765", detect: droppedAfterFailedCommit },
  "eligible-with-hole": { seed: "710617", waiver: "gap-between-segments" },
  "epoch-start-moved": { seed: "14500417", waiver: "stale-leadership" },
  "epochs-forgotten": { seed: "82011130", waiver: "stale-leadership" },
  "expired-producer-compacted": { seed: "82010013", detect: wholeBatchCleaned },
  "fence-expired": { seed: "1" },
  "fetches-held-for-min-bytes": {
    seed: "82010689",
    detect: ({ on }) => on("RecordSent", ({ attempt }) => attempt > 1),
  },
  "first-batch-overtaken": { seed: "2", waiver: "producer-renumbered" },
  "overtaken-beyond-converge": { seed: "2", waiver: "producer-renumbered" },
  "follower-deleted-more": { seed: "23224", detect: followerDeletedMore },
  "follower-start-goes-back": { seed: "910288", waiver: "log-start-forgotten" },
  "follower-without-hole": { seed: "301", waiver: "gap-between-segments" },
  "follows-while-unregistered": { seed: "82023422", detect: followsFormerEpoch },
  "heartbeat-while-joining": { seed: "82007496", detect: heartbeatWhileJoining },
  "hole-below-start": { seed: "700963", waiver: "gap-between-segments" },
  "isolated-coordinator-reports": { seed: "2", waiver: "member-without-session" },
  "isr-grows-during-election": { seed: "700792", detect: offlineWithCandidate },
  "isr-left-offline": { seed: "8971", detect: isrLeftToOfflineBroker },
  "last-leader-reassigned": { seed: "7000062", waiver: "nobody-eligible" },
  "late-coordinator-reports": { seed: "2", waiver: "member-without-session" },
  "leader-start-goes-back": { seed: "910492", waiver: "log-start-forgotten" },
  "left-before-sync": { seed: "50186", detect: leavesBeforeSync },
  "log-discarded-after-power-loss": { seed: "4", waiver: "log-taken-for-stray" },
  "lost-after-hole": { seed: "4385", detect: lostAfterHole },
  "marker-acknowledged-as-follower": { seed: "84209745" },
  "marker-in-recreated-topic": { seed: "50052", detect: markerInRecreatedTopic },
  "marker-of-deleted-segment": { seed: "6", detect: cleansDeleted(({ batch }) => batch.isControl) },
  "marker-lost-without-successor": { seed: "82009253", waiver: "leader-removed-itself" },
  "offline-while-stopping": { seed: "930194", detect: offlineWithCandidate },
  "old-metadata-names-stale-leader": { seed: "82023422", waiver: "log-taken-for-stray" },
  "older-epoch-appended": { seed: "990690", detect: formerLeaderAppendsOlderEpoch },
  "older-marker": { seed: "60237", detect: olderMarkerReplicated },
  "open-transaction-forgotten": { seed: "83016353", waiver: "transaction-reopened" },
  "outdated-leader-served": {
    seed: "4",
    detect: lateUpdateMetadata,
    waiver: "live-leader-taken-for-dead",
  },
  "past-torn-batch": { seed: "7000878", waiver: "hole-in-log" },
  "paused-coordinator-reports": { seed: "2", waiver: "member-without-session" },
  "probe-topic-loses-leader": { seed: "1", isIdle: true, waiver: "last-known-leader" },
  "producer-compacted-away": { seed: "1", detect: compactedProducerForgotten },
  "producer-compacted-on-replicas": { seed: "1", detect: compactedProducerForgotten },
  "producer-compacted-twice": { seed: "1", detect: compactedProducerForgotten },
  "producer-expired-before-clock-set-back": { seed: "83016173" },
  "reader-behind-lost-marker": { seed: "82015721", waiver: "transactions-torn" },
  "reader-behind-torn-transaction": { seed: "2", waiver: "transactions-torn" },
  "registered-with-former-isr": { seed: "83028870", waiver: "stale-leadership" },
  "rejecting-replica-removed": { seed: "780490", waiver: "deleted-unread" },
  "repeated-vote": { seed: "760592" },
  "replaced-member-heartbeat": { seed: "750608" },
  "reset-after-start-went-back": {
    seed: "1",
    detect: resetToEarlierOffset,
    waiver: "deleted-unread",
  },
  "reset-to-empty-log": { seed: "4904", detect: resetToEmptyLog },
  "restart-with-failed-directory": { seed: "82017765", detect: startsWithFailedDirectory },
  "restart-with-former-isr": { seed: "3", waiver: "stale-leadership" },
  "restoration-behind-hanging-transaction": { seed: "1", waiver: "hanging-transaction" },
  "retry-after-older-epoch": { seed: "1", waiver: "producer-expired" },
  "retry-into-recreated-topic": { seed: "83004949", waiver: "overtaken-retry" },
  "same-offset-in-recreated-topic": { seed: "83001972", detect: topicRecreated },
  "retries-end-before-transaction": { seed: "1" },
  "second-shutdown": { seed: "3298", detect: stopsTwice },
  "send-behind-held-fetches": { seed: "82023689" },
  "session-end-inside-snapshot": { seed: "1", detect: commitInsideSnapshot },
  "single-first-replica": { seed: "710550" },
  "stale-leader-marker": { seed: "29449", detect: staleLeaderReplicatesMarker },
  "stale-leader-reports-truncation": { seed: "5792", detect: staleLeaderReportsTruncation },
  "static-leader-returns": { seed: "760189", waiver: "added-unnoticed" },
  "stopped-before-startup": { seed: "82017905", isIdle: true, detect: stoppedBeforeStartup },
  "streams-output-deleted": { seed: "1" },
  "superseded-after-partition": { seed: "2", detect: supersededLeaderServes },
  "superseded-among-five": { seed: "1", detect: supersededLeaderServes },
  "superseded-while-paused": { seed: "1", detect: supersededLeaderServes },
  "timeout-below-reconnect-backoff": { seed: "2" },
  "topic-inside-snapshot": { seed: "1", detect: commitInsideSnapshot },
  "offset-removed-by-former-coordinator": { seed: "3", detect: commitOutlastsTwoRemovals },
  "reassigned-beside-stray-replica": { seed: "1", detect: reassignedBesideStray },
  "controller-reads-from-gap": {
    seed: "84004964",
    detect: ({ on, view }) =>
      on("ControllerElected", () => (view.ensemble.leader?.missing.size ?? 0) > 0),
    waiver: "zookeeper-snapshot-overwritten",
    isIdle: true,
  },
  "probe-ends-hanging-commit": { seed: "1", waiver: "hanging-transaction" },
  "retry-of-deleted-record": {
    seed: "84013957",
    detect: ({ on, view }) =>
      on("ProduceAnswered", ({ topic, partition, errorCode, lastOffset }) => {
        const { newestLeader } = view.partition(topic, partition);
        return errorCode === 0 && lastOffset < (newestLeader?.logStartOffset ?? 0);
      }),
  },
  "reelected-during-flush": { seed: "1", detect: failedAfterReelection },
  "log-start-inside-batch": { seed: "1", waiver: "divergence-below-log-start" },
  "kept-records-read": { seed: "1", waiver: "divergence-below-log-start" },
  "proposal-of-deposed-leader": {
    seed: "1",
    detect: ({ on, view }) =>
      on("IsrProposed", (o) => o.broker === 1 && view.partition("orders", 0).state.leader === 2),
  },
  "clock-set-back-after-backoff": { seed: "1", detect: appendsAfterSetBack },
  "clock-set-back-during-backoff": { seed: "1", waiver: "quorum-clock-set-back" },
  "frozen-broker-without-replica": { seed: "2", waiver: "quorum-clock-set-back" },
  "starved-without-session": { seed: "1", detect: topicRecreated },
  "topic-recreated": { seed: "27653", detect: topicRecreated },
  "repeated-sequence-under-next-leader": { seed: "1", waiver: "producer-renumbered" },
  "transfer-stored-twice": { seed: "82023544", waiver: "producer-renumbered" },
  "truncated-before-leader-knows": { seed: "1", waiver: "acks-1" },
  "truncated-by-stale-response": { seed: "7000995" },
  "truncated-for-stale-leader": { seed: "2", detect: truncatedForStaleLeader, waiver: "acks-1" },
  "marker-already-written": {
    seed: "9200065",
    detect: ({ on }) => on("PartitionTakenForDeleted", () => true),
  },
  "truncated-to-own-snapshot": {
    seed: "82021294",
    detect: ({ on }) => on("MetadataTruncated", ({ to, known }) => to === known),
  },
  "unreplicated-marker": { seed: "4094", detect: restartWithUnreplicatedMarker },
  "fetch-outlasts-request": { seed: "88207", isIdle: true },
  "skipped-abort-of-unknown-transfer": { seed: "1", waiver: "skipped-marker" },
  "marker-needs-more-replicas": { seed: "1", waiver: "misconfigured" },
  "late-end-before-send": { seed: "1", waiver: "late-end-of-transaction" },
  "late-marker-after-next-begin": { seed: "84020535", waiver: "late-end-of-transaction" },
  "stream-needs-more-replicas": { seed: "1", waiver: "misconfigured" },
  "loop-after-lost-znodes": { seed: "83003749", detect: zooKeeperClientSpins },
  "recovery-point-above-rot": {
    seed: "1",
    detect: ({ onStep }) =>
      onStep("RecoveryPointSet", (step) => step.recoveryPoint > step.syncedEnd),
  },
  "registered-again-after-removal": { seed: "83011334", detect: registersTwice, isIdle: true },
  "reset-finds-no-recent-record": {
    seed: "1",
    detect: ({ onStep }) => onStep("ResetFoundNoRecord", () => true),
  },
  "position-lost-before-reset": {
    seed: "1",
    detect: ({ onStep }) => onStep("ResetFoundNoRecord", () => true),
  },
  "fetch-below-min-bytes": { seed: "1", waiver: "misconfigured" },
  "fetch-misrouted-to-follower": { seed: "1", waiver: "misrouted-fetch" },
  "rot-on-read-replica": { seed: "1", waiver: "corrupt-read-replica" },
  "rot-cut-before-crash": { seed: "83022178", waiver: "last-replica-lost-records" },
  "log-start-inside-lost-batch": { seed: "1", waiver: "last-replica-lost-records" },
  "throttle-spent-on-empty-responses": { seed: "1", waiver: "throttled" },
  "throttle-of-deleted-topic": { seed: "1", waiver: "settings-of-deleted-topic" },
  "removed-coordinator-serves": { seed: "1", waiver: "removed-leader-serves" },
  "epochs-forgotten-below-log-start": { seed: "84007672", waiver: "stale-leadership" },
  "settings-read-before-deletion": { seed: "84009823", waiver: "topic-config-unseen" },
  "stale-commit-at-deleted-offsets": { seed: "84013962", waiver: "unclean-election" },
  "group-removed-without-tombstones": { seed: "84018933", detect: classicRecordAfterMembers },
  "abort-marker-lost": { seed: "84201310", waiver: "transactions-torn" },
  "decision-loaded-after-skipped-marker": { seed: "84201973", waiver: "skipped-marker" },
  "compacted-before-truncation": { seed: "1", detect: loadsGap },
  "recovery-point-in-gap": { seed: "1", detect: restoresUnsyncedRecoveryPoint },
  "downgrade-before-release": { seed: "1", waiver: "downgrade-rebalance-lost" },
  "diff-across-gap": { seed: "84229399", waiver: "zookeeper-snapshot-overwritten" },
  "fenced-again-after-shutdown": { seed: "1", detect: fencedTwice, isIdle: true },
  "buffer-held-by-other-leader": { seed: "1", detect: failsUnsent },
  "write-behind-held-fetches": { seed: "6", detect: shrinksIsr },
  "late-offset-fetch": { seed: "3" },
  "slow-follower-in-isr": { seed: "1", waiver: "misconfigured" },
  "aborts-beside-throttle": { seed: "2", waiver: "throttled" },
  "compacted-by-unindexed-abort": { seed: "84205301", waiver: "transaction-reopened" },
  "group-at-removed-coordinator": { seed: "1", waiver: "removed-leader-serves" },
  "probe-rejected-for-skew": {
    seed: "1",
    detect: ({ on }) => on("RecordFailed", ({ code }) => code === "INVALID_TIMESTAMP"),
  },
  "marker-lost-in-same-epoch": { seed: "84025921", waiver: "transactions-torn" },
  "producers-rebuilt-from-lost-start": { seed: "84034181", detect: logStartMovesBack },
  "fetch-of-missed-epoch": { seed: "84006597", waiver: "two-histories" },
  "stream-output-behind-throttle": { seed: "1", waiver: "throttled" },
  "decision-lost-with-producer-id": { seed: "1", waiver: "transactions-torn" },
  "marker-behind-throttle": { seed: "1", waiver: "throttled" },
  "truncated-to-compacted-start": {
    seed: "2",
    detect: ({ onStep }) =>
      onStep(
        "LogInspected",
        (step) => step.epochs.length === 0 && step.logEndOffset > step.logStartOffset,
      ),
  },
  "new-log-beside-leftover": { seed: "84253429", waiver: "replica-left-behind" },
  "assignment-of-other-history": { seed: "3", waiver: "members-forgotten" },
  "unassigned-fetch-out-of-range": { seed: "84017347", detect: unassignedFetchOutOfRange },
  "held-fetches-outlast-init": { seed: "1" },
  "decision-after-deleted-topic": {
    seed: "83029030",
    detect: ({ on }) =>
      on("TransactionsLoaded", (o) =>
        o.transactions.some(({ state }) => state.startsWith("Prepare")),
      ),
  },
  "coordinator-reelected-without-load": { seed: "84217533", detect: reelectedWithoutLoad },
  "rewind-during-offset-fetch": { seed: "84219776", detect: rewindOverridesCommit },
  "removed-leader-restarts": { seed: "2", detect: removedLeaderRestarts },
  "voter-added-again": { seed: "2", isIdle: true },
  "eligible-after-delayed-registration": {
    seed: "85101732",
    detect: eligibleAfterDelayedRegistration,
  },
  "wiped-twice": { seed: "22070" },
};
