/** The cleaner keeps the offsets of the records that remain. */
import type { Micros, ObservationOf, Subject } from "../cause.ts";
import { defineCause, identityOf, perIncarnation, quoted, SKIPS, time } from "../cause.ts";

export const COMPACTED = defineCause({
  name: "compacted",
  clause: "C-43",
  reason: "compaction leaves gaps in the offsets",
  fact: "compaction removed records, so consumers skip their offsets",
  reach: "the removed offsets",
  waives: SKIPS,
  watch({ observers, shadow, waive }) {
    const removedIn = perIncarnation((partition, at) => {
      const offsets = new Map<number, string>();
      const gap = ({ offset = 0 }: Subject) => offsets.get(offset + 1) ?? "compaction left a gap";
      waive({ at, because: gap, partition, offsets });
      return offsets;
    });
    observers.on("LogCleaned", (o, _node, at) => {
      const offsets = removedIn(shadow.partition(o.topic, o.partition), at);
      for (const { offset, cause } of removalsOf(o, at)) {
        if (!offsets.has(offset)) offsets.set(offset, cause);
      }
    });
  },
});

type Removal = { readonly offset: number; readonly value: string | null; readonly cause: string };

export function* removalsOf(o: ObservationOf<"LogCleaned">, at: Micros): Iterable<Removal> {
  for (const { batch, positions } of o.removed) {
    for (const position of positions) {
      const { key = null } = batch.records[position] ?? {};
      const value = identityOf(batch.records[position]);
      const offset = batch.baseOffset + position;
      const cause = `broker ${o.broker} removed offset ${offset} (key ${quoted(key)}) by compaction at ${time(at)}`;
      yield { offset, value, cause };
    }
  }
}
