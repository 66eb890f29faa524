/** The log start offset advances without regard to consumers. */
import type {
  Context,
  Micros,
  OfReplica,
  PartitionShadow,
  ReplicaShadow,
  Subject,
} from "../cause.ts";
import { bytesOf, defineCause, GONE, MISSED, REPEATS, SKIPS, time } from "../cause.ts";
import { Moves, madeOf } from "../shared/moves.ts";

interface RemovedStart {
  readonly broker: number;
  readonly offset: number;
  readonly removedAt: Micros;
  /** What happened to the replica. */
  readonly how: "was removed" | "restarted with an older one";
  readonly topicId: string | null;
}

interface Advance {
  readonly to: number;
  readonly text: string;
  readonly topicId: string | null;
}

/** Appends to the advances of one log. A log that uses its offsets again starts a new series. */
function extended(series: Advance[] | undefined, next: Advance): Advance[] {
  const last = series?.at(-1);
  if (series === undefined || last?.topicId !== next.topicId || last.to >= next.to) return [next];
  series.push(next);
  return series;
}

export const DELETED_UNREAD = defineCause({
  name: "deleted-unread",
  clause: "C-45",
  reason: "retention or DeleteRecords removed the records",
  fact: "retention or DeleteRecords removed records before they were read",
  reach:
    "the records that were in the log when its start offset passed them, and consumers that were positioned there",
  remedies: ["broker-timestamps", "longer-retention"],
  waives: [...GONE, ...MISSED, ...SKIPS, ...REPEATS],
  watch(context) {
    const { observers, shadow, use, waive, waives } = context;
    const checks = waives.filter((check) => !REPEATS.some((one) => one === check));
    const advances = new Map<ReplicaShadow, Advance[]>();
    observers.on("LogStartMoved", (o, _node, at) => {
      if (o.reason === "leader") return;
      const partition = shadow.partition(o.topic, o.partition);
      const { logStartOffset: to } = o;
      const moved = o.reason === "truncation" ? "moved" : "advanced";
      const text =
        `the log start offset of ${partition.name} on broker ${o.broker} ${moved} to ${to} at ` +
        `${time(at)} (${o.reason})`;
      const replica = partition.replica(o.broker);
      const series = extended(advances.get(replica), { to, text, topicId: partition.view.topicId });
      advances.set(replica, series);
      // Every later advance covers a record too, but the first one past it removed it.
      const because = ({ offset = to - 1, wentOnAt = 0 }: Subject): string =>
        series.find((advance) => advance.to > offset && advance.to >= wentOnAt)?.text ?? text;
      const former = replica.stray ? ({ readers: "former" } as const) : {};
      const isReached = (_: unknown, finding?: Subject): boolean =>
        !partition.deletedEarly.has(finding?.record ?? "") && !isOfLostRecord(partition, finding);
      waive({ at, because, partition, to, checks, isReached, ...former });
    });
    const removedStarts = trackRemovedStarts(context);
    use(Moves).moved.listen((move) => {
      const { at, partition, from, cause, last, extent, deleted, replaced } = move;
      const isReached = (_: unknown, finding?: Subject): boolean =>
        !isOfLostRecord(partition, finding);
      if (deleted !== undefined) {
        const because =
          `the log start offset of ${partition.name} on broker ${deleted.broker} had advanced to ` +
          `${deleted.logStartOffset}; ${cause}`;
        const readers = deleted.stray ? "former" : "any";
        waive({ ...extent, because, readers, isReached });
        if (move.to < move.from) {
          const records = madeOf(partition);
          waive({ at, because, records, checks: ["StreamedOnce"] });
        }
        return;
      }
      // The replica that rejected the position may have been reassigned or restarted before the reset ended.
      const start = removedStarts(partition).find(
        ({ offset, removedAt }) => offset > from && removedAt > (last?.at ?? 0),
      );
      if (replaced !== null || start === undefined) return;
      const because =
        `the log start offset of ${partition.name} on broker ${start.broker} had advanced to ${start.offset} ` +
        `before that replica ${start.how} at ${time(start.removedAt)}; ${cause}`;
      waive({ ...extent, because, isReached });
    });
  },
});

/** True if a finding is about a missing record that no log start offset passed, and that the leader lacks. */
function isOfLostRecord(partition: PartitionShadow, finding: Subject | undefined): boolean {
  if (finding?.record === undefined) return false;
  const { check, excusedAs, record, offset = -1 } = finding;
  if (excusedAs !== "unseen" && !GONE.some((one) => one === check)) return false;
  const stored = partition.newestLeader?.log.valueAt(offset);
  // The history has a value's text, and numbers the values that an application sends more than once.
  return ![record, record.replace(/ \(\d+\)$/, "")]
    .flatMap((text) => [text, bytesOf(text)])
    .some((value) => value === stored || partition.deletedValues.has(value));
}

/** Remembers the log start offsets of the current topic's replicas that a reassignment or a crash has removed. */
function trackRemovedStarts(context: Context): (of: PartitionShadow) => RemovedStart[] {
  const { observers, shadow } = context;
  const starts = new Map<ReplicaShadow, Omit<RemovedStart, "removedAt" | "how">>();
  const removed = new Map<PartitionShadow, RemovedStart[]>();
  observers.on("LogStartMoved", ({ topic, partition: index, broker, logStartOffset }) => {
    const partition = shadow.partition(topic, index);
    const replica = partition.replica(broker);
    if (!replica.stray)
      starts.set(replica, { broker, offset: logStartOffset, topicId: partition.view.topicId });
  });
  /** Removes the replica's log start offset, unless it is at most `kept`. */
  const remove = (
    o: OfReplica,
    kept: number,
    how: RemovedStart["how"],
    removedAt: Micros,
  ): void => {
    const partition = shadow.partition(o.topic, o.partition);
    const replica = partition.replica(o.broker);
    const start = starts.get(replica);
    if (start === undefined || start.offset <= kept) return;
    starts.delete(replica);
    removed.set(partition, [...(removed.get(partition) ?? []), { ...start, removedAt, how }]);
  };
  observers.on("ReplicaStopped", (o, _node, at) => {
    if (o.deleted) remove(o, 0, "was removed", at);
  });
  // The log start offset is checkpointed only periodically.
  observers.on("LogLoaded", (o, _node, at) =>
    remove(o, o.logStartOffset, "restarted with an older one", at),
  );
  return (partition) =>
    removed.get(partition)?.filter(({ topicId }) => topicId === partition.view.topicId) ?? [];
}
