/** The unsafe changes that `trial explore` refutes, and some to the quorums, which it does not search. */
import { defineVariant } from "../../../src/trial/variant/variant.ts";
import { type Cases, UNSAFE } from "../explore/cases.ts";

export const UNSAFE_CHANGES: Cases = {
  ...UNSAFE,
  "kraft-commits-alone": {
    variant: defineVariant({ name: "alone", kraftCommit: ({ logEndOffset }) => logEndOffset }),
  },
  "kraft-votes-for-any-log": { variant: "./examples/variants/vote-for-any-log.ts" },
  "zookeeper-commits-alone": {
    variant: defineVariant({ name: "alone", zabCommit: ({ hasLeaderAck }) => hasLeaderAck }),
  },
};
