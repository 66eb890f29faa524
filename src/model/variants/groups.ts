/** Variants for consumer groups: the coordinator, assignors and members. */

import { lastOffset } from "../../protocol/records.ts";
import { type Assign, dealRanges } from "../clients/consumer/group/assignors.ts";
import { assignSticky, ownedBy } from "../clients/consumer/group/sticky-assignor.ts";
import { STRATEGIES } from "../clients/consumer/group/strategies.ts";
import type { VariantEntry } from "./entry.ts";

/** Computes each range's start without the extra partitions of earlier members. */
const assignOverlapping: Assign = (counts, members) =>
  dealRanges(counts, members, (share, _extra, place) => share * place);

/** A partition goes to its new owner while the old one still has it. */
const assignAtOnce: Assign = (counts, members) => assignSticky(counts, members, ownedBy).assignment;

export const GROUPS_VARIANTS = {
  "offset-commit-before-replication": {
    description: "The coordinator acknowledges a commit before it is replicated",
    source: "[GRP-4]",
    caughtBy: ["CoordinatorWritesReplicated", "CommittedOffsetsKept"],
    tier: 1,
    needs: [],
    replaces: { groups: { acksOfCommit: () => 1 } },
  },
  "offsets-loaded-to-high-watermark": {
    description:
      "A new coordinator reads the offsets up to its high watermark, not to the end of its log",
    source: "[GRP-60]",
    caughtBy: ["CoordinatorLoadsWholeLog", "CommittedOffsetsKept"],
    tier: 2,
    needs: ["kill"],
    replaces: { groups: { endToLoad: ({ highWatermark }) => highWatermark } },
  },
  "offsets-of-active-groups-expire": {
    description: "Offsets expire by age even while the group is active",
    source: "KAFKA-4682, KAFKA-8069, KAFKA-13636 [GRP-54]",
    caughtBy: ["CommittedOffsetsKept"],
    tier: 1,
    needs: [],
    replaces: { groups: { keepsOffsetsInUse: () => false } },
  },
  "offset-commit-unfenced": {
    description: "The coordinator accepts commits from members of an old generation",
    source: "[GRP-50]",
    caughtBy: ["GroupRequestsFenced", "CommitsFenced"],
    tier: 2,
    needs: ["pause"],
    replaces: { groups: { fencesCommits: () => false } },
  },
  "coordinator-not-unloaded": {
    description:
      "A broker keeps coordinating groups after it stops leading their offsets partition",
    source: "KAFKA-9235 [GRP-61]",
    caughtBy: ["CoordinatorsFollowLeaders", "OneCoordinatorPerEpoch"],
    tier: 2,
    needs: ["stop"],
    replaces: { groups: { unloadsLost: () => false } },
  },
  "expired-members-stay": {
    description: "A member whose session has expired stays in the group and keeps its partitions",
    source: "KAFKA-7610 [GRP-47]",
    caughtBy: ["SilentMembersRemoved", "Convergence"],
    tier: 1,
    needs: ["kill"],
    replaces: { groups: { removesSilentMembers: () => false } },
  },
  "eager-member-keeps-partitions": {
    description: "An eager member joins the next generation without revoking its partitions",
    source: "KAFKA-14196 [GRP-80]",
    caughtBy: ["OneOwnerPerPartition"],
    tier: 1,
    needs: ["kill"],
    replaces: { consumer: { revokesBeforeJoining: () => false } },
  },
  "cooperative-hands-over-at-once": {
    description:
      "A partition is assigned to its new owner in the same rebalance that revokes it from the old one",
    source: "KAFKA-13406, KAFKA-14639 [GRP-73]",
    caughtBy: ["OneOwnerPerPartition", "AssignmentsValid"],
    tier: 1,
    needs: ["kill"],
    replaces: {
      consumer: {
        assignorOf: (name) =>
          name === "cooperative-sticky" ? assignAtOnce : STRATEGIES[name].assign,
      },
    },
  },
  "ranges-overlap": {
    description: "The range assignor ignores the extra partitions of earlier members",
    source: "[GRP-70]",
    caughtBy: ["OneOwnerPerPartition", "AssignmentsValid"],
    tier: 1,
    needs: [],
    replaces: {
      consumer: {
        assignorOf: (name) => (name === "range" ? assignOverlapping : STRATEGIES[name].assign),
      },
    },
  },
  "auto-commit-ahead": {
    description: "The consumer commits records that it has fetched but not returned",
    source: "KAFKA-2942 [CON-6]",
    caughtBy: ["CommitsAtPosition", "CommitsFollowReading"],
    tier: 1,
    needs: [],
    replaces: {
      consumer: {
        offsetToCommit: (position, fetched) => {
          const last = fetched.at(-1);
          return last === undefined ? position : lastOffset(last) + 1;
        },
      },
    },
  },
  "committed-offset-ignored": {
    description:
      "A partition's new owner uses its reset policy although the group has a committed offset",
    source: "[CON-1, CON-9]",
    caughtBy: ["CommitsFollowReading"],
    tier: 1,
    needs: ["kill"],
    replaces: { consumer: { beginsAtCommitted: () => false } },
  },
  "added-partitions-unnoticed": {
    description: "The group leader does not notice added partitions",
    source: "[GRP-85]",
    caughtBy: ["PartitionChangesRebalance", "Convergence"],
    tier: 1,
    needs: [],
    replaces: { consumer: { noticesAddedPartitions: () => false } },
  },
  "generation-not-loaded": {
    description: "A new coordinator restarts a group's generations from 0",
    source: "[GRP-60]",
    caughtBy: ["GroupSteps", "CoordinatorLoadsWholeLog"],
    tier: 1,
    needs: ["kill"],
    concerns: "group",
    replaces: { groups: { generationLoaded: () => 0 } },
  },
  "tombstones-not-written": {
    description: "A coordinator removes offsets and groups only from its memory",
    source: "[GRP-54], [GRP-55]",
    caughtBy: ["RemovalsLogged"],
    tier: 2,
    needs: [],
    concerns: "group",
    replaces: { groups: { writesTombstones: () => false } },
  },
} as const satisfies { readonly [id: string]: VariantEntry };
