/**
 * A static group leader that rejoins gets its old assignment without a rebalance, and assumes that
 * all current partitions are assigned [GRP-33].
 */
import type {
  AssignmentReceived,
  AssignmentSkipped,
  CoordinatorLoaded,
  GenerationBegan,
  GroupAssigned,
  MemberRemoved,
  RebalanceBegan,
} from "../../model/kafka/coordinator/observations.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import { beginsTopic, type PartitionShadow } from "../invariants/shadow/partition-shadow.ts";
import type { Waiver, WaiverRegistry } from "./registry.ts";

interface Generation {
  /** The leader's instance ID, or null if it is not a static member. */
  readonly leader: string | null;
  /** The assigned partitions, by topic. */
  readonly assigned: Map<string, Set<number>>;
  readonly waivers: Waiver[];
}

class Generations {
  readonly #shadow: KafkaShadow;
  readonly #registry: WaiverRegistry;
  readonly #current = new Map<string, Generation>();
  /** The last generation with an assignment, which a new coordinator loads. */
  readonly #stored = new Map<string, Generation>();
  /** By group and topic: every partition that it has ever been assigned. */
  readonly #topics = new Map<string, Map<string, Set<number>>>();

  constructor(shadow: KafkaShadow, registry: WaiverRegistry) {
    this.#shadow = shadow;
    this.#registry = registry;
  }

  end(group: string, at: Micros): void {
    for (const waiver of this.#current.get(group)?.waivers ?? []) waiver.until = at;
    this.#current.delete(group);
  }

  begin(group: string, leader: string | null, at: Micros): void {
    this.end(group, at);
    this.#current.set(group, { leader, assigned: new Map(), waivers: [] });
  }

  assign(group: string, partitions: AssignmentReceived["partitions"]): void {
    const generation = this.#current.get(group);
    if (generation === undefined) return;
    this.#stored.set(group, generation);
    const { assigned } = generation;
    const all = this.#topics.get(group) ?? new Map<string, Set<number>>();
    this.#topics.set(group, all);
    for (const { topic, partition } of partitions) {
      all.set(topic, (all.get(topic) ?? new Set<number>()).add(partition));
      const own = assigned.get(topic);
      if (own === undefined) assigned.set(topic, new Set([partition]));
      else own.add(partition);
    }
  }

  /** A new coordinator does not know of a rebalance that was in progress. */
  load(group: string, at: Micros): void {
    const stored = this.#stored.get(group);
    if (stored === undefined || this.#current.get(group)?.assigned === stored.assigned) return;
    this.end(group, at);
    this.#current.set(group, { ...stored, waivers: [] });
  }

  rejoin(group: string, groupInstanceId: string, at: Micros): void {
    const generation = this.#current.get(group);
    if (generation?.leader !== groupInstanceId) return;
    for (const [topic, ever] of this.#topics.get(group) ?? []) {
      const assigned = generation.assigned.get(topic);
      for (const partition of this.#shadow.partitionsOf(topic)) {
        if (partition?.assigned == null || assigned?.has(partition.partition)) continue;
        const because =
          `${partition.name} was not assigned in the last rebalance of group ${group}; its static leader ` +
          `${groupInstanceId} rejoined at ${time(at)} without a rebalance and assumes that it is`;
        // A partition that the group has had before was revoked, and not added.
        const isUnconfirmedForm = ever.has(partition.partition);
        generation.waivers.push(
          this.#registry.open("added-unnoticed", { at, because, partition, isUnconfirmedForm }),
        );
      }
    }
  }

  /** The leader does not notice a recreated topic either, unless its partition count differs. */
  recreated(partition: PartitionShadow, at: Micros): void {
    for (const { waivers } of this.#current.values()) {
      const known = waivers.findLast(({ extent }) => extent.partition === partition);
      if (known === undefined) continue;
      known.until = at;
      waivers.push(this.#registry.open("added-unnoticed", { ...known.extent, at }));
    }
  }
}

export function watchGroups(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  const generations = new Generations(shadow, registry);
  /** The epoch of each group's latest coordinator. A deposed one cannot store its rebalances. */
  const epochs = new Map<string, number>();
  const isDeposed = (group: string, epoch: number): boolean => epoch < (epochs.get(group) ?? -1);
  observers.on<RebalanceBegan>("RebalanceBegan", ({ group, coordinatorEpoch }, _node, at) => {
    if (!isDeposed(group, coordinatorEpoch)) generations.end(group, at);
  });
  observers.on<GenerationBegan>("GenerationBegan", (o, _node, at) => {
    const { group, members, leader, coordinatorEpoch } = o;
    if (isDeposed(group, coordinatorEpoch)) return;
    generations.begin(
      group,
      members.find(({ memberId }) => memberId === leader)?.groupInstanceId ?? null,
      at,
    );
  });
  observers.on<GroupAssigned>("GroupAssigned", ({ group, members }) => {
    generations.assign(
      group,
      members.flatMap(({ partitions }) => partitions ?? []),
    );
  });
  observers.on<CoordinatorLoaded>("CoordinatorLoaded", ({ groups, leaderEpoch }, _node, at) => {
    for (const group of groups.filter((one) => !isDeposed(one, leaderEpoch))) {
      epochs.set(group, leaderEpoch);
      generations.load(group, at);
    }
  });
  observers.on<MemberRemoved>("MemberRemoved", ({ group, member, reason }, _node, at) => {
    const { groupInstanceId } = member;
    if (reason === "replaced" && groupInstanceId !== null)
      generations.rejoin(group, groupInstanceId, at);
  });
  observers.onStep<AssignmentReceived>("AssignmentReceived", (o, _node, at) => {
    generations.begin(o.group, o.leader, at);
    generations.assign(o.group, o.partitions);
  });
  observers.onStep<AssignmentSkipped>("AssignmentSkipped", (o, _node, at) => {
    generations.rejoin(o.group, o.groupInstanceId, at);
  });
  shadow.onStateWritten((partition, write) => {
    if (beginsTopic(write)) generations.recreated(partition, write.at);
  });
}
