/**
 * Facts by which Kafka's own control plane lets a replica lead, or be in the ISR, without all that is
 * committed. No disk has to fail.
 */
import type {
  BecameFollower,
  BecameLeader,
  IsrProposed,
  KafkaObservation,
  LogStartMoved,
  LogTruncated,
  ReplicaStopped,
} from "../../model/kafka/observations.ts";
import { type Micros, type Observers, formatTime as time } from "../../sim/index.ts";
import type { KafkaGhost } from "../invariants/kafka-ghost.ts";
import type { PartitionGhost, StateWrite } from "../invariants/partition-ghost.ts";
import { STALLED } from "./groups-of-checks.ts";
import { bornAt, type Ledger, type Waiver } from "./ledger.ts";
import { WAIVERS } from "./table.ts";

type BrokerStarting = Extract<KafkaObservation, { kind: "BrokerStarting" }>;

export function watchMembers(observers: Observers, ghost: KafkaGhost, ledger: Ledger): void {
  watchLateWrites(observers, ghost, ledger);
  watchLeaving(ghost, ledger);
  watchOverwritten(observers, ghost, ledger);
  watchDeletedMembers(observers, ghost, ledger);
  watchDeposed(observers, ghost, ledger);
  watchEmptiedLogs(observers, ghost, ledger);
}

/** The value of a key; made if there is none. */
function madeIn<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  let value = map.get(key);
  if (value === undefined) {
    value = make();
    map.set(key, value);
  }
  return value;
}

/** [C-28, ISR-10] A change of an ISR names a version and nothing else, and the new topic's node came to the same. */
function watchLateWrites(observers: Observers, ghost: KafkaGhost, ledger: Ledger): void {
  /** What each broker asked for last as leader. */
  const asked = new Map<PartitionGhost, Map<number, { proposal: IsrProposed; at: Micros }>>();
  /** Ends when a leader is told anew. */
  const unreported = new Map<PartitionGhost, Waiver>();
  observers.on<IsrProposed>("IsrProposed", (proposal, _node, at) => {
    const partition = ghost.partition(proposal.topic, proposal.partition);
    madeIn(asked, partition, () => new Map()).set(proposal.broker, { proposal, at });
  });
  observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
    unreported.get(ghost.partition(o.topic, o.partition))?.close(at);
  });
  ghost.onStateWritten((partition, { state, at, fenced }) => {
    const { proposal, at: askedAt = at } = asked.get(partition)?.get(state.leader) ?? {};
    if (fenced || proposal === undefined) return;
    const isIt =
      proposal.leaderEpoch === state.leaderEpoch &&
      proposal.partitionEpoch + 1 === state.version &&
      proposal.proposed.join() === state.isr.join();
    if (!isIt || askedAt >= bornAt(partition, at)) return;
    const because =
      `the ISR [${state.isr.join(", ")}] that broker ${state.leader} had asked for at ${time(askedAt)}, as ` +
      `leader of ${partition.name} of a deleted topic, was written at ${time(at)} into the state of the ` +
      "new topic of that name, which had come to the same version";
    const [stalled, others] = [STALLED, WAIVERS["late-isr-write"].waives] as const;
    const extent = { at, because, partition };
    const checks = others.filter((check) => !stalled.some((one) => one === check));
    ledger.open("late-isr-write", { ...extent, checks, untilWhole: true });
    unreported.set(partition, ledger.open("late-isr-write", { ...extent, checks: stalled }));
  });
}

/** [CTL-84] The leader commits without those who leave, and the next controller counts them in. */
function watchLeaving(ghost: KafkaGhost, ledger: Ledger): void {
  /** Told the leader to do without members who are in the ISR still. */
  const reported = new Map<PartitionGhost, StateWrite>();
  ghost.onStateWritten((partition, write) => {
    const { state, before, leaving, at } = write;
    const left = reported.get(partition);
    const member = left?.leaving.find((id) => state.isr.includes(id));
    if (left !== undefined && member === undefined) reported.delete(partition);
    else if (left !== undefined && state.controllerEpoch > left.state.controllerEpoch) {
      const because =
        `broker ${left.state.leader}, leader of ${partition.name}, was told at ${time(left.at)} of the target ` +
        `of a reassignment, to which broker ${member} does not belong, and commits without it since; the ` +
        `controller failed before it had taken broker ${member} out of the ISR, in which the next one kept ` +
        `it at ${time(at)}`;
      const extent = { at, because, partition, from: left.committedEnd, untilWhole: true } as const;
      ledger.open("reassignment-cut-short", extent);
    }
    const raised = before !== null && state.leaderEpoch > before.leaderEpoch;
    if (raised && leaving.length > 0 && !reported.has(partition)) reported.set(partition, write);
  });
}

/** Whoever adds partitions writes the whole topic, whatever it is by now [CTL-72]. */
function watchOverwritten(observers: Observers, ghost: KafkaGhost, ledger: Ledger): void {
  const open: Waiver[] = [];
  // The next controller reads the assignment from ZooKeeper, after which the partition can recover.
  observers.on("ControllerTookOver", (_o, _node, at) => {
    for (const waiver of open.splice(0)) {
      waiver.close(at);
      ledger.open(waiver.id, { ...waiver.extent, at, untilWhole: true });
    }
  });
  ghost.view.onAssigned((view, before, { at, fenced, restored }) => {
    const { assignment } = view;
    if (fenced || restored || before === null || assignment === null) return;
    const [had, has] = [before.replicas.join(", "), assignment.replicas.join(", ")];
    if (had === has) return;
    const partition = ghost.partition(view.topic, view.partition);
    const because =
      `partitions were added to ${view.topic} at ${time(at)} by a write that put the replicas [${has}] of ` +
      `${partition.name} back; its controller goes on with [${had}], to which it had reassigned them`;
    open.push(ledger.open("reassignment-overwritten", { at, because, partition }));
  });
}

/** [C-34, CTL-82] Replicas that a cancelled reassignment had deleted. */
function watchDeletedMembers(observers: Observers, ghost: KafkaGhost, ledger: Ledger): void {
  /** By broker: when it deleted its replica. */
  const deletions = new Map<PartitionGhost, Map<number, Micros>>();
  const open = (partition: PartitionGhost, broker: number, how: string, at: Micros) => {
    const deleted = deletions.get(partition)?.get(broker) ?? at;
    const because =
      `the reassignment that had added broker ${broker} to ${partition.name} was cancelled, and its replica ` +
      `deleted at ${time(deleted)}; ${how}`;
    ledger.open("deleted-replica-in-isr", { at, because, partition, untilWhole: true });
  };
  observers.on<ReplicaStopped>("ReplicaStopped", (o, _node, at) => {
    const partition = ghost.partition(o.topic, o.partition);
    if (!o.deleted || partition.deleting) return;
    madeIn(deletions, partition, () => new Map()).set(o.broker, at);
    const isr = partition.state?.isr ?? [];
    if (isr.length !== 1 || isr[0] !== o.broker) return;
    open(partition, o.broker, "it was the last of the ISR, and stayed in it", at);
  });
  ghost.onStateWritten((partition, { leaving, before, state, at }) => {
    const deleted = deletions.get(partition);
    for (const id of leaving) {
      if (!deleted?.has(id) || before?.isr.includes(id)) continue;
      const how = `broker ${state.leader}, which did not know it yet, took it into the ISR`;
      open(partition, id, how, at);
    }
  });
}

/** Leaders that were deposed and heard nothing of it [REP-20]. */
function watchDeposed(observers: Observers, ghost: KafkaGhost, ledger: Ledger): void {
  /** By broker: in which epoch it leads in its own eyes. */
  const leaders = new Map<PartitionGhost, Map<number, number>>();
  observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
    const partition = ghost.partition(o.topic, o.partition);
    const leads = madeIn(leaders, partition, () => new Map<number, number>());
    const before = leads.get(o.broker) ?? o.leaderEpoch;
    leads.set(o.broker, o.leaderEpoch);
    if (o.leaderEpoch <= before + 1) return;
    const writes = partition.writes.filter((write) => write.at >= bornAt(partition, at));
    const successor = writes.findLast(({ state: { leader, leaderEpoch } }) => {
      return (
        leader >= 0 && leader !== o.broker && before < leaderEpoch && leaderEpoch < o.leaderEpoch
      );
    });
    if (successor === undefined) return;
    const election = writes.findLast(({ state }) => state.leaderEpoch === o.leaderEpoch);
    const because =
      `broker ${o.broker} led ${partition.name} in epoch ${before}, was replaced by broker ` +
      `${successor.state.leader} and reelected at ${time(election?.at ?? at)} without noticing, so it still ` +
      "relies on its followers' old log end offsets";
    // The followers' old positions cannot be beyond the end of its own log.
    const offsets = { from: election?.committedEnd ?? 0, to: o.logEndOffset };
    ledger.open("missed-deposition", { at, because, partition, ...offsets, untilWhole: true });
  });
  const hears = (o: BecameFollower | ReplicaStopped) => {
    leaders.get(ghost.partition(o.topic, o.partition))?.delete(o.broker);
  };
  observers.on<BecameFollower>("BecameFollower", hears);
  observers.on<ReplicaStopped>("ReplicaStopped", hears);
  observers.on<BrokerStarting>("BrokerStarting", ({ broker }) => {
    for (const leads of leaders.values()) leads.delete(broker);
  });
}

/** Logs without anything to compare, because all of it was deleted [LOG-30, EPO-4]. */
function watchEmptiedLogs(observers: Observers, ghost: KafkaGhost, ledger: Ledger): void {
  /** By broker: where its log begins because of deletions. */
  const starts = new Map<PartitionGhost, Map<number, number>>();
  /** A log that began anew, behind the leader's first offset, lacks what was before [C-45, REP-88, REP-90]. */
  const restartedLog = (
    o: BecameFollower | LogTruncated | LogStartMoved,
    from: number,
    at: Micros,
  ) => {
    const partition = ghost.partition(o.topic, o.partition);
    const had = starts.get(partition)?.get(o.broker) ?? 0;
    const because =
      `broker ${o.broker} had deleted all of its ${partition.name} up to ${had}, and went on at ${from} at ` +
      `${time(at)}, without what its leader has below`;
    ledger.open("restarted-log", { at, because, partition, to: from, brokers: [o.broker] });
  };
  observers.on<LogStartMoved>("LogStartMoved", (o, _node, at) => {
    const own = madeIn(starts, ghost.partition(o.topic, o.partition), () => new Map());
    const before = own.get(o.broker) ?? 0;
    const { logStartOffset: start } = o;
    if (o.reason === "truncation" && before > start) restartedLog(o, start, at);
    own.set(o.broker, start);
  });
  /**
   * Its log ends where it begins, or after a power loss even below: it has no leader epoch, and goes on
   * there, whatever its leader has below.
   */
  const emptied = (o: BecameFollower | LogTruncated, end: number, at: Micros) => {
    const had = starts.get(ghost.partition(o.topic, o.partition))?.get(o.broker) ?? 0;
    if (end > 0 && had >= end) restartedLog(o, end, at);
  };
  observers.on<BecameFollower>("BecameFollower", (o, _node, at) => emptied(o, o.logEndOffset, at));
  observers.on<LogTruncated>("LogTruncated", (o, _node, at) => {
    if (o.reason === "divergence") emptied(o, o.to, at);
  });
}
