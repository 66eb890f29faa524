/**
 * Who is in each consumer group by its coordinator, and since when nothing has changed.
 *
 * A new coordinator goes on with the last assignment that was stored, whatever the one before had begun
 * since. What a former one does that has not heard of it counts no more [GRP-60, GRP-62].
 */
import type {
  CoordinatorLoaded,
  GenerationBegan,
  GroupAssigned,
  RebalanceBegan,
} from "../../model/kafka/coordinator/observations.ts";
import type { Micros, Observers } from "../../sim/index.ts";

interface GroupState {
  /** Client ids in the last assignment, or none of an empty group. */
  stored: readonly string[];
  rebalances: boolean;
  since: Micros;
}

export class GroupStates {
  readonly #groups = new Map<string, GroupState>();

  constructor(observers: Observers) {
    /** Leader epoch of the newest coordinator, by partition of offsets. */
    const epochs = new Map<number, number>();
    observers.on<CoordinatorLoaded>("CoordinatorLoaded", (o, _node, at) => {
      if (o.leaderEpoch < (epochs.get(o.partition) ?? -1)) return;
      epochs.set(o.partition, o.leaderEpoch);
      for (const [index, group] of o.groups.entries()) {
        const known = this.#groups.get(group);
        // What its predecessor wrote last may be in the log without a word of it so far.
        const stored = [...(o.members[index] ?? [])].sort();
        const { stored: before = [], rebalances = false } = known ?? {};
        const isSame = !rebalances && `${before}` === `${stored}`;
        if (!isSame) this.#groups.set(group, { stored, rebalances: false, since: at });
      }
    });
    const on = <F extends RebalanceBegan | GenerationBegan | GroupAssigned>(
      kind: F["kind"],
      listen: (fact: F, at: Micros) => void,
    ) =>
      observers.on<F>(kind, (fact, _node, at) => {
        if (fact.coordinatorEpoch >= (epochs.get(fact.home) ?? -1)) listen(fact, at);
      });
    on<RebalanceBegan>("RebalanceBegan", ({ group }, since) => {
      const stored = this.#groups.get(group)?.stored ?? [];
      this.#groups.set(group, { stored, rebalances: true, since });
    });
    on<GenerationBegan>("GenerationBegan", ({ group, members }, since) => {
      if (members.length === 0) this.#groups.set(group, { stored: [], rebalances: false, since });
    });
    on<GroupAssigned>("GroupAssigned", ({ group, members }, since) => {
      const stored = members.map(({ clientId }) => clientId).sort();
      this.#groups.set(group, { stored, rebalances: false, since });
    });
  }

  /** Its members have to join anew, and have not got their partitions. */
  rebalances(group: string): boolean {
    return this.#groups.get(group)?.rebalances ?? false;
  }

  /** Whether any group does. */
  get someRebalance(): boolean {
    return [...this.#groups.values()].some(({ rebalances }) => rebalances);
  }

  /** Client ids in order; null while the group rebalances, and before anybody was in it. */
  members(group: string): readonly string[] | null {
    const known = this.#groups.get(group);
    return known === undefined || known.rebalances ? null : known.stored;
  }

  /** When the group came to its present state. */
  since(group: string): Micros {
    return this.#groups.get(group)?.since ?? 0;
  }
}
