/** The reach of a setting under which a partition rejects the marker of a decided transaction. */
import type { Micros, ObservationOf, PartitionShadow, Waiver, Watch } from "../cause.ts";
import {
  onTransactionChanged,
  onTransactionsLoaded,
  STALLED,
  TRANSACTIONS_TOPIC,
  time,
} from "../cause.ts";

export const BLOCKED_MARKER = ["DecisionsCarriedOut", "NoHangingTransactions", ...STALLED] as const;

type Transaction = Pick<
  ObservationOf<"TransactionChanged">,
  "transactionalId" | "home" | "to" | "topics"
>;

export interface Obstacle {
  readonly partition: PartitionShadow;
  /** Ends the sentence about the marker, and names the setting. */
  readonly clause: string;
}

/**
 * Waives the stall of each partition with an obstacle, and that of the transactional ID, until the
 * transaction completes. Returns a function that looks for the obstacles again.
 */
export function watchBlockedMarkers(
  { observers, shadow, waive }: Watch,
  obstaclesIn: (topics: Transaction["topics"]) => readonly Obstacle[],
): (at: Micros) => void {
  /** By transactional ID. */
  const decided = new Map<string, { transaction: Transaction; waivers: Waiver[] }>();
  const changed = (transaction: Transaction, at: Micros): void => {
    const { transactionalId: id, home, to, topics } = transaction;
    for (const waiver of decided.get(id)?.waivers ?? []) waiver.close(at);
    decided.delete(id);
    if (to !== "PrepareCommit" && to !== "PrepareAbort") return;
    const waivers = obstaclesIn(topics).flatMap(({ partition, clause }) => {
      const because = `the transaction of ${id} needed a marker on ${partition.name} at ${time(at)}, ${clause}`;
      const ofClient = {
        partition: shadow.partition(TRANSACTIONS_TOPIC, home),
        checks: ["EverybodyGoesOn"],
      } as const;
      return [waive({ at, because, partition }), waive({ at, because, ...ofClient })];
    });
    decided.set(id, { transaction, waivers });
  };
  onTransactionChanged(observers, changed);
  onTransactionsLoaded(observers, ({ partition: home, transactions }, at) => {
    for (const one of transactions) changed({ ...one, home, to: one.state }, at);
  });
  return (at) => {
    for (const { transaction } of [...decided.values()]) changed(transaction, at);
  };
}
