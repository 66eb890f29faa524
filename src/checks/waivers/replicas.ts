/**
 * Waivers for replicas that lost records in a disk failure, or by truncating to the high watermark.
 *
 * A loss matters only while the broker counts as in sync, so it is evaluated when the log is loaded
 * and again at each later ISR change.
 */
import type {
  HighWatermarkMoved,
  IsrProposed,
  LogLoaded,
  LogTruncated,
} from "../../model/kafka/observations.ts";
import { type Micros, type Observers, SECOND, formatTime as time } from "../../sim/index.ts";
import { hasBug } from "../bugs/catalog.ts";
import { usesZooKeeper } from "../bugs/entry.ts";
import type { CheckName } from "../catalogue.ts";
import type { ClusterFacts, TopicFacts } from "../invariants/facts.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type {
  PartitionShadow,
  Shortening,
  StateWrite,
} from "../invariants/shadow/partition-shadow.ts";
import { endOf } from "../invariants/shadow/replica-log.ts";
import type { Disks } from "./disks.ts";
import { hasDivergedReplica, isInSync } from "./divergence.ts";
import { Flushes } from "./flushes.ts";
import { GONE, LACKS, LOGS_DIFFER, MISSED, SKIPS, STALLED } from "./groups-of-checks.ts";
import type { OffsetsReached, Waiver, WaiverRegistry } from "./registry.ts";
import { Restarts } from "./restarts.ts";
import type { WaiverId } from "./table.ts";

/** Twice the default of `replica.high.watermark.checkpoint.interval.ms`. */
const CHECKPOINT_AGE = 10 * SECOND;

/** Offsets [from, to) that a broker lost in a failure. */
interface Lost {
  readonly broker: number;
  readonly at: Micros;
  readonly from: number;
  readonly to: number;
  /** The leader epoch of the last lost batch. Records of later epochs are not affected. */
  readonly epochs: number;
  readonly cause: string;
  readonly reported: Map<WaiverId, Waiver>;
  /** The broker has left the ISR since, so it must catch up before it rejoins. */
  left: boolean;
}

interface Mark {
  readonly at: Micros;
  readonly checkpointed: number;
  readonly newest: number;
}

interface Consequence {
  readonly id: WaiverId;
  readonly because: string;
  /** Set if the waiver covers only part of the loss. */
  readonly from?: number;
  readonly brokers?: readonly number[];
  readonly checks?: readonly CheckName[];
}

/** What is tracked for a partition until all its replicas are in sync. */
interface ReplicaTrouble {
  readonly lost: Lost[];
  /** By broker: when it last loaded its log. */
  readonly loadedAt: Map<number, Micros>;
  /** By broker, before 0.11 only: a high watermark that must have been checkpointed by now. */
  readonly marks: Map<number, Mark>;
  /** By broker: when a leader last proposed adding it to the ISR. */
  readonly proposedAt: Map<number, Micros>;
  /** By broker: why its log was last shortened, by a failure or for lack of leader epochs [REP-85]. */
  readonly shortened: Map<number, { readonly from: number; readonly cause: string }>;
  /** Brokers that were added to the ISR after their session had ended, with an explanation. */
  readonly joinedDead: Map<number, string>;
}

export class ReplicaFacts {
  readonly #facts: ClusterFacts;
  readonly #registry: WaiverRegistry;
  readonly #disks: Disks;
  readonly #flushes: Flushes;
  readonly #restarts: Restarts;
  readonly #troubles = new Map<PartitionShadow, ReplicaTrouble>();

  constructor(
    observers: Observers,
    facts: ClusterFacts,
    { shadow, registry, disks }: { shadow: KafkaShadow; registry: WaiverRegistry; disks: Disks },
  ) {
    this.#facts = facts;
    this.#registry = registry;
    this.#disks = disks;
    this.#flushes = new Flushes(observers, facts);
    this.#restarts = new Restarts(observers, shadow, (broker, at) => {
      for (const [partition, { lost }] of this.#troubles) {
        if (lost.some((one) => one.broker === broker)) this.#openForLosses(partition, at);
      }
    });
    observers.on<IsrProposed>("IsrProposed", (o, _node, at) => {
      const { proposedAt } = this.#trouble(shadow.partition(o.topic, o.partition));
      for (const id of o.proposed) {
        if (o.isr.includes(id)) continue;
        // In KRaft the controller rejects a stale proposal, unless it lacks the broker epoch [K-36].
        if (usesZooKeeper(facts) || o.withoutEpoch?.includes(id)) proposedAt.set(id, at);
        else proposedAt.delete(id);
      }
    });
    observers.on<LogLoaded>("LogLoaded", (o, node, at) => {
      this.#loaded(shadow.partition(o.topic, o.partition), { broker: o.broker, node, at });
      this.#flushes.restart(o, o.logEndOffset);
    });
    observers.on<LogTruncated>("LogTruncated", (o, _node, at) => {
      this.#truncated(shadow.partition(o.topic, o.partition), o, at);
    });
    shadow.onStateWritten((partition, write) => this.#written(partition, write));
    if (facts.features.truncation === "epoch") return;
    observers.on<HighWatermarkMoved>("HighWatermarkMoved", (o, _node, at) => {
      const { marks } = this.#trouble(shadow.partition(o.topic, o.partition));
      const mark = marks.get(o.broker);
      if (mark !== undefined && at - mark.at < CHECKPOINT_AGE) return;
      marks.set(o.broker, { at, checkpointed: mark?.newest ?? 0, newest: o.to });
    });
  }

  topic(name: string): TopicFacts | undefined {
    return this.#facts.topics.find((topic) => topic.name === name);
  }

  /** Describes the failure that made a broker's log end at or below `offset`, or returns null. */
  lostBy(partition: PartitionShadow, broker: number, offset: number): string | null {
    const last = this.#trouble(partition).shortened.get(broker);
    return last === undefined || last.from > offset ? null : last.cause;
  }

  /** Without leader epochs nothing ever reconciles the logs. They stall only while they really differ. */
  openTwoHistories(extent: OffsetsReached): void {
    const differ = (): boolean => hasDivergedReplica(extent.partition);
    const span = { ...extent, untilInSync: true, persists: differ };
    this.#registry.open("two-histories", { ...span, checks: [...LACKS, ...LOGS_DIFFER] });
    this.#registry.open("two-histories", { ...span, checks: STALLED, isReached: differ });
  }

  #trouble(partition: PartitionShadow): ReplicaTrouble {
    let known = this.#troubles.get(partition);
    if (known === undefined) {
      known = {
        lost: [],
        loadedAt: new Map(),
        shortened: new Map(),
        marks: new Map(),
        proposedAt: new Map(),
        joinedDead: new Map(),
      };
      this.#troubles.set(partition, known);
    }
    return known;
  }

  #loaded(partition: PartitionShadow, of: { broker: number; node: number; at: Micros }): void {
    const { broker, node, at } = of;
    const { shortenings } = partition.replica(broker);
    this.#trouble(partition).loadedAt.set(broker, at);
    for (let i = shortenings.length - 1; i >= 0 && shortenings[i]?.at === at; i--) {
      const loss = shortenings[i] as Shortening;
      const failure = loss.reason === "torn" ? this.#disks.failureOf(broker, node) : null;
      if (failure !== null) {
        const extent = { at, because: failure, partition, brokers: [broker] };
        this.#registry.open("hole-in-log", { ...extent, checks: ["TornBatchesCut"] });
      }
      const replica = { broker, topic: partition.topic, partition: partition.partition };
      const cause = this.#disks.ofBroker(
        broker,
        node,
        loss,
        this.#flushes.hasFlushed(replica, loss.from),
      );
      if (cause === null) continue;
      // An eligible replica whose disk was removed has its own waiver [ELR-3].
      const isEligible = partition.state?.eligible?.includes(broker) === true;
      if (isEligible && this.#disks.removalOf(broker, loss.since) !== null) continue;
      this.#trouble(partition).shortened.set(broker, { from: loss.from, cause });
      if (loss.kind === "hole") this.#hole(partition, loss, { broker, node, cause });
      else {
        const left = !partition.state?.isr.includes(broker);
        const epochs =
          loss.batches?.at(-1)?.partitionLeaderEpoch ?? partition.state?.leaderEpoch ?? 0;
        const records = { from: loss.from, to: loss.to, epochs };
        const lost = { broker, at, ...records, cause, reported: new Map(), left };
        this.#trouble(partition).lost.push(lost);
        if (this.#facts.features.truncation === "epoch") continue;
        const because = `replicas have no leader epochs before Kafka 0.11, and ${cause}`;
        this.openTwoHistories({ at, because, partition, from: loss.from });
      }
    }
    const raise = partition.replica(broker).staleRaiseAt(at);
    if (raise !== undefined) {
      const because =
        `broker ${broker} restarted at ${time(at)} with a high watermark that it had checkpointed for a longer log, ` +
        `and treated offsets ${raise.from} to ${raise.to - 1} of ${partition.name} as committed`;
      const { from, to } = raise;
      const extent = { at, because, partition, from, to };
      this.#open("high-watermark-of-longer-log", extent);
      // The loss that shortened the log has its own waiver, which must not explain the restored value.
      const own = { brokers: [broker], checks: ["FollowerHighWatermark"] as const, until: at };
      this.#registry.open("high-watermark-of-longer-log", { ...extent, ...own });
    }
    this.#openForLosses(partition, at);
  }

  /** Readers skip a hole [LOG-30], but get stuck at a torn batch [LOG-26]. */
  #hole(
    partition: PartitionShadow,
    { at, since, from, to, reason, batches }: Shortening,
    { broker, node, cause }: Pick<Lost, "broker" | "cause"> & { readonly node: number },
  ): void {
    // Bit rot can make a batch unreadable, but removes none.
    const failure =
      this.#disks.lieOf(broker, node, since) ??
      (reason === "torn" ? this.#disks.failureOf(broker, node) : null);
    // On a sound disk, recovery must find a torn batch and truncate the log there [LOG-30].
    if (failure === null && reason === "torn") return;
    const id = failure === null ? "gap-between-segments" : "hole-in-log";
    const causes = failure === null ? cause : `${failure}; ${cause}`;
    const because =
      `${causes}; offsets ${from} to ${to - 1} in the middle of its log of ${partition.name} are ` +
      `${reason}, which Kafka does not detect`;
    const extent = { at, because, partition, from };
    const inHole = { ...extent, to };
    // No replica can fetch past a torn batch, so the records after it are at risk too.
    const atRisk = reason === "torn" ? extent : inHole;
    const lacks = LACKS.filter((name) => name !== "EnoughCopies");
    // An only replica is in sync as soon as it is elected, but the loss shows when it starts to lead.
    const persists = (): boolean =>
      partition.state?.leader === broker &&
      partition.newestLeaderEpoch < partition.state.leaderEpoch;
    this.#registry.open(id, { ...atRisk, checks: lacks, untilInSync: true, persists });
    this.#registry.open(id, { ...extent, checks: ["EpochCache"], untilInSync: true });
    const isReached = (): boolean =>
      partition.newestLeader?.broker === broker || hasDivergedReplica(partition);
    const stalls: CheckName[] = ["Convergence", "unseen", "WritesProceed"];
    this.#registry.open(id, { ...extent, checks: stalls, isReached, untilInSync: true });
    // No follower gets past the hole, so the ISR can stay too small to commit even the records
    // before it [REP-41].
    const offsets = {
      has(offset: number) {
        const { newestLeader: leader } = partition;
        return leader?.broker === broker && leader.highWatermark <= Math.min(offset, from);
      },
    };
    const held = {
      at,
      because,
      partition,
      offsets,
      checks: ["unseen"] as const,
      untilInSync: true,
    };
    this.#registry.open(id, held);
    // After the hole, the log must match the others.
    this.#registry.open(id, { ...inHole, checks: ["LogMatching"], untilInSync: true });
    // A reader that is already past the torn batch skips the rest of the hole.
    const [torn] = batches ?? [];
    const start = reason !== "torn" ? from : torn === undefined ? to : endOf(torn);
    if (start >= to) return;
    const skipped = [...SKIPS, ...GONE, ...MISSED];
    this.#registry.open(id, { ...inHole, from: start, checks: skipped });
  }

  /** Truncating to the high watermark can drop committed records [C-16, C-17]. */
  #truncated(partition: PartitionShadow, o: LogTruncated, at: Micros): void {
    if (o.reason !== "highWatermark" || o.to >= o.from) return;
    if (this.#facts.features.truncation === "epoch") {
      const cause = `broker ${o.broker} had no leader epochs and truncated its log to its high watermark at ${time(at)}`;
      this.#trouble(partition).shortened.set(o.broker, { from: o.to, cause });
    } else {
      const because =
        `followers truncate to their high watermark before Kafka 0.11, and broker ${o.broker} truncated ` +
        `${partition.name} from ${o.from} to ${o.to} at ${time(at)}`;
      // Its high watermark cannot be older than the last checkpoint.
      const { checkpointed = 0 } = this.#trouble(partition).marks.get(o.broker) ?? {};
      const from = Math.max(o.to, checkpointed);
      this.#open("cut-to-high-watermark", { at, because, partition, from });
    }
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
    const trouble = this.#trouble(partition);
    let isBehind = false;
    for (const id of state.isr) {
      if (before === null || before.isr.includes(id)) continue;
      if (this.#joined(partition, write, id)) isBehind = true;
    }
    for (const lost of trouble.lost) {
      // It was elected as an eligible replica before the controller learned of its restart [ELR-6].
      if (lost.left && before?.eligible?.includes(lost.broker) && state.isr.includes(lost.broker)) {
        lost.left = false;
        lost.reported.delete("disk-lost-records");
      }
      if (state.isr.includes(lost.broker)) continue;
      lost.left = true;
      lost.reported.get("disk-lost-records")?.close(at);
    }
    for (const id of trouble.joinedDead.keys()) {
      if (!state.isr.includes(id)) trouble.joinedDead.delete(id);
    }
    this.#openForLosses(partition, at);
    // A replica that just joined after a loss may have every committed record now, and still lack
    // the next ones.
    if (isBehind || state.isr.some((id) => this.#restarts.down.has(id))) return;
    if (!isInSync(partition)) return;
    this.#registry.inSync(partition, at);
    trouble.lost.length = 0;
    trouble.joinedDead.clear();
  }

  /** True if the broker joined the ISR because of fetches from its previous incarnation [C-1c]. */
  #joined(
    partition: PartitionShadow,
    { state, at, byController }: StateWrite,
    id: number,
  ): boolean {
    const { proposedAt, joinedDead, lost } = this.#trouble(partition);
    const registered = this.#restarts.registered.get(id);
    // The controller accepts it only if it has not yet seen the session end.
    if (registered === undefined && !byController && usesZooKeeper(this.#facts)) {
      const cause =
        `broker ${state.leader} added broker ${id} to the ISR of ${partition.name} at ${time(at)}, after its ` +
        `session had ended, and broker ${id} restarted without the records`;
      joinedDead.set(id, cause);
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
      loss.reported.delete("disk-lost-records");
      return true;
    }
    if (proposed === undefined || (isBack && proposed > registered)) return false;
    const because =
      `${loss.cause}; it was proposed for the ISR of ${partition.name} at ${time(proposed)}, before it had ` +
      `registered again, and was added at ${time(at)}`;
    const { from, to, epochs } = loss;
    this.#open("joined-on-former-log", { at, because, partition, from, to, epochs });
    return true;
  }

  /** Opens the waivers that now apply to the losses of ISR members. */
  #openForLosses(partition: PartitionShadow, at: Micros): void {
    const isr = partition.state?.isr ?? [];
    for (const lost of this.#trouble(partition).lost) {
      if (lost.left || !isr.includes(lost.broker)) continue;
      const { from, to, epochs, reported } = lost;
      for (const found of this.#waiversFor(partition, lost, isr)) {
        const { id, ...what } = found;
        if (reported.has(id)) continue;
        const extent = { at, partition, from, ...what };
        const keepsEpoch = id === "restart-unnoticed" || id === "only-replica-restarted";
        reported.set(
          id,
          keepsEpoch ? this.#unnoticed(id, extent) : this.#open(id, { ...extent, to, epochs }),
        );
      }
    }
  }

  /**
   * Opens the waivers for a broker that lost records in a restart that no controller noticed. It
   * may continue in its leader epoch, in which other replicas hold different records at the same
   * offsets:
   *
   * 1. Broker 1 leads in epoch 3, and broker 2 has copied offsets 0 to 99.
   * 2. Broker 1 loses 90 to 99 in a power loss, and is back before a controller has seen it go.
   * 3. It appends new records at 90 to 99, again in epoch 3.
   * 4. Broker 2 fetches at 100 after epoch 3, which looks consistent. It keeps the old records.
   *
   * Truncation by epoch cannot repair that, so the waiver for missing and differing records does
   * not close. It is limited to offsets from 90 on and to epochs up to 3 instead, which prevents it
   * from covering what later leaders write. The waiver for stalls applies only while some log
   * differs from the leader's, and closes when all replicas are in sync. See story
   * `42-restart-unnoticed`.
   */
  #unnoticed(id: WaiverId, extent: OffsetsReached): Waiver {
    const { partition } = extent;
    const isReached = (): boolean => hasDivergedReplica(partition);
    this.#registry.open(id, {
      ...extent,
      checks: STALLED,
      isReached,
      untilInSync: true,
    });
    const epochs = partition.state?.leaderEpoch ?? 0;
    const checks: CheckName[] = [...LACKS, ...LOGS_DIFFER];
    return this.#registry.open(id, { ...extent, epochs, checks });
  }

  /** Opens a waiver that lasts until all replicas are in sync, and excludes records of later epochs. */
  #open(id: WaiverId, extent: OffsetsReached): Waiver {
    const epochs = extent.partition.state?.leaderEpoch ?? 0;
    const isKRaftJoin = id === "joined-on-former-log" && !usesZooKeeper(this.#facts);
    const bug = isKRaftJoin ? "follower-without-broker-epoch" : undefined;
    return this.#registry.open(id, { epochs, bug, ...extent, untilInSync: true });
  }

  /** Nothing that a controller does can help a partition whose only replica got a new disk. */
  #isWipedAlone({ assigned }: PartitionShadow, broker: number): boolean {
    return assigned?.length === 1 && this.#disks.wipedSince(`b${broker}`, -1) !== null;
  }

  *#onlyCopy(
    partition: PartitionShadow,
    { broker, cause }: Lost,
    single: number,
  ): Iterable<Consequence> {
    const { minInsyncReplicas = 1, replicationFactor = 1 } = this.topic(partition.topic) ?? {};
    const required = Math.min(minInsyncReplicas, replicationFactor);
    if (this.#facts.features.hwGatedByMinIsr && required > 1) return;
    const setting = `min.insync.replicas=${minInsyncReplicas}`;
    const why =
      required > 1
        ? `because in this release ${setting} protects only writes with acks=all`
        : `which ${setting} allows`;
    const because =
      partition.assigned?.length === 1
        ? `${cause}; ${partition.name} has one replica, so it had the only copy of offset ${single}`
        : `${cause}; it had the only copy of offset ${single} of ${partition.name} when that was ` +
          `committed, ${why}`;
    // It may rewrite offsets in the same epoch, and then differs from its own past.
    const checks = this.#isWipedAlone(partition, broker) ? [...LACKS, ...LOGS_DIFFER] : LACKS;
    yield { id: "only-copy-lost", because, from: single, checks };
  }

  *#waiversFor(
    partition: PartitionShadow,
    lost: Lost,
    isr: readonly number[],
  ): Iterable<Consequence> {
    const { broker, from, cause } = lost;
    const { name, committed } = partition;
    const trouble = this.#trouble(partition);
    const others = isr.filter((id) => id !== broker);
    const back = this.#restarts.unnoticedSince(broker, lost.at);
    if (back !== null && !this.#isWipedAlone(partition, broker)) {
      const registered = this.#restarts.registered.get(broker) ?? back;
      const because =
        `${cause}; it registered again at ${time(registered)} before any controller noticed, so ` +
        `it stayed in the ISR [${isr.join(", ")}]`;
      // With one replica, the records are gone whether or not a controller notices.
      if (partition.assigned?.length !== 1) yield { id: "restart-unnoticed", because };
      else if (hasBug(this.#facts, "restart-unnoticed"))
        yield { id: "only-replica-restarted", because };
    }
    if (others.length === 0) {
      const single = firstSingle(partition, lost);
      const because = `${cause}; it was the last member of the ISR of ${name}`;
      if (single !== from) yield { id: "last-replica-lost-records", because };
      if (single !== null) yield* this.#onlyCopy(partition, lost, single);
      return;
    }
    // A broker with an empty disk loads no log until the controller gives it a role.
    const lossOf = (id: number): string | null =>
      trouble.lost.findLast((one) => one.broker === id && one.from <= from)?.cause ??
      this.#disks.wipeOf(id, trouble.loadedAt.get(id) ?? -1);
    // A member may also have truncated its log to match a leader that lost the records.
    const lacks = (id: number) => from < committed.end && !partition.has(id, from + 1);
    if (others.every((id) => lossOf(id) !== null || lacks(id))) {
      const all = [cause, ...others.map((id) => lossOf(id) ?? [])].flat().join("; ");
      const because = `${all}; no member of the ISR [${isr.join(", ")}] still had the records`;
      yield { id: "all-replicas-lost-records", because };
    }
    const dead = trouble.joinedDead.get(broker);
    if (dead !== undefined) yield { id: "joined-on-former-log", because: dead };
    const because = `${cause}, and is still in the ISR of ${name}`;
    yield { id: "disk-lost-records", because, brokers: [broker] };
  }
}

/** The first committed offset, at or after `from`, of which the broker had the only copy. */
function firstSingle(
  { committed, replicas }: PartitionShadow,
  { broker, from }: Lost,
): number | null {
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
