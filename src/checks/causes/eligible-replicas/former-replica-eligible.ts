/**
 * A replica that is removed while the ISR is too small stays eligible, although it deletes its log
 * [ELR-3]. If it is added back, it can be elected while it is still empty.
 */
import type { CheckName, Micros, PartitionShadow, StateWrite, Waiver } from "../cause.ts";
import { defineCause, LACKS, time } from "../cause.ts";
import { LAST_REPLICA_LOST_RECORDS } from "../disks/last-replica-lost-records.ts";
import { Disks } from "../shared/disks.ts";

interface Former {
  readonly at: Micros;
  readonly waiver: Waiver;
}

export const FORMER_REPLICA_ELIGIBLE = defineCause({
  name: "former-replica-eligible",
  clause: "K-31",
  reason: "a removed replica stayed eligible for leadership",
  fact: "a replica that was removed while the ISR was too small stays eligible without its log, and can be elected once it is added back",
  reach:
    "the partition from the first offset that the new leader lacks, until all replicas are in sync again",
  waives: LACKS,
  bug: {
    summary:
      "A broker that is removed from a partition stays in its eligible leader replicas, and can be elected with an empty log once it is added back.",
    versions: { from: "4.1", to: "4.4" },
    harm: "loses a whole partition",
    scenario: "scenarios/claims/K-31-rebuilt.yaml",
    evidence: "real",
    command: "trial compare former-replica-eligible --kafka 4.4",
    needs: {
      features: { kraft: true, eligibleLeaderReplicas: true, onlyReplicasAreEligible: false },
      replicas: 2,
      has: ["min-isr-above-one"],
      actions: ["reassign"],
    },
  },
  watch({ shadow, registry, use, waive }) {
    const disks = use(Disks);
    const formers = new Map<PartitionShadow, Map<number, Former>>();
    shadow.onStateWritten((partition, { state, before, at, agreed }) => {
      const { isr, leader, eligible = [] } = state;
      const known = formers.get(partition) ?? new Map<number, Former>();
      const elected = known.get(leader);
      if (elected !== undefined && isr.length === 1 && !before?.isr.includes(leader)) {
        const because =
          `broker ${leader} was removed from ${partition.name} at ${time(elected.at)} but stayed eligible for leadership; ` +
          `it was added back and elected at ${time(at)}, before it had caught up`;
        const extent = { at, because, partition, from: agreed[leader] ?? 0 };
        const span = { epochs: state.leaderEpoch - 1, untilInSync: true };
        const wipe = wipeOfOnlyCopy(partition, before, disks);
        if (wipe === null) waive({ ...extent, ...span });
        else registry.open(LAST_REPLICA_LOST_RECORDS, { ...extent, ...span, because: wipe });
      }
      for (const [id, { waiver }] of known) {
        if (eligible.includes(id)) continue;
        waiver.close(at);
        known.delete(id);
      }
      for (const id of eligible) {
        if (known.has(id) || partition.assigned?.includes(id) !== false) continue;
        const because = `broker ${id} was removed from ${partition.name} at ${time(at)} but is still eligible for leadership`;
        const checks: CheckName[] = ["EligibleReplicasComplete"];
        const extent = { at, because, partition, brokers: [id], checks };
        known.set(id, { at, waiver: waive(extent) });
        formers.set(partition, known);
      }
    });
  },
});

/**
 * Describes the wipe that destroyed the last leader's log, if no other replica was a candidate. The election
 * of an empty replica then has nothing left to lose.
 */
function wipeOfOnlyCopy(
  partition: PartitionShadow,
  before: StateWrite["before"],
  disks: Disks,
): string | null {
  const { newestLeader: last, name } = partition;
  if (last === null) return null;
  const wipe = disks.wipedSince(`b${last.broker}`, last.terms.at(-1)?.at ?? 0);
  const end = partition.committed.log.end;
  const hasCopy = (id: number): boolean =>
    id !== last.broker && partition.replica(id).log.end >= end;
  if (wipe === null || [...(before?.isr ?? []), ...(before?.eligible ?? [])].some(hasCopy))
    return null;
  return `the disk of broker ${last.broker} was wiped at ${time(wipe)}; it was the last leader of ${name}, and no other candidate had its records`;
}
