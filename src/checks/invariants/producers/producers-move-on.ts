/**
 * ProducersMoveOn: a producer that is rejected by a non-leader refreshes its metadata and moves to
 * the leader [PRD-6, CLI-4]. So it is not rejected repeatedly while the cluster is healthy.
 */
import { type Micros, SECOND, formatTime as time } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { QuietPeriod } from "../quiet-period.ts";
import type { PartitionShadow } from "../shadow/partition-shadow.ts";

/** Kafka's error code. */
const NOT_LEADER_OR_FOLLOWER = 6;
/** Longer than the backoff between two attempts. */
const GAP = 1.5 * SECOND;

export const REJECTIONS = {
  guarantees: {
    ProducersMoveOn: {
      description:
        "A producer does not keep sending to a broker that rejects it because another broker leads.",
      source: "[PRD-6], [CLI-4]",
      promisedWhen: "no fault is active for as long as an election may take",
      clauses: ["C-10", "C-26", "C-28", "C-65"],
    },
  },
  watch: watchRejections,
} satisfies Invariants;

function watchRejections({ check: checkOf, facts, kafka, observers }: CheckContext): void {
  const check = checkOf("ProducersMoveOn");
  const bound = facts.patience.election + SECOND;
  /** The broker that last rejected a write, and when. */
  const rejections = new Map<PartitionShadow, { readonly broker: number; readonly at: Micros }>();
  /** The start and the last attempt of each uninterrupted run of rejections. */
  const runs = new Map<string, { from: Micros; last: Micros }>();
  const calm = new QuietPeriod(observers);
  /** When each partition's leader was elected. Earlier metadata correctly named the previous one. */
  const elected = new Map<PartitionShadow, Micros>();
  kafka.onStateWritten((partition, { state, before, at }) => {
    if (state.leader !== before?.leader) elected.set(partition, at);
  });

  observers.on("ProduceAnswered", (o, _node, at) => {
    if (o.errorCode !== NOT_LEADER_OR_FOLLOWER) return;
    rejections.set(kafka.partition(o.topic, o.partition), { broker: o.broker, at });
  });
  observers.on("RecordSent", ({ producer, topic, partition: index, attempt }, _n, at) => {
    if (attempt === 1) return;
    const partition = kafka.partition(topic, index);
    const rejection = rejections.get(partition);
    if (rejection === undefined || at - rejection.at > GAP) return;
    const key = `${producer} ${partition.name}`;
    const run = runs.get(key);
    if (run === undefined || at - run.last > GAP) {
      runs.set(key, { from: at, last: at });
      return;
    }
    run.last = at;
    check.evaluated++;
    const since = Math.max(run.from, calm.since, elected.get(partition) ?? 0);
    const leader = partition.state?.leader ?? -1;
    if (at - since <= bound || leader < 0 || leader === rejection.broker) return;
    const observed =
      `broker ${rejection.broker} has rejected the writes of ${producer} to ${partition.name} since ${time(run.from)}; ` +
      `broker ${leader} leads, and no fault has been active since ${time(calm.since)}`;
    check.fail(at, observed, { partition, brokers: [rejection.broker] });
    runs.delete(key);
  });
}
