/** Compares what a result calls lost with the segment files of the model's brokers. */
import { textOf } from "../../src/model/clients/serializers.ts";
import type { Op } from "../../src/observe/history/history.ts";
import type { RecordBatch } from "../../src/protocol/records.ts";
import type { SimNode } from "../../src/sim/index.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import type { Trial } from "../../src/trial/trial.ts";

export interface Sent {
  /** The partition's name. */
  readonly key: string;
  readonly value: string;
}

/** The acknowledged records that none of the given ops polled. */
export function unpolled(history: readonly Op[], isReader: (op: Op) => boolean): Sent[] {
  const completed = history.filter(({ type }) => type === "ok");
  const nameOf = ({ key, value }: Sent): string => `${key} ${value}`;
  const polled = new Set(
    completed
      .filter(isReader)
      .flatMap(({ value }) => value.flatMap((one) => (one.f === "poll" ? one.records : [])))
      .map(nameOf),
  );
  return completed
    .flatMap(({ value }) => value.filter((one) => one.f === "send"))
    .filter((sent) => !polled.has(nameOf(sent)));
}

/** The values in a replica's intact batches, from offset `from` on. */
function valuesOnDisk({ disk }: SimNode, partition: string, from: number): Set<string> {
  const values = new Set<string>();
  for (const path of disk.list("")) {
    if (!path.includes(`/${partition}/`) || !path.endsWith(".log")) continue;
    const file = disk.appendFile<RecordBatch>(path);
    for (let i = 0; i < file.length; i++) {
      const { baseOffset, records } = file.get(i);
      for (const [delta, { value }] of records.entries())
        if (file.intact(i) && value !== null && baseOffset + delta >= from)
          values.add(textOf(value));
    }
  }
  return values;
}

/** For one partition, the acknowledged records that the final read did not return. */
export interface DiskCount {
  readonly partition: string;
  /** How many of them the result calls lost. */
  readonly lost: number;
  /** How many are on no in-sync replica's disk. */
  readonly onNoDisk: number;
  /** How many are not on the leader's disk. */
  readonly notOnLeader: number;
}

/** Counts for each partition in which the result has a loss. Call it when the trial has ended. */
export function countOnDisks(
  { view, world }: Trial,
  { history, outcome, harmedRecords }: TrialResult,
): DiskCount[] {
  const missing = unpolled(history, ({ final }) => final === true);
  const existing = [...view.topics.values()].flat();
  // Existing data has no values to look for.
  const batchesIn = (name: string): number =>
    harmedRecords
      .filter(({ figure, partition }) => figure === "lost" && partition === name)
      .reduce((sum, { volume }) => sum + (volume?.existing?.records ?? 0), 0);
  return outcome.partitions
    .map(({ partition, lost }) => ({ partition, lost: lost - batchesIn(partition) }))
    .filter(({ lost }) => lost > 0)
    .map(({ partition, lost }) => {
      const name = partition.replace(/@\d+/, "");
      const { state, newestLeader } = existing.find((one) => one.name === name) ?? {};
      const absentFrom = (brokers: readonly number[]): number => {
        const disks = brokers
          .flatMap((id) => world.nodeNamed(`b${id}`) ?? [])
          .map((node) => valuesOnDisk(node, name, newestLeader?.logStartOffset ?? 0));
        const own = missing.filter(({ key }) => key === partition);
        return own.filter(({ value }) => !disks.some((disk) => disk.has(value))).length;
      };
      const [onNoDisk, notOnLeader] = [
        absentFrom(state?.isr ?? []),
        absentFrom([state?.leader ?? -1]),
      ];
      return { partition, lost, onNoDisk, notOnLeader };
    });
}
