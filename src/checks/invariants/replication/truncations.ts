/**
 * TruncationByLeader: a follower truncates only as instructed by the leader of its epoch [REP-84,
 * REP-86]. A broker that is not leader yet may still fetch records that it says it lacks.
 *
 * At each truncation, the followed broker must have become leader in that epoch, although it may
 * have been deposed since. Responses from older epochs do not count [REP-81].
 */

import { getOrCreate } from "../../../util/maps.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { ALWAYS } from "../premises.ts";
import { beginsTopic, type PartitionShadow } from "../shadow/partition-shadow.ts";

export const TRUNCATIONS = {
  guarantees: {
    TruncationByLeader: {
      description: "A follower truncates its log only as instructed by the leader of its epoch.",
      source: "[REP-84], [REP-86], KAFKA-7395, TLA+ UNFENCED_TRUNC",
      promisedWhen: ALWAYS,
      clauses: [],
    },
  },
  watch: watchTruncations,
} satisfies Invariants;

function watchTruncations(context: CheckContext): void {
  const { kafka, observers } = context;
  const check = context.check("TruncationByLeader");
  /** The broker that became leader in each epoch. */
  const leaders = new Map<PartitionShadow, Map<number, number>>();

  kafka.onStateWritten((partition, write) => {
    // A new topic with the same name starts at epoch 0 again.
    if (beginsTopic(write)) leaders.delete(partition);
  });
  observers.on("BecameLeader", ({ topic, partition, leaderEpoch, broker }) => {
    const shadow = kafka.partition(topic, partition);
    const known = getOrCreate(leaders, shadow, () => new Map());
    known.set(leaderEpoch, broker);
  });
  observers.on("LogTruncated", (o, _node, at) => {
    if (o.reason !== "divergence") return;
    const partition = kafka.partition(o.topic, o.partition);
    const { leader, leaderEpoch } = partition.replica(o.broker);
    if (leader < 0 || leaderEpoch !== o.leaderEpoch) return;
    if (check.holds(leaders.get(partition)?.get(leaderEpoch) === leader)) return;
    const observed =
      `broker ${o.broker} truncated ${partition.name} from ${o.from} to ${o.to} as instructed by ` +
      `broker ${leader}, which was not yet leader in epoch ${leaderEpoch}`;
    check.fail(at, observed, { partition, offset: o.to, brokers: [o.broker, leader] });
  });
}
