/**
 * How a violation is attributed to one of the bugs. These rules are model-labelled, and were written after the
 * search, from its violations and the code of each fix. No violation pointed to the other bugs.
 */

export interface Signature {
  readonly check: string;
  readonly observed: RegExp;
  /** The release with the fix on which the first catch is replayed. */
  readonly confirmOn: string;
}

export const SIGNATURES: { readonly [id: string]: Signature } = {
  // The follower has another record at an offset that the leader credits it with.
  "KAFKA-13141": {
    check: "HighWatermarkBelowIsr",
    observed: /raised its high watermark.*(different records there|\(divergence\))/,
    confirmOn: "2.8.2",
  },
  // The cleaner has kept only a record at or above the high watermark.
  "KAFKA-13194": {
    check: "CompactionKeepsLatest",
    observed: /no record of that key follows below its high watermark/,
    confirmOn: "3.6.2",
  },
  // The follower takes the high watermark from the response that tells it to truncate.
  "KAFKA-14704": {
    check: "FollowerHighWatermark",
    observed: /a different record is committed there/,
    confirmOn: "3.6.2",
  },
};
