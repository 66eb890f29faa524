/** Reports the transaction coordinator's requests and responses to the invariants. */
import type { OfTransaction, TopicPartitions } from "../../../../protocol/messages/transactions.ts";
import type { TransactionRequestStep } from "../steps.ts";
import type { TransactionParts } from "./transaction-table.ts";

type Details =
  | { readonly step: "end requested" | "ended"; readonly committed: boolean }
  | { readonly step: "fenced" }
  | { readonly step: "added"; readonly topics: readonly TopicPartitions[] }
  | { readonly step: "initialized"; readonly isNewProducer: boolean };

export function reportRequest(
  { context, brokerId: broker }: TransactionParts,
  { transactionalId, producerId, producerEpoch }: OfTransaction,
  details: Details,
): void {
  context.observeStep<TransactionRequestStep>({
    kind: "TransactionRequestStep",
    broker,
    transactionalId,
    producerId,
    producerEpoch,
    ...details,
  });
}
