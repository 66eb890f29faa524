/** Generates questions about a quorum, with variants that nobody has picked. */
import fc from "fast-check";
import type { VariantDecisions } from "../../model/variants/custom/decisions.ts";
import type { Quorum } from "../../scenario/steps/quorum-steps.ts";
import type { Variant } from "../../trial/variant/variant.ts";
import type { QuorumQuestion } from "../quorum/quorum-question.ts";

type Change = Partial<
  Pick<VariantDecisions, "zabVote" | "zabCommit" | "kraftVote" | "kraftCommit">
>;

/** A vote is preferred by a ranking of some of its fields, and then by the higher or lower ID. */
const zabVotes: fc.Arbitrary<Change> = fc
  .tuple(
    fc.shuffledSubarray(["epoch", "zxid"] as const),
    fc.constantFrom(1, -1),
    fc.constantFrom(1, -1),
  )
  .map(([fields, direction, byId]) => ({
    zabVote({ offered, current }) {
      const field = fields.find((name) => offered[name] !== current[name]);
      if (field === undefined) return byId * (offered.server - current.server) > 0;
      return direction * (offered[field] - current[field]) > 0;
    },
  }));

/** A proposal needs one number of acknowledgments with the leader's, and another without it. */
const zabCommits: fc.Arbitrary<Change> = fc
  .tuple(fc.integer({ min: 1, max: 2 }), fc.integer({ min: 1, max: 3 }))
  .map(([withLeader, without]) => ({
    zabCommit: ({ acks, hasLeaderAck }) => acks >= (hasLeaderAck ? withLeader : without),
  }));

/** A voter skips some of Kafka's conditions, in votes or in pre-votes or in both. */
const kraftVotes: fc.Arbitrary<Change> = fc
  .tuple(
    fc.subarray(["epoch", "offset", "vote", "leader"]),
    fc.subarray([true, false], { minLength: 1 }),
  )
  .map(([skipped, preVotes]) => ({
    kraftVote(
      { logEnd: own, candidateLogEnd: other, isPreVote, hasLeader, hasVotedForOther },
      kafka,
    ) {
      if (!preVotes.includes(isPreVote)) return kafka();
      if (hasLeader && !skipped.includes("leader")) return false;
      if (hasVotedForOther && !skipped.includes("vote")) return false;
      if (own.epoch !== other.epoch && !skipped.includes("epoch")) return other.epoch > own.epoch;
      return skipped.includes("offset") || other.endOffset >= own.endOffset;
    },
  }));

/** The leader commits what some number of voters have, with or without a record of its epoch. */
const kraftCommits: fc.Arbitrary<Change> = fc
  .tuple(fc.integer({ min: 1, max: 3 }), fc.boolean())
  .map(([copies, needsOwnEpoch]) => ({
    kraftCommit({ voterEndOffsets, epochStartOffset, highWatermark }) {
      const end = voterEndOffsets[copies - 1] as number;
      return needsOwnEpoch && end <= epochStartOffset ? highWatermark : end;
    },
  }));

const CHANGES: { readonly [Name in Quorum]: readonly fc.Arbitrary<Change>[] } = {
  zookeeper: [zabVotes, zabCommits],
  kraft: [kraftVotes, kraftCommits],
};

export function quorumQuestions(
  quorum: Quorum,
  sizes: readonly number[],
): fc.Arbitrary<QuorumQuestion> {
  return fc
    .tuple(
      fc.constantFrom(...sizes),
      fc.constantFrom("3.9", "4.0", "4.4"),
      fc.option(fc.oneof(...CHANGES[quorum]), { freq: 4 }),
    )
    .map(([size, kafka, change]) => {
      const variant = change && {
        variant: { name: "generated", ...change } as Variant,
        file: null,
      };
      return { quorum, size, kafka, features: {}, variant, notes: [], doubts: [] };
    });
}
