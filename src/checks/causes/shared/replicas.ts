/**
 * Tracks the records that replicas lost in a disk failure, and closes the waivers that last until all
 * replicas are in sync.
 *
 * A loss matters only while the broker counts as in sync, so it is evaluated when the log is loaded
 * and again at each later ISR change.
 */
import type {
  ClusterFacts,
  Context,
  Micros,
  ObservationOf,
  Occurrence,
  OffsetsReached,
  PartitionShadow,
  Shortening,
  StateWrite,
  Waiver,
  WaiverRegistry,
} from "../cause.ts";
import { getOrCreate, Signal, time, topicCreatedAt, usesZooKeeper } from "../cause.ts";
import { Disks } from "./disks.ts";
import { isInSync } from "./divergence.ts";
import { Flushes } from "./flushes.ts";
import { MetadataSetbacks } from "./metadata-setbacks.ts";
import { Restarts } from "./restarts.ts";

/** Offsets [from, to) that a broker lost in a failure. */
interface Lost {
  readonly broker: number;
  readonly at: Micros;
  readonly from: number;
  readonly to: number;
  /** The leader epoch of the last lost batch. Records of later epochs are not affected. */
  readonly epochs: number;
  readonly cause: string;
  /** The waiver that each listener has opened for this loss. */
  readonly reported: Map<LossListener, Waiver>;
  /** The broker has left the ISR since, so it must catch up before it rejoins. */
  left: boolean;
}

/** A loss on a broker that still counts as in sync. */
export interface MemberLoss extends Pick<Lost, "broker" | "from" | "cause"> {
  readonly partition: PartitionShadow;
  readonly lostAt: Micros;
  readonly isr: readonly number[];
  /** The lost records, until all replicas are in sync. */
  readonly extent: Omit<OffsetsReached, "because"> & { readonly untilInSync: true };
}

type LossListener = (loss: MemberLoss) => Waiver | undefined;
type DiskFailure = Pick<Lost, "broker" | "cause"> & { readonly node: number };

/** What is tracked for a partition until all its replicas are in sync. */
interface ReplicaTrouble {
  readonly lost: Lost[];
  /** By broker: when it last loaded its log. */
  readonly loadedAt: Map<number, Micros>;
  /** By broker: when a leader last proposed adding it to the ISR. */
  readonly proposedAt: Map<number, Micros>;
  /** By broker: why its log was last shortened, by a failure or for lack of leader epochs [REP-85]. */
  readonly shortened: Map<number, { readonly from: number; readonly cause: string }>;
  /** The writes that added brokers to the ISR after their session had ended. */
  readonly joinedDead: Map<number, StateWrite>;
}

export class Replicas {
  /** A broker has loaded a log from which a disk failure removed records. */
  readonly damaged = new Signal<[PartitionShadow, Shortening, DiskFailure]>();
  /** A broker whose metadata went back has removed the log of one of its replicas, or the end of it. */
  readonly discarded = new Signal<[PartitionShadow, Lost, isTruncation: boolean]>();
  /** A broker with a loss is outside the ISR. */
  readonly left = new Signal<[Lost, at: Micros]>();
  /** A broker has joined the ISR on a proposal from before it registered again. */
  readonly joinedLate = new Signal<[PartitionShadow, Lost, proposed: Micros, at: Micros]>();
  readonly restarts: Restarts;
  readonly #facts: ClusterFacts;
  readonly #registry: WaiverRegistry;
  readonly #disks: Disks;
  readonly #flushes: Flushes;
  readonly #setbacks: MetadataSetbacks;
  readonly #troubles = new Map<PartitionShadow, ReplicaTrouble>();
  readonly #listeners: LossListener[] = [];

  constructor({ observers, facts, shadow, registry, use }: Context) {
    this.#facts = facts;
    this.#registry = registry;
    this.#disks = use(Disks);
    this.#setbacks = use(MetadataSetbacks);
    this.#flushes = new Flushes(observers, facts);
    this.restarts = new Restarts(observers, shadow, (broker, at) => {
      for (const [partition, { lost }] of this.#troubles) {
        if (lost.some((one) => one.broker === broker)) this.#openForLosses(partition, at);
      }
    });
    observers.on("IsrProposed", (o, _node, at) => {
      const { proposedAt } = this.trouble(shadow.partition(o.topic, o.partition));
      for (const id of o.proposed) {
        if (o.isr.includes(id)) continue;
        // In KRaft the controller rejects a stale proposal, unless it lacks the broker epoch [K-36].
        if (usesZooKeeper(facts) || o.withoutEpoch?.includes(id)) proposedAt.set(id, at);
        else proposedAt.delete(id);
      }
    });
    observers.on("LogLoaded", (o, node, at) => {
      this.#loaded(shadow.partition(o.topic, o.partition), { broker: o.broker, node, at });
      this.#flushes.restart(o, o.logEndOffset);
    });
    observers.on("LogTruncated", (o, _node, at) => {
      this.#followedStaleLeader(shadow.partition(o.topic, o.partition), o, at);
      if (o.reason !== "highWatermark" || o.to >= o.from) return;
      if (facts.features.truncation !== "epoch") return;
      const { shortened } = this.trouble(shadow.partition(o.topic, o.partition));
      const cause = `broker ${o.broker} had no leader epochs and truncated its log to its high watermark at ${time(at)}`;
      shortened.set(o.broker, { from: o.to, cause });
    });
    observers.on("ReplicaStopped", ({ topic, partition, broker, deleted }, _node, at) => {
      const setback = deleted ? this.#setbacks.of(broker) : null;
      if (setback !== null)
        this.#discarded(shadow.partition(topic, partition), broker, setback, at);
    });
    shadow.onStateWritten((partition, write) => this.#written(partition, write));
  }

  /** Reports each loss of an ISR member after every relevant change, until the listener returns a waiver. */
  onMemberLoss(listener: LossListener): void {
    this.#listeners.push(listener);
  }

  /** Describes the failure that made a broker's log end at or below `offset`, or returns null. */
  lostBy(partition: PartitionShadow, broker: number, offset: number): string | null {
    const last = this.trouble(partition).shortened.get(broker);
    return last === undefined || last.from > offset ? null : last.cause;
  }

  /** Nothing that a controller does can help a partition whose only replica got a new disk. */
  isWipedAlone({ assigned }: PartitionShadow, broker: number): boolean {
    return assigned?.length === 1 && this.#disks.wipedSince(`b${broker}`, -1) !== null;
  }

  trouble(partition: PartitionShadow): ReplicaTrouble {
    return getOrCreate(this.#troubles, partition, () => ({
      lost: [],
      loadedAt: new Map(),
      shortened: new Map(),
      proposedAt: new Map(),
      joinedDead: new Map(),
    }));
  }

  #loaded(partition: PartitionShadow, of: { broker: number; node: number; at: Micros }): void {
    const { broker, node, at } = of;
    const { shortenings } = partition.replica(broker);
    this.trouble(partition).loadedAt.set(broker, at);
    for (let i = shortenings.length - 1; i >= 0 && shortenings[i]?.at === at; i--) {
      const loss = shortenings[i] as Shortening;
      const replica = { broker, topic: partition.topic, partition: partition.partition };
      const wasFlushed = this.#flushes.hasFlushed(replica, loss.from);
      const cause = this.#disks.ofBroker(broker, node, loss, wasFlushed);
      // A real broker's log is first seen when it gets a role, and has been replaced by then.
      const setback =
        cause === null && loss.from === 0 ? this.#setbacks.sinceStartOf(broker) : null;
      if (setback !== null && loss.kind === "lost") this.#discarded(partition, broker, setback, at);
      if (cause === null) continue;
      // An eligible replica whose disk was removed has its own waiver [ELR-3].
      const isEligible = partition.state?.eligible?.includes(broker) === true;
      if (isEligible && this.#disks.removalOf(broker, loss.since) !== null) continue;
      this.trouble(partition).shortened.set(broker, { from: loss.from, cause });
      this.damaged.emit(partition, loss, { broker, node, cause });
      if (loss.kind === "hole") continue;
      const left = !partition.state?.isr.includes(broker);
      const epochs =
        loss.batches?.at(-1)?.partitionLeaderEpoch ?? partition.state?.leaderEpoch ?? 0;
      const records = { from: loss.from, to: loss.to, epochs };
      const lost = { broker, at, ...records, cause, reported: new Map(), left };
      this.trouble(partition).lost.push(lost);
    }
    this.#openForLosses(partition, at);
  }

  #discarded(partition: PartitionShadow, broker: number, setback: Occurrence, at: Micros): void {
    const cause = `${setback.because}, and discarded its log as a stray at ${time(at)}`;
    const lost = { broker, at, from: 0, to: partition.committed.end, cause };
    this.#lostAfter(setback, partition, lost, false);
  }

  /** Old metadata may name a leader that has not noticed its deposition either. */
  #followedStaleLeader(
    partition: PartitionShadow,
    o: ObservationOf<"LogTruncated">,
    at: Micros,
  ): void {
    const { broker, leaderEpoch, to: from, from: to } = o;
    const setback = this.#setbacks.of(broker);
    if (setback === null || from >= to || leaderEpoch >= (partition.state?.leaderEpoch ?? 0))
      return;
    const cause = `${setback.because}, and truncated its log for the leader of the former epoch ${leaderEpoch} at ${time(at)}`;
    this.#lostAfter(setback, partition, { broker, at, from, to, cause }, true);
  }

  /** The effects are those of a disk that has lost the same records. */
  #lostAfter(
    setback: Occurrence,
    partition: PartitionShadow,
    loss: Pick<Lost, "broker" | "at" | "from" | "to" | "cause">,
    isTruncation: boolean,
  ): void {
    const { assigned, state } = partition;
    const { broker, at, from, cause } = loss;
    if (!assigned?.includes(broker) || state === null) return;
    if (topicCreatedAt(partition, at) > setback.at) return;
    const left = !state.isr.includes(broker);
    const lost = { ...loss, epochs: state.leaderEpoch, reported: new Map(), left };
    this.trouble(partition).shortened.set(broker, { from, cause });
    this.trouble(partition).lost.push(lost);
    this.discarded.emit(partition, lost, isTruncation);
    this.#openForLosses(partition, at);
  }

  /**
   * Updates the waivers after a write of the partition's state, and closes those that last until
   * all replicas are in sync. A loss on one disk goes through these stages:
   *
   * 1. Broker 2 loses power, and restarts without offsets 90 to 99. The controller still has it in
   *    the ISR, so `disk-lost-records` opens, for that broker and those offsets only.
   * 2. The controller removes it from the ISR, which closes that waiver. From now on the broker
   *    must catch up like any other, so rejoining without the records is a violation.
   * 3. It rejoins. If all replicas are now in the ISR and agree with the leader, the partition's
   *    other waivers close too, and its losses are forgotten.
   *
   * A full ISR alone does not end step 3. A member may be down with a loss that will show only when
   * it loads its log, or may have joined on the strength of fetches from before its crash. Waiting
   * in those cases prevents a waiver from closing just before the damage that it explains.
   */
  #written(partition: PartitionShadow, write: StateWrite): void {
    const { state, before, at } = write;
    const trouble = this.trouble(partition);
    let isBehind = false;
    for (const id of state.isr) {
      if (before === null || before.isr.includes(id)) continue;
      if (this.#joined(partition, write, id)) isBehind = true;
    }
    for (const lost of trouble.lost) {
      // It was elected as an eligible replica before the controller learned of its restart [ELR-6].
      if (lost.left && before?.eligible?.includes(lost.broker) && state.isr.includes(lost.broker)) {
        lost.left = false;
      }
      if (state.isr.includes(lost.broker)) continue;
      lost.left = true;
      this.left.emit(lost, at);
    }
    for (const id of trouble.joinedDead.keys()) {
      if (!state.isr.includes(id)) trouble.joinedDead.delete(id);
    }
    this.#openForLosses(partition, at);
    // A replica that just joined after a loss may have every committed record now, and still lack
    // the next ones.
    if (isBehind || state.isr.some((id) => this.restarts.down.has(id))) return;
    if (!isInSync(partition)) return;
    this.#registry.inSync(partition, at);
    trouble.lost.length = 0;
    trouble.joinedDead.clear();
  }

  /** True if the broker joined the ISR because of fetches from its previous incarnation [C-1c]. */
  #joined(partition: PartitionShadow, write: StateWrite, id: number): boolean {
    const { state, at, byController } = write;
    const { proposedAt, joinedDead, lost } = this.trouble(partition);
    const registered = this.restarts.registered.get(id);
    // The controller accepts it only if it has not yet seen the session end.
    if (registered === undefined && !byController && usesZooKeeper(this.#facts)) {
      joinedDead.set(id, write);
    }
    const loss = lost.findLast((one) => one.broker === id);
    const proposed = proposedAt.get(id);
    proposedAt.delete(id);
    // A broker that enters the ISR by being elected was not proposed by anyone.
    if (loss === undefined || state.leader === id) return false;
    // Until the broker registers again, the leader may still be acting on fetches from before the
    // restart.
    const isBack = registered !== undefined && registered > loss.at;
    if (!isBack && !usesZooKeeper(this.#facts)) {
      // To the controller its previous incarnation is still current. It is now a member that has
      // lost records, and is removed from the ISR when it registers.
      loss.left = false;
      return true;
    }
    if (proposed === undefined || (isBack && proposed > registered)) return false;
    this.joinedLate.emit(partition, loss, proposed, at);
    return true;
  }

  /** Opens the waivers that now apply to the losses of ISR members. */
  #openForLosses(partition: PartitionShadow, at: Micros): void {
    const isr = partition.state?.isr ?? [];
    for (const lost of this.trouble(partition).lost) {
      if (lost.left || !isr.includes(lost.broker)) continue;
      const { broker, cause, from, to, epochs, reported } = lost;
      const extent = { at, partition, from, to, epochs, untilInSync: true } as const;
      const loss = { partition, broker, from, cause, lostAt: lost.at, isr, extent };
      for (const listener of this.#listeners) {
        const waiver = reported.has(listener) ? undefined : listener(loss);
        if (waiver !== undefined) reported.set(listener, waiver);
      }
    }
  }
}

/** The first committed offset, at or after `from`, of which the broker had the only copy. */
export function firstSingle({ partition, broker, from }: MemberLoss): number | null {
  const { committed, replicas } = partition;
  const { log, copies } = committed;
  for (let i = log.indexOf(from); i < copies.length; i++) {
    const batch = log.batches[i];
    if (copies[i] !== 1 || batch === undefined) continue;
    // Batches that are committed together share the count of the last one.
    const isCopied = replicas.some(
      (other) => other && other.broker !== broker && (other.log.has(batch) || other.hasLost(batch)),
    );
    if (!isCopied) return Math.max(from, batch.baseOffset);
  }
  return null;
}
