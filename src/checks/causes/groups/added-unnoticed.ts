/**
 * A static group leader that rejoins gets its old assignment without a rebalance, and assumes that
 * all current partitions are assigned [GRP-33].
 */
import type { TopicPartition } from "../../../model/clients/api.ts";
import type { KafkaShadow, Micros, PartitionShadow, Waive, Waiver } from "../cause.ts";
import { beginsTopic, defineCause, time } from "../cause.ts";

export const ADDED_UNNOTICED = defineCause({
  name: "added-unnoticed",
  clause: "C-52",
  reason: "a group missed that partitions are unassigned",
  fact: "a static group leader rejoined without a rebalance and assumed that all partitions were assigned",
  reach: "those partitions, until the next rebalance",
  waives: ["Convergence", "unseen"],
  bug: {
    summary:
      "A static group leader that rejoins without a rebalance leaves partitions unassigned that were added, or revoked in an unfinished cooperative rebalance.",
    versions: { on: ["3.9", "4.4"] },
    harm: "leaves partitions unread",
    scenario: "docs/finds/added-unnoticed.yaml",
    evidence: "real",
    command:
      "trial compare added-unnoticed --kafka 4.4 && trial run added-unnoticed --seed 1 --real",
  },
  watch({ observers, shadow, waive }) {
    const generations = new Generations(shadow, waive);
    /** The epoch of each group's latest coordinator. A deposed one cannot store its rebalances. */
    const epochs = new Map<string, number>();
    const isDeposed = (group: string, epoch: number): boolean => epoch < (epochs.get(group) ?? -1);
    observers.on("RebalanceBegan", ({ group, coordinatorEpoch }, _node, at) => {
      if (!isDeposed(group, coordinatorEpoch)) generations.end(group, at);
    });
    observers.on("GenerationBegan", (o, _node, at) => {
      const { group, members, leader, coordinatorEpoch } = o;
      if (isDeposed(group, coordinatorEpoch)) return;
      generations.begin(
        group,
        members.find(({ memberId }) => memberId === leader)?.groupInstanceId ?? null,
        at,
      );
    });
    observers.on("GroupAssigned", ({ group, members }) => {
      generations.assign(
        group,
        members.flatMap(({ partitions }) => partitions ?? []),
      );
    });
    observers.on("CoordinatorLoaded", ({ groups, leaderEpoch }, _node, at) => {
      for (const group of groups.filter((one) => !isDeposed(one, leaderEpoch))) {
        epochs.set(group, leaderEpoch);
        generations.load(group, at);
      }
    });
    observers.on("MemberRemoved", ({ group, member, reason }, _node, at) => {
      const { groupInstanceId } = member;
      if (reason === "replaced" && groupInstanceId !== null)
        generations.rejoin(group, groupInstanceId, at);
    });
    observers.onStep("AssignmentReceived", (o, _node, at) => {
      generations.begin(o.group, o.leader, at);
      generations.assign(o.group, o.partitions);
    });
    observers.onStep("AssignmentSkipped", (o, _node, at) => {
      generations.rejoin(o.group, o.groupInstanceId, at);
    });
    shadow.onStateWritten((partition, write) => {
      if (beginsTopic(write)) generations.recreated(partition, write.at);
    });
  },
});

interface Generation {
  /** The leader's instance ID, or null if it is not a static member. */
  readonly leader: string | null;
  /** The assigned partitions, by topic. */
  readonly assigned: Map<string, Set<number>>;
  readonly waivers: Waiver[];
}

class Generations {
  readonly #shadow: KafkaShadow;
  readonly #waive: Waive;
  readonly #current = new Map<string, Generation>();
  /** The last generation with an assignment, which a new coordinator loads. */
  readonly #stored = new Map<string, Generation>();
  /** By group and topic: every partition that it has ever been assigned. */
  readonly #topics = new Map<string, Map<string, Set<number>>>();

  constructor(shadow: KafkaShadow, waive: Waive) {
    this.#shadow = shadow;
    this.#waive = waive;
  }

  end(group: string, at: Micros): void {
    for (const waiver of this.#current.get(group)?.waivers ?? []) waiver.until = at;
    this.#current.delete(group);
  }

  begin(group: string, leader: string | null, at: Micros): void {
    this.end(group, at);
    this.#current.set(group, { leader, assigned: new Map(), waivers: [] });
  }

  assign(group: string, partitions: readonly TopicPartition[]): void {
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
        generation.waivers.push(this.#waive({ at, because, partition, isUnconfirmedForm }));
      }
    }
  }

  /** The leader does not notice a recreated topic either, unless its partition count differs. */
  recreated(partition: PartitionShadow, at: Micros): void {
    for (const { waivers } of this.#current.values()) {
      const known = waivers.findLast(({ extent }) => extent.partition === partition);
      if (known === undefined) continue;
      known.until = at;
      waivers.push(this.#waive({ ...known.extent, at }));
    }
  }
}
