/**
 * Lets open transactions end before NoHangingTransactions runs. A coordinator writes the markers only
 * after it has acknowledged the commit.
 */

import type { PartitionShadow } from "../../../src/checks/invariants/shadow/partition-shadow.ts";
import { openBatches } from "../../../src/checks/invariants/transactions/hanging-transactions.ts";
import { every } from "../../../src/cluster/convergence.ts";
import type { TransactionOverdue } from "../../../src/model/kafka/coordinator/steps.ts";
import { SECOND, type World } from "../../../src/sim/index.ts";

/** The default `transaction.timeout.ms`, plus time for the coordinator to abort. */
const PATIENCE = 90 * SECOND;

/** Runs until the transactions that are open now have ended. Returns a step for each that does not end. */
export function awaitOpenTransactions(
  world: World,
  partitions: Iterable<PartitionShadow>,
): TransactionOverdue[] {
  const open = [...partitions]
    .filter(({ deleting, assigned }) => !deleting && assigned !== null)
    .flatMap((partition) => [...openBatches(partition)].map((batch) => ({ partition, batch })));
  if (open.length === 0) return [];
  const isOpen = ({ partition, batch }: (typeof open)[number]) =>
    [...openBatches(partition)].some(({ baseOffset }) => baseOffset === batch.baseOffset);
  world.runUntilCondition(
    every(20, () => !open.some(isOpen)),
    world.now + PATIENCE,
  );
  return open.filter(isOpen).map(({ partition: { topic, partition }, batch }) => ({
    kind: "TransactionOverdue",
    topic,
    partition,
    firstOffset: batch.baseOffset,
    waited: PATIENCE,
  }));
}
