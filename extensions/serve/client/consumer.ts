/** A consumer group member that uses the classic rebalance protocol. */
import { assignRanges } from "../../../src/model/clients/consumer/group/assignors.ts";
import {
  CONSUMER_PROTOCOL,
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from "../../../src/model/protocol/consumer-protocol.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { isMoved, type KafkaClient } from "./client.ts";
import type { WireResponse } from "./connection.ts";
import { check, KafkaError, mayRetry } from "./errors.ts";
import { commitOffsets, committedOffsets } from "./groups.ts";
import { nameOf, type TopicPartition } from "./partitions.ts";
import { PartitionReader, type ReaderOptions, type ReadRecord } from "./reader.ts";

export interface ConsumerOptions extends ReaderOptions {
  readonly groupId: string;
  readonly topics: readonly string[];
  readonly groupInstanceId?: string | null;
  readonly sessionTimeoutMs?: number;
  /** The auto-commit interval during polling, or null to disable auto-commit. */
  readonly autoCommitMs?: number | null;
  readonly onAssigned?: (partitions: readonly TopicPartition[]) => void;
  readonly onRevoked?: (partitions: readonly TopicPartition[]) => void;
}

const RANGE = "range";
const HEARTBEAT_MS = 3_000;
const REBALANCE_MS = 60_000;
/** Errors that make the member rejoin. */
const REJOIN = new Set<number>([
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.REBALANCE_IN_PROGRESS,
]);

/** Needs a dedicated client, because a pending JoinGroup blocks its connection. */
export class GroupConsumer {
  readonly #client: KafkaClient;
  readonly #options: ConsumerOptions;
  readonly #reader: PartitionReader;
  #memberId = "";
  #generationId = -1;
  #joined = false;
  /** The group has rebalanced, so the next poll rejoins. */
  #isStale = false;
  #heartbeats: NodeJS.Timeout | null = null;
  #nextCommit = 0;

  constructor(client: KafkaClient, options: ConsumerOptions) {
    this.#client = client;
    this.#options = options;
    this.#reader = new PartitionReader(client, options);
  }

  get assignment(): readonly TopicPartition[] {
    return this.#reader.positions.map(({ topic, partition }) => ({ topic, partition }));
  }

  get positions(): PartitionReader["positions"] {
    return this.#reader.positions;
  }

  seek(partition: TopicPartition, offset: number): boolean {
    return this.#reader.seek(partition, offset);
  }

  /** Polls for records, joining the group first if necessary. Throws KafkaError. */
  async poll(waitMs: number): Promise<ReadRecord[]> {
    if (!this.#joined || this.#isStale) await this.#join();
    const { autoCommitMs = 5_000 } = this.#options;
    // The records returned by the previous poll have been processed by now.
    if (autoCommitMs !== null && Date.now() >= this.#nextCommit) {
      await this.commit().catch(ignoreRebalance);
      this.#nextCommit = Date.now() + autoCommitMs;
    }
    return this.#reader.poll(waitMs);
  }

  /**
   * Commits the current positions or the given offsets. Throws KafkaError if the group has
   * rebalanced.
   */
  async commit(
    offsets: readonly (TopicPartition & { readonly offset: number })[] = this.#known(),
  ): Promise<void> {
    if (offsets.length === 0) return;
    try {
      await commitOffsets(this.#client, this.#options.groupId, offsets, {
        memberId: this.#memberId,
        generationId: this.#generationId,
        groupInstanceId: this.#options.groupInstanceId ?? null,
      });
    } catch (error) {
      this.#noteRebalance(error);
      throw error;
    }
  }

  #known(): (TopicPartition & { readonly offset: number })[] {
    return this.#reader.positions.flatMap(({ offset, ...partition }) =>
      offset === null ? [] : [{ ...partition, offset }],
    );
  }

  /** Leaves the group. */
  async close(): Promise<void> {
    this.#stopHeartbeats();
    if (this.#memberId === "") return;
    if (this.#joined && !this.#isStale && this.#options.autoCommitMs !== null) {
      await this.commit().catch(() => {});
    }
    this.#revoke();
    const { groupId, groupInstanceId = null } = this.#options;
    // Static members do not leave the group.
    if (groupInstanceId !== null) return;
    await this.#client
      .coordinator(groupId, "LeaveGroup", {
        groupId,
        memberId: this.#memberId,
        members: [{ memberId: this.#memberId, groupInstanceId }],
      })
      .catch(() => {});
  }

  #join(): Promise<void> {
    this.#stopHeartbeats();
    this.#revoke();
    this.#isStale = false;
    return this.#client.retrying(async () => {
      try {
        await this.#joinOnce();
      } catch (error) {
        if (isMoved(error)) this.#client.forgetCoordinator(this.#options.groupId);
        this.#noteRebalance(error);
        if (error instanceof KafkaError && REJOIN.has(error.code)) return this.#join();
        throw error;
      }
    }, REBALANCE_MS);
  }

  async #joinOnce(): Promise<void> {
    const { groupId, topics, groupInstanceId = null, sessionTimeoutMs = 45_000 } = this.#options;
    const subscription = encodeSubscription({
      topics,
      ownedPartitions: [],
      generationId: -1,
      rackId: null,
      userData: null,
    });
    const body = {
      groupId,
      sessionTimeoutMs,
      rebalanceTimeoutMs: REBALANCE_MS,
      groupInstanceId,
      protocolType: CONSUMER_PROTOCOL,
      protocols: [{ name: RANGE, metadata: subscription }],
    };
    const query = () =>
      this.#client.coordinator(
        groupId,
        "JoinGroup",
        { ...body, memberId: this.#memberId },
        REBALANCE_MS + this.#client.timeoutMs,
      );
    let response = await query();
    if (response.errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
      this.#memberId = response.memberId;
      response = await query();
    }
    check(response.errorCode);
    this.#memberId = response.memberId;
    this.#generationId = response.generationId;
    const assignments = response.leader === response.memberId ? await this.#assign(response) : [];
    const synced = await this.#client.coordinator(groupId, "SyncGroup", {
      groupId,
      generationId: this.#generationId,
      memberId: this.#memberId,
      groupInstanceId,
      protocolType: CONSUMER_PROTOCOL,
      protocolName: RANGE,
      assignments,
    });
    check(synced.errorCode);
    await this.#take(decodeAssignment(synced.assignment));
    this.#joined = true;
    this.#heartbeats = setInterval(() => void this.#beat(), HEARTBEAT_MS);
  }

  /** Computes the assignment as the group leader. */
  async #assign({ members }: WireResponse<"JoinGroup">) {
    const known = members.map(({ memberId, groupInstanceId, metadata }) => ({
      memberId,
      groupInstanceId,
      subscription: decodeSubscription(metadata),
    }));
    const topics = [...new Set(known.flatMap(({ subscription }) => subscription.topics))].sort();
    const metadata = await this.#client.metadata(topics, true);
    const counts = new Map(
      metadata.topics.map(({ name, partitions }) => [name ?? "", partitions.length]),
    );
    return [...assignRanges(counts, known)].map(([memberId, partitions]) => ({
      memberId,
      assignment: encodeAssignment(partitions),
    }));
  }

  async #take(partitions: readonly TopicPartition[]): Promise<void> {
    const committed = new Map(
      (await committedOffsets(this.#client, this.#options.groupId)).map((one) => [
        nameOf(one),
        one.offset,
      ]),
    );
    this.#reader.assign(
      partitions.map((one) => ({ ...one, offset: committed.get(nameOf(one)) ?? null })),
    );
    this.#options.onAssigned?.(partitions);
  }

  #revoke(): void {
    if (this.#joined) this.#options.onRevoked?.(this.assignment);
    this.#joined = false;
    this.#reader.assign([]);
  }

  async #beat(): Promise<void> {
    const { groupId, groupInstanceId = null } = this.#options;
    try {
      const { errorCode } = await this.#client.coordinator(groupId, "Heartbeat", {
        groupId,
        generationId: this.#generationId,
        memberId: this.#memberId,
        groupInstanceId,
      });
      check(errorCode);
    } catch (error) {
      if (isMoved(error)) this.#client.forgetCoordinator(groupId);
      else if (!mayRetry(error)) this.#noteRebalance(error);
    }
  }

  #noteRebalance(error: unknown): void {
    if (!(error instanceof KafkaError) || !REJOIN.has(error.code)) return;
    if (error.code === ErrorCode.UNKNOWN_MEMBER_ID) this.#memberId = "";
    this.#isStale = true;
  }

  #stopHeartbeats(): void {
    if (this.#heartbeats !== null) clearInterval(this.#heartbeats);
    this.#heartbeats = null;
  }
}

function ignoreRebalance(error: unknown): void {
  if (!(error instanceof KafkaError) || !REJOIN.has(error.code)) throw error;
}
