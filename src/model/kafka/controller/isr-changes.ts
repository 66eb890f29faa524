/**
 * The controller's handling of ISR changes: AlterPartition requests [ISR-2..4], and notifications
 * from leaders that write the state znodes themselves [ZK-40].
 */

import { RECOVERED } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type {
  AlterPartitionRequest,
  AlterPartitionResponse,
} from "../../../protocol/messages/control.ts";
import type { Flow } from "../../../sim/index.ts";
import { ZkCode } from "../../zookeeper/txn.ts";
import type { IsrProposalAccepted } from "../quorum/steps.ts";
import { ISR_CHANGES } from "../zookeeper/paths.ts";
import { decodeIsrChange, type Leadership } from "../zookeeper/znodes.ts";
import { assertProposalAccepted } from "./assertions.ts";
import type { BrokerChanges } from "./broker-changes.ts";
import type { PartitionRecord } from "./context.ts";
import { checkProposal } from "./isr-proposals.ts";
import { readStates } from "./partition-state-machine.ts";
import type { Reassignments } from "./reassignments.ts";
import type { ControllerRuntime } from "./runtime.ts";

type TopicProposals = AlterPartitionRequest["topics"][number];
type PartitionProposal = TopicProposals["partitions"][number];
type PartitionResponse = AlterPartitionResponse["topics"][number]["partitions"][number];

export class IsrChanges {
  readonly #runtime: ControllerRuntime;
  readonly #brokers: BrokerChanges;
  readonly #reassignments: Reassignments;

  constructor(runtime: ControllerRuntime, brokers: BrokerChanges, reassignments: Reassignments) {
    this.#runtime = runtime;
    this.#brokers = brokers;
    this.#reassignments = reassignments;
  }

  /** Handles a request of a broker while this controller is active. */
  *alter(request: AlterPartitionRequest): Flow<AlterPartitionResponse> {
    const { context, store } = this.#runtime;
    const sender = context.broker(request.brokerId);
    if (sender === undefined || sender.epoch !== request.brokerEpoch) {
      return { errorCode: ErrorCode.STALE_BROKER_EPOCH, topics: [] };
    }
    /** By topic and position in the request; null if the write below decides. */
    const responses: (PartitionResponse | null)[][] = [];
    const writes: { record: PartitionRecord; state: Leadership }[] = [];
    for (const { topicId, partitions } of request.topics) {
      const topic = context.topicById(topicId);
      responses.push(
        partitions.map((proposal) => {
          const record = topic?.partitions[proposal.partitionIndex];
          const response = this.#judge(record, proposal, topic === undefined);
          if (response === null && record !== undefined) {
            this.#reportAccepted(record, request);
            writes.push({ record, state: this.#proposed(record, proposal) });
          }
          return response;
        }),
      );
    }
    const results = yield* store.writePartitionStates(
      writes.map(({ record }) => record),
      writes.map(({ state }) => state),
      context.epochVersion,
    );
    const touched: PartitionRecord[] = [];
    let position = 0;
    const topics = request.topics.map(({ topicId, partitions }, t) => ({
      topicId,
      partitions: partitions.map((proposal, p) => {
        const judged = responses[t]?.[p] ?? null;
        if (judged !== null) return judged;
        const { record } = writes[position] as { record: PartitionRecord };
        const { code, state } = results[position] as { code: ZkCode; state: Leadership | null };
        position++;
        if (state === null) return reject(proposal, writeError(code));
        record.leadership = state;
        touched.push(record);
        return accept(proposal, state);
      }),
    }));
    if (touched.length > 0) {
      this.#brokers.sendUpdateMetadata(context.registeredIds(), touched);
      const moving = touched.filter((record) => context.partitionsBeingReassigned.has(record));
      if (moving.length > 0) {
        this.#runtime.enqueue("PartitionReassignmentIsrChange", () =>
          this.#reassignments.isrChanged(moving),
        );
      }
    }
    return { errorCode: ErrorCode.NONE, topics };
  }

  /** With ZooKeeper, only the sender's broker epoch is checked. */
  #reportAccepted({ topic, partition }: PartitionRecord, request: AlterPartitionRequest): void {
    const { brokerId: broker, brokerEpoch: proposedEpoch } = request;
    const registeredEpoch = this.#runtime.context.broker(broker)?.epoch ?? -1;
    const members = [{ broker, proposedEpoch, registeredEpoch }];
    this.#runtime.process.observeStep<IsrProposalAccepted>({
      kind: "IsrProposalAccepted",
      topic,
      partition,
      members,
    });
  }

  /** Validates a proposal against the cached state. Returns null if it should be written [ISR-3]. */
  #judge(
    record: PartitionRecord | undefined,
    proposal: PartitionProposal,
    unknownTopic: boolean,
  ): PartitionResponse | null {
    const current = record?.leadership ?? null;
    if (record === undefined || current === null) {
      return reject(
        proposal,
        unknownTopic ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      );
    }
    const { context, decisions } = this.#runtime;
    const outcome = checkProposal(current, proposal, (id) => context.isLive(id), decisions);
    if (outcome === "write") return null;
    return outcome === "unchanged" ? accept(proposal, current) : reject(proposal, outcome);
  }

  #proposed(record: PartitionRecord, proposal: PartitionProposal): Leadership {
    const current = record.leadership as Leadership;
    assertProposalAccepted(this.#runtime, current, proposal);
    return {
      leader: current.leader,
      leaderEpoch: current.leaderEpoch,
      isr: proposal.newIsr,
      leaderRecoveryState: proposal.leaderRecoveryState,
      controllerEpoch: this.#runtime.context.epoch,
      partitionEpoch: proposal.partitionEpoch,
    };
  }

  /** IsrChangeNotification: refreshes the cache after leaders wrote states themselves. */
  *notified(): Flow<void> {
    const { context, store } = this.#runtime;
    const names = yield* store.children(ISR_CHANGES);
    const notes = yield* store.notifications(ISR_CHANGES, names);
    const records = new Set<PartitionRecord>();
    for (const { data } of notes) {
      for (const { topic, partition } of decodeIsrChange(data)) {
        const record = context.partition(topic, partition);
        if (record !== undefined) records.add(record);
      }
    }
    for (const { record, state } of yield* readStates(this.#runtime, [...records])) {
      record.leadership = state;
    }
    if (records.size > 0) {
      this.#brokers.sendUpdateMetadata(context.registeredIds(), [...records]);
      // This is the only way to learn of ISR changes by leaders on an older protocol version.
      yield* this.#reassignments.isrChanged([...records]);
    }
    yield* store.deleteChildren(ISR_CHANGES, names, context.epochVersion);
  }
}

function writeError(code: ZkCode): number {
  return code === ZkCode.BADVERSION
    ? ErrorCode.INVALID_UPDATE_VERSION
    : ErrorCode.UNKNOWN_SERVER_ERROR;
}

function accept(proposal: PartitionProposal, state: Leadership): PartitionResponse {
  return {
    partitionIndex: proposal.partitionIndex,
    errorCode: ErrorCode.NONE,
    leaderId: state.leader,
    leaderEpoch: state.leaderEpoch,
    isr: state.isr,
    leaderRecoveryState: state.leaderRecoveryState,
    partitionEpoch: state.partitionEpoch,
  };
}

function reject(proposal: PartitionProposal, errorCode: number): PartitionResponse {
  return {
    partitionIndex: proposal.partitionIndex,
    errorCode,
    leaderId: -1,
    leaderEpoch: -1,
    isr: [],
    leaderRecoveryState: RECOVERED,
    partitionEpoch: -1,
  };
}
