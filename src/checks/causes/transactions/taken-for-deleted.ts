/** A coordinator cannot tell a deleted partition from one that it has not heard of yet. */
import { defineCause } from "../cause.ts";
import { MISSING_MARKER, watchMissingMarkers } from "../shared/hanging.ts";

export const TAKEN_FOR_DELETED = defineCause({
  name: "taken-for-deleted",
  fact: "a coordinator with stale metadata considered a partition deleted, and wrote no marker to it",
  ...MISSING_MARKER,
  remedies: ["newer-release"],
  bug: {
    summary:
      "A transaction coordinator with stale metadata writes no marker to a partition that it does not know, which leaves the transaction open.",
    versions: { on: ["3.9"] },
    harm: "breaks a transaction's atomicity",
    evidence: "real",
    command: "trial compare taken-for-deleted",
    needs: { has: ["transactions"] },
  },
  watch: (context) => watchMissingMarkers(context, "partition"),
});
