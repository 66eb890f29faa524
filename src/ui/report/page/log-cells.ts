/** Lays out what each replica holds at a few offsets, from the traces of those offsets. */
import type {
  RecordEventKind,
  RecordTrace,
  RecordVersion,
} from "../../../analysis/explain/record-tracer.ts";
import { formatRecord, recordName } from "../record-text.ts";
import type { PartitionLane, Timeline } from "./timeline.ts";

export interface LogCell {
  readonly text: string;
  readonly description: string;
  /** Null if the replica has no record at this offset. */
  readonly epoch: number | null;
  /** True if another replica has a different record at this offset. */
  readonly differs: boolean;
  readonly isBelowHighWatermark: boolean;
  readonly isAborted: boolean;
}

export interface LogRow {
  readonly name: string;
  readonly cells: readonly LogCell[];
}

const EMPTY = { epoch: null, differs: false, isBelowHighWatermark: false, isAborted: false };
const ARRIVALS: readonly RecordEventKind[] = ["appended", "copied", "existing"];
const REMOVALS: readonly RecordEventKind[] = ["truncated", "not-recovered", "deleted"];

/** Returns `count` offsets near `around`, or else where the replicas' logs end. */
export function shownOffsets(
  { replicas }: PartitionLane,
  at: number,
  around: number | null,
  count: number,
): number[] {
  const ends = replicas.map((replica) => replica.logEndOffset[replica.position(at)] ?? 0);
  const longest = Math.max(...ends, 0);
  const shortest = Math.min(...ends, longest);
  const middle = around ?? (shortest === longest ? longest - 2 : shortest);
  const first = Math.max(0, Math.min(middle - Math.floor(count / 3), longest - count + 1));
  return Array.from({ length: count }, (_, i) => first + i);
}

export function logRows(
  { nodes }: Timeline,
  { replicas }: PartitionLane,
  traces: readonly RecordTrace[],
  at: number,
): LogRow[] {
  const names = replicas.map(({ node }) => nodes[node]?.name ?? "");
  const columns = traces.map((trace) => names.map((name) => lastChange(trace, name, at)));
  return replicas.map((replica, row) => ({
    name: names[row] as string,
    cells: traces.map(({ record }, column): LogCell => {
      const changes = columns[column] ?? [];
      const { version, kind } = changes[row] ?? {};
      if (kind === "deleted") return { ...EMPTY, text: "deleted", description: "deleted" };
      if (version === undefined || !isHeld(kind))
        return { ...EMPTY, text: "·", description: "no record" };
      const isBelow = record.offset < (replica.highWatermark[replica.position(at)] ?? 0);
      const isAborted =
        version.transaction === "aborted" &&
        version.events.some((event) => event.kind === "transaction-aborted" && event.at <= at);
      const place = `${isBelow ? "below" : "at or above"} the high watermark`;
      return {
        text: cellText(version),
        description: `${formatRecord(version)}, epoch ${version.leaderEpoch}, ${place}${isAborted ? ", aborted" : ""}`,
        epoch: version.leaderEpoch,
        differs: changes.some((other) => isHeld(other?.kind) && other?.version !== version),
        isBelowHighWatermark: isBelow,
        isAborted,
      };
    }),
  }));
}

/** A cell has room for one word. */
function cellText(version: RecordVersion): string {
  if (version.isExisting) return "data";
  return version.isControl ? recordName(version).replace(" marker", "") : recordName(version);
}

function isHeld(kind: RecordEventKind | undefined): boolean {
  return kind !== undefined && ARRIVALS.includes(kind);
}

interface Change {
  readonly version: RecordVersion;
  readonly kind: RecordEventKind;
}

/** Returns the last time until `until` that a record came to the offset on this broker, or left it. */
function lastChange({ lives }: RecordTrace, broker: string, until: number): Change | undefined {
  return lives
    .flatMap((version) => version.events.map((event) => ({ ...event, version })))
    .filter(({ node, at }) => node === broker && at <= until)
    .filter(({ kind }) => isHeld(kind) || REMOVALS.includes(kind))
    .sort((a, b) => a.at - b.at || Number(isHeld(a.kind)) - Number(isHeld(b.kind)))
    .at(-1);
}
