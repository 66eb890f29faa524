/**
 * Facts by which a replica may lead, or be in the ISR, without committed records: an unclean election, and
 * logs that came back from their disks with less.
 *
 * What a broker lost matters only where it counts as in sync, so each such loss is looked at when the log
 * is loaded and whenever the ISR changes after it.
 */
import type {
  HighWatermarkMoved,
  IsrProposed,
  LogLoaded,
  LogTruncated,
} from "../../model/kafka/observations.ts";
import { type Micros, type Observers, SECOND, formatTime as time } from "../../sim/index.ts";
import type { ClusterFacts, TopicFacts } from "../invariants/facts.ts";
import type { KafkaGhost } from "../invariants/kafka-ghost.ts";
import type { PartitionGhost, Shortening, StateWrite } from "../invariants/partition-ghost.ts";
import type { Disks } from "./disks.ts";
import { hasDivergedReplica, isInSync } from "./divergence.ts";
import { GONE, LACKS, LOGS_DIFFER, MISSED, SKIPS, STALLED } from "./groups-of-checks.ts";
import { usesZooKeeper } from "./known-bugs.ts";
import type { Ledger, OffsetsReached, Waiver } from "./ledger.ts";
import { Restarts } from "./restarts.ts";
import type { WaiverId } from "./table.ts";

/** Twice the default of `replica.high.watermark.checkpoint.interval.ms`. */
const CHECKPOINT_AGE = 10 * SECOND;

/** Records from `from` on that a broker's log had, until it went through a failure. */
interface Lost {
  readonly broker: number;
  readonly at: Micros;
  readonly from: number;
  readonly to: number;
  /** The leader epoch of the last lost batch. Records of later epochs are not affected. */
  readonly epochs: number;
  readonly words: string;
  readonly reported: Map<WaiverId, Waiver>;
  /** Out of the ISR since: it has to catch up to come back. */
  left: boolean;
}

interface Mark {
  readonly at: Micros;
  readonly checkpointed: number;
  readonly newest: number;
}

interface Follows {
  readonly id: WaiverId;
  readonly because: string;
  /** Where not all that was lost is meant. */
  readonly from?: number;
  readonly brokers?: readonly number[];
}

/** What is known of a partition until all its replicas are in sync. */
interface ReplicaTrouble {
  readonly lost: Lost[];
  /** By broker, before 0.11 only: a high watermark that must have been checkpointed by now. */
  readonly marks: Map<number, Mark>;
  /** When a leader asked last for a broker's joining. */
  readonly asked: Map<number, Micros>;
  /** By broker: why its log came to be shorter last, by a failure or for want of leader epochs [REP-85]. */
  readonly shortened: Map<number, { readonly from: number; readonly words: string }>;
  /** Taken into the ISR when they were not registered any more, and how. */
  readonly joinedDead: Map<number, string>;
}

export class ReplicaFacts {
  readonly #facts: ClusterFacts;
  readonly #ledger: Ledger;
  readonly #disks: Disks;
  readonly #restarts: Restarts;
  readonly #troubles = new Map<PartitionGhost, ReplicaTrouble>();

  constructor(
    observers: Observers,
    facts: ClusterFacts,
    { ghost, ledger, disks }: { ghost: KafkaGhost; ledger: Ledger; disks: Disks },
  ) {
    this.#facts = facts;
    this.#ledger = ledger;
    this.#disks = disks;
    this.#restarts = new Restarts(observers, ghost, (broker, at) => {
      for (const [partition, { lost }] of this.#troubles) {
        if (lost.some((one) => one.broker === broker)) this.#judge(partition, at);
      }
    });
    observers.on<IsrProposed>("IsrProposed", (o, _node, at) => {
      const { asked } = this.#trouble(ghost.partition(o.topic, o.partition));
      for (const id of o.proposed) {
        if (o.isr.includes(id)) continue;
        // In KRaft the controller rejects a stale proposal, unless it lacks the broker epoch [K-36].
        if (usesZooKeeper(facts) || o.withoutEpoch?.includes(id)) asked.set(id, at);
        else asked.delete(id);
      }
    });
    observers.on<LogLoaded>("LogLoaded", (o, node, at) => {
      this.#loaded(ghost.partition(o.topic, o.partition), { broker: o.broker, node, at });
    });
    observers.on<LogTruncated>("LogTruncated", (o, _node, at) => {
      this.#truncated(ghost.partition(o.topic, o.partition), o, at);
    });
    ghost.onStateWritten((partition, write) => this.#written(partition, write));
    if (facts.features.truncation === "epoch") return;
    observers.on<HighWatermarkMoved>("HighWatermarkMoved", (o, _node, at) => {
      const { marks } = this.#trouble(ghost.partition(o.topic, o.partition));
      const mark = marks.get(o.broker);
      if (mark !== undefined && at - mark.at < CHECKPOINT_AGE) return;
      marks.set(o.broker, { at, checkpointed: mark?.newest ?? 0, newest: o.to });
    });
  }

  topic(name: string): TopicFacts | undefined {
    return this.#facts.topics.find((topic) => topic.name === name);
  }

  /** What made the log of a broker end below an offset that it had; null if no failure did. */
  lostBy(partition: PartitionGhost, broker: number, offset: number): string | null {
    const last = this.#trouble(partition).shortened.get(broker);
    return last === undefined || last.from > offset ? null : last.words;
  }

  /** Without leader epochs nothing ever reconciles the logs. They stall only while they really differ. */
  openTwoHistories(extent: OffsetsReached): void {
    this.#ledger.open("two-histories", { ...extent, checks: [...LACKS, ...LOGS_DIFFER] });
    const isReached = (): boolean => hasDivergedReplica(extent.partition);
    this.#ledger.open("two-histories", { ...extent, checks: STALLED, isReached });
  }

  #trouble(partition: PartitionGhost): ReplicaTrouble {
    let known = this.#troubles.get(partition);
    if (known === undefined) {
      known = {
        lost: [],
        shortened: new Map(),
        marks: new Map(),
        asked: new Map(),
        joinedDead: new Map(),
      };
      this.#troubles.set(partition, known);
    }
    return known;
  }

  #loaded(partition: PartitionGhost, of: { broker: number; node: number; at: Micros }): void {
    const { broker, node, at } = of;
    const { shortenings, raises } = partition.replica(broker);
    for (let i = shortenings.length - 1; i >= 0 && shortenings[i]?.at === at; i--) {
      const loss = shortenings[i] as Shortening;
      const failure = loss.reason === "torn" ? this.#disks.failureOf(broker, node) : null;
      if (failure !== null) {
        const extent = { at, because: failure, partition, brokers: [broker] };
        this.#ledger.open("hole-in-log", { ...extent, checks: ["TornBatchesCut"] });
      }
      const words = this.#disks.ofBroker(broker, node, loss, partition.topic);
      if (words === null) continue;
      // Who is elected as eligible without its disk has a waiver of its own [ELR-3].
      const isEligible = partition.state?.eligible?.includes(broker) === true;
      if (isEligible && this.#disks.removalOf(broker, loss.since) !== null) continue;
      this.#trouble(partition).shortened.set(broker, { from: loss.from, words });
      if (loss.kind === "hole") this.#hole(partition, loss, { broker, words });
      else {
        const left = !partition.state?.isr.includes(broker);
        const epochs =
          loss.batches?.at(-1)?.partitionLeaderEpoch ?? partition.state?.leaderEpoch ?? 0;
        const records = { from: loss.from, to: loss.to, epochs };
        const lost = { broker, at, ...records, words, reported: new Map(), left };
        this.#trouble(partition).lost.push(lost);
        if (this.#facts.features.truncation === "epoch") continue;
        const because = `truncation goes by high watermark (before 0.11), and ${words}`;
        this.openTwoHistories({ at, because, partition, from: loss.from });
      }
    }
    const raise = raises.at(-1);
    // The checkpoint can be ahead only if the log once reached that offset and was shortened afterward.
    const wasLonger = ({ from, to }: Shortening): boolean =>
      raise !== undefined && from < raise.to && raise.to <= to;
    if (raise?.at === at && shortenings.some(wasLonger)) {
      const because =
        `broker ${broker} restarted at ${time(at)} with the high watermark of a longer log that it had had ` +
        `before, and took offsets ${raise.from} to ${raise.to - 1} of ${partition.name} for committed`;
      const { from, to } = raise;
      this.#open("high-watermark-of-longer-log", { at, because, partition, from, to });
    }
    this.#judge(partition, at);
  }

  /** [LOG-30] Readers go on behind it; at a torn batch they get stuck [LOG-26]. */
  #hole(
    partition: PartitionGhost,
    { at, from, to, reason }: Shortening,
    { broker, words }: Pick<Lost, "broker" | "words">,
  ): void {
    const because =
      `${words}: offsets ${from} to ${to - 1}, below the end of its log of ${partition.name}, are ` +
      `${reason}, and nothing in Kafka notices`;
    const extent = { at, because, partition, from };
    const inHole = { ...extent, to };
    // No replica can fetch past a torn batch, so the records after it are at risk too.
    const atRisk = reason === "torn" ? extent : inHole;
    const lacks = LACKS.filter((check) => check !== "EnoughCopies");
    this.#ledger.open("hole-in-log", { ...atRisk, checks: lacks, untilWhole: true });
    this.#ledger.open("hole-in-log", { ...extent, checks: ["EpochCache"], untilWhole: true });
    const isReached = (): boolean =>
      partition.newestLeader?.broker === broker || hasDivergedReplica(partition);
    const stalls = ["Convergence", "unseen", "WritesProceed"];
    this.#ledger.open("hole-in-log", { ...extent, checks: stalls, isReached, untilWhole: true });
    // Nobody follows its leader past it: with too few in the ISR nothing more is committed [REP-41].
    const offsets = {
      has(offset: number) {
        const { newestLeader: leader } = partition;
        return leader?.broker === broker && leader.highWatermark <= Math.min(offset, from);
      },
    };
    const held = { at, because, partition, offsets, checks: ["unseen"], untilWhole: true };
    this.#ledger.open("hole-in-log", held);
    // Behind it the log has to be that of the others.
    this.#ledger.open("hole-in-log", { ...inHole, checks: ["LogMatching"], untilWhole: true });
    if (reason === "torn") return;
    const skipped = [...SKIPS, ...GONE, ...MISSED];
    this.#ledger.open("hole-in-log", { ...inHole, checks: skipped });
  }

  /** Cutting a log at the high watermark, as before leader epochs, may cut committed records [C-16, C-17]. */
  #truncated(partition: PartitionGhost, o: LogTruncated, at: Micros): void {
    if (o.reason !== "highWatermark" || o.to >= o.from) return;
    if (this.#facts.features.truncation === "epoch") {
      const words = `broker ${o.broker}, without leader epochs, cut its log to its high watermark at ${time(at)}`;
      this.#trouble(partition).shortened.set(o.broker, { from: o.to, words });
    } else {
      const because =
        `brokers cut their logs to their own high watermark (before 0.11): broker ${o.broker} cut ` +
        `${partition.name} from ${o.from} to ${o.to} at ${time(at)}`;
      // Its high watermark cannot be older than the last checkpoint.
      const { checkpointed = 0 } = this.#trouble(partition).marks.get(o.broker) ?? {};
      const from = Math.max(o.to, checkpointed);
      this.#open("cut-to-high-watermark", { at, because, partition, from });
    }
  }

  #written(partition: PartitionGhost, write: StateWrite): void {
    const { state, before, at } = write;
    const trouble = this.#trouble(partition);
    let isBehind = false;
    for (const id of state.isr) {
      if (before === null || before.isr.includes(id)) continue;
      if (this.#joined(partition, write, id)) isBehind = true;
    }
    for (const lost of trouble.lost) {
      // Elected as eligible, by a controller that has not heard of its restart [ELR-6].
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
    this.#judge(partition, at);
    // Who has just joined with less than it had may have all that is committed now, and not what is next.
    if (isBehind || state.isr.some((id) => this.#restarts.down.has(id))) return;
    if (!isInSync(partition)) return;
    this.#ledger.whole(partition, at);
    trouble.lost.length = 0;
    trouble.joinedDead.clear();
  }

  /** Was it asked for in a former life of the broker, or written when that had ended [C-1c]? */
  #joined(partition: PartitionGhost, { state, at, byController }: StateWrite, id: number): boolean {
    const { asked, joinedDead, lost } = this.#trouble(partition);
    const registered = this.#restarts.registered.get(id);
    // The controller takes it in only if it has not heard yet that the session ended.
    if (registered === undefined && !byController && usesZooKeeper(this.#facts)) {
      const words =
        `broker ${state.leader} took broker ${id} into the ISR of ${partition.name} at ${time(at)}, when its ` +
        "session had ended; it came back without the records";
      joinedDead.set(id, words);
    }
    const loss = lost.findLast((one) => one.broker === id);
    const askedAt = asked.get(id);
    asked.delete(id);
    // A broker that enters the ISR by being elected was not proposed by anyone.
    if (loss === undefined || askedAt === undefined || state.leader === id) return false;
    // What it fetches counts from its next registration on; before, the leader may find old requests.
    const isBack = registered !== undefined && registered > loss.at;
    if (isBack && askedAt > registered) return false;
    const because =
      `${loss.words}; its joining the ISR of ${partition.name}, asked for at ${time(askedAt)} in its ` +
      `former life, was committed at ${time(at)}`;
    const { from, to, epochs } = loss;
    this.#open("joined-on-former-log", { at, because, partition, from, to, epochs });
    return true;
  }

  /** Looks at each loss of a member of the ISR, and opens what it waives now. */
  #judge(partition: PartitionGhost, at: Micros): void {
    const isr = partition.state?.isr ?? [];
    for (const lost of this.#trouble(partition).lost) {
      if (lost.left || !isr.includes(lost.broker)) continue;
      const { from, to, epochs, reported } = lost;
      for (const found of this.#whatFollows(partition, lost, isr)) {
        const { id, ...what } = found;
        if (reported.has(id)) continue;
        const extent = { at, partition, from, ...what };
        if (id === "restart-unnoticed") reported.set(id, this.#unnoticed(extent));
        else reported.set(id, this.#open(id, { ...extent, to, epochs }));
      }
    }
  }

  /**
   * The broker may continue in its leader epoch, in which other replicas hold different records at the same
   * offsets. They keep them even in the ISR, and cannot fetch while their logs differ.
   */
  #unnoticed(extent: OffsetsReached): Waiver {
    const { partition } = extent;
    const isReached = (): boolean => hasDivergedReplica(partition);
    this.#ledger.open("restart-unnoticed", {
      ...extent,
      checks: STALLED,
      isReached,
      untilWhole: true,
    });
    const epochs = partition.state?.leaderEpoch ?? 0;
    const checks = [...LACKS, ...LOGS_DIFFER];
    return this.#ledger.open("restart-unnoticed", { ...extent, epochs, checks });
  }

  /** Until all replicas are in sync again; what is written in later epochs has nothing to do with it. */
  #open(id: WaiverId, extent: OffsetsReached): Waiver {
    const epochs = extent.partition.state?.leaderEpoch ?? 0;
    const isKRaftJoin = id === "joined-on-former-log" && !usesZooKeeper(this.#facts);
    const bug = isKRaftJoin ? "follower-without-broker-epoch" : undefined;
    return this.#ledger.open(id, { epochs, bug, ...extent, untilWhole: true });
  }

  *#onlyCopy(
    partition: PartitionGhost,
    { broker, words }: Lost,
    single: number,
  ): Iterable<Follows> {
    const { minInsyncReplicas = 1, replicationFactor = 1 } = this.topic(partition.topic) ?? {};
    const required = Math.min(minInsyncReplicas, replicationFactor);
    if (this.#facts.features.hwGatedByMinIsr && required > 1) return;
    const because =
      `${words}; broker ${broker} had been alone in the ISR of ${partition.name} when offset ${single} was ` +
      `committed, and min.insync.replicas=${minInsyncReplicas} allowed it`;
    yield { id: "only-copy-lost", because, from: single };
  }

  *#whatFollows(partition: PartitionGhost, lost: Lost, isr: readonly number[]): Iterable<Follows> {
    const { broker, from, words } = lost;
    const { name, committed } = partition;
    const trouble = this.#trouble(partition);
    const others = isr.filter((id) => id !== broker);
    const back = this.#restarts.unnoticedSince(broker, lost.at);
    if (back !== null) {
      const because =
        `${words}, and was registered again at ${time(back)} without any controller that dealt with ` +
        `it: it stayed in the ISR [${isr.join(", ")}]`;
      yield { id: "restart-unnoticed", because };
    }
    if (others.length === 0) {
      const single = firstSingle(partition, from);
      const because = `${words}; it was the last member of the ISR of ${name}`;
      if (single !== from) yield { id: "last-replica-lost-records", because };
      if (single !== null) yield* this.#onlyCopy(partition, lost, single);
      return;
    }
    const lossOf = (id: number) =>
      trouble.lost.findLast((one) => one.broker === id && one.from <= from);
    // Or it has cut its log to that of one who lost it.
    const lacks = (id: number) => from < committed.end && !partition.has(id, from + 1);
    if (others.every((id) => lossOf(id) !== undefined || lacks(id))) {
      const all = [words, ...others.map((id) => lossOf(id)?.words ?? [])].flat().join("; ");
      const because = `${all}: nobody in the ISR [${isr.join(", ")}] had it left`;
      yield { id: "all-replicas-lost-records", because };
    }
    const dead = trouble.joinedDead.get(broker);
    if (dead !== undefined) yield { id: "joined-on-former-log", because: dead };
    const because = `${words}, and is in the ISR of ${name} still`;
    yield { id: "disk-lost-records", because, brokers: [broker] };
  }
}

/** The first offset of the committed log, from one on, that was on one replica only when it was committed. */
function firstSingle({ committed }: PartitionGhost, from: number): number | null {
  const { log, copies } = committed;
  for (let i = log.indexOf(from); i < copies.length; i++) {
    if (copies[i] === 1) return Math.max(from, log.batches[i]?.baseOffset ?? from);
  }
  return null;
}
