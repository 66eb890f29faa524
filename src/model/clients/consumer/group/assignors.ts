/**
 * The range and round robin assignors [GRP-70..74]. The sticky ones are in sticky-assignor.ts. Not
 * modeled: racks.
 */
import type { GroupPartition, MemberSubscription } from "../../../protocol/consumer-protocol.ts";

export interface GroupMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly subscription: MemberSubscription;
}

/** Partitions by member id; every member has an entry. */
export type GroupAssignment = Map<string, GroupPartition[]>;

/** `counts`: partitions of each topic that exists. */
export type Assign = (
  counts: ReadonlyMap<string, number>,
  members: readonly GroupMember[],
) => GroupAssignment;

/** Sorts static members first, by instance id, then the others by member id. */
export function inOrder(members: readonly GroupMember[]): GroupMember[] {
  const keyOf = ({ groupInstanceId, memberId }: GroupMember) =>
    groupInstanceId === null ? `1${memberId}` : `0${groupInstanceId}`;
  return [...members].sort((a, b) => compareText(keyOf(a), keyOf(b)));
}

/** By UTF-16 units, as Java's strings compare. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

export function emptyAssignment(members: readonly GroupMember[]): GroupAssignment {
  return new Map(members.map(({ memberId }) => [memberId, []]));
}

/** All partitions of subscribed topics, sorted by topic and number. */
export function allPartitions(
  counts: ReadonlyMap<string, number>,
  members: readonly GroupMember[],
): GroupPartition[] {
  const topics = new Set(members.flatMap(({ subscription }) => subscription.topics));
  return [...topics].sort(compareText).flatMap((topic) => {
    const count = counts.get(topic) ?? 0;
    return Array.from({ length: count }, (_, partition) => ({ topic, partition }));
  });
}

/** Consecutive partitions of each topic; the first members get one more [GRP-70]. */
export const assignRanges: Assign = (counts, members) =>
  dealRanges(counts, members, (share, extra, place) => share * place + Math.min(place, extra));

/**
 * `firstOf` returns the start of the range of the member at `place`, given that the first `extra`
 * members get `share` + 1.
 */
export function dealRanges(
  counts: ReadonlyMap<string, number>,
  members: readonly GroupMember[],
  firstOf: (share: number, extra: number, place: number) => number,
): GroupAssignment {
  const assignment = emptyAssignment(members);
  for (const [topic, count] of counts) {
    const readers = inOrder(
      members.filter(({ subscription }) => subscription.topics.includes(topic)),
    );
    const share = Math.floor(count / readers.length);
    const extra = count % readers.length;
    for (const [i, { memberId }] of readers.entries()) {
      const first = firstOf(share, extra, i);
      const own = share + (i < extra ? 1 : 0);
      for (let partition = first; partition < first + own; partition++) {
        assignment.get(memberId)?.push({ topic, partition });
      }
    }
  }
  return assignment;
}

/** Assigns partitions in rotation, skipping members that are not subscribed [GRP-71]. */
export const assignRoundRobin: Assign = (counts, members) => {
  const assignment = emptyAssignment(members);
  const order = inOrder(members);
  let at = 0;
  const next = () => order[at++ % order.length] as GroupMember;
  for (const partition of allPartitions(counts, members)) {
    let member = next();
    while (!member.subscription.topics.includes(partition.topic)) member = next();
    assignment.get(member.memberId)?.push(partition);
  }
  return assignment;
};
