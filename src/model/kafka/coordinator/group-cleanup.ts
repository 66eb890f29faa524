/** Removes offsets and groups on expiration, admin request or topic deletion [GRP-54, GRP-55]. */

import { ErrorCode } from "../../../protocol/errors.ts";
import type {
  DeleteGroupsRequest,
  DeleteGroupsResponse,
  OffsetDeleteRequest,
  OffsetDeleteResponse,
} from "../../../protocol/messages/groups.ts";
import type { Micros } from "../../../sim/index.ts";
import { MILLISECOND, type Timer } from "../../../sim/index.ts";
import { CONSUMER_PROTOCOL } from "../../protocol/consumer-protocol.ts";
import { assertGroupsExpired, assertMayRemove, assertTopicForgotten } from "./assertions.ts";
import { groupTombstones, subscribedTopics as topicsOf } from "./consumer/consumer-group.ts";
import { encodeRecord } from "./consumer/records.ts";
import type { Group } from "./group.ts";
import type { OffsetEntry } from "./group-offsets.ts";
import type { CoordinatorParts, GroupTable } from "./group-table.ts";
import type { OffsetsRemoved } from "./observations.ts";
import { groupKey, offsetKey } from "./offset-records.ts";

const MINUTE_MS = 60_000;

export class GroupCleanup {
  readonly #parts: CoordinatorParts;
  readonly #table: GroupTable;
  readonly #timer: Timer;

  constructor(parts: CoordinatorParts, table: GroupTable) {
    this.#parts = parts;
    this.#table = table;
    this.#timer = parts.context.timer(() => {
      for (const group of table.all) this.#clean(group, this.#expired(group), "expired");
      assertGroupsExpired(parts, table.all);
      this.#timer.set(this.#period);
    });
  }

  /** Starts the expiration timer unless it is already running. */
  start(): void {
    if (this.#timer.armed) return;
    this.#timer.set(this.#parts.context.firstDelay(this.#period));
  }

  get #period(): Micros {
    return this.#parts.config["offsets.retention.check.interval.ms"] * MILLISECOND;
  }

  stop(): void {
    this.#timer.cancel();
  }

  /** Returns a predicate for the group's expired offsets [GRP-54]. */
  #expired(group: Group): (entry: OffsetEntry) => boolean {
    const { context, config, decisions } = this.#parts;
    const now = context.wallMillis();
    const retentionMs = config["offsets.retention.minutes"] * MINUTE_MS;
    const { protocolType, subscribedTopics, stateSince } = group;
    const old = (since: number) => now - since >= retentionMs;
    const free = ({ topic, partition }: OffsetEntry) => !group.offsets.isPending(topic, partition);
    const byCommit = (entry: OffsetEntry) => free(entry) && old(entry.committed.commitTimestamp);
    if (!decisions.keepsOffsetsInUse()) return byCommit;
    if (group.consumer !== null) {
      // The age counts from the commit, even if the group has only just become empty [CRT-8].
      const subscribed = topicsOf(group.consumer);
      return (entry) => !subscribed.has(entry.topic) && byCommit(entry);
    }
    if (protocolType === null) return byCommit;
    if (group.is("Empty")) {
      return (entry) => free(entry) && old(stateSince ?? entry.committed.commitTimestamp);
    }
    if (protocolType === CONSUMER_PROTOCOL && group.is("Stable") && subscribedTopics !== null) {
      return (entry) => !subscribedTopics.has(entry.topic) && byCommit(entry);
    }
    return () => false;
  }

  /** Removes offsets, and the group if none remain, and writes their tombstones. */
  #clean(
    group: Group,
    which: (entry: OffsetEntry) => boolean,
    reason: OffsetsRemoved["reason"],
  ): void {
    const { topic: log, context, decisions } = this.#parts;
    const removed = group.offsets.remove(which);
    for (const entry of removed) {
      assertMayRemove(this.#parts, group, entry, reason);
      const { topic, partition, committed } = entry;
      const { offset } = committed;
      this.#table.state(group, { kind: "OffsetsRemoved", topic, partition, offset, reason });
    }
    const keys = removed.map(({ topic, partition }) => offsetKey(group.id, topic, partition));
    const mayEnd = reason === "expired" || decisions.endsWithLastOffset();
    if (mayEnd && group.isEmpty && group.offsets.isEmpty) {
      group.transitionTo("Dead", context.wallMillis());
    }
    const isStored = group.generation > 0 || decisions.storesNewGroups();
    if (group.is("Dead") && this.#table.remove(group) && isStored) {
      const { id, consumer } = group;
      if (consumer === null) keys.push(groupKey(id));
      else keys.push(...groupTombstones(consumer).map((record) => encodeRecord(id, record).key));
    }
    log.remove(log.partitionOf(group.id), keys);
  }

  topicDeleted(
    partitions: readonly { readonly topic: string; readonly partition: number }[],
  ): void {
    const gone = (entry: OffsetEntry) =>
      partitions.some(({ topic, partition }) => {
        return topic === entry.topic && partition === entry.partition;
      });
    for (const group of this.#table.all) {
      const before = [...group.offsets.entries];
      this.#clean(group, gone, "topic deleted");
      assertTopicForgotten(this.#parts.context, group, before, partitions);
    }
  }

  // --- requests -------------------------------------------------------------------------------------

  /** Returns the group or an error code. */
  #find(groupId: string): Group | number {
    const rejected = this.#table.admit(groupId, true);
    if (rejected !== ErrorCode.NONE) return rejected;
    const group = this.#table.get(groupId);
    return group === undefined || group.is("Dead") ? ErrorCode.GROUP_ID_NOT_FOUND : group;
  }

  deleteGroups({ groupsNames }: DeleteGroupsRequest): DeleteGroupsResponse {
    const results = groupsNames.map((groupId) => ({ groupId, errorCode: this.#delete(groupId) }));
    return { results };
  }

  #delete(groupId: string): number {
    const group = this.#find(groupId);
    if (typeof group === "number") return group;
    if (!group.isEmpty) return ErrorCode.NON_EMPTY_GROUP;
    group.transitionTo("Dead", this.#parts.context.wallMillis());
    this.#clean(group, () => true, "deleted");
    return ErrorCode.NONE;
  }

  /** Deletes offsets of topics that the group is not subscribed to [GRP-55]. */
  deleteOffsets({ groupId, topics }: OffsetDeleteRequest): OffsetDeleteResponse {
    const group = this.#find(groupId);
    if (typeof group === "number") return { errorCode: group, topics: [] };
    const consumers = group.protocolType === CONSUMER_PROTOCOL;
    if (!group.is("Empty") && !consumers) {
      return { errorCode: ErrorCode.NON_EMPTY_GROUP, topics: [] };
    }
    // Read this first, because deleting the offsets may remove an empty group.
    const hasMembers = !group.isEmpty;
    const subscribed = group.consumer === null ? group.subscribedTopics : topicsOf(group.consumer);
    const read = (topic: string) => hasMembers && (subscribed?.has(topic) ?? true);
    const wanted = new Set<string>();
    for (const { name, partitions } of topics) {
      if (read(name)) continue;
      for (const { partitionIndex } of partitions) wanted.add(`${name}-${partitionIndex}`);
    }
    this.#clean(group, ({ topic, partition }) => wanted.has(`${topic}-${partition}`), "deleted");
    return {
      errorCode: ErrorCode.NONE,
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          errorCode: read(name) ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC : ErrorCode.NONE,
        })),
      })),
    };
  }
}
