/**
 * One partition's committed state, and each broker's local state for it. This file holds only data,
 * which cluster-view.ts and beliefs.ts fill in.
 */
import type { Leadership, ReplicaAssignment } from "../../model/kafka/zookeeper/znodes.ts";
import { listOf } from "../../util/maps.ts";

/** True if the broker can win a clean election [ELR-4]. */
export function isElectable({ isr, eligible = [] }: Leadership, broker: number): boolean {
  return isr.includes(broker) || eligible.includes(broker);
}

/** One broker's local state for a partition. */
export class ReplicaView {
  readonly broker: number;
  /** `none` until the running process has received a role from the controller. */
  role: "none" | "leader" | "follower" = "none";
  /**
   * The leader as this broker knows it, possibly itself. Like the epochs, it is -1 until a role is
   * received.
   */
  leader = -1;
  leaderEpoch = -1;
  partitionEpoch = -1;
  /** On a leader, the ISR that it knows to be committed. */
  isr: readonly number[] = [];
  logStartOffset = 0;
  logEndOffset = 0;
  highWatermark = 0;
  /**
   * Why this follower cannot fetch: the leader's error, or the reason it stopped. Null if none is
   * known.
   */
  refusal: string | null = null;

  constructor(broker: number) {
    this.broker = broker;
  }

  /** Called when the process ends. The log offsets are kept until the log is loaded again. */
  end(): void {
    this.role = "none";
    this.refusal = null;
    this.isr = [];
  }

  /** Called when a new process starts, before it has a role. */
  begin(): void {
    this.end();
    this.leader = -1;
    this.leaderEpoch = -1;
    this.partitionEpoch = -1;
  }
}

export class PartitionView {
  readonly topic: string;
  readonly partition: number;
  /** For example, `orders-0`. */
  readonly name: string;
  /** ID of the most recently created topic with this name, or null if unknown. */
  topicId: string | null = null;
  /** The committed assignment, or null if the topic does not exist. */
  assignment: ReplicaAssignment | null = null;
  /** The committed leader (-1 for none), ISR and epochs. Null before the first commit. */
  state: Leadership | null = null;
  /** By broker id. */
  readonly replicas: (ReplicaView | undefined)[] = [];
  /**
   * The replica that became leader in the highest epoch so far, whatever its role is now. An
   * elected leader appears here only once it knows of its election.
   */
  newestLeader: ReplicaView | null = null;
  newestLeaderEpoch = -1;

  readonly #owner: { readonly isKRaft: boolean };

  constructor(topic: string, partition: number, owner = { isKRaft: false }) {
    this.topic = topic;
    this.partition = partition;
    this.name = `${topic}-${partition}`;
    this.#owner = owner;
  }

  /**
   * True for a leader epoch that has been superseded in KRaft. A starting broker takes on the roles
   * in its stale metadata, but serves no clients until it sees its own registration, so those roles
   * do not count [BRK-1].
   */
  isOutdated(leaderEpoch: number): boolean {
    return this.#owner.isKRaft && leaderEpoch < (this.state?.leaderEpoch ?? -1);
  }

  replica(broker: number): ReplicaView {
    return (this.replicas[broker] ??= new ReplicaView(broker));
  }

  /**
   * Resets the state after a topic is deleted, even if some brokers do not know yet. A recreated
   * topic starts over [C-28].
   */
  endTopic(): void {
    this.state = null;
    this.newestLeader = null;
    this.newestLeaderEpoch = -1;
  }

  /** True if the ID belongs to a deleted topic, whether or not the name has been reused. */
  isFormer(topicId: string): boolean {
    return this.topicId !== null && (this.assignment === null || this.topicId !== topicId);
  }
}

/** Every partition that has been observed. */
export class Partitions {
  isKRaft = false;
  readonly #topics = new Map<string, PartitionView[]>();
  /** Caches the last lookup and its topic, because most lookups are for the same topic. */
  #last = new PartitionView("", -1);
  #lastTopic: PartitionView[] = [];

  get(topic: string, partition: number): PartitionView {
    const last = this.#last;
    if (last.partition === partition && last.topic === topic) return last;
    const known = last.topic === topic ? this.#lastTopic : this.of(topic);
    const found = (known[partition] ??= new PartitionView(topic, partition, this));
    this.#last = found;
    this.#lastTopic = known;
    return found;
  }

  /** Returns the topic's partitions, indexed by partition number. */
  of(topic: string): PartitionView[] {
    return listOf(this.#topics, topic);
  }

  all(): PartitionView[] {
    // Skip the holes left by partitions that have not been observed yet.
    return [...this.#topics.values()].flatMap((partitions) => partitions.filter(Boolean));
  }
}
