/**
 * Groups whose membership was lost with records of `__consumer_offsets` [C-51]. The next coordinator
 * restores older members, so it repeats a generation and fences static members that have newer IDs. The
 * group is repaired by the next generation that it stores, and a member by being part of one.
 */
import type { InstanceFenced } from "../../model/clients/observations.ts";
import type { GenerationBegan, GroupAssigned } from "../../model/kafka/coordinator/observations.ts";
import type { Record } from "../../protocol/records.ts";
import type { Micros, Observers } from "../../sim/index.ts";
import type { CheckName } from "../catalogue.ts";
import type { Loss } from "../invariants/replication/committed-log.ts";
import type { PartitionShadow } from "../invariants/shadow/partition-shadow.ts";
import type { Cause, WaiverRegistry } from "./registry.ts";

interface Forgotten extends Cause {
  readonly partition: PartitionShadow;
  /** The epoch of the leader that lacked the records. */
  readonly leaderEpoch: number;
}

interface Stored {
  readonly at: Micros;
  readonly coordinatorEpoch: number;
}

export class ForgottenMembers {
  readonly #registry: WaiverRegistry;
  /** By partition of `__consumer_offsets`: its latest loss. */
  readonly #losses = new Map<number, Forgotten>();

  constructor(observers: Observers, registry: WaiverRegistry) {
    this.#registry = registry;
    const homes = new Map<string, number>();
    /** The latest stored generation of each group, and the latest that includes each member ID. */
    const groups = new Map<string, Stored>();
    const members = new Map<string, Stored>();
    observers.on<GenerationBegan>("GenerationBegan", ({ group, home }) => homes.set(group, home));
    observers.on<GroupAssigned>("GroupAssigned", (o, _node, at) => {
      const { group, coordinatorEpoch } = o;
      const last = groups.get(group);
      if (last !== undefined && coordinatorEpoch < last.coordinatorEpoch) return;
      this.#waive("GroupSteps", o.home, last, at);
      const stored = { at, coordinatorEpoch };
      groups.set(group, stored);
      for (const { memberId } of o.members) members.set(memberId, stored);
    });
    observers.on<InstanceFenced>("InstanceFenced", ({ group, memberId }, _node, at) => {
      this.#waive("FencedByReplacement", homes.get(group) ?? 0, members.get(memberId), at);
    });
  }

  /** Notes a loss that has a waiver. */
  lost(partition: PartitionShadow, { batches, leaderEpoch }: Loss, cause: Cause): void {
    if (partition.topic !== "__consumer_offsets") return;
    if (!batches.some(({ records }) => records.some(isMembership))) return;
    this.#losses.set(partition.partition, { ...cause, partition, leaderEpoch });
  }

  /** Waives a check for this instant, unless a coordinator has stored its subject since the loss. */
  #waive(check: CheckName, home: number, stored: Stored | undefined, at: Micros): void {
    const loss = this.#losses.get(home);
    if (loss === undefined) return;
    const { because, partition, leaderEpoch } = loss;
    if (stored !== undefined && stored.at > loss.at && stored.coordinatorEpoch >= leaderEpoch)
      return;
    this.#registry.open("members-forgotten", {
      at,
      because,
      partition,
      checks: [check],
      until: at,
    });
  }
}

/** A key starts with a 16-bit version. Offset commits and transaction markers have 0 or 1 [GRP-3]. */
function isMembership({ key }: Record): boolean {
  return key === null || key.charCodeAt(0) !== 0 || key.charCodeAt(1) > 1;
}
