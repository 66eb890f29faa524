/** Changes the partitions that a group member owns, and calls its rebalance listener. */
import type { Flow } from "../../../../sim/index.ts";
import type { RebalanceListener, TopicPartition } from "../../api.ts";
import { observe } from "../../observe.ts";
import type { AssignedCallbackStep } from "../../steps.ts";
import type { Membership } from "./member-state.ts";
import type { GroupClientParts } from "./starts.ts";

/** Returns the partitions of `all` that are not among `others`. */
export function without<T extends TopicPartition>(
  all: readonly T[],
  others: readonly TopicPartition[],
): T[] {
  return all.filter(
    (one) =>
      !others.some(({ topic, partition }) => topic === one.topic && partition === one.partition),
  );
}

export class Ownership {
  listener: RebalanceListener = {};
  readonly #parts: GroupClientParts;
  readonly #member: Membership;

  constructor(parts: GroupClientParts, member: Membership) {
    this.#parts = parts;
    this.#member = member;
  }

  get owned(): TopicPartition[] {
    return this.#parts.subscription.partitions.map(({ topic, partition }) => ({
      topic,
      partition,
    }));
  }

  /** The partitions stay assigned while the listener runs, so that it can commit them. */
  *giveUp(partitions: readonly TopicPartition[], lost: boolean): Flow<void> {
    const { subscription } = this.#parts;
    this.#report(lost ? "lost" : "revoked", partitions);
    const { onPartitionsLost, onPartitionsRevoked } = this.listener;
    const callback = lost ? (onPartitionsLost ?? onPartitionsRevoked) : onPartitionsRevoked;
    if (callback !== undefined) yield* callback(partitions);
    subscription.assign(without(subscription.partitions, partitions));
  }

  /** Replaces the assignment. The listener is called even if nothing was added. */
  *take(assigned: readonly TopicPartition[]): Flow<void> {
    const { subscription, updater, network, clientId: consumer } = this.#parts;
    const added = without(assigned, this.owned);
    for (const { topic } of assigned) updater.addTopic(topic);
    subscription.assign(assigned);
    this.#report("assigned", added);
    const { onPartitionsAssigned } = this.listener;
    if (onPartitionsAssigned === undefined) return;
    const step = { kind: "AssignedCallbackStep", consumer, partitions: added } as const;
    network.context.observeStep<AssignedCallbackStep>({ ...step, hasReturned: false });
    yield* onPartitionsAssigned(added);
    network.context.observeStep<AssignedCallbackStep>({ ...step, hasReturned: true });
  }

  #report(change: "assigned" | "revoked" | "lost", partitions: readonly TopicPartition[]): void {
    const { network, clientId: consumer, config } = this.#parts;
    observe(network.context, {
      kind: "AssignmentChanged",
      consumer,
      group: config["group.id"],
      generation: this.#member.generation.id,
      change,
      partitions,
    });
  }
}
