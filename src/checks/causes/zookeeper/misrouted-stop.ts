/**
 * A StopReplica request does not name its receiver. A broker rejects only a broker epoch below its own, and a
 * broker that has just moved has the highest one [CTL-36].
 */
import type { ReplicaShadow } from "../cause.ts";
import { defineCause, LACKS, STALLED, time } from "../cause.ts";
import { IdleReplicas } from "../shared/idle-replicas.ts";

export const MISROUTED_STOP = defineCause({
  name: "misrouted-stop",
  clause: "C-34",
  reason: "a broker obeyed a StopReplica request that was meant for another",
  fact: "a broker's old address led the controller to another broker, which stopped or deleted its own replica on a StopReplica request with the moved broker's epoch",
  reach:
    "the partition's stalls, until the controller sends its state to that broker again; what that broker lacks of the deleted records, until all replicas are in sync again",
  remedies: ["newer-release"],
  waives: [...STALLED, ...LACKS],
  bug: {
    summary:
      "A broker that has taken over another's address obeys a StopReplica request for that broker, and deletes its own replica.",
    versions: { on: ["2.8", "3.9"], with: "ZooKeeper" },
    harm: "loses acknowledged records",
    scenario: "docs/finds/misrouted-stop.yaml",
    evidence: "real",
    command: "trial run misrouted-stop --seed 1 --real",
    needs: { features: { kraft: false }, actions: ["reassign"] },
  },
  watch({ observers, shadow, use, waive }) {
    const idle = use(IdleReplicas);
    /** The nodes to which an old address has led a connection. */
    const reached = new Set<number>();
    /** By broker epoch: the broker that registered with it. */
    const owners = new Map<number, number>();
    /** The broker that a replica's latest StopReplica request was meant for, if that is another one. */
    const addressees = new Map<ReplicaShadow, number>();
    observers.onStep("ConnectionMisrouted", (step) => void reached.add(step.reached));
    observers.on("BrokerRegistered", (o) => void owners.set(o.brokerEpoch, o.broker));
    observers.onStep("StopReplicaArrived", (step, node) => {
      if (!reached.has(node)) return;
      const replica = shadow.partition(step.topic, step.partition).replica(step.broker);
      const addressee = owners.get(step.brokerEpoch) ?? step.broker;
      if (addressee === step.broker) addressees.delete(replica);
      else addressees.set(replica, addressee);
    });
    observers.onStep("StopReplicaFenced", ({ topic, partition, broker, isAccepted }) => {
      if (!isAccepted) addressees.delete(shadow.partition(topic, partition).replica(broker));
    });
    observers.on("BrokerStarting", ({ broker }) => {
      for (const replica of addressees.keys()) {
        if (replica.broker === broker) addressees.delete(replica);
      }
    });
    observers.on("ReplicaStopped", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      const replica = partition.replica(o.broker);
      const addressee = addressees.get(replica);
      if (addressee === undefined || partition.deleting || !partition.assigned?.includes(o.broker))
        return;
      const because =
        `the old address of broker ${addressee} led the controller to broker ${o.broker}, which obeyed a ` +
        `StopReplica request for broker ${addressee} at ${time(at)} and ${o.deleted ? "deleted" : "stopped"} its own replica of ${partition.name}`;
      idle.stall(waive, o, { at, because });
      const deletion = replica.shortenings.at(-1);
      if (!o.deleted || deletion?.at !== at) return;
      const epochs = partition.state?.leaderEpoch ?? 0;
      const lost = { partition, to: deletion.to, epochs, brokers: [o.broker], untilInSync: true };
      waive({ at, because, ...lost, checks: LACKS });
    });
  },
});
