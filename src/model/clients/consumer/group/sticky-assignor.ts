/**
 * The sticky assignors, which balance partitions while moving as few as possible [GRP-72]. The
 * cooperative one withholds partitions that another member still owns [GRP-73].
 */

import type { Bytes } from "../../../../protocol/records.ts";
import { ByteReader, ByteWriter } from "../../../protocol/byte-format.ts";
import type { GroupPartition } from "../../../protocol/consumer-protocol.ts";
import {
  type Assign,
  allPartitions,
  compareText,
  emptyAssignment,
  type GroupAssignment,
  type GroupMember,
} from "./assignors.ts";

/** The partitions that a member claims, and their generation. */
interface Held {
  readonly partitions: readonly GroupPartition[];
  readonly generation: number;
}

/**
 * Eager members revoke everything before joining, so their previous assignment travels in the user
 * data.
 */
export function encodeHeld({ partitions, generation }: Held): Bytes {
  const writer = new ByteWriter();
  const topics = [...new Set(partitions.map(({ topic }) => topic))];
  writer.array(topics, (topic) => {
    const numbers = partitions.filter((one) => one.topic === topic);
    writer.string(topic).array(numbers, ({ partition }) => writer.int32(partition));
  });
  return writer.int32(generation).bytes;
}

export function decodeHeld(userData: Bytes | null): Held {
  if (userData === null) return { partitions: [], generation: -1 };
  const reader = new ByteReader(userData);
  const partitions = reader.array(() => {
    const topic = reader.string() ?? "";
    return reader.array(() => ({ topic, partition: reader.int32() }));
  });
  return { partitions: partitions.flat(), generation: reader.atEnd ? -1 : reader.int32() };
}

const nameOf = ({ topic, partition }: GroupPartition) => `${topic}-${partition}`;

/** What each member may keep, and which partitions were claimed twice in one generation. */
interface Claims {
  readonly owned: GroupAssignment;
  readonly doubled: ReadonlySet<string>;
}

/** The newest generation wins; two claims of the same one are both dropped. */
function settleClaims(
  members: readonly GroupMember[],
  heldBy: (member: GroupMember) => Held,
  topics: ReadonlySet<string>,
): Claims {
  const winners = new Map<string, { memberId: string; generation: number }>();
  const doubled = new Set<string>();
  for (const member of members) {
    const { partitions, generation } = heldBy(member);
    for (const partition of partitions) {
      // The partition number is not validated (known weakness) [GRP-75].
      if (!topics.has(partition.topic)) continue;
      const name = nameOf(partition);
      const other = winners.get(name);
      if (other !== undefined && other.generation > generation) continue;
      if (other?.generation === generation) doubled.add(name);
      else doubled.delete(name);
      winners.set(name, { memberId: member.memberId, generation });
    }
  }
  const owned = emptyAssignment(members);
  for (const member of members) {
    for (const partition of heldBy(member).partitions) {
      const name = nameOf(partition);
      const won = winners.get(name)?.memberId === member.memberId && !doubled.has(name);
      if (won) owned.get(member.memberId)?.push(partition);
    }
  }
  return { owned, doubled };
}

/** Thrown by the assignor, and then by the group leader's poll. */
export class AssignmentFailed extends Error {
  constructor(message: string) {
    super(message);
    this.name = "AssignmentFailed";
  }
}

/** The partition quotas. Some members get one more than the others. */
class Shares {
  readonly least: number;
  readonly most: number;
  /** The number of members that may have `most`. */
  readonly #larger: number;
  #filled = 0;
  /** Members below `least`, and members at `least` that may get one more. */
  readonly below: string[] = [];
  readonly atLeast: string[] = [];

  constructor(partitions: number, members: number) {
    this.least = Math.floor(partitions / members);
    this.most = Math.ceil(partitions / members);
    this.#larger = partitions % members;
  }

  get isOpen(): boolean {
    return this.#filled < this.#larger;
  }

  fill(): void {
    this.#filled++;
  }

  /** How many of its previous partitions a member keeps. */
  kept(memberId: string, had: number): number {
    if (had < this.least) {
      this.below.push(memberId);
      return had;
    }
    if (had >= this.most && this.isOpen) {
      this.fill();
      if (!this.isOpen) this.atLeast.length = 0;
      return this.most;
    }
    if (this.isOpen) this.atLeast.push(memberId);
    return this.least;
  }
}

/**
 * For identical subscriptions: each member keeps up to its quota and the rest are distributed
 * [GRP-72]. Throws AssignmentFailed.
 */
function assignEqually(
  partitions: readonly GroupPartition[],
  members: readonly GroupMember[],
  owned: GroupAssignment,
): GroupAssignment {
  const assignment = emptyAssignment(members);
  const shares = new Shares(partitions.length, members.length);
  const ids = members.map(({ memberId }) => memberId).sort(compareText);
  for (const memberId of ids) {
    const had = [...(owned.get(memberId) ?? [])].sort(
      (a, b) => a.partition - b.partition || compareText(a.topic, b.topic),
    );
    assignment.set(memberId, had.slice(0, shares.kept(memberId, had.length)));
  }
  dealRest(unassigned(partitions, [...assignment.values()].flat()), assignment, shares);
  return assignment;
}

/**
 * Walks both sorted lists in step. An owned partition that no longer exists, because its topic was
 * recreated smaller, stalls the walk, and all later partitions look unassigned (known weakness)
 * [GRP-75].
 */
function unassigned(
  all: readonly GroupPartition[],
  held: readonly GroupPartition[],
): GroupPartition[] {
  if (held.length > all.length)
    throw new AssignmentFailed("members own more partitions than exist");
  const inOrder = [...held].sort(
    (a, b) => compareText(a.topic, b.topic) || a.partition - b.partition,
  );
  let next = 0;
  return all.filter((partition) => {
    const other = inOrder[next];
    const isHeld = other !== undefined && nameOf(other) === nameOf(partition);
    if (isHeld) next++;
    return !isHeld;
  });
}

function dealRest(
  free: readonly GroupPartition[],
  assignment: GroupAssignment,
  shares: Shares,
): void {
  const { below, atLeast, least, most } = shares;
  let turn = 0;
  for (const partition of free) {
    if (turn >= below.length) turn = 0;
    const memberId = below.length > 0 ? below[turn++] : atLeast.shift();
    if (memberId === undefined) throw new AssignmentFailed("no member may get more");
    const share = assignment.get(memberId) as GroupPartition[];
    share.push(partition);
    if (share.length === least) {
      below.splice(--turn, 1);
      atLeast.push(memberId);
    } else if (share.length === most) shares.fill();
  }
  const isShort = below.some((memberId) => assignment.get(memberId)?.length !== least);
  if (below.length > 0 && (shares.isOpen || isShort)) {
    throw new AssignmentFailed("a member has less than its share");
  }
}

/**
 * For different subscriptions: free partitions go to the least loaded member, then single
 * partitions move to balance the load.
 */
function assignUnequally(
  partitions: readonly GroupPartition[],
  members: readonly GroupMember[],
  owned: GroupAssignment,
): GroupAssignment {
  const assignment = emptyAssignment(members);
  const exists = new Set(partitions.map(nameOf));
  const reads = new Map(members.map((one) => [one.memberId, new Set(one.subscription.topics)]));
  const size = (memberId: string) => assignment.get(memberId)?.length ?? 0;
  const leastLoaded = (topic: string) =>
    [...reads.keys()]
      .filter((memberId) => reads.get(memberId)?.has(topic))
      .sort((a, b) => size(a) - size(b) || compareText(a, b))[0] as string;
  const taken = new Set<string>();
  for (const [memberId, had] of owned) {
    for (const partition of had) {
      if (!reads.get(memberId)?.has(partition.topic) || !exists.has(nameOf(partition))) continue;
      assignment.get(memberId)?.push(partition);
      taken.add(nameOf(partition));
    }
  }
  for (const partition of partitions) {
    if (!taken.has(nameOf(partition))) {
      assignment.get(leastLoaded(partition.topic))?.push(partition);
    }
  }
  // Each move improves the balance, so the loop terminates.
  for (let moved = true; moved; ) {
    moved = false;
    for (const [memberId, share] of assignment) {
      const at = share.findIndex(({ topic }) => size(leastLoaded(topic)) < share.length - 1);
      if (at < 0) continue;
      const [partition] = share.splice(at, 1) as [GroupPartition];
      const to = leastLoaded(partition.topic);
      if (to === memberId) throw new Error("a partition moved to where it was");
      assignment.get(to)?.push(partition);
      moved = true;
    }
  }
  return assignment;
}

export function assignSticky(
  counts: ReadonlyMap<string, number>,
  members: readonly GroupMember[],
  heldBy: (member: GroupMember) => Held,
): { readonly assignment: GroupAssignment; readonly claims: Claims } {
  const partitions = allPartitions(counts, members);
  const topics = new Set(partitions.map(({ topic }) => topic));
  const claims = settleClaims(members, heldBy, topics);
  const [first, ...others] = members.map(({ subscription }) => new Set(subscription.topics));
  const equal = others.every(
    (own) => own.size === first?.size && [...own].every((topic) => first.has(topic)),
  );
  const assign = equal ? assignEqually : assignUnequally;
  return { assignment: assign(partitions, members, claims.owned), claims };
}

/** The previous owner of each partition that moves. */
function givenUp(owned: GroupAssignment, assignment: GroupAssignment): ReadonlyMap<string, string> {
  const owners = new Map<string, string>();
  for (const [memberId, had] of owned) {
    const kept = new Set(assignment.get(memberId)?.map(nameOf));
    for (const partition of had) {
      if (!kept.has(nameOf(partition))) owners.set(nameOf(partition), memberId);
    }
  }
  return owners;
}

export const assignStickily: Assign = (counts, members) =>
  assignSticky(counts, members, ({ subscription }) => decodeHeld(subscription.userData)).assignment;

export const ownedBy = ({ subscription }: GroupMember): Held => ({
  partitions: subscription.ownedPartitions,
  generation: subscription.generationId,
});

export const assignCooperatively: Assign = (counts, members) => {
  const { assignment, claims } = assignSticky(counts, members, ownedBy);
  const owners = givenUp(claims.owned, assignment);
  for (const [memberId, share] of assignment) {
    const free = share.filter((partition) => {
      const name = nameOf(partition);
      return !claims.doubled.has(name) && (owners.get(name) ?? memberId) === memberId;
    });
    assignment.set(memberId, free);
  }
  return assignment;
};
