/**
 * A follower stops fetching because it or its leader lost the leader epochs of deleted records
 * [LOG-32, EPO-4].
 */
import type { Micros, ObservationOf, OfReplica, PartitionShadow, Watch } from "../cause.ts";
import { defineCause, getOrCreate, mapIn, STALLED, time } from "../cause.ts";
import { IdleReplicas } from "../shared/idle-replicas.ts";

interface LogState {
  /** The highest log start offset that it has had. */
  start: number;
  /** The log end offset at which the log last lost all its leader epochs, or -1. */
  withoutEpochsAt: number;
  /** The log start offset with which the log was last loaded. */
  loadedStart: number;
}

export const LOG_START_FORGOTTEN = defineCause({
  name: "log-start-forgotten",
  clause: "C-47",
  reason: "a restart discarded the leader epochs that a follower needed",
  fact: "a broker restarted without the leader epochs of its deleted records, so a follower could not find where its log diverges",
  reach:
    "the partition, until the controller sends its state to that follower again; for differences between logs, only the offsets that were deleted",
  waives: [...STALLED, "EpochCache", "ReplicaFilesIntact"],
  bug: {
    summary:
      "A restart discards the leader epochs of deleted records, so a follower cannot find where its log diverges. It stops fetching, or keeps the divergent records.",
    versions: { on: ["3.9", "4.4"] },
    harm: "makes replicas diverge",
    evidence: "real",
    command: "trial compare log-start-forgotten --kafka 4.4",
    needs: { replicas: 2, actions: ["delete-records"] },
  },
  watch(context) {
    const { observers, shadow, use, waive } = context;
    const idle = use(IdleReplicas);
    const states = new Map<PartitionShadow, Map<number, LogState>>();
    const fresh = (): LogState => ({ start: 0, withoutEpochsAt: -1, loadedStart: Infinity });
    const stateOf = (o: OfReplica): LogState =>
      getOrCreate(mapIn(states, shadow.partition(o.topic, o.partition)), o.broker, fresh);
    observers.on("LogStartMoved", (o) => {
      const state = stateOf(o);
      state.start = Math.max(state.start, o.logStartOffset);
    });
    observers.on("ReplicaStopped", (o) => {
      if (o.deleted) states.get(shadow.partition(o.topic, o.partition))?.delete(o.broker);
    });
    // The last epoch of a log without records starts at its end, and is dropped on load or on truncation.
    observers.on("LogLoaded", (o, _node, at) => {
      const state = stateOf(o);
      if (o.logStartOffset < state.start) startWentBack(context, o, state.start, at);
      state.loadedStart = o.logStartOffset;
      state.withoutEpochsAt = state.start >= o.logEndOffset ? o.logEndOffset : -1;
    });
    observers.on("LogTruncated", (o) => {
      const state = stateOf(o);
      state.withoutEpochsAt = o.reason === "divergence" && state.start >= o.to ? o.to : -1;
    });
    observers.on("FollowerFailed", (o, _node, at) => {
      if (o.reason !== "append") return;
      const partition = shadow.partition(o.topic, o.partition);
      const leader = partition.newestLeader;
      if (leader === null) return;
      const position = partition.replica(o.broker).log.end;
      if (position > 0 && stateOf(o).withoutEpochsAt === position) {
        const because =
          `broker ${o.broker} had deleted all its records of ${partition.name} and lost their leader epochs, so it could ` +
          `not detect that its log, which ends at ${position}, had diverged; it stopped fetching at ${time(at)}`;
        idle.stall(waive, o, { at, because, isUnconfirmedForm: true });
        return;
      }
      const { start, loadedStart } = stateOf({ ...o, broker: leader.broker });
      if (position <= Math.max(loadedStart, leader.logStartOffset) || position >= start) return;
      const because =
        `a restart moved the log start offset of ${partition.name} on broker ${leader.broker} back from ${start} to ` +
        `${leader.logStartOffset}, without the leader epochs in between, so broker ` +
        `${o.broker} could not detect that its log, which ends at ${position}, had diverged; it stopped fetching at ${time(at)}`;
      idle.stall(waive, o, { at, because });
    });
  },
});

/**
 * Deleted records are back, but their leader epochs are not [LOG-32, EPO-4]. A follower whose log
 * diverges among them does not notice, and appends the leader's next batch to its own.
 */
function startWentBack(
  { shadow, waive }: Watch,
  o: ObservationOf<"LogLoaded">,
  start: number,
  at: Micros,
): void {
  const partition = shadow.partition(o.topic, o.partition);
  const because =
    `a restart at ${time(at)} moved the log start offset of ${partition.name} on broker ${o.broker} back ` +
    `from ${start} to ${o.logStartOffset}, without the leader epochs in between`;
  const extent = { at, because, partition, from: o.logStartOffset, to: start + 1 };
  waive({ ...extent, checks: ["EpochCache"], untilInSync: true });
  // The files of in-sync replicas may differ there until those records are deleted again.
  const isReached = () => partition.replicas.some((one) => one && one.logStartOffset < start);
  waive({ ...extent, to: start, checks: ["ReplicaFilesIntact"], isReached });
}
