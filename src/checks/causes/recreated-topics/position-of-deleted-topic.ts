/**
 * A consumer's position is an offset in a topic name, whichever incarnation has that name now
 * [C-28, CON-5].
 */
import { defineCause, identityOf, time, topicCreatedAt } from "../cause.ts";
import { madeOf } from "../shared/moves.ts";
import { Positions } from "../shared/positions.ts";

export const POSITION_OF_DELETED_TOPIC = defineCause({
  name: "position-of-deleted-topic",
  clause: "C-46",
  reason: "a consumer kept its position in a recreated topic",
  fact: "a consumer continued in a recreated topic at the position that it had in the deleted one",
  reach: "the offsets below that position",
  waives: ["lost-write", "StreamedOnce"],
  bug: {
    summary:
      "A consumer keeps its position when a topic is deleted and recreated, and skips the new topic's first records.",
    versions: { on: ["3.9", "4.4"] },
    harm: "skips records",
    scenario: "docs/finds/position-of-deleted-topic.yaml",
    evidence: "real",
    command:
      "trial compare position-of-deleted-topic --kafka 4.4 && trial run position-of-deleted-topic --seed 1 --real",
    needs: { actions: ["delete-topic", "create-topic"] },
  },
  watch({ observers, shadow, waive }) {
    const positions = new Positions(observers, shadow);
    observers.on("RecordsPolled", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      const { consumer, firstOffset } = o;
      const since = positions.readOn(consumer, partition, o.lastOffset + 1, at);
      const newest = partition.writes.at(-1);
      if (since === undefined || firstOffset <= 0 || newest === undefined || newest.at <= since)
        return;
      const born = topicCreatedAt(partition, at);
      if (born <= since) return;
      // A response that was in flight has records of the deleted topic, and moves the position further.
      const stored = partition.newestLeader?.log.valueAt(o.lastOffset) ?? null;
      const isFormer = stored !== null && stored !== identityOf(o.records.at(-1));
      const position = isFormer ? o.lastOffset + 1 : firstOffset;
      const because =
        `${partition.name} was recreated at ${time(born)}; consumer ${consumer} kept its ` +
        `position from the deleted topic and continued at offset ${position} at ${time(at)}`;
      waive({ at, because, partition, to: position });
      const records = madeOf(partition, position);
      waive({ at, because, records, checks: ["StreamedOnce"] });
    });
  },
});
