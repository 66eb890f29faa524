/** The model's active controller in isolation, with no quorum, network or clock. */
import type { BrokerConfig } from "../../../../src/model/kafka/config.ts";
import { MetadataImage, type PartitionImage } from "../../../../src/model/kafka/metadata/image.ts";
import { BrokerControl } from "../../../../src/model/kafka/quorum-controller/broker-control.ts";
import {
  type Changes,
  PartitionControl,
} from "../../../../src/model/kafka/quorum-controller/partition-control.ts";
import { ReassignmentControl } from "../../../../src/model/kafka/quorum-controller/reassignment-control.ts";
import {
  ControllerFault,
  type QuorumControllerRuntime,
} from "../../../../src/model/kafka/quorum-controller/runtime.ts";
import { TopicControl } from "../../../../src/model/kafka/quorum-controller/topic-control.ts";
import { kafkaDecisions } from "../../../../src/model/kafka/releases.ts";
import type { ReplacedByVariant } from "../../../../src/model/variants/registry.ts";
import {
  PREFERRED_ELECTION,
  RECOVERING,
  UNCLEAN_ELECTION,
} from "../../../../src/protocol/constants.ts";
import { MILLISECOND, RandomStream } from "../../../../src/sim/index.ts";
import { formatError } from "../errors.ts";
import { ManualTime } from "../manual-time.ts";
import type { ModelSide } from "../subject.ts";
import type { ControllerStep } from "./requests.ts";

type Of<Kind extends ControllerStep["kind"]> = Extract<ControllerStep, { readonly kind: Kind }>;

const SESSION_MS = 9_000;
/** Longer than any heartbeat may wait in the controller's queue. */
const TOO_LONG = 10_000 * MILLISECOND;
const TOPIC_RESOURCE = 2;

export class ControllerModel implements ModelSide<ControllerStep> {
  readonly image = new MetadataImage();
  /** Brokers that requested shutdown, and those that were allowed to shut down. */
  readonly stopping = new Map<number, "asks" | "gone">();
  readonly #time = new ManualTime();
  readonly #partitions: PartitionControl;
  readonly #brokers: BrokerControl;
  readonly #topics: TopicControl;
  readonly #reassignments: ReassignmentControl;
  readonly #incarnations = new Map<number, number>();
  readonly #lastHeartbeatAt = new Map<number, number>();

  constructor(config: BrokerConfig, variant: ReplacedByVariant) {
    const { image } = this;
    image.offset = 1;
    const context = this.#time.context(new RandomStream("ids", "1"));
    const runtime = {
      context,
      id: 0,
      config,
      decisions: kafkaDecisions(config, variant).quorumController,
      image,
      committed: image,
      write: (records) => {
        for (const record of records) image.apply(record);
      },
    } satisfies QuorumControllerRuntime;
    this.#partitions = new PartitionControl(runtime);
    this.#brokers = new BrokerControl(runtime, this.#partitions, (fence) => fence());
    this.#topics = new TopicControl(runtime);
    this.#reassignments = new ReassignmentControl(runtime, this.#partitions);
  }

  partition(of: {
    readonly topic: string;
    readonly partition: number;
  }): PartitionImage | undefined {
    return this.image.topicNamed(of.topic)?.partitions[of.partition];
  }

  /** Counts the sessions that could expire within `ms`. */
  sessionsUntil(ms: number): number {
    const end = this.#time.now + (ms + 1) * MILLISECOND;
    const ended = [...this.image.brokers.values()].filter(
      ({ id, fenced }) =>
        !fenced && (this.#lastHeartbeatAt.get(id) ?? 0) + SESSION_MS * MILLISECOND <= end,
    );
    return ended.length;
  }

  canHeartbeat(broker: number): boolean {
    const known = this.image.brokers.get(broker);
    return known !== undefined && (!known.fenced || this.stopping.get(broker) !== "gone");
  }

  decide(step: ControllerStep): string {
    this.#time.pass(MILLISECOND);
    try {
      return this.#response(step);
    } catch (error) {
      if (error instanceof ControllerFault) return "fault";
      throw error;
    }
  }

  #response(step: ControllerStep): string {
    switch (step.kind) {
      case "register":
        return this.#register(step);
      case "heartbeat":
        return this.#heartbeat(step);
      case "wait":
        return this.#pass(step.ms);
      case "silence":
        return this.#silence(step);
      case "create":
      case "grow":
      case "delete":
      case "configure":
        return this.#topic(step);
      case "alter-partition":
        return this.#alterPartition(step);
      case "elect":
        return this.#elect(step);
      case "reassign":
        return this.#reassign(step);
      case "balance":
        return this.#apply(this.#partitions.balance());
      case "elect-missing":
        return this.#apply(this.#partitions.electMissing());
    }
  }

  #apply({ records }: Changes): string {
    for (const record of records) this.image.apply(record);
    return "ok";
  }

  #epoch(broker: number, wrong = 0): number {
    return (this.image.brokers.get(broker)?.epoch ?? 0) + wrong;
  }

  // --- brokers ----------------------------------------------------------------------------------------

  #register({ broker: brokerId, sameLife = false, clean = false }: Of<"register">): string {
    const incarnation = (this.#incarnations.get(brokerId) ?? 0) + (sameLife ? 0 : 1);
    const previousBrokerEpoch = clean ? this.#epoch(brokerId) : -1;
    const incarnationId = String(incarnation);
    const who = { brokerId, clusterId: "c", incarnationId, rack: null, previousBrokerEpoch };
    const { errorCode } = this.#brokers.register(who);
    if (errorCode === 0) {
      this.#incarnations.set(brokerId, incarnation);
      this.#lastHeartbeatAt.set(brokerId, this.#time.now);
      if (!sameLife) this.stopping.delete(brokerId);
    }
    return formatError(errorCode);
  }

  #heartbeat(step: Of<"heartbeat">): string {
    const { broker: brokerId, wrongEpoch, read, wantFence = false, wantShutDown = false } = step;
    const registered = this.image.brokers.get(brokerId)?.registeredAt ?? 0;
    const all = this.image.offset - 1;
    const applied = read === undefined ? all : registered - (read === "nothing" ? 1 : 0);
    const { errorCode, ...is } = this.#brokers.heartbeat({
      brokerId,
      brokerEpoch: this.#epoch(brokerId, wrongEpoch),
      currentMetadataOffset: applied,
      wantFence,
      wantShutDown,
      offlineReplicas: [],
    });
    if (errorCode !== 0) return formatError(errorCode);
    this.#lastHeartbeatAt.set(brokerId, this.#time.now);
    if (wantShutDown) this.stopping.set(brokerId, is.shouldShutDown ? "gone" : "asks");
    const flags = ["isCaughtUp", "isFenced", "shouldShutDown"] as const;
    return ["ok", ...flags.filter((name) => is[name])].join();
  }

  #pass(ms: number): string {
    this.#time.jump(ms * MILLISECOND);
    return "ok";
  }

  #silence({ heard }: Of<"silence">): string {
    this.#time.pass((SESSION_MS + 500) * MILLISECOND);
    this.#time.waited = TOO_LONG;
    for (const brokerId of heard) {
      this.#brokers.heartbeat({
        brokerId,
        brokerEpoch: this.#epoch(brokerId),
        currentMetadataOffset: this.image.offset - 1,
        wantFence: false,
        wantShutDown: false,
        offlineReplicas: [],
      });
      this.#lastHeartbeatAt.set(brokerId, this.#time.now);
    }
    this.#time.waited = 0;
    return this.#pass(0);
  }

  // --- topics -----------------------------------------------------------------------------------------

  #topic(step: Of<"create" | "grow" | "delete" | "configure">): string {
    const { topic: name } = step;
    const common = { timeoutMs: 0, validateOnly: false };
    if (step.kind === "delete") {
      const { responses } = this.#topics.remove({ topics: [{ name }], timeoutMs: 0 });
      return formatError(responses[0]?.errorCode ?? -1);
    }
    if (step.kind === "grow") {
      const { count, replicas } = step;
      const topic = { name, count, assignments: [{ brokerIds: replicas }] };
      const { results } = this.#topics.grow({ topics: [topic], ...common });
      return formatError(results[0]?.errorCode ?? -1);
    }
    if (step.kind === "configure") {
      const { key, value = null } = step;
      const configs = [{ name: key, configOperation: value === null ? 1 : 0, value }];
      const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: name, configs }];
      const { responses } = this.#topics.configure({ resources, validateOnly: false });
      return formatError(responses[0]?.errorCode ?? -1);
    }
    const keys = ["min.insync.replicas", "unclean.leader.election.enable"] as const;
    const configs = keys.flatMap((key) => {
      const value = step[key];
      return value === undefined ? [] : [{ name: key, value }];
    });
    const assignments = step.replicas.split("/").map((list, partitionIndex) => {
      return { partitionIndex, brokerIds: list.split(",").map(Number) };
    });
    const topic = { name, numPartitions: -1, replicationFactor: -1, assignments, configs };
    const { topics } = this.#topics.create({ topics: [topic], ...common });
    return formatError(topics[0]?.errorCode ?? -1);
  }

  // --- partitions -------------------------------------------------------------------------------------

  #alterPartition(step: Of<"alter-partition">): string {
    const { broker, wrongEpoch, topic, partition: partitionIndex, newIsr, wrongEpochs = [] } = step;
    const { leaderEpoch, partitionEpoch, leaderRecoveryState = 0 } = step;
    const isrEpochs = newIsr.map((id, index) => {
      const wrong = wrongEpochs[index] ?? 0;
      return wrong === 9 ? -1 : this.#epoch(id, wrong);
    });
    const epochs = { leaderEpoch, partitionEpoch, isrEpochs };
    const common = { partitionIndex, ...epochs, leaderRecoveryState, newIsr };
    const topicId = this.image.topicNamed(topic)?.topicId ?? "none";
    const response = this.#partitions.alterPartition({
      brokerId: broker,
      brokerEpoch: this.#epoch(broker, wrongEpoch),
      topics: [{ topicId, partitions: [common] }],
    });
    if (response === null) return "NOT_CONTROLLER";
    return formatError(response.errorCode || (response.topics[0]?.partitions[0]?.errorCode ?? -1));
  }

  #elect({ type, topic, partition }: Of<"elect">): string {
    const electionType = type === "unclean" ? UNCLEAN_ELECTION : PREFERRED_ELECTION;
    const topicPartitions = [{ topic, partitions: [partition] }];
    const response = this.#partitions.electLeaders({ electionType, topicPartitions, timeoutMs: 0 });
    return formatError(response.replicaElectionResults[0]?.partitionResult[0]?.errorCode ?? -1);
  }

  #reassign(step: Of<"reassign">): string {
    const { topic: name, partition: partitionIndex } = step;
    const replicas: readonly number[] | null = step.replicas ?? null;
    const topics = [{ name, partitions: [{ partitionIndex, replicas }] }];
    const response = this.#reassignments.alter({ topics, timeoutMs: 0 });
    return formatError(response.responses[0]?.partitions[0]?.errorCode ?? -1);
  }

  // --- compared state ---------------------------------------------------------------------------------

  state(): string {
    let out = "brokers";
    for (let id = 1; id <= 6; id++) {
      const broker = this.image.brokers.get(id);
      if (broker === undefined) continue;
      const { fenced, inControlledShutdown } = broker;
      out += ` ${id}=${fenced ? "fenced" : inControlledShutdown ? "stopping" : "active"}`;
    }
    for (const name of [...this.image.topicIds.keys()].sort()) {
      for (const one of this.image.topicNamed(name)?.partitions ?? []) out += stateOf(one);
    }
    return out;
  }
}

function stateOf(partition: PartitionImage): string {
  const { topic, partition: index, leader, leaderEpoch, partitionEpoch } = partition;
  const some = (name: string, ids: readonly number[]) =>
    ids.length === 0 ? "" : ` ${name}=${ids}`;
  return (
    ` | ${topic}-${index} leader=${leader} leaderEpoch=${leaderEpoch} partitionEpoch=${partitionEpoch}` +
    ` replicas=${partition.replicas} isr=${partition.isr}` +
    some("addingReplicas", partition.addingReplicas) +
    some("removingReplicas", partition.removingReplicas) +
    some("eligibleLeaderReplicas", partition.eligibleLeaderReplicas) +
    some("lastKnownElr", partition.lastKnownElr) +
    (partition.leaderRecoveryState === RECOVERING ? " recovering=true" : "")
  );
}
