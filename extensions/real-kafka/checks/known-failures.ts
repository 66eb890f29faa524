/** Recognizes the exceptions that known bugs cause in real Kafka, so that their waivers apply. */
import type { Finding } from "../../../src/checks/finding.ts";
import type { KafkaShadow } from "../../../src/checks/invariants/shadow/kafka-shadow.ts";
import type {
  CoordinatorLoadFailed,
  GroupConversionFailed,
  GroupRecordTooLarge,
} from "../../../src/model/kafka/coordinator/steps.ts";
import type { KafkaObservation } from "../../../src/model/kafka/observations.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../../src/model/protocol/internal-topics.ts";
import type { RequestBody, ResponseBody } from "../../../src/protocol/apis.ts";
import type { Micros, SimNode, World } from "../../../src/sim/index.ts";
import type { LoggedError } from "../decode/error-log.ts";
import { hasServerError } from "../decode/server-errors.ts";

/** The fields that connect a KafkaStaysUp finding to a waiver. */
export type FailureSubject = Pick<
  Finding,
  "excusedAs" | "topic" | "partition" | "brokers" | "group"
>;

type Fault = Extract<KafkaObservation, { kind: "ControllerFault" }>;

const LOAD_FAILED =
  /id=\d+\] Failed to load metadata from __consumer_offsets-(\d+) .*Replaying record/;

const TRANSACTIONS_FAILED =
  /Uncaught exception in scheduled task 'load-txns-for-partition-\S+-(\d+)/;

const METADATA_FAULT = "Encountered metadata loading fault";
const CONTROLLER_MOVED = "ControllerMovedException";
const WRITES_ZNODES = ["CreateTopics", "CreatePartitions", "DeleteTopics"];

const EMPTY_MIGRATION_STATE = /NullPointerException[\s\S]*MigrationZNode\$\.decode/;
const STALE_MIGRATION_STATE = /BadVersion for \/migration[\s\S]*MigrateMetadataEvent/;

/** Only a node that knows the leader gets this far in that state. Kafka 3.9 does not print the leader. */
const UNATTACHED_WITH_LEADER = new RegExp(
  String.raw`Expected to be Follower, but the current state is Unattached\w*\(epoch=\d+` +
    String.raw`(?:, leaderId=Optional\w*\[(\d+)\])?.*voters=\[([^\]]*)\]`,
);

/** The classic group has no assignor yet, or a joining member lacks it. */
const CONVERSION_FAILED = [
  /NoSuchElementException: No value present[\s\S]*ConsumerGroup\.fromClassicGroup/,
  /IllegalArgumentException: Member does not support protocol[\s\S]*ConsumerGroup\.fromClassicGroup/,
];

/** The coordinators of Kafka 3 and 4 respond to this with UNKNOWN_SERVER_ERROR on purpose [GRP-41]. */
const GROUP_TOO_LARGE =
  /metadata message for group .* due to \S+RecordTooLarge|__consumer_offsets-\d+ because it is larger than/;

/** Returns the name of the partition, if one of Kafka's errors says that it is in two log directories. */
export function duplicateLogIn(error: string): string | undefined {
  return /Duplicate log directories for (\S+)/.exec(error)?.[1];
}

export class KnownFailures {
  readonly #world: World;
  readonly #shadow: KafkaShadow;
  /** Maps Kafka's message to the model's, for each exception whose cause has occurred. */
  readonly #possible = new Map<string, Pick<Fault, "problem" | "reason">>();
  readonly #registeredAt = new Map<number, Micros>();

  constructor(world: World, shadow: KafkaShadow) {
    this.#world = world;
    this.#shadow = shadow;
    shadow.view.quorum.onCommitted(({ records }) => {
      if (!records.some(({ type }) => type === "ClearElr")) return;
      const reason = "a broker is eligible in a topic that is deleted";
      this.#possible.set("existed in isrMembers, but not in the topics map", {
        problem: "eligible-in-deleted-topic",
        reason,
      });
    });
    world.observers.on("BrokerRegistered", ({ broker }, _node, at) => {
      this.#registeredAt.set(broker, at);
    });
    world.observers.on("ReassignmentStarted", ({ replaces }) => {
      const reason = "the last known leader of a partition has no replica of it";
      if (replaces)
        this.#possible.set("is not assigned to this partition", {
          problem: "not-a-replica",
          reason,
        });
    });
  }

  /** Called for every error that a node logs. */
  logged(node: SimNode, { message }: LoggedError): void {
    if (message.includes(METADATA_FAULT))
      this.#world.observeStep({ kind: "MetadataLoadFailed" }, node.id);
    const [, ofTransactions] = TRANSACTIONS_FAILED.exec(message) ?? [];
    const [, partition = ofTransactions] = LOAD_FAILED.exec(message) ?? [];
    const broker = partition === undefined ? undefined : this.#brokerOn(node);
    if (broker === undefined) return;
    const topic = ofTransactions === undefined ? OFFSETS_TOPIC : TRANSACTIONS_TOPIC;
    const place = { broker, topic, partition: Number(partition) };
    const step: CoordinatorLoadFailed = { kind: "CoordinatorLoadFailed", ...place };
    this.#world.observeStep(step, node.id);
  }

  /**
   * True if ZooKeeper has fenced a write of a controller that another one has replaced. It then responds to
   * AlterPartition with UNKNOWN_SERVER_ERROR, and the leader retries. Any migration can show this.
   */
  isDeposed(node: SimNode, { trace }: LoggedError): boolean {
    if (!trace.some((line) => line.includes(CONTROLLER_MOVED))) return false;
    const { nodes, view } = this.#shadow;
    return nodes.get(view.planes.zookeeper.controller ?? -1) !== node.id;
  }

  /**
   * True if a broker handles this API in ZooKeeper, and has been without a session since the request arrived.
   * `AdminZkClient` wraps the failure of its write in an exception that has no error code and is not logged.
   */
  hasLostSession(node: SimNode, api: string, arrivedAt: Micros): boolean {
    const { nodes, view } = this.#shadow;
    if (!WRITES_ZNODES.includes(api) || view.planes.inCharge !== "zookeeper") return false;
    const broker = [...view.liveBrokers].find((id) => nodes.get(id) === node.id);
    return broker === undefined || (this.#registeredAt.get(broker) ?? 0) > arrivedAt;
  }

  /** `caller` is the broker whose request has failed, or -1. `group` is that of a failed SyncGroup. */
  ofError(
    node: SimNode,
    error: LoggedError | null,
    caller: number,
    group?: string,
  ): FailureSubject {
    if (error === null) return {};
    const partition = duplicateLogIn(error.trace.join("\n"));
    if (partition !== undefined)
      return { excusedAs: { kind: "duplicate-log", node: node.id, partition } };
    const [, leader, voters] = UNATTACHED_WITH_LEADER.exec(error.trace.join("\n")) ?? [];
    if (voters === "" || (leader !== undefined && !voters?.split(", ").includes(leader))) {
      this.#world.observeStep({ kind: "VotersMissing" }, node.id);
      return { excusedAs: { kind: "voters-missing", node: node.id } };
    }
    if (node.group !== "controller") return this.#ofCoordinator(node, error, group);
    if (EMPTY_MIGRATION_STATE.test(error.trace.join("\n")))
      return { excusedAs: "unreadable-migration-state" };
    if (STALE_MIGRATION_STATE.test(error.trace.join("\n"))) return { excusedAs: "copy-aborted" };
    const [, known] =
      [...this.#possible].find(([message]) => error.trace.some((line) => line.includes(message))) ??
      [];
    if (known === undefined) return {};
    const broker = this.#shadow.view.controller ?? -1;
    const fault: KafkaObservation = { kind: "ControllerFault", broker, caller, ...known };
    this.#world.observe(fault, node.id);
    return { excusedAs: "BrokersComeAndGo" };
  }

  #brokerOn(node: SimNode): number | undefined {
    return [...this.#shadow.nodes].find(([, id]) => id === node.id)?.[0];
  }

  #ofCoordinator(node: SimNode, { message, trace }: LoggedError, group?: string): FailureSubject {
    const broker = this.#brokerOn(node);
    if (broker === undefined) return {};
    if (group !== undefined && GROUP_TOO_LARGE.test(message)) {
      const step: GroupRecordTooLarge = { kind: "GroupRecordTooLarge", broker, group };
      this.#world.observeStep(step, node.id);
      return { excusedAs: "unformed-group" };
    }
    const isKnown = CONVERSION_FAILED.some((pattern) => pattern.test(trace.join("\n")));
    if (!isKnown) return {};
    const step: GroupConversionFailed = { kind: "GroupConversionFailed", broker };
    this.#world.observeStep(step, node.id);
    return { excusedAs: "failed-conversion" };
  }

  /** The controller throws if it adds an eligible former replica to a partition without a leader. */
  ofReassignment(
    { topics }: RequestBody["AlterPartitionReassignments"],
    { responses }: ResponseBody["AlterPartitionReassignments"],
  ): FailureSubject {
    for (const { name: topic, partitions } of responses) {
      const partition = partitions.find(hasServerError)?.partitionIndex;
      if (partition === undefined) continue;
      const { state, assigned } = this.#shadow.partition(topic, partition);
      const requested = topics.find(({ name }) => name === topic)?.partitions ?? [];
      const target = requested.find(({ partitionIndex }) => partitionIndex === partition)?.replicas;
      const former = target?.find((id) => state?.eligible?.includes(id) && !assigned?.includes(id));
      if (former === undefined || state?.isr.length !== 0) return {};
      return { excusedAs: "EligibleReplicasComplete", topic, partition, brokers: [former] };
    }
    return {};
  }
}
