/**
 * The shadow state of the Kafka cluster: keeps the state of every partition up to date from
 * observations.
 *
 * Logs are rebuilt from LogLoaded, LogAppended and LogTruncated. Leaders and ISRs come from the
 * cluster view. It must subscribe before the checks, which read what it has just updated. A process
 * crash preserves the log, so a log that is shorter after loading has lost data.
 */

import type {
  BecameLeader,
  HighWatermarkMoved,
  LogAppended,
  LogLoaded,
  LogTruncated,
  ProduceAnswered,
  ReplicaStopped,
} from "../../../model/kafka/observations.ts";
import type { TracedBatch } from "../../../model/protocol/traced.ts";
import { ClusterView } from "../../../observe/state/cluster-view.ts";
import type { Ensemble } from "../../../observe/state/ensemble.ts";
import type { Micros, Observers } from "../../../sim/index.ts";
import { isDeposed, orphans } from "../admin/orphans.ts";
import { noteDeleted, noteLogStart } from "../logs/log-starts.ts";
import { CommittedLog, type Loss } from "../replication/committed-log.ts";
import { commitExisting, splitExisting } from "./existing-ranges.ts";
import { foldDeleted } from "./folding.ts";
import { PartitionShadow, type ReplicaShadow } from "./partition-shadow.ts";
import { type StateListener, StoredPartitions } from "./stored-partitions.ts";

export type LossListener = (partition: PartitionShadow, loss: Loss) => void;

export class KafkaShadow {
  readonly view: ClusterView;
  readonly zooKeeper: Ensemble;
  readonly partitions: PartitionShadow[] = [];
  readonly #topics = new Map<string, PartitionShadow[]>();
  /** Broker id to node id. */
  readonly nodes = new Map<number, number>();
  readonly #lossListeners: LossListener[] = [];
  /** The markers that are in a log, although their append has not finished. */
  readonly #unreported = new Map<ReplicaShadow, TracedBatch>();
  /** The replicas that still have their log of a deleted topic. */
  readonly #outlived = new Set<ReplicaShadow>();
  readonly #stored: StoredPartitions;
  /** Caches the last lookup and its topic's partitions, because most lookups are for the same topic. */
  #last: PartitionShadow;
  #lastShadows: PartitionShadow[] = [];

  constructor(observers: Observers, view: ClusterView = new ClusterView(observers)) {
    this.view = view;
    this.zooKeeper = view.ensemble;
    this.#last = new PartitionShadow(view.partition("", 0));
    this.#stored = new StoredPartitions(view, ({ topic, partition }) =>
      this.partition(topic, partition),
    );
    observers.on("BrokerStarting", (o, node) => {
      this.nodes.set(o.broker, node);
    });
    observers.on("LogLoaded", (o, _node, at) => this.#loaded(o, at));
    observers.onStep("MarkerStored", ({ topic, partition, broker, batch }) => {
      this.#unreported.set(this.partition(topic, partition).replica(broker), batch);
    });
    observers.on("LogAppended", (o) => this.#appended(o));
    observers.on("LogTruncated", (o, _node, at) => this.#truncated(o, at));
    observers.on("LogCleaned", (o) => {
      this.partition(o.topic, o.partition).replica(o.broker).emptied.cleaned(o.removed);
    });
    observers.on("LogStartMoved", (o) => {
      const partition = this.partition(o.topic, o.partition);
      const replica = partition.replica(o.broker);
      if (o.reason === "retention") replica.deletedByItself = o.logStartOffset;
      else if (o.reason === "truncation") replica.deletedByItself = 0;
      if (o.reason !== "leader") partition.deletedValues.note(replica.log, o.logStartOffset);
      noteLogStart(partition, replica, o.logStartOffset);
      foldDeleted(partition);
    });
    observers.on("HighWatermarkMoved", (o, _node, at) => this.#highWatermark(o, at));
    observers.on("BecameLeader", (o, _node, at) => this.#becameLeader(o, at));
    observers.on("BecameFollower", (o) => {
      const partition = this.partition(o.topic, o.partition);
      partition.replica(o.broker).stray = partition.assigned === null;
    });
    observers.on("ReplicaStopped", (o, _node, at) => this.#stopped(o, at));
    observers.on("ProduceAnswered", (o, _node, at) => this.#onResponse(o, at));
    observers.on("TopicDeleted", ({ topic }) => {
      for (const { replicas } of this.partitionsOf(topic)) {
        for (const replica of replicas) if (replica?.log.end) this.#outlived.add(replica);
      }
    });
    observers.on("TopicDeletionStarted", ({ topic }) => {
      for (const partition of this.partitionsOf(topic)) {
        // KRaft deletes a topic in one record, which has been applied by now.
        if (partition.assigned === null) continue;
        partition.deleting = true;
        partition.doomed ??= partition.committed;
        partition.committed = new CommittedLog();
      }
    });
  }

  /**
   * Called when committed records go missing. `isRealLoss` is true if a leader took over without
   * them.
   */
  onLoss(listener: LossListener): void {
    this.#lossListeners.push(listener);
  }

  /** A `state` znode was written; `partition.state` is already the new one. */
  onStateWritten(listener: StateListener): void {
    this.#stored.onStateWritten(listener);
  }

  partition(topic: string, partition: number): PartitionShadow {
    const last = this.#last;
    if (last.partition === partition && last.topic === topic) return last;
    const shadows = last.topic === topic ? this.#lastShadows : (this.#topics.get(topic) ?? []);
    if (shadows.length === 0) this.#topics.set(topic, shadows);
    let shadow = shadows[partition];
    if (shadow === undefined) {
      shadow = new PartitionShadow(this.view.partition(topic, partition));
      shadows[partition] = shadow;
      this.partitions.push(shadow);
    }
    this.#last = shadow;
    this.#lastShadows = shadows;
    return shadow;
  }

  /** In ascending order. There can be gaps, because a request can name a partition that does not exist. */
  partitionsOf(topic: string): readonly PartitionShadow[] {
    return Object.values(this.#topics.get(topic) ?? []);
  }

  #loaded(o: LogLoaded, at: Micros): void {
    const partition = this.partition(o.topic, o.partition);
    const replica = partition.replica(o.broker);
    const { log } = replica;
    const marker = this.#unreported.get(replica);
    this.#unreported.delete(replica);
    if (marker?.baseOffset === o.logEndOffset - 1) this.#appended({ ...o, batch: marker });
    if (o.logEndOffset === 0) this.#outlived.delete(replica);
    const known = log.end;
    const keptEnd = o.unseen?.[0] ? Math.min(known, o.unseen[0].baseOffset) : o.logEndOffset;
    if (keptEnd < known) {
      const batches = log.between(keptEnd);
      const compacted = batches.length > 0 && batches.every((batch) => replica.emptied.has(batch));
      const missing = compacted ? "compacted" : "missing on the disk";
      // Recovery truncates at a torn batch that an earlier restart left in place.
      const torn = replica.shortenings.findLast(
        ({ from, reason }) => reason === "torn" && from === keptEnd,
      );
      replica.shortenings.push({
        at,
        since: torn?.since ?? replica.loadedAt,
        kind: "lost",
        from: keptEnd,
        to: known,
        leader: -1,
        reason: o.droppedBatches > 0 ? "damaged batches dropped" : missing,
        isDamaged: o.droppedBatches > 0,
        batches,
      });
      log.truncate(keptEnd);
    } else if (keptEnd > known) {
      // The log already has content when first observed, so its prefix is unknown.
      log.reset(keptEnd, null);
    }
    for (const batch of o.unseen ?? []) this.#appended({ ...o, batch });
    // An empty segment may follow them.
    log.end = o.logEndOffset;
    for (const { from, to, torn } of o.holes ?? []) {
      const batches = log.between(from, to);
      // Holes of earlier failures are found again at each load, and have no batches left. A truncation
      // can also leave a segment whose last batches compaction has removed.
      if (batches.every((batch) => replica.emptied.isRemoved(batch))) continue;
      const since = replica.loadedAt;
      const reason = torn ? "torn" : "missing on the disk";
      const hole = { at, since, kind: "hole", from, to, leader: -1, reason, batches } as const;
      replica.shortenings.push(hole);
      log.punch(from, to);
    }
    if (o.unseen?.[0]?.existing !== undefined) commitExisting(partition, log);
    replica.restoreHighWatermark(o.highWatermark, at);
    replica.differsBelow = -1;
    replica.loadedAt = at;
    if (o.logEndOffset > 0) replica.reloads.push({ at, end: o.logEndOffset });
  }

  #appended(o: Pick<LogAppended, "broker" | "topic" | "partition" | "batch">): void {
    const replica = this.partition(o.topic, o.partition).replica(o.broker);
    const { log } = replica;
    const { baseOffset } = o.batch;
    if (o.batch.isControl) this.#unreported.delete(replica);
    replica.endBeforeAppend = log.end;
    if (baseOffset < log.end) log.truncate(baseOffset);
    log.appendSeen(o.batch);
    replica.emptied.appended(o.batch);
  }

  #truncated(o: LogTruncated, at: Micros): void {
    const partition = this.partition(o.topic, o.partition);
    const replica = partition.replica(o.broker);
    const { log } = replica;
    if (o.to < log.end) {
      replica.shortenings.push({
        at,
        since: replica.loadedAt,
        kind: "truncated",
        from: o.to,
        to: log.end,
        leader: replica.leader,
        reason: o.reason,
      });
    }
    if (o.to > log.end) log.reset(o.to, partition.committed.log.hashAt(o.to));
    else if (o.reason === "reset" && o.to < log.end) log.restartAt(o.to);
    else log.truncate(o.to);
    if (o.to > 0) replica.reloads.push({ at, end: o.to });
    replica.highWatermark = o.highWatermark;
    replica.differsBelow = -1;
  }

  #highWatermark(o: HighWatermarkMoved, at: Micros): void {
    const partition = this.partition(o.topic, o.partition);
    const replica = partition.replica(o.broker);
    replica.highWatermark = o.to;
    if (!o.isLeader || partition.deleting || replica.stray) return;
    // A KRaft broker that has not registered yet reports no leadership, and so no topic ID [BRK-1].
    if (replica.role !== "leader" && this.#outlived.has(replica)) return;
    const { committed } = partition;
    // After an unclean election, the newest leader may have committed other records at these offsets.
    if (o.to > committed.end || !committed.log.sharedBelow(o.to, replica.log)) {
      // A deposed leader commits only what the newest leader also has. HighWatermarkBelowIsr checks
      // the rest.
      if (isDeposed(partition, replica, o.to)) {
        const from = Math.max(o.from, partition.newestLeader?.log.agreedEnd(replica.log) ?? 0);
        // One advance may cover both kinds of records. Commit the part that the newest leader has.
        if (from > committed.end && !isDeposed(partition, replica, from)) {
          committed.extend(replica.log, from, partition.copiesOf(replica.log, from));
          committed.highWatermark = Math.max(committed.highWatermark, from);
        }
        const exposed = { broker: o.broker, baseOffset: from, lastOffset: o.to - 1 };
        if (from < o.to) {
          const loss = orphans(partition, exposed, { log: replica.log, at });
          this.#lost(partition, { ...loss, acknowledgedFrom: null });
        }
        return;
      }
      if (o.to > committed.end)
        committed.extend(replica.log, o.to, partition.copiesOf(replica.log, o.to));
    }
    if (o.to > committed.highWatermark) committed.highWatermark = Math.min(o.to, committed.end);
  }

  #becameLeader(o: BecameLeader, at: Micros): void {
    const partition = this.partition(o.topic, o.partition);
    const replica = partition.replica(o.broker);
    replica.highWatermark = o.highWatermark;
    replica.stray = partition.isFormer(o.topicId);
    if (replica.stray) return;
    replica.terms.push({ at, leaderEpoch: o.leaderEpoch });
    if (o.leaderEpoch < partition.newestLeaderEpoch) return;
    if (partition.view.isOutdated(o.leaderEpoch)) return;
    noteDeleted(partition);
    const { logStartOffset } = replica;
    const who = { ...o, at, logStartOffset, deletedBelow: partition.deletedBelow };
    const { committed, doomed } = partition;
    // The new leader's log start also passes the committed records that it never had.
    partition.deletedValues.note((doomed ?? committed).log, partition.deletedBelow);
    splitExisting(partition, replica.log);
    for (const loss of (doomed ?? committed).follow(replica.log, who)) {
      this.#lost(partition, loss);
    }
    partition.deletedBelow = Math.min(partition.deletedBelow, replica.log.end);
  }

  #lost(partition: PartitionShadow, loss: Loss): void {
    partition.losses.push(loss);
    for (const listener of this.#lossListeners) listener(partition, loss);
  }

  #stopped(o: ReplicaStopped, at: Micros): void {
    if (!o.deleted) return;
    const replica = this.partition(o.topic, o.partition).replica(o.broker);
    replica.log.reset(0, 0);
    replica.shortenings.push({
      at,
      since: replica.loadedAt,
      kind: "truncated",
      from: 0,
      to: Number.MAX_SAFE_INTEGER,
      leader: -1,
      reason: "deleted",
    });
    replica.highWatermark = 0;
  }

  #onResponse(o: ProduceAnswered, at: Micros): void {
    if (o.acks !== -1 || o.errorCode !== 0 || o.baseOffset < 0) return;
    const partition = this.partition(o.topic, o.partition);
    if (partition.deleting) return;
    const { committed } = partition;
    const end = o.lastOffset + 1;
    const replica = partition.replica(o.broker);
    if (replica.stray) return;
    const { log } = replica;
    if (isDeposed(partition, replica, end)) {
      this.#lost(partition, orphans(partition, o, { log, at }));
      return;
    }
    if (end > committed.end) committed.extend(log, end, partition.copiesOf(log, end));
    committed.acknowledge(o.baseOffset, o.lastOffset);
  }
}
