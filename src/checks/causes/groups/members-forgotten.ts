/**
 * Groups whose membership was lost with records of `__consumer_offsets` [C-51]. The next coordinator
 * restores older members, so it repeats a generation and fences static members that have newer IDs. The
 * group is repaired by the next generation that it stores, and a member by being part of one.
 *
 * On the consumer protocol, two histories of the log can give a member different partitions in the same
 * member epoch. The coordinator then accepts the member's heartbeats, and sees no change to send [CGP-10].
 */
import {
  assignmentOf,
  isMembership,
  type StoredAssignment,
} from "../../../observe/state/group-records.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import type { CheckName, Micros, Occurrence, PartitionShadow, Watch } from "../cause.ts";
import { defineCause } from "../cause.ts";
import { Losses } from "../shared/losses.ts";
import { type Unsent, unsentAssignments } from "../shared/unsent-assignments.ts";
import { partitionsOf } from "../shared/written-assignments.ts";

interface Forgotten extends Occurrence {
  readonly partition: PartitionShadow;
  /** The epoch of the leader that lacked the records. */
  readonly leaderEpoch: number;
}

interface Stored {
  readonly at: Micros;
  readonly coordinatorEpoch: number;
}

export const MEMBERS_FORGOTTEN = defineCause({
  name: "members-forgotten",
  clause: "C-51",
  reason: "records of __consumer_offsets were lost",
  fact: "records of `__consumer_offsets` were lost, including the membership of a group",
  reach:
    "the next generation that each group stores, its static members until they are part of a stored generation, and a partition that only the remaining records assign to a member in its epoch, until a member takes it or the coordinator takes it back",
  remedies: ["three-replicas", "two-in-sync", "flush"],
  waives: ["FencedByReplacement", "GroupSteps", "Convergence"],
  watch(context) {
    const { observers, shadow, use, waive } = context;
    const openUnsent = unsentAssignments(context);
    /** By partition of `__consumer_offsets`: its latest loss. */
    const losses = new Map<number, Forgotten>();
    use(Losses).waived.listen(({ partition, loss: { batches, leaderEpoch }, effect }) => {
      if (partition.topic !== "__consumer_offsets") return;
      if (!batches.some(({ records }) => records.some(isMembership))) return;
      losses.set(partition.partition, { ...effect, partition, leaderEpoch });
      const { log } = partition.newestLeader ?? partition.committed;
      for (const unsent of unsentAfterLoss(shadow, batches, log.batches))
        openUnsent(unsent, effect);
    });
    /** Waives a check for this instant, unless a coordinator has stored its subject since the loss. */
    const open = (check: CheckName, home: number, stored: Stored | undefined, at: Micros): void => {
      const loss = losses.get(home);
      if (loss === undefined) return;
      const { because, partition, leaderEpoch } = loss;
      if (stored !== undefined && stored.at > loss.at && stored.coordinatorEpoch >= leaderEpoch)
        return;
      waive({ at, because, partition, checks: [check], until: at });
    };
    const homes = new Map<string, number>();
    /** The latest stored generation of each group, and the latest that includes each member ID. */
    const groups = new Map<string, Stored>();
    const members = new Map<string, Stored>();
    observers.on("GenerationBegan", ({ group, home }) => homes.set(group, home));
    observers.on("GroupAssigned", (o, _node, at) => {
      const { group, coordinatorEpoch } = o;
      const last = groups.get(group);
      if (last !== undefined && coordinatorEpoch < last.coordinatorEpoch) return;
      open("GroupSteps", o.home, last, at);
      const stored = { at, coordinatorEpoch };
      groups.set(group, stored);
      for (const { memberId } of o.members) members.set(memberId, stored);
    });
    observers.on("InstanceFenced", ({ group, memberId }, _node, at) => {
      open("FencedByReplacement", homes.get(group) ?? 0, members.get(memberId), at);
    });
  },
});

/** The partitions that `kept` assigns to a member and `lost` does not, if both end in the same member epoch. */
function unsentAfterLoss(
  shadow: Watch["shadow"],
  lost: readonly RecordBatch[],
  kept: readonly RecordBatch[],
): Unsent[] {
  const heard = lastAssignments(lost);
  if (heard.size === 0) return [];
  return [...lastAssignments(kept)].flatMap(([key, { group, memberId, epoch, assigned }]) => {
    const last = heard.get(key);
    if (last?.epoch !== epoch) return [];
    const known = partitionsOf(shadow, last.assigned);
    return partitionsOf(shadow, assigned)
      .filter((partition) => !known.includes(partition))
      .map((partition) => ({ group, memberId, partition }));
  });
}

/** By group and member ID. */
function lastAssignments(batches: readonly RecordBatch[]): Map<string, StoredAssignment> {
  const all = batches.flatMap(({ records }) => records.flatMap((one) => assignmentOf(one) ?? []));
  return new Map(all.map((one) => [`${one.group} ${one.memberId}`, one]));
}
