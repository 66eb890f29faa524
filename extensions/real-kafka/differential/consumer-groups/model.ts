/**
 * The model's group coordinator with changing topics, plus what members on the consumer protocol
 * have received. Steps write a partition as `3.0`, where 3 is the number in its topic ID.
 */
import type { BrokerConfig } from "../../../../src/model/kafka/config.ts";
import {
  decodeAssignment,
  encodeAssignment,
  type GroupPartition,
} from "../../../../src/model/protocol/consumer-protocol.ts";
import { javaBucket } from "../../../../src/model/protocol/internal-topics.ts";
import type { ReplacedByVariant } from "../../../../src/model/variants/registry.ts";
import { ErrorCode } from "../../../../src/protocol/errors.ts";
import type {
  ConsumerGroupHeartbeatResponse,
  DescribedConsumerGroup,
  TopicIdPartitions,
} from "../../../../src/protocol/messages/groups.ts";
import { MILLISECOND, type Micros } from "../../../../src/sim/index.ts";
import { formatError } from "../errors.ts";
import { GroupModel, groupId } from "../groups/model.ts";
import type { GroupStep, Join, Sync } from "../groups/requests.ts";
import { brief } from "../groups/scripted-random.ts";
import type { RandomStep } from "../subject.ts";

/** A ConsumerGroupHeartbeat. Absent fields are sent as unchanged. */
export interface Beat extends RandomStep {
  readonly kind: "beat";
  readonly client: string;
  readonly memberId: string;
  readonly epoch: number;
  readonly instance: string | undefined;
  readonly rebalance?: number;
  readonly topics?: string;
  readonly pattern?: string;
  readonly assignor?: string | undefined;
  readonly owned?: string | undefined;
  /** The client does not receive the response. */
  readonly lost?: boolean;
}

/** Creates or grows a topic, or deletes it if there are no partitions. */
export interface TopicStep extends RandomStep {
  readonly kind: "topic";
  readonly name: string;
  readonly id: number;
  readonly partitions: number;
}

export type ConsumerGroupStep = GroupStep | Beat | TopicStep;

export interface Consumer {
  memberId: string;
  epoch: number;
  /** The last assignment that it received, and the one that it has acknowledged. */
  assigned: string;
  owned: string;
}

type Topics = Map<string, { readonly id: number; readonly partitions: number }>;

/** Topic IDs are below 16, so their text and Java's hash maps put them in the same order. */
export const LAST_TOPIC_ID = 15;

const textOf = (id: number): string => `${"A".repeat(20)}${"ABCD"[id >> 2]}${"AQgw"[id & 3]}`;
const numberOf = (id: string): number =>
  "ABCD".indexOf(id[20] as string) * 4 + "AQgw".indexOf(id[21] as string);
export const items = (list: string): string[] => list.split("+").filter((item) => item !== "");
const sorted = (all: readonly string[]): string => [...all].sort().join("+");

function numbered(topics: readonly TopicIdPartitions[]): string {
  return sorted(
    topics.flatMap((one) => one.partitions.map((n) => `${numberOf(one.topicId)}.${n}`)),
  );
}

function withIds(list: string): TopicIdPartitions[] {
  return items(list).map((item) => {
    const [id = 0, partition = 0] = item.split(".").map(Number);
    return { topicId: textOf(id), partitions: [partition] };
  });
}

function named(list = ""): GroupPartition[] {
  return items(list).map((item) => ({
    topic: item[0] as string,
    partition: Number(item.slice(2)),
  }));
}

export class ConsumerGroupModel extends GroupModel {
  readonly topics: Topics;
  createdTopics = 0;
  readonly consumers = new Map<string, Consumer>();
  /** The number of member IDs that consumers have used. */
  incarnations = 0;
  #isOpen = false;
  readonly #sessionMs: number;
  /** When the sessions that were restarted by loading a group with classic members expire. */
  #tiedAt: Micros = Infinity;

  constructor(config: BrokerConfig, variant: ReplacedByVariant) {
    const topics: Topics = new Map();
    super(config, variant, {
      contains: (name, partition) => partition < (topics.get(name)?.partitions ?? 0),
      topicIdOf: (name) => (topics.has(name) ? textOf(topics.get(name)?.id ?? 0) : null),
      topicNames: () => [...topics.keys()].sort(),
      partitionCount: (name) => topics.get(name)?.partitions ?? 0,
    });
    this.topics = topics;
    this.#sessionMs = config["group.consumer.session.timeout.ms"];
    this.time.advance(MILLISECOND);
  }

  override get isOpen(): boolean {
    return this.#isOpen || super.isOpen;
  }

  override decide(step: ConsumerGroupStep): string {
    const before = this.#members();
    let responses: string;
    if (step.kind === "beat") responses = this.during(1, () => this.#beat(step));
    else if (step.kind === "topic") responses = this.during(1, () => this.#topic(step));
    else responses = super.decide(step);
    const after = this.#members();
    const { now } = this.time;
    if (step.kind === "move") {
      this.coordinator.topicsChanged([...this.topics.keys()]);
      const isMixed = after.some(({ memberType }) => memberType === 0);
      this.#tiedAt = isMixed ? now + this.#sessionMs * MILLISECOND : Infinity;
    }
    // The history of a hash table orders the members of one bucket, and sessions that expire
    // together. The latter decides whether the group is downgraded on the way.
    for (const members of [before, after]) {
      const buckets = new Set(members.map(({ memberId }) => javaBucket(memberId)));
      this.#isOpen ||= buckets.size < members.length;
    }
    if (this.#tiedAt <= now) {
      this.#isOpen ||= before.length - after.length > 1;
      this.#tiedAt = Infinity;
    }
    return responses;
  }

  #members(): DescribedConsumerGroup["members"] {
    let all: DescribedConsumerGroup["members"] = [];
    this.send("", "ConsumerGroupDescribe", { groupIds: [groupId] }, ({ groups }) => {
      all = groups.flatMap(({ members }) => members);
    });
    return all;
  }

  #topic({ name, id, partitions }: TopicStep): void {
    const had = this.topics.get(name)?.partitions ?? 0;
    if (had === 0) this.createdTopics++;
    if (partitions > 0) this.topics.set(name, { id, partitions });
    else this.topics.delete(name);
    this.coordinator.topicsChanged([name]);
    if (partitions > 0) return;
    const all = Array.from({ length: had }, (_, partition) => ({ topic: name, partition }));
    this.coordinator.partitionsDeleted(all);
  }

  #beat(step: Beat): void {
    const { client, memberId, epoch, owned, topics } = step;
    const known = this.consumers.get(client);
    if (known?.memberId !== memberId) this.incarnations++;
    const isNew = known === undefined || epoch === 0;
    const consumer = isNew ? { memberId, epoch: 0, assigned: "", owned: "" } : { ...known };
    consumer.owned = owned ?? consumer.owned;
    // Responses to the client's earlier requests go to a closed connection.
    if (epoch < 0) this.consumers.delete(client);
    else this.consumers.set(client, consumer);
    const request = {
      groupId,
      memberId,
      memberEpoch: epoch,
      instanceId: step.instance ?? null,
      rackId: null,
      rebalanceTimeoutMs: step.rebalance ?? -1,
      subscribedTopicNames: topics === undefined ? null : items(topics),
      subscribedTopicRegex: step.pattern ?? null,
      serverAssignor: step.assignor ?? null,
      topicPartitions: owned === undefined ? null : withIds(owned),
    };
    this.ask(step, "ConsumerGroupHeartbeat", request, (response) =>
      heed(step.lost ? { ...consumer } : consumer, response),
    );
  }

  protected override subscription({ topic, owned }: Join) {
    return { topics: items(topic), ownedPartitions: named(owned) };
  }

  protected override assignment({ gives = "" }: Sync, index: number): string {
    return encodeAssignment(named(gives.split(",")[index]));
  }

  protected override formatAssignment(assignment: string): string {
    return sorted(decodeAssignment(assignment).map((one) => `${one.topic}-${one.partition}`));
  }

  override state(): string {
    const parts = [super.state()];
    this.send("", "ConsumerGroupDescribe", { groupIds: [groupId] }, ({ groups: [group] }) => {
      if (group?.errorCode !== ErrorCode.NONE) return;
      const { groupState, groupEpoch, assignmentEpoch, assignorName } = group;
      const members = group.members.map(
        (one) =>
          `${brief(one.memberId)} epoch=${one.memberEpoch} type=${one.memberType}` +
          ` has=${numbered(one.assignment.topicPartitions)}` +
          ` target=${numbered(one.targetAssignment.topicPartitions)}` +
          ` topics=${sorted(one.subscribedTopicNames)} pattern=${one.subscribedTopicRegex}`,
      );
      parts.push(
        `consumers state=${groupState} groupEpoch=${groupEpoch} assignmentEpoch=${assignmentEpoch} assignor=${assignorName}`,
        ...members.sort(),
      );
    });
    return parts.join(" | ");
  }
}

/** A fenced consumer rejoins with epoch 0. Returns the response as text. */
function heed(consumer: Consumer, response: ConsumerGroupHeartbeatResponse): string {
  const { errorCode, memberEpoch, assignment } = response;
  if (errorCode !== ErrorCode.NONE) {
    const { COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR } = ErrorCode;
    if (errorCode !== COORDINATOR_NOT_AVAILABLE && errorCode !== NOT_COORDINATOR)
      consumer.epoch = 0;
    return formatError(errorCode);
  }
  consumer.epoch = memberEpoch;
  if (assignment === null) return `epoch=${memberEpoch}`;
  consumer.assigned = numbered(assignment.topicPartitions);
  return `epoch=${memberEpoch} assigned=${consumer.assigned}`;
}
