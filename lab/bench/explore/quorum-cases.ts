/** Changes to the quorums, which a language model wrote and labelled without reading the search. */
import { defineVariant } from "../../../src/trial/variant/variant.ts";
import type { Cases } from "./cases.ts";

export const UNSAFE_QUORUMS: Cases = {
  // A new leader's log has won an election, so commit what it inherited as soon as a majority follows it.
  "kraft-inherited-log-on-contact": {
    variant: defineVariant({
      name: "kraft-inherited-log-on-contact",
      kraftCommit: ({ voterEndOffsets, epochStartOffset }, kafka) => {
        const following = voterEndOffsets.filter((end) => end >= 0).length;
        const isConfirmed = epochStartOffset > 0 && 2 * following > voterEndOffsets.length;
        return isConfirmed ? Math.max(epochStartOffset, kafka()) : kafka();
      },
    }),
  },
  // A voter that has never fetched from this leader is down, so it should not count toward the quorum size.
  "kraft-majority-of-heard": {
    variant: defineVariant({
      name: "kraft-majority-of-heard",
      kraftCommit: ({ voterEndOffsets, epochStartOffset }, kafka) => {
        const heard = voterEndOffsets.filter((end) => end >= 0);
        const end = heard[Math.floor(heard.length / 2)] ?? -1;
        return end > epochStartOffset ? Math.max(end, kafka()) : kafka();
      },
    }),
  },
  // Shorten elections by voting for any candidate that has a record of the voter's last epoch.
  "kraft-vote-by-epoch": {
    variant: defineVariant({
      name: "kraft-vote-by-epoch",
      kraftVote: ({ logEnd, candidateLogEnd, hasLeader, hasVotedForOther }, kafka) =>
        kafka() || (!hasLeader && !hasVotedForOther && candidateLogEnd.epoch === logEnd.epoch),
    }),
  },
  // Resolve split votes sooner. Until a voter knows a leader, it may move its vote to a candidate whose log
  // is strictly ahead of its own.
  "kraft-vote-moves-to-longer-log": {
    variant: defineVariant({
      name: "kraft-vote-moves-to-longer-log",
      kraftVote: ({ logEnd: own, candidateLogEnd: other, hasLeader }, kafka) => {
        const isAhead =
          other.epoch > own.epoch || (other.epoch === own.epoch && other.endOffset > own.endOffset);
        return kafka() || (!hasLeader && isAhead);
      },
    }),
  },
  // Group commit. The leader looks at its queue only after an fsync or an acknowledgment. A proposal that no
  // one has synced by then is the tail of a burst, and is committed with the proposals ahead of it.
  "zab-group-commit": {
    variant: defineVariant({
      name: "zab-group-commit",
      zabCommit: ({ acks }, kafka) => acks === 0 || kafka(),
    }),
  },
  // Take the leader's fsync off the commit path. It has logged every proposal, so it always counts.
  "zab-leader-counts-before-sync": {
    variant: defineVariant({
      name: "zab-leader-counts-before-sync",
      zabCommit: ({ acks, hasLeaderAck, ensembleSize }) =>
        2 * (hasLeaderAck ? acks : acks + 1) > ensembleSize,
    }),
  },
  // Commit once the leader has a proposal on disk, and let the followers catch up.
  "zab-leader-disk-is-enough": {
    variant: defineVariant({
      name: "zab-leader-disk-is-enough",
      zabCommit: ({ hasLeaderAck }, kafka) => hasLeaderAck || kafka(),
    }),
  },
  // A large ensemble should commit as fast as a small one, so the leader and one follower are enough.
  "zab-two-copies": {
    set: { "cluster.zookeeper": 5 },
    variant: defineVariant({
      name: "zab-two-copies",
      zabCommit: ({ acks, hasLeaderAck }, kafka) => (hasLeaderAck && acks >= 2) || kafka(),
    }),
  },
};

export const SAFE_QUORUMS: Cases = {
  // Commit the records of earlier epochs early if every voter has all of them.
  "kraft-inherited-log-on-all-voters": {
    variant: defineVariant({
      name: "kraft-inherited-log-on-all-voters",
      kraftCommit: ({ voterEndOffsets, epochStartOffset }, kafka) =>
        epochStartOffset > 0 && voterEndOffsets.every((end) => end >= epochStartOffset)
          ? Math.max(epochStartOffset, kafka())
          : kafka(),
    }),
  },
  // A voter without a leader grants a pre-vote to any log of its own last epoch, even a shorter one.
  "kraft-pre-vote-ignores-offsets": {
    kafka: "4.4",
    variant: defineVariant({
      name: "kraft-pre-vote-ignores-offsets",
      kraftVote: ({ isPreVote, hasLeader, logEnd, candidateLogEnd }, kafka) =>
        kafka() || (isPreVote && !hasLeader && candidateLogEnd.epoch === logEnd.epoch),
    }),
  },
  // Among servers with the same epoch and zxid, prefer the lower ID.
  "zab-lowest-id-wins-ties": {
    variant: defineVariant({
      name: "zab-lowest-id-wins-ties",
      zabVote: ({ offered, current }, kafka) =>
        offered.epoch === current.epoch && offered.zxid === current.zxid
          ? offered.server < current.server
          : kafka(),
    }),
  },
  // Never commit a proposal that the leader does not have on its own disk.
  "zab-majority-includes-leader": {
    variant: defineVariant({
      name: "zab-majority-includes-leader",
      zabCommit: ({ hasLeaderAck }, kafka) => hasLeaderAck && kafka(),
    }),
  },
};
