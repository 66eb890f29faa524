/** What a broker does to its leader epoch cache by leading a second time in one epoch. */
import type { OffsetsReached, PartitionShadow, Watch } from "../cause.ts";
import { LACKS, LOGS_DIFFER, time } from "../cause.ts";

/**
 * Opens a waiver for the records that such a broker now takes for those of an earlier epoch [EPO-1]:
 *
 * 1. Broker 2 leads in epoch 2 from offset 21. Offsets 19 and 20 are from epoch 1.
 * 2. It loses offset 20, leads in epoch 2 again, and caches 20 as the start of that epoch.
 * 3. It follows a leader that also knows epoch 2, so it does not truncate. It appends offset 20 of
 *    epoch 1, which replaces both entries. Its cache now has offset 19 in epoch 0.
 * 4. A later truncation by epoch can therefore remove offset 19 from it, or keep an older record there
 *    on its follower.
 *
 * `lossAt` describes the failure after which the broker led again with a log that ended at `offset`, or
 * returns null if there was none.
 */
export function watchEpochStarts(
  { observers, shadow, waive }: Watch,
  lossAt: (partition: PartitionShadow, broker: number, offset: number) => string | null,
): void {
  observers.onStep("EpochStartMoved", ({ broker, epoch, from, to, ...step }, _node, at) => {
    const partition = shadow.partition(step.topic, step.partition);
    const lost = lossAt(partition, broker, to);
    if (lost === null) return;
    const because =
      `${lost}; it led ${partition.name} again with that log, so at ${time(at)} its leader epoch cache ` +
      `moved the start of epoch ${epoch} from offset ${from} to ${to}`;
    const extent: OffsetsReached = { at, because, partition, from, to, epochs: epoch };
    waive({ ...extent, checks: [...LACKS, ...LOGS_DIFFER], isUnconfirmedForm: true });
  });
}
