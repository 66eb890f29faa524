/**
 * Tracks each consumer group's members according to its coordinator, and when they last changed.
 *
 * A new coordinator resumes from the last stored assignment, discarding any rebalance that its
 * predecessor had started, except in a consumer group (KIP-848). Observations from a stale
 * coordinator are ignored [GRP-60, GRP-62].
 */
import type { ConsumerGroupUpdated } from "../../model/kafka/coordinator/steps.ts";
import type { Micros, ObservationOf, Observers } from "../../sim/index.ts";
import { Generations } from "./generations.ts";

interface GroupState {
  /** Client IDs in the last assignment. Empty for an empty group. */
  stored: readonly string[];
  rebalances: boolean;
  since: Micros;
}

type Report = ConsumerGroupUpdated & { readonly at: Micros };

export class GroupStates {
  readonly generations: Generations;
  readonly #groups = new Map<string, GroupState>();
  /** Each broker's last two reports on each consumer group, even if it is a stale coordinator. */
  readonly #reports = new Map<string, readonly [Report, Report | undefined]>();

  constructor(observers: Observers) {
    this.generations = new Generations(observers);
    observers.onStep("ConsumerGroupUpdated", (o, _node, at) => {
      const key = `${o.broker} ${o.group}`;
      this.#reports.set(key, [{ ...o, at }, o.isNew ? undefined : this.#reports.get(key)?.[0]]);
    });
    /** The newest coordinator's leader epoch for each partition of the offsets topic. */
    const epochs = new Map<number, number>();
    observers.on("CoordinatorLoaded", (o, _node, at) => {
      if (o.leaderEpoch < (epochs.get(o.partition) ?? -1)) return;
      epochs.set(o.partition, o.leaderEpoch);
      for (const [index, group] of o.groups.entries()) {
        const known = this.#groups.get(group);
        // The predecessor's last write may be in the log without ever having been observed.
        const stored = [...(o.members[index] ?? [])].sort();
        const { stored: before = [], rebalances = false } = known ?? {};
        const continues = o.rebalancing?.includes(group) ?? false;
        const isSame = !rebalances && !continues && `${before}` === `${stored}`;
        if (!isSame) this.#groups.set(group, { stored, rebalances: continues, since: at });
      }
    });
    const on = <Kind extends "RebalanceBegan" | "GenerationBegan" | "GroupAssigned">(
      kind: Kind,
      listen: (fact: ObservationOf<Kind>, at: Micros) => void,
    ) =>
      observers.on(kind, (fact, _node, at) => {
        if (fact.coordinatorEpoch >= (epochs.get(fact.home) ?? -1)) listen(fact, at);
      });
    on("RebalanceBegan", ({ group }, since) => {
      const stored = this.#groups.get(group)?.stored ?? [];
      this.#groups.set(group, { stored, rebalances: true, since });
    });
    on("GenerationBegan", ({ group, members }, since) => {
      if (members.length === 0) this.#groups.set(group, { stored: [], rebalances: false, since });
    });
    on("GroupAssigned", ({ group, members }, since) => {
      const stored = members.map(({ clientId }) => clientId).sort();
      this.#groups.set(group, { stored, rebalances: false, since });
    });
  }

  /** What a broker believed before its last update of a consumer group, unless that loaded or created it. */
  previous(broker: number, group: string): Report | undefined {
    return this.#reports.get(`${broker} ${group}`)?.[1];
  }

  /** True while the group's members are rejoining and have no assignment yet. */
  rebalances(group: string): boolean {
    return this.#groups.get(group)?.rebalances ?? false;
  }

  /** True if any group is rebalancing. */
  get someRebalance(): boolean {
    return [...this.#groups.values()].some(({ rebalances }) => rebalances);
  }

  /** Returns the sorted client IDs, or null if the group is rebalancing or has never had members. */
  members(group: string): readonly string[] | null {
    const known = this.#groups.get(group);
    return known === undefined || known.rebalances ? null : known.stored;
  }

  /** Returns the time of the group's last state change. */
  since(group: string): Micros {
    return this.#groups.get(group)?.since ?? 0;
  }
}
