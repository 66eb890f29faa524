/** Finds when partitions could take no write, whether or not a client tried one. */
import { clipped, joined, OUTAGE_FROM, type Span, without } from "../../observe/spans.ts";
import { groupBy } from "../../util/group-by.ts";
import type { Assembly } from "../assembly.ts";
import { partitionNameOf, topicOfKey } from "../outcome/records/topic-incarnations.ts";
import type { Tally } from "../outcome/tally.ts";
import type { ClientWork, WriterWork } from "../outcome/work.ts";

/** Returns the spans of the load, in the topics that have writers, and while one of those was running. */
export function unwritableSpans(
  { watch, health }: Assembly,
  tally: Tally,
  load: Span,
  writers: readonly WriterWork[],
  needsMinIsr: (writer: WriterWork) => boolean,
): NonNullable<ClientWork["unwritable"]> {
  const byTopic = groupBy(writers, ({ topic }) => topic);
  return watch.partitions.flatMap((partition) => {
    const own = byTopic.get(topicOfKey(partition));
    if (own === undefined) return [];
    const states = [
      ...watch.offlineSpans(partition, load.from, load.to),
      ...(own.some(needsMinIsr) ? health.underMinIsrSpans(partition, load) : []),
    ];
    const blocked = joined(states, 0).filter(isLong);
    if (blocked.length === 0) return [];
    const running = own.flatMap(({ stopped }) => without(load, stopped));
    const writes = writesTo(partition, tally);
    return blocked
      .flatMap((span) => joined(clipped(running, span), 0))
      .flatMap((span) => without(span, writes))
      .filter(isLong)
      .map((span) => ({ partition, ...span }));
  });
}

function isLong({ from, to }: Span): boolean {
  return to - from >= OUTAGE_FROM;
}

/** The instants at which a broker acknowledged a write. */
function writesTo(partition: string, { records, keys }: Tally): Span[] {
  return keys
    .flatMap((key, id) => (partitionNameOf(key) === partition ? [...records.valuesOf(id)] : []))
    .filter((value) => records.isAcknowledged(value) && !records.isUnconfirmed(value))
    .map((value) => records.endedAt[value] as number)
    .map((at) => ({ from: at, to: at + 1 }));
}
