/** A leader forgets the epochs below its log start offset, so a follower truncates no further than that. */
import type { OfReplica, PartitionShadow, RecordBatch, ReplicaShadow, Waive } from "../cause.ts";
import { defineCause, GONE, type Micros, STALLED, time } from "../cause.ts";

const OF_RETRY = [
  "inconsistent-offsets",
  "OffsetImmutability",
  "NoAcknowledgedWriteLost",
  "EnoughCopies",
  ...GONE,
] as const;

interface Kept {
  readonly partition: PartitionShadow;
  readonly batches: readonly RecordBatch[];
  readonly because: string;
}

export const DIVERGENCE_BELOW_LOG_START = defineCause({
  name: "divergence-below-log-start",
  clause: "C-45",
  reason: "a follower kept uncommitted records below its leader's log start offset",
  fact: "a follower continued at its leader's log start offset, and had other batches than the committed ones just below it",
  reach:
    "that replica's files, its acknowledgments of those batches, their offsets if it leads while they are readable, and the partition's stalls while it cannot append",
  waives: ["ReplicaFilesIntact", ...OF_RETRY, ...STALLED],
  bug: {
    summary:
      "A follower truncates no further than its leader's log start offset. It keeps uncommitted records, whose retries it acknowledges as leader, or it stops fetching.",
    versions: { on: ["4.4"] },
    harm: "loses acknowledged records",
    scenario: "docs/finds/divergence-below-log-start.yaml",
    evidence: "real",
    command: "trial run divergence-below-log-start --seed 1 --real",
    needs: { replicas: 2, has: ["deleted-records"] },
  },
  watch({ observers, shadow, waive }) {
    const kept = new Map<ReplicaShadow, Kept>();
    const keptBelow = ({ topic, partition: index, broker }: OfReplica, to: number, at: Micros) => {
      const partition = shadow.partition(topic, index);
      if (partition.newestLeader?.view.logStartOffset !== to) return null;
      const batches = uncommittedBelow(partition, partition.replica(broker), to);
      const from = batches[0]?.baseOffset;
      if (from === undefined) return null;
      const because =
        `broker ${broker} kept its uncommitted records of ${partition.name} from offset ${from} at ${time(at)}, ` +
        `because its leader's log started at ${to}`;
      return { batches, extent: { at, because, partition }, from };
    };
    const continueAt = (o: OfReplica, to: number, at: Micros): void => {
      const found = keptBelow(o, to, at);
      if (found === null) return;
      const { batches, extent, from } = found;
      kept.set(extent.partition.replica(o.broker), { ...extent, batches });
      waive({ ...extent, from, to, checks: ["ReplicaFilesIntact"] });
    };
    observers.on("LogAppended", (o, _node, at) => {
      if (!o.asLeader) continueAt(o, o.batch.baseOffset, at);
    });
    // A follower whose log ends at the leader's log start offset joins the ISR without an append.
    observers.on("IsrProposed", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      for (const broker of o.proposed.filter((id) => !o.isr.includes(id)))
        continueAt({ ...o, broker }, partition.replica(broker).view.logEndOffset, at);
    });
    observers.on("BecameLeader", (o, _node, at) => {
      if (kept.size === 0) return;
      const replica = shadow.partition(o.topic, o.partition).replica(o.broker);
      const own = kept.get(replica);
      if (own !== undefined) waiveReadable(waive, replica, own, at);
    });
    observers.on("FollowerFailed", (o, _node, at) => {
      if (o.reason !== "append") return;
      const { view } = shadow.partition(o.topic, o.partition).replica(o.broker);
      const { logEndOffset: end } = view;
      const found = keptBelow(o, end, at);
      if (found !== null)
        waive({ ...found.extent, checks: STALLED, isReached: () => view.logEndOffset === end });
    });
    observers.on("ProduceAnswered", (o, _node, at) => {
      if (kept.size === 0 || o.errorCode !== 0) return;
      const own = kept.get(shadow.partition(o.topic, o.partition).replica(o.broker));
      const batch = own?.batches.find(({ baseOffset }) => baseOffset === o.baseOffset);
      if (own === undefined || batch === undefined) return;
      const extent = {
        at,
        because: `${own.because}, and acknowledged a retry of offset ${o.baseOffset} as leader`,
        partition: own.partition,
        from: o.baseOffset,
        to: o.lastOffset + 1,
      };
      waive({ ...extent, checks: ["inconsistent-offsets", "OffsetImmutability"] });
      const records = new Set(batch.records.flatMap(({ value }) => value ?? []));
      waive({ ...extent, records, checks: OF_RETRY });
    });
  },
});

/** Until a fetch response moves the replica's own log start offset, consumers can read the kept batches. */
function waiveReadable(waive: Waive, replica: ReplicaShadow, own: Kept, at: Micros): void {
  for (const batch of own.batches) {
    const from = Math.max(batch.baseOffset, replica.view.logStartOffset);
    const to = batch.baseOffset + batch.lastOffsetDelta + 1;
    if (from >= to || !replica.log.has(batch)) continue;
    const because = `${own.because}, and became leader with offset ${from} still readable`;
    waive({ at, because, partition: own.partition, from, to, checks: ["inconsistent-offsets"] });
  }
}

/** The replica's last batches below `end` at whose offsets others have been committed, oldest first. */
function uncommittedBelow(
  { committed }: PartitionShadow,
  { log }: ReplicaShadow,
  end: number,
): RecordBatch[] {
  const batches: RecordBatch[] = [];
  for (
    let batch = log.batchAt(end - 1);
    batch !== null;
    batch = log.batchAt(batch.baseOffset - 1)
  ) {
    if (committed.log.batchAt(batch.baseOffset) === null || committed.log.has(batch)) break;
    batches.unshift(batch);
  }
  return batches;
}
