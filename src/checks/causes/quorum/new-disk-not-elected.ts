/**
 * A new disk has a new directory ID. If its broker is unfenced before it has reported that for a replica, the
 * controller takes the replica for offline, and the report starts no election [BRK-16].
 */
import { brokerName } from "../../../observe/state/roles.ts";
import { NO_LEADER } from "../../../protocol/constants.ts";
import type { Micros, PartitionShadow, Waiver } from "../cause.ts";
import { defineCause, STALLED, time } from "../cause.ts";
import { Disks } from "../shared/disks.ts";

export const NEW_DISK_NOT_ELECTED = defineCause({
  name: "new-disk-not-elected",
  clause: "K-35",
  reason: "the controller holds no election when a broker reports its new disk",
  fact: "a broker was unfenced for the first time with a new disk, and a partition that only this broker can lead stayed without a leader",
  reach: "that partition, until it has a leader",
  waives: [...STALLED, "FencedLeadersReplaced"],
  bug: {
    summary:
      "A partition whose last replica returns with a new disk stays offline until something else starts an election.",
    versions: { on: ["3.9", "4.4"], with: "KRaft" },
    harm: "leaves a partition offline",
    scenario: "docs/finds/new-disk-not-elected.yaml",
    evidence: "real",
    command: "trial run new-disk-not-elected --seed 1 --real",
    needs: { features: { kraft: true }, releases: { from: "3.7" } },
    isOnlyReal: true,
  },
  watch({ observers, shadow, use, waive }) {
    const disks = use(Disks);
    const open = new Map<PartitionShadow, Waiver[]>();
    const lastLeaders = new Map<PartitionShadow, number>();
    /** By broker, when it was last unfenced. */
    const unfencedAt = new Map<number, Micros>();
    /** The brokers that the current commit unfences with a new disk, and when they got that. */
    const returning = new Map<number, Micros>();
    shadow.view.onRegistration((broker, isLive, at) => {
      if (!isLive) return;
      const wipedAt = disks.wipedSince(brokerName(broker), unfencedAt.get(broker) ?? -1);
      if (wipedAt !== null) returning.set(broker, wipedAt);
      unfencedAt.set(broker, at);
    });
    shadow.onStateWritten((partition, { state, at }) => {
      if (state.leader === NO_LEADER) return;
      lastLeaders.set(partition, state.leader);
      for (const waiver of open.get(partition) ?? []) waiver.close(at);
      open.delete(partition);
    });
    const waitsFor = (partition: PartitionShadow, broker: number): boolean => {
      const { leader, isr = [], eligible = [] } = partition.state ?? {};
      const isLastKnown =
        isr.length + eligible.length === 0 && lastLeaders.get(partition) === broker;
      return leader === NO_LEADER && (isr.includes(broker) || isLastKnown);
    };
    observers.on("MetadataCommitted", (_o, _node, at) => {
      for (const [broker, wipedAt] of returning) {
        for (const partition of shadow.partitions) {
          if (open.has(partition) || !waitsFor(partition, broker)) continue;
          const because = `broker ${broker} got a new disk at ${time(wipedAt)}, and was unfenced at ${time(at)} without being elected for ${partition.name}`;
          open.set(partition, [
            waive({ at, because, partition }),
            waive({ at, because, checks: ["FencedLeadersReplaced"] }),
          ]);
        }
      }
      returning.clear();
    });
  },
});
