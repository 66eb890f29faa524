/** Triggers for transactions. */
import type { TransactionChanged } from "../../model/kafka/coordinator/transaction/observations.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { CRASHES, DOWN, defineTrigger, ms, OFTEN, type TriggerDefinition } from "./trigger.ts";

/** Fires when a transaction enters one of the states. */
function watchStates(states: readonly string[]): TriggerDefinition<TransactionChanged>["watch"] {
  return ({ world }, fire) =>
    world.observers.on("TransactionChanged", (change) => {
      if (states.includes(change.to)) fire(change);
    });
}

const isOf =
  ([transactionalId]: readonly string[]) =>
  (change: TransactionChanged) =>
    change.transactionalId === transactionalId;

export const TRANSACTION_GROWS = defineTrigger<TransactionChanged>({
  watch: watchStates(["Ongoing"]),
  when: {
    form: "transaction(t1) grows",
    description:
      "A partition or a group's offsets have been added to this transactional.id's transaction",
    pattern: /^transaction\((.+)\) grows$/,
    is: isOf,
  },
  danger: {
    name: "transaction-grows",
    description:
      "a transaction added a partition or offsets: target its producer or its coordinator [TXN-15]",
    kinds: [...CRASHES, "clog"],
    within: ms(10),
    spans: DOWN,
    rate: OFTEN,
    transactions: true,
    targetOf({ transactionalId, broker }, _scene, { clients, topology }) {
      const isStruck = clients && topology.clients.includes(transactionalId);
      return `any(${isStruck ? transactionalId : "any(brokers)"}, ${brokerName(broker)})`;
    },
  },
});

export const TRANSACTION_DECIDED = defineTrigger<TransactionChanged>({
  watch: watchStates(["PrepareCommit", "PrepareAbort"]),
  when: {
    form: "transaction(t1) is decided",
    description: "The transaction's commit or abort is replicated, and the markers are in flight",
    pattern: /^transaction\((.+)\) is decided$/,
    is: isOf,
  },
  danger: {
    name: "transaction-decided",
    description: "a transaction's markers are in flight: target a sender or a receiver [TXN-21]",
    kinds: [...CRASHES, "clog"],
    within: ms(5),
    spans: DOWN,
    rate: OFTEN,
    transactions: true,
    targetOf: ({ broker }) => `any(${brokerName(broker)}, any(brokers))`,
  },
});
