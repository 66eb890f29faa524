/**
 * A test cluster of real replica managers on the simulated network, with the test acting as
 * controller. ISR proposals are committed immediately unless `approve` decides otherwise. Records
 * are single letters: `produce(1, "a b")` appends two batches.
 */

import { ErrorCode } from "../../../../protocol/errors.ts";
import type { LeaderAndIsrPartitionState } from "../../../../protocol/messages/control.ts";
import type {
  FetchRequest,
  FetchResponse,
  ProducePartitionResponse,
  ProduceRequest,
} from "../../../../protocol/messages/data.ts";
import { type NewBatch, newBatch, type RecordBatch } from "../../../../protocol/records.ts";
import {
  type ProcessContext,
  type SimNode,
  World,
  type WorldOptions,
} from "../../../../sim/index.ts";
import { KAFKA_SERVICE } from "../../../protocol/service.ts";
import { replacedBy } from "../../../variants/registry.ts";
import { NetworkThread } from "../../broker/network-thread.ts";
import { type BrokerConfig, brokerConfig, type TopicOverrides, topicConfig } from "../../config.ts";
import type { IsrProposal, IsrResponse } from "../../contracts.ts";
import { LogManager } from "../../log/log-manager.ts";
import { InterBrokerChannel } from "../../network/broker-channel.ts";
import type { KafkaObservation } from "../../observations.ts";
import { kafkaDecisions } from "../../releases.ts";
import type { Partition } from "../partition.ts";
import { ReplicaManager } from "../replica-manager.ts";
import { serve } from "./wiring.ts";

export interface ClusterOptions {
  readonly brokers?: number;
  readonly partitions?: number;
  readonly config?: Partial<BrokerConfig>;
  readonly topic?: TopicOverrides;
  readonly variant?: string | null;
  readonly world?: Partial<WorldOptions>;
}

interface Member {
  readonly id: number;
  readonly node: SimNode;
  manager: ReplicaManager | null;
  logs: LogManager | null;
}

export interface PendingProduce {
  response: ProducePartitionResponse | null;
  disconnected: boolean;
}

/** The state as the controller would write it. */
interface Truth {
  leader: number;
  leaderEpoch: number;
  partitionEpoch: number;
  isr: readonly number[];
}

export class TestCluster {
  readonly world: World;
  readonly members: Member[] = [];
  readonly facts: { readonly at: number; readonly fact: KafkaObservation }[] = [];
  /** The controller's state, by partition. */
  readonly truth: Truth[] = [];
  /** The id of topic t, for the controller and all metadata caches. */
  topicId = "topic-t";
  readonly replicas: readonly number[];
  readonly alive = new Set<number>();
  /** The controller's error code for a proposal; null sends no response. */
  approve: (broker: number, proposal: IsrProposal) => number | null = () => ErrorCode.NONE;
  /** Proposals that got no response. */
  readonly unanswered: { proposal: IsrProposal; onResponse: (response: IsrResponse) => void }[] =
    [];
  readonly #options: ClusterOptions;
  readonly config: BrokerConfig;

  constructor(options: ClusterOptions = {}) {
    this.#options = options;
    this.config = brokerConfig(options.config ?? {});
    const asserts = options.variant === undefined;
    this.world = new World({ seed: "replicas", checked: true, asserts, ...options.world });
    this.world.observers.onAny((fact) =>
      this.facts.push({ at: this.world.now, fact: fact as KafkaObservation }),
    );
    const count = options.brokers ?? 3;
    // Node ids are broker ids: node 0 is the client's.
    this.world.addNode({ name: "client", group: "client", factory: () => ({}) });
    for (let id = 1; id <= count; id++) {
      const node = this.world.addNode({
        name: `broker-${id}`,
        group: "broker",
        factory: (context) => this.#start(id, context),
      });
      this.members.push({ id, node, manager: null, logs: null });
      this.alive.add(id);
    }
    this.replicas = this.members.map(({ id }) => id);
    for (let p = 0; p < (options.partitions ?? 1); p++) {
      this.truth.push({ leader: -1, leaderEpoch: -1, partitionEpoch: -1, isr: this.replicas });
    }
    for (const { node } of this.members) this.world.start(node);
  }

  #start(id: number, context: ProcessContext) {
    const member = this.member(id);
    const replaced = replacedBy(this.#options.variant ?? null);
    const decisions = kafkaDecisions(this.config, replaced);
    const config = topicConfig(this.config, this.#options.topic ?? {});
    const topicConfigs = { get: () => config, areRead: true };
    const logs = LogManager.open(context, id, this.config, topicConfigs, decisions.log);
    const manager = new ReplicaManager({
      context,
      brokerId: id,
      config: this.config,
      logs,
      metadata: {
        isAlive: (broker) => this.alive.has(broker),
        rackOf: () => null,
        isKnown: (broker) => this.alive.has(broker),
        mayJoin: (broker) => this.alive.has(broker),
        isEarlierIncarnation: () => false,
        hasBrokerEpochs: false,
        removals: 0,
        contains: (topic, partition) => topic === "t" && this.truth[partition] !== undefined,
        topicIdOf: (topic) => (topic === "t" ? this.topicId : null),
        leaderOf: (_, partition) => {
          const { leader, leaderEpoch } = this.truth[partition] as Truth;
          return { leaderId: leader, leaderEpoch };
        },
      },
      topicConfigs,
      isrChanger: { submit: (proposal, onResponse) => this.#propose(id, proposal, onResponse) },
      channelTo: (broker) =>
        new InterBrokerChannel(context, { nodeOf: (node) => node }, broker, ""),
      brokerEpoch: () => member.node.incarnation,
      decisions: decisions.replica,
    });
    member.manager = manager;
    member.logs = logs;
    const thread = new NetworkThread(context);
    context.listen(KAFKA_SERVICE, (connection) => serve(manager, connection, thread));
    return { shutdown: () => manager.shutdown(() => context.exit()) };
  }

  #propose(
    broker: number,
    proposal: IsrProposal,
    onResponse: (response: IsrResponse) => void,
  ): boolean {
    const errorCode = this.approve(broker, proposal);
    if (errorCode === null) {
      this.unanswered.push({ proposal, onResponse });
      return true;
    }
    this.world.at(this.world.now + 2000, () => this.respond(proposal, onResponse, errorCode));
    return true;
  }

  /** Commits a proposal, or rejects it with an error. */
  respond(
    proposal: IsrProposal,
    onResponse: (response: IsrResponse) => void,
    errorCode: number = ErrorCode.NONE,
  ): void {
    const truth = this.truth[proposal.partition] as Truth;
    if (errorCode === ErrorCode.NONE) {
      truth.isr = proposal.newIsr;
      truth.partitionEpoch++;
    }
    onResponse({
      errorCode,
      leaderId: truth.leader,
      leaderEpoch: truth.leaderEpoch,
      isr: truth.isr,
      partitionEpoch: truth.partitionEpoch,
    });
  }

  member(id: number): Member {
    return this.members[id - 1] as Member;
  }

  manager(id: number): ReplicaManager {
    return this.member(id).manager as ReplicaManager;
  }

  partition(id: number, index = 0): Partition {
    return this.manager(id).partition("t", index) as Partition;
  }

  log(id: number, index = 0) {
    return this.partition(id, index).log;
  }

  /** Lets `milliseconds` pass. */
  run(milliseconds: number): void {
    this.world.runUntil(this.world.now + milliseconds * 1000);
  }

  // --- the controller -------------------------------------------------------------------------------

  /** Elects a leader in the next epoch and notifies the given brokers, by default all live ones. */
  elect(
    leader: number,
    isr: readonly number[] = this.truth[0]!.isr,
    sendLeaderAndIsr = [...this.alive],
  ): void {
    for (const truth of this.truth) {
      truth.leader = leader;
      truth.leaderEpoch++;
      truth.partitionEpoch++;
      truth.isr = isr;
    }
    for (const id of sendLeaderAndIsr.sort()) this.sendLeaderAndIsr(id);
  }

  /** Sends the current state to one broker, modified by `change`. */
  sendLeaderAndIsr(id: number, change: Partial<LeaderAndIsrPartitionState> = {}): number[] {
    const response = this.manager(id).becomeLeaderOrFollower({
      controllerId: 0,
      controllerEpoch: 1,
      brokerEpoch: -1,
      liveLeaders: [],
      topicStates: [
        {
          topicName: "t",
          topicId: this.topicId,
          partitionStates: this.truth.map((truth, partitionIndex) => ({
            partitionIndex,
            controllerEpoch: 1,
            leader: truth.leader,
            leaderEpoch: truth.leaderEpoch,
            isr: truth.isr,
            partitionEpoch: truth.partitionEpoch,
            replicas: this.replicas,
            addingReplicas: [],
            removingReplicas: [],
            isNew: false,
            leaderRecoveryState: 0,
            ...change,
          })),
        },
      ],
    });
    return response.topics[0]!.partitionErrors.map(({ errorCode }) => errorCode);
  }

  kill(id: number): void {
    this.world.kill(this.member(id).node);
    this.alive.delete(id);
  }

  powerOff(id: number): void {
    this.world.powerOff(this.member(id).node);
    this.alive.delete(id);
  }

  start(id: number): void {
    this.world.start(this.member(id).node);
    this.alive.add(id);
  }

  // --- clients ------------------------------------------------------------------------------------

  /** Sends one produce request per word. The responses are filled in as they arrive. */
  produce(id: number, words: string, acks = -1, index = 0, timeoutMs = 30_000): PendingProduce[] {
    return words.split(" ").map((word) => this.send(id, batch(word), acks, index, timeoutMs));
  }

  send(id: number, records: RecordBatch, acks = -1, index = 0, timeoutMs = 30_000): PendingProduce {
    const sent: PendingProduce = { response: null, disconnected: false };
    const request: ProduceRequest = {
      transactionalId: null,
      acks,
      timeoutMs,
      transactionVersion: 0,
      topicData: [{ name: "t", partitionData: [{ index, records }] }],
    };
    this.member(id).node.context?.enter(() =>
      this.manager(id).produce(
        request,
        (response) => {
          sent.response = response?.responses[0]?.partitionResponses[0] ?? null;
        },
        () => {
          sent.disconnected = true;
        },
      ),
    );
    return sent;
  }

  /** Words below the high watermark, as a consumer gets them; or the error code. */
  consume(id: number, offset = 0, index = 0): string | number {
    const response = this.fetch(id, { fetchOffset: offset, partition: index });
    const partition = response.responses[0]!.partitions[0]!;
    if (partition.errorCode !== 0) return partition.errorCode;
    return wordsOf(partition.records);
  }

  /** A consumer's fetch without waiting. */
  fetch(id: number, requested: Partial<RequestedPartition>, from = -1): FetchResponse {
    let response: FetchResponse | null = null;
    this.manager(id).fetch(fetchRequest(requested, from, 0), (result) => {
      response = result;
    });
    return response as unknown as FetchResponse;
  }

  /** All words in a replica's log. */
  words(id: number, index = 0): string {
    const log = this.log(id, index);
    return log.segments
      .map((segment) => {
        const batches: RecordBatch[] = [];
        for (let i = 0; i < segment.length; i++) batches.push(segment.batch(i));
        return wordsOf(batches);
      })
      .filter((words) => words !== "")
      .join(" ");
  }

  factsOf<K extends KafkaObservation["kind"]>(
    kind: K,
    broker?: number,
  ): Extract<KafkaObservation, { kind: K }>[] {
    const found: Extract<KafkaObservation, { kind: K }>[] = [];
    for (const { fact } of this.facts) {
      if (fact.kind !== kind) continue;
      if (broker !== undefined && (fact as { broker: number }).broker !== broker) continue;
      found.push(fact as Extract<KafkaObservation, { kind: K }>);
    }
    return found;
  }
}

type RequestedPartition = FetchRequest["topics"][number]["partitions"][number];

export function fetchRequest(
  requested: Partial<RequestedPartition>,
  replicaId: number,
  maxWaitMs: number,
): FetchRequest {
  return {
    replicaState: { replicaId, replicaEpoch: -1 },
    maxWaitMs,
    minBytes: 1,
    maxBytes: 1_000_000,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: -1,
    forgottenTopicsData: [],
    topics: [
      {
        topic: "t",
        topicId: "",
        partitions: [
          {
            partition: 0,
            currentLeaderEpoch: -1,
            fetchOffset: 0,
            lastFetchedEpoch: -1,
            logStartOffset: 0,
            partitionMaxBytes: 1_000_000,
            ...requested,
          },
        ],
      },
    ],
  };
}

export function wordsOf(batches: readonly RecordBatch[]): string {
  return batches.map(({ records }) => records.map(({ value }) => value).join("")).join(" ");
}

/** A batch with one record per letter. */
export function batch(word: string, more: Omit<NewBatch, "records"> = {}): RecordBatch {
  const records = [...word].map((value) => ({ timestamp: 1000, key: null, value, headers: [] }));
  return newBatch({ records, ...more });
}
