/**
 * Ways in which the control plane lets a replica lead, or stay in the ISR, without all committed
 * records, although no disk has failed.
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
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow, StateWrite } from "../invariants/shadow/partition-shadow.ts";
import { STALLED } from "./groups-of-checks.ts";
import { topicCreatedAt, type Waiver, type WaiverRegistry } from "./registry.ts";
import { WAIVERS } from "./table.ts";

type BrokerStarting = Extract<KafkaObservation, { kind: "BrokerStarting" }>;

export function watchMembers(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  watchLateWrites(observers, shadow, registry);
  watchLeaving(shadow, registry);
  watchOverwritten(observers, shadow, registry);
  watchDeletedMembers(observers, shadow, registry);
  watchDeposed(observers, shadow, registry);
  watchEmptiedLogs(observers, shadow, registry);
}

/** Returns the value for a key, creating it if necessary. */
function madeIn<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  let value = map.get(key);
  if (value === undefined) {
    value = make();
    map.set(key, value);
  }
  return value;
}

/**
 * An ISR update is conditional only on the znode version, which the recreated topic can reach too
 * [C-28, ISR-10].
 */
function watchLateWrites(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  /** Each leader's latest proposal. */
  const asked = new Map<PartitionShadow, Map<number, { proposal: IsrProposed; at: Micros }>>();
  /** Stall waivers, which end when the leader receives a new state. */
  const unreported = new Map<PartitionShadow, Waiver>();
  observers.on<IsrProposed>("IsrProposed", (proposal, _node, at) => {
    const partition = shadow.partition(proposal.topic, proposal.partition);
    madeIn(asked, partition, () => new Map()).set(proposal.broker, { proposal, at });
  });
  observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
    unreported.get(shadow.partition(o.topic, o.partition))?.close(at);
  });
  shadow.onStateWritten((partition, { state, at, fenced }) => {
    const { proposal, at: requestedAt = at } = asked.get(partition)?.get(state.leader) ?? {};
    if (fenced || proposal === undefined) return;
    const isIt =
      proposal.leaderEpoch === state.leaderEpoch &&
      proposal.partitionEpoch + 1 === state.version &&
      proposal.proposed.join() === state.isr.join();
    if (!isIt || requestedAt >= topicCreatedAt(partition, at)) return;
    const because =
      `broker ${state.leader} proposed the ISR [${state.isr.join(", ")}] for ${partition.name} at ${time(requestedAt)}, before ` +
      `the topic was deleted; the update was written at ${time(at)} to the recreated topic, ` +
      "whose state had the same version";
    const [stalled, others] = [STALLED, WAIVERS["late-isr-write"].waives] as const;
    const extent = { at, because, partition };
    const checks = others.filter((check) => !stalled.some((one) => one === check));
    registry.open("late-isr-write", { ...extent, checks, untilInSync: true });
    unreported.set(partition, registry.open("late-isr-write", { ...extent, checks: stalled }));
  });
}

/**
 * The leader commits without the departing replicas, but the next controller keeps them in the ISR
 * [CTL-84].
 */
function watchLeaving(shadow: KafkaShadow, registry: WaiverRegistry): void {
  /** The write that told the leader to stop waiting for replicas that are still in the ISR. */
  const reported = new Map<PartitionShadow, StateWrite>();
  shadow.onStateWritten((partition, write) => {
    const { state, before, leaving, at } = write;
    const left = reported.get(partition);
    const member = left?.leaving.find((id) => state.isr.includes(id));
    if (left !== undefined && member === undefined) reported.delete(partition);
    else if (left !== undefined && state.controllerEpoch > left.state.controllerEpoch) {
      const because =
        `broker ${left.state.leader}, the leader of ${partition.name}, learned at ${time(left.at)} that a reassignment ` +
        `removes broker ${member}, and stopped waiting for it; the ` +
        `controller failed before it removed broker ${member} from the ISR, and the next one kept ` +
        `it there at ${time(at)}`;
      const extent = {
        at,
        because,
        partition,
        from: left.committedEnd,
        untilInSync: true,
      } as const;
      registry.open("reassignment-cut-short", extent);
    }
    const raised = before !== null && state.leaderEpoch > before.leaderEpoch;
    if (raised && leaving.length > 0 && !reported.has(partition)) reported.set(partition, write);
  });
}

/** Adding partitions rewrites the topic's whole assignment without checking its version [CTL-72]. */
function watchOverwritten(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  const open = new Map<PartitionShadow, Waiver>();
  /** The controller and ZooKeeper agree again, after which the partition can recover. */
  const agree = (partition: PartitionShadow, at: Micros): void => {
    const waiver = open.get(partition);
    if (waiver === undefined) return;
    open.delete(partition);
    waiver.close(at);
    registry.open(waiver.id, { ...waiver.extent, at, untilInSync: true });
  };
  // The next controller reads the assignment from ZooKeeper.
  observers.on("ControllerElected", (_o, _node, at) => {
    for (const partition of [...open.keys()]) agree(partition, at);
  });
  shadow.view.onAssigned((view, before, { at, fenced, restored }) => {
    const { assignment } = view;
    const partition = shadow.partition(view.topic, view.partition);
    // A controller writes the assignments of all the topic's partitions from its memory.
    if (fenced) agree(partition, at);
    if (fenced || restored || before === null || assignment === null) return;
    const [had, has] = [before.replicas.join(", "), assignment.replicas.join(", ")];
    if (had === has) return;
    const because =
      `the write that added partitions to ${view.topic} at ${time(at)} restored the replicas [${has}] of ` +
      `${partition.name}, but the controller had reassigned it to [${had}] and keeps using those`;
    open.get(partition)?.close(at);
    open.set(partition, registry.open("reassignment-overwritten", { at, because, partition }));
  });
}

/** Replicas that a canceled reassignment has deleted [C-34, CTL-82]. */
function watchDeletedMembers(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  /** By broker: when it deleted its replica. */
  const deletions = new Map<PartitionShadow, Map<number, Micros>>();
  const open = (partition: PartitionShadow, broker: number, how: string, at: Micros) => {
    const deleted = deletions.get(partition)?.get(broker) ?? at;
    const because =
      `broker ${broker} was removed from ${partition.name} by a change of its reassignment, and deleted its ` +
      `replica at ${time(deleted)}; ${how}`;
    registry.open("deleted-replica-in-isr", { at, because, partition, untilInSync: true });
  };
  observers.on<ReplicaStopped>("ReplicaStopped", (o, _node, at) => {
    const partition = shadow.partition(o.topic, o.partition);
    if (!o.deleted || partition.deleting) return;
    madeIn(deletions, partition, () => new Map()).set(o.broker, at);
    const isr = partition.state?.isr ?? [];
    if (isr.length !== 1 || isr[0] !== o.broker) return;
    open(partition, o.broker, "it was the last member of the ISR and stayed in it", at);
  });
  shadow.onStateWritten((partition, { leaving, before, state, at }) => {
    const deleted = deletions.get(partition);
    for (const id of leaving) {
      if (!deleted?.has(id) || before?.isr.includes(id)) continue;
      const how = `broker ${state.leader} did not know that yet and added it to the ISR`;
      open(partition, id, how, at);
    }
  });
}

/** Leaders that were replaced and reelected without noticing [REP-20]. */
function watchDeposed(observers: Observers, shadow: KafkaShadow, registry: WaiverRegistry): void {
  /** By broker: the epoch in which it believes that it leads. */
  const leaders = new Map<PartitionShadow, Map<number, number>>();
  observers.on<BecameLeader>("BecameLeader", (o, _node, at) => {
    const partition = shadow.partition(o.topic, o.partition);
    const leads = madeIn(leaders, partition, () => new Map<number, number>());
    const before = leads.get(o.broker) ?? o.leaderEpoch;
    leads.set(o.broker, o.leaderEpoch);
    if (o.leaderEpoch <= before + 1) return;
    const writes = partition.writes.filter((write) => write.at >= topicCreatedAt(partition, at));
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
    registry.open("missed-deposition", { at, because, partition, ...offsets, untilInSync: true });
  });
  const hears = (o: BecameFollower | ReplicaStopped) => {
    leaders.get(shadow.partition(o.topic, o.partition))?.delete(o.broker);
  };
  observers.on<BecameFollower>("BecameFollower", hears);
  observers.on<ReplicaStopped>("ReplicaStopped", hears);
  observers.on<BrokerStarting>("BrokerStarting", ({ broker }) => {
    for (const leads of leaders.values()) leads.delete(broker);
  });
}

/** Logs with no leader epoch to compare, because all their records were deleted [LOG-30, EPO-4]. */
function watchEmptiedLogs(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  /** By broker: its log start offset. */
  const starts = new Map<PartitionShadow, Map<number, number>>();
  /**
   * A log that restarts above the leader's log start offset lacks the earlier records [C-45,
   * REP-88, REP-90].
   */
  const restartedLog = (
    o: BecameFollower | LogTruncated | LogStartMoved,
    from: number,
    at: Micros,
  ) => {
    const partition = shadow.partition(o.topic, o.partition);
    const had = starts.get(partition)?.get(o.broker) ?? 0;
    const because =
      `broker ${o.broker} had deleted its whole log of ${partition.name}, up to offset ${had}, and continued at ${from} at ` +
      `${time(at)} without fetching the earlier records`;
    // A record that the replica had fetched before it deleted it is not affected.
    const has = (offset: number): boolean => {
      if (offset >= from) return false;
      const batch = partition.committed.log.batchAt(offset);
      return batch === null || !partition.replica(o.broker).log.has(batch);
    };
    registry.open("restarted-log", {
      at,
      because,
      partition,
      offsets: { has },
      brokers: [o.broker],
    });
  };
  observers.on<LogStartMoved>("LogStartMoved", (o, _node, at) => {
    const own = madeIn(starts, shadow.partition(o.topic, o.partition), () => new Map());
    const before = own.get(o.broker) ?? 0;
    const { logStartOffset: start } = o;
    if (o.reason === "truncation" && before > start) restartedLog(o, start, at);
    own.set(o.broker, start);
  });
  /**
   * The log ends at its start offset, or below it after a power loss. It has no leader epoch, so
   * the follower continues from there whatever the leader has below.
   */
  const emptied = (o: BecameFollower | LogTruncated, end: number, at: Micros) => {
    const had = starts.get(shadow.partition(o.topic, o.partition))?.get(o.broker) ?? 0;
    if (end > 0 && had >= end) restartedLog(o, end, at);
  };
  observers.on<BecameFollower>("BecameFollower", (o, _node, at) => emptied(o, o.logEndOffset, at));
  observers.on<LogTruncated>("LogTruncated", (o, _node, at) => {
    if (o.reason === "divergence") emptied(o, o.to, at);
  });
}
