/** A leader applies `max.message.bytes` to markers, and the coordinator throws when one is rejected. */
import { limitsOnMarker } from "../../invariants/transactions/marker-limits.ts";
import { defineCause } from "../cause.ts";
import { BLOCKED_MARKER, watchBlockedMarkers } from "../shared/blocked-markers.ts";

export const MARKER_TOO_LARGE = defineCause({
  name: "marker-too-large",
  clause: "C-56",
  reason: "max.message.bytes is too small for a transaction marker",
  fact: "a transaction was decided on a topic for which a `max.message.bytes` below the size of a marker had been committed",
  reach: "that partition and the transaction's coordinator, until the transaction completes",
  remedies: ["larger-messages"],
  waives: BLOCKED_MARKER,
  bug: {
    summary:
      "If max.message.bytes rejects a transaction's marker, the coordinator throws and never sends it again.",
    versions: { on: ["4.4"] },
    harm: "blocks a transactional ID",
    scenario: "docs/finds/marker-too-large.yaml",
    evidence: "real",
    command: "trial run marker-too-large --seed 1 --real",
    needs: { has: ["transactions", "tiny-batches"] },
  },
  watch(context) {
    watchBlockedMarkers(context, (topics) =>
      limitsOnMarker(context.shadow, topics).map(({ partition, maxBytes }) => ({
        partition,
        clause: `which max.message.bytes=${maxBytes} does not allow`,
      })),
    );
  },
});
