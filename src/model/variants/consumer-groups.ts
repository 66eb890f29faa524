/** Variants for consumer groups on the consumer protocol (KIP-848). */
import type { VariantEntry } from "./entry.ts";

export const CONSUMER_GROUPS_VARIANTS = {
  "revocation-not-awaited": {
    description:
      "The coordinator hands a partition over without waiting for its owner to revoke it",
    source: "KIP-848 [CGP-3]",
    caughtBy: ["OneOwnerPerPartition"],
    tier: 1,
    needs: [],
    concerns: "consumer protocol",
    replaces: { groups: { ownedPartitions: (reported) => reported ?? [] } },
  },
  "revocation-acknowledged-early": {
    description: "A member acknowledges its new assignment before it has revoked what it loses",
    source: "KAFKA-16460 [CGP-43]",
    caughtBy: ["OneOwnerPerPartition"],
    tier: 2,
    needs: [],
    concerns: "consumer protocol",
    replaces: { consumer: { revokesBeforeAcknowledging: () => false } },
  },
  "stale-member-epoch-commits": {
    description: "A consumer group accepts a member's commit whatever its epoch",
    source: "KIP-1251 [CGP-30]",
    caughtBy: ["MemberEpochsFenced"],
    tier: 2,
    needs: [],
    concerns: "consumer protocol",
    replaces: { groups: { acceptsCommit: () => true } },
  },
  "offsets-lost-on-upgrade": {
    description: "A classic group loses its committed offsets when it becomes a consumer group",
    source: "KIP-848 [CGP-60]",
    caughtBy: ["CommittedOffsetsKept"],
    tier: 2,
    needs: ["stop"],
    concerns: "consumer protocol",
    replaces: { groups: { keepsOffsetsOnUpgrade: () => false } },
  },
  "released-partitions-not-assigned": {
    description:
      "A member in the current epoch never gets the partitions that others release later",
    source: "KIP-848 [CGP-13]",
    caughtBy: ["Convergence", "GroupRequestsApplied"],
    tier: 1,
    needs: [],
    concerns: "consumer protocol",
    replaces: { groups: { isReconciled: (group, { epoch }) => epoch === group.assignmentEpoch } },
  },
} as const satisfies { readonly [id: string]: VariantEntry };
