/**
 * ReassignmentInSync: a reassignment removes the old replicas only when all new ones are in sync
 * [CTL-84].
 *
 * Checked on completion against every ISR since the previous reassignment, because the controller
 * reads the ISR once and members may leave afterwards. A reassignment that only reorders replicas
 * or cancels another one waits for nothing [CTL-80]. Since 4.3 it waits only for the added
 * replicas, unless the replica set shrinks [QCT-40].
 */
import type { ReassignmentStarted } from "../../../model/kafka/observations.ts";
import type { Micros } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { ALWAYS } from "../premises.ts";
import type { PartitionShadow } from "../shadow/partition-shadow.ts";
import { watchFinishedReassignments } from "./finished-reassignments.ts";

export const REASSIGNMENTS = {
  guarantees: {
    ReassignmentInSync: {
      description:
        "A reassignment drops the old replicas, also from the ISR, but only when all the new ones are in the ISR. With KRaft, it then completes at once.",
      source: "[CTL-83], [CTL-84], KIP-455",
      promisedWhen: ALWAYS,
      clauses: [],
    },
  },
  watch(context) {
    watchReassignments(context);
    watchFinishedReassignments(context);
  },
} satisfies Invariants;

/** False for a replica that was the last member of the ISR, which is never removed [CTL-51]. */
function staysInIsr(broker: number, partition: PartitionShadow, since: Micros): boolean {
  return isrsSince(partition, since).every((isr) => isr.length > 1 && isr.includes(broker));
}

/** The last write before `since` was the ISR at that time. */
function isrsSince({ writes }: PartitionShadow, since: Micros): (readonly number[])[] {
  const first = writes.findLastIndex(({ at }) => at < since);
  return writes.slice(Math.max(0, first)).map(({ state }) => state.isr);
}

function watchReassignments(context: CheckContext): void {
  const { kafka, observers, facts } = context;
  const check = context.check("ReassignmentInSync");
  /** When each partition's last reassignment completed. */
  const completed = new Map<PartitionShadow, Micros>();
  /** Partitions with an unfinished reassignment that adds or removes replicas. */
  const moving = new Map<PartitionShadow, ReassignmentStarted>();

  observers.on("ReassignmentStarted", (o) => {
    const partition = kafka.partition(o.topic, o.partition);
    if (o.addingReplicas.length + o.removingReplicas.length > 0) moving.set(partition, o);
    else moving.delete(partition);
  });

  observers.on("ReassignmentCompleted", (o, _node, at) => {
    const partition = kafka.partition(o.topic, o.partition);
    const since = completed.get(partition) ?? 0;
    completed.set(partition, at);
    const started = moving.get(partition);
    if (started === undefined) return;
    moving.delete(partition);
    const { addingReplicas: added, removingReplicas: removed } = started;
    const isAddedEnough = facts.features.reassignmentAwaitsAdded && added.length >= removed.length;
    const awaited = isAddedEnough ? o.replicas.filter((id) => added.includes(id)) : o.replicas;
    if (partition.writes.length === 0) return;
    check.evaluated++;
    // KRaft changes the replicas and the ISR in one record.
    const kept = facts.features.kraft
      ? []
      : removed.filter((id) => staysInIsr(id, partition, since));
    if (kept.length > 0) {
      const observed = `${partition.name} was reassigned to [${o.replicas.join(", ")}], but [${kept.join(", ")}] never left the ISR`;
      check.fail(at, observed, { partition, brokers: kept });
    }
    if (isrsSince(partition, since).some((isr) => awaited.every((id) => isr.includes(id)))) return;
    const isr = partition.state?.isr ?? [];
    const late = awaited.filter((id) => !isr.includes(id));
    const observed =
      `${partition.name} was reassigned to [${o.replicas.join(", ")}], but [${awaited.join(", ")}] ` +
      `were never in the ISR together; the ISR is [${isr.join(", ")}]`;
    check.fail(at, observed, { partition, brokers: late });
  });
}
