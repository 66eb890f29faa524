/** Kafka does not replace a node that never returns, so whatever needs that node stays blocked. */
import type { OFFSETS_TOPIC as OffsetsTopic } from "../../../model/protocol/internal-topics.ts";
import type { ClusterView, PartitionView } from "../../../observe/state/cluster-view.ts";
import { goneForGood } from "../../../observe/state/lost-nodes.ts";
import { isCheck } from "../../catalogue.ts";
import type { KafkaShadow, PartitionShadow, Subject } from "../cause.ts";
import { defineCause, openBatches, STALLED, TRANSACTIONS_TOPIC } from "../cause.ts";

const OFFSETS_TOPIC: typeof OffsetsTopic = "__consumer_offsets";

export const NEEDS_LOST_NODES = defineCause({
  name: "needs-lost-nodes",
  clause: "C-1",
  reason: "Kafka needs nodes that are gone for good",
  fact: "faults with `for: ever` have taken the quorum's majority, every broker, every replica that may lead a partition, or so many that fewer than `min.insync.replicas` are left",
  reach:
    "the cluster without a quorum or a broker; otherwise those partitions, and the sends and transactions that wait for them",
  remedies: ["three-replicas", "another-replica", "more-voters"],
  waives: STALLED,
  watch({ observers, shadow, waive }) {
    let isOpen = false;
    observers.on("FaultStarted", ({ fault }, _node, at) => {
      if (isOpen || !fault.isPermanent) return;
      isOpen = true;
      waive({
        at,
        because: (finding) => whyBlocked(shadow, finding) ?? "",
        isReached: (_, finding) => finding !== undefined && whyBlocked(shadow, finding) !== null,
      });
    });
  },
});

/** These details of Convergence name no partition, although one can hold them up. */
const OF_ANY_PARTITION: readonly (string | undefined)[] = ["sends", "transaction"];

function whyBlocked(shadow: KafkaShadow, finding: Subject): string | null {
  const { view } = shadow;
  const { check, detail, topic, partition, offset = Infinity, excusedAs } = finding;
  const stalled = topic === undefined ? null : shadow.partition(topic, partition ?? 0);
  const isUnread = isCheck(check, "unseen");
  // A record that a partition's final read has passed is missing for another reason.
  if (isUnread && excusedAs === undefined && stalled !== null && isServed(stalled, finding))
    return null;
  const own = (stalled && ofPartition(view, stalled.view)) ?? ofCluster(view);
  if (own !== null) return own;
  if (stalled === null) return OF_ANY_PARTITION.includes(detail) ? ofAnyPartition(view) : null;
  if (isCheck(check, "Convergence") && detail !== "unstable-offset") return null;
  // A transaction needs every partition that it has written to, and so does the next one of its producer.
  if (topic === TRANSACTIONS_TOPIC || topic === OFFSETS_TOPIC || detail === "unstable-offset")
    return ofAnyPartition(view) ?? ofCreation(view);
  const isBehindTransaction = [...openBatches(stalled)].some((one) => one.baseOffset <= offset);
  return isBehindTransaction ? ofCoordinators(view) : null;
}

/** True if a surviving leader has committed the offset, and no open transaction hides it. */
function isServed(partition: PartitionShadow, { offset = Infinity }: Subject): boolean {
  const leader = partition.view.newestLeader;
  if (leader?.role !== "leader" || offset >= leader.highWatermark) return false;
  const isHidden = [...openBatches(partition, offset + 1)].length > 0;
  return !isHidden && leader.highWatermark === leader.logEndOffset;
}

function ofCluster({ lost }: ClusterView): string | null {
  const { majority, brokers, hasAllBrokers } = lost;
  if (majority.length > 0) return `${goneForGood(majority)}, so the quorum has no majority`;
  return hasAllBrokers ? `${goneForGood(brokers)}, so no broker is left` : null;
}

function ofPartition({ lost }: ClusterView, partition: PartitionView): string | null {
  const blockage = lost.blockageOf(partition);
  if (blockage === null) return null;
  const nodes = (partition.assignment?.replicas ?? []).flatMap((id) => lost.broker(id) ?? []);
  const lack =
    blockage === "no-leader"
      ? "no replica that may lead"
      : "fewer replicas than min.insync.replicas";
  return `${goneForGood(nodes)}, so ${partition.name} has ${lack}`;
}

function ofAnyPartition(view: ClusterView): string | null {
  const [first] = view.lost.blocked;
  return first === undefined ? null : ofPartition(view, first);
}

function ofCoordinators(view: ClusterView): string | null {
  const first = view.lost.blocked.find(({ topic }) => topic === TRANSACTIONS_TOPIC);
  return first === undefined ? null : ofPartition(view, first);
}

function ofCreation({ lost }: ClusterView): string | null {
  if (!lost.preventsCreation(TRANSACTIONS_TOPIC)) return null;
  return `${goneForGood(lost.brokers)}, so too few brokers are left to create ${TRANSACTIONS_TOPIC}`;
}
