/** States how far a record has come, and what harm records have come to. */
import type { PartitionView } from "../../observe/state/cluster-view.ts";
import { brokerName } from "../../observe/state/roles.ts";
import type { PastState } from "../../trial/outcome/outages/past-state.ts";
import { waitForBroker } from "../../trial/outcome/waits/leadership.ts";
import type { RecordTracker, TrackedRecord } from "./record-tracker.ts";
import type { Statement } from "./status.ts";
import { brokerIds, writeObstacle } from "./write-obstacle.ts";

/** Returns the offset of a record's last copy on each broker that has one. */
function copiesOf(
  record: TrackedRecord,
  partition: PartitionView,
  tracker: RecordTracker,
): Map<number, number> {
  const brokers = (partition.assignment?.replicas ?? []).toSorted((a, b) => a - b);
  return new Map(
    brokers.flatMap((broker) => {
      const copy = tracker.logOf(partition, broker).findLast(([, stored]) => stored === record);
      return copy === undefined ? [] : [[broker, copy[0]] as const];
    }),
  );
}

/** Explains why a send has no outcome yet. */
export function waitingStatement(
  record: TrackedRecord,
  partition: PartitionView,
  state: PastState,
  tracker: RecordTracker,
): Statement {
  const { watch } = state.recorded;
  const { name } = partition;
  const about = { records: [record.word], partition: name };
  const { leader = -1, isr = [] } = partition.state ?? {};
  const copies = copiesOf(record, partition, tracker);
  const holders = [...copies.keys()];
  const offset = copies.get(leader);
  const route = watch.traffic.routesOf(record.client, name).at(-1)?.broker;
  const isMisled = route !== undefined && waitForBroker(state, name, route).on === "former-leader";
  if (isMisled && leader >= 0 && offset === undefined) {
    const [former = -1] = brokerIds([route]);
    if (copies.has(former) && partition.replicas[former]?.role === "leader")
      return { kind: "at-former-leader", ...about, brokers: [former], others: [leader] };
  }
  const isCommitted = offset !== undefined && offset < partition.replica(leader).highWatermark;
  const obstacle = writeObstacle(state, partition, record.client, isCommitted ? 1 : record.acks);
  if (obstacle?.kind === "min-isr") {
    const last = watch.rejectionsOf(name).at(-1);
    const isRejected = last?.error.startsWith("NOT_ENOUGH_REPLICAS") && last.to >= record.sentAt;
    const kind = isRejected ? "rejected" : "min-isr";
    return { ...about, ...obstacle, kind, count: state.minIsrOf(name) };
  }
  if (obstacle !== null) return { ...about, ...obstacle };
  const brokers = [leader];
  if (offset === undefined)
    return { kind: isMisled ? "misdirected" : "on-its-way", ...about, brokers };
  if (record.acks !== -1) return { kind: "accepted", ...about, brokers };
  if (isCommitted) return { kind: "committed", ...about, brokers };
  const lacking = brokerIds(isr.filter((id) => !copies.has(id)).map(brokerName));
  if (lacking.length === 0) return { kind: "replicated", ...about, brokers };
  return { kind: "replicating", ...about, brokers: lacking, others: holders };
}

/** Names the acknowledged records that only a partition's leader has, although it has followers. */
export function unreplicatedStatement(
  partition: PartitionView,
  tracker: RecordTracker,
): Statement | null {
  const leader = partition.replicas[partition.state?.leader ?? -1];
  if (leader?.role !== "leader" || (partition.assignment?.replicas.length ?? 0) < 2) return null;
  const alone = tracker
    .logOf(partition, leader.broker)
    .filter(([offset, { outcome, acks }]) => {
      return offset >= leader.highWatermark && outcome === "acknowledged" && acks === 1;
    })
    .map(([, record]) => record)
    .filter((record) => copiesOf(record, partition, tracker).size === 1);
  return naming("leader-alone", alone, { brokers: [leader.broker] });
}

/** Returns null if there are no such records. */
export function naming(
  kind: Statement["kind"],
  records: readonly TrackedRecord[],
  rest: Omit<Statement, "kind"> = {},
): Statement | null {
  if (records.length === 0) return null;
  return { kind, records: records.map(({ word }) => word), count: records.length, ...rest };
}
