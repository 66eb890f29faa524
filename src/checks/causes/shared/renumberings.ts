/**
 * The two ways in which an idempotent producer's record can be stored twice or out of order [C-38]:
 *
 * - A leader rejects a batch, and the producer bumps its epoch and gives new sequence numbers to the batches
 *   in flight. Some of those may have been stored already [PRD-12, PRD-13].
 * - A leader has no state for the producer, and accepts whichever sequence number arrives first [PID-2.5].
 *   That is by design if the state has expired [PID-12].
 */
import { type MayHaveExpired, trackExpiry } from "../../invariants/producers/expiry.ts";
import { lastSequenceOf } from "../../invariants/producers/producer-sequence.ts";
import type {
  ClusterFacts,
  Context,
  KafkaShadow,
  Micros,
  ObservationOf,
  Occurrence,
  PartitionShadow,
  RecordBatch,
} from "../cause.ts";
import { identityOf, mapIn, quoted, Signal, time } from "../cause.ts";
import { limitOn } from "./rejections.ts";
import { METADATA_AGE } from "./sent-records.ts";

/** The checks import no values from the model. */
export const OUT_OF_ORDER_SEQUENCE_NUMBER = 45;
/** Errors that fail a batch for good, so that the batches after it are renumbered [PRD-12, PRD-13]. */
const FATAL_ERRORS: ReadonlyMap<number, string> = new Map([
  [10, "MESSAGE_TOO_LARGE"],
  [18, "RECORD_LIST_TOO_LARGE"],
  [32, "INVALID_TIMESTAMP"],
  [87, "INVALID_RECORD"],
]);

interface Renumbering extends Occurrence {
  /** True if the leader's state of the producer has expired. */
  readonly isExpired: boolean;
}

/** A leader has rejected a batch as out of sequence, and may have lost earlier ones at `lostAt`. */
interface Gap extends Renumbering {
  readonly broker: number;
  readonly lostAt: Micros;
}

/** Where and when the first batch of a producer's epoch was last appended. */
interface EpochStart {
  readonly broker: number;
  readonly at: Micros;
}

/** A leader has accepted a batch although earlier ones of its producer are missing. */
export interface Overtaking extends Renumbering {
  readonly partition: PartitionShadow;
  readonly producerId: number;
}

/** A record was sent again in a later epoch than `firstEpoch`. */
interface Resend extends Occurrence {
  readonly partition: PartitionShadow;
  readonly producer: string;
  readonly value: string;
  readonly firstEpoch: number;
}

/** A producer that has bumped its epoch. Each of its partitions moves to the new one separately. */
interface Bumped {
  readonly producerId: number;
  /** When it last did. */
  at: Micros;
  /** The epoch of everything that it sent before the first bump. */
  readonly initialEpoch: number;
  /** By value: the epoch in which each later record was first sent. */
  readonly firstSentIn: Map<string, number>;
}

/** A leader without producer state has begun to append sequence numbers that were appended before. */
interface Replay {
  readonly broker: number;
  readonly upTo: number;
  readonly cause: Renumbering;
  readonly batches: RecordBatch[];
}

/** A later leader continues a replay if its last batch of the producer is a part of it. */
function continues(replay: Replay, broker: number, last: RecordBatch | undefined): boolean {
  const isLast = ({ baseOffset, partitionLeaderEpoch }: RecordBatch): boolean =>
    baseOffset === last?.baseOffset && partitionLeaderEpoch === last.partitionLeaderEpoch;
  return replay.broker === broker || replay.batches.some(isLast);
}

/** What the leaders of one partition have appended for one producer ID. */
interface Appended {
  /** The epoch of the latest batch. */
  producerEpoch: number;
  /** By epoch, because a leader without state can return to an older one. */
  readonly highestSequences: Map<number, number>;
  replay: Replay | null;
  /** Set if a leader accepts this epoch because its state of a newer one has expired. */
  unfenced: { readonly broker: number; readonly cause: Renumbering } | null;
}

function follows({ producerEpoch, baseSequence }: RecordBatch, last: RecordBatch): boolean {
  return baseSequence === (producerEpoch === last.producerEpoch ? lastSequenceOf(last) + 1 : 0);
}

export class Renumberings {
  /** A record may be duplicated or reordered. */
  readonly affected = new Signal<[PartitionShadow, value: string, Renumbering]>();
  /** A record got a new sequence number, for a reason other than these two. */
  readonly resent = new Signal<[Resend]>();
  /** A leader whose state has expired accepts a batch out of sequence. */
  readonly jumped = new Signal<[PartitionShadow, Occurrence]>();
  readonly overtook = new Signal<[Overtaking]>();
  readonly #shadow: KafkaShadow;
  readonly #facts: ClusterFacts;
  /** The latest reason for a producer to reset its sequence numbers in each partition, apart from gaps. */
  readonly #causes = new Map<PartitionShadow, Renumbering>();
  readonly #gaps = new Map<PartitionShadow, Gap>();
  /** By producer ID and epoch. */
  readonly #epochStarts = new Map<PartitionShadow, Map<string, EpochStart>>();
  /** By producer ID, until its next epoch: a leader has accepted a later batch than the first. */
  readonly #overtaken = new Map<number, Map<PartitionShadow, Renumbering>>();
  /** When a leader last rejected a batch as out of sequence. */
  readonly #lastRejections = new Map<PartitionShadow, Micros>();
  /** By producer name. */
  readonly #bumps = new Map<string, Bumped>();
  /** The partitions that have rejected a batch which their committed settings forbid. */
  readonly #hadInvalidBatch = new Set<PartitionShadow>();
  readonly #retried = new Set<string>();
  readonly #appended = new Map<PartitionShadow, Map<number, Appended>>();

  readonly #mayHaveExpired: MayHaveExpired;

  constructor({ observers, shadow, facts }: Context) {
    this.#mayHaveExpired = trackExpiry({ observers, facts });
    this.#facts = facts;
    this.#shadow = shadow;
    observers.onStep("BatchRejected", ({ broker, topic, partition: index, batch }) => {
      const partition = shadow.partition(topic, index);
      const isForbidden = shadow.view.settings
        .everCommitted(broker, topic)
        .some(
          (config) =>
            batch.sizeInBytes > config["segment.bytes"] ||
            limitOn({ partition, batch }, config) !== null,
        );
      if (isForbidden) this.#hadInvalidBatch.add(partition);
    });
    observers.on("ProduceAnswered", (o, _node, at) => {
      if (o.errorCode !== 0) this.#rejected(o, at);
    });
    observers.on("ProducerIdAssigned", ({ producer, producerId, producerEpoch }, _node, at) => {
      this.#endOvertaking(producerId, at);
      const known = this.#bumps.get(producer);
      if (producerEpoch <= 0) this.#bumps.delete(producer);
      else if (known !== undefined) known.at = at;
      else {
        const initialEpoch = producerEpoch - 1;
        this.#bumps.set(producer, { producerId, at, initialEpoch, firstSentIn: new Map() });
      }
    });
    observers.on("RecordSent", (o, _node, at) => {
      if (o.attempt > 1 && o.value !== null) this.#retried.add(o.value);
      if (this.#bumps.size > 0) this.#sent(o, at);
    });
    observers.on("ApplicationSent", (o) => {
      const value = identityOf(o);
      if (o.attempt > 1 && value !== null) this.#retried.add(value);
    });
    observers.on("LogAppended", (o, _node, at) => {
      const { producerId, baseSequence } = o.batch;
      if (o.asLeader && producerId >= 0 && baseSequence >= 0) this.#append(o, at);
    });
  }

  /** The leader rejects the overtaken batches until the oldest expires, however long that takes. */
  #endOvertaking(producerId: number, at: Micros): void {
    const isRecent = (when: Micros | undefined): boolean =>
      when !== undefined && when >= at - METADATA_AGE;
    for (const [partition, cause] of this.#overtaken.get(producerId) ?? []) {
      if (
        isRecent(this.#lastRejections.get(partition)) &&
        ![this.#causes, this.#gaps].some((causes) => isRecent(causes.get(partition)?.at))
      )
        this.#causes.set(partition, { ...cause, at });
    }
    this.#overtaken.delete(producerId);
  }

  #sent(o: ObservationOf<"RecordSent">, at: Micros): void {
    const bump = this.#bumps.get(o.producer);
    if (bump === undefined || o.value === null || o.partition < 0) return;
    if (o.attempt === 1) bump.firstSentIn.set(o.value, o.producerEpoch);
    const { producer, value } = o;
    const firstEpoch = bump.firstSentIn.get(value) ?? bump.initialEpoch;
    if (o.producerEpoch <= firstEpoch) return;
    const partition = this.#shadow.partition(o.topic, o.partition);
    const cause = this.#causeOf(partition, bump.producerId, firstEpoch);
    const because =
      `producer ${producer} bumped its epoch and sent ${quoted(value)} again ` +
      `with a new sequence number at ${time(at)}`;
    if (cause === undefined || cause.at < bump.at - METADATA_AGE)
      this.resent.emit({ partition, producer, value, firstEpoch, at, because });
    else
      this.affected.emit(partition, value, {
        ...cause,
        at,
        because: `${cause.because}; ${because}`,
      });
  }

  /** A leader that has appended all of an epoch since it lost its state has no gap in that epoch. */
  #causeOf(partition: PartitionShadow, producerId: number, epoch: number): Renumbering | undefined {
    const [gap, other] = [this.#gaps.get(partition), this.#causes.get(partition)];
    if (gap === undefined || (other !== undefined && other.at > gap.at)) return other;
    const start = this.#epochStarts.get(partition)?.get(`${producerId} ${epoch}`);
    return start?.broker === gap.broker && start.at > gap.lostAt ? other : gap;
  }

  #rejected(
    { topic, partition: index, broker, errorCode }: ObservationOf<"ProduceAnswered">,
    at: Micros,
  ): void {
    const partition = this.#shadow.partition(topic, index);
    const rejected = `rejected a batch for ${partition.name} at ${time(at)}`;
    const fatal = FATAL_ERRORS.get(errorCode);
    // Whether a timestamp is valid depends on the leader's own clock.
    if (
      fatal === "INVALID_TIMESTAMP" ||
      (fatal !== undefined && this.#hadInvalidBatch.has(partition))
    ) {
      this.#causes.set(partition, {
        isExpired: false,
        at,
        because: `broker ${broker} ${rejected} with ${fatal}`,
      });
    }
    if (errorCode !== OUT_OF_ORDER_SEQUENCE_NUMBER) return;
    this.#lastRejections.set(partition, at);
    // A leader sees a gap if it remembers too few batches, or lacks those that another leader accepted.
    const change = partition.writes.findLast(
      ({ before, state }) => before !== null && before.leader !== state.leader,
    );
    const isRecent = change !== undefined && change.at >= at - METADATA_AGE;
    const reload = partition.replica(broker).reloads.at(-1);
    if (!isRecent && reload === undefined) return;
    const when = isRecent ? "after a leader change" : "after rebuilding its producer state";
    const because = `${when}, broker ${broker} ${rejected} as out of sequence`;
    const lostAt = Math.max(change?.at ?? 0, reload?.at ?? 0);
    this.#gaps.set(partition, { isExpired: false, at, because, broker, lostAt });
  }

  #append(
    { topic, partition: index, broker, batch }: ObservationOf<"LogAppended">,
    at: Micros,
  ): void {
    const partition = this.#shadow.partition(topic, index);
    const { baseSequence, baseOffset, producerId, producerEpoch } = batch;
    const previous = this.#appended.get(partition)?.get(producerId);
    const known = this.#appendedIn(partition, batch);
    const highest = known.highestSequences.get(producerEpoch) ?? -1;
    if (baseSequence === 0) {
      const starts = mapIn(this.#epochStarts, partition);
      starts.set(`${producerId} ${producerEpoch}`, { broker, at });
    }
    const last = partition.replica(broker).sequences.last(producerId);
    const isExpired = last !== undefined && this.#mayHaveExpired(broker, last, at);
    const isRepeated = baseSequence <= highest;
    const isGap = baseSequence > highest + 1;
    // The older epoch that followed an expiry has replaced the state of this one, and need not expire itself.
    if (
      isRepeated &&
      previous?.unfenced &&
      previous.producerEpoch === last?.producerEpoch &&
      previous.producerEpoch < producerEpoch
    )
      known.replay = { broker, upTo: highest, cause: previous.unfenced.cause, batches: [] };
    if (isExpired || (last === undefined && (isRepeated || isGap))) {
      const state = `for producer ID ${producerId} in ${partition.name}`;
      const why = isExpired
        ? `may drop its state ${state} after ${this.#facts.producerIdExpirationMs} ms without a write`
        : `had no state ${state}`;
      const because = `broker ${broker} ${why}, and accepted sequence number ${baseSequence} at offset ${baseOffset} at ${time(at)}`;
      const cause = { isExpired, at, because };
      if (isRepeated) known.replay = { broker, upTo: highest, cause, batches: [] };
      else known.replay = null;
      if (isExpired && producerEpoch < last.producerEpoch) known.unfenced = { broker, cause };
      // Earlier batches that are still in flight now arrive out of sequence.
      if (baseSequence > 0) this.#causes.set(partition, cause);
      if (baseSequence > 0 && !isExpired) mapIn(this.#overtaken, producerId).set(partition, cause);
      if (baseSequence > 0 && (last === undefined || !follows(batch, last)))
        this.overtook.emit({ ...cause, partition, producerId });
      // This leader may lack batches that a deposed one has appended.
      if (isExpired && (isRepeated || isGap || !follows(batch, last)))
        this.jumped.emit(partition, { at, because });
    }
    known.highestSequences.set(
      producerEpoch,
      Math.max(highest, baseSequence + batch.lastOffsetDelta),
    );
    const { replay, unfenced } = known;
    if (unfenced?.broker === broker) {
      for (const value of batch.records.map(identityOf)) {
        if (value !== null) this.affected.emit(partition, value, { ...unfenced.cause, at });
      }
    }
    if (replay === null || !continues(replay, broker, last)) return;
    replay.batches.push(batch);
    if (baseSequence + batch.lastOffsetDelta >= replay.upTo) known.replay = null;
    // After an expiry, a first attempt that was delayed also passes for a new batch.
    const isLate = replay.cause.isExpired && baseSequence <= replay.upTo;
    for (const value of batch.records.map(identityOf)) {
      if (value !== null && (isLate || this.#retried.has(value)))
        this.affected.emit(partition, value, { ...replay.cause, at });
    }
  }

  #appendedIn(partition: PartitionShadow, { producerId, producerEpoch }: RecordBatch): Appended {
    const producers = mapIn(this.#appended, partition);
    let known = producers.get(producerId);
    if (known?.producerEpoch !== producerEpoch) {
      const highestSequences = known?.highestSequences ?? new Map<number, number>();
      known = { producerEpoch, highestSequences, replay: null, unfenced: null };
      producers.set(producerId, known);
    }
    return known;
  }
}
