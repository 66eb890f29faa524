/**
 * WritesProceed: writes continue within a bound, even during faults, if the nodes that they need
 * are healthy.
 *
 * A write can stall in two ways. A leader may have uncommitted records [REP-41]; it must then
 * shrink its ISR within 1.5 times `replica.lag.time.max.ms` [REP-52]. Or there is no leader; the
 * controller must then elect an ISR member once the dead leader's session ends [CTL-63, BRK-9].
 * Both bounds count from when all the required nodes became healthy.
 */
import type {
  BecameLeader,
  HighWatermarkMoved,
  LogAppended,
} from "../../../model/kafka/observations.ts";
import { type Micros, formatTime as time } from "../../../sim/index.ts";
import { failure } from "../../problem.ts";
import { ControlPlane, nth } from "../controller/undisturbed-control-plane.ts";
import type { TopicFacts } from "../facts.ts";
import type { Check, CheckContext, Invariants } from "../invariant.ts";
import { ServerHealth } from "../server-health.ts";
import { beginsTopic, type PartitionShadow, type StateWrite } from "../shadow/partition-shadow.ts";

/** The progress of one partition. A time is infinite if there is nothing to wait for. */
interface PartitionProgress {
  readonly partition: PartitionShadow;
  readonly topic: TopicFacts;
  /** The committed ISR, and when each member last joined it. */
  isr: readonly number[];
  joined: ReadonlyMap<number, Micros>;
  /** The committed leader (-1 for none), and when it was elected. */
  leader: number;
  leaderSince: Micros;
  /** When the leader learned of its election. */
  termSince: Micros;
  /** Time of the first uncommitted append, or of the last progress since. */
  waitingSince: Micros;
  /**
   * The highest altered `min.insync.replicas` during this wait, or 0. Lowering the setting does not
   * by itself move the high watermark.
   */
  alteredMinIsr: number;
  /** Each stall is reported once. */
  reported: boolean;
}

const NEVER = Number.POSITIVE_INFINITY;

export const PROGRESS = {
  guarantees: {
    WritesProceed: {
      description:
        "Even during faults, writes proceed within a bound if all the nodes that they need can reach each other.",
      source: "C-26, C-33, [REP-52], [CTL-63], [BRK-9]",
      promisedWhen:
        "a leader or an electable ISR member, min.insync.replicas brokers, the controller, and a quorum of " +
        "ZooKeeper servers or controllers stay healthy for a time derived from their timeouts",
      clauses: ["C-10", "C-26", "C-28", "C-65"],
      modelOnly: "in ZooKeeper mode",
    },
  },
  watch: (context) => void new Progress(context),
} satisfies Invariants;

class Progress {
  readonly #context: CheckContext;
  readonly #check: Check;
  readonly #sound: ServerHealth;
  readonly #controlPlane: ControlPlane;
  readonly #places = new Map<PartitionShadow, PartitionProgress>();
  /** By topic: the `min.insync.replicas` that each broker last applied, and the latest of them. */
  readonly #applied = new Map<string, { latest: number; readonly byBroker: Map<number, number> }>();

  constructor(context: CheckContext) {
    const { kafka, observers, facts } = context;
    this.#context = context;
    this.#check = context.check("WritesProceed");
    this.#sound = new ServerHealth(context);
    this.#controlPlane = new ControlPlane(context, this.#sound);
    this.#sound.onChange = (at) => {
      for (const place of this.#places.values()) this.#evaluate(place, at);
    };
    context.onFinish((at) => this.#sound.onChange(at));
    kafka.onStateWritten((partition, write) => this.#written(partition, write));
    observers.on("TopicConfigApplied", ({ topic, broker, minInsyncReplicas }, _node, at) => {
      const byBroker = this.#applied.get(topic)?.byBroker ?? new Map<number, number>();
      byBroker.set(broker, minInsyncReplicas);
      this.#applied.set(topic, { latest: minInsyncReplicas, byBroker });
      for (const place of this.#places.values()) {
        const isRaised =
          minInsyncReplicas > Math.max(place.alteredMinIsr, place.topic.minInsyncReplicas);
        if (place.partition.topic !== topic || !isRaised) continue;
        // The new value does not excuse an earlier stall.
        this.#evaluate(place, at);
        place.alteredMinIsr = minInsyncReplicas;
      }
    });
    observers.on("BecameLeader", (o, _node, at) => {
      const place = this.#ledBy(o);
      if (place === undefined) return;
      place.termSince = at;
      this.#progressed(place, o.highWatermark < o.logEndOffset ? at : NEVER);
    });
    observers.on("LogAppended", (o, _node, at) => {
      if (!o.asLeader) return;
      const place = this.#ledBy(o);
      if (place?.waitingSince !== NEVER) return;
      place.waitingSince = at;
      place.alteredMinIsr = this.#appliedMinIsr(place);
    });
    observers.on("HighWatermarkMoved", (o, _node, at) => {
      if (!o.isLeader) return;
      const place = this.#ledBy(o);
      if (place === undefined) return;
      if (at - place.waitingSince > facts.patience.commit) this.#evaluate(place, at);
      this.#progressed(place, o.to < o.logEndOffset ? at : NEVER);
    });
  }

  /** Returns undefined unless the broker is the committed leader. */
  #ledBy(o: BecameLeader | LogAppended | HighWatermarkMoved): PartitionProgress | undefined {
    const place = this.#places.get(this.#context.kafka.partition(o.topic, o.partition));
    return place?.leader === o.broker ? place : undefined;
  }

  #written(partition: PartitionShadow, write: StateWrite): void {
    const { state, at } = write;
    const topic = this.#context.facts.topics.find(({ name }) => name === partition.topic);
    if (topic === undefined) return;
    if (beginsTopic(write) && this.#places.has(partition)) this.#applied.delete(partition.topic);
    let place = beginsTopic(write) ? undefined : this.#places.get(partition);
    if (place === undefined) {
      const times = { leaderSince: at, termSince: NEVER, waitingSince: NEVER };
      const { isr, leader } = state;
      place = {
        partition,
        topic,
        isr,
        joined: new Map(),
        leader,
        ...times,
        alteredMinIsr: 0,
        reported: false,
      };
      this.#places.set(partition, place);
    }
    if (place.leader !== state.leader) this.#evaluate(place, at);
    const { joined } = place;
    place.isr = state.isr;
    place.joined = new Map(state.isr.map((id) => [id, joined.get(id) ?? at]));
    if (place.leader === state.leader) return;
    place.leader = state.leader;
    place.leaderSince = at;
    place.termSince = NEVER;
    this.#progressed(place, NEVER);
  }

  #progressed(place: PartitionProgress, waitingSince: Micros): void {
    place.waitingSince = waitingSince;
    place.reported = false;
    place.alteredMinIsr = this.#appliedMinIsr(place);
  }

  /** The leader may lag behind a change, or may have read it at startup without reporting it. */
  #appliedMinIsr({ partition, leader }: PartitionProgress): number {
    const applied = this.#applied.get(partition.topic);
    return Math.max(applied?.latest ?? 0, applied?.byBroker.get(leader) ?? 0);
  }

  #evaluate(place: PartitionProgress, at: Micros): void {
    const { partition, leader } = place;
    // No leader is elected for a topic that is being deleted, even while the deletion waits for a
    // broker.
    const isLeaving =
      partition.view.state === null || this.#context.kafka.view.deletions.has(partition.topic);
    if (place.reported || partition.deleting || isLeaving) return;
    if (this.#controlPlane.isObserved) this.#check.evaluated++;
    const shared = this.#controlPlane.since;
    if (shared === NEVER) return;
    const isDown = leader < 0 || this.#sound.downSince(`b${leader}`) !== NEVER;
    const found = isDown
      ? this.#leaderless(place, shared, at)
      : this.#uncommitted(place, shared, at);
    if (found === null) return;
    place.reported = true;
    const brokers = leader < 0 ? [] : [leader];
    const subject = { partition, brokers, offset: partition.committed.end };
    this.#check.fail(at, failure(isDown ? "leaderless" : "uncommitted", found), subject);
  }

  #uncommitted(place: PartitionProgress, shared: Micros, at: Micros): string | null {
    const { partition, topic, isr, joined, leader, termSince, waitingSince } = place;
    const { facts } = this.#context;
    const minimum = Math.max(topic.strictestMinIsr ?? topic.minInsyncReplicas, place.alteredMinIsr);
    const isCapped = facts.features.minIsrCapped ?? true;
    const replicas = partition.assigned?.length ?? topic.replicationFactor;
    const needed = isCapped ? Math.min(minimum, replicas) : minimum;
    const members = isr.map((id) =>
      Math.max(this.#controlPlane.brokerSince(id), joined.get(id) ?? 0),
    );
    const there = Math.max(
      shared,
      termSince,
      this.#controlPlane.brokerSince(leader),
      nth(members, needed),
    );
    const since = Math.max(there, waitingSince);
    if (at - since <= facts.patience.commit + this.#controlPlane.slowedSince(since)) return null;
    const able = isr.filter((id) => this.#controlPlane.brokerSince(id) <= since);
    return (
      `broker ${leader} leads ${partition.name} and has not committed what it appended at ` +
      `${time(waitingSince)}, although the required nodes have been healthy for ${time(at - since)}: of the ISR ` +
      `[${isr.join(", ")}] brokers ${able.join(" and ")}, the controller, and its quorum`
    );
  }

  #leaderless(place: PartitionProgress, shared: Micros, at: Micros): string | null {
    const { partition, isr, leader, leaderSince } = place;
    const gone = leader < 0 ? leaderSince : this.#sound.downSince(`b${leader}`);
    const able = isr.filter((id) => id !== leader && this.#context.kafka.view.liveBrokers.has(id));
    const members = able.map((id) => this.#controlPlane.brokerSince(id));
    const since = Math.max(shared, gone, leaderSince, nth(members, 1));
    const patience = this.#controlPlane.patience + this.#controlPlane.slowedSince(since);
    if (at - since <= patience) return null;
    const who = leader < 0 ? "it has had no leader" : `its leader, broker ${leader}, has been down`;
    return (
      `no leader was elected for ${partition.name}, although ${who} since ${time(gone)}: for ` +
      `${time(at - since)} a member of the ISR [${isr.join(", ")}], the controller and its quorum ` +
      "have been healthy"
    );
  }
}
