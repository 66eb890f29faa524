/** Log recovery checks each segment, but not that it ends where the next one starts. */
import { defineCause, LACKS, LOGS_DIFFER, MISSED, SKIPS, STALLED } from "../cause.ts";
import { watchHoles } from "../shared/holes.ts";

export const GAP_BETWEEN_SEGMENTS = defineCause({
  name: "gap-between-segments",
  clause: "C-1",
  reason: "log recovery missed a gap between two segments",
  fact: "a power loss took the unflushed end of a rolled segment but left the next segment, on a disk that honored every sync",
  reach: "the lost records, until all replicas are in sync again",
  remedies: ["flush"],
  waives: [...LACKS, ...LOGS_DIFFER, ...STALLED, ...SKIPS, ...MISSED],
  bug: {
    summary:
      "A broker that loses power just after a segment has rolled can recover with a gap before the new segment. It rejoins the ISR without those records, and skips them once it leads.",
    versions: { on: ["3.9", "4.4"] },
    harm: "loses acknowledged records",
    scenario: "docs/finds/gap-between-segments.yaml",
    evidence: "real",
    command: "trial run gap-between-segments --seed 1 --real",
    needs: { replicas: 2 },
  },
  watch: (context) => watchHoles(context, "sound"),
});
