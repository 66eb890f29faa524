/**
 * In KRaft, a broker that restarts with fewer records can briefly lead in its old epoch while it
 * replays old metadata [BRK-1, MET-1]. Clients cannot reach it yet, but its coordinators can write.
 * Their records have the same offset and epoch as different records on other replicas, which it
 * does not detect as a follower.
 */
import type {
  CheckName,
  Micros,
  ObservationOf,
  OfReplica,
  PartitionShadow,
  ReplicaShadow,
  Watch,
} from "../cause.ts";
import { defineCause, LACKS, LOGS_DIFFER, STALLED, TRANSACTIONS_TOPIC, time } from "../cause.ts";
import { hasDivergedReplica } from "../shared/divergence.ts";
import { watchEpochStarts } from "../shared/epoch-starts.ts";
import { MetadataSetbacks } from "../shared/metadata-setbacks.ts";
import { Replicas } from "../shared/replicas.ts";

export const STALE_LEADERSHIP = defineCause({
  name: "stale-leadership",
  clause: "K-20",
  reason: "a restarted broker led again in an old epoch",
  fact: "a broker lost records or metadata, replayed old metadata and led again in a previous epoch, in which its coordinators can write",
  reach:
    "the partition from that broker's log end offset, in leader epochs up to that one; earlier offsets whose epoch its cache forgets; its uncommitted records, if it was alone in an earlier ISR; stalls while a replica cannot fetch or its coordinator cannot load the log",
  remedies: ["flush"],
  waives: [...LACKS, ...LOGS_DIFFER, ...STALLED, "HighWatermarkInLog", "EpochCacheMatchesLog"],
  bug: {
    summary:
      "A restarted broker that replays old metadata briefly leads in its previous epoch, and its coordinators can write records that diverge.",
    versions: { on: ["3.9", "4.4"], with: "KRaft" },
    harm: "makes replicas diverge; that it loses records is only suspected",
    scenario: "docs/finds/stale-leadership.yaml",
    evidence: "real",
    command: "trial run stale-leadership --seed 1 --real",
    needs: { features: { kraft: true }, replicas: 2, has: ["groups"] },
  },
  /**
   * Opens `stale-leadership` when a broker that has lost records leads in an old epoch, or writes
   * before it has registered:
   *
   * 1. Broker 1 leads a partition of `__consumer_offsets` in epoch 3. Broker 2 has offsets 0 to 99.
   * 2. Broker 1 loses 90 to 99 in a power loss. It restarts, replays metadata in which it still
   *    leads, and its coordinator appends a record at offset 90 in epoch 3.
   * 3. It learns that broker 2 leads in epoch 4, and fetches at 91 after epoch 3. That looks
   *    consistent, so it keeps its own offset 90.
   *
   * The logs can differ for good, so the waiver does not close. It covers only offsets from 90 on, in
   * epochs up to 3. Requiring a recorded disk failure at that offset prevents it from excusing a
   * broker that leads in an old epoch for any other reason.
   */
  watch(context) {
    const { observers, shadow, use, waive } = context;
    const replicas = use(Replicas);
    watchEpochStarts(context, (partition, broker, offset) =>
      shadow.view.isKRaft ? replicas.lostBy(partition, broker, offset) : null,
    );
    watchForgottenEpochs(context);
    watchFormerIsr(context);
    const causes = new Map<ReplicaShadow, string>();
    // If that broker is elected, its coordinator may fail to replay a log with mixed or missing records.
    observers.onStep("CoordinatorLoadFailed", (step, _node, at) => {
      const partition = shadow.partition(step.topic, step.partition);
      const replica = partition.replica(step.broker);
      const cause = causes.get(replica);
      if (cause === undefined || step.topic === TRANSACTIONS_TOPIC) return;
      const because = `${cause}; at ${time(at)} its group coordinator failed to load that log`;
      // A group's consumers and transactions can stall on any partition.
      const isReached = (): boolean => partition.newestLeader === replica;
      waive({ at, because, checks: STALLED, isReached });
    });
    const open = (
      o: ObservationOf<"BecameLeader"> | ObservationOf<"LogAppended">,
      from: number,
      although: string,
      at: Micros,
    ) => {
      const { broker, leaderEpoch: epochs } = o;
      const partition = shadow.partition(o.topic, o.partition);
      const lost = replicas.lostBy(partition, broker, from);
      if (!shadow.view.isKRaft || lost === null) return;
      const because = `${lost}; at ${time(at)} it replayed old metadata and led ${partition.name} in epoch ${epochs} again, although ${although}`;
      causes.set(partition.replica(broker), because);
      const checks: CheckName[] = [...LACKS, ...LOGS_DIFFER];
      waive({ at, because, partition, from, epochs, checks });
      // A truncation inside one of its batches leaves the log end offset above its last record [REP-87].
      const has = (offset: number): boolean => {
        const { log, shortenings } = partition.replica(broker);
        const cut = shortenings.at(-1);
        return (
          cut?.reason === "divergence" && cut.from === log.end && from <= offset && offset < cut.to
        );
      };
      const gap = { offsets: { has }, brokers: [broker], checks: ["HighWatermarkInLog"] as const };
      waive({ at, because, partition, ...gap });
      const isReached = () => stuck.has(partition.name) && hasDivergedReplica(partition);
      waive({ at, because, partition, checks: ["Convergence"], isReached });
    };
    observers.on("BecameLeader", (o, _node, at) => {
      const present = shadow.partition(o.topic, o.partition).state?.leaderEpoch ?? 0;
      if (o.leaderEpoch < present) open(o, o.logEndOffset, `the current epoch was ${present}`, at);
    });
    // A broker counts as a leader only once it has registered, but it may write before that.
    const opened = new Set<string>();
    observers.on("LogAppended", (o, _node, at) => {
      if (!o.asLeader) return;
      const { role, loadedAt } = shadow.partition(o.topic, o.partition).replica(o.broker);
      if (role === "leader" || opened.has(`${keyOf(o)} ${loadedAt}`)) return;
      opened.add(`${keyOf(o)} ${loadedAt}`);
      open(o, o.batch.baseOffset, "it had not registered yet", at);
    });
    // Its log may now end in the middle of one of the leader's batches, so it cannot append and stops
    // fetching [LOG-15]. If it is elected instead, the same can happen to its followers.
    const stuck = new Set<string>();
    const keyOf = (o: ObservationOf<"LogAppended">) => `${o.broker} ${o.topic} ${o.partition}`;
    observers.on("FollowerFailed", (o) => {
      if (o.reason === "append") stuck.add(`${o.topic}-${o.partition}`);
    });
  },
});

/**
 * A broker that has lost metadata can lead in an epoch that is older than its records. Its leader epoch cache
 * then starts that epoch at the log end, so a truncation by epoch can remove committed records, or keep
 * diverged ones [EPO-1]. The cache is right again once those offsets have been truncated.
 */
function watchForgottenEpochs({ observers, shadow, use, waive }: Watch): void {
  const setbacks = use(MetadataSetbacks);
  observers.onStep("EpochsForgotten", ({ broker, epoch, to, ...step }, _node, at) => {
    const lost = setbacks.of(broker);
    if (lost === null) return;
    const partition = shadow.partition(step.topic, step.partition);
    const from = startOfLaterEpochs(partition, epoch, step.from);
    if (from >= to) return;
    const because =
      `${lost.because}; at ${time(at)} it replayed old metadata and led ${partition.name} in epoch ${epoch} again, ` +
      `so its leader epoch cache forgot the epochs of offsets ${from} to ${to - 1}`;
    const extent = { at, because, partition, isUnconfirmedForm: true };
    waive({ ...extent, from, to, checks: [...LACKS, ...LOGS_DIFFER] });
    const { shortenings } = partition.replica(broker);
    const isReached = (): boolean => !shortenings.some((cut) => cut.at > at && cut.from <= from);
    waive({ ...extent, brokers: [broker], checks: ["EpochCacheMatchesLog"], isReached });
    // As leader, it makes a follower whose log ends at those offsets truncate them again after each fetch.
    const misleads = (): boolean =>
      isReached() &&
      partition.newestLeader === partition.replica(broker) &&
      partition.replicas.some((one) => {
        const cut = one?.shortenings.at(-1);
        return (
          cut?.reason === "divergence" &&
          cut.leader === broker &&
          cut.at > at &&
          (one?.log.end ?? to) <= to
        );
      });
    waive({ ...extent, checks: STALLED, isReached: misleads });
  });
}

/**
 * Goes back from `offset` over the committed records of epochs after `epoch`. Retention may have removed them
 * from a follower but not from its leader, and a truncation to the end of `epoch` then goes below the log start.
 */
function startOfLaterEpochs({ committed }: PartitionShadow, epoch: number, offset: number): number {
  let start = offset;
  for (;;) {
    const batch = start > 0 ? committed.log.batchAt(start - 1) : null;
    if (batch === null || batch.partitionLeaderEpoch <= epoch) return start;
    start = batch.baseOffset;
  }
}

/**
 * A restarted broker whose metadata is from a time when it was the whole ISR raises its high watermark to its
 * log end, although the ISR has other members now [BRK-1, REP-41].
 */
function watchFormerIsr({ observers, shadow, waive }: Watch): void {
  const leads = (o: Leading, _node: number, at: Micros): void => {
    if (o.isr.length > 1 || !shadow.view.isKRaft) return;
    const { broker, partitionEpoch } = o;
    const partition = shadow.partition(o.topic, o.partition);
    const current = partition.state?.isr ?? [];
    if (current.every((id) => id === broker)) return;
    const { log, loadedAt } = partition.replica(broker);
    const former = partition.writes.findLast(
      ({ state, at: writtenAt }) =>
        writtenAt < loadedAt &&
        state.version === (partitionEpoch ?? state.version) &&
        state.leader === broker &&
        state.isr.every((id) => id === broker),
    );
    const from = partition.sharedEnd(partition.committed.log, log);
    if (former === undefined || from >= log.end) return;
    const because =
      `broker ${broker} restarted, and at ${time(at)} replayed old metadata in which it was the whole ISR of ` +
      `${partition.name}, although the ISR was [${current.join(", ")}]`;
    const records = { partition, from, to: log.end, epochs: former.state.leaderEpoch };
    waive({ at, because, ...records, checks: LACKS, isUnconfirmedForm: true });
  };
  observers.onStep("LeadsUnregistered", leads);
  // It may register before it has caught up.
  observers.on("BecameLeader", leads);
  observers.on("IsrCommitted", leads);
}

interface Leading extends OfReplica {
  readonly isr: readonly number[];
  readonly partitionEpoch?: number;
}
