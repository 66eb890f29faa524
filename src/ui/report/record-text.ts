/** Words the trace of a record, for `trial explain --record` and for a report's tab Record. */

import type {
  RecordEvent,
  RecordTrace,
  RecordVersion,
} from "../../analysis/explain/record-tracer.ts";
import { formatWindow } from "../../analysis/summary/format-streams.ts";
import type { RecordEffect } from "../../checks/stream-account.ts";
import { shortValue } from "../../util/long-values.ts";
import { grouped } from "../../util/numbers.ts";

const ORDINALS = ["first", "second", "third", "fourth", "fifth", "sixth", "seventh"];

/** Returns `first` for 0. */
export function ordinalOf(index: number): string {
  return ORDINALS[index] ?? `${index + 1}.`;
}

/** Names the offset, and summarizes what happened to each record that occupied it. */
export function formatTraceHeadline({ record, lives }: RecordTrace): string {
  const name = `${record.topic}-${record.partition}@${record.offset}`;
  const ends = lives.map(formatEnd);
  if (ends.length === 1) return `${name}: ${ends[0]}`;
  const reported = ends.map((end, i) => `the ${ordinalOf(i)} ${end}`);
  return `${name}: ${ends.length} records had this offset: ${reported.join(", ")}`;
}

function formatEnd(version: RecordVersion): string {
  const { fate, heldBy, committed, acknowledged, transaction, isControl } = version;
  if (fate === "lost") return "lost";
  if (fate === "dropped" && (committed || acknowledged))
    return "removed, but no acknowledged record was lost with it";
  if (heldBy.length === 0) return "removed without breaking a guarantee";
  const isHidden = !isControl && transaction !== undefined && transaction !== "committed";
  return `on ${heldBy.join(", ")}${isHidden ? `, but ${TRANSACTIONS[transaction]}` : ""}`;
}

const TRANSACTIONS = {
  committed: "its transaction was committed",
  aborted: "its transaction was aborted",
  open: "no marker ends its transaction",
} as const;

/** A run of a producer's padding, and what `shortValue` puts in place of the rest. */
const PADDING = /x{8,}(?:\.{3}(?: \((\d+) characters, \w+\))?)?$/;

export function withoutPadding(value: string): string {
  return shortValue(value).replace(PADDING, "") || value.slice(0, 8);
}

/** Returns the record's value without its padding, or says why it has none. */
export function recordName({ isControl, isExisting, transaction, value }: RecordVersion): string {
  if (isControl) return `${transaction === "committed" ? "commit" : "abort"} marker`;
  if (isExisting) return "existing data";
  return value === null ? "no value" : withoutPadding(value);
}

/** Like `recordName`, with the size of a padded value. */
export function formatRecord(version: RecordVersion): string {
  const value = shortValue(version.value ?? "");
  const [padding, size = value.length] = PADDING.exec(value) ?? [];
  const note = padding === undefined ? "" : ` (padded to ${grouped(Number(size))} bytes)`;
  return recordName(version) + note;
}

/** Returns the labeled facts that precede a record's events. */
export function recordFields(version: RecordVersion): [label: string, text: string][] {
  const { batch, isControl, isExisting } = version;
  const key = version.key === null ? "no key" : `key ${version.key}`;
  const place =
    batch.baseOffset === batch.lastOffset
      ? `offset ${batch.baseOffset}`
      : `offsets ${batch.baseOffset} to ${batch.lastOffset}`;
  const sequence =
    batch.producerId < 0
      ? "no producer id"
      : `producer id ${batch.producerId}, epoch ${batch.producerEpoch}, sequence ${batch.baseSequence}`;
  const sender: [string, string] = [
    "sent by",
    `${version.producer ?? "an unknown producer"}, ${key}`,
  ];
  return [
    ...(isControl || isExisting ? [] : [sender]),
    ["batch", `${place}; leader epoch ${version.leaderEpoch}; ${sequence}`],
  ];
}

export function formatRecordEvent({ kind, leaderEpoch, detail }: RecordEvent): string {
  const more = detail === "" ? "" : `: ${detail}`;
  switch (kind) {
    case "sent":
      return "sends it";
    case "resent":
      return `retries it${more}`;
    case "appended":
      return `appends it, as leader in epoch ${leaderEpoch}`;
    case "copied":
      return `replicates it${leaderEpoch < 0 ? "" : `, as follower in epoch ${leaderEpoch}`}`;
    case "existing":
      return "has it when the load starts";
    case "transaction-committed":
      return `appends a marker that commits its transaction, at ${detail}`;
    case "transaction-aborted":
      return `appends a marker that aborts its transaction, at ${detail}`;
    case "committed":
      return `commits it: the high watermark passes it, in leader epoch ${leaderEpoch}`;
    case "acknowledged":
      return `receives the acknowledgment${more}`;
    case "failed":
      return `gives up on it${more}`;
    case "exposed":
      return `serves it to a consumer${more}`;
    case "polled":
      return "polls it";
    case "processed":
      return `processes it${more}`;
    case "counted":
      return detail === "" ? "produces a result from it" : `counts it: ${detail}`;
    case "too-late":
      return `drops it as too late: ${detail}`;
    case "offset-committed":
      return `commits an offset past it${more}`;
    case "truncated":
      return `truncates it, in leader epoch ${leaderEpoch}${more}`;
    case "not-recovered":
      return `restarts without it${more}`;
    case "deleted":
      return `deletes it${more}`;
    default:
      return `appends another copy ${detail}, in leader epoch ${leaderEpoch}`;
  }
}

/** `emphasize` gets the word that announces a loss. */
export function formatFate(
  version: RecordVersion,
  emphasize: (word: string) => string = (word) => word,
): string {
  const { transaction, isControl } = version;
  const fate = formatFateInLogs(version, emphasize);
  return transaction === undefined || isControl ? fate : `${fate}; ${TRANSACTIONS[transaction]}`;
}

function formatFateInLogs(version: RecordVersion, emphasize: (word: string) => string): string {
  const { fate, heldBy, committed, acknowledged } = version;
  const promises = [
    ...(committed ? ["committed"] : []),
    ...(acknowledged ? ["acknowledged"] : []),
  ].join(" and ");
  const where = heldBy.length === 0 ? "on no replica" : `on ${heldBy.join(", ")}`;
  const state = promises === "" ? "never committed, never acknowledged" : promises;
  switch (fate) {
    case "kept":
      return `${state}; finally ${where}`;
    case "deleted":
      return `${state}; deleted from the log; finally ${where}`;
    case "lost":
      return `${emphasize("LOST")}: ${state}, but finally ${where}; the last leader does not have it`;
    default: {
      if (promises === "") return `${state}; finally ${where}, which breaks no guarantee`;
      const reason = version.events.some(({ kind }) => kind === "acknowledged")
        ? "another copy outlived it"
        : "its producer got no acknowledgment";
      return `${state}, but finally ${where}; it does not count as lost, because ${reason}`;
    }
  }
}

/** Says how often a streams application counted the record. `emphasize` gets a count other than one. */
export function formatEffect(
  { times, processed, window, description }: RecordEffect,
  emphasize: (words: string) => string = (words) => words,
): string {
  const where = window === null ? "results" : `the count of ${formatWindow(window)}`;
  const often = times === 0 ? "not at all" : timesWord(times);
  const tries = processed > times ? `, and was processed ${timesWord(processed)}` : "";
  const words = `it is in ${where} ${often}${tries}`;
  if (description === null) return words;
  return `${times === 1 ? words : emphasize(words)}: ${description}`;
}

function timesWord(times: number): string {
  return ["never", "once", "twice"][times] ?? `${times} times`;
}
