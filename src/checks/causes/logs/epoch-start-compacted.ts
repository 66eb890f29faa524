/** A replica takes the first batch that it fetches in a leader epoch for the start of that epoch. */
import { isCheck } from "../../catalogue.ts";
import type { Micros, OfReplica } from "../cause.ts";
import { defineCause, LACKS, LOGS_DIFFER, perIncarnation, time } from "../cause.ts";

export const EPOCH_START_COMPACTED = defineCause({
  name: "epoch-start-compacted",
  clause: "C-43",
  reason: "compaction hid the start of a leader epoch, so a follower kept diverged records",
  fact: "a follower's log ends with records of an earlier epoch, at offsets where compaction has removed the records of a later one",
  reach: "those offsets",
  // The committed record had been compacted, so no acknowledged write is lost.
  waives: [
    ...LACKS.filter((check) => !isCheck(check, "NoAcknowledgedWriteLost")),
    ...LOGS_DIFFER,
    "inconsistent-offsets",
  ],
  bug: {
    summary:
      "A replica that copies a compacted log can record too late a start for a leader epoch. As leader, it lets a diverged follower keep records that were never committed.",
    versions: { on: ["3.9", "4.4"] },
    harm: "makes replicas diverge",
    scenario: "docs/finds/epoch-start-compacted.yaml",
    evidence: "real",
    command: "trial run epoch-start-compacted --seed 1 --real",
    needs: { replicas: 3, has: ["compaction"] },
  },
  watch({ observers, shadow, waive }) {
    /** By offset: the leader epoch of a removed record. Its empty batch may go in a later pass. */
    const removedIn = perIncarnation(() => new Map<number, number>());
    observers.on("LogCleaned", ({ topic, partition, removed }, _node, at) => {
      const epochs = removedIn(shadow.partition(topic, partition), at);
      for (const { batch, positions } of removed) {
        for (const position of positions)
          epochs.set(batch.baseOffset + position, batch.partitionLeaderEpoch);
      }
    });
    const followsFrom = (
      { topic, partition: index, broker }: OfReplica,
      to: number,
      at: Micros,
    ): void => {
      const partition = shadow.partition(topic, index);
      const epochs = removedIn(partition, at);
      const isStale = (offset: number): boolean => {
        const removed = epochs.get(offset);
        if (removed === undefined) return false;
        return (
          (partition.replica(broker).log.batchAt(offset)?.partitionLeaderEpoch ?? removed) < removed
        );
      };
      let from = to;
      while (isStale(from - 1)) from--;
      if (from === to) return;
      const because =
        `broker ${broker} still had a record of an earlier epoch at offset ${from} of ${partition.name} ` +
        `at ${time(at)}, where compaction had removed one of epoch ${epochs.get(from)}`;
      waive({ at, because, partition, from, to });
    };
    observers.on("BecameFollower", (event, _node, at) =>
      followsFrom(event, event.logEndOffset, at),
    );
    observers.on("LogTruncated", (event, _node, at) => {
      if (event.reason === "divergence") followsFrom(event, event.to, at);
    });
  },
});
