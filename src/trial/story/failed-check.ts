/** Tells the observation at which a user's check failed, and the path of the record that it was about. */
import type { PublicFinding } from "../../checks/finding.ts";
import type { World } from "../../sim/index.ts";
import type { TrialFinding } from "../failure/trial-finding.ts";
import type { Observed } from "../own-parts.ts";
import { type EventLog, type LogEntry, partitionOf } from "./event-log.ts";
import { partitionSentence } from "./partition-sentences.ts";
import { recordSentence } from "./record-sentences.ts";
import { PRIORITY, type Sentence } from "./sentence.ts";

export interface CheckSources {
  readonly world: World;
  readonly log: EventLog;
  readonly failedAt: ReadonlyMap<string, Observed>;
}

export function failedCheckSentences(finding: TrialFinding, sources: CheckSources): Sentence[] {
  const { at, check, failedAt = `the check ${check} fails` } = finding;
  const failure = { at, kind: "finding", priority: PRIORITY.essential } as const;
  const failed = sources.failedAt.get(check);
  if (failed === undefined) return [{ ...failure, description: failedAt }];
  const node = sources.world.nodes[failed.node]?.name ?? "";
  const entry = { event: failed.observation, node, at } as LogEntry;
  const { kind, ...fields } = entry.event;
  const plain = Object.entries(fields).filter(([, value]) =>
    [value].flat().every((part) => typeof part !== "object"),
  );
  const observation = `${kind}${node && ` on ${node}`} (${plain.map(([name, value]) => `${name}=${value}`).join(", ")})`;
  const path = pathOf(entry, finding, sources.log).flatMap((step) => [
    ...recordSentence(step),
    ...partitionSentence(step),
  ]);
  return [
    ...path.map((step) => ({ ...step, priority: PRIORITY.essential })),
    { ...failure, description: `the check ${check} fails at ${observation}` },
  ];
}

/** The offset of the record that an observation is about, unless it names a value. */
function offsetOf({ event }: LogEntry): number | undefined {
  if (event.kind === "LogAppended") return event.batch.baseOffset;
  if (event.kind === "HighWatermarkMoved") return Math.max(event.from, event.to) - 1;
  if (event.kind === "LogTruncated") return event.to;
  if ("lastOffset" in event) return event.lastOffset;
  return "offset" in event && typeof event.offset === "number" ? event.offset : undefined;
}

/** A record is identified by its value, because a retry or a truncation can give it another offset. */
function pathOf(failed: LogEntry, finding: PublicFinding, log: EventLog): LogEntry[] {
  const partition = partitionOf(finding) ?? partitionOf(failed.event);
  const steps = [...log.ofRecords, ...log.entries]
    .filter(({ event, at }) => at <= failed.at && (partitionOf(event) ?? partition) === partition)
    .sort((a, b) => a.at - b.at);
  const copies = steps.flatMap((step) => {
    if (step.event.kind !== "LogAppended") return [];
    const { baseOffset, records } = step.event.batch;
    return records.map(({ value }, i) => ({
      step,
      value,
      offset: baseOffset + i,
    }));
  });
  const named = finding.offset ?? offsetOf(failed);
  const atOffset = copies.filter(({ offset }) => offset === named);
  const copy = atOffset.findLast(({ step }) => step.node === failed.node) ?? atOffset.at(-1);
  const value =
    "value" in failed.event && finding.offset === undefined ? failed.event.value : copy?.value;
  if (value == null) return [];
  const own = copies.filter((other) => other.value === value);
  const isWithin = ({ at }: LogEntry, first: number, last: number): boolean =>
    own.some(({ step, offset }) => step.at <= at && first <= offset && offset <= last);
  return steps.filter((step) => {
    const { event } = step;
    if (event.kind === "HighWatermarkMoved") return isWithin(step, event.from, event.to - 1);
    if (event.kind === "LogTruncated") return isWithin(step, event.to, event.from - 1);
    if (event.kind === "RecordsPolled") return isWithin(step, event.firstOffset, event.lastOffset);
    return "value" in event ? event.value === value : own.some((other) => other.step === step);
  });
}
