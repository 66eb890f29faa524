/**
 * RemovedReplicasGo: a broker that a completed or canceled reassignment removed from a partition
 * deletes its replica [CTL-84, CTL-82]. The controller retries until the broker responds or dies,
 * so this is due if neither was replaced and no fault has been active for a while.
 */
import { type Micros, SECOND, formatTime as time } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { QuietPeriod } from "../quiet-period.ts";
import type { PartitionShadow } from "../shadow/partition-shadow.ts";

interface Leaving {
  readonly partition: PartitionShadow;
  readonly broker: number;
  /** When the reassignment completed; null while it runs. */
  since: Micros | null;
}

export const REMOVED_REPLICAS = {
  guarantees: {
    RemovedReplicasGo: {
      description: "A broker that was removed from a partition deletes its replica.",
      source: "[CTL-82], [CTL-84], KAFKA-13972",
      promisedWhen:
        "neither the broker nor the controller restarts, and no fault is active for a while",
      clauses: [],
    },
  },
  watch: watchRemovedReplicas,
} satisfies Invariants;

function watchRemovedReplicas(context: CheckContext): void {
  const { facts, kafka, observers } = context;
  const check = context.check("RemovedReplicasGo");
  const bound = facts.patience.election + SECOND;
  let leaving: Leaving[] = [];
  /** The replicas during each partition's latest reassignment. */
  const assigned = new Map<PartitionShadow, readonly number[]>();

  const forget = (which: (one: Leaving) => boolean) => {
    if (leaving.length > 0) leaving = leaving.filter((one) => !which(one));
  };
  const evaluate = (at: Micros) => {
    const isDue = (since: Micros) => at - Math.max(since, calm.since) > bound;
    for (const { partition, broker, since } of leaving) {
      if (since === null || !isDue(since)) continue;
      check.evaluated++;
      const observed =
        `broker ${broker} still has its replica of ${partition.name}, from which it was removed at ` +
        `${time(since)}; no fault has been active since ${time(calm.since)}`;
      check.fail(at, observed, { partition, brokers: [broker] });
    }
    forget(({ since }) => since !== null && isDue(since));
  };
  const calm = new QuietPeriod(observers, evaluate);

  observers.on("ReassignmentStarted", (o) => {
    const partition = kafka.partition(o.topic, o.partition);
    // Replicas that a canceled reassignment was adding are in neither list. Nor is a stray replica
    // that the controller has given up on, which no later reassignment deletes.
    const earlier = leaving.filter((one) => one.partition === partition).map((one) => one.broker);
    if (o.replaces) earlier.push(...(assigned.get(partition) ?? []));
    assigned.set(partition, o.replicas);
    forget((one) => one.partition === partition);
    for (const { broker, role } of partition.replicas.filter((one) => one !== undefined)) {
      const isDropped = earlier.includes(broker) && !o.replicas.includes(broker);
      if (role !== "none" && (isDropped || o.removingReplicas.includes(broker)))
        leaving.push({ partition, broker, since: null });
    }
  });
  observers.on("ReassignmentCompleted", (o, _node, at) => {
    const partition = kafka.partition(o.topic, o.partition);
    for (const one of leaving) if (one.partition === partition) one.since = at;
  });
  observers.on("ReplicaStopped", (o) => {
    if (!o.deleted) return;
    const partition = kafka.partition(o.topic, o.partition);
    forget((one) => one.partition === partition && one.broker === o.broker);
  });
  // The controller stops retrying for a broker that restarted or has a new session.
  for (const kind of ["BrokerStarting", "BrokerRegistered", "LogDirectoryFailed"] as const) {
    observers.on(kind, ({ broker }) => forget((one) => one.broker === broker));
  }
  for (const kind of ["ControllerElected", "ControllerResigned", "TopicDeletionStarted"] as const) {
    observers.on(kind, () => forget(() => true));
  }
  context.onFinish(evaluate);
}
