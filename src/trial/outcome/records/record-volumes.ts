/** Sums the sizes of the records that producers with a `throughput` sent, for each figure of an outcome. */
import type { Volume, Volumes } from "../../volume.ts";
import type { Processed } from "./processed.ts";
import { type RecordOutcomes, State } from "./records.ts";

export interface VolumeSources {
  readonly records: RecordOutcomes;
  readonly failedSends: {
    readonly [Figure in "refused" | "indeterminate"]: ReadonlyMap<number, string>;
  };
  readonly readers: readonly Processed[];
}

/** Returns the volumes of the records with the given value IDs. */
export function recordVolumes(
  { records, failedSends, readers }: VolumeSources,
  values: readonly number[],
): Volumes {
  const { state } = records;
  const where = (test: (value: number) => boolean): Volume | undefined =>
    records.volumeOf(values.filter(test));
  const inState = (...states: number[]): Volume | undefined =>
    where((value) => records.isAcknowledged(value) && states.includes(state[value] as number));
  const own = new Set(values);
  return present({
    acknowledged: where((value) => records.isAcknowledged(value)),
    lost: inState(State.Lost),
    unreadable: inState(State.Unreadable),
    deleted: inState(State.Deleted, State.Compacted),
    duplicated: where((value) => records.isDuplicated(value)),
    outOfOrder: where((value) => records.isOutOfOrder(value)),
    skipped: where((value) => records.isSkipped(value)),
    reprocessed: records.volumeOf(
      readers
        .flatMap(({ largeRepeats }) => [...largeRepeats.values()].flat())
        .filter((value) => own.has(value)),
    ),
    refused: where((value) => failedSends.refused.has(value)),
    indeterminate: where((value) => failedSends.indeterminate.has(value)),
  });
}

export function readerVolumes(records: RecordOutcomes, reader: Processed): Volumes {
  return present({
    skipped: records.volumeOf([...reader.skipOf.keys()]),
    reprocessed: records.volumeOf([...reader.largeRepeats.values()].flat()),
  });
}

function present(volumes: { readonly [Figure in keyof Volumes]: Volume | undefined }): Volumes {
  return Object.fromEntries(Object.entries(volumes).filter(([, volume]) => volume !== undefined));
}
