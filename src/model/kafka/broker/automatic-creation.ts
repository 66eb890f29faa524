/**
 * Automatic topic creation [CTL-77]. The broker that got the request writes to ZooKeeper, and the
 * controller only sees the new znodes.
 */

import { ErrorCode } from "../../../protocol/errors.ts";
import type { CreatableTopic } from "../../../protocol/messages/admin.ts";
import type { Flow } from "../../../sim/index.ts";
import type { TopicCreation } from "./control-plane.ts";

/** A topic with the broker's defaults. */
export function defaultTopic(name: string): CreatableTopic {
  return { name, numPartitions: -1, replicationFactor: -1, assignments: [], configs: [] };
}

export class AutomaticCreation {
  readonly #creator: TopicCreation;
  /** Topics that this broker is currently creating. */
  readonly #creating = new Set<string>();

  constructor(creator: TopicCreation) {
    this.#creator = creator;
  }

  /** Creates the topics and returns, by name, the error code that the client gets in the meantime. */
  *create(topics: readonly CreatableTopic[]): Flow<ReadonlyMap<string, number>> {
    const reported = new Map<string, number>();
    const free = topics.filter(({ name }) => !this.#creating.has(name));
    for (const { name } of topics) reported.set(name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    if (free.length === 0) return reported;
    for (const { name } of free) this.#creating.add(name);
    // Do not wait for leaders, because the client retries.
    const request = { topics: free, timeoutMs: 0, validateOnly: false };
    const response = yield* this.#creator.create(request);
    for (const { name, errorCode } of response.topics) {
      this.#creating.delete(name);
      // Another broker may have been faster.
      const created = errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS;
      reported.set(name, created ? ErrorCode.LEADER_NOT_AVAILABLE : errorCode);
    }
    return reported;
  }
}
