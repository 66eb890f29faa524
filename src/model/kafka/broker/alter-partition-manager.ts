/**
 * Sends the ISR proposals of this broker's leaders [ISR-6]. Each partition has at most one pending
 * proposal, and the broker has one AlterPartition request in flight, which carries all of them.
 */

import { ErrorCode } from "../../../protocol/errors.ts";
import type {
  AlterPartitionRequest,
  AlterPartitionResponse,
} from "../../../protocol/messages/control.ts";
import { MILLISECOND, type ProcessContext, type Timer } from "../../../sim/index.ts";
import type { IsrChanger, IsrProposal, IsrResponse } from "../contracts.ts";
import type { IsrProposalsSent } from "../duty-steps.ts";
import type { ReplicaDecisions } from "../replica/decisions.ts";
import type { ControllerRequests } from "./control-plane.ts";

const RETRY_DELAY = 50 * MILLISECOND;
/**
 * Kafka resends a rejected proposal immediately. That can go on forever if ZooKeeper lost state and
 * the controller has older epochs than the leader. Retrying faster than this only adds millions of
 * events.
 */
const REPETITION_DELAY = 10 * MILLISECOND;

interface Pending {
  readonly proposal: IsrProposal;
  readonly onResponse: (response: IsrResponse) => void;
}

export class AlterPartitionManager implements IsrChanger {
  readonly #context: ProcessContext;
  readonly #brokerId: number;
  readonly #brokerEpoch: () => number;
  readonly #controller: ControllerRequests;
  readonly #retry: Timer;
  readonly #decisions: ReplicaDecisions;
  /** By topic id and partition, in order of submission. */
  readonly #pending = new Map<string, Pending>();
  #inFlight = false;
  /** The proposal whose response is being delivered. */
  #delivering: IsrProposal | null = null;

  constructor(
    context: ProcessContext,
    brokerId: number,
    brokerEpoch: () => number,
    controller: ControllerRequests,
    decisions: ReplicaDecisions,
  ) {
    this.#context = context;
    this.#decisions = decisions;
    this.#brokerId = brokerId;
    this.#brokerEpoch = brokerEpoch;
    this.#controller = controller;
    this.#retry = context.timer(() => this.#send());
  }

  submit(proposal: IsrProposal, onResponse: (response: IsrResponse) => void): boolean {
    const key = keyOf(proposal.topicId, proposal.partition);
    if (this.#pending.has(key)) return false;
    this.#pending.set(key, { proposal, onResponse });
    if (proposal === this.#delivering && !this.#retry.armed) this.#retry.set(REPETITION_DELAY);
    if (!this.#inFlight && !this.#retry.armed) this.#send();
    return true;
  }

  #send(): void {
    if (this.#inFlight || this.#pending.size === 0) return;
    this.#inFlight = true;
    const sent = [...this.#pending.values()];
    const request: AlterPartitionRequest = {
      brokerId: this.#brokerId,
      brokerEpoch: this.#brokerEpoch(),
      topics: groupByTopic(sent),
    };
    this.#report(false);
    this.#controller.send("AlterPartition", request, (response) => {
      this.#inFlight = false;
      if (response?.errorCode !== ErrorCode.NONE) this.#report(true);
      if (response === null && !this.#decisions.repeatsProposals()) return;
      if (response === null || response.errorCode !== ErrorCode.NONE) {
        // Resend everything to the controller at that time.
        this.#retry.set(RETRY_DELAY);
        return;
      }
      this.#deliver(response);
      if (!this.#retry.armed) this.#send();
    });
  }

  #report(hasFailed: boolean): void {
    this.#context.observeStep<IsrProposalsSent>({ kind: "IsrProposalsSent", hasFailed });
  }

  #deliver(response: AlterPartitionResponse): void {
    for (const { topicId, partitions } of response.topics) {
      for (const result of partitions) {
        const key = keyOf(topicId, result.partitionIndex);
        const pending = this.#pending.get(key);
        if (pending === undefined) continue;
        // Remove it first, because the leader may immediately propose again.
        this.#pending.delete(key);
        const { errorCode, leaderId, leaderEpoch, isr, partitionEpoch } = result;
        this.#delivering = pending.proposal;
        pending.onResponse({ errorCode, leaderId, leaderEpoch, isr, partitionEpoch });
        this.#delivering = null;
      }
    }
  }
}

function keyOf(topicId: string, partition: number): string {
  return `${topicId}/${partition}`;
}

function groupByTopic(sent: readonly Pending[]): AlterPartitionRequest["topics"] {
  type Partition = AlterPartitionRequest["topics"][number]["partitions"][number];
  const topics = new Map<string, Partition[]>();
  for (const { proposal } of sent) {
    const { partition: partitionIndex, leaderEpoch, newIsr, leaderRecoveryState } = proposal;
    const { topicId, partitionEpoch, isrEpochs } = proposal;
    let partitions = topics.get(topicId);
    if (partitions === undefined) {
      partitions = [];
      topics.set(topicId, partitions);
    }
    const requested = { partitionIndex, leaderEpoch, newIsr, leaderRecoveryState, partitionEpoch };
    partitions.push(isrEpochs === undefined ? requested : { ...requested, isrEpochs });
  }
  return [...topics].map(([topicId, partitions]) => ({ topicId, partitions }));
}
