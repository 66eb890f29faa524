/** A broker that registers again is told only about the partitions that it is still a replica of. */
import { decodeGroupRecord } from "../../../observe/state/group-records.ts";
import { isDecided } from "../../invariants/controller/decisions.ts";
import { OFFSETS_TOPIC } from "../../invariants/internal-topics.ts";
import {
  type Context,
  defineCause,
  getOrCreate,
  type Micros,
  type ObservationOf,
  type OfReplica,
  type Subject,
  TRANSACTIONS_TOPIC,
  time,
  type Waiver,
} from "../cause.ts";

const keyOf = ({ broker, topic, partition }: OfReplica): string =>
  `${broker} ${topic}-${partition}`;

/** The details of EverybodyGoesOn for a producer that may know the former coordinator. A new one does not. */
const OF_RUNNING_PRODUCER = /^(end-transaction|write):/;

const OF_PARTITION = ["OwedOutcome", "EverybodyGoesOn"] as const;

export const REMOVED_LEADER_SERVES = defineCause({
  name: "removed-leader-serves",
  clause: "C-36",
  reason: "a leader that was reassigned away without a session still serves clients",
  fact: "a broker registered again while it acted as the leader of a partition that it was no longer a replica of",
  reach:
    "the partition's outages, the running producers of `__transaction_state` if the broker has a prepared transaction there, and the groups of `__consumer_offsets` that keep rebalancing at that broker, until the broker restarts, gives up that role, or gets a StopReplica request with current epochs",
  remedies: ["newer-release"],
  waives: [...OF_PARTITION, "Convergence"],
  bug: {
    summary:
      "A leader that is reassigned away while it has no ZooKeeper session is never told. Its consumers get empty responses until they refresh their metadata, and as a transaction coordinator it can block a producer indefinitely.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "stalls consumers",
    scenario: "docs/finds/removed-leader-serves.yaml",
    evidence: "real",
    command: "trial run removed-leader-serves --seed 1 --real --mode zookeeper",
    needs: { features: { kraft: false }, actions: ["reassign"] },
  },
  watch({ observers, shadow, facts, waive }) {
    const isPrepared = trackPrepared(observers);
    const storedAt = trackGroupWrites(observers);
    const open: { readonly waiver: Waiver; readonly mayLead: () => boolean }[] = [];
    /** The replicas that a controller has told to stop since they became leaders. */
    const told = new Set<string>();
    const brokerEpochs = new Map<number, number>();
    let controllerEpoch = -1;
    observers.on("ControllerTookOver", (o) => {
      controllerEpoch = Math.max(controllerEpoch, o.controllerEpoch);
    });
    observers.on("BecameLeader", (o) => void told.delete(keyOf(o)));
    observers.on("BrokerRegistered", ({ broker, brokerEpoch }, _node, at) => {
      brokerEpochs.set(broker, brokerEpoch);
      if (facts.features.kraft === true) return;
      for (const view of [...shadow.view.topics.values()].flat()) {
        const key = keyOf({ broker, topic: view.topic, partition: view.partition });
        const mayLead = (): boolean => view.replicas[broker]?.role === "leader" && !told.has(key);
        if (!mayLead() || view.assignment?.replicas.includes(broker) !== false) continue;
        const blocks = (finding?: Subject): boolean =>
          view.topic === TRANSACTIONS_TOPIC &&
          OF_RUNNING_PRODUCER.test(finding?.detail ?? "") &&
          isPrepared(broker, view.partition);
        const because = `broker ${broker} registered again at ${time(at)} and still led ${view.name}, which had been reassigned to others`;
        const waiver = waive({
          at,
          because,
          checks: OF_PARTITION,
          partition: shadow.partition(view.topic, view.partition),
          isReached: (_, finding) => finding?.detail === "outages" || blocks(finding),
        });
        open.push({ waiver, mayLead });
        if (view.topic !== OFFSETS_TOPIC) continue;
        const ofGroups = waive({
          at,
          because,
          checks: ["unformed-group"],
          isReached: (_, finding) => storedAt(broker, view.partition, finding?.group) > at,
        });
        open.push({ waiver: ofGroups, mayLead });
      }
    });
    const review = (_: unknown, _node: number, at: Micros): void => {
      for (const { waiver, mayLead } of open) if (!mayLead()) waiver.close(at);
    };
    for (const kind of ["BrokerStarting", "BecameFollower", "ReplicaStopped"] as const)
      observers.on(kind, review);
    // A broker rightly rejects a request with a stale epoch [CTL-36].
    observers.onStep("StopReplicaArrived", (stop, node, at) => {
      const { broker, topic, partition, leaderEpoch } = stop;
      const replica = shadow.view.topics.get(topic)?.[partition]?.replicas[broker];
      if (replica === undefined || stop.controllerEpoch < controllerEpoch) return;
      if (stop.brokerEpoch < (brokerEpochs.get(broker) ?? -1)) return;
      if (leaderEpoch >= 0 && leaderEpoch <= replica.leaderEpoch) return;
      told.add(keyOf(stop));
      review(stop, node, at);
    });
  },
});

/**
 * Returns when a group's metadata was last appended, or -1 if another coordinator did that. A former
 * coordinator cannot replicate an assignment. It reports the timeout as REBALANCE_IN_PROGRESS, so the members
 * rejoin there and never look for the current one.
 */
function trackGroupWrites(
  observers: Context["observers"],
): (broker: number, home: number, group: string | undefined) => Micros {
  const latest = new Map<string | undefined, { broker: number; home: number; at: Micros }>();
  observers.on("LogAppended", ({ topic, partition: home, broker, asLeader, batch }, _node, at) => {
    if (topic !== OFFSETS_TOPIC || !asLeader) return;
    for (const one of batch.records) {
      const record = decodeGroupRecord(one, batch);
      if (record?.type === "classicGroup") latest.set(record.group, { broker, home, at });
    }
  });
  return (broker, home, group) => {
    const write = latest.get(group);
    return write?.broker === broker && write.home === home ? write.at : -1;
  };
}

/**
 * Returns whether a coordinator has a prepared transaction in a partition. A former coordinator cannot
 * complete it. It responds with CONCURRENT_TRANSACTIONS, so the producer never looks for the current one.
 */
function trackPrepared(observers: Context["observers"]): (broker: number, home: number) => boolean {
  const prepared = new Map<string, Set<string>>();
  const idsOf = (broker: number, home: number): Set<string> =>
    getOrCreate(prepared, `${broker} ${home}`, () => new Set<string>());
  const note = (
    ids: Set<string>,
    id: string,
    state: ObservationOf<"TransactionChanged">["to"],
  ): void => {
    if (isDecided(state)) ids.add(id);
    else ids.delete(id);
  };
  observers.on("TransactionsLoaded", ({ broker, partition, transactions }) => {
    const ids = idsOf(broker, partition);
    ids.clear();
    for (const { transactionalId, state } of transactions) note(ids, transactionalId, state);
  });
  observers.on("TransactionChanged", (o) => note(idsOf(o.broker, o.home), o.transactionalId, o.to));
  return (broker, home) => idsOf(broker, home).size > 0;
}
