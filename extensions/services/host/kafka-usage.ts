/** What one application does with Kafka: the topics it writes, and how far its instances have read. */
import type { ApiName, RequestBody, ResponseBody } from "../../../src/protocol/apis.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import { partitionName } from "../../../src/workloads/history-recorder.ts";

/** The ListOffsets timestamp that asks for the end of a log. */
const LATEST = -1;

export interface Position {
  readonly topic: string;
  readonly partition: number;
  /** The offset of its first fetch. */
  readonly first: number;
  /** The highest offset that it has fetched from. */
  next: number;
  /** The records that it jumped over after its first fetch. */
  skipped: number;
}

/** The applications that read a topic as members of a group, by topic and then by group. */
export type Subscribers = Map<string, Map<string, Set<KafkaUsage>>>;

/** Applications that read a topic in one group divide its partitions, so they share their offsets in it. */
export class KafkaUsage {
  /** True once it has sent any request to a broker. */
  hasConnected = false;
  readonly written = new Set<string>();
  /** The topics that it has written in a transaction. */
  readonly transactional = new Set<string>();
  readonly created = new Set<string>();
  /** By partition name. */
  readonly positions = new Map<string, Position>();
  /** The number of records that it skipped by resetting to the end, by partition name. */
  readonly #passedOver = new Map<string, number>();
  /** The highest offset that it has asked to commit, by partition name. */
  readonly committed = new Map<string, number>();
  /** The offset after the last record that it has received, by partition name. */
  readonly fetched = new Map<string, number>();
  /** The last end offset that it was told, by partition name. */
  readonly #ends = new Map<string, number>();
  readonly #groups = new Set<string>();
  readonly #subscribers: Subscribers;

  constructor(subscribers: Subscribers) {
    this.#subscribers = subscribers;
  }

  /** Returns true if this is the application's first fetch from some partition. */
  requested(api: ApiName, request: RequestBody[ApiName]): boolean {
    this.hasConnected = true;
    if (api === "Fetch") return this.#fetches(request as RequestBody["Fetch"]);
    if (api === "Produce") {
      const { topicData, transactionalId } = request as RequestBody["Produce"];
      for (const { name } of topicData) {
        this.written.add(name);
        if (transactionalId !== null) this.transactional.add(name);
      }
    } else if (api === "CreateTopics") {
      for (const { name } of (request as RequestBody["CreateTopics"]).topics)
        this.created.add(name);
    } else if (api === "JoinGroup" || api === "ConsumerGroupHeartbeat") {
      this.#groups.add((request as RequestBody[typeof api]).groupId);
    } else if (api === "OffsetFetch") {
      this.#subscribes(request as RequestBody["OffsetFetch"]);
    } else if (api === "OffsetCommit" || api === "TxnOffsetCommit") {
      for (const { name, partitions } of (request as RequestBody["OffsetCommit"]).topics) {
        for (const { partitionIndex, committedOffset } of partitions) {
          const partition = partitionName(name, partitionIndex);
          for (const { committed } of this.#readersOf(name))
            raise(committed, partition, committedOffset);
        }
      }
    }
    return false;
  }

  received(partition: string, next: number): void {
    raise(this.fetched, partition, next);
  }

  positionOf({ topic, partition }: Pick<Position, "topic" | "partition">): Position | undefined {
    const name = partitionName(topic, partition);
    return this.#readersOf(topic)
      .find(({ positions }) => positions.has(name))
      ?.positions.get(name);
  }

  /** True if another application reads the topic in the same group. */
  shares(topic: string): boolean {
    return this.#readersOf(topic).some((reader) => reader !== this);
  }

  /** This application, followed by the members of its groups that read the topic. */
  #readersOf(topic: string): KafkaUsage[] {
    const groups = [...(this.#subscribers.get(topic)?.values() ?? [])];
    return [this, ...groups.flatMap((members) => (members.has(this) ? [...members] : []))];
  }

  /** A member asks for the offsets of the partitions that it has been assigned. */
  #subscribes({ groupId, topics }: RequestBody["OffsetFetch"]): void {
    if (!this.#groups.has(groupId)) return;
    for (const { name } of topics ?? []) {
      const groups = getOrCreate(this.#subscribers, name, () => new Map<string, Set<KafkaUsage>>());
      getOrCreate(groups, groupId, () => new Set<KafkaUsage>()).add(this);
    }
  }

  listed(request: RequestBody["ListOffsets"], response: ResponseBody["ListOffsets"]): void {
    const wantsEnds = request.topics.every(({ partitions }) =>
      partitions.every(({ timestamp }) => timestamp === LATEST),
    );
    for (const { name, partitions } of wantsEnds ? response.topics : []) {
      for (const one of partitions)
        this.#ends.set(partitionName(name, one.partitionIndex), one.offset);
    }
  }

  #fetches({ topics }: RequestBody["Fetch"]): boolean {
    const known = this.positions.size;
    for (const { topic, partitions } of topics) {
      for (const { partition, fetchOffset } of partitions) {
        const name = partitionName(topic, partition);
        const position = this.positionOf({ topic, partition }) ?? {
          topic,
          partition,
          first: fetchOffset,
          next: 0,
          skipped: 0,
        };
        this.positions.set(name, position);
        const isReset = this.#ends.get(name) === fetchOffset && !this.committed.has(name);
        if (isReset && fetchOffset > position.next) {
          position.skipped += fetchOffset - Math.max(position.next, position.first);
          this.#passedOver.set(
            name,
            (this.#passedOver.get(name) ?? 0) + fetchOffset - position.next,
          );
        }
        position.next = Math.max(position.next, fetchOffset);
        this.#ends.delete(name);
      }
    }
    return this.positions.size > known;
  }

  /** Describes the records that it passed over, or returns null if there are none. */
  passedOver(application: string): string | null {
    const count = [...this.#passedOver.values()].reduce((sum, one) => sum + one, 0);
    if (count === 0) return null;
    return (
      `${application} passed over ${count} ${count === 1 ? "record" : "records"} of ${[...this.#passedOver.keys()].join(", ")}: ` +
      "it started without a committed offset, and auto.offset.reset=latest sends it to the end of the log"
    );
  }
}

function raise(offsets: Map<string, number>, partition: string, offset: number): void {
  offsets.set(partition, Math.max(offsets.get(partition) ?? 0, offset));
}
