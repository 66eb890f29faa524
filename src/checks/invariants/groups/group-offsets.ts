/**
 * CommittedOffsetsKept, CommitsFenced and CommitsFollowReading: a group gets back the offsets that
 * it committed.
 *
 * These compare the coordinator with its own log. The replication invariants check the log itself,
 * as for any topic.
 */
import type {
  OffsetCommitAnswered,
  OffsetsRemoved,
  OffsetsServed,
} from "../../../model/kafka/coordinator/observations.ts";
import type {
  CommittedOffsetReturned,
  OrderedCommit,
} from "../../../model/kafka/coordinator/steps.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import type { Micros } from "../../../sim/index.ts";
import { getOrCreate, mapIn } from "../../../util/maps.ts";
import { failure } from "../../problem.ts";
import { OFFSETS_TOPIC } from "../internal-topics.ts";
import type { Check, CheckContext, Invariants } from "../invariant.ts";
import { ALWAYS } from "../premises.ts";
import type { KafkaShadow } from "../shadow/kafka-shadow.ts";

/** The newest acknowledged commit of a group for one partition. Its position is its offset in the log. */
interface Acknowledged extends OrderedCommit {
  readonly batch: RecordBatch;
}

const NONE = 0;

export const COMMITTED_OFFSETS = {
  guarantees: {
    CommittedOffsetsKept: {
      description:
        "An acknowledged offset commit is replicated, and the group gets it until there is a newer one.",
      source: "C-13, C-51, KAFKA-13636",
      promisedWhen:
        "the log of __consumer_offsets keeps the record, and the broker knows that it is the leader",
      clauses: ["C-13", "C-51"],
      modelOnly:
        "that a commit is replicated before it is acknowledged, and that an offset in use does not expire",
    },
    CommitsFenced: {
      description: "A member's commit is accepted only in the member's own generation.",
      source: "C-48, [GRP-50]",
      promisedWhen: ALWAYS,
      clauses: ["C-48"],
      modelOnly: "for commits from a generation that the group has not reached",
    },
  },
  watch: (context) => void new CommittedOffsets(context),
} satisfies Invariants;

class CommittedOffsets {
  readonly #kafka: KafkaShadow;
  readonly #kept: Check;
  readonly #fenced: Check;
  readonly #newest = new Map<string, Acknowledged>();
  /**
   * By coordinator epoch: the log end when that coordinator removed an offset. This also removes the commits
   * that it or a predecessor has yet to acknowledge [GRP-55], but not those of a successor.
   */
  readonly #removalEnds = new Map<string, Map<number, number>>();
  /**
   * Leader epoch of each offsets partition's latest coordinator. Older coordinators may still
   * respond [GRP-62].
   */
  readonly #epochs = new Map<number, number>();
  /** The currently assigned partitions, by group. */
  readonly #read = new Map<string, ReadonlySet<string>>();

  constructor({ observers, kafka, check }: CheckContext) {
    this.#kafka = kafka;
    this.#kept = check("CommittedOffsetsKept");
    this.#fenced = check("CommitsFenced");
    observers.on("CoordinatorLoaded", ({ partition, leaderEpoch }) => {
      this.#epochs.set(partition, Math.max(leaderEpoch, this.#epochs.get(partition) ?? -1));
    });
    observers.on("RebalanceBegan", ({ group }) => this.#read.delete(group));
    observers.on("GroupAssigned", ({ group, members }) => {
      const all = members.flatMap(({ partitions }) => partitions ?? []);
      this.#read.set(group, new Set(all.map(({ topic, partition }) => `${topic}-${partition}`)));
    });
    observers.on("OffsetCommitAnswered", (o, _node, at) => {
      if (o.errorCode === NONE) this.#committed(o, at);
    });
    observers.on("OffsetsServed", (o, _node, at) => this.#served(o, at));
    observers.on("OffsetsRemoved", (o, _node, at) => this.#removed(o, at));
    observers.onStep("MemberRequestAccepted", (step, _node, at) => {
      const { api, group, memberId, broker, generation, admittedIn } = step;
      if (api !== "OffsetCommit" || admittedIn === undefined) return;
      const what = `${group}: a commit by ${memberId}`;
      this.#checkGeneration(what, broker, generation, admittedIn, at);
    });
    observers.onStep("CommittedOffsetReturned", (step, _node, at) =>
      this.#checkReturned(step, "a consumer", at),
    );
  }

  #checkGeneration(what: string, broker: number, used: number, current: number, at: Micros): void {
    if (this.#fenced.holds(used < 0 || used === current)) return;
    const observed = `${what} from generation ${used} was accepted in generation ${current}`;
    this.#fenced.fail(at, observed, { brokers: [broker] });
  }

  /** `logOffset` is where the acknowledged commit is in `__consumer_offsets`, if that is known. */
  #checkReturned(
    { returned, acknowledged, ...o }: Omit<CommittedOffsetReturned, "kind">,
    client: string,
    at: Micros,
    logOffset?: number,
  ): void {
    this.#kept.evaluated++;
    // Kafka 3.9 keeps the first of two equal commits in flight [GRP-51].
    if (returned.position >= acknowledged.position || returned.offset === acknowledged.offset)
      return;
    const got = returned.offset < 0 ? "no offset" : `offset ${returned.offset}`;
    const observed =
      `${o.group}: ${client} got ${got} for ${o.topic}-${o.partition}, ` +
      `although ${acknowledged.offset} had been committed`;
    const partition = this.#kafka.partition(OFFSETS_TOPIC, o.home);
    const subject = { partition, offset: logOffset, brokers: [o.broker] };
    this.#kept.fail(
      at,
      failure(returned.offset < 0 ? "no-offset" : "other-offset", observed),
      subject,
    );
  }

  #committed(o: OffsetCommitAnswered, at: Micros): void {
    const { group, broker, home, appendedAt, admittedIn, memberGeneration } = o;
    const what = `${group}: the commit of ${o.topic}-${o.partition} at ${o.offset} by ${o.client}`;
    // MemberEpochsFenced covers consumer groups (KIP-848).
    if (o.groupProtocol === undefined) {
      this.#checkGeneration(what, broker, memberGeneration, admittedIn, at);
    }
    this.#kept.evaluated++;
    const partition = this.#kafka.partition(OFFSETS_TOPIC, home);
    const replica = partition.replica(broker);
    if (replica.highWatermark <= appendedAt) {
      const where = `offset ${appendedAt} of ${partition.name}`;
      const observed = `${what} was acknowledged before its record, ${where}, was replicated`;
      const subject = { partition, offset: appendedAt, brokers: [broker] };
      this.#kept.fail(at, failure("not-replicated", observed), subject);
    }
    const batch = replica.log.batchAt(appendedAt);
    const known = this.#newest.get(keyOf(o));
    for (const [epoch, end] of this.#removalEnds.get(keyOf(o)) ?? []) {
      if (epoch >= o.coordinatorEpoch && appendedAt < end) return;
    }
    if (batch === null || (known !== undefined && known.position > appendedAt)) return;
    this.#newest.set(keyOf(o), { offset: o.offset, position: appendedAt, batch });
  }

  #served(o: OffsetsServed, at: Micros): void {
    const expected = this.#newest.get(keyOf(o));
    if (expected === undefined || o.coordinatorEpoch < (this.#epochs.get(o.home) ?? -1)) return;
    const partition = this.#kafka.partition(OFFSETS_TOPIC, o.home);
    if (!partition.replica(o.broker).log.has(expected.batch)) {
      this.#newest.delete(keyOf(o));
      return;
    }
    // A new coordinator's high watermark may lag behind its predecessor's.
    if (o.readsReplicated && partition.replica(o.broker).highWatermark <= expected.position) return;
    const returned = { offset: o.offset, position: o.appendedAt };
    this.#checkReturned(
      { ...o, returned, acknowledged: expected },
      o.client,
      at,
      expected.position,
    );
  }

  #removed(o: OffsetsRemoved, at: Micros): void {
    this.#newest.delete(keyOf(o));
    const home = this.#kafka.partition(OFFSETS_TOPIC, o.home);
    const { logEndOffset: end } = home.replica(o.broker).view;
    mapIn(this.#removalEnds, keyOf(o)).set(o.coordinatorEpoch, end);
    if (o.reason !== "expired") return;
    if (this.#kept.holds(!this.#read.get(o.group)?.has(`${o.topic}-${o.partition}`))) return;
    const observed = `${o.group}: the offset of ${o.topic}-${o.partition} expired while a member was reading it`;
    const partition = this.#kafka.partition(o.topic, o.partition);
    this.#kept.fail(at, failure("expired", observed), { partition, brokers: [o.broker] });
  }
}

function keyOf(o: { group: string; topic: string; partition: number }): string {
  return `${o.group}/${o.topic}-${o.partition}`;
}

export const COMMITS_FOLLOW_READING = {
  guarantees: {
    CommitsFollowReading: {
      description:
        "A consumer auto-commits only records that it has returned, and starts at its group's committed offset.",
      source: "C-49, KAFKA-2942",
      promisedWhen: "no loss or retention resets the position",
      clauses: ["C-49"],
      modelOnly: "that a consumer starts at its group's committed offset",
    },
  },
  watch: watchCommitsFollowReading,
} satisfies Invariants;

interface Reading {
  readonly consumer: string;
  readonly topic: string;
  readonly partition: number;
}

/** Marks a consumer that got its position without an offset. A later OffsetFetch response does not apply. */
const NO_FLOOR = -Infinity;

/** The offset that a consumer started at or last committed, by consumer and partition. */
class Floors {
  readonly #offsets = new Map<string, Map<string, number>>();

  of({ consumer, topic, partition }: Reading): number | undefined {
    return this.#offsets.get(consumer)?.get(`${topic}-${partition}`);
  }

  set({ consumer, topic, partition }: Reading, offset: number): void {
    getOrCreate(this.#offsets, consumer, () => new Map()).set(`${topic}-${partition}`, offset);
  }

  forget({ consumer, topic, partition }: Reading): void {
    this.#offsets.get(consumer)?.delete(`${topic}-${partition}`);
  }
}

/** Checks that a consumer never returns records below an offset that it committed or started at. */
function watchCommitsFollowReading(context: CheckContext): void {
  const { observers, kafka } = context;
  const check = context.check("CommitsFollowReading");
  const floors = new Floors();
  /**
   * Positions of consumers that were moved back. An earlier commit of a higher offset may still
   * complete.
   */
  const sentBack = new Map<string, number>();
  /** The keys of `sentBack` whose partitions have been revoked or assigned since. */
  const reassigned = new Set<string>();
  /** The partitions whose pending reset the application asked for, with keys as in `sentBack`. */
  const rewinding = new Set<string>();
  observers.onStep("RewindRequested", (o) => {
    rewinding.add(`${o.consumer} ${o.topic}-${o.partition}`);
  });
  observers.on("AssignmentChanged", ({ consumer, partitions }) => {
    for (const { topic, partition } of partitions) {
      floors.forget({ consumer, topic, partition });
      rewinding.delete(`${consumer} ${topic}-${partition}`);
      if (sentBack.size > 0) reassigned.add(`${consumer} ${topic}-${partition}`);
    }
  });
  const sendBack = (o: Reading, offset: number): void => {
    const place = `${o.consumer} ${o.topic}-${o.partition}`;
    floors.forget(o);
    sentBack.set(place, offset);
    reassigned.delete(place);
  };
  observers.on("ConsumerReset", (o) => {
    const isRequested = rewinding.delete(`${o.consumer} ${o.topic}-${o.partition}`);
    // Without a position, the reset policy applies only if nothing is committed.
    if (isRequested || o.from >= 0) sendBack(o, o.to);
  });
  observers.on("TruncationDetected", (o) => sendBack(o, o.divergentOffset));
  observers.on("OffsetsServed", ({ client, topic, partition, offset }) => {
    // A consumer that has a position ignores the response to a late or repeated OffsetFetch request.
    const place = `${client} ${topic}-${partition}`;
    if (!reassigned.has(place) && offset > (sentBack.get(place) ?? offset)) return;
    // Of several responses, any may be the one that gave the consumer its position.
    const reading = { consumer: client, topic, partition };
    floors.set(reading, Math.min(floors.of(reading) ?? offset, offset));
  });
  observers.on("OffsetsCommitted", ({ consumer, by, offsets, error }) => {
    // An application may commit any offset manually.
    if (error !== null || by !== "automatic") return;
    for (const { topic, partition, offset } of offsets) {
      const back = sentBack.get(`${consumer} ${topic}-${partition}`) ?? offset;
      if (offset <= back) floors.set({ consumer, topic, partition }, offset);
    }
  });
  observers.on("RecordsPolled", (o, _node, at) => {
    if (sentBack.size > 0) {
      const place = `${o.consumer} ${o.topic}-${o.partition}`;
      if (sentBack.has(place)) sentBack.set(place, o.lastOffset + 1);
    }
    const before = floors.of(o) ?? NO_FLOOR;
    if (before === NO_FLOOR) {
      floors.set(o, NO_FLOOR);
      return;
    }
    if (check.holds(o.firstOffset >= before)) return;
    const partition = kafka.partition(o.topic, o.partition);
    const observed = `${o.consumer} returned offset ${o.firstOffset} of ${partition.name}, below the committed offset ${before}`;
    check.fail(at, observed, { partition, offset: o.firstOffset });
  });
}
