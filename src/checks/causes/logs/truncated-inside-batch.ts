/** After a truncation inside a batch, the log end offset is above the last record until a restart. */

import { defineCause, REWRITTEN, SKIPS, time } from "../cause.ts";
import { splitBatch } from "../shared/losses.ts";
import { RESTARTED_LOG } from "./restarted-log.ts";

export const TRUNCATED_INSIDE_BATCH = defineCause({
  name: "truncated-inside-batch",
  clause: "C-42",
  reason: "a restart moved a log end offset back to the start of a truncated batch",
  fact: "a follower truncated inside a batch, restarted with a lower log end offset, and was elected",
  reach: "the reused offsets, where another replica may still have the deleted records",
  waives: [...REWRITTEN, ...SKIPS, "ReplicaFilesIntact"],
  bug: {
    summary:
      "A follower that truncates inside a batch keeps its log end offset only in memory. If it restarts and is elected, it reuses the offsets of deleted records.",
    versions: { on: ["3.9", "4.4"] },
    harm: "reuses offsets",
    scenario: "docs/finds/truncated-inside-batch.yaml",
    evidence: "real",
    command: "trial run truncated-inside-batch --seed 1 --real --kafka 3.9",
    needs: { replicas: 2, has: ["deleted-records"] },
  },
  watch({ observers, registry, shadow, waive }) {
    observers.on("BecameLeader", ({ topic, partition: index, broker, logEndOffset }, _node, at) => {
      const partition = shadow.partition(topic, index);
      const split = splitBatch(partition, broker, logEndOffset);
      if (split === null) return;
      const { truncation, load } = split;
      const { from, to } = load;
      const because =
        `broker ${broker} truncated ${partition.name} to offset ${to} at ${time(truncation.at)}, inside a batch that ` +
        `started at ${from}; it restarted at ${time(load.at)} with a log that ended at ${from}, and reuses the offsets as leader`;
      const reused = waive({ at, because, partition, from: logEndOffset, to });
      // Until that loses a record, a replica that lacks the reused offsets is an effect of this bug.
      registry.rename((waiver, { offset = -1 }) => {
        const { cause, extent } = waiver;
        const isEffect =
          cause === RESTARTED_LOG && extent.partition === partition && !extent.records;
        return isEffect && reused.reaches(offset) ? reused : waiver;
      });
    });
  },
});
