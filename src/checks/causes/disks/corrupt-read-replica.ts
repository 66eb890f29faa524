/**
 * A follower does not check the batches that it serves, and a corrupt one does not take it out of the ISR
 * [LOG-16]. The leader therefore keeps sending the consumers of that rack to it (KIP-392).
 */
import type { PartitionShadow, ReplicaShadow, Subject, Waiver } from "../cause.ts";
import { defineCause, mapIn, time } from "../cause.ts";
import { Disks } from "../shared/disks.ts";

/** The details of EverybodyGoesOn for such a consumer, and for its group, which has no error of its own. */
const BLOCKED_READS: readonly (string | undefined)[] = ["read:CORRUPT_MESSAGE", "read:null"];

export const CORRUPT_READ_REPLICA = defineCause({
  name: "corrupt-read-replica",
  clause: "C-1",
  reason: "a batch is corrupt on the follower that a consumer reads from",
  fact: "a follower's disk has failed, and a consumer has fetched a corrupt batch from that follower",
  reach:
    "the progress of that partition's consumers, while the follower is in the ISR and has neither served nor deleted that offset",
  remedies: ["read-from-leader"],
  waives: ["EverybodyGoesOn"],
  watch({ observers, shadow, use, waive }) {
    const disks = use(Disks);
    /** By follower, then by the offset that it could not serve. */
    const open = new Map<ReplicaShadow, Map<number, Waiver>>();
    observers.onStep("CorruptBatchFetched", (step, node, at) => {
      const { broker, fetchOffset } = step;
      const partition = shadow.partition(step.topic, step.partition);
      const replica = partition.replica(broker);
      if (replica.role !== "follower" || open.get(replica)?.has(fetchOffset)) return;
      const failure = disks.failureOf(broker, node);
      if (failure === null) return;
      const because = `${failure}, and at ${time(at)} a consumer could not read offset ${fetchOffset} of ${partition.name} from that follower`;
      const isReached = (_: PartitionShadow | null, finding?: Subject): boolean =>
        BLOCKED_READS.includes(finding?.detail) &&
        partition.state?.isr.includes(broker) === true &&
        replica.logStartOffset <= fetchOffset;
      mapIn(open, replica).set(fetchOffset, waive({ at, because, partition, isReached }));
    });
    observers.on("FetchServed", (o, _node, at) => {
      if (open.size === 0) return;
      const waivers = open.get(shadow.partition(o.topic, o.partition).replica(o.broker));
      for (const [offset, waiver] of waivers ?? []) {
        if (offset < o.fetchOffset || offset > o.lastOffset) continue;
        waiver.close(at);
        waivers?.delete(offset);
      }
    });
  },
});
