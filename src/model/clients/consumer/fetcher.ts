/**
 * Fetches partitions that have no buffered data, with one request in flight per broker [CON-2], and
 * returns the records [CON-3, CON-4].
 *
 * After an error a partition waits for `retry.backoff.ms` or a new leader. The Java consumer
 * retries immediately until its metadata is fresh, which has the same outcome with more messages.
 *
 * With `client.rack`, the leader may name a follower to read from (KIP-392). The consumer stays there even if that
 * follower falls behind. It returns after an error, a new leader epoch or `metadata.max.age.ms`.
 */

import { ErrorCode, refreshesMetadata } from "../../../protocol/errors.ts";
import type {
  FetchPartitionResponse,
  FetchResponse,
  FetchTopicResponse,
} from "../../../protocol/messages/data.ts";
import { isRemoved, lastOffset, type Record, type RecordBatch } from "../../../protocol/records.ts";
import { MILLISECOND, type Micros, type ProcessContext } from "../../../sim/index.ts";
import type { ResponseListener } from "../../protocol/broker-connection.ts";
import { FetchPartition } from "../../protocol/fetch-partition.ts";
import { FetchSessionHandler } from "../../protocol/fetch-session-handler.ts";
import type { ConsumerRecord, Deserializer } from "../api.ts";
import { KafkaClientError } from "../api.ts";
import type { ConsumerConfig } from "../config.ts";
import { brokerError, ClientErrorCode } from "../errors.ts";
import type { MetadataUpdater } from "../network/metadata-updater.ts";
import type { NetworkClient } from "../network/network-client.ts";
import { observe } from "../observe.ts";
import {
  assertDrained,
  assertLeftFollower,
  assertMayBuffer,
  assertMayFetch,
  assertMayFetchFrom,
} from "./assertions.ts";
import { CommittedReads } from "./committed-reads.ts";
import type { ConsumerDecisions } from "./decisions.ts";
import type { PositionKeeper } from "./position-keeper.ts";
import { type AssignedPartition, Phase, type Subscription } from "./subscription.ts";

const CONSUMER = Object.freeze({ replicaId: -1, replicaEpoch: -1 });

/** The fetch session with one broker [REP-67]. */
class BrokerFetches {
  readonly broker: number;
  readonly session = new FetchSessionHandler(true);
  inFlight = false;
  /** Since when a fetch has waited for its connection. It is always null without a rack. */
  connectingSince: Micros | null = null;

  constructor(broker: number) {
    this.broker = broker;
  }
}

export class Fetcher implements ResponseListener<"Fetch"> {
  readonly #context: ProcessContext;
  readonly #network: NetworkClient;
  readonly #updater: MetadataUpdater;
  readonly #positions: PositionKeeper;
  readonly #subscription: Subscription;
  readonly #config: ConsumerConfig;
  readonly #isolationLevel: number;
  readonly #rack: string;
  readonly #decisions: ConsumerDecisions;

  /** One per broker. */
  readonly #fetches: BrokerFetches[] = [];
  /** Partitions in the order they received records. Those before `#firstBuffer` are drained. */
  readonly #buffers: AssignedPartition[] = [];
  #firstBuffer = 0;
  /** The last `collect` skipped hidden records, so the poll returns even if it is empty [CON-3]. */
  passedOver = false;
  /** A scratch array for `collect`: the leader epochs of the collected records. */
  readonly #epochs: number[] = [];

  constructor(
    network: NetworkClient,
    updater: MetadataUpdater,
    positions: PositionKeeper,
    subscription: Subscription,
    config: ConsumerConfig,
    decisions: ConsumerDecisions,
  ) {
    this.#context = network.context;
    this.#network = network;
    this.#updater = updater;
    this.#positions = positions;
    this.#subscription = subscription;
    this.#config = config;
    this.#rack = config["client.rack"];
    this.#isolationLevel = config["isolation.level"] === "read_committed" ? 1 : 0;
    this.#decisions = decisions;
  }

  /**
   * Updates positions and sends fetches. Returns the time at which the first backoff ends, or
   * infinity.
   */
  maintain(): Micros {
    const subscription = this.#subscription;
    let next = Number.POSITIVE_INFINITY;
    if (this.#rack !== "") this.#reviewFollowers(this.#context.now());
    if (subscription.attentionCount > 0) next = this.#attend(this.#context.now());
    for (let i = 0; i < this.#fetches.length; i++) {
      const fetches = this.#fetches[i] as BrokerFetches;
      if (fetches.inFlight || fetches.session.size === 0) continue;
      if (this.#network.ready(fetches.broker)) this.#send(fetches);
      else if (this.#rack !== "" && !this.#network.unavailable(fetches.broker))
        fetches.connectingSince ??= this.#context.now();
    }
    return next;
  }

  /** Gives up the followers that cannot be connected to, are offline, or were named too long ago. */
  #reviewFollowers(now: Micros): void {
    const { partitions } = this.#subscription;
    for (const fetches of this.#fetches) {
      const { broker, connectingSince, session } = fetches;
      if (connectingSince === null) continue;
      const isOverdue = now - connectingSince >= this.#config["request.timeout.ms"] * MILLISECOND;
      if (!isOverdue && session.size > 0 && !this.#network.unavailable(broker)) continue;
      fetches.connectingSince = null;
      for (const assigned of partitions)
        if (assigned.fetchedFrom === broker) assigned.returnToLeader();
    }
    for (const assigned of partitions) {
      const { preferredReplica, metadata } = assigned;
      if (preferredReplica === null) continue;
      const { broker, expiresAt } = preferredReplica;
      const isOnline =
        this.#updater.metadata.brokers.includes(broker) &&
        metadata?.replicas.includes(broker) === true &&
        !metadata.offlineReplicas.includes(broker);
      if (isOnline && now <= expiresAt) continue;
      assigned.returnToLeader();
      if (isOnline) continue;
      this.#positions.retryLater(assigned);
      this.#updater.requestUpdate();
    }
  }

  /** Processes the partitions that need attention. Those that can only wait stay in the list. */
  #attend(now: Micros): Micros {
    const subscription = this.#subscription;
    const { attention } = subscription;
    const count = subscription.attentionCount;
    let next = Number.POSITIVE_INFINITY;
    let kept = 0;
    for (let i = 0; i < count; i++) {
      const assigned = attention[i] as AssignedPartition;
      if (!assigned.assigned || assigned.isRevoking) {
        this.#leave(assigned);
        continue;
      }
      const fetchable = this.#positions.maintain(assigned, now);
      if (assigned.retryAt > now && assigned.retryAt < next) next = assigned.retryAt;
      if (fetchable && assigned.buffered === null) {
        assigned.attended = false;
        assertMayFetch(this.#context, assigned);
        const broker = assigned.preferredReplica?.broker ?? assigned.leaderId;
        if (assigned.fetchedFrom !== broker) this.#leave(assigned);
        assigned.fetchedFrom = broker;
        const { topic } = assigned;
        const topicId = this.#updater.metadata.topic(topic)?.topicId ?? "";
        const entry = entryOf(assigned, this.#config["max.partition.fetch.bytes"]);
        this.#fetchesFrom(broker).session.set(topic, topicId, entry, assigned.turn);
        continue;
      }
      this.#leave(assigned);
      // A partition waiting for a response, the application or `collect` is re-added when that
      // happens.
      const waits = fetchable || assigned.pending || assigned.phase === Phase.Unset;
      if (waits) assigned.attended = false;
      else attention[kept++] = assigned;
    }
    // Processing may have added more partitions to the list.
    for (let i = count; i < subscription.attentionCount; i++) {
      attention[kept++] = attention[i] as AssignedPartition;
    }
    subscription.attentionCount = kept;
    this.#positions.flush();
    return next;
  }

  /** Removes the partition from its fetch session. */
  #leave(assigned: AssignedPartition): void {
    const { fetchedFrom, topic, partition } = assigned;
    if (fetchedFrom < 0) return;
    assigned.fetchedFrom = -1;
    this.#fetchesFrom(fetchedFrom).session.remove(topic, partition);
  }

  #fetchesFrom(broker: number): BrokerFetches {
    for (let i = 0; i < this.#fetches.length; i++) {
      const fetches = this.#fetches[i] as BrokerFetches;
      if (fetches.broker === broker) return fetches;
    }
    const fetches = new BrokerFetches(broker);
    this.#fetches.push(fetches);
    return fetches;
  }

  #send(fetches: BrokerFetches): void {
    const request = fetches.session.build();
    if (request === null) return;
    const config = this.#config;
    this.#context.assert(!fetches.inFlight, "a consumer has one fetch in flight for each leader");
    if (this.#rack !== "") {
      const maxAge = config["metadata.max.age.ms"] * MILLISECOND;
      assertMayFetchFrom(this.#context, this.#subscription.partitions, fetches.broker, maxAge);
    }
    fetches.inFlight = true;
    fetches.connectingSince = null;
    const body = {
      replicaState: CONSUMER,
      maxWaitMs: config["fetch.max.wait.ms"],
      minBytes: config["fetch.min.bytes"],
      maxBytes: config["fetch.max.bytes"],
      isolationLevel: this.#isolationLevel,
      sessionId: request.sessionId,
      sessionEpoch: request.sessionEpoch,
      topics: request.topics,
      forgottenTopicsData: request.forgottenTopicsData,
    };
    this.#network.send(
      fetches.broker,
      "Fetch",
      this.#rack === "" ? body : { ...body, rackId: this.#rack },
      this,
      fetches,
    );
  }

  completed(response: FetchResponse | null, token: unknown): void {
    const fetches = token as BrokerFetches;
    const { session, broker } = fetches;
    fetches.inFlight = response === null && !this.#decisions.fetchesAgain();
    if (response === null) {
      session.failed();
      for (const assigned of this.#subscription.partitions) {
        if (assigned.fetchedFrom !== broker) continue;
        assigned.returnToLeader();
        this.#positions.retryLater(assigned);
      }
    } else if (session.onResponse(response)) {
      this.#takeAll(session, response);
    }
  }

  #takeAll(session: FetchSessionHandler, { responses }: FetchResponse): void {
    for (let t = 0; t < responses.length; t++) {
      const { topic, partitions } = responses[t] as FetchTopicResponse;
      for (let p = 0; p < partitions.length; p++) {
        const entry = partitions[p] as FetchPartitionResponse;
        const assigned = this.#subscription.find(topic, entry.partitionIndex);
        // Discard the data if the position has changed since the request.
        if (assigned === null || assigned.phase !== Phase.Fetching) continue;
        if (assigned.buffered !== null) continue;
        const requested = session.sent(topic, entry.partitionIndex)?.fetchOffset;
        if (this.#decisions.matchesPosition(requested, assigned.position))
          this.#take(assigned, entry);
      }
    }
  }

  #take(assigned: AssignedPartition, entry: FetchPartitionResponse): void {
    const { errorCode } = entry;
    if (errorCode === ErrorCode.NONE) {
      if (this.#rack !== "") this.#prefer(assigned, entry.preferredReadReplica ?? -1);
      if (entry.records.length === 0) return;
      const { records: batches, highWatermark, abortedTransactions: aborted } = entry;
      const committed =
        aborted === null || aborted.length === 0
          ? null
          : new CommittedReads(aborted, this.#decisions);
      assertMayBuffer(this.#context, assigned);
      assigned.buffered = { batches, highWatermark, committed, batch: 0, record: 0 };
      this.#buffers.push(assigned);
      assigned.attend();
      return;
    }
    const isFromFollower = assigned.preferredReplica !== null;
    this.#failed(assigned, entry);
    this.#subscription.moveToEnd(assigned);
    if (isFromFollower && errorCode === ErrorCode.OFFSET_OUT_OF_RANGE)
      assertLeftFollower(this.#context, assigned);
  }

  #prefer(assigned: AssignedPartition, broker: number): void {
    if (broker < 0 || broker === assigned.preferredReplica?.broker) return;
    const expiresAt = this.#context.now() + this.#config["metadata.max.age.ms"] * MILLISECOND;
    assigned.preferredReplica = { broker, expiresAt };
    assigned.attend();
  }

  /** Resets an out-of-range position, and refreshes the metadata after other errors [CON-4]. */
  #failed(assigned: AssignedPartition, entry: FetchPartitionResponse): void {
    const { errorCode } = entry;
    const name = `${assigned.topic}-${assigned.partition}`;
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      // A follower may only be behind, so the leader decides.
      if (assigned.returnToLeader() || this.#positions.resetByPolicy(assigned)) return;
      this.#positions.retryLater(assigned);
      const message = `${name}: position ${assigned.position} is out of range`;
      const { OFFSET_OUT_OF_RANGE } = ClientErrorCode;
      this.#positions.errors.push(
        new KafkaClientError(OFFSET_OUT_OF_RANGE, message, true, assigned),
      );
      return;
    }
    const strategy = this.#decisions.resetWhenRefused();
    if (strategy !== null) assigned.reset(strategy);
    this.#positions.retryLater(assigned);
    this.#positions.takeLeaderHint(assigned, entry.currentLeader);
    if (errorCode === ErrorCode.UNKNOWN_LEADER_EPOCH) return;
    if (refreshesMetadata(errorCode) || errorCode === ErrorCode.OFFSET_NOT_AVAILABLE) {
      assigned.returnToLeader();
      this.#updater.requestUpdate();
      return;
    }
    this.#positions.errors.push(brokerError(errorCode, name, true, assigned));
  }

  /** True if `collect` would find something. */
  get hasRecords(): boolean {
    const buffers = this.#buffers;
    while (this.#firstBuffer < buffers.length) {
      if ((buffers[this.#firstBuffer] as AssignedPartition).buffered !== null) return true;
      this.#firstBuffer++;
    }
    if (this.#firstBuffer > 0) {
      while (buffers.length > 0) buffers.pop();
      this.#firstBuffer = 0;
    }
    return false;
  }

  /** Returns up to `maxRecords` buffered records and advances the positions [CON-3]. */
  collect<K, V>(
    maxRecords: number,
    deserializeKey: Deserializer<K>,
    deserializeValue: Deserializer<V>,
  ): ConsumerRecord<K, V>[] {
    const result: ConsumerRecord<K, V>[] = [];
    const epochs = this.#epochs;
    this.passedOver = false;
    while (result.length < maxRecords && this.hasRecords) {
      const assigned = this.#buffers[this.#firstBuffer] as AssignedPartition;
      assigned.attend();
      if (assigned.phase !== Phase.Fetching || !assigned.assigned || assigned.isRevoking) {
        assigned.buffered = null;
        continue;
      }
      const offsets: number[] = [];
      const records: Record[] = [];
      const { position } = assigned;
      this.#drain(assigned, maxRecords - result.length, offsets, records);
      assertDrained(this.#context, assigned, position, offsets);
      if (records.length === 0) continue;
      const { topic, partition } = assigned;
      for (let j = 0; j < records.length; j++) {
        const { key, value, timestamp } = records[j] as Record;
        result.push({
          topic,
          partition,
          offset: offsets[j] as number,
          leaderEpoch: epochs[j] as number,
          timestamp,
          key: deserializeKey(key, topic),
          value: deserializeValue(value, topic),
        });
      }
      observe(this.#context, {
        kind: "RecordsPolled",
        consumer: this.#network.clientId,
        topic,
        partition,
        firstOffset: offsets[0] as number,
        lastOffset: offsets[offsets.length - 1] as number,
        offsets,
        records,
        readCommitted: this.#isolationLevel === 1,
      });
    }
    this.#context.assert(result.length <= maxRecords, "a poll returns at most max.poll.records");
    return result;
  }

  /**
   * Takes the buffered records at or after the position and stores their leader epochs in
   * `#epochs`. Earlier records are dropped.
   */
  #drain(assigned: AssignedPartition, limit: number, offsets: number[], records: Record[]): void {
    const epochs = this.#epochs;
    const buffered = assigned.buffered;
    if (buffered === null) return;
    const { batches, committed } = buffered;
    while (buffered.batch < batches.length) {
      const batch = batches[buffered.batch] as RecordBatch;
      const count = skips(committed, batch) ? 0 : batch.records.length;
      while (buffered.record < count) {
        if (records.length >= limit) return;
        const offset = batch.baseOffset + buffered.record;
        if (offset >= assigned.position && !isRemoved(batch, buffered.record)) {
          epochs[records.length] = batch.partitionLeaderEpoch;
          offsets.push(offset);
          records.push(consumedRecord(batch, buffered.record));
          assigned.position = offset + 1;
          assigned.offsetEpoch = batch.partitionLeaderEpoch;
        }
        buffered.record++;
      }
      const end = lastOffset(batch) + 1;
      if (end > assigned.position) {
        // Skip markers, aborted records and compacted gaps.
        assigned.position = end;
        this.passedOver = true;
      }
      assigned.offsetEpoch = batch.partitionLeaderEpoch;
      buffered.batch++;
      buffered.record = 0;
    }
    assigned.buffered = null;
    this.#subscription.moveToEnd(assigned);
    assigned.position = this.#decisions.positionBehind(assigned.position, buffered.highWatermark);
  }
}

/** With LogAppendTime, the broker stamps only the batch, whose time replaces each record's [LOG-11]. */
function consumedRecord(batch: RecordBatch, position: number): Record {
  const record = batch.records[position] as Record;
  return batch.timestampType === "LogAppendTime"
    ? { ...record, timestamp: batch.maxTimestamp }
    : record;
}

/** Whether to skip a batch: control batches always, and aborted ones with read_committed [TXN-42]. */
function skips(committed: CommittedReads | null, batch: RecordBatch): boolean {
  return committed === null ? batch.isControl : committed.skips(batch);
}

function entryOf(assigned: AssignedPartition, partitionMaxBytes: number): FetchPartition {
  const { partition, leaderEpoch, position } = assigned;
  return new FetchPartition(partition, leaderEpoch, position, -1, -1, partitionMaxBytes);
}
