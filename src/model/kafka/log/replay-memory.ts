/**
 * Caches the result of replaying a segment, across restarts.
 *
 * A segment is replayed after each crash. Batches never change, so only new ones need to be
 * visited. Visiting all of them took 3% of a trial with many restarts. Kafka has no such cache, and
 * it does not affect results.
 */
import type { AppendFile } from "../../../sim/index.ts";
import type { TracedBatch } from "../../protocol/traced.ts";
import type { LogSegment } from "./segment.ts";

/** Which batches were replayed. */
export interface ReplaySpan {
  /** From the segment's base up to this offset. */
  readonly to: number;
  /** The starting state, serialized. */
  readonly origin: string;
}

/** A replay with its result, which is immutable. */
export interface Replay<S> extends ReplaySpan {
  readonly state: S;
}

export class ReplayMemory<S> {
  readonly #byFile = new WeakMap<AppendFile<TracedBatch>, Replay<S> & { length: number }>();

  /** Returns the cached replay if the wanted one extends it, otherwise null. */
  find({ file }: LogSegment, wanted: ReplaySpan): Replay<S> | null {
    const known = this.#byFile.get(file);
    if (known === undefined || known.to > wanted.to) return null;
    // If the file has fewer batches now, it was truncated below `to`.
    return known.origin === wanted.origin && known.length <= file.length ? known : null;
  }

  keep({ file }: LogSegment, replay: Replay<S>): void {
    this.#byFile.set(file, { ...replay, length: file.length });
  }

  /** After a truncation the file may grow again with different batches. */
  forget({ file }: LogSegment): void {
    this.#byFile.delete(file);
  }
}
