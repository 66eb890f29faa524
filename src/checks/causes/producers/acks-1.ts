/** With acks=1, a new leader may lack records that only the previous leader had. */
import { QuietPeriod } from "../../invariants/quiet-period.ts";
import type { Micros, PartitionShadow, Subject, Watch } from "../cause.ts";
import { defineCause, GONE, identityOf, lostValue, quoted, REWRITTEN, time } from "../cause.ts";
import { Replicas } from "../shared/replicas.ts";
import {
  explanationFor,
  METADATA_AGE,
  onAcknowledged,
  SentRecords,
} from "../shared/sent-records.ts";

interface Acknowledged {
  readonly offset: number;
  readonly at: Micros;
  /** The leader at that time, or -1 if it did not have the record. */
  readonly leader: number;
}

interface Sent {
  /** Acknowledged with acks=1, and not known to be committed. */
  readonly weak: Map<string, Acknowledged>;
  /** Those of them that a later leader lacked, each with the records of its waiver. */
  readonly dropped: Map<string, Acknowledged & { readonly waived: Map<string, string> }>;
}

export const ACKS_1 = defineCause({
  name: "acks-1",
  clause: "C-4",
  reason: "acks=1 does not wait for replication",
  fact: "with `acks=1` only the leader had the record, and the next leader did not",
  reach: "those records, and findings about their reused offsets",
  producerSettings: { phrase: "acks=1 or acks=0", applyTo: ({ acks }) => acks !== -1 },
  remedies: ["acks-all", "two-in-sync", "longer-session"],
  waives: [...GONE, ...REWRITTEN],
  watch(context) {
    const { observers, shadow, use } = context;
    const sent = use(SentRecords).track((): Sent => ({ weak: new Map(), dropped: new Map() }));
    const quiet = new QuietPeriod(observers);
    onAcknowledged(context, 1, (partition, value, at, offset) => {
      const own = sent.of(partition, at);
      const { newestLeader: leader } = partition;
      const had = leader?.log.valueAt(offset) === value;
      own.weak.set(value, { offset, at, leader: had ? (leader?.broker ?? -1) : -1 });
      const elected = leader?.terms.at(-1)?.at ?? 0;
      // A former leader keeps acknowledging for as long as a fault keeps the news from it.
      const couldKnowSince = Math.max(elected, quiet.since);
      if (!had && couldKnowSince >= at - METADATA_AGE) waiveGone(context, partition, own, at);
    });
    // The loss of a committed record needs another waiver.
    shadow.onLoss((partition, loss) => {
      const weak = sent.known.get(partition)?.weak;
      if (weak === undefined || weak.size === 0) return;
      for (let offset = loss.from; offset < loss.to; offset++) {
        weak.delete(lostValue(loss, offset) ?? "");
      }
    });
    observers.on("BecameLeader", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      const own = sent.known.get(partition);
      if (own === undefined || partition.newestLeader?.broker !== o.broker) return;
      // A former leader that is elected again brings back the records that only it had.
      for (const [value, record] of own.dropped) {
        if (partition.newestLeader?.log.valueAt(record.offset) !== value) continue;
        record.waived.delete(value);
        own.dropped.delete(value);
        own.weak.set(value, record);
      }
      waiveGone(context, partition, own, at);
    });
    // A topic that is deleted before the next election has no leader that could show the loss.
    observers.on("LogLoaded", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      const own = sent.known.get(partition);
      if (own !== undefined && partition.newestLeader?.broker === o.broker)
        waiveGone(context, partition, own, at);
    });
  },
});

function waiveGone({ use, waive }: Watch, partition: PartitionShadow, own: Sent, at: Micros): void {
  const { newestLeader: leader, committed, name } = partition;
  if (leader === null || own.weak.size === 0) return;
  const { weak, dropped } = own;
  const records = new Map<string, string>();
  let from = Number.POSITIVE_INFINITY;
  let to = 0;
  for (const [value, { offset, at: acknowledgedAt, leader: acknowledgedBy }] of weak) {
    // A leader may lack a committed record because retention has removed it.
    if (committed.log.valueAt(offset) === value) {
      weak.delete(value);
      continue;
    }
    if (leader.log.valueAt(offset) === value) continue;
    const failure = use(Replicas).lostBy(partition, leader.broker, offset);
    // This broker acknowledged the record, so it needs a failure or an intervening leader to have
    // lost it.
    const wasCut = leader.shortenings.some((cut) => {
      return cut.reason === "divergence" && cut.at >= acknowledgedAt && cut.from <= offset;
    });
    if (failure === null && !wasCut && acknowledgedBy === leader.broker) continue;
    weak.delete(value);
    dropped.set(value, { offset, at: acknowledgedAt, leader: acknowledgedBy, waived: records });
    from = Math.min(from, offset);
    to = Math.max(to, offset + 1);
    const elected = time(leader.terms.at(-1)?.at ?? at);
    // The leader's last failure may have been before the record was written, or on another branch of the log.
    const wasLost = leader.shortenings
      .findLast(({ kind }) => kind !== "truncated")
      ?.batches?.some((batch) => identityOf(batch.records[offset - batch.baseOffset]) === value);
    const how =
      (wasLost ? failure : null) ?? `broker ${leader.broker} was elected without it at ${elected}`;
    const cause = `${quoted(value)} was acknowledged with acks=1 at ${time(acknowledgedAt)} by the leader of ${name} alone`;
    records.set(value, `${cause} and was never committed; ${how}`);
  }
  if (records.size === 0) return;
  const because = (finding: Subject) => explanationFor(records, finding);
  const isReached = (): boolean => records.size > 0;
  waive({ at, because, partition, records, from, to, isReached });
}
