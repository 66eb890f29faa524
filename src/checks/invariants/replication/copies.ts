/**
 * EnoughCopies: an acks=all write is acknowledged only when `min.insync.replicas` replicas have it
 * [REP-32]. Other invariants check that later leaders keep it.
 */
import type { CheckContext, Invariants } from "../invariant.ts";

export const COPIES = {
  guarantees: {
    EnoughCopies: {
      description:
        "A record acknowledged with acks=all is on min.insync.replicas replicas at that moment.",
      source: "KAFKA-1555, [REP-32]",
      promisedWhen: "no replica truncates or loses it before the response is sent",
      clauses: ["C-2"],
    },
  },
  watch: watchCopies,
} satisfies Invariants;

function watchCopies(context: CheckContext): void {
  const { facts, kafka, observers } = context;
  const check = context.check("EnoughCopies");
  observers.on("ProduceAnswered", (o, _node, at) => {
    if (o.acks !== -1 || o.errorCode !== 0 || o.baseOffset < 0) return;
    const topic = facts.topics.find(({ name }) => name === o.topic);
    const least = topic ? Math.min(topic.minInsyncReplicas, topic.replicationFactor) : 1;
    if (least <= 1) return;
    const partition = kafka.partition(o.topic, o.partition);
    // A deposed leader responds for records that its followers may have truncated since.
    if (partition.deleting || partition.newestLeader?.broker !== o.broker) return;
    const batch = partition.replica(o.broker).log.batchAt(o.lastOffset);
    if (batch === null) return;
    check.evaluated++;
    // A leader forgets the epochs of deleted records, so it cannot detect that a follower has others there.
    const isDeleted = partition.replica(o.broker).view.logStartOffset > o.lastOffset;
    let copies = 0;
    for (const replica of partition.replicas) {
      if (replica === undefined) continue;
      // A replica whose log restarted after the deleted record counts as having it [C-45].
      const isBehind = replica.log.start > o.lastOffset;
      const hasPassed = isDeleted && replica.view.logEndOffset > o.lastOffset;
      if (isBehind || hasPassed || replica.log.has(batch) || replica.hasLost(batch)) copies++;
    }
    if (copies >= least) return;
    const observed =
      `broker ${o.broker} acknowledged offset ${o.lastOffset} of ${partition.name} to acks=all with ` +
      `${copies} of the ${least} copies that min.insync.replicas requires`;
    const record = partition.replica(o.broker).log.valueAt(o.lastOffset);
    check.fail(at, observed, { partition, offset: o.lastOffset, brokers: [o.broker], record });
  });
}
