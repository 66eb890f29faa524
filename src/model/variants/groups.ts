/** Variants of consumer groups: coordinator, assignors, members. */

import { lastOffset } from "../../protocol/records.ts";
import { type Assign, dealRanges } from "../clients/consumer/group/assignors.ts";
import { assignSticky, ownedBy } from "../clients/consumer/group/sticky-assignor.ts";
import { STRATEGIES } from "../clients/consumer/group/strategies.ts";
import type { VariantEntry } from "./entry.ts";

/** Where a range begins does not count what members before it got more. */
const assignOverlapping: Assign = (counts, members) =>
  dealRanges(counts, members, (share, _extra, place) => share * place);

/** A partition goes to its new owner while the old one still has it. */
const assignAtOnce: Assign = (counts, members) => assignSticky(counts, members, ownedBy).assignment;

export const GROUPS_VARIANTS = {
  "offset-commit-before-replication": {
    description: "The coordinator acknowledges a commit that only it has written",
    source: "[GRP-4]",
    caughtBy: ["CommittedOffsetsKept"],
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
    description: "Offsets expire by their age also while the group reads",
    source: "KAFKA-4682, KAFKA-8069, KAFKA-13636 [GRP-54]",
    caughtBy: ["CommittedOffsetsKept"],
    tier: 1,
    needs: [],
    replaces: { groups: { keepsOffsetsInUse: () => false } },
  },
  "offset-commit-unfenced": {
    description: "The coordinator takes commits of members whose generation is over",
    source: "[GRP-50]",
    caughtBy: ["CommitsFenced"],
    tier: 2,
    needs: ["pause"],
    replaces: { groups: { fencesCommits: () => false } },
  },
  "coordinator-not-unloaded": {
    description: "A broker that lost a partition of the offsets topic goes on as its coordinator",
    source: "KAFKA-9235 [GRP-61]",
    caughtBy: ["OneCoordinatorPerEpoch"],
    tier: 2,
    needs: ["stop"],
    replaces: { groups: { unloadsLost: () => false } },
  },
  "expired-members-stay": {
    description: "A member whose session has ended keeps its place, and its partitions",
    source: "KAFKA-7610 [GRP-47]",
    caughtBy: ["Convergence"],
    tier: 1,
    needs: ["kill"],
    replaces: { groups: { removesSilentMembers: () => false } },
  },
  "eager-member-keeps-partitions": {
    description: "A member joins the next generation without having given up its partitions",
    source: "KAFKA-14196 [GRP-80]",
    caughtBy: ["OneOwnerPerPartition"],
    tier: 1,
    needs: ["kill"],
    replaces: { consumer: { givesUpBeforeJoining: () => false } },
  },
  "cooperative-hands-over-at-once": {
    description:
      "A partition goes to its new owner in the round in which the old one has to give it up",
    source: "KAFKA-13406, KAFKA-14639 [GRP-73]",
    caughtBy: ["OneOwnerPerPartition"],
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
    description: "The range assignor forgets that the members before had one partition more",
    source: "[GRP-70]",
    caughtBy: ["OneOwnerPerPartition"],
    tier: 1,
    needs: [],
    replaces: {
      consumer: {
        assignorOf: (name) => (name === "range" ? assignOverlapping : STRATEGIES[name].assign),
      },
    },
  },
  "auto-commit-ahead": {
    description: "The consumer commits records that it has fetched and not handed out",
    source: "KAFKA-2942 [CON-6]",
    caughtBy: ["CommitsFollowReading"],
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
    description: "A new owner begins by its reset policy although its group has committed",
    source: "[CON-1, CON-9]",
    caughtBy: ["CommitsFollowReading"],
    tier: 1,
    needs: ["kill"],
    replaces: { consumer: { beginsAtCommitted: () => false } },
  },
  "added-partitions-unnoticed": {
    description: "The leader of a group does not look out for partitions that are added",
    source: "[GRP-85]",
    caughtBy: ["Convergence"],
    tier: 1,
    needs: [],
    replaces: { consumer: { noticesAddedPartitions: () => false } },
  },
  "generation-not-loaded": {
    description: "A coordinator that takes a group over counts its generations from the start",
    source: "[GRP-60]",
    caughtBy: ["GroupSteps"],
    tier: 1,
    needs: ["kill"],
    concerns: "group",
    replaces: { groups: { generationLoaded: () => 0 } },
  },
} as const satisfies { readonly [id: string]: VariantEntry };
