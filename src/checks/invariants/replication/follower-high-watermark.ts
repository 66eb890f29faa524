/**
 * FollowerHighWatermark and HighWatermarkRemembered: a follower's high watermark, and what survives
 * a restart.
 *
 * A follower's high watermark may lag its leader's [REP-41], but everything below it must be
 * committed, because the follower starts from it when elected. Checkpoints are periodic [REP-100],
 * so a value known one interval before a crash must survive it.
 */
import type { HighWatermarkMoved, LogTruncated } from "../../../model/kafka/observations.ts";
import {
  MILLISECOND,
  type Micros,
  type Observers,
  formatTime as time,
} from "../../../sim/index.ts";
import { listOf } from "../../../util/maps.ts";
import { failure } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { NO_DATA_LOSS } from "../premises.ts";
import type { PartitionShadow, ReplicaShadow } from "../shadow/partition-shadow.ts";
import { watchSlowDisks } from "../slow-disks.ts";
import { lostValue } from "./committed-log.ts";

export const FOLLOWER_HIGH_WATERMARK = {
  guarantees: {
    FollowerHighWatermark: {
      description:
        "Everything below a follower's high watermark is committed and present in its log.",
      source: "[REP-41], TLA+ ValidHighWatermark",
      promisedWhen: NO_DATA_LOSS,
      clauses: ["C-1", "C-8", "C-9", "C-16"],
    },
  },
  watch(context) {
    watchFollowerHighWatermark(context);
    watchRestoredHighWatermark(context);
  },
} satisfies Invariants;

function watchFollowerHighWatermark(context: CheckContext): void {
  const { kafka, observers } = context;
  const check = context.check("FollowerHighWatermark");
  observers.on("HighWatermarkMoved", (o, _node, at) => {
    if (o.isLeader || o.to <= o.from) return;
    const partition = kafka.partition(o.topic, o.partition);
    const { committed } = partition;
    if (partition.deleting || partition.replica(o.broker).stray) return;
    if (check.holds(partition.has(o.broker, o.to))) return;
    const { log, leader } = partition.replica(o.broker);
    // A restarted leader continues from its checkpointed high watermark.
    const head = partition.newestLeader;
    const isTold = head !== null && head.broker === leader && head.highWatermark >= o.to;
    if (isTold && head.log.sharedBelow(o.to, log)) return;
    const from = partition.sharedEnd(committed.log, log);
    if (from >= o.to || exposedEnd(partition, leader, from) >= o.to) return;
    const there =
      from < committed.end
        ? "a different record is committed there"
        : `the committed log ends at offset ${committed.end}`;
    const observed =
      `broker ${o.broker}, which follows broker ${leader}, raised its high watermark of ` +
      `${partition.name} to ${o.to} over offset ${from}; ${there}`;
    check.fail(at, failure(from < committed.end ? "diverged" : "not-committed", observed), {
      partition,
      offset: from,
      writtenIn: log.batchAt(from)?.partitionLeaderEpoch,
      brokers: [o.broker],
      record: log.valueAt(from),
    });
  });
}

/** A checkpoint can be above a replica's last high watermark if its log was shortened in between. */
function watchRestoredHighWatermark(context: CheckContext): void {
  const check = context.check("FollowerHighWatermark");
  context.observers.on("LogLoaded", (o, _node, at) => {
    const partition = context.kafka.partition(o.topic, o.partition);
    const replica = partition.replica(o.broker);
    const raise = replica.staleRaiseAt(at);
    if (raise === undefined || partition.deleting || replica.stray) return;
    check.evaluated++;
    const { log } = replica;
    const offset = Math.max(raise.from, partition.sharedEnd(partition.committed.log, log));
    const record = log.valueAt(offset);
    // Other checks report records that were committed and then lost.
    const wasCommitted = partition.losses.some(
      (loss) => loss.from <= offset && offset < loss.to && lostValue(loss, offset) === record,
    );
    if (offset >= raise.to || wasCommitted) return;
    const observed =
      `broker ${o.broker} restarted with high watermark ${raise.to} of ${partition.name}, ` +
      `although its record at offset ${offset} is not committed`;
    const writtenIn = log.batchAt(offset)?.partitionLeaderEpoch;
    const subject = { partition, offset, writtenIn, brokers: [o.broker], record };
    check.fail(at, failure("restarted", observed), subject);
  });
}

/**
 * The end of the range from `offset` that a deposed leader committed and the newest leader lacks.
 * Its followers trust it; other checks decide whether the records are lost [REP-121].
 */
function exposedEnd({ losses }: PartitionShadow, leader: number, offset: number): number {
  let end = offset;
  for (const { deposed, from, to } of losses) {
    if (deposed === leader && from <= end) end = Math.max(end, to);
  }
  return end;
}

/** A high watermark and the time it was reached. */
interface Mark {
  readonly at: Micros;
  readonly offset: number;
}

/** Allows for clock drift and write latency. */
const LATENESS = 100 * MILLISECOND;

export const HIGH_WATERMARK_CHECKPOINTS = {
  guarantees: {
    HighWatermarkRemembered: {
      description: "A restarted broker's high watermarks are at least the checkpointed ones.",
      source: "[REP-100]",
      promisedWhen: "the checkpoint writes reached its disk",
      clauses: [],
    },
  },
  maySample: true,
  watch: watchHighWatermarkCheckpoints,
} satisfies Invariants;

/** Tracks the last time at which each node's process could write. */
class LastWrites {
  /** By node: when each process ended, and when its periodic checkpoints did. */
  readonly #ended = new Map<number, { readonly at: Micros; readonly lastWrite: Micros }[]>();
  readonly #pauses = new Map<number, { readonly from: Micros; to: Micros }[]>();
  /** When each node started a graceful shutdown, which ends periodic checkpoints. */
  readonly #stopping = new Map<number, Micros>();

  constructor(observers: Observers) {
    observers.on("NodePaused", (_, node, at) => {
      listOf(this.#pauses, node).push({ from: at, to: Number.POSITIVE_INFINITY });
    });
    observers.on("NodeResumed", (_, node, at) => this.#endPauses(node, at));
    observers.on("NodeStopping", (_, node, at) => void this.#stopping.set(node, at));
    for (const kind of ["NodeKilled", "NodeExited", "NodePoweredOff"] as const) {
      observers.on(kind, (_, node, at) => this.#ends(node, at));
    }
  }

  /** Returns undefined if the process that ran at `runningAt` has not ended yet. */
  of(node: number, runningAt: Micros): Micros | undefined {
    return this.#ended.get(node)?.find(({ at }) => at >= runningAt)?.lastWrite;
  }

  /** Returns the start of the pause that the node was in at `at`, or had only just left. Otherwise `at`. */
  beforePause(node: number, at: Micros): Micros {
    const pause = this.#pauses.get(node)?.find(({ from, to }) => from < at && at <= to + LATENESS);
    return pause?.from ?? at;
  }

  #endPauses(node: number, at: Micros): void {
    for (const pause of this.#pauses.get(node) ?? []) pause.to = Math.min(pause.to, at);
  }

  #ends(node: number, at: Micros): void {
    listOf(this.#ended, node).push({ at, lastWrite: this.#stopping.get(node) ?? at });
    this.#stopping.delete(node);
    this.#endPauses(node, at);
  }
}

function watchHighWatermarkCheckpoints(context: CheckContext): void {
  const { kafka, observers, facts } = context;
  const check = context.check("HighWatermarkRemembered");
  const interval = Math.floor(facts.patience.checkpoint * 1.1) + LATENESS;
  const lastWrites = new LastWrites(observers);
  const lastPrompt = watchSlowDisks(context, interval);
  /** Goes back over pauses and slow disks, which can follow each other without a chance to write. */
  const lastChance = (broker: number, node: number, at: Micros): Micros => {
    const earlier = lastPrompt(broker, lastWrites.beforePause(node, at));
    return earlier < at ? lastChance(broker, node, earlier) : at;
  };
  /** Recent high watermarks of each running replica, going back one checkpoint interval. */
  const marks = new Map<ReplicaShadow, Mark[]>();
  // A failed log directory never gets another checkpoint.
  observers.on("LogDirectoryFailed", ({ broker }) => {
    for (const replica of marks.keys()) if (replica.broker === broker) marks.delete(replica);
  });
  observers.on("ReplicaStopped", (o) => {
    if (o.deleted) marks.delete(kafka.partition(o.topic, o.partition).replica(o.broker));
  });
  // Each log directory has its own checkpoint, so the interval starts over.
  observers.onStep("LogMoved", (o, _node, at) => {
    const replica = kafka.partition(o.topic, o.partition).replica(o.broker);
    const last = marks.get(replica)?.at(-1);
    if (last !== undefined) marks.set(replica, [{ at, offset: last.offset }]);
  });

  const note = (o: HighWatermarkMoved | LogTruncated, offset: number, at: Micros) => {
    const replica = kafka.partition(o.topic, o.partition).replica(o.broker);
    const known = listOf(marks, replica);
    // If it dropped, the next checkpoint overwrites any higher value.
    while (known.length > 0 && (known[known.length - 1] as Mark).offset >= offset) known.pop();
    known.push({ at, offset });
    if (known.length % 64 !== 0) return;
    const recent = known.findIndex((mark) => mark.at > at - interval);
    if (recent > 1) known.splice(0, recent - 1);
  };
  observers.on("HighWatermarkMoved", (o, _node, at) => note(o, o.to, at));
  observers.on("LogTruncated", (o, _node, at) => note(o, o.highWatermark, at));

  observers.on("LogLoaded", (o, node, at) => {
    const partition = kafka.partition(o.topic, o.partition);
    const replica = partition.replica(o.broker);
    const known = marks.get(replica) ?? [];
    marks.delete(replica);
    // Later processes may have crashed before they got to this log.
    const lastWrite = lastWrites.of(node, known.at(-1)?.at ?? at) ?? at;
    const until = lastChance(o.broker, node, lastWrite) - interval;
    const written = known.findLast((mark) => mark.at <= until);
    if (written === undefined) return;
    if (check.holds(o.highWatermark >= Math.min(written.offset, o.logEndOffset))) return;
    const observed =
      `broker ${o.broker} restarted with high watermark ${o.highWatermark} of ${partition.name}; it had known ` +
      `${written.offset} since ${time(written.at)} and checkpoints every ` +
      `${facts.patience.checkpoint / MILLISECOND} ms`;
    check.fail(at, observed, { partition, offset: o.highWatermark, brokers: [o.broker] });
  });
}
