/** A real KRaft node loads the metadata that it knows to be committed, and a snapshot only if it must. */
import { replayMetadata } from "../../../src/observe/state/metadata-transactions.ts";
import type { LoaderState, Report } from "../decode/probe-reports.ts";
import type { Chore } from "./chores.ts";
import type { NodeParts, NodeRules } from "./node-rules.ts";

/** Before 4.0, the loader does not report the control records that begin an epoch. */
const CONTROL_RECORDS = 3;

interface LoaderParts extends Pick<NodeParts, "caused" | "config" | "shadow"> {
  /** The offset of the last committed record that deletes a topic, or -1. */
  readonly lastDeletion: () => number;
}

export class LoaderRules implements NodeRules {
  readonly #parts: LoaderParts;
  #state: LoaderState | null = null;
  /** It needs a snapshot each time that the start of its log passes what it has loaded. */
  #neededSnapshots = 0;

  constructor(parts: LoaderParts) {
    this.#parts = parts;
  }

  reported(report: Report): void {
    if (report.kind !== "loader") return;
    const { snapshots, logStartOffset } = report;
    const before = this.#state ?? { ...report, logStartOffset: 0 };
    this.#state = report;
    if (logStartOffset > Math.max(before.logStartOffset, before.endOffset)) this.#neededSnapshots++;
    if (snapshots === before.snapshots) return;
    const left = this.#neededSnapshots - (snapshots - before.snapshots);
    this.#neededSnapshots = Math.max(0, left);
    this.#parts.caused(
      left >= 0
        ? null
        : `loaded a metadata snapshot, although its log has the records from offset ${logStartOffset} on`,
    );
  }

  *chores(): Iterable<Chore> {
    const { endOffset = 0, highWatermark = 0 } = this.#state ?? {};
    if (highWatermark <= endOffset + CONTROL_RECORDS) return;
    const { config, shadow, lastDeletion } = this.#parts;
    // A transaction is loaded only when it has ended.
    const { openSince } = replayMetadata(shadow.view.quorum.committed, highWatermark);
    if (openSince !== null && openSince <= endOffset + CONTROL_RECORDS) return;
    // A broker waits for the fetchers that it stops, and for the tombstones of a deleted topic's offsets.
    const forTombstones = lastDeletion() >= endOffset ? config["offsets.commit.timeout.ms"] : 0;
    const withinMs = config["replica.fetch.backoff.ms"] + forTombstones;
    yield { omission: `loaded the committed metadata from offset ${endOffset}`, withinMs };
  }
}
