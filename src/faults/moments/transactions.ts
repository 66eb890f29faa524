/** Dangerous moments of transactions. */
import type { TransactionChanged } from "../../model/kafka/coordinator/transaction/observations.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { CRASHES, DOWN, type Moment, moment, ms, OFTEN } from "./moment.ts";

/** A transaction has come into one of the states. */
function watchStates(states: readonly string[]): Moment<TransactionChanged>["watch"] {
  return ({ world }, come) =>
    world.observers.on<TransactionChanged>("TransactionChanged", (change) => {
      if (states.includes(change.to)) come(change);
    });
}

const isOf =
  ([transactionalId]: readonly string[]) =>
  (change: TransactionChanged) =>
    change.transactionalId === transactionalId;

export const TRANSACTION_GROWS = moment<TransactionChanged>({
  watch: watchStates(["Ongoing"]),
  when: {
    form: "transaction(t1) grows",
    description:
      "A partition has joined the transaction of this transactional.id, or the offsets of a group have",
    pattern: /^transaction\((.+)\) grows$/,
    is: isOf,
  },
  danger: {
    name: "transaction-grows",
    description:
      "a transaction got a partition or offsets: strike its producer or its coordinator [TXN-15]",
    kinds: [...CRASHES, "clog"],
    within: ms(10),
    spans: DOWN,
    rate: OFTEN,
    transactions: true,
    whom({ transactionalId, broker }, _scene, { clients, topology }) {
      const isStruck = clients && topology.clients.includes(transactionalId);
      return `any(${isStruck ? transactionalId : "any(brokers)"}, ${brokerName(broker)})`;
    },
  },
});

export const TRANSACTION_DECIDED = moment<TransactionChanged>({
  watch: watchStates(["PrepareCommit", "PrepareAbort"]),
  when: {
    form: "transaction(t1) is decided",
    description: "Its commit or abort is replicated, and the markers are on their way",
    pattern: /^transaction\((.+)\) is decided$/,
    is: isOf,
  },
  danger: {
    name: "transaction-decided",
    description:
      "a transaction is decided, and its markers are on their way: strike who sends or gets them [TXN-21]",
    kinds: [...CRASHES, "clog"],
    within: ms(5),
    spans: DOWN,
    rate: OFTEN,
    transactions: true,
    whom: ({ broker }) => `any(${brokerName(broker)}, any(brokers))`,
  },
});
