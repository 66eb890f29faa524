/** For each waiver about replication: the same situation with and without its premise. */

import { encodeConfigChange } from "../../../model/kafka/zookeeper/znodes.ts";
import { newBatch, stampBatch } from "../../../protocol/records.ts";
import type { StreamOptions } from "../../testing/cluster-stream.ts";
import { PLACE } from "../../testing/cluster-stream.ts";
import { Stream } from "../../testing/stream.ts";
import { LOST_NODE_PREMISES } from "./lost-node-premises.ts";
import {
  configured,
  crash,
  emit,
  emitStep,
  KRaftStory,
  LOST,
  loss,
  type PremiseCases,
  stall,
  waiverOf,
} from "./premises.ts";
import { REASSIGNMENT_PREMISES } from "./reassignment-premises.ts";

const cluster = (options: StreamOptions = {}): Stream => new Stream(options).committed("a", "b");
const alone = (options?: StreamOptions): Stream => cluster(options).isr(1, 1, [1]).lead(1, 1, [1]);
const unclean = (isEnabled: boolean): Stream =>
  alone({ topic: { uncleanLeaderElection: isEnabled } })
    .write(1, "c")
    .commit(1, 3)
    .isr(2, 2, [2]);

/** The ISR empties with `eligible` left, and `elected` becomes leader. Broker 1 led last. */
function electedFromEmptyIsr(elected: number, eligible: number[]): string | null {
  const story = new KRaftStory(
    new Stream({ features: { kraft: true, eligibleLeaderReplicas: true } }),
  );
  story.change({ leader: -1, isr: [], eligibleLeaderReplicas: eligible, lastKnownElr: [1] });
  story.change({ leader: elected, isr: [elected], eligibleLeaderReplicas: [], lastKnownElr: [] });
  return waiverOf(story.stream, "LeaderFromIsr");
}

/** Broker 1 loses "b" and registers again, while the controller (broker 3) is up or down. */
function restarted(isControllerDown: boolean): Stream {
  const stream = cluster().powerOff(1);
  if (isControllerDown) stream.kill(3);
  return stream.expire(1).restart(1, 1).register(1).lead(1, 0);
}

function assigned(
  stream: Stream,
  replicas: number[],
  lists: object = {},
  isFenced = false,
): Stream {
  const data = JSON.stringify({ version: 3, partitions: { "0": replicas }, ...lists });
  const write = { type: "setData", path: "/brokers/topics/orders", data, version: 1 } as const;
  const check = { type: "check", path: "/controller_epoch", version: 1 } as const;
  return stream.txn(isFenced ? { type: "multi", txns: [check, write] } : write);
}

function proposed(stream: Stream, isr: number[], to: number[]): Stream {
  const { partitionEpoch } = stream;
  return emit(stream, "IsrProposed", {
    broker: 1,
    isr,
    proposed: to,
    leaderEpoch: 0,
    partitionEpoch,
  });
}

/** Broker 2 appends a record of epoch 0 that its leader of epoch 2 has truncated. */
function fetchedLate(acceptsStaleFetches: boolean, hasLed: boolean): string | null {
  const stream = cluster({ features: { acceptsStaleFetches } });
  const records = [{ timestamp: 0, key: null, value: "x", headers: [] }];
  const batch = stampBatch(newBatch({ records }), 2, 0);
  if (hasLed) stream.isr(2, 1, [1, 2, 3]).lead(2, 1);
  stream.isr(1, 2, [1, 2, 3]).lead(1, 2).follow(2, 1, 2).append(2, batch, false);
  return loss(stream, 2, 1);
}
const retention = (stream: Stream, broker: number, logStartOffset: number): Stream =>
  emit(stream, "LogStartMoved", { broker, logStartOffset, reason: "retention" });
const disconnected = (stream: Stream, node: number): Stream =>
  emit(stream, "ZkClientState", { session: 1, state: "disconnected" }, node);

/** Broker 2 is stuck because of `kind` until the controller sends it its role again. */
function stoppedLate(stream: Stream, deletes: boolean): Stream {
  const step = { kind: "LateStopReplica", broker: 2, ...PLACE, leaderEpoch: -2, deletes };
  stream.observers.emitStep(step, 0, stream.wait().at);
  return stream;
}

const untilNotified = (kind: string, start = cluster) => ({
  "the broker has not been sent its role since": (premise: boolean) => {
    const stream = emit(start(), kind, { broker: 2, leader: 1 });
    return stall(premise ? stream : stream.follow(2, 1, 1));
  },
});

const NOTIFICATION = "/config/changes/config_change_0";
const SETTINGS = "/config/topics/orders";

/** The settings of orders change, broker 1 reads `paths`, and its session of two seconds ends `seconds` later. */
function expiredAfter(paths: readonly string[], seconds = 3): string | null {
  const data = encodeConfigChange("topics/orders");
  const stream = configured(cluster(), {})
    .txn({ type: "createSession", session: 9, timeoutMs: 2000 })
    .txn({ type: "create", path: NOTIFICATION, data, ephemeralOwner: 0 });
  for (const path of paths) emitStep(stream, "ZkDataReturned", { path, data });
  stream.wait(seconds).txn({ type: "closeSession", session: 9, paths: ["/brokers/ids/1"] });
  emit(stream, "BrokerRegistered", { broker: 1, brokerEpoch: 50 }, 11);
  return waiverOf(stream, "NodesMatchMetadata", { brokers: [1], excusedAs: "wrong-settings" });
}

/** min.insync.replicas is 3 for a deleted topic, and 2 for its successor. Broker 1 gets `returned`. */
function readAfterRecreation(returned: string, used: number): string | null {
  const dataOf = (value: string): string =>
    JSON.stringify({ version: 1, config: { "min.insync.replicas": value } });
  const stream = configured(cluster(), {})
    .txn({ type: "create", path: SETTINGS, data: dataOf("3"), ephemeralOwner: 0 })
    .txn({ type: "delete", path: SETTINGS })
    .txn({ type: "create", path: SETTINGS, data: dataOf("2"), ephemeralOwner: 0 });
  emitStep(stream, "ZkDataReturned", { path: SETTINGS, data: dataOf(returned) });
  emitStep(stream, "TopicSettingsUsed", { config: { "min.insync.replicas": used } });
  return waiverOf(stream, "NodesMatchMetadata", { brokers: [1], excusedAs: "wrong-settings" });
}

/** Broker 1 fails to load a partition of `__transaction_state`. */
function failedLoad({ expired = 1, partition = 0, restarted = 2 }): string | null {
  const topic = "__transaction_state";
  const paths = [`/brokers/ids/${expired}`];
  const stream = cluster().txn({ type: "closeSession", session: 9, paths });
  emitStep(stream, "CoordinatorLoadFailed", { topic, partition });
  return waiverOf(stream.restart(restarted, 0).wait(60), "EverybodyGoesOn", { topic });
}

/** Broker 1 registers while it leads a partition that has moved away, and then gets a StopReplica request. */
function toldToStop(fields: object): string | null {
  const stream = cluster().assign(2, 3);
  emit(stream, "ControllerTookOver", { broker: 2, controllerEpoch: 2 }, 12);
  emit(stream, "BrokerRegistered", { broker: 1, brokerEpoch: 50 }, 11);
  const request = { brokerEpoch: 50, controllerEpoch: 2, leaderEpoch: 1, ...fields };
  emitStep(stream, "StopReplicaArrived", request).wait();
  return waiverOf(stream, "OwedOutcome", { detail: "outages" });
}

/** Broker 1 returns as the coordinator of a transaction in `state`, although it was reassigned away. */
function removedCoordinator(state: string, detail = "end-transaction:null"): string | null {
  const home = { topic: "__transaction_state", partition: 0 };
  const stream = ledByRemovedBroker(home);
  const transactions = [{ transactionalId: "t1", state, producerId: 7, topics: [] }];
  emit(stream, "TransactionsLoaded", { broker: 1, leaderEpoch: 0, transactions }, 11);
  emit(stream, "BrokerRegistered", { broker: 1, brokerEpoch: 50 }, 11);
  return waiverOf(stream, "EverybodyGoesOn", { ...home, detail });
}

/** Broker 1 leads a partition that is assigned to brokers 2 and 3. */
function ledByRemovedBroker(home: { topic: string; partition: number }): Stream {
  const data = JSON.stringify({ version: 3, partitions: { "0": [2, 3] } });
  const path = `/brokers/topics/${home.topic}`;
  const stream = cluster().txn({ type: "create", path, data, ephemeralOwner: 0 });
  const log = { logEndOffset: 0, highWatermark: 0, prefixHash: 0 };
  return emit(
    stream,
    "BecameLeader",
    { broker: 1, ...home, leaderEpoch: 0, isr: [1, 2], ...log },
    11,
  );
}

/** Broker 1 registers again as a removed group coordinator. Then `broker` appends the metadata of group g. */
function removedGroupCoordinator(broker: number, group = "g"): string | null {
  const home = { topic: "__consumer_offsets", partition: 0 };
  const stream = ledByRemovedBroker(home);
  emit(stream, "BrokerRegistered", { broker: 1, brokerEpoch: 50 }, 11).wait();
  const records = [{ timestamp: 0, key: "\0\x02\0\x01g", value: "\0".repeat(24), headers: [] }];
  const append = { broker, ...home, asLeader: true, leaderEpoch: 0, batch: newBatch({ records }) };
  emit(stream, "LogAppended", append, 10 + broker);
  return waiverOf(stream, "Convergence", { excusedAs: "unformed-group", group });
}

/** Broker 1 leads again in epoch 2, with another record at offset 2 than broker 3, which then fetches. */
function fetchedWithOtherRecord(
  features: NonNullable<StreamOptions["features"]>,
  followerEpoch: number,
  step: "FetchRead" | "FetchWithoutEpoch" = "FetchRead",
): string | null {
  const stream = cluster({ features }).write(1, "c").fetch(3, 1);
  stream.truncate(1, 2).isr(1, 2, [1, 2, 3]).lead(1, 2).write(1, "d").follow(3, 1, followerEpoch);
  const fetch = { replicaId: 3, currentLeaderEpoch: -1, fetchOffset: 3, isArrival: true };
  emitStep(stream, step, { ...fetch, isOutOfRange: false, diverging: null, epochs: [] });
  return waiverOf(stream, "HighWatermarkBelowIsr", { brokers: [3], offset: 2 });
}

/** ZooKeeper loses leader epoch 1 of orders-0 and nothing else, and then commits again. */
const stateRolledBack = (): Stream =>
  cluster().isr(1, 1, [1, 2]).fault("wipe-disk", "zk2").zooKeeperForgets(2, 5).register(4).wait();

/** A directory of `broker` fails. Broker 1 creates a log for `partition`, and then halts over orders-0. */
function refusedToStart(broker: number, partition: number): Stream {
  const failure = { broker, directory: "data1", remaining: 1 };
  const stream = emit(cluster(), "LogDirectoryFailed", failure, 10 + broker);
  const empty = { logStartOffset: 0, logEndOffset: 0, highWatermark: 0, droppedBatches: 0 };
  emit(stream, "LogLoaded", { broker: 1, partition, ...empty }, 11);
  return emit(stream, "QuorumNodeHalted", { name: "b1", reason: "", duplicateLog: "orders-0" }, 11);
}

/** Broker 2 copies offset 3 from broker 1 without offset 2. A consumer then skips from offset 1. */
function skippedAfterRot({
  disk = "b1",
  wereWritten = true,
  hasGap = true,
  isCompacted = false,
  isIntact = false,
  wentOnAt = 3,
}): string | null {
  const stream = cluster();
  if (wereWritten) stream.write(1, "c").fault("bit-rot", disk);
  else stream.fault("bit-rot", disk).write(1, "c");
  const recovery = { kind: "SegmentsRecovered", ...PLACE, broker: 1, isIntact };
  stream.observers.emitStep(recovery, 0, stream.at);
  const removed = [{ batch: { baseOffset: 2, records: [{}] }, positions: [0] }];
  if (isCompacted) emit(stream, "LogCleaned", { broker: 1, removed });
  if (hasGap) stream.replica(2).end = 3;
  return waiverOf(stream.write(1, "d").fetch(2, 1), "poll-skip", { offset: 1, wentOnAt });
}

/** Broker 1 commits offset 2 after a batch length was corrupted. Broker 2 is later found to lack `offset`. */
function committedAfterRot({
  broker = 1,
  log = "orders-0",
  isCopied = false,
  offset = 2,
}): string | null {
  const stream = cluster().write(1, "c");
  const step = { kind: "BatchLengthCorrupted", log };
  stream.observers.emitStep(step, 10 + broker, stream.at);
  if (isCopied) stream.fetch(2, 1).fetch(3, 1);
  const raise = { broker: 1, from: 2, to: 3, isLeader: true, leaderEpoch: 0, logEndOffset: 3 };
  return loss(emit(stream, "HighWatermarkMoved", raise), 2, offset);
}

/** Broker 2 caches this leader of orders-0, and these live brokers. */
function cached(stream: Stream, leader: number, alive: readonly number[] = [1, 2, 3]): Stream {
  const topics = new Map([[PLACE.topic, { partitions: [{ leader }] }]]);
  return emitStep(stream, "MetadataCached", {
    broker: 2,
    cache: { topics, alive: new Set(alive) },
  });
}

/** Broker 2 knows that broker 1 leads, and receives another UpdateMetadata request. */
function toldLeader(isNextLate: boolean): Stream {
  const stream = cached(cluster().register(1).register(2), 1);
  return isNextLate ? emitStep(stream, "LateUpdateMetadata", { broker: 2 }) : stream;
}

/** A disk corrupts data, and a consumer cannot read offset 1 from broker 2. */
const fetchedCorrupt = (disk = "b2"): Stream =>
  emitStep(cluster().fault("bit-rot", disk), "CorruptBatchFetched", { broker: 2, fetchOffset: 1 });
const blockedReader = (stream: Stream, detail = "read:CORRUPT_MESSAGE"): string | null =>
  waiverOf(stream.wait(), "EverybodyGoesOn", { detail });

/** The deposed leader 1 has two records, and fails to append what broker 2 sends. */
function failedAppend(logStartOffset: number, hasDiverged: boolean): string | null {
  const stream = new Stream().committed("a").write(1, "b");
  if (!hasDiverged) stream.fetch(2, 1);
  stream.isr(2, 1, [2]).lead(2, 1, [2]).write(2, "c").write(2, "d").commit(2, 3);
  emit(stream, "LogStartMoved", { broker: 2, logStartOffset, reason: "deleteRecords" });
  stream.follow(1, 2, 1);
  return stall(emit(stream, "FollowerFailed", { broker: 1, leaderEpoch: 1, reason: "append" }));
}

export const REPLICATION_PREMISES: PremiseCases = {
  ...REASSIGNMENT_PREMISES,
  "unclean-election": {
    "unclean election is enabled": (premise) => loss(unclean(premise), 2, 2),
    "the new leader lacks the record": (premise) => loss(unclean(true), 2, premise ? 2 : 1),
    "the record predates the election": (premise) =>
      waiverOf(unclean(true), LOST, { offset: 2, writtenIn: premise ? 1 : 2 }),
  },
  "only-copy-lost": {
    "min.insync.replicas is 1": (premise) => {
      const stream = alone({ topic: { minInsyncReplicas: premise ? 1 : 2 } });
      return loss(stream.write(1, "c").commit(1, 3).powerOff(1).restart(1, 2), 1, 2);
    },
  },
  "all-replicas-lost-records": {
    "every member lost the record": (premise) => {
      const stream = cluster().isr(1, 1, [1, 2]).powerOff(1).powerOff(2);
      return loss(stream.restart(2, premise ? 1 : 2).restart(1, 1), 1, 1);
    },
  },
  "last-known-leader": {
    "the elected broker led last": (premise) => electedFromEmptyIsr(premise ? 1 : 2, []),
    "no replica is eligible": (premise) => electedFromEmptyIsr(1, premise ? [] : [3]),
  },
  "last-replica-lost-records": {
    "the broker lost power": (premise) => loss(crash(alone(), 1, premise).restart(1, 1), 1, 1),
    "the record was still being flushed": (premise) => {
      const stream = cluster({ topic: { flushMessages: 1 } })
        .write(1, "c")
        .fetch(2, 1)
        .commit(1, 3);
      if (!premise) stream.answer(1, 2);
      return loss(stream.isr(1, 1, [1]).powerOff(1).restart(1, 2), 1, 2);
    },
    "the record is one that it lost": (premise) =>
      loss(alone().powerOff(1).restart(1, 1), 1, premise ? 1 : 2),
  },
  "joined-on-former-log": {
    "the proposal predates the restart": (premise) => {
      const stream = cluster().isr(1, 0, [1, 2]);
      if (premise) proposed(stream, [1, 2], [1, 2, 3]);
      stream.powerOff(3).expire(3).restart(3, 0).register(3);
      if (!premise) proposed(stream, [1, 2], [1, 2, 3]);
      return loss(stream.isr(1, 0, [1, 2, 3]), 3, 1);
    },
  },
  "only-replica-restarted": {
    "no controller was active": (premise) => {
      const stream = assigned(cluster(), [1]).isr(1, 1, [1]).lead(1, 1, [1]).powerOff(1);
      if (premise) stream.kill(3);
      stream.expire(1).restart(1, 1).register(1);
      return waiverOf(stream, "LogMatching", { offset: 1 });
    },
  },
  "restart-unnoticed": {
    "no controller was active": (premise) => loss(restarted(premise), 1, 1),
    "no controller was active, and the logs of a wiped disk are created after the registration": (
      premise,
    ) => {
      const stream = cluster().kill(1).fault("wipe-disk", "b1");
      if (premise) stream.kill(3);
      stream.expire(1).state({ kind: "BrokerStarting", broker: 1, clean: false }, 11);
      return loss(stream.register(1).load(1, 0).lead(1, 0), 1, 1);
    },
    "the unnoticed restart is the one that lost the records": (premise) => {
      const earlier = cluster().kill(1).kill(3).expire(1);
      earlier.state({ kind: "BrokerStarting", broker: 1, clean: false }, 11).load(1, 2).register(1);
      const stream = earlier.powerOff(1).expire(1).load(1, 1);
      return loss(premise ? stream.register(1) : stream, 1, 1);
    },
    "a follower's log differs from the leader's": (premise) =>
      stall(premise ? restarted(true) : restarted(true).truncate(2, 1).truncate(3, 1)),
  },
  "disk-lost-records": {
    "the finding is about the replica that lost records": (premise) => {
      const about = { offset: 1, brokers: [premise ? 3 : 2] };
      return waiverOf(cluster().powerOff(3).restart(3, 1), "HighWatermarkBelowIsr", about);
    },
    "the replica joined before it registered again": (premise) => {
      const story = new KRaftStory(new Stream({ features: { kraft: true } })).change({
        isr: [1, 2],
      });
      story.stream.powerOff(3).restart(3, 1);
      if (!premise) story.register(3, 1);
      const { stream } = story.change({ isr: [1, 2, 3] });
      return waiverOf(stream, "HighWatermarkBelowIsr", { offset: 1, brokers: [3] });
    },
  },
  "hole-in-log": {
    "the disk ignored fsync": (premise) => {
      const stream = cluster().fault(premise ? "lying-fsync" : "slow-disk", "b2");
      return loss(stream.powerOff(2).load(2, 2, [{ from: 0, to: 1, torn: true }]), 2, 0);
    },
  },
  "gap-between-segments": {
    "the broker lost power": (premise) =>
      loss(crash(cluster(), 2, premise).load(2, 2, [{ from: 0, to: 1 }]), 2, 0),
    "the record is in the hole": (premise) =>
      loss(
        cluster()
          .powerOff(2)
          .load(2, 2, [{ from: 0, to: 1 }]),
        2,
        premise ? 0 : 1,
      ),
  },
  "corrupt-read-replica": {
    "the follower's disk has failed": (premise) =>
      blockedReader(fetchedCorrupt(premise ? "b2" : "b3")),
    "a consumer has fetched the corrupt batch": (premise) =>
      blockedReader(premise ? fetchedCorrupt() : cluster().fault("bit-rot", "b2")),
    "the client is a consumer": (premise) =>
      blockedReader(fetchedCorrupt(), premise ? "read:null" : "write:null"),
    "the follower is in the ISR": (premise) =>
      blockedReader(fetchedCorrupt().isr(1, 0, premise ? [1, 2] : [1, 3])),
    "the follower has not served that offset since": (premise) => {
      const served = { broker: 2, fetchOffset: 0, lastOffset: premise ? 0 : 1 };
      return blockedReader(emit(fetchedCorrupt(), "FetchServed", served));
    },
  },
  "unreadable-batch": {
    "the corrupt disk is the leader's": (premise) =>
      stall(cluster().fault("bit-rot", premise ? "b1" : "b2")),
    "recovery has left a corrupt batch, whatever else it dropped": (premise) => {
      const stream = cluster().fault("bit-rot", "b1");
      const log = { ...PLACE, broker: 1, logStartOffset: 0, logEndOffset: 2, highWatermark: 2 };
      const step = { kind: "SegmentsRecovered", ...log, isIntact: !premise };
      stream.observers.emitStep(step, 0, stream.at);
      return stall(emit(stream, "LogLoaded", { ...log, droppedBatches: 1 }));
    },
    "a follower skipped records of the corrupt disk": (premise) =>
      skippedAfterRot({ disk: premise ? "b1" : "b3" }),
    "the skipped records were on the disk by then": (wereWritten) =>
      skippedAfterRot({ wereWritten }),
    "compaction had not removed them": (premise) => {
      const waiver = skippedAfterRot({ isCompacted: !premise });
      return waiver === "compacted" ? null : waiver;
    },
    "the follower has a gap": (hasGap) => skippedAfterRot({ hasGap }),
    "the leader had not repaired its log": (premise) => skippedAfterRot({ isIntact: !premise }),
    "the consumer skipped only that gap": (premise) =>
      skippedAfterRot({ wentOnAt: premise ? 3 : 4 }),
    "the log has not been replaced": (premise) =>
      stall(
        cluster()
          .fault("bit-rot", "b1")
          .restart(1, premise ? 2 : 0),
      ),
  },
  "corrupt-length-commits": {
    "the length is on the leader's disk": (premise) =>
      committedAfterRot({ broker: premise ? 1 : 3 }),
    "it is in that log": (premise) => committedAfterRot({ log: premise ? "orders-0" : "orders-1" }),
    "a follower was behind": (premise) => committedAfterRot({ isCopied: !premise }),
    "that follower lacked the record": (premise) => committedAfterRot({ offset: premise ? 2 : 1 }),
  },
  "load-never-ends": {
    "the broker's session has ended": (holds) => failedLoad({ expired: holds ? 1 : 2 }),
    "it is the partition that failed to load": (holds) => failedLoad({ partition: holds ? 0 : 1 }),
    "the broker has not restarted": (holds) => failedLoad({ restarted: holds ? 2 : 1 }),
  },
  "duplicate-log": {
    "a directory of that broker had failed": (premise) => stall(refusedToStart(premise ? 1 : 2, 0)),
    "the broker has created that log since": (premise) => stall(refusedToStart(1, premise ? 0 : 1)),
    "the broker exits because of that log": (premise) =>
      waiverOf(refusedToStart(1, 0), "KafkaStaysUp", {
        excusedAs: premise ? { kind: "duplicate-log", node: 11, partition: "orders-0" } : undefined,
      }),
  },
  ...LOST_NODE_PREMISES,
  "full-disk": {
    "the disk filled by itself": (premise) =>
      stall(
        emitStep(cluster(), premise ? "DiskFilled" : "DiskRejectedWrite", { directory: "logs" }),
      ),
    "the broker has not started with enough space": (premise) => {
      const stream = emitStep(cluster(), "DiskFilled", { directory: "logs" });
      return stall(emit(stream, "NodeStarted", { incarnation: 2 }, premise ? 12 : 11));
    },
  },
  "stale-fetch-response": {
    "the release has the bug": (premise) => fetchedLate(premise, true),
    "the follower had led in between": (premise) => fetchedLate(true, premise),
  },
  "high-watermark-of-longer-log": {
    "the log was once that long": (premise) => {
      const stream = cluster();
      if (premise) stream.write(1, "old").truncate(1, 2);
      return loss(stream.write(1, "c").kill(1).load(1, 3, [], 3), 1, 2);
    },
  },
  "notification-skipped": {
    "the broker got the notification": (premise) => expiredAfter(premise ? [NOTIFICATION] : []),
    "it did not get the settings afterward": (premise) =>
      expiredAfter(premise ? [SETTINGS, NOTIFICATION] : [NOTIFICATION, SETTINGS, NOTIFICATION]),
    "its session ended soon afterward": (premise) => expiredAfter([NOTIFICATION], premise ? 3 : 7),
  },
  "removed-leader-serves": {
    "the coordinator has a prepared transaction": (premise) =>
      removedCoordinator(premise ? "PrepareAbort" : "Ongoing"),
    "the producer was already running": (premise) =>
      removedCoordinator("PrepareAbort", premise ? "write:TIMEOUT" : "take-over:TIMEOUT"),
    "the group rebalances at that broker": (premise) => removedGroupCoordinator(premise ? 1 : 2),
    "the finding is about that group": (premise) => removedGroupCoordinator(1, premise ? "g" : "h"),
    "no request named the partition": (premise) => toldToStop(premise ? { partition: 1 } : {}),
    "none had its broker epoch": (premise) => toldToStop(premise ? { brokerEpoch: 49 } : {}),
    "none came from the current controller": (premise) =>
      toldToStop(premise ? { controllerEpoch: 1 } : {}),
  },
  "topic-config-unseen": {
    "no notification has followed by the end": (premise) => {
      const stream = configured(cluster(), { "min.insync.replicas": "2" });
      emit(stream, "TopicConfigUnseen", { broker: 1, minInsyncReplicas: 1 });
      const data = encodeConfigChange(premise ? "topics/other" : "topics/orders");
      stream.txn({
        type: "create",
        path: "/config/changes/config_change_0",
        data,
        ephemeralOwner: 0,
      });
      emitStep(stream, "ClusterSettled");
      return waiverOf(stream, "NodesMatchMetadata", { brokers: [1], excusedAs: "wrong-settings" });
    },
    "ZooKeeper returned the deleted topic's settings": (premise) =>
      readAfterRecreation(premise ? "3" : "2", 3),
    "the broker uses those settings": (premise) => readAfterRecreation("3", premise ? 3 : 1),
    "the broker uses its defaults": (premise) => {
      const stream = configured(cluster(), { "min.insync.replicas": "2" });
      emitStep(stream, "TopicSettingsUsed", { config: { "min.insync.replicas": premise ? 1 : 3 } });
      emit(stream, "TopicConfigUnseen", { broker: 1, minInsyncReplicas: 1 });
      return waiverOf(stream, "NodesMatchMetadata", { brokers: [1], excusedAs: "wrong-settings" });
    },
    "the leader is the broker that missed it": (premise) => {
      const stream = emit(cluster(), "TopicConfigUnseen", {
        broker: premise ? 1 : 2,
        minInsyncReplicas: 1,
      });
      return waiverOf(stream.lead(1, 0), "EnoughCopies", { brokers: [1] });
    },
  },
  "missed-deposition": {
    "another broker led in between": (premise) => {
      const stream = cluster()
        .write(1, "c")
        .isr(premise ? 3 : 1, 1, [1, 2, 3]);
      return loss(stream.isr(1, 2, [1, 2]).lead(1, 2, [1, 2]), 2, 2);
    },
  },
  "cut-to-high-watermark": {
    "the release has no leader epochs": (premise) => {
      const stream = cluster({ features: { truncation: premise ? "hw" : "epoch" } });
      return loss(stream.truncate(3, 1, "highWatermark"), 3, 1);
    },
  },
  "unfenced-fetch": {
    "a follower that missed an election fetched without an epoch": (premise) =>
      fetchedWithOtherRecord({ truncation: premise ? "hw" : "epoch" }, 0),
    "a real broker's protocol is older than 2.1": (premise) =>
      fetchedWithOtherRecord({ fetchesWithoutEpoch: premise }, 0, "FetchWithoutEpoch"),
    "that follower was in an earlier epoch": (premise) =>
      fetchedWithOtherRecord({ truncation: "hw" }, premise ? 0 : 2),
  },
  "two-histories": {
    "the release has no leader epochs": (premise) => {
      const stream = cluster({ features: { truncation: premise ? "hw" : "epoch" } });
      return waiverOf(stream.powerOff(3).restart(3, 1), "LogMatching", { offset: 1 });
    },
  },
  "divergence-below-log-start": {
    "the leader's log starts at the follower's end": (premise) =>
      failedAppend(premise ? 2 : 1, true),
    "the follower has an uncommitted record there": (premise) => failedAppend(2, premise),
  },
  "reassignment-cut-short": {
    "the controller failed over": (premise) => {
      const stream = assigned(cluster(), [1, 2, 3], { removing_replicas: { "0": [3] } });
      stream.isr(1, 1, [1, 2, 3]).lead(1, 1);
      return loss(stream.isr(-1, 2, [2, 3], { controllerEpoch: premise ? 2 : 1 }), 3, 2);
    },
  },
  "deleted-replica-in-isr": {
    "the deleted replica was the last in the ISR": (premise) =>
      loss(
        cluster()
          .isr(-1, 1, premise ? [3] : [2, 3])
          .delete(3),
        3,
        0,
      ),
  },
  "reassignment-overwritten": {
    "the write was not the controller's": (premise) =>
      stall(assigned(assigned(cluster(), [1, 2, 4], {}, true), [1, 2, 3], {}, !premise)),
  },
  "stale-log-start-checkpoint": {
    "a truncation had moved the log start back": (premise) => {
      const stream = retention(cluster(), 3, premise ? 5 : 0);
      emit(stream, "LogStartMoved", { broker: 3, logStartOffset: 0, reason: "truncation" });
      const log = { logStartOffset: 5, logEndOffset: 5, highWatermark: 5, prefixHash: 0 };
      emit(stream.kill(3), "LogLoaded", { broker: 3, ...log, droppedBatches: 0 });
      return loss(stream.write(1, "c").commit(1, 3), 3, 2);
    },
  },
  "restarted-log": {
    "retention had emptied the log": (premise) => {
      const stream = cluster().write(3, "other").write(1, "c").commit(1, 3);
      return loss(retention(stream, 3, premise ? 3 : 1).follow(3, 1, 1), 3, 2);
    },
    "the replica never had the record": (premise) => {
      const stream = cluster().write(3, "other").write(1, "c").commit(1, 3);
      return loss(retention(stream, 3, 3).follow(3, 1, 1), 3, premise ? 2 : 1);
    },
  },
  "late-isr-write": {
    "the deleted topic's leader proposed that ISR": (premise) => {
      const stream = proposed(cluster(), [1, 2, 3], premise ? [1, 2] : [1, 3]);
      return stall(stream.recreated().isr(1, 0, [1, 2]));
    },
  },
  "replica-left-behind": {
    ...untilNotified("StrayReplica", () => cluster().recreated()),
    "the topic was recreated": (premise) =>
      stall(emit(premise ? cluster().recreated() : cluster(), "StrayReplica", { broker: 2 })),
  },
  "late-stop": {
    "the topic had been deleted": (premise) =>
      stall(stoppedLate((premise ? cluster().recreated() : cluster()).follow(2, 1, 0), false)),
    "the request deleted the replica": (premise) => {
      const stream = cluster().recreated().follow(2, 1, 0).write(1, "x").fetch(2, 1);
      return loss(stoppedLate(stream, premise), 2, 0);
    },
  },
  "live-leader-taken-for-dead": {
    ...untilNotified("LeaderTakenForDead"),
    "the request that hid the leader was delayed": (premise) =>
      stall(cached(toldLeader(premise), -1)),
    "the delayed request changed the leader": (premise) =>
      stall(cached(toldLeader(true), premise ? -1 : 1)),
    "the delayed request removed the leader from the live brokers": (premise) =>
      stall(cached(toldLeader(true), 1, premise ? [2, 3] : [1, 2])),
    "no later request has named the leader": (premise) =>
      stall(cached(cached(toldLeader(true), -1), premise ? -1 : 1)),
    "the difference is in the metadata cache": (premise) =>
      waiverOf(emitStep(cluster(), "LateUpdateMetadata"), "NodesMatchMetadata", {
        brokers: [1],
        detail: premise ? "cache" : "role",
      }),
  },
  "topic-set-back": untilNotified("TopicSetBack"),
  "log-start-forgotten": {
    "the emptied follower restarted": (premise) => {
      const stream = retention(cluster(), 2, 2);
      if (premise) stream.kill(2).restart(2, 2);
      return stall(emit(stream.follow(2, 1, 0), "FollowerFailed", { broker: 2, reason: "append" }));
    },
  },
  "deleted-during-reassignment": {
    "the reassignment is still running": (premise) => {
      const stream = assigned(cluster(), [1, 2, 3], {
        adding_replicas: premise ? { "0": [3] } : {},
      });
      const node = { data: "", ephemeralOwner: 0, parentCversion: 0 };
      stream.txn({ type: "create", path: "/admin/delete_topics/orders", ...node });
      return stall(emit(stream, "TopicDeletionIneligible", { broker: 3, reason: "reassignment" }));
    },
  },
  "first-state-unanswered": {
    "the controller's connection broke": (premise) =>
      stall(
        emit(disconnected(cluster(), premise ? 13 : 12), "FirstElectionFailed", { broker: 3 }, 13),
      ),
  },
  "isr-write-unanswered": {
    "the written ISR is the current leader's proposal": (premise) => {
      const stream = cluster().isr(2, 1, [1, 2, 3]);
      const proposal = { broker: 2, isr: [1, 2, 3], leaderEpoch: 1, partitionEpoch: 1 };
      emit(stream, "IsrProposed", { ...proposal, proposed: premise ? [2] : [2, 3] });
      return stall(disconnected(proposed(stream, [1, 2, 3], [1]).isr(2, 1, [2]), 13));
    },
    "the controller's connection broke": (premise) =>
      stall(
        disconnected(proposed(cluster(), [1, 2, 3], [1, 2]), premise ? 13 : 12).isr(1, 0, [1, 2]),
      ),
  },
  "zookeeper-lost-state": {
    "the server's disk was wiped": (premise) =>
      stall(
        cluster()
          .isr(1, 1, [1, 2])
          .fault(premise ? "wipe-disk" : "kill", "zk2")
          .zooKeeperForgets(2, 5),
      ),
    "the partition's state was rolled back": (premise) =>
      waiverOf(stateRolledBack(), "Convergence", { partition: premise ? 0 : 1 }),
    "the partition has not passed the lost leader epoch": (premise) =>
      stall(stateRolledBack().isr(1, premise ? 1 : 2, [1, 2, 3])),
    "a lost registration has not been repeated": (premise) => {
      const stream = cluster().register(4).fault("wipe-disk", "zk2").zooKeeperForgets(2, 5);
      return stall(stream.register(premise ? 5 : 4));
    },
    "the servers do not agree yet": (premise) => {
      const stream = cluster().fault("wipe-disk", "zk2").register(4).zooKeeperForgets(2, 5);
      return waiverOf((premise ? stream : stream.register(4)).wait(), "ZabServersAgree");
    },
  },
};
