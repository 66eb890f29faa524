/**
 * Tracks what consumer groups and streams applications did with a record: who processed it, how it
 * was counted, and when its offset was committed.
 */
import type { TopicPartition } from "../../model/clients/api.ts";
import type { RecordTooLate } from "../../model/clients/observations.ts";
import { formatTime, MILLISECOND, type Micros, type Observers } from "../../sim/index.ts";
import { formatWindow } from "../summary/format-streams.ts";

export interface ReaderEvent {
  readonly kind: "processed" | "counted" | "too-late" | "offset-committed";
  readonly at: Micros;
  readonly node: string;
  readonly leaderEpoch: -1;
  readonly detail: string;
}

/** Calls `tell` with each event, which includes the consumer's name. */
export function watchGroupReaders(
  observers: Observers,
  { topic, partition, offset }: TopicPartition & { readonly offset: number },
  tell: (event: ReaderEvent) => void,
): void {
  /** Whether each group's committed offset is past the record. It can pass again after a rewind. */
  const passed = new Map<string, boolean>();
  observers.on("RecordsProcessed", (o, _node, at) => {
    if (o.topic !== topic || o.partition !== partition) return;
    if (o.firstOffset > offset || o.lastOffset < offset) return;
    const detail = `group ${o.group}, generation ${o.generation}`;
    tell({ kind: "processed", at, node: o.consumer, leaderEpoch: -1, detail });
  });
  const isIt = (o: TopicPartition & { readonly offset: number }) =>
    o.topic === topic && o.partition === partition && o.offset === offset;
  observers.on("ResultMade", (o, _node, at) => {
    if (!isIt(o)) return;
    const detail = o.count === null ? "" : `${inWindow(o.count)} is now ${o.count.number}`;
    tell({ kind: "counted", at, node: o.member, leaderEpoch: -1, detail });
  });
  observers.on("RecordTooLate", (o, _node, at) => {
    if (!isIt(o)) return;
    const seen = formatTime(o.streamTime * MILLISECOND);
    const detail = `${inWindow(o)} was closed by a record with timestamp ${seen}`;
    tell({ kind: "too-late", at, node: o.member, leaderEpoch: -1, detail });
  });
  observers.on("OffsetCommitAnswered", (o, _node, at) => {
    if (o.topic !== topic || o.partition !== partition || o.errorCode !== 0) return;
    const before = passed.get(o.group) ?? false;
    passed.set(o.group, o.offset > offset);
    if (before || o.offset <= offset) return;
    const detail = `group ${o.group} now resumes at ${o.offset}`;
    tell({ kind: "offset-committed", at, node: o.client, leaderEpoch: -1, detail });
  });
}

function inWindow({ key, window }: Pick<RecordTooLate, "key" | "window">): string {
  return `the count of ${formatWindow({ key, ...window })}`;
}
