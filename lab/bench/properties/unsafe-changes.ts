/** The unsafe changes that `trial explore` refutes. */
import { defineVariant } from "../../../src/trial/variant/variant.ts";
import { type Cases, UNSAFE } from "../explore/cases.ts";
import { UNSAFE_QUORUMS } from "../explore/quorum-cases.ts";

export const UNSAFE_CHANGES: Cases = {
  ...UNSAFE,
  ...UNSAFE_QUORUMS,
  "kraft-commits-alone": {
    variant: defineVariant({ name: "alone", kraftCommit: ({ logEndOffset }) => logEndOffset }),
  },
  "kraft-votes-for-any-log": { variant: "./examples/variants/vote-for-any-log.ts" },
  "zookeeper-commits-alone": {
    variant: defineVariant({ name: "alone", zabCommit: ({ hasLeaderAck }) => hasLeaderAck }),
  },
};
