/**
 * TruncationIsReal and ReadsFromReset: a consumer moves its own position only for a reason, and
 * resumes at the new position [CON-1, CON-5].
 *
 * The history cannot show either problem. A consumer that moved needlessly may read the same
 * records, and skips after a deleted position are waived.
 */
import type { CheckContext, Invariants } from "../invariant.ts";
import type { PartitionShadow } from "../shadow/partition-shadow.ts";

export const CONSUMER_POSITIONS = {
  guarantees: {
    TruncationIsReal: {
      description:
        "A consumer detects log truncation only if a leader lacked records that it had read.",
      source: "KIP-320, [CON-5]",
      promisedWhen: "the topic was not deleted and re-created",
      clauses: ["C-46"],
    },
    ReadsFromReset: {
      description: "After a reset, a consumer resumes at the offset that it was reset to.",
      source: "[CON-1]",
      promisedWhen: "the log has a readable record at that offset",
      clauses: ["C-43", "C-46"],
    },
  },
  watch(context) {
    const isIntact = watchIntact(context);
    watchTruncations(context, isIntact);
    watchResets(context, isIntact);
  },
} satisfies Invariants;

/** True if every leader so far has had the same committed records below an offset. */
type IsIntact = (partition: PartitionShadow, below: number) => boolean;

function watchIntact({ kafka, observers }: CheckContext): IsIntact {
  // Consumers identify a topic by name, so their positions survive its deletion [C-28].
  const deleted = new Set<string>();
  kafka.view.onAssigned(({ topic }) => {
    if (!kafka.view.topics.has(topic)) deleted.add(topic);
  });
  /** The first committed offset that any leader has lacked. */
  const lacked = new Map<PartitionShadow, number>();
  const lacks = (partition: PartitionShadow, from: number) =>
    lacked.set(partition, Math.min(from, lacked.get(partition) ?? from));
  kafka.onLoss((partition, { from }) => void lacks(partition, from));
  // A leader that was deposed before it learned of its election causes no loss, but still responds
  // to consumers.
  observers.on("BecameLeader", (o) => {
    const partition = kafka.partition(o.topic, o.partition);
    const { log, end } = partition.committed;
    if (!partition.has(o.broker, end))
      lacks(partition, log.agreedEnd(partition.replica(o.broker).log));
  });
  return (partition, below) =>
    !partition.deleting &&
    !deleted.has(partition.topic) &&
    below <= (lacked.get(partition) ?? below);
}

function watchTruncations(context: CheckContext, isIntact: IsIntact): void {
  const check = context.check("TruncationIsReal");
  context.observers.on("TruncationDetected", (o, _node, at) => {
    const partition = context.kafka.partition(o.topic, o.partition);
    check.evaluated++;
    // An operator may commit any offset for a group, even one beyond the log end.
    if (o.position > partition.committed.end || !isIntact(partition, o.position)) return;
    const where = o.divergentOffset < 0 ? "" : ` at ${o.divergentOffset}`;
    const observed =
      `${o.consumer} detected truncation of ${partition.name}${where} after requesting the end of epoch ` +
      `${o.offsetEpoch}, but every leader had all records below its position ${o.position}`;
    check.fail(at, observed, { partition, offset: o.position - 1, excusedAs: "LogMatching" });
  });
}

function watchResets(context: CheckContext, isIntact: IsIntact): void {
  const { observers, kafka } = context;
  const check = context.check("ReadsFromReset");
  /** The reset offset by partition and consumer, until the next poll returns records. */
  const resets = new Map<PartitionShadow, Map<string, number>>();
  const compacted = new Set<string>();
  const forget = (consumer: string, at: { topic: string; partition: number }) =>
    resets.get(kafka.partition(at.topic, at.partition))?.delete(consumer);

  observers.on("LogCleaned", ({ topic }) => compacted.add(topic));
  observers.on("ConsumerReset", (o) => {
    const partition = kafka.partition(o.topic, o.partition);
    resets.set(partition, (resets.get(partition) ?? new Map()).set(o.consumer, o.to));
  });
  observers.on("ConsumerSought", (o) => forget(o.consumer, o));
  observers.on("TruncationDetected", (o) => forget(o.consumer, o));
  observers.on("OffsetsServed", (o) => forget(o.client, o));
  observers.on("AssignmentChanged", ({ consumer, partitions }) => {
    for (const partition of partitions) forget(consumer, partition);
  });
  observers.on("RecordsPolled", (o, _node, at) => {
    const partition = kafka.partition(o.topic, o.partition);
    const reset = resets.get(partition)?.get(o.consumer);
    if (reset === undefined) return;
    forget(o.consumer, o);
    // Existing data has no records that a poll could return.
    const to = o.firstOffset > reset ? partition.committed.log.existingUpTo(reset) : reset;
    if (check.holds(o.firstOffset === to)) return;
    const isPlain = partition.committed.log.batchAt(to)?.isTransactional === false;
    const isThere = isPlain && !compacted.has(o.topic) && isIntact(partition, o.firstOffset);
    if (o.firstOffset > to && !isThere) return;
    const observed = `${o.consumer} was reset to offset ${reset} of ${partition.name}, but resumed at ${o.firstOffset}`;
    check.fail(at, observed, { partition, offset: to, excusedAs: "LogMatching" });
  });
}
