/**
 * The history of a consumer group: its generations, why each started, its members and their
 * assignments, and how long partitions went unread. The trial is rerun with observers, so no prior
 * recording is needed.
 */

import type { TopicPartition } from "../../model/clients/api.ts";
import type { RecordsProcessed } from "../../model/clients/observations.ts";
import type {
  GenerationBegan,
  MemberRemoved,
  OffsetsRemoved,
  RebalanceReason,
} from "../../model/kafka/coordinator/observations.ts";
import type { MemberBeliefs } from "../../observe/state/member-beliefs.ts";
import type { Micros, ObservationKind, ObservationOf, Observers } from "../../sim/index.ts";
import { Trial, type TrialOptions } from "../../trial/trial.ts";

/** An inclusive range of offsets that a member processed in what it believed was one generation. */
export interface DoneRange extends TopicPartition {
  readonly from: number;
  readonly to: number;
  /** Exceeds the size of the range if some records were reprocessed. */
  readonly records: number;
}

export interface GroupGeneration {
  readonly generation: number;
  readonly coordinator: string;
  /** When the rebalance started, why, and which client triggered it. */
  readonly calledAt: Micros;
  readonly reason: RebalanceReason;
  readonly client: string | null;
  /** The `max.poll.interval.ms` of the member that left for exceeding it, or null. */
  readonly maxPollIntervalMs: number | null;
  /** When all members had joined. */
  readonly beganAt: Micros;
  /** When partitions were assigned, or null if they never were. */
  readonly assignedAt: Micros | null;
  /** When the next rebalance started, or null if none did. */
  readonly endedAt: Micros | null;
  readonly assignor: string | null;
  readonly members: readonly {
    readonly client: string;
    readonly instance: string | null;
    /** Whether this member was the group leader. */
    readonly leads: boolean;
    readonly partitions: readonly TopicPartition[];
    readonly done: readonly DoneRange[];
    /** Rejected commits, counted per partition. */
    readonly refusedCommits: number;
  }[];
  readonly removed: readonly {
    readonly client: string;
    readonly at: Micros;
    readonly reason: MemberRemoved["reason"];
    /** The member's `max.poll.interval.ms` if it left for exceeding it, or null. */
    readonly maxPollIntervalMs: number | null;
  }[];
}

export interface GroupTimeline {
  readonly group: string;
  readonly generations: readonly GroupGeneration[];
  /** Every broker that became the group's coordinator. */
  readonly coordinators: readonly { readonly broker: string; readonly at: Micros }[];
  /**
   * Periods in which a previously consumed partition had no consumer. A null end means until the
   * trial ended.
   */
  readonly unread: readonly (TopicPartition & {
    readonly from: Micros;
    readonly to: Micros | null;
  })[];
  /** Committed offsets that were lost or removed. */
  readonly forgotten: readonly (TopicPartition & {
    readonly offset: number;
    readonly at: Micros;
    readonly reason: OffsetsRemoved["reason"];
  })[];
  readonly endedAt: Micros;
}

/** Runs the trial to completion. Model errors propagate. */
export function groupTimelineOf(options: TrialOptions, group: string): GroupTimeline {
  const found: { watch?: GroupWatch } = {};
  const trial = new Trial({
    ...options,
    onWorld(current) {
      options.onWorld?.(current);
      found.watch = new GroupWatch(current.world.observers, current.view.groups.members, group);
    },
  });
  trial.run();
  // Members leave during the final reads because the trial is ending, so ignore that part.
  const end = trial.phases.find(({ name }) => name === "final reads")?.from ?? trial.world.now;
  return (found.watch as GroupWatch).finish(end);
}

interface MemberDraft {
  readonly client: string;
  readonly instance: string | null;
  readonly leads: boolean;
  partitions: readonly TopicPartition[];
  readonly done: Map<string, { place: TopicPartition; from: number; to: number; records: number }>;
  refusedCommits: number;
}

interface Draft extends Omit<GroupGeneration, "members" | "removed" | "assignedAt" | "endedAt"> {
  assignedAt: Micros | null;
  endedAt: Micros | null;
  readonly members: Map<string, MemberDraft>;
  readonly removed: GroupGeneration["removed"][number][];
}

/** The default for a group whose coordinator changed before any rebalance was observed. */
const FIRST_CALL = { reason: "member joined", client: null, maxPollIntervalMs: null } as const;

export class GroupWatch {
  readonly #group: string;
  readonly #generations: Draft[] = [];
  /** By generation number, which can repeat if a coordinator lost the end of its log. */
  readonly #newest = new Map<number, Draft>();
  readonly #coordinators: GroupTimeline["coordinators"][number][] = [];
  readonly #unread: (TopicPartition & { readonly from: Micros; to: Micros | null })[] = [];
  readonly #forgotten: GroupTimeline["forgotten"][number][] = [];
  #call: {
    readonly at: Micros;
    readonly reason: RebalanceReason;
    readonly client: string | null;
    readonly maxPollIntervalMs: number | null;
  } | null = null;
  /** The `max.poll.interval.ms` of each client that exceeded it, by client ID. */
  readonly #late = new Map<string, number>();

  constructor(observers: Observers, beliefs: MemberBeliefs, group: string) {
    this.#group = group;
    const on = <Kind extends ObservationKind>(
      kind: Kind,
      listen: (fact: ObservationOf<Kind>, at: Micros) => void,
    ) =>
      observers.on(kind, (fact, _node, at) => {
        if ("group" in fact && fact.group === group) listen(fact, at);
      });
    observers.on("CoordinatorLoaded", ({ broker, groups }, _node, at) => {
      if (groups.includes(group)) this.#coordinated(broker, at);
    });
    on("RebalanceBegan", ({ broker, reason, client }, at) => {
      this.#coordinated(broker, at);
      this.#call ??= { at, reason, client, maxPollIntervalMs: this.#lateness(reason, client) };
      const last = this.#generations.at(-1);
      if (last !== undefined) last.endedAt ??= at;
    });
    on("GenerationBegan", (fact, at) => this.#began(fact, at));
    on("GroupAssigned", ({ generation, members }, at) => {
      const draft = this.#newest.get(generation);
      if (draft === undefined) return;
      draft.assignedAt = at;
      for (const { clientId, partitions } of members) {
        const member = draft.members.get(clientId);
        if (member !== undefined) member.partitions = partitions ?? [];
      }
    });
    on("MemberRemoved", ({ member, reason }, at) => {
      const { clientId: client } = member;
      const maxPollIntervalMs = this.#lateness(reason, client);
      this.#generations.at(-1)?.removed.push({ client, at, reason, maxPollIntervalMs });
    });
    on("PollIntervalExceeded", ({ consumer, maxPollIntervalMs }) => {
      this.#late.set(consumer, maxPollIntervalMs);
    });
    on("RecordsProcessed", (fact) => this.#processed(fact));
    on("OffsetCommitAnswered", ({ errorCode, client, memberGeneration }) => {
      if (errorCode === 0) return;
      const member = this.#newest.get(memberGeneration)?.members.get(client);
      if (member !== undefined) member.refusedCommits++;
    });
    on("OffsetsRemoved", ({ topic, partition, offset, reason }, at) => {
      this.#forgotten.push({ topic, partition, offset, at, reason });
    });
    this.#watchReading(beliefs);
  }

  #lateness(reason: string, client: string | null): number | null {
    const isLeaving = reason === "left" || reason === "member left";
    return (isLeaving ? this.#late.get(client ?? "") : undefined) ?? null;
  }

  #coordinated(id: number, at: Micros): void {
    const broker = `b${id}`;
    if (this.#coordinators.at(-1)?.broker !== broker) this.#coordinators.push({ broker, at });
  }

  #began(fact: GenerationBegan, beganAt: Micros): void {
    const { generation, broker, protocol: assignor, leader, members } = fact;
    const { at: calledAt, ...why } = this.#call ?? { at: beganAt, ...FIRST_CALL };
    this.#call = null;
    const draft: Draft = {
      generation,
      coordinator: `b${broker}`,
      calledAt,
      ...why,
      beganAt,
      assignedAt: null,
      endedAt: null,
      assignor,
      members: new Map(),
      removed: [],
    };
    for (const { clientId: client, memberId, groupInstanceId: instance } of members) {
      const empty = { partitions: [], done: new Map(), refusedCommits: 0 };
      this.#late.delete(client);
      draft.members.set(client, { client, instance, leads: memberId === leader, ...empty });
    }
    this.#generations.push(draft);
    this.#newest.set(generation, draft);
  }

  #processed({ consumer, generation, topic, partition, ...fact }: RecordsProcessed): void {
    const member = this.#newest.get(generation)?.members.get(consumer);
    if (member === undefined) return;
    const { firstOffset: from, lastOffset: to, count } = fact;
    const known = member.done.get(`${topic}-${partition}`);
    if (known === undefined) {
      const place = { topic, partition };
      member.done.set(`${topic}-${partition}`, { place, from, to, records: count });
      return;
    }
    known.from = Math.min(known.from, from);
    known.to = Math.max(known.to, to);
    known.records += count;
  }

  #watchReading(beliefs: MemberBeliefs): void {
    const readers = new Map<string, Set<string>>();
    const open = new Map<string, { to: Micros | null }>();
    beliefs.onReading(({ group, consumer, topic, partition, reads }, at) => {
      if (group !== this.#group) return;
      const key = `${topic}-${partition}`;
      const now = readers.get(key) ?? new Set<string>();
      readers.set(key, now);
      if (reads) {
        now.add(consumer);
        const span = open.get(key);
        if (span !== undefined) span.to = at;
        open.delete(key);
      } else if (now.delete(consumer) && now.size === 0) {
        const span = { topic, partition, from: at, to: null };
        open.set(key, span);
        this.#unread.push(span);
      }
    });
  }

  /** Returns the history up to `endedAt`. */
  finish(endedAt: Micros): GroupTimeline {
    const until = (at: Micros | null) => (at === null || at >= endedAt ? null : at);
    const generations = this.#generations
      .filter(({ beganAt }) => beganAt < endedAt)
      .map((draft) => ({
        ...draft,
        assignedAt: until(draft.assignedAt),
        endedAt: until(draft.endedAt),
        members: [...draft.members.values()].map((member) => ({
          ...member,
          done: [...member.done.values()].map(({ place, ...range }) => ({ ...place, ...range })),
        })),
        removed: draft.removed.filter(({ at }) => at < endedAt),
      }));
    return {
      group: this.#group,
      generations,
      coordinators: this.#coordinators,
      // An instantaneous handover is not a gap.
      unread: this.#unread
        .filter(({ from, to }) => from < endedAt && to !== from)
        .map((span) => ({ ...span, to: until(span.to) })),
      forgotten: this.#forgotten,
      endedAt,
    };
  }
}
