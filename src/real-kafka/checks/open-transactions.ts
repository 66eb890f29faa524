/**
 * Lets open transactions end before NoHangingTransactions runs. A coordinator writes the markers only
 * after it has acknowledged the commit.
 */
import { INVARIANTS } from "../../checks/catalogue.ts";
import type { Finding } from "../../checks/finding.ts";
import { openBatches } from "../../checks/invariants/hanging-transactions.ts";
import type { PartitionShadow } from "../../checks/invariants/partition-shadow.ts";
import { every } from "../../cluster/convergence.ts";
import { SECOND, type World } from "../../sim/index.ts";

/** The default `transaction.timeout.ms`, plus time for the coordinator to abort. */
const PATIENCE = 90 * SECOND;

const CHECK = "NoHangingTransactions";

/** Runs until the transactions that are open now have ended. Returns a finding for each that does not end. */
export function awaitOpenTransactions(
  world: World,
  partitions: Iterable<PartitionShadow>,
): Finding[] {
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
  return open.filter(isOpen).map(({ partition: { name, topic, partition }, batch }) => ({
    check: CHECK,
    at: world.now,
    description: INVARIANTS[CHECK]?.description ?? "",
    observed: `the transaction of producer ${batch.producerId} that started at offset ${batch.baseOffset} of ${name} is still open after ${PATIENCE / SECOND} s`,
    ...{ topic, partition, offset: batch.baseOffset },
  }));
}
