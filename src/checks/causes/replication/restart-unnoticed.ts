/** A broker that restarts without leaving the ISR never has to catch up. */
import type { CheckName, ReplicaShadow, Waiver, Watch } from "../cause.ts";
import { defineCause, LACKS, LOGS_DIFFER, STALLED, time } from "../cause.ts";
import { hasDivergedReplica } from "../shared/divergence.ts";
import { watchEpochStarts } from "../shared/epoch-starts.ts";
import { type MemberLoss, Replicas } from "../shared/replicas.ts";

export const RESTART_UNNOTICED = defineCause({
  name: "restart-unnoticed",
  clause: "C-1d",
  reason: "the controller missed a broker's restart",
  fact: "a broker lost records and registered again before any controller noticed that it had been down",
  reach:
    "the partition from the first lost offset, in leader epochs up to the current one; earlier offsets whose epoch its cache forgets; stalls while the replicas' logs differ",
  remedies: ["flush", "newer-release"],
  waives: [...LACKS, ...LOGS_DIFFER, ...STALLED],
  bug: {
    summary:
      "A broker that loses records and registers again during a controller failover stays in the ISR.",
    versions: "up to 3.9",
    harm: "loses acknowledged records",
    evidence: "upstream",
    ticket: "KAFKA-18106",
    needs: {
      features: [{ kraft: false }, { registrationLeavesIsr: false, eligibleLeaderReplicas: false }],
      replicas: 2,
    },
  },
  watch(context) {
    const replicas = context.use(Replicas);
    /** The failure of each replica's latest loss that no controller noticed. */
    const unnoticed = new Map<ReplicaShadow, string>();
    replicas.onMemberLoss((loss) => {
      if (loss.partition.assigned?.length === 1) return;
      const waiver = waiveUnnoticed(context, loss);
      if (waiver !== undefined) unnoticed.set(loss.partition.replica(loss.broker), loss.cause);
      return waiver;
    });
    watchEpochStarts(context, (partition, broker, offset) => {
      const lost = replicas.lostBy(partition, broker, offset);
      return lost === unnoticed.get(partition.replica(broker)) ? lost : null;
    });
  },
});

/**
 * Opens the waivers for a broker that lost records in a restart that no controller noticed. It
 * may continue in its leader epoch, in which other replicas hold different records at the same
 * offsets:
 *
 * 1. Broker 1 leads in epoch 3, and broker 2 has copied offsets 0 to 99.
 * 2. Broker 1 loses 90 to 99 in a power loss, and is back before a controller has seen it go.
 * 3. It appends new records at 90 to 99, again in epoch 3.
 * 4. Broker 2 fetches at 100 after epoch 3, which looks consistent. It keeps the old records.
 *
 * Truncation by epoch cannot repair that, so the waiver for missing and differing records does
 * not close. It is limited to offsets from 90 on and to epochs up to 3 instead, which prevents it
 * from covering what later leaders write. The waiver for stalls applies only while some log
 * differs from the leader's, and closes when all replicas are in sync. See story
 * `42-restart-unnoticed`.
 */
export function waiveUnnoticed({ use, waive }: Watch, loss: MemberLoss): Waiver | undefined {
  const { partition, broker, from, cause, isr } = loss;
  const replicas = use(Replicas);
  const back = replicas.restarts.unnoticedSince(broker, loss.lostAt);
  if (back === null || replicas.isWipedAlone(partition, broker)) return;
  const registered = replicas.restarts.registered.get(broker) ?? back;
  const because =
    `${cause}; it registered again at ${time(registered)} before any controller noticed, so ` +
    `it stayed in the ISR [${isr.join(", ")}]`;
  const extent = { at: loss.extent.at, because, partition, from };
  const isReached = (): boolean => hasDivergedReplica(partition);
  waive({ ...extent, checks: STALLED, isReached, untilInSync: true });
  const epochs = partition.state?.leaderEpoch ?? 0;
  const checks: CheckName[] = [...LACKS, ...LOGS_DIFFER];
  return waive({ ...extent, epochs, checks });
}
