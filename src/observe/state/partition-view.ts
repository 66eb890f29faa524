/**
 * One partition in the view: what is committed about it, and what each broker has and believes of it.
 * Data only; cluster-view.ts and beliefs.ts fill it.
 */
import type { Leadership, ReplicaAssignment } from "../../model/kafka/zookeeper/znodes.ts";

/** Whether a broker may be elected leader next, without being an unclean choice [ELR-4]. */
export function isElectable({ isr, eligible = [] }: Leadership, broker: number): boolean {
  return isr.includes(broker) || eligible.includes(broker);
}

/** What one broker has of a partition, and takes itself for. */
export class ReplicaView {
  readonly broker: number;
  /** `none` until the controller has told the process that runs. */
  role: "none" | "leader" | "follower" = "none";
  /** Whom it follows, or itself; like the epochs as told last, -1 in a process that was told nothing. */
  leader = -1;
  leaderEpoch = -1;
  partitionEpoch = -1;
  /** As a leader: the ISR that it knows to be committed. */
  isr: readonly number[] = [];
  logStartOffset = 0;
  logEndOffset = 0;
  highWatermark = 0;
  /** Why it gets nothing from its leader: Kafka's error, or what made it give up; null: nothing is known. */
  refusal: string | null = null;

  constructor(broker: number) {
    this.broker = broker;
  }

  /** The process has ended. Its log stays, and is told anew when it is loaded. */
  end(): void {
    this.role = "none";
    this.refusal = null;
    this.isr = [];
  }

  /** A process begins, and has to be told. */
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
  /** `orders-0`. */
  readonly name: string;
  /** Of the topic of this name that was created last; null when unknown. */
  topicId: string | null = null;
  /** As committed; null while there is no such topic. */
  assignment: ReplicaAssignment | null = null;
  /** As committed: leader (-1: none), ISR and epochs; null before the first. */
  state: Leadership | null = null;
  /** By broker id. */
  readonly replicas: (ReplicaView | undefined)[] = [];
  /**
   * Who took over in the highest epoch so far, whatever it is now. A leader that was elected is this one
   * only when it has heard of it.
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
   * In KRaft a broker that starts takes up the roles of the metadata that it has so far, and serves nobody
   * before it has heard of its registration [BRK-1]: who leads by older ones leads nothing.
   */
  isOutdated(leaderEpoch: number): boolean {
    return this.#owner.isKRaft && leaderEpoch < (this.state?.leaderEpoch ?? -1);
  }

  replica(broker: number): ReplicaView {
    return (this.replicas[broker] ??= new ReplicaView(broker));
  }

  /** The topic is gone, of whose brokers some may not know; one of the same name begins anew [C-28]. */
  endTopic(): void {
    this.state = null;
    this.newestLeader = null;
    this.newestLeaderEpoch = -1;
  }

  /** Whether a topic id is that of a deleted topic, whatever has become of its name. */
  isFormer(topicId: string): boolean {
    return this.topicId !== null && (this.assignment === null || this.topicId !== topicId);
  }
}

/** All partitions that were ever heard of. */
export class Partitions {
  isKRaft = false;
  readonly #topics = new Map<string, PartitionView[]>();
  /** The answer before, and all of its topic: most questions are about the same topic. */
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

  /** In order of their numbers. */
  of(topic: string): PartitionView[] {
    let known = this.#topics.get(topic);
    if (known === undefined) {
      known = [];
      this.#topics.set(topic, known);
    }
    return known;
  }

  all(): PartitionView[] {
    // Without the holes of a topic that is heard of from its middle.
    return [...this.#topics.values()].flatMap((partitions) => partitions.filter(Boolean));
  }
}
