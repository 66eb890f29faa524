/** The cleaner does not wait for consumers. */
import type { Micros, PartitionShadow, Subject } from "../cause.ts";
import {
  byRecord,
  defineCause,
  GONE,
  MISSED,
  perIncarnation,
  quoted,
  topicCreatedAt,
} from "../cause.ts";
import { removalsOf } from "./compacted.ts";

export const COMPACTED_UNREAD = defineCause({
  name: "compacted-unread",
  clause: "C-44",
  reason: "compaction keeps only the latest value of a key",
  fact: "compaction removed a record before it was read, because its key has a later value",
  reach: "those records",
  waives: [...GONE, ...MISSED],
  watch({ observers, shadow, waive }) {
    const removedIn = perIncarnation((partition, at) => {
      const records = new Map<string, string>();
      /** The offsets that no stream application had processed. */
      const unread = new Map<number, string>();
      const there = ({ offset = 0 }: Subject) => unread.get(offset) ?? "compaction left a gap";
      const named = ({ record = "" }: Subject) => `${quoted(record)}: ${byRecord(records, record)}`;
      waive({ at, because: named, partition, records });
      // A stream application's missing output is reported at the offset of its input.
      const extent = { at, because: there, partition, offsets: unread };
      waive({ ...extent, checks: ["StreamedOnce"] });
      return { records, unread };
    });
    /** The input offsets that stream applications have committed. */
    const done = new Map<PartitionShadow, { readonly at: Micros; readonly to: number }>();
    observers.on("OffsetsCommittedByTransaction", (o, _node, at) => {
      done.set(shadow.partition(o.topic, o.partition), { at, to: o.offset });
    });
    observers.on("LogCleaned", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      const { records, unread } = removedIn(partition, at);
      const last = done.get(partition);
      const doneTo = last !== undefined && last.at >= topicCreatedAt(partition, at) ? last.to : 0;
      for (const { offset, value, cause } of removalsOf(o, at)) {
        if (offset >= doneTo && !unread.has(offset)) unread.set(offset, cause);
        if (value !== null && !records.has(value)) records.set(value, cause);
      }
    });
  },
});
