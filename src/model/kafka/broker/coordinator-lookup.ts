/**
 * Finds the coordinator of a group or transaction: the leader of its partition in an internal topic
 * [GRP-1, TXN-1]. Uses this broker's metadata cache, which may lag [GRP-2].
 */

import { ErrorCode } from "../../../protocol/errors.ts";
import type { CreatableTopic } from "../../../protocol/messages/admin.ts";
import type { FindCoordinatorResponse } from "../../../protocol/messages/groups.ts";
import type { ProcessContext } from "../../../sim/index.ts";
import type { TopicCreation } from "./control-plane.ts";
import type { MetadataCache } from "./metadata-cache.ts";

const CREATION_TIMEOUT_MS = 30_000;
const NONE = { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, nodeId: -1 };

export interface LookupParts {
  readonly context: ProcessContext;
  readonly metadata: MetadataCache;
  readonly topicCreator: TopicCreation;
}

export class CoordinatorLookup {
  readonly #parts: LookupParts;
  readonly #topic: CreatableTopic;
  #creating = false;

  constructor(parts: LookupParts, topic: Omit<CreatableTopic, "assignments">) {
    this.#parts = parts;
    this.#topic = { ...topic, assignments: [] };
  }

  find(partition: number): FindCoordinatorResponse {
    const { metadata } = this.#parts;
    const { name } = this.#topic;
    if (!metadata.containsTopic(name)) {
      this.#createTopic();
      return NONE;
    }
    const leader = metadata.leaderOf(name, partition);
    if (leader === null || !metadata.isAlive(leader.leaderId)) return NONE;
    return { errorCode: ErrorCode.NONE, nodeId: leader.leaderId };
  }

  /** This broker creates the topic itself, which fails while too few brokers are alive [CTL-77]. */
  #createTopic(): void {
    if (this.#creating) return;
    this.#creating = true;
    const { context, topicCreator } = this.#parts;
    const topics = [this.#topic];
    const request = { topics, timeoutMs: CREATION_TIMEOUT_MS, validateOnly: false };
    const created = context.spawn(this.#topic.name, topicCreator.create(request));
    created.done.onSettled(() => {
      this.#creating = false;
    });
  }
}
