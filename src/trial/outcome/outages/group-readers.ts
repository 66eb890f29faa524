/**
 * Records which member of a consumer group or stream application owned each partition over time,
 * and what members were waiting for.
 */
import type { MemberRemoved } from "../../../model/kafka/coordinator/observations.ts";
import type { MemberBeliefs } from "../../../observe/state/member-beliefs.ts";
import { type Micros, type ObservationOf, type Observers, SECOND } from "../../../sim/index.ts";
import { getOrCreate, listOf } from "../../../util/maps.ts";

export interface Claim {
  readonly at: Micros;
  readonly member: string;
  /** False if the partition is unassigned. `member` is then its last owner. */
  readonly reads: boolean;
}

export interface Removal {
  readonly at: Micros;
  readonly member: string;
  /** When its member ID first appeared in the group. */
  readonly joinedAt: Micros;
  readonly reason: MemberRemoved["reason"];
}

interface Span {
  readonly from: Micros;
  to: Micros;
}

/** The span of one rebalance. */
export interface Rebalance extends Span {
  /** The last member to revoke its partitions and rejoin, or null if none had any. */
  last: { readonly member: string; readonly at: Micros } | null;
  /** Each coordinator starts it again. A start is initial if the group was empty, which delays its end. */
  readonly starts: { readonly at: Micros; readonly broker: number; readonly isInitial: boolean }[];
}

/** A span in which a member's offset fetches were rejected because a commit was pending. */
export interface Withheld extends Span {
  /** The producer whose transaction held the commit, or -1. */
  readonly producerId: number;
}

/** The state of a partition according to the coordinator of a consumer group (KIP-848). */
export interface Holding {
  readonly at: Micros;
  /** The client ID of the member that has it, or null if it is free. */
  readonly member: string | null;
  readonly memberId: string | null;
}

/** Events less than this far apart belong to the same span. */
const TOGETHER: Micros = SECOND;

type Task = Pick<ObservationOf<"TaskEnded">, "member" | "topic" | "partition">;

/** A member reads a partition of the changelog. */
interface Restoration {
  readonly member: string;
  readonly changelog: string;
  readonly from: Micros;
  /** Infinity if it never ended. */
  to: Micros;
}

export class GroupReaders {
  /** This and the next map are keyed by group and partition. */
  readonly #claims = new Map<string, Claim[]>();
  /** Members that believe they own the partition, newest last. */
  readonly #readers = new Map<string, Set<string>>();
  /** By group. */
  readonly #removals = new Map<string, Removal[]>();
  readonly #rebalances = new Map<string, Rebalance[]>();
  readonly #emptyGenerations = new Map<string, number>();
  readonly #firstAssignments = new Map<string, Micros>();
  /** By group, then by partition. */
  readonly #holdings = new Map<string, Map<string, Holding[]>>();
  /** By group: when it started or stopped using the consumer protocol. */
  readonly #protocols = new Map<string, { readonly at: Micros; readonly isConsumer: boolean }[]>();
  /** By member. */
  readonly #withheld = new Map<string, Withheld[]>();
  /** By the input partition of a stream application's task. */
  readonly #restorations = new Map<string, Restoration[]>();
  /** By member ID. */
  readonly #joinedAt = new Map<string, Micros>();

  constructor(observers: Observers, beliefs: MemberBeliefs) {
    beliefs.onReading(({ group, consumer, topic, partition, reads }, at) => {
      this.#changed(`${group} ${topic}-${partition}`, consumer, reads, at);
    });
    observers.on("MemberRemoved", ({ group, member, reason }, _node, at) => {
      const joinedAt = this.#joinedAt.get(member.memberId) ?? at;
      listOf(this.#removals, group).push({ at, member: member.clientId, joinedAt, reason });
      this.#holds(group, member, [], at);
    });
    observers.on("MemberReconciled", (o, _node, at) => {
      const names = [...o.assigned, ...o.revoking].map((one) => `${one.topic}-${one.partition}`);
      this.#holds(o.group, o.member, names, at);
    });
    observers.on("RebalanceBegan", ({ group, groupProtocol, broker, generation }, _node, at) => {
      listOf(this.#protocols, group).push({ at, isConsumer: groupProtocol !== undefined });
      const list = listOf(this.#rebalances, group);
      if (list.at(-1)?.to !== Infinity)
        list.push({ from: at, to: Infinity, last: null, starts: [] });
      const isInitial = generation === 0 || generation === this.#emptyGenerations.get(group);
      list.at(-1)?.starts.push({ at, broker, isInitial });
    });
    observers.on("GenerationBegan", ({ group, members, generation }, _node, at) => {
      if (members.length === 0) this.#emptyGenerations.set(group, generation);
      else this.#emptyGenerations.delete(group);
      for (const { memberId } of members)
        if (!this.#joinedAt.has(memberId)) this.#joinedAt.set(memberId, at);
      const last = this.#rebalances.get(group)?.at(-1);
      if (last?.to === Infinity) last.to = at;
    });
    observers.on("AssignmentChanged", (o, _node, at) => {
      if (!this.#firstAssignments.has(o.group)) this.#firstAssignments.set(o.group, at);
      const last = this.#rebalances.get(o.group)?.at(-1);
      const joins = o.change === "revoked" && last?.to === Infinity;
      if (joins) last.last = { member: o.consumer, at };
    });
    const endRestoration = (
      { member, topic, partition }: Task,
      _node: unknown,
      at: Micros,
    ): void => {
      const last = this.#restorations
        .get(`${topic}-${partition}`)
        ?.findLast((one) => one.member === member);
      if (last?.to === Infinity) last.to = at;
    };
    observers.on("TaskBegan", endRestoration);
    observers.on("TaskEnded", endRestoration);
    observers.onStep("RestorationBegan", (step, node, from) => {
      const { member, topic, partition } = step;
      endRestoration(step, node, from);
      const changelog = `${step.changelog}-${partition}`;
      listOf(this.#restorations, `${topic}-${partition}`).push({
        member,
        changelog,
        from,
        to: Infinity,
      });
    });
    observers.on("OffsetsWithheld", (o, _node, at) => {
      const runs = listOf(this.#withheld, o.client);
      const last = runs.at(-1);
      if (last !== undefined && at - last.to <= TOGETHER) last.to = at;
      else runs.push({ from: at, to: at, producerId: o.producerId });
    });
  }

  #holds(
    group: string,
    member: MemberRemoved["member"],
    names: readonly string[],
    at: Micros,
  ): void {
    const partitions = getOrCreate(this.#holdings, group, () => new Map<string, Holding[]>());
    const { memberId, clientId } = member;
    for (const name of new Set([...partitions.keys(), ...names])) {
      const list = listOf(partitions, name);
      const had = list.at(-1)?.memberId === memberId;
      if (had === names.includes(name)) continue;
      list.push(had ? { at, member: null, memberId: null } : { at, member: clientId, memberId });
    }
  }

  /** True if the group used the consumer protocol (KIP-848) at this time. */
  usesConsumerProtocol(group: string, at: Micros): boolean {
    return this.#protocols.get(group)?.findLast((one) => one.at <= at)?.isConsumer ?? false;
  }

  holdingsOf(group: string, partition: string): readonly Holding[] {
    return this.#holdings.get(group)?.get(partition) ?? [];
  }

  /** The newest owner counts, because only its commits are accepted [C-48]. */
  #changed(key: string, member: string, reads: boolean, at: Micros): void {
    const readers = getOrCreate(this.#readers, key, () => new Set());
    const had = readers.delete(member);
    if (reads) readers.add(member);
    else if (!had) return;
    const claims = listOf(this.#claims, key);
    const newest = [...readers].at(-1);
    const claim = { at, member: newest ?? member, reads: newest !== undefined };
    const last = claims.at(-1);
    if (last?.member !== claim.member || last.reads !== claim.reads) claims.push(claim);
  }

  /** Returns undefined if there is no such group or the partition has not been assigned yet. */
  claimAt(reader: string, partition: string, at: Micros): Claim | undefined {
    return this.claimsOf(reader, partition).findLast((claim) => claim.at <= at);
  }

  /** Returns the partition of the changelog that the owner of a partition was still reading, or null. */
  restoringAt(reader: string, partition: string, at: Micros): string | null {
    const claim = this.claimAt(reader, partition, at);
    const restoration = this.#restorations
      .get(partition)
      ?.find(({ member, from, to }) => member === claim?.member && from <= at && at < to);
    return restoration?.changelog ?? null;
  }

  /** Returns when the restorations of a partition's state began and ended. */
  restorationsOf(partition: string): Micros[] {
    const all = this.#restorations.get(partition) ?? [];
    return all.flatMap(({ from, to }) => (to === Infinity ? [from] : [from, to]));
  }

  claimsOf(reader: string, partition: string): readonly Claim[] {
    return this.#claims.get(`${reader} ${partition}`) ?? [];
  }

  /** Returns the member's first removal from the group after this claim, or null. */
  removalOf(reader: string, { member, at }: Claim): Removal | null {
    const removals = this.#removals.get(reader);
    return removals?.find((one) => one.at >= at && one.member === member) ?? null;
  }

  /** Returns the next session expiration after this time. */
  nextExpired(reader: string, after: Micros): Removal | null {
    const removals = this.#removals.get(reader);
    return removals?.find(({ at, reason }) => at > after && reason === "session expired") ?? null;
  }

  /** Returns when a member first got an assignment, or Infinity if none ever did. */
  firstAssignment(group: string): Micros {
    return this.#firstAssignments.get(group) ?? Infinity;
  }

  rebalancesOf(reader: string): readonly Rebalance[] {
    return this.#rebalances.get(reader) ?? [];
  }

  /**
   * Returns the spans in which the member waited for offsets after an assignment. It reads no
   * partition until it has all of them [CON-1].
   */
  withheldFrom(member: string): readonly Withheld[] {
    return this.#withheld.get(member) ?? [];
  }
}
