/** The current generation of each group according to its newest coordinator, and what it has assigned. */
import type { TopicPartition } from "../../model/clients/api.ts";
import type { Micros, Observers } from "../../sim/index.ts";
import { getOrCreate, mapIn } from "../../util/maps.ts";
import { Signal } from "../../util/signal.ts";

/** Partitions by topic. */
type Partitions = Map<string, Set<number>>;

interface Generation {
  /** The leader's instance ID, or null if it is not a static member. */
  readonly leader: string | null;
  readonly assigned: Partitions;
}

export class Generations {
  /** By group. It has none from the start of a rebalance until its members have rejoined. */
  readonly current = new Map<string, Generation>();
  /** By group: the partitions of all its generations. */
  readonly everAssigned = new Map<string, Partitions>();
  readonly ended = new Signal<[group: string, at: Micros]>();
  /** The last generation with an assignment, which a new coordinator loads. */
  readonly #stored = new Map<string, Generation>();

  constructor(observers: Observers) {
    /** The epoch of each group's latest coordinator. A deposed one cannot store its rebalances. */
    const epochs = new Map<string, number>();
    const isDeposed = (group: string, epoch: number): boolean => epoch < (epochs.get(group) ?? -1);
    observers.on("RebalanceBegan", ({ group, coordinatorEpoch }, _node, at) => {
      if (!isDeposed(group, coordinatorEpoch)) this.#replace(group, null, at);
    });
    observers.on("GenerationBegan", (o, _node, at) => {
      if (isDeposed(o.group, o.coordinatorEpoch)) return;
      const leader = o.members.find(({ memberId }) => memberId === o.leader);
      this.#replace(o.group, { leader: leader?.groupInstanceId ?? null, assigned: new Map() }, at);
    });
    observers.on("GroupAssigned", ({ group, members }) => {
      const partitions = members.flatMap((member) => member.partitions ?? []);
      this.#assign(group, partitions);
    });
    // A new coordinator does not know of a rebalance that was in progress.
    observers.on("CoordinatorLoaded", ({ groups, leaderEpoch }, _node, at) => {
      for (const group of groups.filter((one) => !isDeposed(one, leaderEpoch))) {
        epochs.set(group, leaderEpoch);
        const stored = this.#stored.get(group);
        if (stored && stored !== this.current.get(group)) this.#replace(group, stored, at);
      }
    });
    observers.onStep("AssignmentReceived", ({ group, leader, partitions }, _node, at) => {
      this.#replace(group, { leader, assigned: new Map() }, at);
      this.#assign(group, partitions);
    });
  }

  #replace(group: string, next: Generation | null, at: Micros): void {
    if (this.current.delete(group)) this.ended.emit(group, at);
    if (next !== null) this.current.set(group, next);
  }

  #assign(group: string, partitions: readonly TopicPartition[]): void {
    const generation = this.current.get(group);
    if (generation === undefined) return;
    this.#stored.set(group, generation);
    for (const topics of [generation.assigned, mapIn(this.everAssigned, group)]) {
      for (const { topic, partition } of partitions)
        getOrCreate(topics, topic, () => new Set()).add(partition);
    }
  }
}
