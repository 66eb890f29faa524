/** Keeps the headers of the records that leaders append, because the final reads do not return them. */
import type { Observers } from "../../../src/sim/index.ts";
import type { Polled } from "../../../src/trial/participant.ts";

export type HeaderList = readonly (readonly [name: string, value: string | null])[];
type Position = Pick<Polled, "topic" | "partition" | "offset">;
export type HeadersAt = (position: Position) => HeaderList;

const keyOf = ({ topic, partition, offset }: Position): string => `${topic}-${partition}@${offset}`;

export class RecordHeaders {
  /** By position and leader epoch, since a stale leader may append at the same offset. */
  readonly #appended = new Map<string, HeaderList>();

  watch(observers: Observers): void {
    observers.on("LogAppended", ({ topic, partition, batch, asLeader, leaderEpoch }) => {
      if (!asLeader) return;
      for (const [i, { headers }] of batch.records.entries()) {
        if (headers.length === 0) continue;
        const key = keyOf({ topic, partition, offset: batch.baseOffset + i });
        this.#appended.set(`${key} ${leaderEpoch}`, headers);
      }
    });
  }

  of(finalReads: readonly Polled[]): HeadersAt {
    const epochs = new Map(finalReads.map((record) => [keyOf(record), record.leaderEpoch]));
    return (position) => {
      const key = keyOf(position);
      return this.#appended.get(`${key} ${epochs.get(key)}`) ?? [];
    };
  }
}
