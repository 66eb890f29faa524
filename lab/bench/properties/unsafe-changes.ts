/** Changes to Kafka that lose or replace records. An exhaustive search refutes those of replication. */
import type { ClusterChoices, SettingChoices } from "../../../src/fast-check.ts";
import type { LeaderInput } from "../../../src/model/variants/custom/decisions.ts";
import type { Variant } from "../../../src/trial/variant/variant.ts";

export interface UnsafeChange {
  readonly settings?: SettingChoices;
  /** Set if only some clusters have what the change is about. */
  readonly cluster?: ClusterChoices;
  readonly decisions?: Omit<Variant, "name">;
}

const WITH_ELR = { kafka: "4.4" };

function smallestEnd({ replicas }: LeaderInput, members: readonly number[]): number {
  const counted = replicas.filter(({ broker }) => members.includes(broker));
  return Math.min(...counted.map(({ logEndOffset }) => logEndOffset));
}

export const UNSAFE_CHANGES: { readonly [name: string]: UnsafeChange } = {
  "before-kip-101": {
    decisions: {
      truncate: ({ event, highWatermark }, kafka) => (event === "lead" ? kafka() : highWatermark),
    },
  },
  "without-kip-279": {
    decisions: {
      detectDivergence: ({ leaderEpochEnd, fetchOffset }) => leaderEpochEnd.endOffset < fetchOffset,
      truncateDiverged: ({ leaderEpochEnd, logEndOffset }) =>
        Math.min(leaderEpochEnd.endOffset, logEndOffset),
    },
  },
  majority: {
    decisions: {
      highWatermark: ({ replicas }) =>
        replicas.map(({ logEndOffset }) => logEndOffset).sort((a, b) => b - a)[
          Math.floor(replicas.length / 2)
        ] as number,
    },
  },
  "early-shrink": {
    decisions: {
      highWatermark(leader, kafka) {
        const { isr, proposedIsr, minIsr } = leader;
        const isShrinking = proposedIsr !== null && proposedIsr.length < isr.length;
        return isShrinking && proposedIsr.length >= minIsr
          ? smallestEnd(leader, proposedIsr)
          : kafka();
      },
    },
  },
  "pending-expansion": {
    decisions: {
      highWatermark: (leader) =>
        leader.isr.length < leader.minIsr ? leader.highWatermark : smallestEnd(leader, leader.isr),
    },
  },
  "without-kip-903": { cluster: WITH_ELR, decisions: { admitToIsr: ({ isActive }) => isActive } },
  "unclean-restart-elr": { cluster: WITH_ELR, decisions: { stayEligible: () => true } },
  "commit-below-min-isr": {
    cluster: WITH_ELR,
    decisions: {
      highWatermark: (leader, kafka) =>
        leader.isr.length >= leader.minIsr
          ? kafka()
          : smallestEnd(leader, [...leader.isr, ...(leader.proposedIsr ?? [])]),
    },
  },
  "unclean-election": { settings: { "unclean.leader.election.enable": true } },
  "acks-1": { settings: { acks: 1 } },
  // These two need a loss of data that Kafka does not promise to survive, so mixed faults cannot refute them.
  "last-replica": { cluster: { kafka: "3.9" } },
  "min-isr-1": { settings: { "min.insync.replicas": 1 } },
  "kraft-commits-alone": { decisions: { kraftCommit: ({ logEndOffset }) => logEndOffset } },
  "kraft-votes-for-any-log": {
    decisions: { kraftVote: ({ hasLeader, hasVotedForOther }) => !hasLeader && !hasVotedForOther },
  },
  "zookeeper-commits-alone": { decisions: { zabCommit: ({ hasLeaderAck }) => hasLeaderAck } },
};
