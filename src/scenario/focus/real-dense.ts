/**
 * Adds work for the controller to a dense trial on real Kafka. With small logs and an idle controller, an ISR
 * change or a reassignment takes a few milliseconds, so the few trials of a search would never interrupt one.
 */
import type { Fields } from "../fields.ts";
import type { Draft } from "./draft.ts";

const PARTITION = "orders-0";

/** Delays one leg of each ISR change for the whole trial. */
export function slowDownController(trial: Draft, millis: number): void {
  const type = trial.pick(
    "AlterPartition.request",
    "AlterPartition.request",
    "AlterPartition.response",
  );
  trial.fault(0, {
    "delay-messages": "servers",
    type,
    by: trial.ms(200, 2_000),
    for: `${millis}ms`,
  });
}

/** The operator does not wait for an operation to finish before starting the next one. */
export function operateDensely(trial: Draft, millis: number): void {
  trial.brokers = 4;
  for (let at = trial.between(100, 1_000); at < millis; at += trial.between(50, 1_000)) {
    const reassignment = { reassign: PARTITION, to: trial.sample(trial.brokerIds, 3) };
    const operation = trial.pick<Fields>(
      reassignment,
      reassignment,
      { "cancel-reassignment": PARTITION },
      { elect: "preferred" },
      { "delete-records": PARTITION },
    );
    trial.operate(at, operation);
  }
}
