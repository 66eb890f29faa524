/**
 * HighWatermarkBelowIsr: every member of the committed ISR has all records below the leader's high
 * watermark [I-7].
 *
 * Checked when a leader raises its high watermark, a new ISR is committed, or an ISR member
 * truncates. This is an early warning: no record is lost until the incomplete member is elected.
 * Each gap is reported once, until the member catches up.
 */
import { type Micros, formatTime as time } from "../../../sim/index.ts";
import { failure, type Problem } from "../../problem.ts";
import type { Check, CheckContext, Invariants } from "../invariant.ts";
import { NO_DATA_LOSS } from "../premises.ts";
import type { PartitionShadow, ReplicaShadow } from "../shadow/partition-shadow.ts";
import type { ReplicaLog } from "../shadow/replica-log.ts";

export const ISR_PREFIX = {
  guarantees: {
    HighWatermarkBelowIsr: {
      description:
        "Everything below a leader's high watermark is on every member of the committed ISR.",
      source: "[REP-41], TLA+ StrongIsr and ValidHighWatermark",
      promisedWhen: NO_DATA_LOSS,
      clauses: ["C-1", "C-8", "C-9", "C-16", "C-32"],
    },
  },
  watch: watchIsrPrefix,
} satisfies Invariants;

function watchIsrPrefix(context: CheckContext): void {
  const { kafka, observers } = context;
  const check = context.check("HighWatermarkBelowIsr");

  observers.on("HighWatermarkMoved", (o, _node, at) => {
    if (!o.isLeader || o.to <= o.from) return;
    const partition = kafka.partition(o.topic, o.partition);
    const { state } = partition;
    const { log, stray } = partition.replica(o.broker);
    if (state === null || partition.deleting || stray) return;
    check.evaluated++;
    const { isr } = state;
    for (let i = 0; i < isr.length; i++) {
      const member = isr[i] as number;
      if (member === o.broker) continue;
      const replica = partition.replica(member);
      // This runs for each record, so build the message only on failure.
      if (log.sharedBelow(o.to, replica.log)) {
        replica.lacking = false;
        continue;
      }
      const what = failure("raised", `broker ${o.broker} raised its high watermark to ${o.to}`);
      evaluate(check, partition, member, { log, end: o.to, what, at, leader: o.broker });
    }
  });
  kafka.onStateWritten((partition, write) => {
    const { log, end } = partition.committed;
    if (end === 0) return;
    check.evaluated++;
    for (const member of write.state.isr) {
      const what = failure(
        "isr-changed",
        `the committed ISR became [${write.state.isr.join(", ")}]`,
      );
      evaluate(check, partition, member, { log, end, what, at: write.at });
    }
  });
  observers.on("LogTruncated", (o, _node, at) => {
    const partition = kafka.partition(o.topic, o.partition);
    const { log, end } = partition.committed;
    if (o.to >= end || !partition.state?.isr.includes(o.broker)) return;
    check.evaluated++;
    const what = failure(
      "truncated",
      `broker ${o.broker} truncated its log to ${o.to} (${o.reason})`,
    );
    evaluate(check, partition, o.broker, { log, end, what, at });
  });
}

/** Checks that an ISR member has all of a log up to `end`. */
function evaluate(
  check: Check,
  partition: PartitionShadow,
  member: number,
  against: { log: ReplicaLog; end: number; what: Problem; at: Micros; leader?: number },
): void {
  const replica: ReplicaShadow = partition.replica(member);
  const { log, end, at } = against;
  if (partition.shared(log, end, replica.log)) {
    replica.lacking = false;
    return;
  }
  if (replica.lacking || partition.isLeaving(member)) return;
  replica.lacking = true;
  const from = Math.min(end, partition.sharedEnd(log, replica.log));
  const why = whyLacking(replica, from);
  const observed =
    `${against.what.text}; broker ${member}, in the ISR of ${partition.name}, ` +
    `has the committed records only below offset ${from} of ${end}${why.text}`;
  check.fail(at, failure(`${against.what.detail}:${why.detail}`, observed), {
    partition,
    offset: from,
    writtenIn: log.batchAt(from)?.partitionLeaderEpoch,
    brokers: against.leader === undefined ? [member] : [member, against.leader],
    record: log.valueAt(from),
  });
}

/** Explains how the replica lost the records, or that it never had them. */
function whyLacking({ shortenings, leader, log }: ReplicaShadow, from: number): Problem {
  const last = shortenings.findLast((known) => known.from <= from && from < known.to);
  if (last !== undefined) {
    const { at, kind, reason } = last;
    const what =
      kind === "truncated"
        ? `truncated there at ${time(at)}, following broker ${last.leader} (${reason})`
        : `lost them by ${time(at)} (${reason})`;
    return failure(kind === "truncated" ? kind : "lost", `: it ${what}`);
  }
  return log.end > from
    ? failure("diverged", ": it has different records there")
    : failure("behind", `: it has not fetched more from broker ${leader}`);
}
