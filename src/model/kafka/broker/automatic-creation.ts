/**
 * Automatic topic creation [CTL-77]. With ZooKeeper, the broker that got the request writes the
 * znodes and reports the outcome. With KRaft, it forwards the request and responds without waiting.
 */

import type { ResponseBody } from "../../../protocol/apis.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { CreatableTopic } from "../../../protocol/messages/admin.ts";
import type { Flow, ProcessContext } from "../../../sim/index.ts";
import type { TopicCreation } from "./control-plane.ts";
import { illegalName } from "./topic-validation.ts";

/** A topic with the broker's defaults. */
export function defaultTopic(name: string): CreatableTopic {
  return { name, numPartitions: -1, replicationFactor: -1, assignments: [], configs: [] };
}

export class AutomaticCreation {
  readonly #context: ProcessContext;
  readonly #creator: TopicCreation;
  /** Topics that this broker is currently creating. */
  readonly #creating = new Set<string>();

  constructor(context: ProcessContext, creator: TopicCreation) {
    this.#context = context;
    this.#creator = creator;
  }

  /** Creates the topics and returns, by name, the error code that the client gets in the meantime. */
  *create(topics: readonly CreatableTopic[]): Flow<ReadonlyMap<string, number>> {
    const reported = new Map<string, number>();
    for (const { name } of topics)
      reported.set(name, illegalName(name)?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const free = topics.filter(
      ({ name }) => illegalName(name) === null && !this.#creating.has(name),
    );
    if (free.length === 0) return reported;
    for (const { name } of free) this.#creating.add(name);
    if (this.#creator.isForwarded) {
      this.#context.spawn("forwarded creation", this.#request(free));
      return reported;
    }
    for (const { name, errorCode } of yield* this.#request(free)) {
      // Another broker may have been faster.
      const created = errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS;
      reported.set(name, created ? ErrorCode.LEADER_NOT_AVAILABLE : errorCode);
    }
    return reported;
  }

  *#request(topics: readonly CreatableTopic[]): Flow<ResponseBody["CreateTopics"]["topics"]> {
    // Do not wait for leaders, because the client retries.
    const response = yield* this.#creator.create({ topics, timeoutMs: 0, validateOnly: false });
    for (const { name } of topics) this.#creating.delete(name);
    return response.topics;
  }
}
