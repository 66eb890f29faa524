/**
 * JoinsCaughtUp: a leader proposes a follower for the ISR only when the follower has reached the
 * high watermark and the start of the leader's epoch [REP-53]. It fires earlier than
 * HighWatermarkBelowIsr, which also needs a new leader's high watermark to lag.
 *
 * The leader decides on a fetch that may be old, but was sent after the election because it names
 * the leader epoch [REP-80]. A follower that has lost records since the election is therefore
 * skipped.
 */
import type { Micros } from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { beginsTopic, type PartitionShadow, type StateWrite } from "../shadow/partition-shadow.ts";

/** A broker's latest term as leader. */
interface Term {
  readonly leaderEpoch: number;
  readonly startOffset: number;
  readonly since: Micros;
}

export const ISR_JOINS = {
  guarantees: {
    JoinsCaughtUp: {
      description:
        "A follower is proposed for the ISR only after it reaches the leader's high watermark and epoch start offset.",
      source: "[REP-53], C-33, KAFKA-7128, TLA+ OLD_EXPAND and EXPAND_WITHOUT_EPOCH",
      promisedWhen: "the follower has not lost data since the election",
      clauses: [],
    },
  },
  watch: watchIsrJoins,
} satisfies Invariants;

function watchIsrJoins(context: CheckContext): void {
  const { kafka, observers } = context;
  const check = context.check("JoinsCaughtUp");
  /** By partition and broker. */
  const terms = new Map<PartitionShadow, Map<number, Term>>();

  kafka.onStateWritten((partition, write) => {
    // A new topic with the same name starts at epoch 0 again.
    if (beginsTopic(write)) terms.delete(partition);
  });
  observers.on("BecameLeader", (o, _node, at) => {
    const partition = kafka.partition(o.topic, o.partition);
    const known = getOrCreate(terms, partition, () => new Map());
    const { leaderEpoch, epochStartOffset: startOffset = o.logEndOffset } = o;
    const before = known.get(o.broker);
    // A repeated request for the same epoch does not move the epoch start, unless the broker
    // restarted in between and may have a shorter log.
    const reported = before?.leaderEpoch === leaderEpoch;
    if (reported && partition.replica(o.broker).loadedAt <= before.since) return;
    known.set(o.broker, { leaderEpoch, startOffset, since: at });
  });
  observers.on("IsrProposed", (o, _node, at) => {
    if (o.proposed.length <= o.isr.length) return;
    const partition = kafka.partition(o.topic, o.partition);
    const term = terms.get(partition)?.get(o.broker);
    if (term === undefined || term.leaderEpoch !== o.leaderEpoch) return;
    const { highWatermark } = partition.replica(o.broker);
    const least = Math.max(highWatermark, term.startOffset);
    for (const member of o.proposed) {
      if (o.isr.includes(member)) continue;
      check.evaluated++;
      const replica = partition.replica(member);
      if (replica.log.end >= least) continue;
      const elected = electedAt(partition, term);
      if (replica.shortenings.some((shortening) => shortening.at >= elected)) continue;
      const observed =
        `broker ${o.broker} proposed broker ${member}, whose log ends at ${replica.log.end}, for the ISR ` +
        `of ${partition.name}; its high watermark is ${highWatermark}, and epoch ` +
        `${term.leaderEpoch} started at ${term.startOffset}`;
      check.fail(at, observed, { partition, offset: replica.log.end, brokers: [member, o.broker] });
    }
  });
}

/** When the leader's epoch was committed. */
function electedAt({ writes }: PartitionShadow, { leaderEpoch, since }: Term): Micros {
  let elected = since;
  for (let i = writes.length - 1; i >= 0; i--) {
    const write = writes[i] as StateWrite;
    const { at, state } = write;
    if (state.leaderEpoch < leaderEpoch) break;
    if (state.leaderEpoch === leaderEpoch) elected = Math.min(at, elected);
    // A deleted topic of the same name had the same epochs.
    if (beginsTopic(write)) break;
  }
  return elected;
}
