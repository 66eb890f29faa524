/**
 * A leader without state for a producer has accepted a batch ahead of earlier ones. It rejects those as out
 * of sequence, and the producer retries them until the oldest times out [PID-2.5, PRD-12].
 */
import type { Micros } from "../../../sim/index.ts";
import type { Waiver, Watch } from "../cause.ts";
import { OUT_OF_ORDER_SEQUENCE_NUMBER, type Overtaking, Renumberings } from "./renumberings.ts";
import { METADATA_AGE } from "./sent-records.ts";

/** An outage is waived as a failure of this check. */
export const OUTAGE = ["Convergence"] as const;

export class OvertakenBatches {
  /** When a leader last rejected one, in any partition. */
  lastRejectedAt: Micros = -Infinity;
}

/** Waives the producer's outage from the first of those rejections to the last. */
export function watchOvertakenBatches({ observers, use, waive }: Watch, isExpired: boolean): void {
  /** By partition name. */
  const open = new Map<string, Overtaking & { waiver?: Waiver }>();
  const batches = use(OvertakenBatches);
  use(Renumberings).overtook.listen((overtaking) => {
    if (overtaking.isExpired === isExpired) open.set(overtaking.partition.name, { ...overtaking });
  });
  observers.on("ProducerIdAssigned", ({ producerId }) => {
    for (const [name, known] of open) if (known.producerId === producerId) open.delete(name);
  });
  observers.on("ProduceAnswered", (o, _node, at) => {
    if (o.errorCode !== OUT_OF_ORDER_SEQUENCE_NUMBER) return;
    const known = open.get(`${o.topic}-${o.partition}`);
    if (known === undefined || at - (known.waiver?.until ?? known.at) > METADATA_AGE) return;
    const { partition, because } = known;
    known.waiver ??= waive({ at, because, partition, checks: OUTAGE, until: at });
    known.waiver.until = at;
    batches.lastRejectedAt = at;
  });
}
