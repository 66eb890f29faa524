/** Follows the assignments and the committed offsets of a driven cluster's consumer groups. */
import type { ModelDriver } from "../../cluster/driver/model-driver.ts";
import type { TopicPartition } from "../../model/clients/api.ts";
import { getOrCreate } from "../../util/maps.ts";

export interface GroupMember {
  readonly name: string;
  /** Names such as `orders-0`. */
  readonly partitions: readonly string[];
}

export interface GroupStatus {
  readonly name: string;
  readonly rebalances: boolean;
  readonly members: readonly GroupMember[];
  /** The next offset to read, by partition. */
  readonly committed: { readonly [partition: string]: number };
  /** The topics that its members have ever been assigned. */
  readonly topics: readonly string[];
  /** From the committed offsets to the high watermarks, including markers and aborted records. */
  readonly lag: number;
}

interface Known {
  readonly members: Map<string, readonly string[]>;
  readonly committed: Map<string, number>;
  readonly topics: Set<string>;
}

const byName = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number =>
  a < b ? -1 : 1;

export class GroupTracker {
  readonly #driver: ModelDriver;
  readonly #groups = new Map<string, Known>();

  /** Construct this before the cluster boots. */
  constructor(driver: ModelDriver) {
    this.#driver = driver;
    const { observers } = driver.world;
    observers.on("GroupAssigned", ({ group, members }) => {
      this.#group(group).members.clear();
      for (const { clientId, partitions } of members)
        this.#assign(group, clientId, partitions ?? []);
    });
    // With the consumer protocol, members change one at a time.
    observers.on("MemberReconciled", ({ group, member, assigned, revoking }) => {
      this.#assign(group, member.clientId, [...assigned, ...revoking]);
    });
    observers.on("OffsetCommitAnswered", ({ group, topic, partition, offset, errorCode }) => {
      if (errorCode === 0) this.#group(group).committed.set(`${topic}-${partition}`, offset);
    });
  }

  #group(name: string): Known {
    const create = (): Known => ({ members: new Map(), committed: new Map(), topics: new Set() });
    return getOrCreate(this.#groups, name, create);
  }

  #assign(group: string, member: string, partitions: readonly TopicPartition[]): void {
    const { members, topics } = this.#group(group);
    const names = partitions.map(({ topic, partition }) => `${topic}-${partition}`).sort();
    for (const [other, own] of members)
      members.set(
        other,
        own.filter((name) => !names.includes(name)),
      );
    members.set(member, names);
    for (const { topic } of partitions) topics.add(topic);
  }

  get groups(): GroupStatus[] {
    const { view } = this.#driver.cluster;
    return [...this.#groups].sort(byName).map(([name, { members, committed, topics }]) => {
      // An empty group gets no new assignment, so the last one may name members that have left.
      const present = view.groups.coordinators.members(name);
      const lags = [...topics]
        .flatMap((topic) => view.topics.get(topic) ?? [])
        .map(({ name: partition, newestLeader: leader }) =>
          leader === null
            ? 0
            : leader.highWatermark - (committed.get(partition) ?? leader.logStartOffset),
        );
      return {
        name,
        rebalances: view.groups.coordinators.rebalances(name),
        members: [...members]
          .filter(([member]) => present?.includes(member) ?? true)
          .sort(byName)
          .map(([member, partitions]) => ({ name: member, partitions })),
        committed: Object.fromEntries([...committed].sort(byName)),
        topics: [...topics],
        lag: lags.reduce((sum, lag) => sum + Math.max(0, lag), 0),
      };
    });
  }
}
