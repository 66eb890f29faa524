/** What a real consumer has learned from the brokers about where it may start to read each partition. */
import type { RequestBody, ResponseBody } from "../../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../../src/protocol/errors.ts";
import type { FetchResponse } from "../../../../src/protocol/messages/data.ts";
import { getOrCreate } from "../../../../src/util/maps.ts";
import { partitionName } from "../../../../src/workloads/history-recorder.ts";

const [LATEST, EARLIEST] = [-1, -2];

interface Known {
  /** The highest of the committed offsets, log starts and ends of fetched batches. */
  furthest: number;
  /** The last result of ListOffsets for each timestamp. */
  readonly listed: Map<number, number>;
  hasLookedUp: boolean;
  /** The group's committed offset when the consumer last asked for it, or -1. */
  committed: number;
  /** Where the leader ended the epoch of the consumer's position, until the next fetch. -1 is undefined. */
  epochEnd: number | null;
}

export class KnownOffsets {
  readonly #partitions = new Map<string, Known>();

  /**
   * The highest offset at which the consumer can start without skipping a record, or null if it has looked
   * none up.
   */
  furthestStart(name: string): number | null {
    const { furthest, hasLookedUp } = this.#of(name);
    return hasLookedUp ? furthest : null;
  }

  /** Which end of the log an offset was when the consumer last asked, or null if it was neither. */
  endAt(name: string, offset: number): "earliest" | "latest" | null {
    const { listed } = this.#of(name);
    if (listed.get(LATEST) === offset) return "latest";
    return listed.get(EARLIEST) === offset ? "earliest" : null;
  }

  /**
   * Call it for each fetch. If the consumer has validated its position since the previous fetch, and the
   * leader lacks that position, this returns the position and the offset at which the logs diverge. Before
   * the first fetch, the position is the committed offset.
   */
  takeDivergence(
    name: string,
    previousFetch: number | undefined,
  ): { readonly position: number; readonly end: number } | null {
    const known = this.#of(name);
    const [position, end] = [previousFetch ?? known.committed, known.epochEnd];
    known.epochEnd = null;
    return end !== null && end < position ? { position, end } : null;
  }

  validated({ topics }: ResponseBody["OffsetForLeaderEpoch"]): void {
    for (const { topic, partitions } of topics) {
      for (const { partition, errorCode, endOffset } of partitions) {
        if (errorCode === ErrorCode.NONE)
          this.#of(partitionName(topic, partition)).epochEnd = endOffset;
      }
    }
  }

  listed(request: RequestBody["ListOffsets"], { topics }: ResponseBody["ListOffsets"]): void {
    for (const { name, partitions } of topics) {
      const asked = request.topics
        .filter((one) => one.name === name)
        .flatMap((one) => one.partitions);
      for (const { partitionIndex, errorCode, offset } of partitions) {
        const timestamp = asked.find((one) => one.partitionIndex === partitionIndex)?.timestamp;
        if (timestamp === undefined || errorCode !== ErrorCode.NONE) continue;
        const known = this.#of(partitionName(name, partitionIndex));
        known.listed.set(timestamp, offset);
        known.hasLookedUp = true;
        // When a position is out of range, franz-go looks up the time of the last record that it read.
        if (timestamp !== LATEST) known.furthest = Math.max(known.furthest, offset);
      }
    }
  }

  committed({ topics }: ResponseBody["OffsetFetch"]): void {
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, committedOffset } of partitions) {
        const known = this.#of(partitionName(name, partitionIndex));
        known.committed = committedOffset;
        known.hasLookedUp ||= committedOffset >= 0;
        known.furthest = Math.max(known.furthest, committedOffset);
      }
    }
  }

  fetched({ responses }: FetchResponse): void {
    for (const { topic, partitions } of responses) {
      for (const { partitionIndex, records, logStartOffset } of partitions) {
        const last = records.at(-1);
        const end = last === undefined ? 0 : last.baseOffset + last.lastOffsetDelta + 1;
        const known = this.#of(partitionName(topic, partitionIndex));
        known.furthest = Math.max(known.furthest, end, logStartOffset);
      }
    }
  }

  #of(name: string): Known {
    return getOrCreate(this.#partitions, name, () => ({
      furthest: 0,
      listed: new Map(),
      hasLookedUp: false,
      committed: -1,
      epochEnd: null,
    }));
  }
}
