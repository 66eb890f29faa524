/**
 * Records whose remaining copies were all on brokers that never return. Other losses show when a leader takes
 * over without the records, which never happens here.
 */

import { goneForGood } from "../../../observe/state/lost-nodes.ts";
import { isElectable } from "../../../observe/state/partition-view.ts";
import type { ReplicaLog } from "../../invariants/shadow/replica-log.ts";
import type { Context, PartitionShadow, RecordBatch, ReplicaShadow, Subject } from "../cause.ts";
import { bytesOf, defineCause, GONE, identityOf } from "../cause.ts";
import { Disks } from "../shared/disks.ts";

export const COPIES_ON_LOST_BROKERS = defineCause({
  name: "copies-on-lost-brokers",
  clause: "C-1",
  reason: "the only copies were on brokers that are gone for good",
  fact: "faults with `for: ever` have taken every broker that had the records, and the partition has had no leader since",
  reach:
    "those records, unless they were acknowledged with `acks=all` on fewer replicas than `min.insync.replicas`, or a surviving replica that may lead never had them",
  remedies: ["two-in-sync", "acks-all", "three-replicas", "another-replica"],
  waives: GONE,
  watch(context) {
    const { observers, waive } = context;
    const disks = context.use(Disks);
    const whyGone = (finding?: Subject): string | null => {
      if (finding?.topic === undefined || finding.partition === undefined) return null;
      const partition = context.shadow.partition(finding.topic, finding.partition);
      return explain(context, disks, partition, finding);
    };
    let isOpen = false;
    observers.on("FaultStarted", ({ fault }, _node, at) => {
      if (isOpen || !fault.isPermanent) return;
      isOpen = true;
      waive({
        at,
        because: (finding) => whyGone(finding) ?? "",
        isReached: (_, finding) => whyGone(finding) !== null,
      });
    });
  },
});

function explain(
  { shadow, facts }: Context,
  disks: Disks,
  partition: PartitionShadow,
  finding: Subject,
): string | null {
  const { lost } = shadow.view;
  const { state, committed, assigned } = partition;
  if (partition.newestLeader?.role === "leader") return null;
  const replicas = partition.replicas.flatMap((replica) => replica ?? []);
  const [batch] = replicas.flatMap(({ broker, log }) =>
    lost.broker(broker) ? (batchOf(log, finding) ?? []) : [],
  );
  if (batch === undefined) return null;
  const isWiped = ({ broker, loadedAt }: ReplicaShadow): boolean =>
    disks.wipeOf(broker, loadedAt) !== null;
  const holders = replicas.filter((replica) => replica.log.has(batch) && !isWiped(replica));
  if (holders.some(({ broker }) => !lost.broker(broker))) return null;
  const index = committed.log.indexOf(batch.baseOffset);
  const isExisting = batch.existing !== undefined;
  if (committed.log.has(batch) && (isExisting || committed.acknowledged[index])) {
    const topic = facts.topics.find(({ name }) => name === partition.topic);
    const { minInsyncReplicas = 1, replicationFactor = 1 } = topic ?? {};
    const required = Math.min(minInsyncReplicas, replicationFactor, assigned?.length ?? 1);
    if (!isExisting && (committed.copies[index] ?? 1) < required) return null;
    const neverHadIt = (replica: ReplicaShadow): boolean =>
      !lost.broker(replica.broker) && !replica.hasLost(batch) && !isWiped(replica);
    if (replicas.some((one) => state && isElectable(state, one.broker) && neverHadIt(one)))
      return null;
  }
  const nodes = replicas.flatMap(
    ({ broker, log }) => (log.has(batch) && lost.broker(broker)) || [],
  );
  const offset = finding.offset ?? batch.baseOffset;
  return `${goneForGood(nodes)}, and no other broker has offset ${offset} of ${partition.name}`;
}

/** The batch with the finding's record, or with its existing data. With acks=0, the offset is unknown. */
function batchOf(log: ReplicaLog, { offset, record }: Subject): RecordBatch | null {
  const there = offset === undefined ? null : log.batchAt(offset);
  if (record === undefined) return there?.existing === undefined ? null : there;
  const values: (string | null)[] = [record, bytesOf(record)];
  const hasRecord = ({ records }: RecordBatch): boolean =>
    records.some((one) => values.includes(identityOf(one)));
  return (there !== null && hasRecord(there) ? there : log.batches.findLast(hasRecord)) ?? null;
}
